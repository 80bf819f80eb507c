package dev.raftd.ctl.command;

import dev.raftd.ctl.output.Format;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.Session;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Runs raftctl in this process, by default without a terminal.
public final class Ctl {
    private final List<String> endpoints;
    private Supplier<InputStream> input = InputStream::nullInputStream;
    private Map<String, String> environment = Map.of();
    private boolean terminal;
    private int columns;
    private boolean patient;
    private boolean realDeadlines;

    public record Run(int status, String out, String err) {}

    private Ctl(List<String> endpoints) {
        this.endpoints = endpoints;
    }

    public static Ctl at(String... endpoints) {
        return new Ctl(List.of(endpoints));
    }

    public static Ctl alone() {
        return new Ctl(List.of());
    }

    public Ctl input(String text) {
        return input(text.getBytes(StandardCharsets.UTF_8));
    }

    public Ctl input(byte[] bytes) {
        input = () -> new ByteArrayInputStream(bytes);
        return this;
    }

    public Ctl input(InputStream stream) {
        input = () -> stream;
        return this;
    }

    public Ctl environment(Map<String, String> variables) {
        environment = variables;
        return this;
    }

    /// Treats the input as that of a terminal.
    public Ctl onTerminal() {
        terminal = true;
        return this;
    }

    /// A terminal of 80 columns.
    public Ctl onScreen() {
        columns = 80;
        return onTerminal();
    }

    /// Uses a timeout that a real member meets even on a busy machine.
    public Ctl patient() {
        patient = true;
        return this;
    }

    /// For tests with a silent member. Otherwise, raftctl's deadlines are so long that a busy machine does not reach them.
    public Ctl realDeadlines() {
        realDeadlines = true;
        return this;
    }

    private Session session(LineOutput out, LineOutput err) {
        if (realDeadlines) {
            return new Session(input.get(), out, err, terminal, environment);
        }
        return new Session(input.get(), out, err, terminal, environment, SlowClock::nanos)
                .with(new Session.SessionDefaults(List.of(), Format.TABLE, Duration.ofMinutes(1), null));
    }

    public Run run(String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Run run = runInto(out, words);
        return new Run(run.status(), out.toString(StandardCharsets.UTF_8), run.err());
    }

    /// For binary output, which the result does not contain.
    public Run runInto(OutputStream out, String... words) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        List<String> line = new ArrayList<>();
        if (!endpoints.isEmpty()) {
            line.addAll(List.of("-e", String.join(",", endpoints)));
        }
        if (patient) {
            line.addAll(List.of("--timeout", "3m"));
        }
        line.addAll(List.of(words));
        int status;
        try (Session session = session(out(out), out(err))) {
            status = new CommandTree(session).execute(line);
        }
        return new Run(status, "", err.toString(StandardCharsets.UTF_8));
    }

    private LineOutput out(OutputStream bytes) {
        return new LineOutput(new PrintStream(bytes, false, StandardCharsets.UTF_8), false, () -> columns);
    }
}
