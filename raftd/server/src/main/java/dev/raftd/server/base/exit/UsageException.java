package dev.raftd.server.base.exit;

/// The command line is invalid. The message names the option and the next step.
public final class UsageException extends Exception {
    private static final long serialVersionUID = 1L;

    public UsageException(String message) {
        super(message);
    }
}
