package dev.raftd.ctl.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.Outcome;
import dev.raftd.api.Problem;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.function.BooleanSupplier;

/// A successful response of any size, which the caller parses while it arrives, and then closes. Confined to one thread.
///
/// The first [#BUFFERED_BYTES] belong to the attempt, so a smaller response is complete, and its request has had the usual retries.
public final class JsonAnswer implements AutoCloseable {
    static final int BUFFERED_BYTES = 4 << 20;

    private final ObjectMapper mapper;
    private final JsonParser parser;
    private final BooleanSupplier isCancelled;
    private final Runnable onClose;

    JsonAnswer(ObjectMapper mapper, JsonParser parser, BooleanSupplier isCancelled, Runnable onClose) {
        this.mapper = mapper;
        this.parser = parser;
        this.isCancelled = isCancelled;
        this.onClose = onClose;
    }

    public JsonParser parser() {
        return parser;
    }

    /// Reads the record at the parser's position.
    public <T> T read(Class<T> type) throws IOException {
        T value = mapper.readerFor(type).without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readValue(parser);
        if (value == null || RequiredFields.firstMissing(value) != null) {
            throw JsonMappingException.from(parser, "a field is missing");
        }
        return value;
    }

    /// Explains why the rest of the response could not be read.
    public RequestException failure(IOException e, boolean isWrite) {
        if (isCancelled.getAsBoolean()) {
            return RequestException.interrupted(isWrite);
        }
        String reason = switch (e) {
            case JsonProcessingException _ -> "the member's answer has an unknown format";
            case InterruptedIOException _ -> "the member stopped responding";
            default -> "the connection to the member was lost";
        };
        return isWrite
                ? RequestException.refused(Problem.of(0, "result_lost", "the write was applied, but its result is incomplete: " + reason,
                        Outcome.APPLIED, "do not repeat it; read what you need with 'raftctl get --rev'"))
                : RequestException.unreachable(reason);
    }

    @Override
    public void close() {
        onClose.run();
    }
}
