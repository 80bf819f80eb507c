package dev.raftd.ctl.command.raft;

import dev.raftd.ctl.files.RecordingFiles;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.replay.Player;
import dev.raftd.ctl.replay.ReplayLanguage;
import dev.raftd.ctl.replay.SequenceChart;
import dev.raftd.ctl.replay.TlaExport;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.FileArgument;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.LineInput;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.view.RecordingView.CheckedRecording;
import dev.raftd.ctl.view.RecordingView;
import dev.raftd.recording.Recording;
import dev.raftd.recording.RecordingException;
import dev.raftd.recording.Replay;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "replay", description = {"Replays members' recordings, event by event, with raftctl's own Raft core.",
        "Compares each Ready with the recorded one and reports the first difference. Recordings from several "
                + "members are merged so that every message is sent before it is received.",
        "Also replays a recording that is cut off or lacks a file, but reports that and exits with status 8.",
        "Reads commands from the terminal, or one per line from standard input; 'help' lists them."})
public final class ReplayCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(arity = "1..*", paramLabel = "FILE", converter = FileArgument.PathOnly.class, //
            description = "Recordings written by 'raftctl record save' or 'raftd start --record'.")
    private List<Path> files = List.of();

    @Option(names = "--command", paramLabel = "LINE", description = "Run this command instead of reading commands; can be repeated.")
    private List<String> commands = List.of();

    @Option(names = "--check", description = "Replay everything, and exit with status 1 if a Ready differs from the recorded one.")
    private boolean check;

    @Option(names = "--mermaid", description = "Print the messages as a Mermaid sequence diagram.")
    private boolean mermaid;

    @Option(names = "--heartbeats", description = "With --mermaid: include heartbeats and their responses.")
    private boolean heartbeats;

    @Option(names = "--last", paramLabel = "N", defaultValue = "500", description = "With --mermaid: number of lines to print, counted from the end (default: ${DEFAULT-VALUE}).")
    private int last;

    @Option(names = "--tla", description = "Print all members' steps as a trace for etcd-io/raft's TLA+ trace specification.")
    private boolean tla;

    public ReplayCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException {
        if ((check ? 1 : 0) + (mermaid ? 1 : 0) + (tla ? 1 : 0) + (commands.isEmpty() ? 0 : 1) > 1) {
            throw CommandException.usage("usage", "--check, --mermaid, --tla and --command cannot be combined", "use one of them");
        }
        if (!mermaid && (heartbeats || spec.commandLine().getParseResult().hasMatchedOption("--last"))) {
            throw CommandException.usage("usage", "--heartbeats and --last need --mermaid", "add --mermaid, or remove them");
        }
        if ((mermaid || tla) && invocation.isJson()) {
            throw CommandException.usage("usage", (mermaid ? "--mermaid" : "--tla") + " and -o json cannot be combined", "use one of them");
        }
        if (last < 1) {
            throw CommandException.usage("usage", "--last must be 1 or more", "see 'raftctl replay --help'");
        }
        List<Recording> recordings = RecordingFiles.read(files);
        try {
            if (check) {
                return firstFailure(check(recordings), RecordingFiles.reportMissingEvents(recordings, invocation));
            }
            Player player = player(recordings);
            if (tla) {
                requireNoGap(player);
            }
            int missing = RecordingFiles.reportMissingEvents(recordings, invocation);
            return firstFailure(run(player), missing);
        } catch (RecordingException e) {
            throw RecordingFiles.damaged("a recording", e);
        }
    }

    private static Player player(List<Recording> recordings) throws CommandException, RecordingException {
        try {
            return new Player(recordings);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("usage", String.valueOf(e.getMessage()), "use recordings of a single cluster");
        }
    }

    private int run(Player player) throws CommandException, RecordingException {
        LineOutput out = invocation.out();
        if (mermaid) {
            new SequenceChart(player, last, heartbeats).print(out::line);
            return ExitCode.OK;
        }
        if (tla) {
            new TlaExport(player).write(out::line);
            return ExitCode.OK;
        }
        if (commands.isEmpty()) {
            return interactive(invocation, player);
        }
        ReplayLanguage language = new ReplayLanguage(player, out, invocation.session().err(), invocation.session().isTerminal());
        int status = ExitCode.OK;
        for (String command : commands) {
            int result = language.ends(command) ? ExitCode.OK : language.run(command);
            status = firstFailure(status, result);
        }
        return status;
    }

    private static int firstFailure(int status, int other) {
        return status == ExitCode.OK ? other : status;
    }

    /// Replays the recordings, driven by commands from the terminal or standard input.
    public static int interactive(Invocation invocation, List<Recording> recordings) throws CommandException {
        try {
            Player player = player(recordings);
            int missing = RecordingFiles.reportMissingEvents(recordings, invocation);
            return firstFailure(interactive(invocation, player), missing);
        } catch (RecordingException e) {
            throw RecordingFiles.damaged("a recording", e);
        }
    }

    private static int interactive(Invocation invocation, Player player) throws CommandException {
        return LineInput.run(invocation.session(), "replay", terminal -> language(invocation, player, terminal));
    }

    private static void requireNoGap(Player player) throws CommandException {
        String gap = player.describeGap();
        if (gap != null) {
            throw CommandException.usage("gap", gap, "a trace needs every step; use a recording without gaps");
        }
    }

    private static ReplayLanguage language(Invocation invocation, Player player, LineOutput out) {
        boolean terminal = invocation.session().isTerminal();
        ReplayLanguage language = new ReplayLanguage(player, out, terminal ? out : invocation.session().err(), terminal);
        if (terminal) {
            out.line(Style.FAINT, player.summary() + "; 'help' lists commands, Ctrl-D exits");
        }
        return language;
    }

    private int check(List<Recording> recordings) throws RecordingException {
        List<CheckedRecording> checked = new ArrayList<>();
        try (ProgressLine _ = ProgressLine.during(invocation, "replaying")) {
            for (Recording recording : recordings) {
                checked.add(check(recording));
            }
        }
        boolean same = checked.stream().allMatch(c -> c.difference() == null);
        invocation.show(new RecordingView.ReplayReport(same, checked), RecordingView::print);
        return same ? ExitCode.OK : ExitCode.REFUSED;
    }

    private static CheckedRecording check(Recording recording) throws RecordingException {
        Replay replay = new Replay(recording);
        long events = 0;
        String difference = null;
        long differenceSeq = 0;
        for (Replay.ReplayStep step = replay.next(); step != null && difference == null; step = replay.next()) {
            events++;
            difference = step.difference();
            differenceSeq = difference == null ? 0 : step.event().seq();
        }
        return new CheckedRecording(recording.origin().node(), events, differenceSeq, difference);
    }
}
