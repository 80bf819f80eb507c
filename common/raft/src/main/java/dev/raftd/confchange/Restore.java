package dev.raftd.confchange;

import dev.raftd.confchange.Changer.Changed;
import dev.raftd.raftpb.ConfChangeSingle;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.ConfState;
import dev.raftd.tracker.ProgressTracker;
import java.util.ArrayList;
import java.util.List;

/// Rebuilds the configuration of a snapshot by applying changes to an empty configuration.
///
/// For `voters=(1 2 3) learners=(5) outgoing=(1 2 4 6) learners_next=(4)` it first adds 1, 2, 4 and 6 one by one. Then it enters the joint
/// configuration by removing those four, adding 1, 2 and 3, and making 4 and 5 learners; 4 is an outgoing voter, so it ends up in
/// `learners_next`.
public final class Restore {
    private Restore() {}

    /// @param empty a changer without members
    public static Changed restore(Changer empty, ConfState state) throws ConfChangeException {
        List<ConfChangeSingle> incoming = new ArrayList<>(changes(ConfChangeType.REMOVE_NODE, state.votersOutgoing()));
        incoming.addAll(changes(ConfChangeType.ADD_NODE, state.voters()));
        incoming.addAll(changes(ConfChangeType.ADD_LEARNER_NODE, state.learners()));
        incoming.addAll(changes(ConfChangeType.ADD_LEARNER_NODE, state.learnersNext()));
        if (state.votersOutgoing().isEmpty()) {
            return oneByOne(empty, incoming);
        }
        Changed outgoing = oneByOne(empty, changes(ConfChangeType.ADD_NODE, state.votersOutgoing()));
        return empty.after(outgoing).enterJoint(state.autoLeave(), incoming);
    }

    /// The configuration that results from a change.
    ///
    /// @throws ConfChangeException if the change is invalid; a leader never appends such a change
    public static ConfState after(ConfState state, ConfChangeV2 change) throws ConfChangeException {
        ProgressTracker tracker = new ProgressTracker(1, 0);
        Changed restored = restore(new Changer(tracker, 0), state);
        tracker.adopt(restored.config(), restored.progress());
        return new Changer(tracker, 0).change(change).config().confState();
    }

    private static List<ConfChangeSingle> changes(ConfChangeType type, List<Long> ids) {
        return ids.stream().map(id -> new ConfChangeSingle(type, id)).toList();
    }

    private static Changed oneByOne(Changer changer, List<ConfChangeSingle> changes) throws ConfChangeException {
        Changed changed = changer.current();
        for (ConfChangeSingle change : changes) {
            changed = changer.after(changed).simple(List.of(change));
        }
        return changed;
    }
}
