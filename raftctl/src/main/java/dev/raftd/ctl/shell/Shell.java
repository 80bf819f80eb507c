package dev.raftd.ctl.shell;

import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jline.reader.Parser;
import org.jline.terminal.Terminal;
import org.jspecify.annotations.Nullable;

/// Reads and runs commands until `exit` or the end of the input.
public final class Shell {
    private final CommandRunner runner;
    private final LineOutput err;

    public Shell(CommandRunner runner, LineOutput err) {
        this.runner = runner;
        this.err = err;
    }

    /// See [Repl#script].
    public int script(InputStream in) {
        return new Repl(new Commands(null, null)).script(in);
    }

    /// See [Repl#interactive].
    public int interactive(Terminal terminal, Cluster cluster, Interrupts interrupts, @Nullable Path history) {
        try (ClusterLookup lookup = new ClusterLookup(cluster)) {
            return new Repl(new Commands(cluster, lookup)).interactive(terminal, interrupts, history);
        }
    }

    /// Runs each line through the command tree. The cluster and lookup are null for a script, which has no prompt or completion.
    private final class Commands implements LineInterpreter {
        private final @Nullable Cluster cluster;
        private final @Nullable ClusterLookup lookup;
        private final @Nullable WordCompleter completer;

        Commands(@Nullable Cluster cluster, @Nullable ClusterLookup lookup) {
            this.cluster = cluster;
            this.lookup = lookup;
            this.completer = lookup == null ? null : new WordCompleter(runner::commands, lookup);
        }

        @Override
        public String prompt() {
            resume();
            return lookup == null ? "" : lookup.prompt();
        }

        @Override
        public int run(String line) {
            resume();
            ShellWords words = ShellWords.of(line);
            if (words.unclosed() != null) {
                return reportUnclosedQuote(line);
            }
            String operator = words.firstOperator(line);
            if (operator != null) {
                err.line(Printable.line("raftctl: usage: this shell has no redirection or pipes ('" + operator
                        + "'); run the command in your system shell, or quote the argument"));
                return 2;
            }
            return words.texts().isEmpty() ? 0 : runner.execute(words.texts());
        }

        private int reportUnclosedQuote(String line) {
            err.line("raftctl: usage: unclosed quote in: " + Printable.line(line) + "; close it on the same line");
            return 2;
        }

        @Override
        public Stream<String> candidates(List<String> before, String word) {
            return completer == null ? Stream.of() : completer.candidates(before, word);
        }

        @Override
        public void interrupt() {
            if (cluster != null) {
                cluster.cancel();
            }
        }

        /// Allows new requests after Ctrl-C has cancelled the previous ones.
        private void resume() {
            if (cluster != null) {
                cluster.resume();
            }
        }

        @Override
        public Parser parser() {
            return new PosixParser();
        }
    }
}
