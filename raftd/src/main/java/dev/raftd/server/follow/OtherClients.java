package dev.raftd.server.follow;

import dev.raftd.server.follow.SourceException.SourceFault;
import dev.raftd.server.follow.SourceMember.SourceUse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Looks for clients other than the copy in the metrics of the source's members. Each method throws if it finds one, or cannot tell.
/// Confined to one thread.
final class OtherClients {
    private static final int SAMPLES = 10;
    private static final long SAMPLE_PAUSE_MILLIS = 200;
    private static final String SKIP = "or add --skip-client-check if you are sure that no client needs the source";
    private static final String MOVE = "; move all clients to the copy first, " + SKIP;

    private final CopyClock clock;
    /// One URL for each member.
    private final Map<String, SourceMember> members = new LinkedHashMap<>();
    private final Map<String, SourceUse> first = new HashMap<>();

    OtherClients(CopyClock clock, Map<String, SourceMember> byUrl) {
        this.clock = clock;
        Set<Long> ids = new HashSet<>();
        byUrl.forEach((url, member) -> {
            if (ids.add(member.facts().memberId())) {
                members.put(url, member);
            }
        });
    }

    /// A member that refuses connections has no clients.
    ///
    /// @param failures those of the other URLs
    void requireAllMembers(List<SourceException> failures, int voters) throws SourceException {
        for (SourceException failure : failures) {
            if (failure.fault() != SourceFault.CLOSED) {
                throw unknown(failure);
            }
        }
        if (members.size() + failures.size() < voters) {
            throw SwitchChecks.obstacle("the source has " + voters + " voters, but --follow leads to " + (members.size() + failures.size())
                    + "; restart the copy's members with the client URLs of all of them, " + SKIP);
        }
    }

    /// Takes two seconds. The copy has one lasting stream, its watch; the lowest count leaves out its short ones.
    void observe() throws SourceException {
        Map<String, SourceUse> lowest = new LinkedHashMap<>();
        for (int i = 0; i < SAMPLES; i++) {
            for (String url : members.keySet()) {
                lowest.merge(url, sample(url),
                        (a, b) -> new SourceUse(0, Math.min(a.watches(), b.watches()), Math.min(a.keepAlives(), b.keepAlives()), 0));
            }
            clock.sleep(SAMPLE_PAUSE_MILLIS);
        }
        long watches = lowest.values().stream().mapToLong(SourceUse::watches).sum() - 1;
        long keepAlives = lowest.values().stream().mapToLong(SourceUse::keepAlives).sum();
        if (watches > 0 || keepAlives > 0) {
            List<String> urls = lowest.entrySet().stream().filter(use -> use.getValue().watches() + use.getValue().keepAlives() > 0)
                    .map(Map.Entry::getKey).toList();
            throw SwitchChecks.obstacle("other clients have streams open on the source (watches: " + Math.max(0, watches)
                    + ", keep-alives: " + keepAlives + "), at " + String.join(" or ", urls) + MOVE);
        }
    }

    /// Since [#observe] began.
    void requireNoCalls() throws SourceException {
        for (String url : members.keySet()) {
            var _ = sample(url);
        }
    }

    /// As [#observe] has seen it; 0 if no member reports one.
    long quotaBytes() {
        return first.values().stream().mapToLong(SourceUse::quotaBytes).filter(bytes -> bytes > 0).min().orElse(0);
    }

    private SourceUse sample(String url) throws SourceException {
        SourceUse use;
        try {
            use = Objects.requireNonNull(members.get(url)).use();
        } catch (SourceException e) {
            throw unknown(e);
        }
        if (first.computeIfAbsent(url, _ -> use).otherCalls() != use.otherCalls()) {
            throw SwitchChecks.obstacle("another client has called " + url + " during the checks" + MOVE);
        }
        return use;
    }

    private static SourceException unknown(SourceException cause) {
        return SwitchChecks.obstacle("the source's clients cannot be checked, because " + cause.detail() + ", " + SKIP);
    }
}
