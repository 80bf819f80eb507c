package dev.raftd.server.lifecycle.archive;

/// Observes when entries are committed and applied. Called on the raft loop, which it must not block.
public interface CommitListener {
    /// The entries after those of the previous call, up to `index`, were committed between two times of the wall clock.
    ///
    /// @param earliestMillis 0 if no lower bound is known
    void committed(long index, long earliestMillis, long latestMillis);

    /// The store has this revision and hash after the entry at `index`.
    void applied(long index, long revision, long hash);
}
