package dev.raftd.ctl.kubernetes;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Cuts two long texts, such as JSON on one line, between changes that lie far apart. Lives for one call.
final class Hunks {
    private static final Pattern AFTER_WORD = Pattern.compile("(?<=[,;\\s])");
    /// The last of very many words contains the rest.
    private static final int WORDS_MAX = 100_000;

    record Hunk(String before, String after) {}

    private final String before;
    private final String after;
    private final int contextCharacters;
    private final List<Hunk> hunks = new ArrayList<>();
    private int beforeStart;
    private int afterStart;
    private int beforeOffset;
    private int afterOffset;
    private int equalCharacters;
    private boolean hasChange;

    private Hunks(String before, String after, int contextCharacters) {
        this.before = before;
        this.after = after;
        this.contextCharacters = contextCharacters;
    }

    /// The hunks add up to the whole texts. Each has more than `contextCharacters` equal characters next to a cut.
    static List<Hunk> of(String before, String after, int contextCharacters) {
        List<String> earlier = List.of(AFTER_WORD.split(before, WORDS_MAX));
        List<String> later = List.of(AFTER_WORD.split(after, WORDS_MAX));
        Hunks cutter = new Hunks(before, after, contextCharacters);
        Alignment.pair(earlier, later,
                (i, j) -> cutter.advance(i == Alignment.NONE ? "" : earlier.get(i), j == Alignment.NONE ? "" : later.get(j)));
        cutter.cut(before.length(), after.length());
        return cutter.hunks;
    }

    private void advance(String earlier, String later) {
        if (earlier.equals(later)) {
            equalCharacters += earlier.length();
        } else {
            int half = equalCharacters / 2;
            if (hasChange && half > contextCharacters) {
                cut(beforeOffset - half, afterOffset - half);
            }
            hasChange = true;
            equalCharacters = 0;
        }
        beforeOffset += earlier.length();
        afterOffset += later.length();
    }

    private void cut(int beforeEnd, int afterEnd) {
        hunks.add(new Hunk(before.substring(beforeStart, beforeEnd), after.substring(afterStart, afterEnd)));
        beforeStart = beforeEnd;
        afterStart = afterEnd;
    }
}
