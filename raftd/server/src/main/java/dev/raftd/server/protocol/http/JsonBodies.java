package dev.raftd.server.protocol.http;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import dev.raftd.api.ApiJson;
import dev.raftd.api.ErrorCode;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads and writes the API's records. Each endpoint creates its readers and writers once and reuses them.
public final class JsonBodies {
    public static final String MEDIA_TYPE = "application/json";
    /// Limits the memory of a parsed body: `{},` is three bytes long, but takes more than 100 bytes once parsed.
    public static final int ELEMENTS_MAX = 200_000;
    public static final String TOO_MANY_ELEMENTS = "the body has more than " + ELEMENTS_MAX + " JSON elements; split the request";
    private static final ObjectMapper MAPPER = mapper();

    private JsonBodies() {}

    private static ObjectMapper mapper() {
        ObjectMapper mapper = ApiJson.strict();
        JsonFactory factory = mapper.getFactory();
        factory.setStreamReadConstraints(factory.streamReadConstraints().rebuild().maxTokenCount(ELEMENTS_MAX).build());
        return mapper;
    }

    public static ObjectReader reader(Class<?> type) {
        return MAPPER.readerFor(type);
    }

    public static ObjectWriter writer(Class<?> type) {
        return MAPPER.writerFor(type);
    }

    /// A generator that leaves the stream open, and that does not complete a document which it is closed in the middle of.
    public static JsonGenerator generator(OutputStream out) throws IOException {
        return MAPPER.createGenerator(out).disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET)
                .disable(JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT);
    }

    public static byte[] bytes(ObjectWriter writer, Object value) {
        try {
            return writer.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    public static byte[] line(ObjectWriter writer, Object value) {
        byte[] json = bytes(writer, value);
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        return line;
    }

    public static <T> T read(ObjectReader reader, byte[] body) throws BadRequestException {
        requireUtf8(body);
        try {
            T value = reader.readValue(body);
            if (value == null) {
                throw new BadRequestException(ErrorCode.MALFORMED_JSON, "the body is null; it must be a JSON object");
            }
            return value;
        } catch (UnrecognizedPropertyException e) {
            throw new BadRequestException(ErrorCode.MALFORMED_JSON, "unknown field "
                    + BadRequestException.quoted(e.getPropertyName()) + "; supported fields are "
                    + String.join(", ", e.getKnownPropertyIds().stream().map(Object::toString).sorted().toList()));
        } catch (JsonMappingException e) {
            throw new BadRequestException(ErrorCode.MALFORMED_JSON, hasTooManyElements(e.getCause()) ? TOO_MANY_ELEMENTS : describe(e));
        } catch (JacksonException e) {
            throw new BadRequestException(ErrorCode.MALFORMED_JSON,
                    hasTooManyElements(e) ? TOO_MANY_ELEMENTS : "the body is not valid JSON" + location(e));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Jackson uses one exception type for all of its limits.
    private static boolean hasTooManyElements(@Nullable Throwable e) {
        return e instanceof StreamConstraintsException && String.valueOf(e.getMessage()).startsWith("Token count");
    }

    private static String describe(JsonMappingException e) {
        if (e.getPath().isEmpty() || e.getPath().getFirst().getFieldName() == null) {
            return "the body is not a JSON object";
        }
        return "field \"" + e.getPath().getFirst().getFieldName() + "\" is missing or has the wrong type";
    }

    private static String location(JacksonException e) {
        return e.getLocation() == null ? "" : " at line " + e.getLocation().getLineNr() + ", column " + e.getLocation().getColumnNr();
    }

    /// The API requires UTF-8. Jackson would accept other encodings and a byte order mark.
    private static void requireUtf8(byte[] body) throws BadRequestException {
        boolean mayBeOtherEncoding = body.length == 0 || body[0] < 0 || body[0] == 0 || body.length > 1 && body[1] == 0;
        if (mayBeOtherEncoding || !ByteBufUtil.isText(Unpooled.wrappedBuffer(body), StandardCharsets.UTF_8)) {
            throw new BadRequestException(ErrorCode.MALFORMED_JSON,
                    body.length == 0
                            ? "the body is empty; it must be a JSON object"
                            : "the body is not valid UTF-8, or starts with a byte order mark");
        }
    }
}
