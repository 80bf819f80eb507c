package dev.raftd.ctl.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.ApiJson;
import java.nio.charset.StandardCharsets;

/// Prints records as JSON. This is a separate class so that commands without JSON output do not load the JSON library.
final class JsonOutput {
    private static final ObjectMapper MAPPER = ApiJson.lenient();
    /// Without the feature, this writer would escape emoji, which [#of] keeps.
    private static final ObjectWriter UTF8 = MAPPER.writer().with(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8);

    private JsonOutput() {}

    /// The same as [#of], but faster for printable ASCII.
    static byte[] utf8(Object value) {
        try {
            byte[] json = UTF8.writeValueAsBytes(value);
            return Printable.isPrintableAscii(json) ? json : of(value).getBytes(StandardCharsets.UTF_8);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize an API record as JSON", e);
        }
    }

    static String of(Object value) {
        try {
            return Printable.json(MAPPER.writeValueAsString(value));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize an API record as JSON", e);
        }
    }
}
