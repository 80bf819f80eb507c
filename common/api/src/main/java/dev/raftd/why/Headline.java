package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;

/// Answers "is everything well?" in one line: the first cause, and how many more voters may fail.
record Headline(ClusterState state) {
    static final String WELL = "everything is well";

    Diagnosis addTo(Diagnosis d) {
        return d.healthy() ? d : d.withHeadline(text(d.first()));
    }

    private String text(Cause first) {
        boolean isDown = (first.code() == CauseCode.UNREACHABLE || first.code() == CauseCode.EXITED)
                && (state.isDown(first.member()) || state.exit(first.member()).isPresent());
        String subject = isDown ? MemberIds.member(first.member()) + " is down" : first.sentence();
        String consequence = consequence();
        return consequence.isEmpty() ? subject : subject + (isDown ? ": " : "; ") + consequence;
    }

    /// Empty if all voters take part, or if the leader did not answer.
    private String consequence() {
        Evidence leader = state.leader();
        if (leader == null) {
            return state.reportedLeader().isPresent() ? "" : "no leader is known";
        }
        Margin margin = Margin.of(state);
        return margin.absent().isEmpty() ? "" : Margin.consequence(margin.failuresTolerated());
    }
}
