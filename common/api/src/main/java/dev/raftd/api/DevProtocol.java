package dev.raftd.api;

/// How `raftctl dev` controls the members that it starts.
public final class DevProtocol {
    /// The system property that turns the control on: `ADDRESS,PORT,PORT...`. The member reaches these local peer ports through the relays
    /// at that address; `PORT:RELAY_PORT` names a relay with another port. It reads one `FAULT NUMBER` per line from its standard input. The
    /// number 0 ends a fault.
    public static final String PROPERTY = "raftd.dev";
    /// The number is the delay of each sync in milliseconds.
    public static final String SLOW_DISK = "slow-disk";
    public static final String HOLD_APPLY = "hold-apply";
    public static final String HOLD_CLOCK = "hold-clock";

    private DevProtocol() {}

    /// What the member prints when a line has taken effect.
    public static String confirmation(String line) {
        return "raftctl dev has set " + line + "\n";
    }
}
