package dev.raftd.server.access.accounting;

import dev.raftd.api.Bytes;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientsMerge;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Load;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The load on one member by client and by prefix, for the last hour. Thread-safe.
public final class Accounts {
    /// Each window also contains the period that is not finished.
    public enum Window {
        /// Ten seconds, for the diagnosis.
        RECENT,
        MINUTE,
        HOUR
    }

    private static final long PERIOD_NANOS = 5_000_000_000L;
    private static final int RECENT_PERIODS = 2;
    private static final int PERIODS_PER_MINUTE = 12;
    private static final int MINUTES = 60;

    private final long member;
    private final LongSupplier nanoTime;
    private final OpenWatches watches = new OpenWatches();
    /// Guards [#current]. Requests take only this lock, so they never wait for a merge.
    private final Object counting = new Object();
    private CountedPeriod current = new CountedPeriod();
    private long startNanos;
    private long finished;
    /// Oldest first, like [#minutes].
    private final List<ClientsResponse> periods = new ArrayList<>();
    private final List<ClientsResponse> minutes = new ArrayList<>();
    private ClientsResponse allMinutes = ClientsMerge.ofPeriods(List.of());

    public Accounts(long member, LongSupplier nanoTime) {
        this.member = member;
        this.nanoTime = nanoTime;
        startNanos = nanoTime.getAsLong();
    }

    /// @param key null if the request names none
    public void add(ClientId client, @Nullable Bytes key, Load load, @Nullable ErrorCode error) {
        synchronized (counting) {
            current.add(client, key, load, error);
        }
    }

    public OpenWatches watches() {
        return watches;
    }

    /// Finishes the period when it is due. Must be called at least once a second.
    public synchronized void tick() {
        long nowNanos = nanoTime.getAsLong();
        if (nowNanos - startNanos < PERIOD_NANOS) {
            return;
        }
        CountedPeriod full;
        synchronized (counting) {
            full = current;
            current = new CountedPeriod();
        }
        keep(periods, full.report(member, (nowNanos - startNanos) / 1_000_000), PERIODS_PER_MINUTE);
        startNanos = nowNanos;
        if (++finished % PERIODS_PER_MINUTE == 0) {
            keep(minutes, ClientsMerge.ofPeriods(periods), MINUTES);
            allMinutes = ClientsMerge.ofPeriods(minutes);
        }
    }

    private static void keep(List<ClientsResponse> list, ClientsResponse newest, int sizeMax) {
        list.add(newest);
        if (list.size() > sizeMax) {
            list.removeFirst();
        }
    }

    public synchronized ClientsResponse report(Window window) {
        List<ClientsResponse> parts = new ArrayList<>();
        if (window == Window.HOUR) {
            parts.add(allMinutes);
        }
        int count = switch (window) {
            case RECENT -> RECENT_PERIODS;
            case MINUTE -> PERIODS_PER_MINUTE;
            case HOUR -> (int) (finished % PERIODS_PER_MINUTE);
        };
        parts.addAll(periods.subList(Math.max(0, periods.size() - count), periods.size()));
        synchronized (counting) {
            parts.add(current.report(member, (nanoTime.getAsLong() - startNanos) / 1_000_000));
        }
        parts.add(watches.report());
        return ClientsMerge.ofPeriods(parts);
    }
}
