package dev.raftd.ctl.command.experiments;

import dev.raftd.ctl.lab.ScenarioDiff;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.FileArgument;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.lab.LabRunner;
import dev.raftd.lab.LabRunner.LabSummary;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "run", description = {
        "Runs test files in etcd-io/raft's data-driven format and prints the first difference of each failing "
                + "file.",
        "Exits with status 1 if a file fails."})
final class LabRunCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Option(names = "--rewrite", description = "Write the actual output into the files instead of comparing it.")
    private boolean rewrite;

    @Parameters(arity = "1..*", paramLabel = "PATH", converter = FileArgument.PathOnly.class, //
            description = "Files, or directories that contain them.")
    private List<Path> paths = List.of();

    /// @param text the differences and a summary
    record LabReport(int files, int passed, int failed, String text) {}

    LabRunCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() {
        try {
            LabSummary summary = invocation.isJson() ? json() : run(invocation.out().stream());
            return summary.allPassed() ? ExitCode.OK : ExitCode.REFUSED;
        } catch (IOException e) {
            throw new UncheckedIOException("PrintStream and StringBuilder do not throw", e);
        } finally {
            invocation.out().stream().flush();
        }
    }

    private LabSummary run(Appendable out) throws IOException {
        return LabRunner.run(paths, TextInput::decode, ScenarioDiff::unified, rewrite, out);
    }

    private LabSummary json() throws IOException {
        StringBuilder text = new StringBuilder();
        LabSummary summary = run(text);
        invocation.out().json(new LabReport(summary.files(), summary.passed(), summary.failed(), text.toString()));
        return summary;
    }
}
