package dev.raftd.ctl.chart;

/// A hook of the chart cannot continue.
public final class HookException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String next;

    /// @param next what the operator can do about it
    HookException(String fault, String next) {
        super(fault);
        this.next = next;
    }

    public String next() {
        return next;
    }
}
