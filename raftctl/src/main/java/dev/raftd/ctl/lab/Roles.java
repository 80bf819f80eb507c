package dev.raftd.ctl.lab;

import dev.raftd.api.StateName;
import dev.raftd.lab.NodeState;
import dev.raftd.tracker.ProgressState;

/// Display names of roles and Progress states.
final class Roles {
    private Roles() {}

    static String of(NodeState node) {
        if (!node.isUp()) {
            return "down";
        }
        return StateName.displayName(node.basic().state().toString());
    }

    static String of(ProgressState state) {
        return switch (state) {
            case PROBE -> "probe";
            case REPLICATE -> "replicate";
            case SNAPSHOT -> "snapshot";
        };
    }
}
