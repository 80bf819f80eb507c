package dev.raftd.why;

import dev.raftd.api.Alarm;
import dev.raftd.api.ByteSizes;
import dev.raftd.api.Bytes;
import dev.raftd.api.Capacity;
import dev.raftd.api.Capacity.LimitUse;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientsMerge;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ClientsResponse.ClientLoad;
import dev.raftd.api.Load;
import dev.raftd.api.SpaceTrend;
import dev.raftd.api.SpaceTrend.MassExpiry;
import dev.raftd.api.SpaceTrend.PrefixSpace;
import dev.raftd.api.Workload;
import dev.raftd.text.DurationText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Names the prefix and the client behind a store that fills or is full, and behind a mass expiry of leases.
final class SpaceTrouble {
    /// The room that a large store has left at 80 % of a limit. A small store rejects puts earlier.
    private static final int STORE_ROOM_PERCENT_MIN = 18;
    private static final int DISK_ROOM_PERCENT_MIN = 10;
    /// A prefix with a smaller share of the size or of the growth is not blamed.
    private static final int BLAMED_PERCENT = 25;
    /// For growth of up to this period, the requests of the last seconds tell more than those of the last hour.
    private static final long RECENT_MILLIS = 300_000;

    private final ClientsResponse recent;
    private final ClientsResponse hour;

    private SpaceTrouble(List<Workload> workloads) {
        recent = ClientsMerge.ofMembers(workloads.stream().map(Workload::clients).toList(), List.of());
        hour = ClientsMerge.ofMembers(workloads.stream().map(Workload::hour).toList(), List.of());
    }

    /// Most urgent first.
    ///
    /// @param workloads of one or of several members
    static List<ClientFinding> findings(List<Workload> workloads) {
        List<SpaceTrend> trends = workloads.stream().map(Workload::space).filter(Objects::nonNull).toList();
        Optional<SpaceTrend> fullest = trends.stream().filter(SpaceTrouble::needsAttention).max(Comparator
                .comparing((SpaceTrend trend) -> trend.full() != null).thenComparing(trend -> trend.forecast().fullInMillis() >= 0)
                .thenComparingDouble(trend -> use(trend).ratio()));
        // the members report the same expiry at slightly different times, and one that started later knows only a part of it
        Optional<MassExpiry> expiry = trends.stream().filter(trend -> !trend.expiries().isEmpty()).map(trend -> trend.expiries().getLast())
                .max(Comparator.comparingLong(MassExpiry::leases));
        if (fullest.isEmpty() && expiry.isEmpty()) {
            return List.of();
        }
        SpaceTrouble trouble = new SpaceTrouble(workloads);
        return Stream.concat(fullest.map(trouble::store).stream(), expiry.map(trouble::expired).stream()).toList();
    }

    private static boolean needsAttention(SpaceTrend trend) {
        LimitUse use = use(trend);
        if (trend.full() != null) {
            // otherwise, only an alarm that was not cleared rejects the puts, and no prefix is to blame
            return use.percent() >= 50;
        }
        int roomPercentMin = trend.forecast().limit().equals(Capacity.DISK) ? DISK_ROOM_PERCENT_MIN : STORE_ROOM_PERCENT_MIN;
        return trend.forecast().fullInMillis() >= 0
                || (use.limitBytes() > 0 && 100 * trend.forecast().roomBytes() <= roomPercentMin * use.limitBytes());
    }

    private static LimitUse use(SpaceTrend trend) {
        return trend.capacity().limits().getOrDefault(trend.forecast().limit(), trend.capacity().closestUse());
    }

    private ClientFinding store(SpaceTrend trend) {
        Alarm full = trend.full();
        boolean isForecast = full == null && trend.forecast().fullInMillis() >= 0;
        PrefixSpace blamed = isForecast ? fastest(trend) : largest(trend);
        Bytes prefix = blamed == null ? null : blamed.prefix();
        boolean isRecent = isForecast && trend.growth().periodMillis() <= RECENT_MILLIS;
        ClientId client = writer(isRecent ? recent : hour, prefix).or(() -> writer(isRecent ? hour : recent, prefix)).orElse(null);
        List<String> parts = new ArrayList<>();
        parts.add(full != null
                ? full.detail()
                : isForecast
                        ? "the store will be full in " + DurationText.of(trend.forecast().fullInMillis()) + ": it " + uses(trend)
                        : "the store is almost full: it " + uses(trend));
        if (isForecast) {
            parts.add((blamed == null ? "it" : ClientFinding.name(blamed.prefix())) + " grew by "
                    + ByteSizes.rounded(blamed == null ? Math.max(0, trend.growth().bytes()) : blamed.growthBytes()) + " in the last "
                    + DurationText.of(trend.growth().periodMillis()));
        } else if (blamed != null) {
            parts.add(takes(blamed) + ", " + percent(blamed.liveBytes() + blamed.oldBytes(), trend.capacity().quota().usedBytes())
                    + " % of the store");
        }
        if (client != null) {
            parts.add(ClientFinding.name(client) + " wrote the most" + (prefix == null ? "" : " there"));
        }
        List<String> evidence = new ArrayList<>(
                List.of("the store " + uses(trend) + "; old versions take " + ByteSizes.rounded(trend.oldBytes())));
        trend.largest().forEach(row -> evidence.add(takes(row)));
        return new ClientFinding(full == null ? CauseCode.STORE_FILLING : CauseCode.STORE_FULL, client, prefix, String.join("; ", parts),
                next(trend, blamed, client), evidence);
    }

    private static @Nullable PrefixSpace fastest(SpaceTrend trend) {
        return trend.growth().prefixes().stream().findFirst()
                .filter(row -> 100 * row.growthBytes() >= BLAMED_PERCENT * trend.growth().bytes()).orElse(null);
    }

    private static @Nullable PrefixSpace largest(SpaceTrend trend) {
        // a prefix can fill the index with a small share of the store's bytes
        long wholeBytes = Math.min(use(trend).usedBytes(), trend.capacity().quota().usedBytes());
        return trend.largest().stream().findFirst().filter(row -> percent(row.liveBytes() + row.oldBytes(), wholeBytes) >= BLAMED_PERCENT)
                .orElse(null);
    }

    private static String uses(SpaceTrend trend) {
        LimitUse use = use(trend);
        return "uses " + use.percent() + " % of " + switch (trend.forecast().limit()) {
            case Capacity.INDEX -> "its index limit of ";
            case Capacity.DISK -> "a member's disk space of ";
            default -> "its quota of ";
        } + ByteSizes.rounded(use.limitBytes());
    }

    private static String takes(PrefixSpace row) {
        return ClientFinding.name(row.prefix()) + " takes " + ByteSizes.rounded(row.liveBytes() + row.oldBytes()) + " in "
                + count(row.keys(), "key")
                + (row.oldBytes() > row.liveBytes() ? " and their old versions" : "");
    }

    private String next(SpaceTrend trend, @Nullable PrefixSpace blamed, @Nullable ClientId writer) {
        long liveBytes = blamed == null ? trend.capacity().quota().usedBytes() - trend.oldBytes() : blamed.liveBytes();
        String word = blamed == null ? "" : " " + ClientFinding.word(blamed.prefix(), "PREFIX");
        LimitAdvice limits = new LimitAdvice(recent, hour);
        String step;
        boolean compacts = trend.oldBytes() > liveBytes;
        if (compacts) {
            step = "discard the old versions, which frees " + ByteSizes.rounded(trend.oldBytes()) + ": 'raftctl compact " + trend.revision()
                    + "' (lists in progress and lagging watches must then start again), and set a shorter --auto-compaction-retention; "
                    + "'raftctl du" + word + "' shows where they are";
        } else if (limits.isKubernetes(writer, blamed == null ? null : blamed.prefix())) {
            // Kubernetes runs finalizers and deletes dependent objects only if a deletion passes its API server
            step = "delete " + (blamed == null ? "unused" : "those") + " objects with kubectl ('raftctl du" + word + "' shows the parts), "
                    + (blamed != null && LimitAdvice.isEvents(blamed.prefix())
                            ? "and cap the prefix with " + LimitAdvice.prefixCommand(blamed.prefix(), "--bytes SIZE")
                            : "and stop what creates them, or cap their number in a namespace with a ResourceQuota");
        } else if (blamed == null) {
            step = "delete keys that are not needed ('raftctl du' shows the largest prefixes)"
                    + (writer == null ? "" : ", and cap what that client adds with " + limits.command(writer, null, "--bytes SIZE"));
        } else {
            step = "delete keys under that prefix ('raftctl du" + word + "' shows the parts), and cap the prefix with "
                    + LimitAdvice.prefixCommand(blamed.prefix(), "--bytes SIZE");
        }
        Alarm full = trend.full();
        return step + "; or " + switch (trend.forecast().limit()) {
            case Capacity.INDEX -> "set a larger heap on all members, and raise --index-limit if it is set";
            case Capacity.DISK -> "free space on the members' disks ('raftctl status' shows the fullest)";
            default -> "raise --quota on all members";
        } + (full != null && ProcessTrouble.needsDisarming(full)
                ? "; then " + (compacts ? "" : "compact, and ") + "clear the alarm: raftctl alarm disarm"
                : "");
    }

    /// The client that wrote the most under a prefix. Without a prefix, the client that wrote most of all bytes.
    private static Optional<ClientId> writer(ClientsResponse period, @Nullable Bytes prefix) {
        return prefix == null
                ? most(period.clients().stream().filter(row -> 2 * row.load().writtenBytes() > period.total().writtenBytes()),
                        Load::writtenBytes)
                : most(activeUnder(period, prefix), Load::writtenBytes);
    }

    private static Stream<ClientLoad> activeUnder(ClientsResponse period, Bytes prefix) {
        return period.clients().stream().filter(row -> overlaps(row.prefix(), prefix) || period.prefixes().stream()
                .anyMatch(load -> load.client().equals(row.client()) && load.load().writtenBytes() > 0 && overlaps(load.prefix(), prefix)));
    }

    private static boolean overlaps(@Nullable Bytes one, Bytes other) {
        return one != null && !one.isEmpty() && (one.startsWith(other) || other.startsWith(one));
    }

    private static Optional<ClientId> most(Stream<ClientLoad> rows, ToLongFunction<Load> measure) {
        return rows.filter(row -> measure.applyAsLong(row.load()) > 0).max(Comparator.comparingLong(row -> measure.applyAsLong(row.load())))
                .map(ClientLoad::client);
    }

    private ClientFinding expired(MassExpiry expiry) {
        Bytes prefix = expiry.prefix();
        Stream<ClientLoad> candidates = hour.clients().stream().filter(row -> 2 * row.load().leases() >= expiry.leases());
        ClientId client = (prefix == null ? Optional.<ClientId>empty() : most(activeUnder(hour, prefix), Load::leases))
                .or(() -> most(candidates, Load::leases)).orElse(null);
        long granted = hour.clients().stream().filter(row -> row.client().equals(client)).mapToLong(row -> row.load().leases()).sum();
        String sentence = count(expiry.leases(), "lease") + " expired within " + DurationText.of(expiry.durationMillis())
                + ", which deleted "
                + count(expiry.keys(), "key") + (prefix == null ? "" : " under " + ClientFinding.name(prefix))
                + (client == null
                        ? ""
                        : "; " + ClientFinding.name(client) + " was granted " + count(granted, "lease") + " in the last hour");
        return new ClientFinding(CauseCode.LEASES_EXPIRED, client, prefix, sentence,
                "find out why " + (client == null ? "their clients" : "that client") + " stopped renewing them ('raftctl why --since 1h' "
                        + "shows earlier outages); if they were meant to expire, spread their times to live",
                List.of("the last of them expired " + DurationText.of(expiry.agoMillis()) + " ago"));
    }

    private static long percent(long part, long whole) {
        return Math.min(100, 100 * part / Math.max(1, whole));
    }

    private static String count(long count, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
    }
}
