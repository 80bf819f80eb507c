package dev.raftd.ctl.command.experiments;

import dev.raftd.ctl.lab.DiagramStyle;
import dev.raftd.ctl.lab.LabLanguage;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.FileArgument;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.LineInput;
import dev.raftd.ctl.session.Session;
import dev.raftd.lab.DataFile.DataFileException;
import dev.raftd.lab.Lab;
import dev.raftd.lab.TestFailureException;
import dev.raftd.text.InvalidTextException;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine;

@Command(name = "lab", description = {"Runs a Raft group in one thread, step by step, with the same code as raftd.",
        "Reads commands in etcd-io/raft's test language from the terminal, or one per line from standard "
                + "input, and prints their results. Adds partitions, crashes, undo, branches and diagrams to that "
                + "language; 'help' lists all commands.",
        "'lab learn' offers interactive Raft lessons."})
public final class LabCommand implements Callable<Integer>, Configured {
    private final Invocation invocation;

    @Parameters(arity = "0..1", paramLabel = "FILE", converter = FileArgument.PathOnly.class, //
            description = "Scenario file to run first.")
    private @Nullable Path file;

    public LabCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("run", new LabRunCommand(invocation));
        self.addSubcommand("learn", new LabLearnCommand(invocation));
    }

    @Override
    public Integer call() throws CommandException {
        Session session = invocation.session();
        Lab lab = new Lab();
        String difference = file == null ? "" : load(lab, file);
        return LineInput.run(session, "lab", out -> language(session, lab, out, difference));
    }

    private LabLanguage language(Session session, Lab lab, LineOutput out, String difference) {
        LineOutput err = session.isTerminal() ? out : session.err();
        LabLanguage language = new LabLanguage(lab, out, err, diagramStyle(session, out));
        if (session.isTerminal()) {
            out.line(Style.FAINT, "a Raft group in one thread; 'help' lists commands, Ctrl-D exits");
        }
        if (!difference.isEmpty()) {
            err.message("raftctl: different: " + difference + "; the lab continues from the actual result");
        }
        if (session.isTerminal() && lab.size() > 0) {
            language.run("draw");
        }
        return language;
    }

    static DiagramStyle diagramStyle(Session session, LineOutput out) {
        return session.isTerminal() ? DiagramStyle.forTerminal(session.environment(), out.colour()) : DiagramStyle.PLAIN;
    }

    private static String load(Lab lab, Path file) throws CommandException {
        try {
            return lab.load(file.toString(), TextInput.decode(Files.readAllBytes(file), file.toString()));
        } catch (InvalidTextException e) {
            throw CommandException.of(e);
        } catch (IOException e) {
            throw CommandException.io("cannot read " + file, e);
        } catch (DataFileException | TestFailureException e) {
            throw CommandException.usage("no_scenario", String.valueOf(e.getMessage()),
                    "use a file of etcd-io/raft's interaction tests, or one saved by 'lab'");
        }
    }
}
