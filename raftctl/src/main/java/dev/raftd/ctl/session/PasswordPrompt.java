package dev.raftd.ctl.session;

import dev.raftd.ctl.shell.Interrupts.Registration;
import dev.raftd.text.InvalidTextException;
import dev.raftd.text.TextInput;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Reads a password from the terminal without showing it. Outside the interactive shell, it uses `/dev/tty` like ssh and sudo, so that the
/// command's input and output can be redirected.
public final class PasswordPrompt {
    private static final File TERMINAL = new File("/dev/tty");

    private PasswordPrompt() {}

    /// @param alternative how to pass the password without a terminal
    public static String ask(Session session, String prompt, String alternative) throws CommandException {
        String password;
        try {
            password = session.shellTerminal() != null ? askInShell(session, prompt) : askAtTerminal(prompt);
        } catch (InvalidTextException e) {
            throw CommandException.usage("invalid_text", "the password is not valid UTF-8", "set the terminal's encoding to UTF-8");
        } catch (InterruptedIOException e) {
            password = null;
        } catch (IOException e) {
            throw CommandException.usage("no_password", "there is no terminal to ask for the password", alternative);
        }
        if (password == null) {
            throw new CommandException(ExitCode.INTERRUPTED, "interrupted", "no password was entered", "run the command again");
        }
        return password;
    }

    private static @Nullable String askInShell(Session session, String prompt) throws IOException {
        try (Registration _ = session.interruptible()) {
            session.err().stream().print(prompt);
            session.err().stream().flush();
            return session.readLine(false);
        } finally {
            session.err().line("");
        }
    }

    private static @Nullable String askAtTerminal(String prompt) throws IOException {
        try (RandomAccessFile terminal = new RandomAccessFile(TERMINAL, "rw")) {
            String settings = stty("-g");
            // Ctrl-C ends the process
            Thread restore = Thread.ofPlatform().name("restore-terminal").unstarted(() -> restore(settings));
            Runtime.getRuntime().addShutdownHook(restore);
            try {
                stty("-echo");
                terminal.write(prompt.getBytes(StandardCharsets.UTF_8));
                ByteArrayOutputStream line = new ByteArrayOutputStream();
                int c = terminal.read();
                for (; c >= 0 && c != '\n'; c = terminal.read()) {
                    line.write(c);
                }
                terminal.write('\n');
                return c < 0 ? null : TextInput.decode(line.toByteArray(), "the terminal");
            } finally {
                restore(settings);
                Runtime.getRuntime().removeShutdownHook(restore);
            }
        }
    }

    private static void restore(String settings) {
        try {
            stty(settings);
        } catch (IOException e) {
            // the terminal is gone
        }
    }

    private static String stty(String argument) throws IOException {
        Process process = new ProcessBuilder("stty", argument).redirectInput(TERMINAL).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(output);
        }
        return output;
    }
}
