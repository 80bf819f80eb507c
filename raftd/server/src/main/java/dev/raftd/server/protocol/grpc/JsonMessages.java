package dev.raftd.server.protocol.grpc;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.google.protobuf.Descriptors;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.protocol.http.JsonBodies;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Encodes messages and errors as etcd's gateway does: in protobuf's JSON format, with the field names of the .proto file.
final class JsonMessages {
    private static final JsonFormat.Printer PRINTER = JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
    private static final ObjectWriter WRITER = JsonBodies.writer(Object.class);
    private static final JsonFactory PARSERS = new JsonFactory();

    private record ErrorBody(String error, int code, String message,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String raftdCode) {}

    private record ResultLine(@JsonRawValue String result) {}

    private record ErrorLine(StreamError error) {}

    private record StreamError(@JsonProperty("grpc_code") int grpcCode, @JsonProperty("http_code") int httpCode, String message,
            @JsonProperty("http_status") String httpStatus, int code) {}

    private JsonMessages() {}

    static byte[] body(MessageLite message) {
        return print(message).getBytes(StandardCharsets.UTF_8);
    }

    static byte[] errorBody(GrpcStatus status) {
        return JsonBodies.bytes(WRITER, new ErrorBody(status.message(), status.code().number(), status.message(),
                Objects.toString(status.ownCode(), null)));
    }

    /// One message of a stream.
    static byte[] line(MessageLite message) {
        return withNewline(new ResultLine(print(message)));
    }

    static byte[] errorLine(GrpcStatus status, HttpResponseStatus http) {
        int code = status.code().number();
        return withNewline(new ErrorLine(new StreamError(code, http.code(), status.message(), http.reasonPhrase(), code)));
    }

    private static byte[] withNewline(Object value) {
        byte[] json = JsonBodies.bytes(WRITER, value);
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        return line;
    }

    private static String print(MessageLite message) {
        try {
            return PRINTER.print((MessageOrBuilder) message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("cannot convert a message to JSON", e);
        }
    }

    /// @param asLines whether the method is a stream
    /// @param sent    receives the approximate size of each message as protobuf
    static MessageOutput output(StreamedResponse response, boolean asLines, IntConsumer sent) {
        return new MessageOutput() {
            @Override
            public void send(Message message) {
                response.pace();
                response.write(asLines ? line(message) : body(message));
                sent.accept(message.getSerializedSize());
            }

            @Override
            public void send(LargeMessage message) {
                try (JsonGenerator json = JsonBodies.generator(response)) {
                    json.writeStartObject();
                    if (asLines) {
                        json.writeObjectFieldStart("result");
                    }
                    Fields fields = new Fields(response, json);
                    message.describe(fields);
                    fields.end();
                    if (asLines) {
                        json.writeEndObject();
                        json.writeRaw('\n');
                    }
                    sent.accept(Math.clamp(fields.bytes, 0, Integer.MAX_VALUE));
                } catch (IOException e) {
                    throw new UncheckedIOException("writing to memory cannot fail", e);
                }
            }
        };
    }

    private static final class Fields implements LargeMessage.FieldWriter {
        private final StreamedResponse response;
        private final JsonGenerator json;
        private long bytes;

        Fields(StreamedResponse response, JsonGenerator json) {
            this.response = response;
            this.json = json;
        }

        private interface Encoding {
            void run() throws IOException;
        }

        private static void encode(Encoding step) {
            try {
                step.run();
            } catch (IOException e) {
                throw new UncheckedIOException("writing to memory cannot fail", e);
            }
        }

        @Override
        public boolean needsOrder() {
            return true;
        }

        @Override
        public void fields(Message part) {
            bytes += part.getSerializedSize();
            encode(() -> {
                endArray();
                try (JsonParser printed = PARSERS.createParser(print(part))) {
                    printed.nextToken();
                    while (printed.nextToken() == JsonToken.FIELD_NAME) {
                        json.copyCurrentStructure(printed);
                    }
                }
            });
        }

        @Override
        public void element(Descriptors.FieldDescriptor field, Supplier<Message> element) {
            response.pace();
            Message value = element.get();
            bytes += value.getSerializedSize();
            encode(() -> {
                name(field);
                json.writeRawValue(print(value));
            });
        }

        @Override
        public void begin(Descriptors.FieldDescriptor field) {
            encode(() -> {
                name(field);
                json.writeStartObject();
            });
        }

        @Override
        public void end() {
            encode(() -> {
                endArray();
                json.writeEndObject();
            });
        }

        /// Writes the field's name, unless its array is already open.
        private void name(Descriptors.FieldDescriptor field) throws IOException {
            if (json.getOutputContext().inArray() && field.getName().equals(json.getOutputContext().getParent().getCurrentName())) {
                return;
            }
            endArray();
            json.writeFieldName(field.getName());
            if (field.isRepeated()) {
                json.writeStartArray();
            }
        }

        private void endArray() throws IOException {
            if (json.getOutputContext().inArray()) {
                json.writeEndArray();
            }
        }
    }
}
