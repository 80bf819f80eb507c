package dev.raftd.ctl.session;

/// A failure after which the user must continue with another command line, instead of repeating the same one.
public final class UnfinishedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final Exception failure;
    private final String advice;

    /// @param advice follows the failure's own next step
    public UnfinishedException(Exception failure, String advice) {
        super(failure);
        this.failure = failure;
        this.advice = advice;
    }

    public Exception failure() {
        return failure;
    }

    public String advice() {
        return advice;
    }
}
