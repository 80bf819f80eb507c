package dev.raftd.server.replica.host;

/// A disk write has been blocked for too long.
public final class DiskStalledException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public DiskStalledException(long millis) {
        super("the disk has not finished a write for " + millis + " ms");
    }
}
