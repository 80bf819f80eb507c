package dev.raftd.server.lifecycle.follow;

/// The time of a [CopyDriver], in milliseconds. Thread-safe.
public interface CopyClock {
    /// Monotonic.
    long now();

    /// Since 1970.
    long wall();

    void sleep(long millis);
}
