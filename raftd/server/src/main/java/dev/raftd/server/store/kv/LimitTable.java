package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.api.Limit;
import dev.raftd.server.store.kv.Evaluation.StoreChange;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores the limits on clients and prefixes, and enforces the quotas of prefixes. The gate enforces the other limits.
///
///     table    row id             value
///     LIMITS   the selector       the limit, both as in [LimitCodec]
///
/// A quota is checked when a write is applied, so all members reject the same writes.
final class LimitTable {
    /// Every request and every changed key is compared with each limit.
    static final int LIMITS_MAX = 256;

    private static final Comparator<Limit> ORDER = Comparator
            .comparing(Limit::prefix, Comparator.nullsFirst(Comparator.<Bytes>naturalOrder()))
            .thenComparing(Limit::client, Comparator.nullsFirst(Comparator.<String>naturalOrder()))
            .thenComparing(Limit::agent, Comparator.nullsFirst(Comparator.<String>naturalOrder()));

    private final Contents contents;
    /// Mirrors the rows.
    private List<Limit> settings;

    LimitTable(Contents contents, View view) {
        this.contents = contents;
        settings = read(view);
    }

    private static List<Limit> read(View view) {
        List<Limit> all = new ArrayList<>();
        view.rows(SystemTable.LIMITS, Bytes.EMPTY, row -> all.add(LimitCodec.decode(row.row())));
        return all.stream().sorted(ORDER).toList();
    }

    /// All limits, with the size of each prefix that has a quota.
    static List<Limit> withSizes(View view) {
        return read(view).stream().map(limit -> limit.quotaPrefix() == null ? limit : limit.withUsedBytes(size(view, limit.quotaPrefix())))
                .toList();
    }

    private static long size(View view, Bytes prefix) {
        KeyRange keys = KeyRange.prefix(prefix);
        return view.sizes().liveBytes(keys.from(), keys.to());
    }

    /// Returns the same list until a limit is set or removed.
    List<Limit> settings() {
        return settings;
    }

    /// Changes a row, or returns why it does not.
    @Nullable
    StoreRefusal apply(LimitCommand command) {
        return switch (command) {
            case LimitCommand.SetLimit(Limit limit) -> set(limit);
            case LimitCommand.RemoveLimit(Limit selector) -> remove(selector.selector());
        };
    }

    private @Nullable StoreRefusal set(Limit wanted) {
        Limit selector = wanted.selector();
        Bytes row = contents.row(SystemTable.LIMITS, LimitCodec.encode(selector));
        if (row == null && settings.size() >= LIMITS_MAX) {
            return StoreRefusal.TOO_MANY_LIMITS;
        }
        Limit before = row == null ? selector : LimitCodec.decode(row);
        replace(selector, wanted.allowing(either(wanted.rate(), before.rate()), either(wanted.watches(), before.watches()),
                either(wanted.bytes(), before.bytes())));
        return null;
    }

    private static @Nullable Long either(@Nullable Long preferred, @Nullable Long other) {
        return preferred != null ? preferred : other;
    }

    private @Nullable StoreRefusal remove(Limit selector) {
        if (contents.row(SystemTable.LIMITS, LimitCodec.encode(selector)) == null) {
            return StoreRefusal.LIMIT_NOT_FOUND;
        }
        replace(selector, null);
        return null;
    }

    private void replace(Limit selector, @Nullable Limit limit) {
        contents.set(SystemTable.LIMITS, LimitCodec.encode(selector), limit == null ? null : LimitCodec.encode(limit));
        settings = Stream.concat(settings.stream().filter(other -> !other.selector().equals(selector)), Stream.ofNullable(limit))
                .sorted(ORDER)
                .toList();
    }

    /// The first quota whose prefix would grow beyond it, with the size of the prefix; null if the changes fit.
    ///
    /// @param view the state before the changes
    @Nullable
    Limit exceededBy(List<StoreChange> changes, View view) {
        for (Limit limit : settings) {
            Bytes prefix = limit.quotaPrefix();
            long growth = prefix == null ? 0 : growth(changes, prefix.array());
            if (prefix != null && growth > 0) {
                long used = size(view, prefix);
                if (used + growth > Objects.requireNonNull(limit.bytes())) {
                    return limit.withUsedBytes(used);
                }
            }
        }
        return null;
    }

    private static long growth(List<StoreChange> changes, byte[] prefix) {
        long growth = 0;
        for (StoreChange change : changes) {
            KeyVersion after = change.after();
            if (after.keySize() >= prefix.length
                    && Arrays.equals(after.array(), after.keyOffset(), after.keyOffset() + prefix.length, prefix, 0, prefix.length)) {
                growth += change.grownBytes();
            }
        }
        return growth;
    }
}
