package dev.raftd.ctl.session;

import dev.raftd.ctl.client.ClientSecurity;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.MemberConnections;
import dev.raftd.ctl.dev.DevFaults;
import dev.raftd.ctl.output.Format;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.shell.Interrupts.Registration;
import dev.raftd.ctl.shell.Interrupts;
import dev.raftd.ctl.shell.ShellState;
import dev.raftd.text.TextInput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jline.terminal.Terminal.Signal;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;

/// State that commands share: streams, environment, nanos, defaults for the global options, and connections. The process has one session, and
/// each shell has another. Confined to the thread that executes commands.
public final class Session implements AutoCloseable {
    /// Longer than a member's default request timeout (5 s), so that the member times out first and can report the reason.
    static final Duration TIMEOUT = Duration.ofSeconds(6);

    private final @Nullable InputStream in;
    private final InputStream confirmations;
    private final LineOutput out;
    private final LineOutput err;
    private final boolean terminal;
    private final @Nullable OpenTerminal shellTerminal;
    private final Map<String, String> environment;
    private final LongSupplier nanos;
    private final SessionDefaults settings;
    private final Interrupts interrupts;
    private @Nullable MemberConnections transport;
    private @Nullable Cluster cluster;
    private @Nullable DevFaults faults;
    private ShellState.@Nullable Connection connection;

    /// Defaults for the global options.
    ///
    /// @param endpoints empty to use the environment, or the built-in default
    /// @param security  null to use the environment
    public record SessionDefaults(List<Endpoint> endpoints, Format format, Duration timeout, @Nullable ClientSecurity security) {}

    /// @param terminal whether input and output are a terminal
    public Session(InputStream in, LineOutput out, LineOutput err, boolean terminal, Map<String, String> environment) {
        this(in, out, err, terminal, environment, System::nanoTime);
    }

    /// @param nanos the clock for deadlines that are shorter than the timeout, such as the second that `status` gives a member
    public Session(InputStream in, LineOutput out, LineOutput err, boolean terminal, Map<String, String> environment, LongSupplier nanos) {
        this(in, in, out, err, terminal, null, environment, nanos, new SessionDefaults(List.of(), Format.TABLE, TIMEOUT, null),
                new Interrupts(action -> Interrupts.onSignal(Signal.INT, action)));
    }

    private Session(@Nullable InputStream in, InputStream confirmations, LineOutput out, LineOutput err, boolean terminal,
            @Nullable OpenTerminal shellTerminal, Map<String, String> environment, LongSupplier nanos, SessionDefaults settings,
            Interrupts interrupts) {
        this.in = in;
        this.confirmations = confirmations;
        this.out = out;
        this.err = err;
        this.terminal = terminal;
        this.shellTerminal = shellTerminal;
        this.environment = environment;
        this.nanos = nanos;
        this.settings = settings;
        this.interrupts = interrupts;
    }

    /// A session for the commands of an interactive shell. They can ask the user for confirmation.
    public Session shell(SessionDefaults shellSettings, OpenTerminal shellTerminal, LineOutput shellOut, Interrupts shellInterrupts) {
        return new Session(null, shellTerminal.terminal().input(), shellOut, terminal ? shellOut : err, terminal, shellTerminal,
                environment, nanos, shellSettings, shellInterrupts);
    }

    /// A session for the commands of a script. They cannot read standard input, because it contains the script.
    public Session script(SessionDefaults shellSettings, InputStream script) {
        return new Session(null, script, out, terminal ? out : err, terminal, null, environment, nanos, shellSettings, interrupts);
    }

    /// A copy with different defaults.
    public Session with(SessionDefaults defaults) {
        return new Session(in, confirmations, out, err, terminal, shellTerminal, environment, nanos, defaults, interrupts);
    }

    /// Returns the cluster at these endpoints. Reuses the previous client if possible, because it remembers which endpoint answers.
    public synchronized Cluster cluster(SessionDefaults wanted) {
        List<Endpoint> endpoints = wanted.endpoints;
        ClientSecurity security = Objects.requireNonNull(wanted.security);
        Cluster cached = cluster;
        if (cached != null && cached.endpoints().equals(endpoints) && cached.timeout().equals(wanted.timeout)
                && cached.security() == security) {
            return cached;
        }
        if (transport == null) {
            transport = new MemberConnections(security, nanos);
        }
        Cluster fresh = new Cluster(transport.with(security), endpoints, wanted.timeout);
        cluster = endpoints.equals(settings.endpoints) || settings.endpoints.isEmpty() ? fresh : cached;
        return fresh;
    }

    /// Null outside the shell of `raftctl dev`.
    public @Nullable DevFaults faults() {
        return faults;
    }

    public void control(@Nullable DevFaults ofDev) {
        faults = ofDev;
    }

    /// Null unless `connect` has chosen a member.
    public ShellState.@Nullable Connection connection() {
        return connection;
    }

    public void connect(ShellState.@Nullable Connection chosen) {
        connection = chosen;
    }

    /// Standard input, or null if a shell reads it.
    public @Nullable InputStream in() {
        return in;
    }

    public LineOutput out() {
        return out;
    }

    /// Output for text diagrams, which need the terminal's width. A shell already knows the width; elsewhere, this method opens the
    /// terminal to get it. [#out] skips that step, because opening the terminal takes longer than most commands.
    public LineOutput diagramOut() {
        if (!terminal || isShell()) {
            return out;
        }
        try (Terminal screen = TerminalBuilder.builder().system(true).dumb(true).nativeSignals(false).build()) {
            int width = screen.getSize().getColumns();
            return width > 0 ? new LineOutput(out.stream(), out.colour(), () -> width) : out;
        } catch (IOException e) {
            return out;
        }
    }

    public LineOutput err() {
        return err;
    }

    long nanos() {
        return nanos.getAsLong();
    }

    public boolean isTerminal() {
        return terminal;
    }

    /// Asks the user at the terminal. Only `y` and `yes` confirm.
    public boolean confirm(String question) {
        String line;
        try (Registration _ = interruptible()) {
            err.stream().print(question + " [y/N] ");
            err.stream().flush();
            line = readLine();
        } catch (IOException e) {
            return false;
        }
        String answer = line == null ? "" : line.strip().toLowerCase(Locale.ROOT);
        return answer.equals("y") || answer.equals("yes");
    }

    /// Makes Ctrl-C interrupt this thread while a command in a shell reads from the user. Elsewhere, Ctrl-C ends the process.
    public Registration interruptible() {
        return shellTerminal == null ? () -> {} : interrupts.on(Thread.currentThread()::interrupt);
    }

    /// Reads a line from the user; null at the end of the input.
    public @Nullable String readLine() throws IOException {
        return readLine(true);
    }

    /// @param echo whether a shell shows what the user types
    @Nullable
    String readLine(boolean echo) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try (Registration _ = shellTerminal == null ? () -> {} : shellTerminal.enableLineEditing(echo)) {
            int c = readByte();
            if (c < 0) {
                return null;
            }
            for (; c >= 0 && c != '\n' && c != '\r'; c = readByte()) {
                line.write(c);
            }
        }
        return TextInput.decode(line.toByteArray(), "the terminal");
    }

    private int readByte() throws IOException {
        return shellTerminal == null ? confirmations.read() : shellTerminal.read();
    }

    /// The terminal of the interactive shell, null without one.
    public @Nullable OpenTerminal shellTerminal() {
        return shellTerminal;
    }

    public boolean isShell() {
        return in == null;
    }

    public Map<String, String> environment() {
        return environment;
    }

    public SessionDefaults settings() {
        return settings;
    }

    public Interrupts interrupts() {
        return interrupts;
    }

    @Override
    public synchronized void close() {
        if (transport != null) {
            transport.close();
        }
    }
}
