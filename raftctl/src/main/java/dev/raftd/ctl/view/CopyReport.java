package dev.raftd.ctl.view;

import dev.raftd.api.FollowStatus;
import dev.raftd.api.FollowStatus.SourceStatus;
import dev.raftd.api.FollowStatus.SwitchStatus;
import dev.raftd.api.FollowStatus.VerifyResult;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.view.ClusterStatus.BusyMember;
import dev.raftd.ctl.view.ClusterStatus.UnreachableMember;
import dev.raftd.why.CauseCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state of a copy, from the answers of all members.
///
/// @param state    a state of [FollowStatus], [#NONE] or [#IMPORTING]
/// @param progress only while importing
/// @param source   null for [#NONE] and [#IMPORTING], like the revision
/// @param lag      null unless a leader that follows the source has answered
/// @param silent   the members whose state is unknown
public record CopyReport(String state, boolean needsAttention, @Nullable String progress, @Nullable SourceStatus source,
        @Nullable Long revision, @Nullable MeasuredLag lag, List<CopyProblem> problems, List<Long> silent, boolean verifying,
        @Nullable VerifyResult verification, List<String> warnings, @Nullable SwitchStatus lastSwitch) {
    /// The cluster was not started with `--follow`.
    public static final String NONE = "none";
    public static final String IMPORTING = "importing";

    /// @param leader the member that measured it
    public record MeasuredLag(long leader, long revisions, long millis) {}

    /// @param member 0 for the whole copy
    public record CopyProblem(long member, String detail) {}

    public static CopyReport importing(String progress) {
        return withoutSource(IMPORTING, progress);
    }

    private static CopyReport withoutSource(String state, @Nullable String progress) {
        return new CopyReport(state, false, progress, null, null, null, List.of(), List.of(), false, null, List.of(), null);
    }

    public static CopyReport of(ClusterStatus cluster) {
        List<StatusResponse> copies = cluster.members().stream().filter(member -> member.follow() != null).toList();
        long newestTerm = copies.stream().mapToLong(member -> member.raft().term()).max().orElse(0);
        // a deposed leader may not know of a stop or a promotion
        StatusResponse leader = cluster.leader().filter(member -> member.follow() != null && member.raft().term() == newestTerm)
                .orElse(null);
        StatusResponse best = leader != null
                ? leader
                : copies.stream().max(Comparator.comparingLong(member -> member.log().applied())).orElse(null);
        FollowStatus follow = best == null ? null : best.follow();
        if (follow == null) {
            return withoutSource(NONE, null);
        }
        List<CopyProblem> problems = new ArrayList<>();
        MeasuredLag lag = null;
        if (follow.followsSource()) {
            if (leader != null && follow.leading()) {
                lag = new MeasuredLag(leader.self().id(), follow.lagRevisions(), follow.lagMillis());
            } else {
                problems.add(new CopyProblem(0, withoutLeader(cluster)));
            }
            problems.addAll(ofMembers(copies));
        } else if (follow.problem() != null) {
            problems.add(new CopyProblem(0, follow.problem()));
        }
        if (follow.mayBlockSource(leader != null && follow.leading())) {
            problems.addFirst(new CopyProblem(0, "the source is probably fenced, and refuses writes; " + CauseCode.SOURCE_FENCED.next()));
        }
        List<Long> silent = Stream
                .concat(cluster.unreachable().stream().map(UnreachableMember::id), cluster.busy().stream().map(BusyMember::id))
                .filter(id -> copies.stream().noneMatch(member -> member.self().id() == id)).toList();
        return new CopyReport(follow.state(), follow.needsAttention() || !problems.isEmpty(), null, follow.source(), follow.revision(), lag,
                List.copyOf(problems), silent, follow.verifying(), follow.verification(), follow.warnings(), follow.lastSwitch());
    }

    private static String withoutLeader(ClusterStatus cluster) {
        return cluster.reportedLeader() == null && cluster.busy().isEmpty()
                ? "nothing is copied, because there is no leader; run 'raftctl why' for the reason"
                : "no leader reported its state, and without a leader nothing is copied; run 'raftctl why' for the reason";
    }

    private static List<CopyProblem> ofMembers(List<StatusResponse> members) {
        List<CopyProblem> problems = new ArrayList<>();
        for (StatusResponse member : members) {
            FollowStatus follow = member.follow();
            if (follow != null && follow.problem() != null) {
                problems.add(follow.leading() ? 0 : problems.size(), new CopyProblem(member.self().id(), follow.problem()));
            }
        }
        return problems;
    }
}
