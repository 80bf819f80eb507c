package dev.raftd.ctl.session;

import dev.raftd.ctl.output.Format;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/// Accepts `-o FILE` for the output file of `record save` and `bundle`, as other programs do. Otherwise, `-o` selects the output format.
public final class FileOption {
    /// The [GlobalOptions] that take a value. They can precede the command.
    private static final Set<String> OPTIONS_WITH_VALUE = Set.of("-e", "--endpoints", "-o", "--output", "--timeout", "-w",
            "--write-out", "--command-timeout", "--dial-timeout", "--keepalive-time", "--keepalive-timeout", "--cacert", "--cert", "--key",
            "--user", "--password");

    private FileOption() {}

    /// Removes the `-o` before a file name, so that the name becomes a positional argument.
    public static String[] asArgument(String... words) {
        List<String> line = new ArrayList<>(List.of(words));
        int command = indexOfSaveCommand(line);
        int option = line.lastIndexOf("-o");
        if (command >= 0 && option > command && option + 1 < line.size() && !isFormat(line.get(option + 1))) {
            line.remove(option);
        }
        return line.toArray(String[]::new);
    }

    /// Position of the command if it is `record save` or `bundle`, otherwise -1.
    private static int indexOfSaveCommand(List<String> line) {
        int command = indexOfCommand(line);
        boolean savesRecording = line.indexOf("record") == command && line.indexOf("save") == command + 1;
        boolean savesBundle = line.indexOf("bundle") == command && !line.contains("open");
        return savesRecording || savesBundle ? command : -1;
    }

    /// Position of the first word after the global options; the size of the line or more if there is none.
    public static int indexOfCommand(List<String> line) {
        int command = 0;
        while (command < line.size() && line.get(command).startsWith("-")) {
            command += hasValue(line.get(command)) ? 2 : 1;
        }
        return command;
    }

    public static boolean hasValue(String globalOption) {
        return OPTIONS_WITH_VALUE.contains(globalOption);
    }

    private static boolean isFormat(String word) {
        return Arrays.stream(Format.values()).anyMatch(format -> format.name().equalsIgnoreCase(word));
    }
}
