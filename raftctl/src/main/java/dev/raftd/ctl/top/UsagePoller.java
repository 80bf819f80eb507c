package dev.raftd.ctl.top;

import dev.raftd.api.Bytes;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.SpaceResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.DiagnosisClient;
import dev.raftd.ctl.output.Paragraph;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.view.ClientsView;
import dev.raftd.ctl.view.SpaceView;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Requests the load of the clients and the space by prefix, but only for the visible view. Confined to one thread at a time.
final class UsagePoller {
    /// The member asks all other members.
    private static final Duration CLIENTS_PERIOD_MIN = Duration.ofSeconds(1);
    /// The member visits every key.
    private static final Duration SPACE_PERIOD_MIN = Duration.ofSeconds(30);
    /// Deep enough for `/registry/pods/default/`.
    private static final int SPACE_DEPTH = 3;
    private static final int SPACE_CHILDREN_MAX = 6;

    private final DiagnosisClient diagnosis;
    private final Duration interval;
    private final LongSupplier nanoClock;
    private final Map<TopView, Long> fetchedNanos = new EnumMap<>(TopView.class);

    UsagePoller(Cluster cluster, Duration interval, LongSupplier nanoClock) {
        diagnosis = new DiagnosisClient(cluster);
        this.interval = interval;
        this.nanoClock = nanoClock;
    }

    /// Time between two requests for a view.
    Duration period(TopView view) {
        Duration min = switch (view) {
            case MEMBERS -> interval;
            case CLIENTS, PREFIXES -> CLIENTS_PERIOD_MIN;
            case SPACE -> SPACE_PERIOD_MIN;
        };
        return interval.compareTo(min) < 0 ? min : interval;
    }

    /// The view's new content, which may be an error; null if the previous content is recent enough, or the view needs none.
    @Nullable
    UsagePanel poll(TopView view) {
        Long lastNanos = fetchedNanos.get(view);
        if (view == TopView.MEMBERS || (lastNanos != null && nanoClock.getAsLong() - lastNanos < period(view).toNanos())) {
            return null;
        }
        try {
            return fetch(view);
        } catch (RequestException e) {
            String text = Printable.line(e.problem().code() + ": " + e.problem().detail() + "; " + e.problem().next());
            return new UsagePanel(out -> Paragraph.print(Style.BAD, text, out));
        } finally {
            fetchedNanos.put(view, nanoClock.getAsLong());
        }
    }

    UsagePanel fetch(TopView view) throws RequestException {
        if (view == TopView.SPACE) {
            SpaceResponse space = space();
            return new UsagePanel(out -> SpaceView.print(space, out));
        }
        ClientsResponse clients = clients();
        return new UsagePanel(
                view == TopView.PREFIXES ? out -> ClientsView.prefixes(clients, out) : out -> ClientsView.clients(clients, out));
    }

    ClientsResponse clients() throws RequestException {
        return diagnosis.clients("minute");
    }

    SpaceResponse space() throws RequestException {
        return diagnosis.space(Bytes.EMPTY, SPACE_DEPTH, SPACE_CHILDREN_MAX);
    }
}
