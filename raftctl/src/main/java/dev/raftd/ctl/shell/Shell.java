package dev.raftd.ctl.shell;

import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.output.Excerpt;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.text.TextInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jline.reader.Parser;
import org.jline.terminal.Terminal;
import org.jspecify.annotations.Nullable;

/// Reads and runs commands until `exit` or the end of the input.
public final class Shell {
    private static final int USAGE = 2;
    private static final int INTERRUPTED = 130;
    /// After this many lines in a row that are no commands, the input is probably a wrong file.
    private static final int UNKNOWN_LINES_MAX = 5;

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
        try (ClusterLookup lookup = new ClusterLookup(cluster, runner::state)) {
            return new Repl(new Commands(cluster, lookup)).interactive(terminal, interrupts, history);
        }
    }

    /// Runs each line through the command tree. The cluster and lookup are null for a script, which has no prompt or completion.
    private final class Commands implements LineInterpreter {
        private final @Nullable Cluster cluster;
        private final @Nullable ClusterLookup lookup;
        private final @Nullable WordCompleter completer;
        /// A variable that a pasted line has tried to set. Pasted lines after it may be meant for another cluster.
        private @Nullable String ignoredVariable;
        private int unknownLines;

        Commands(@Nullable Cluster cluster, @Nullable ClusterLookup lookup) {
            this.cluster = cluster;
            this.lookup = lookup;
            this.completer = lookup == null ? null : new WordCompleter(runner::commands, lookup);
        }

        @Override
        public String prompt() {
            return livePrompt().text().join();
        }

        @Override
        public Prompt livePrompt() {
            resume();
            return lookup == null ? Prompt.of("") : lookup.prompt();
        }

        /// Runs what the user has entered. Pasted text can hold several commands.
        @Override
        public int run(String entered) {
            // the terminal has already replaced invalid bytes
            if (entered.indexOf('\uFFFD') >= 0) {
                err.message("raftctl: invalid_text: the line is not valid UTF-8; set the terminal's encoding to UTF-8");
                return USAGE;
            }
            int status = 0;
            try (TextInput lines = TextInput.of(new ByteArrayInputStream(entered.getBytes(StandardCharsets.UTF_8)), "the terminal")) {
                for (String line = command(lines); line != null && !ends(line); line = command(lines)) {
                    status = run(line, lines);
                    if (status == INTERRUPTED || abortsScript(line, status)) {
                        break;
                    }
                }
                return status;
            } catch (IOException e) {
                err.message(Printable.line("raftctl: invalid_text: " + e.getMessage()));
                return USAGE;
            }
        }

        /// The next line, continued while a quote is open.
        private static @Nullable String command(TextInput lines) throws IOException {
            String command = lines.readLine();
            while (command != null && ShellWords.of(command).unclosed() != null) {
                String next = lines.readLine();
                if (next == null) {
                    break;
                }
                command += "\n" + next;
            }
            return command;
        }

        /// The end of a rejected body is unknown, and its remaining lines must not run as commands. Nor should a wrong file.
        @Override
        public boolean abortsScript(String line, int status) {
            if (status != USAGE) {
                unknownLines = unknownLines == 0 || ShellWords.of(line).words().isEmpty() ? unknownLines : 0;
                return false;
            }
            List<String> command = PastedLine.of(line).command();
            unknownLines = cluster != null || runner.isCommand(command) ? 0 : unknownLines + 1;
            if (unknownLines == UNKNOWN_LINES_MAX) {
                err.message("raftctl: the script stops here, because " + unknownLines + " lines in a row are no commands; check the input");
                return true;
            }
            boolean aborts = runner.hasBody(command);
            if (aborts && cluster == null) {
                err.message("raftctl: the script stops here, because the next lines may belong to the rejected transaction");
            }
            return aborts;
        }

        @Override
        public int run(String line, TextInput following) {
            resume();
            ShellWords words = ShellWords.of(line);
            if (words.words().size() > ShellWords.WORDS_MAX) {
                return refuse("the line has more than " + ShellWords.WORDS_MAX + " words; check the input, or quote the value");
            }
            if (words.unclosed() != null) {
                // the rest of a pasted line must not run without its start, which may name another cluster
                String next = line.endsWith("\\") && PastedLine.isBegunBy(words.texts()) ? readLine(following) : null;
                return next == null ? reportUnclosedQuote(line) : run(line + "\n" + next, following);
            }
            String exported = PastedLine.exportedBy(words.texts());
            ignoredVariable = exported == null ? ignoredVariable : exported;
            if (exported != null || (ignoredVariable != null && PastedLine.indexOfProgram(words.texts()) >= 0)) {
                return refuse("this shell cannot set " + ignoredVariable + " for later lines; run those lines in your system "
                        + "shell, or without 'raftctl' or 'etcdctl' to send them to the cluster of this shell");
            }
            PastedLine pasted = PastedLine.of(line);
            String operator = words.firstOperator(line);
            // as in the lab, the groups of a partition may have spaces between them
            if (operator != null && pasted.command().indexOf("partition") != 0) {
                return refuse(
                        "this shell has no redirection or pipes ('" + (SecretWords.occurIn(line) ? operator.substring(0, 1) : operator)
                                + "'); run the command in your system shell, or quote the argument");
            }
            if (pasted.refusal() != null) {
                return refuse(pasted.refusal() + ", or run the command in your system shell");
            }
            return words.texts().isEmpty() ? 0 : runner.execute(pasted.command(), following);
        }

        private static @Nullable String readLine(TextInput lines) {
            try {
                return lines.readLine();
            } catch (IOException e) {
                throw new UncheckedIOException("standard input", e);
            }
        }

        private int reportUnclosedQuote(String line) {
            return refuse(
                    "unclosed quote in: " + (SecretWords.occurIn(line) ? "a line with a password" : line) + "; close it on the same line");
        }

        private int refuse(String message) {
            err.message(Printable.line("raftctl: usage: " + Excerpt.ofUsage(message)));
            return USAGE;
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
