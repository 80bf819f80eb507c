package dev.raftd.ctl.output;

/// Shortens an error message that repeats a long input.
public final class Excerpt {
    /// Above every sentence about wrong usage that quotes a reasonable line.
    private static final int USAGE_CHARACTERS_MAX = 400;
    /// Other failures may give a reason for each endpoint.
    private static final int CHARACTERS_MAX = 2_000;
    private static final int HEAD_CHARACTERS = 100;
    private static final int TAIL_CHARACTERS = 140;

    private Excerpt() {}

    public static String ofUsage(String message) {
        return of(message, USAGE_CHARACTERS_MAX);
    }

    public static String of(String message) {
        return of(message, CHARACTERS_MAX);
    }

    /// Keeps both ends, because the input stands between the place of the fault and its reason.
    private static String of(String message, int charactersMax) {
        if (message.length() <= charactersMax || message.codePointCount(0, message.length()) <= charactersMax) {
            return message;
        }
        return message.substring(0, message.offsetByCodePoints(0, HEAD_CHARACTERS)) + "…"
                + message.substring(message.offsetByCodePoints(message.length(), -TAIL_CHARACTERS));
    }
}
