package dev.raftd.ctl.session;

import java.util.Map;

/// The launcher sets `LC_ALL`, so that Java uses UTF-8. The caller's own locale still applies to diagrams and to child processes.
public final class CallerLocale {
    private CallerLocale() {}

    /// Undoes the launcher's change in a copy of the environment.
    public static void restore(Map<String, String> environment) {
        String original = System.getProperty("raftctl.callerLcAll");
        if (original != null) {
            environment.compute("LC_ALL", (_, _) -> original.isEmpty() ? null : original);
        }
    }
}
