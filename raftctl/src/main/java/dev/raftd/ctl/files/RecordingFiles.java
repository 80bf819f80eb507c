package dev.raftd.ctl.files;

import dev.raftd.MemberIds;
import dev.raftd.api.Problem;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.recording.Recording;
import dev.raftd.recording.RecordingException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads recording files.
public final class RecordingFiles {
    private static final long SIZE_BYTES_MAX = 1L << 30;

    private RecordingFiles() {}

    /// @param name file name for error messages, because the file may still have a temporary name
    public static Recording read(Path file, Path name) throws CommandException {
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
            throw CommandException.io("cannot read " + name, e);
        }
    }

    private static CommandException tooLarge(String what) {
        return CommandException.usage("too_large", what + " does not fit into memory",
                "use fewer or smaller files, or more memory with RAFTCTL_JAVA_OPTS=-Xmx4g");
    }

    public static CommandException damaged(String name, RecordingException e) {
        return new CommandException(ExitCode.DAMAGED, "corrupt", name + " is damaged at byte " + e.offset() + ": " + e.getMessage(),
                "save a new one");
    }

    /// A member sends a recording with its end frame.
    public static Recording requireEnd(Recording recording) throws RecordingException {
        if (!recording.isComplete()) {
            throw new RecordingException("the recording is cut off", recording.sizeBytes() - recording.tornBytes());
        }
        return recording;
    }

    /// Reports the events that are missing. The rest can still be examined, which matters most after a crash.
    ///
    /// @return the exit status; 0 if the files have everything that the members recorded
    public static int reportMissingEvents(List<Recording> recordings, Invocation invocation) {
        for (Recording recording : recordings) {
            Problem problem = missingEvents(recording);
            if (problem != null) {
                invocation.warn(problem);
            }
        }
        return recordings.stream().allMatch(Recording::isComplete) ? ExitCode.OK : ExitCode.INCOMPLETE;
    }

    private static @Nullable Problem missingEvents(Recording recording) {
        String member = MemberIds.member(recording.origin().node());
        String share = recording.eventCount() + " of the events " + recording.firstSeq() + " to " + recording.lastSeq();
        if (!recording.isComplete()) {
            String fault = recording.hasGap()
                    ? " is cut off or lacks a file, and has only " + share
                    : " is cut off after event " + recording.lastSeq();
            return Problem.of(0, "incomplete", "the recording of " + member + fault, null,
                    "that is expected if the member still runs, was killed, or has release 0.6.0 or older; otherwise, copy the files again");
        }
        return recording.hasGap()
                ? Problem.of(0, "gap", member + " recorded only " + share + ", because the others were too large or came too fast", null,
                        "a replay continues at the next checkpoint")
                : null;
    }

    /// Joins the files of each member into one recording, ordered by member id. A member's files must come from a single run.
    public static List<Recording> read(List<Path> files) throws CommandException {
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
