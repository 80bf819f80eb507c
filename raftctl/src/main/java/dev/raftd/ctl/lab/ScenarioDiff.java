package dev.raftd.ctl.lab;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.Patch;
import java.util.List;

/// Shows how a scenario's output differs from the expected output.
public final class ScenarioDiff {
    private static final int CONTEXT_LINES = 3;

    private ScenarioDiff() {}

    public static String unified(String path, String expected, String actual) {
        List<String> lines = expected.lines().toList();
        Patch<String> patch = DiffUtils.diff(lines, actual.lines().toList());
        List<String> diff = UnifiedDiffUtils.generateUnifiedDiff(path + " expected", path + " actual", lines, patch, CONTEXT_LINES);
        return String.join("\n", diff) + "\n";
    }
}
