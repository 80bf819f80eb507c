package dev.raftd.ctl.shell;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Location of the history files. The shell uses `RAFTCTL_HISTORY`, falling back to `$XDG_STATE_HOME/raftctl/history` and then
/// `~/.raftctl_history`. `lab` and `replay` use the same path with `-lab` or `-replay` appended.
public final class HistoryFile {
    private HistoryFile() {}

    /// Creates the shell's history file if necessary. Only the owner can read it, because it may contain secret values. Returns null if the
    /// file cannot be created.
    public static @Nullable Path prepare(Map<String, String> environment) {
        return prepare(path(environment));
    }

    /// Creates the history file of a command, such as `lab`, in the same way.
    public static @Nullable Path prepare(Map<String, String> environment, String name) {
        Path shellFile = path(environment);
        return prepare(shellFile == null ? null : shellFile.resolveSibling(shellFile.getFileName() + "-" + name));
    }

    private static @Nullable Path prepare(@Nullable Path file) {
        if (file == null) {
            return null;
        }
        try {
            if (file.getParent() != null) {
                Files.createDirectories(file.getParent());
            }
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } catch (FileAlreadyExistsException e) {
            return file;
        } catch (IOException | UnsupportedOperationException e) {
            return null;
        }
        return file;
    }

    static @Nullable Path path(Map<String, String> environment) {
        String explicitPath = environment.getOrDefault("RAFTCTL_HISTORY", "");
        String stateHome = environment.getOrDefault("XDG_STATE_HOME", "");
        String home = environment.getOrDefault("HOME", "");
        if (!explicitPath.isEmpty()) {
            return Path.of(explicitPath);
        }
        if (!stateHome.isEmpty()) {
            return Path.of(stateHome, "raftctl", "history");
        }
        return home.isEmpty() ? null : Path.of(home, ".raftctl_history");
    }
}
