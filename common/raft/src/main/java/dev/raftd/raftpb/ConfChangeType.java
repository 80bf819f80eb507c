package dev.raftd.raftpb;

/// The effect of one change on a node. The ordinal is the number on the wire.
public enum ConfChangeType {
    /// Adds a voter, or promotes a learner.
    ADD_NODE("ConfChangeAddNode"),
    /// Removes a voter or learner.
    REMOVE_NODE("ConfChangeRemoveNode"),
    /// Leaves the configuration unchanged; used to announce a new address, for example.
    UPDATE_NODE("ConfChangeUpdateNode"),
    /// Adds a learner, or demotes a voter.
    ADD_LEARNER_NODE("ConfChangeAddLearnerNode");

    private final String text;

    ConfChangeType(String text) {
        this.text = text;
    }

    /// etcd's name, such as `ConfChangeAddNode`.
    @Override
    public String toString() {
        return text;
    }
}
