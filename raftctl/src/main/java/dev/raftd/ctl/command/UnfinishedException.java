package dev.raftd.ctl.command;

/// A failure after which the user must continue with another command line, instead of repeating the same one.
final class UnfinishedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final Exception failure;
    private final String advice;

    /// @param advice follows the failure's own next step
    UnfinishedException(Exception failure, String advice) {
        super(failure);
        this.failure = failure;
        this.advice = advice;
    }

    Exception failure() {
        return failure;
    }

    String advice() {
        return advice;
    }
}
