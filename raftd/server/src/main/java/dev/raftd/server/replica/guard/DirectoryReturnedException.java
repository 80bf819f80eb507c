package dev.raftd.server.replica.guard;

/// The data directory is back, but the member has missed a change to it, so it must read its files again.
public final class DirectoryReturnedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    DirectoryReturnedException() {
        super("the data directory is back, but a file operation failed while it was away");
    }
}
