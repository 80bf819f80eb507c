package dev.raftd.ctl;

import dev.raftd.ctl.client.MemberConnections;
import dev.raftd.ctl.command.CommandTree;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.StandardOutput;
import dev.raftd.ctl.session.CallerLocale;
import dev.raftd.ctl.session.MemoryExhaustion;
import dev.raftd.ctl.session.Session;
import dev.raftd.text.ProcessText;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Entry point of raftctl.
public final class Main {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int USAGE = 2;
    private static final int IO_ERROR = 74;

    /// Assumed width, because querying the terminal takes longer than most commands. The interactive shell uses the real width.
    private static final int TERMINAL_COLUMNS = 80;

    private Main() {}

    public static void main(String[] args) {
        boolean isTerminal = System.console() != null;
        boolean useColour = isTerminal && System.getenv().getOrDefault("NO_COLOR", "").isEmpty() && !"dumb".equals(System.getenv("TERM"));
        StandardOutput output = new StandardOutput();
        LineOutput out = new LineOutput(utf8(output), useColour, () -> isTerminal ? TERMINAL_COLUMNS : 0);
        LineOutput err = new LineOutput(utf8(new FileOutputStream(FileDescriptor.err)), useColour,
                () -> isTerminal && errorsGoToOutput() ? TERMINAL_COLUMNS : 0);
        Thread.setDefaultUncaughtExceptionHandler(new MemoryExhaustion(err));
        Map<String, String> environment = new HashMap<>(System.getenv());
        CallerLocale.restore(environment);
        // 'watch' sets RAFTCTL_KEY for its command, to any key that a client has written
        String invalid = ProcessText.firstInvalid(args, environment, "RAFTCTL_(?!KEY$).*|ETCDCTL_.*");
        if (invalid != null) {
            err.message(Printable.line("raftctl: invalid_text: " + ProcessText.refusal(invalid,
                    "convert it to UTF-8, or pass such a value with 'put --file', and such a key with 'txn'")));
            System.exit(USAGE);
            return;
        }
        if (CommandTree.sendsRequests(List.of(args))) {
            Thread.ofPlatform().daemon().name("libraries").start(MemberConnections::initializeLibraries);
        }
        int status;
        try (Session session = new Session(System.in, out, err, isTerminal, environment)) {
            status = new CommandTree(session).execute(args);
        }
        IOException error = output.writeError();
        if (status == 0 && error != null) {
            err.message(Printable.line(
                    "raftctl: io: cannot write the output: " + error.getMessage() + "; check the disk or the program that reads it"));
            status = IO_ERROR;
        }
        // System.exit searches all jars for a logger, which a command without a request would otherwise not open
        if (status != 0 || Thread.activeCount() > 1) {
            System.exit(status);
        }
    }

    /// False after `2>FILE`, where each error must stay on one line.
    private static boolean errorsGoToOutput() {
        try {
            return Files.isSameFile(Path.of("/dev/fd/1"), Path.of("/dev/fd/2"));
        } catch (IOException e) {
            return false;
        }
    }

    /// Always prints UTF-8, independent of the locale, because the API's strings are UTF-8.
    private static PrintStream utf8(OutputStream stream) {
        return new PrintStream(new BufferedOutputStream(stream, BUFFER_BYTES), false, StandardCharsets.UTF_8);
    }
}
