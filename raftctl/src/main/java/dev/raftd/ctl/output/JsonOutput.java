package dev.raftd.ctl.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SequenceWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import dev.raftd.api.ApiJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/// Prints records as JSON. This is a separate class so that commands without JSON output do not load the JSON library.
final class JsonOutput {
    private static final ObjectMapper MAPPER = ApiJson.lenient();
    /// Without the first feature, this writer would escape emoji, which [#of] keeps.
    private static final ObjectWriter UTF8 = MAPPER.writer().with(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .without(SerializationFeature.FLUSH_AFTER_WRITE_VALUE);

    private JsonOutput() {}

    /// The records with a separator between them. The same as [#of] for each, but faster for printable ASCII.
    static byte[] joined(List<?> values, char separator) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (SequenceWriter writer = UTF8.withRootValueSeparator(String.valueOf(separator)).writeValues(bytes)) {
            writer.writeAll(values);
        } catch (IOException e) {
            throw new IllegalStateException("cannot serialize an API record as JSON", e);
        }
        byte[] json = bytes.toByteArray();
        for (byte b : json) {
            // the writer has escaped all control characters but this one
            if (b < 0 || b == 0x7f) {
                return new String(json, StandardCharsets.UTF_8).lines().map(Printable::json).collect(Collectors.joining("\n"))
                        .getBytes(StandardCharsets.UTF_8);
            }
        }
        return json;
    }

    static String of(Object value) {
        try {
            return Printable.json(MAPPER.writeValueAsString(value));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize an API record as JSON", e);
        }
    }
}
