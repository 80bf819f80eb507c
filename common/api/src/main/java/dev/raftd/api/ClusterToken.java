package dev.raftd.api;

import java.util.regex.Pattern;

/// Keeps the cluster token out of a text that leaves the member's machine.
public final class ClusterToken {
    /// A printed command may quote the token in several ways, so the rest of the line goes with it.
    private static final Pattern VALUE = Pattern.compile("(?<=cluster-token=)(?!\\(hidden\\))[^\\n]*");

    private static final Pattern JSON_VALUE = Pattern.compile("(?<=cluster-token=)(?:[^\"\\\\]++|\\\\.)*+");

    private ClusterToken() {}

    /// Hides the rest of each string that has the token.
    public static String hiddenInJson(String json) {
        return JSON_VALUE.matcher(json).replaceAll("(hidden)");
    }

    public static String hiddenIn(String lines) {
        return VALUE.matcher(lines).replaceAll("(hidden)");
    }
}
