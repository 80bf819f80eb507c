package dev.raftd.server.replica.watch;

/// A running watch. Thread-safe.
public interface Watch {
    /// Ends the watch. The receiver is not called again once [Watches] has processed the cancellation.
    void cancel();

    /// Signals that the receiver accepts changes again.
    void resume();
}
