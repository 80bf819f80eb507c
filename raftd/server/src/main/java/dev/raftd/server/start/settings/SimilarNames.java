package dev.raftd.server.start.settings;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Suggests a setting for an unknown name.
final class SimilarNames {
    private SimilarNames() {}

    /// The name with the fewest differences, else one that starts in the same way; null if none is close.
    static @Nullable String closest(String unknown) {
        String letters = letters(unknown);
        List<String> names = SettingTable.all().stream().flatMap(setting -> setting.names(Dialect.RAFTD).stream()).toList();
        Comparator<String> byDistance = Comparator.comparingInt(name -> distance(letters, letters(name)));
        return names.stream().filter(name -> distance(letters, letters(name)) <= Math.clamp(letters.length() / 3, 1, 3)).min(byDistance)
                .or(() -> names.stream().filter(name -> startsAlike(letters, letters(name))).min(byDistance)).orElse(null);
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    private static boolean startsAlike(String a, String b) {
        return Math.min(a.length(), b.length()) >= 4 && (a.startsWith(b) || b.startsWith(a));
    }

    /// The Damerau-Levenshtein distance, in which two swapped neighbours count as one edit.
    private static int distance(String a, String b) {
        int[][] edits = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    edits[i][j] = i + j;
                    continue;
                }
                int replaced = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                edits[i][j] = Math.min(replaced, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
                }
            }
        }
        return edits[a.length()][b.length()];
    }
}
