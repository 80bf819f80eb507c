package dev.raftd.server.replica.loop;

import dev.raftd.MemberIds;
import dev.raftd.raftpb.ConfState;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.members.MemberView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Logs the changes of the leader and of the membership, one line each. The core's own account of them is at debug level.
/// Confined to the raft loop.
final class ClusterEvents {
    private final long self;
    private final long startCommit;
    private final Consumer<String> log;
    /// The membership of the last line; null before the first.
    private @Nullable ConfState logged;
    /// Why the core is about to forget the leader, as a suffix of the next line; empty if it is not.
    private String downReason = "";

    /// @param startCommit the commit index at the start; the changes up to it are old, and only their result is logged
    ClusterEvents(long self, long startCommit, Consumer<String> log) {
        this.self = self;
        this.startCommit = startCommit;
        this.log = log;
    }

    void leaderDown(String reason) {
        downReason = ", because " + reason;
    }

    void leaderChanged(MemberView before, MemberView now) {
        if (now.leader() != 0) {
            log.accept(describe(now.leader(), now) + " is the leader in term " + now.term());
        } else if (before.leader() == self) {
            log.accept("stepped down as the leader; waiting for an election");
        } else {
            log.accept("lost the leader, " + describe(before.leader(), before) + downReason + "; waiting for an election");
        }
        downReason = "";
    }

    /// Called after entries were applied or a snapshot was installed.
    void applied(MemberView view) {
        ConfState conf = view.conf();
        if (conf.equals(logged) || conf.voters().isEmpty() || view.store().appliedIndex() < startCommit) {
            return;
        }
        List<String> parts = logged == null ? new ArrayList<>() : changes(logged, view);
        parts.add("voters " + MemberIds.list(conf.voters()));
        if (!conf.votersOutgoing().isEmpty()) {
            parts.add("outgoing voters " + MemberIds.list(conf.votersOutgoing()));
        }
        if (!conf.learners().isEmpty()) {
            parts.add("learners " + MemberIds.list(conf.learners()));
        }
        log.accept("membership at index " + view.store().appliedIndex() + ": " + String.join("; ", parts));
        logged = conf;
    }

    private List<String> changes(ConfState before, MemberView view) {
        List<Long> earlier = members(before);
        List<String> changes = new ArrayList<>();
        for (long id : members(view.conf())) {
            if (!earlier.contains(id)) {
                MemberInfo info = view.store().members().get(id);
                changes.add("added " + describe(id, view) + (info == null ? "" : " at " + info.peerUrl()));
            } else if (before.learners().contains(id) && view.isVoter(id)) {
                changes.add("promoted " + describe(id, view));
            }
        }
        earlier.stream().filter(id -> !view.isMember(id)).forEach(id -> changes.add("removed " + describe(id, view)));
        return changes;
    }

    private static List<Long> members(ConfState conf) {
        return Stream.of(conf.voters(), conf.votersOutgoing(), conf.learners()).flatMap(List::stream).distinct().toList();
    }

    /// For example, `member 3`, `member 3 (this member)` or `member 3 (paris)`.
    private String describe(long id, MemberView view) {
        MemberInfo info = view.store().members().get(id);
        String name = id == self ? "this member" : info == null ? "" : info.name();
        return MemberIds.member(id) + (name.isEmpty() || name.equals("member-" + MemberIds.text(id)) ? "" : " (" + name + ")");
    }
}
