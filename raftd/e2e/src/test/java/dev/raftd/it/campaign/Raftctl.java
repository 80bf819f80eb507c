package dev.raftd.it.campaign;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.ctl.command.CommandTree;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.Session;
import dev.raftd.it.Member;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Runs `raftctl` in this process, because starting a JVM for each call would slow down the members.
final class Raftctl {
    private Raftctl() {}

    static JsonNode why(List<String> endpoints) throws IOException {
        return Member.JSON.readTree(run(endpoints, "why", "-o", "json"));
    }

    /// Runs a command that must succeed, and returns its output.
    static String run(List<String> endpoints, String... command) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        try (Session session = new Session(InputStream.nullInputStream(), lines(out), lines(err), false, Map.of())) {
            int status = new CommandTree(session)
                    .execute(Stream.concat(Stream.of(command), Stream.of("-e", String.join(",", endpoints))).toArray(String[]::new));
            if (status != 0) {
                throw new IOException(String.join(" ", command) + " exited with status " + status + ": " + err);
            }
        }
        return out.toString(StandardCharsets.UTF_8);
    }

    private static LineOutput lines(ByteArrayOutputStream bytes) {
        return new LineOutput(new PrintStream(bytes, false, StandardCharsets.UTF_8), false);
    }
}
