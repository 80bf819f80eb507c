package dev.raftd.server.replica.membership;

import dev.raftd.MemberIds;
import dev.raftd.api.ChangePreview;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.raftpb.ConfState;
import dev.raftd.why.Majority;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// A configuration and the health of its members.
///
/// @param name label for this stage of a membership change, such as `now` or `then`
public record Electorate(String name, ConfState conf, LongPredicate isHealthy) {
    private static int quorum(Collection<Long> voters) {
        return MajorityConfig.quorum(voters.size());
    }

    private List<Long> healthy(Collection<Long> ids) {
        return ids.stream().distinct().sorted(Long::compareUnsigned).filter(isHealthy::test).toList();
    }

    private boolean isJoint() {
        return !conf.votersOutgoing().isEmpty();
    }

    /// How many more voters may fail, in the worst case, before the quorum is lost; negative if it is lost already.
    public int failuresToleratedNow() {
        return Majority.spare(conf.voters(), conf.votersOutgoing(), isHealthy);
    }

    public boolean hasQuorum() {
        return failuresToleratedNow() >= 0;
    }

    private int failuresTolerated() {
        return Majority.spare(conf.voters(), conf.votersOutgoing(), _ -> true);
    }

    /// Explains why there would be no quorum, with the voter counts; null if there is a quorum.
    @Nullable
    public String whyNoQuorum() {
        if (hasQuorum()) {
            return null;
        }
        List<Long> voters = Majority.spare(conf.voters(), isHealthy) < 0 ? conf.voters() : conf.votersOutgoing();
        List<Long> healthy = healthy(voters);
        return "of the " + voters.size() + " voters after the change (" + MemberIds.list(voters) + "), only " + healthy.size()
                + (healthy.size() == 1 ? " is" : " are")
                + " healthy" + (healthy.isEmpty() ? "" : " (" + MemberIds.list(healthy) + ")") + ", but a quorum needs " + quorum(voters);
    }

    /// The consequences of losing the quorum.
    public String risk() {
        TreeSet<Long> missing = new TreeSet<>(Long::compareUnsigned);
        missing.addAll(conf.voters());
        missing.addAll(conf.votersOutgoing());
        missing.removeIf(isHealthy::test);
        int needed = -failuresToleratedNow();
        String awaited = (missing.size() == needed ? "" : needed + " more of ") + MemberIds.members(missing)
                + (needed == 1 ? " is" : " are");
        return "the cluster cannot serve requests or change members until " + awaited
                + " healthy; if that never happens, the cluster is lost";
    }

    public ChangePreview.ConfigStage stage() {
        TreeSet<Long> learners = new TreeSet<>(Long::compareUnsigned);
        learners.addAll(conf.learners());
        learners.addAll(conf.learnersNext());
        TreeSet<Long> all = new TreeSet<>(Long::compareUnsigned);
        all.addAll(conf.voters());
        all.addAll(conf.votersOutgoing());
        return new ChangePreview.ConfigStage(name, sorted(conf.voters()), sorted(conf.votersOutgoing()), List.copyOf(learners),
                quorum(conf.voters()), isJoint() ? quorum(conf.votersOutgoing()) : 0, failuresTolerated(), healthy(all),
                failuresToleratedNow());
    }

    private static List<Long> sorted(List<Long> ids) {
        return ids.stream().sorted(Long::compareUnsigned).toList();
    }
}
