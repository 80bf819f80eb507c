package dev.raftd.api;

import java.util.Locale;

/// The names of roles and replication states: etcd's names in JSON, such as `StateLeader`, and short names on screen, such as `Leader`.
public final class StateName {
    public static final String LEADER = "StateLeader";
    public static final String FOLLOWER = "StateFollower";
    private static final String PREFIX = "State";

    private StateName() {}

    public static String shortName(String state) {
        return state.startsWith(PREFIX) ? state.substring(PREFIX.length()) : state;
    }

    /// The name of a role in sentences, such as `follower` or `pre-candidate`.
    public static String displayName(String role) {
        String name = shortName(role);
        return name.equals("PreCandidate") ? "pre-candidate" : name.toLowerCase(Locale.ROOT);
    }
}
