package dev.raftd.ctl.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.Bytes;
import dev.raftd.ctl.output.LineOutput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/// Values that the API server of Kubernetes 1.34 has stored (`NAME.bin`), and kubectl's output for them (`NAME.json`).
public final class StoredSamples {
    private StoredSamples() {}

    public static Bytes stored(String name) {
        return resource(name + ".bin");
    }

    static String ofKubectl(String name) {
        return resource(name + ".json").asUtf8();
    }

    /// Single quotes stand for double ones.
    static JsonNode json(String text) {
        try {
            return new ObjectMapper().readTree(text.replace('\'', '"'));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String printed(Consumer<LineOutput> print) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        print.accept(new LineOutput(new PrintStream(bytes, false, StandardCharsets.UTF_8), false));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private static Bytes resource(String name) {
        try (InputStream in = StoredSamples.class.getResourceAsStream(name)) {
            return Bytes.of(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
