package dev.raftd.server.replica.statecheck;

/// Requests `count` hashes at `to`, `to - step`, `to - 2 step` and so on. A member that has not applied `to` yet starts at its last applied
/// index.
public record HashRequest(long to, long step, int count) {
    public static final int COUNT_MAX = 256;
    private static final long STEP_MAX = 1L << 48;

    public HashRequest {
        if (to < 0 || step < 1 || step > STEP_MAX || count < 1 || count > COUNT_MAX) {
            throw new IllegalArgumentException("invalid hash request: to=" + to + " step=" + step + " count=" + count);
        }
    }

    static HashRequest newest(long to) {
        return new HashRequest(to, 1, 1);
    }
}
