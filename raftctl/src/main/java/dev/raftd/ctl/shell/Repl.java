package dev.raftd.ctl.shell;

import dev.raftd.system.PrivateFiles;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumSet;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.LineReaderImpl;
import org.jline.reader.impl.history.DefaultHistory;
import org.jline.terminal.Attributes.LocalFlag;
import org.jline.terminal.Attributes;
import org.jline.terminal.Terminal.Signal;
import org.jline.terminal.Terminal;
import org.jspecify.annotations.Nullable;

/// Reads lines and runs them with a [LineInterpreter], until a line ends the loop or the input ends.
public final class Repl {
    private static final int HISTORY_LINES_MAX = 10_000;

    private final LineInterpreter interpreter;

    public Repl(LineInterpreter interpreter) {
        this.interpreter = interpreter;
    }

    /// Runs a script with one command per line. A failed command does not stop the script, unless the interpreter says so.
    ///
    /// @return the status of the last failed command, or 0
    /// @throws UncheckedIOException if the script cannot be read or is not text
    public int script(InputStream in) {
        int status = 0;
        try {
            TextInput reader = TextInput.ofScript(in, "standard input");
            for (String line = reader.readLine(); line != null && !interpreter.ends(line); line = reader.readLine()) {
                int result = interpreter.run(line, reader);
                if (interpreter.abortsScript(line, result)) {
                    return result;
                }
                status = result == 0 ? status : result;
            }
            int end = interpreter.end();
            return end == 0 ? status : end;
        } catch (IOException e) {
            throw new UncheckedIOException("standard input", e);
        }
    }

    /// Reads lines from the user at a terminal.
    ///
    /// @param history file that stores the command history between runs, or null for none
    public int interactive(Terminal terminal, Interrupts interrupts, @Nullable Path history) {
        // JLine replaces this handler while it reads a line, so it is only active while a command runs.
        terminal.handle(Signal.INT, _ -> {
            terminal.writer().print("^C");
            newLine(terminal);
            interrupts.fire();
        });
        disableLineEditing(terminal);
        LivePrompt prompt = new LivePrompt(
                (LineReaderImpl) reader(terminal, history == null ? null : HistoryFile.asUtf8(history, terminal.writer())));
        try (Interrupts.Registration _ = Interrupts.forward(Signal.INT, terminal)) {
            for (String line = next(prompt, terminal); line != null && !interpreter.ends(line); line = next(prompt, terminal)) {
                try (Interrupts.Registration _ = interrupts.on(interpreter::interrupt)) {
                    interpreter.run(line);
                }
            }
        }
        return 0;
    }

    /// Turns off the terminal's line editing while a command runs, so that type-ahead reaches the next prompt unchanged. Otherwise
    /// the terminal would turn Ctrl-D into a zero byte.
    private static void disableLineEditing(Terminal terminal) {
        Attributes attributes = new Attributes(terminal.getAttributes());
        attributes.setLocalFlags(EnumSet.of(LocalFlag.ICANON, LocalFlag.ECHO), false);
        terminal.setAttributes(attributes);
    }

    private LineReader reader(Terminal terminal, @Nullable Path history) {
        LineReader reader = LineReaderBuilder.builder().terminal(terminal).appName("raftctl").parser(interpreter.parser())
                .completer(completer()).history(new HistoryWithoutPasswords(history)).variable(LineReader.SECONDARY_PROMPT_PATTERN, "> ")
                .variable(LineReader.HISTORY_SIZE, HISTORY_LINES_MAX).variable(LineReader.HISTORY_FILE_SIZE, HISTORY_LINES_MAX)
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true).option(LineReader.Option.HISTORY_IGNORE_SPACE, true)
                .option(LineReader.Option.INSERT_TAB, false).build();
        if (history != null) {
            reader.setVariable(LineReader.HISTORY_FILE, history);
        }
        return reader;
    }

    private static final class HistoryWithoutPasswords extends DefaultHistory {
        private final @Nullable Path file;

        HistoryWithoutPasswords(@Nullable Path file) {
            this.file = file;
        }

        /// JLine would create a deleted file again, readable by all.
        @Override
        public void save() throws IOException {
            if (file != null) {
                PrivateFiles.prepare(file);
            }
            super.save();
        }

        @Override
        public void add(Instant time, String line) {
            if (!SecretWords.occurIn(line)) {
                super.add(time, line);
            }
        }
    }

    private Completer completer() {
        return (_, line, candidates) -> {
            String beforeCursor = line.word().substring(0, Math.min(line.wordCursor(), line.word().length()));
            interpreter.candidates(line.words().subList(0, line.wordIndex()), beforeCursor)
                    .forEach(text -> candidates.add(candidate(text)));
        };
    }

    /// Candidates that end in `=`, `(` or `,` are incomplete, so completion adds no space after them.
    private static Candidate candidate(String text) {
        boolean complete = !text.endsWith("=") && !text.endsWith("(") && !text.endsWith(",");
        return new Candidate(text, text, null, null, null, null, complete);
    }

    /// The next line, or null at the end of the input.
    private @Nullable String next(LivePrompt prompt, Terminal terminal) {
        while (true) {
            try {
                String line = prompt.readLine(interpreter.livePrompt());
                if (!Thread.interrupted()) {
                    return line;
                }
                interpreter.lineCancelled(); // Ctrl-C right after Enter
            } catch (UserInterruptException e) {
                interpreter.lineCancelled(); // Ctrl-C at the prompt
            } catch (EndOfFileException e) {
                interpreter.lineCancelled();
                // JLine prints the newline itself, except on dumb terminals.
                if (terminal.getType().startsWith(Terminal.TYPE_DUMB)) {
                    newLine(terminal);
                }
                return null;
            }
        }
    }

    /// Turns off bracketed paste mode, as JLine does at the end of a line. Needed if the process exits mid-line, because the
    /// terminal would otherwise stay in that mode.
    public static void leave(Terminal terminal) {
        if (!terminal.getType().startsWith(Terminal.TYPE_DUMB)) {
            terminal.writer().print(LineReaderImpl.BRACKETED_PASTE_OFF);
            newLine(terminal);
        }
    }

    private static void newLine(Terminal terminal) {
        terminal.writer().println();
        terminal.flush();
    }
}
