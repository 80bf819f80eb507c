package dev.raftd.ctl.command;

import dev.raftd.MemberIds;
import dev.raftd.api.Problem;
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

    /// A member sends a recording with its end frame.
    static Recording requireEnd(Recording recording) throws RecordingException {
        if (!recording.isComplete()) {
            throw new RecordingException("the recording is cut off", recording.sizeBytes() - recording.tornBytes());
        }
        return recording;
    }

    /// Reports the events that are missing. The rest can still be examined, which matters most after a crash.
    ///
    /// @return the exit status
    static int reportMissingEvents(List<Recording> recordings, Invocation invocation) {
        int status = ExitCode.OK;
        for (Recording recording : recordings) {
            String subject = "the recording of " + MemberIds.member(recording.origin().node());
            List<Problem> problems = new ArrayList<>();
            if (recording.hasGap()) {
                problems.add(Problem.of(0, "incomplete", subject + " has only " + recording.eventCount() + " of the events "
                        + recording.firstSeq() + " to " + recording.lastSeq(), null,
                        "add any file that is missing; a member also skips events that are too large, or that its disk cannot keep up with"));
            }
            if (!recording.isComplete()) {
                problems.add(Problem.of(0, "incomplete", subject + " is cut off after event " + recording.lastSeq(), null,
                        "that is normal if the member is still writing it, was killed, or runs release 0.6.0 or older; "
                                + "otherwise, copy the file again"));
            }
            problems.forEach(problem -> FailureMapper.print(problem, invocation.isJson(), invocation.session().err()));
            status = problems.isEmpty() ? status : ExitCode.INCOMPLETE;
        }
        return status;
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
