package dev.raftd.ctl.command;

/// A clock on which raftctl's deadlines of a second last a minute, so that a busy machine does not reach them.
public final class SlowClock {
    private SlowClock() {}

    public static long nanos() {
        return System.nanoTime() / 60;
    }
}
