package dev.raftd.why;

import dev.raftd.api.ByteSizes;
import dev.raftd.api.Bytes;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientsMerge;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ClientsResponse.ClientLoad;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Load;
import dev.raftd.api.Workload;
import dev.raftd.text.DurationText;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the clients that harm the cluster or themselves. A high rate alone is no trouble: each rule needs a sign of a backlog or of waste.
final class ClientRules {
    private static final long MIB = 1 << 20;
    /// Below these rates, a backlog points to a slow disk or network.
    private static final int FLOOD_REQUESTS_PER_SECOND = 500;
    private static final long FLOOD_BYTES_PER_SECOND = 8 * MIB;
    private static final int FLOOD_PERCENT = 70;
    /// The share of each of several clients that flood together.
    private static final int JOINT_FLOOD_PERCENT = 20;
    /// The mean number of pending requests of a flood, where a large request counts as several. The first applies if it has no neighbours,
    /// or is one of several floods.
    private static final int BACKLOG_ALONE = 200;
    private static final int BACKLOG = 32;
    /// If requests take less time than this, their backlog does not delay other clients.
    private static final long BACKLOG_MICROS_MIN = 3_000;
    private static final int BYTES_PER_PLACE = 16 << 10;
    /// Larger than the pages of a well-behaved client.
    private static final long LARGE_RESPONSE_BYTES = 4 * MIB;
    private static final int LARGE_RESPONSES_MIN = 3;
    /// Whatever the size of its responses, a client that reads this much has likely mixed small requests with large ones.
    private static final long HEAVY_BYTES_PER_SECOND = 64 * MIB;
    /// Takes about a tenth of a processor.
    private static final int SCANNED_KEYS_PER_SECOND = 1_000_000;
    /// A faster request has found its result without visiting all keys.
    private static final int SCANNED_KEYS_PER_MICRO_MAX = 50;
    private static final int LEAKED_MIN = 10_000;
    private static final int WATCHES_MIN = 500;
    private static final int FAILED_COMPARES_PER_SECOND = 20;
    private static final int REFUSALS_MIN = 5;
    private static final int REFUSED_PERCENT = 90;
    /// A client that retries slowly has too few refusals in the last seconds.
    private static final int REFUSALS_PER_HOUR_MIN = 20;
    private static final int CLIENTS_MAX = 3;
    /// Statuses below 500 that say nothing against the client.
    private static final Set<ErrorCode> BLAMELESS = EnumSet.of(ErrorCode.MEMBER_REMOVED, ErrorCode.OVERLOADED,
            ErrorCode.TOO_MANY_CONNECTIONS);
    private static final Set<ErrorCode> LIMITED = EnumSet.of(ErrorCode.RATE_LIMITED, ErrorCode.TOO_MANY_WATCHES, ErrorCode.QUOTA_EXCEEDED);

    private final List<Workload> workloads;
    private final ClientsResponse recent;
    private final ClientsResponse hour;
    private final LimitAdvice limits;

    ClientRules(List<Workload> workloads) {
        this.workloads = workloads;
        recent = ClientsMerge.ofMembers(workloads.stream().map(Workload::clients).toList(), List.of());
        hour = ClientsMerge.ofMembers(workloads.stream().map(Workload::hour).toList(), List.of());
        limits = new LimitAdvice(recent, hour);
    }

    List<ClientFinding> problems() {
        return Stream.of(each(row -> isLimited(row) ? null : flood(row)), each(row -> isLimited(row) ? null : heavyReads(row)),
                each(this::watchLeak), leaseLeak().stream(), hotKey().stream(),
                each(this::refusals)).flatMap(findings -> findings).toList();
    }

    private Stream<ClientFinding> each(Function<ClientLoad, @Nullable ClientFinding> rule) {
        return recent.clients().stream().map(rule).filter(Objects::nonNull).limit(CLIENTS_MAX);
    }

    private @Nullable ClientFinding flood(ClientLoad row) {
        Load load = row.load();
        boolean isFast = recent.perSecond(load.requests() - load.errors()) >= FLOOD_REQUESTS_PER_SECOND
                || (load.errors() == 0 && recent.perSecond(load.writtenBytes()) >= FLOOD_BYTES_PER_SECOND);
        int percent = load.percentOf(recent.total());
        if (!isFast || percent < JOINT_FLOOD_PERCENT || meanMicros(load) < BACKLOG_MICROS_MIN || hasLargeReads(load) || scans(load)) {
            return null;
        }
        // by Little's law
        double pending = recent.perSecond(load.micros()) / 1e6;
        double places = pending * (1 + (double) load.writtenBytes() / load.requests() / BYTES_PER_PLACE);
        if (places < (percent >= FLOOD_PERCENT && neighbours(row).requests() > 0 ? BACKLOG : BACKLOG_ALONE)) {
            return null;
        }
        boolean writes = 2 * load.writes() > load.requests();
        return finding(writes ? CauseCode.WRITE_FLOOD : CauseCode.HEAVY_READS, row, row.prefix(),
                " sends " + rate(writes ? load.writes() : load.requests()) + (writes ? " writes" : " reads") + " per second"
                        + at(writes ? " to " : " of ", row.prefix()) + ", " + share(load),
                slowDown(row, writes ? "writes" : "reads", "slow that client down, or"),
                String.format(Locale.ROOT, "in the last %s, it had %.0f requests pending on average, and each took %s", period(), pending,
                        DurationText.of(meanMicros(load) / 1_000)));
    }

    /// The load of the other clients that succeeds.
    private Load neighbours(ClientLoad row) {
        return recent.clients().stream().filter(other -> !other.client().equals(row.client())).map(ClientLoad::load)
                .filter(load -> load.errors() < load.requests()).reduce(Load.NONE, Load::plus);
    }

    private boolean hasLargeReads(Load load) {
        long reads = load.requests() - load.writes() - load.errors();
        double bytesPerSecond = recent.perSecond(load.readBytes());
        long largeBytes = bytesPerSecond >= HEAVY_BYTES_PER_SECOND ? LARGE_RESPONSE_BYTES / 16 : LARGE_RESPONSE_BYTES;
        return reads >= LARGE_RESPONSES_MIN && bytesPerSecond >= LARGE_RESPONSE_BYTES && load.readBytes() / reads >= largeBytes;
    }

    private boolean scans(Load load) {
        return load.requests() >= LARGE_RESPONSES_MIN && recent.perSecond(load.scannedKeys()) >= SCANNED_KEYS_PER_SECOND
                && load.scannedKeys() <= SCANNED_KEYS_PER_MICRO_MAX * load.micros();
    }

    private @Nullable ClientFinding heavyReads(ClientLoad row) {
        return hasLargeReads(row.load()) ? largeReads(row) : scans(row.load()) ? costlyScans(row) : null;
    }

    private ClientFinding costlyScans(ClientLoad row) {
        Load load = row.load();
        return finding(CauseCode.HEAVY_READS, row, row.prefix(),
                " makes the store sort or filter " + rate(load.scannedKeys()) + " keys per second" + at(" of ", row.prefix()) + ", "
                        + share(load),
                slowDown(row, "lists",
                        "make that client read in the order of the keys and without a filter, or watch instead of reading again; "
                                + "until then,"),
                "in the last " + period() + ": " + load.requests() + " requests; each such range visits all its keys, whatever its limit");
    }

    private ClientFinding largeReads(ClientLoad row) {
        Load load = row.load();
        long reads = load.requests() - load.writes() - load.errors();
        return finding(CauseCode.HEAVY_READS, row, row.prefix(),
                " reads " + ByteSizes.rounded(Math.round(recent.perSecond(load.readBytes()))) + " per second" + at(" from ", row.prefix())
                        + ", " + share(load),
                slowDown(row, "lists", "make that client read in pages, or watch instead of reading again; until then,"),
                "in the last " + period() + ": " + reads + " responses of " + ByteSizes.rounded(load.readBytes() / reads) + " on average");
    }

    private @Nullable ClientFinding watchLeak(ClientLoad row) {
        int memoryPercent = workloads.stream().filter(member -> watchesOf(member, row.client()) >= WATCHES_MIN)
                .mapToInt(Workload::watchMemoryPercent).max().orElse(0);
        boolean isMost = 2 * row.openWatches() > recent.openWatches();
        // Kubernetes' API server has a connection for each watch, and RoomTrouble reports too many of those
        long leakedMin = Math.max(LEAKED_MIN, 2 * RoomTrouble.connectionsOfLargest(workloads));
        boolean hasGrown = row.openWatches() >= leakedMin && 2 * lastHour(row).watches() >= row.openWatches();
        if (!isMost || !(hasGrown || memoryPercent >= 50)) {
            return null;
        }
        String next = limits.isKubernetes(row.client(), row.watchedPrefix())
                ? findWorkload("watches", row.watchedPrefix()) + ", and restart it"
                : "restart that client, and make it cancel the watches that it no longer needs; or close its surplus watches by force: "
                        + limits.command(row.client(), row.watchedPrefix(), "--watches " + Math.min(1_000, row.openWatches() / 10));
        return finding(CauseCode.WATCH_LEAK, row, row.watchedPrefix(),
                " holds " + row.openWatches() + " watches" + at(" on ", row.watchedPrefix()) + ", "
                        + 100 * row.openWatches() / recent.openWatches() + " % of all",
                next,
                "watches use " + memoryPercent
                        + " % of their memory on the fullest of its members; they share it with connections and streams",
                "it opened " + row.load().watches() + " watches in the last " + period());
    }

    private static long watchesOf(Workload member, ClientId client) {
        return member.clients().clients().stream().filter(row -> row.client().equals(client)).mapToLong(ClientLoad::openWatches).sum();
    }

    private Optional<ClientFinding> leaseLeak() {
        long unused = workloads.stream().mapToLong(Workload::leasesWithoutKeys).max().orElse(0);
        return hour.clients().stream().max(Comparator.comparingLong(row -> row.load().leases()))
                .filter(row -> unused >= LEAKED_MIN && row.load().leases() >= LEAKED_MIN / 4)
                .map(row -> finding(CauseCode.LEASE_LEAK, row, null,
                        " was granted " + row.load().leases() + " leases, " + 100 * row.load().leases() / hour.total().leases()
                                + " % of all, and " + unused + " leases have no key",
                        nextAfterLeaseLeak(row),
                        "the grants are those of the last " + DurationText.of(hour.coveredMillis())));
    }

    private Optional<ClientFinding> hotKey() {
        return recent.hotKeys().stream().findFirst().filter(key -> recent.perSecond(key.failedCompares()) >= FAILED_COMPARES_PER_SECOND)
                .map(key -> new ClientFinding(CauseCode.HOT_KEY, key.client(), key.key().isEmpty() ? null : key.key(),
                        rate(key.failedCompares()) + " compares per second fail on one key" + at(": ", key.key()) + ", "
                                + 100 * key.failedCompares() / recent.total().requests() + " % of all requests; most are from "
                                + ClientFinding.name(key.client()),
                        CauseCode.HOT_KEY.next(), List.of("in the last " + period() + ": " + key.failedCompares() + " failed compares"
                                + (key.clients() > 1 ? " of at least " + key.clients() + " clients" : ""))));
    }

    private @Nullable ClientFinding refusals(ClientLoad row) {
        Load load = row.load();
        ErrorCode error = lastError(row);
        if (error == null || error.httpStatus() >= 500 || BLAMELESS.contains(error) || LIMITED.contains(error) || !isRefused(load, 1)) {
            return null;
        }
        boolean persists = isRefused(load, REFUSALS_MIN) || isRefused(lastHour(row), REFUSALS_PER_HOUR_MIN);
        return !persists
                ? null
                : finding(CauseCode.REQUESTS_REFUSED, row, row.prefix(),
                        " is refused with " + error + ": " + load.errors() + " of its " + load.requests()
                                + " requests" + at(" on ", row.prefix()) + " failed; it has " + share(load),
                        nextAfterRefusal(error), "these are the requests of the last " + period());
    }

    /// The clients that an operator's limit holds back. That is what the limit is for, so these are no problems.
    List<ClientFinding> limited() {
        return each(row -> {
            return !isLimited(row)
                    ? null
                    : finding(CauseCode.REQUESTS_REFUSED, row, row.prefix(),
                            " is held back by a limit (" + row.lastError() + "): " + row.load().errors() + " of its "
                                    + row.load().requests()
                                    + " requests"
                                    + at(" on ", row.prefix()) + " failed; it has " + share(row.load()),
                            "nothing, if that is intended; 'raftctl limit list' shows the limits, and a rate applies to each member",
                            "these are the requests of the last " + period());
        }).toList();
    }

    private static boolean isLimited(ClientLoad row) {
        return LIMITED.contains(lastError(row)) && row.load().errors() >= REFUSALS_MIN;
    }

    private static @Nullable ErrorCode lastError(ClientLoad row) {
        return Stream.of(ErrorCode.values()).filter(code -> code.toString().equals(row.lastError())).findFirst().orElse(null);
    }

    private Load lastHour(ClientLoad row) {
        return hour.clients().stream().filter(longer -> longer.client().equals(row.client())).map(ClientLoad::load).findFirst()
                .orElse(Load.NONE);
    }

    private static boolean isRefused(Load load, int errorsMin) {
        return load.errors() >= errorsMin && 100 * load.errors() >= REFUSED_PERCENT * load.requests();
    }

    private static String nextAfterRefusal(ErrorCode error) {
        return switch (error) {
            case UNAUTHENTICATED -> "correct that client's user, password or certificate, and make it log in again when its token expires";
            case PERMISSION_DENIED -> "if that client should have access, give one of its roles the permission: 'raftctl role --help'";
            default -> "correct that client; the advice for its error is: " + error.next();
        };
    }

    private static ClientFinding finding(CauseCode code, ClientLoad row, @Nullable Bytes prefix, String predicate, String next,
            String... evidence) {
        return new ClientFinding(code, row.client(), prefix, ClientFinding.name(row.client()) + predicate, next, List.of(evidence));
    }

    private static String at(String preposition, @Nullable Bytes prefix) {
        return prefix == null || prefix.isEmpty() ? "" : preposition + ClientFinding.name(prefix);
    }

    /// @param step for a client other than the Kubernetes API server
    private String slowDown(ClientLoad row, String verb, String step) {
        Bytes prefix = row.prefix();
        String rate = "--rate " + lowerRate(row.load());
        if (!limits.isKubernetes(row.client(), prefix)) {
            return step + " limit it: " + limits.command(row.client(), prefix, rate);
        }
        return findWorkload(verb, prefix) + ", and stop it or slow it down with a FlowSchema"
                + (prefix != null && LimitAdvice.isEvents(prefix)
                        ? "; until then, limit only these events: " + LimitAdvice.prefixCommand(prefix, rate)
                        : "; a limit on the API server would throttle the whole control plane");
    }

    private static String findWorkload(String verb, @Nullable Bytes prefix) {
        return "find the controller or job that " + verb + " " + LimitAdvice.resource(prefix) + " (see the audit log of Kubernetes)";
    }

    /// A grant names no key, so a limit on a prefix does not cover it.
    private String nextAfterLeaseLeak(ClientLoad row) {
        return limits.isKubernetes(row.client(), row.prefix())
                ? "Kubernetes uses leases for events: find the source of the most frequent ones with 'kubectl get events -A', and fix it"
                : "make that client reuse or revoke its leases; until then, limit it: " + limits.command(row.client(), null, "--rate 10");
    }

    /// The power of ten below a fifth of the client's rate.
    private long lowerRate(Load load) {
        return (long) Math.pow(10, Math.floor(Math.log10(Math.max(1, recent.perSecond(load.requests()) / 5))));
    }

    private String share(Load load) {
        return load.percentOf(recent.total()) + " % of the load";
    }

    private long rate(long count) {
        return Math.round(recent.perSecond(count));
    }

    private String period() {
        return DurationText.of(recent.coveredMillis());
    }

    private static long meanMicros(Load load) {
        return load.micros() / Math.max(1, load.requests());
    }
}
