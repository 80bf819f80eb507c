package dev.raftd.ctl.command;

import dev.raftd.recording.Recording;
import dev.raftd.recording.RecordingException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads recording files.
final class RecordingFiles {
    private static final long SIZE_BYTES_MAX = 1L << 30;

    private RecordingFiles() {}

    /// @param name file name for error messages, because the file may still have a temporary name
    static Recording read(Path file, Path name) throws CommandException {
        try {
            if (Files.size(file) > SIZE_BYTES_MAX) {
                throw CommandException.usage("too_large", name + " is larger than 1GiB", "use a smaller recording");
            }
            return Recording.parse(Files.readAllBytes(file));
        } catch (OutOfMemoryError e) {
            throw tooLarge(name.toString());
        } catch (RecordingException e) {
            throw damaged(name.toString(), e);
        } catch (IOException e) {
            throw FileDownload.ioError("cannot read " + name, e);
        }
    }

    private static CommandException tooLarge(String what) {
        return CommandException.usage("too_large", what + " does not fit into memory",
                "use fewer or smaller files, or more memory with RAFTCTL_JAVA_OPTS=-Xmx4g");
    }

    static CommandException damaged(String name, RecordingException e) {
        return new CommandException(ExitCode.DAMAGED, "corrupt", name + " is damaged at byte " + e.offset() + ": " + e.getMessage(),
                "save a new one");
    }

    /// Joins the files of each member into one recording, ordered by member id. A member's files must come from a single run.
    static List<Recording> read(List<Path> files) throws CommandException {
        Map<Long, List<Recording>> byMember = new TreeMap<>(Long::compareUnsigned);
        for (Path file : files) {
            Recording recording = read(file, file);
            byMember.computeIfAbsent(recording.origin().node(), _ -> new ArrayList<>()).add(recording);
        }
        List<Recording> joined = new ArrayList<>();
        for (List<Recording> memberFiles : byMember.values()) {
            joined.add(join(memberFiles));
        }
        return joined;
    }

    private static Recording join(List<Recording> files) throws CommandException {
        try {
            return Recording.join(files);
        } catch (OutOfMemoryError e) {
            throw tooLarge("the recording of one member");
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("usage", String.valueOf(e.getMessage()), "use the files of a single run, each one once");
        } catch (RecordingException e) {
            throw damaged("a recording", e);
        }
    }
}
