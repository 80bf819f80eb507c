package dev.raftd.server.replica.host;

/// Terminates the process because the member cannot continue safely. Called on any thread; the caller must do no further work.
///
/// The cause is an `InvariantError` or another bug, a `StorageException`, a [NewerFormatException] or a [DiskStalledException].
@FunctionalInterface
public interface FatalHandler {
    void halt(Throwable cause);
}
