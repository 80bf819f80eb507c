package dev.raftd.ctl.command;

import dev.raftd.ctl.output.Format;
import dev.raftd.ctl.output.LineOutput;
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
final class Ctl {
    private final List<String> endpoints;
    private Supplier<InputStream> input = InputStream::nullInputStream;
    private Map<String, String> environment = Map.of();
    private boolean terminal;
    private int columns;
    private boolean patient;
    private boolean realDeadlines;

    record Run(int status, String out, String err) {}

    private Ctl(List<String> endpoints) {
        this.endpoints = endpoints;
    }

    static Ctl at(String... endpoints) {
        return new Ctl(List.of(endpoints));
    }

    static Ctl alone() {
        return new Ctl(List.of());
    }

    Ctl input(String text) {
        return input(text.getBytes(StandardCharsets.UTF_8));
    }

    Ctl input(byte[] bytes) {
        input = () -> new ByteArrayInputStream(bytes);
        return this;
    }

    Ctl input(InputStream stream) {
        input = () -> stream;
        return this;
    }

    Ctl environment(Map<String, String> variables) {
        environment = variables;
        return this;
    }

    /// Treats the input as that of a terminal.
    Ctl onTerminal() {
        terminal = true;
        return this;
    }

    /// A terminal of 80 columns.
    Ctl onScreen() {
        columns = 80;
        return onTerminal();
    }

    /// Uses a timeout that a real member meets even on a busy machine.
    Ctl patient() {
        patient = true;
        return this;
    }

    /// For tests with a silent member. Otherwise, raftctl's deadlines are so long that a busy machine does not reach them.
    Ctl realDeadlines() {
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

    Run run(String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Run run = runInto(out, words);
        return new Run(run.status(), out.toString(StandardCharsets.UTF_8), run.err());
    }

    /// For binary output, which the result does not contain.
    Run runInto(OutputStream out, String... words) {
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
