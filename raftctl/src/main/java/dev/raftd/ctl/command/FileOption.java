package dev.raftd.ctl.command;

import dev.raftd.ctl.output.Format;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Accepts `-o FILE` for the output file of `record save` and `bundle`, as other programs do. Otherwise, `-o` selects the output format.
final class FileOption {
    private FileOption() {}

    /// Removes the `-o` before a file name, so that the name becomes a positional argument.
    static String[] asArgument(String... words) {
        List<String> line = new ArrayList<>(List.of(words));
        int command = indexOfSaveCommand(line);
        int option = line.lastIndexOf("-o");
        if (command >= 0 && option > command && option + 1 < line.size() && !isFormat(line.get(option + 1))) {
            line.remove(option);
        }
        return line.toArray(String[]::new);
    }

    /// Position of `record save` or `bundle` in the line, or -1.
    private static int indexOfSaveCommand(List<String> line) {
        int save = line.indexOf("save");
        if (save > 0 && line.get(save - 1).equals("record")) {
            return save;
        }
        return line.contains("open") ? -1 : line.indexOf("bundle");
    }

    private static boolean isFormat(String word) {
        return Arrays.stream(Format.values()).anyMatch(format -> format.name().equalsIgnoreCase(word));
    }
}
