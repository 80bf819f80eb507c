package dev.raftd.server.protocol.admin;

import dev.raftd.api.Evidence;
import dev.raftd.api.Member;
import dev.raftd.server.network.transport.FanOut.PeerAnswer;
import dev.raftd.why.HealthCheck;
import java.util.List;

/// The class that `health.js` gives the page's first line, for tests without a browser.
public final class PageColour {
    private PageColour() {}

    public static String of(List<Evidence> evidence) {
        Evidence own = evidence.getFirst();
        List<PeerAnswer<Member, Evidence>> answers = own.members().stream().filter(member -> member.id() != own.id())
                .map(member -> new PeerAnswer<>(member, evidence.stream().filter(e -> e.id() == member.id()).findFirst().orElseThrow(),
                        null))
                .toList();
        Overview overview = Overview.of(own, answers);
        boolean isBad = overview.severity() == HealthCheck.Severity.CRITICAL
                || overview.members().stream().anyMatch(member -> !member.serves() && !member.learner());
        return overview.healthy() ? "good" : isBad ? "bad" : "warning";
    }
}
