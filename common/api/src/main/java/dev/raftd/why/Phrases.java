package dev.raftd.why;

import dev.raftd.api.StateName;

/// Phrases shared by several diagnoses.
final class Phrases {
    private Phrases() {}

    static String reads(int count) {
        return count == 1 ? "1 read waits" : count + " reads wait";
    }

    static String role(String role) {
        return StateName.displayName(role);
    }
}
