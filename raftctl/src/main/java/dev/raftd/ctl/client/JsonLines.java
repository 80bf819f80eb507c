package dev.raftd.ctl.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InterruptedIOException;
import okhttp3.Call;
import okhttp3.Response;
import okio.BufferedSource;
import org.jspecify.annotations.Nullable;

/// A stream of records, one JSON object per line. Only one thread may read; any thread may cancel.
public final class JsonLines<T> implements AutoCloseable {
    /// A watch sends all changes of a revision in one line, such as the deletion of millions of keys.
    private static final long LINE_BYTES_MAX = 1 << 30;

    private final ObjectMapper mapper;
    private final Class<T> type;
    private final Response response;
    private final Runnable onClose;
    private final Call call;

    JsonLines(ObjectMapper mapper, Class<T> type, Response response, Runnable onClose, Call call) {
        this.mapper = mapper;
        this.type = type;
        this.response = response;
        this.onClose = onClose;
        this.call = call;
    }

    /// Waits for the next record. Returns null after [#cancel].
    public @Nullable T next() throws RequestException {
        try {
            BufferedSource source = response.body().source();
            String line = source.readUtf8LineStrict(LINE_BYTES_MAX);
            while (line.isBlank()) {
                line = source.readUtf8LineStrict(LINE_BYTES_MAX);
            }
            return read(line);
        } catch (IOException e) {
            if (call.isCanceled()) {
                return null;
            }
            throw RequestException.unreachable(
                    e instanceof InterruptedIOException ? "the member stopped responding" : "the connection to the member was lost");
        }
    }

    private T read(String line) throws RequestException {
        try {
            T record = mapper.readValue(line, type);
            if (record != null && RequiredFields.firstMissing(record) == null) {
                return record;
            }
        } catch (JsonProcessingException e) {
            // reported below, like JSON with an unexpected structure
        }
        throw RequestException.unreachable("the member's answer has an unknown format; it may need a newer raftctl");
    }

    public void cancel() {
        call.cancel();
    }

    @Override
    public void close() {
        call.cancel();
        response.close();
        onClose.run();
    }
}
