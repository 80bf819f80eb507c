package dev.raftd.server.lifecycle.follow;

import dev.raftd.server.lifecycle.follow.SourceMember.SourceUse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/// Looks for clients other than the copy in the metrics of the source's members. Each method throws if it finds one, or cannot tell.
/// Confined to one thread.
final class OtherClients {
    private static final int SAMPLES = 10;
    private static final long SAMPLE_PAUSE_MILLIS = 200;
    private static final String SKIP = "or add --skip-client-check if you are sure that no client needs the source";
    private static final String UPGRADE = "upgrade the source if it runs etcd 3.6.0 to 3.6.5, which count only one listen URL";
    private static final String MOVE = "; move all clients to the copy first, " + SKIP;

    private final CopyClock clock;
    private final SourceMembers source;
    /// By URL.
    private final Map<String, List<SourceUse>> samples = new LinkedHashMap<>();

    OtherClients(CopyClock clock, SourceMembers source) {
        this.clock = clock;
        this.source = source;
    }

    /// Takes two seconds. The copy has one lasting stream: its watch.
    ///
    /// @param watchedMember the id of the member that serves it
    void observe(LongSupplier watchedMember) throws SourceException {
        try {
            source.requireAllVoters();
        } catch (SourceException e) {
            throw unknown(e);
        }
        for (int i = 0; i < SAMPLES; i++) {
            requireNoCalls();
            clock.sleep(SAMPLE_PAUSE_MILLIS);
        }
        requireCompleteMetrics(watchedMember.getAsLong());
        long watches = samples.values().stream().mapToLong(uses -> median(uses, SourceUse::watches)).sum() - 1;
        long keepAlives = samples.values().stream().mapToLong(uses -> median(uses, SourceUse::keepAlives)).sum();
        if (watches > 0 || keepAlives > 0) {
            List<String> urls = samples.entrySet().stream()
                    .filter(member -> median(member.getValue(), use -> use.watches() + use.keepAlives()) > 0).map(Map.Entry::getKey)
                    .toList();
            throw SwitchChecks.obstacle("other clients have streams open on the source (watches: " + watches
                    + ", keep-alives: " + keepAlives + "), at " + String.join(" or ", urls) + MOVE);
        }
    }

    private void requireCompleteMetrics(long watchedMember) throws SourceException {
        boolean showsOwnWatch = false;
        for (Map.Entry<String, SourceMember> member : source.byUrl().entrySet()) {
            List<SourceUse> uses = Objects.requireNonNull(samples.get(member.getKey()));
            if (median(uses, SourceUse::uncountedStreams) > 0) {
                throw unknown(SwitchChecks.obstacle("the metrics of " + member.getKey() + " lack some of its streams; " + UPGRADE));
            }
            showsOwnWatch |= member.getValue().facts().memberId() == watchedMember && median(uses, SourceUse::watches) > 0;
        }
        if (!showsOwnWatch) {
            throw unknown(SwitchChecks.obstacle("its metrics do not show the copy's own watch; check 'raftctl follow status', " + UPGRADE));
        }
    }

    /// The copy's short streams make single samples too high or, because etcd does not read its counters at one instant, too low.
    private static long median(List<SourceUse> uses, ToLongFunction<SourceUse> count) {
        return Math.max(0, uses.stream().mapToLong(count).sorted().toArray()[(uses.size() - 1) / 2]);
    }

    /// Since [#observe] began.
    void requireNoCalls() throws SourceException {
        for (Map.Entry<String, SourceMember> member : source.byUrl().entrySet()) {
            List<SourceUse> uses = samples.computeIfAbsent(member.getKey(), _ -> new ArrayList<>());
            try {
                uses.add(member.getValue().use());
            } catch (SourceException e) {
                throw unknown(e);
            }
            if (uses.getFirst().otherCalls() != uses.getLast().otherCalls()) {
                throw SwitchChecks.obstacle("another client has called " + member.getKey() + " during the checks" + MOVE);
            }
        }
    }

    private static SourceException unknown(SourceException cause) {
        return SwitchChecks.obstacle("the source's clients cannot be checked, because " + cause.detail() + ", " + SKIP);
    }
}
