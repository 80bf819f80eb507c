package dev.raftd.tls;

/// The content of a file is not the expected key or certificate. The message continues the file's name, and ends with the next step.
public final class PemException extends Exception {
    private static final long serialVersionUID = 1;

    private final String fault;
    private final String next;

    PemException(String fault, String next) {
        super(fault + "; " + next);
        this.fault = fault;
        this.next = next;
    }

    /// The message without the next step.
    public String fault() {
        return fault;
    }

    public String next() {
        return next;
    }
}
