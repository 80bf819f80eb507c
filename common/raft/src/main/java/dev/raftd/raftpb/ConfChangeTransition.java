package dev.raftd.raftpb;

/// How a [ConfChangeV2] takes effect. The ordinal is the number on the wire.
public enum ConfChangeTransition {
    /// The simple protocol for a single change, otherwise joint consensus, which the leader exits automatically.
    AUTO("ConfChangeTransitionAuto"),
    /// Joint consensus; the leader exits it as soon as the joint configuration is applied.
    JOINT_IMPLICIT("ConfChangeTransitionJointImplicit"),
    /// Joint consensus that lasts until an empty change is proposed.
    JOINT_EXPLICIT("ConfChangeTransitionJointExplicit");

    private final String text;

    ConfChangeTransition(String text) {
        this.text = text;
    }

    /// etcd's name, such as `ConfChangeTransitionAuto`.
    @Override
    public String toString() {
        return text;
    }
}
