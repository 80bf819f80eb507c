package dev.raftd.ctl.kubernetes;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.util.StringQuotingChecker;
import dev.raftd.api.QuotedText;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// Prints one value, or a `List` of them, in kubectl's layout. It holds only a few lines in memory.
public final class ObjectPrinter {
    private final JsonGenerator generator;
    private boolean hasItems;

    private ObjectPrinter(JsonGenerator generator) {
        this.generator = generator;
    }

    public static ObjectPrinter json(LineOutput out) {
        DefaultIndenter indenter = new DefaultIndenter("    ", "\n");
        Separators separators = Separators.createDefaultInstance().withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                .withObjectEmptySeparator("").withArrayEmptySeparator("");
        JsonFactory factory = JsonFactory.builder().disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();
        UnaryOperator<String> escape = line -> Printable.json(line).replace("<", "\\u003c").replace(">", "\\u003e").replace("&", "\\u0026");
        try {
            return new ObjectPrinter(factory.createGenerator(new EscapingWriter(out, escape))
                    .setPrettyPrinter(new DefaultPrettyPrinter(separators).withObjectIndenter(indenter).withArrayIndenter(indenter)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static ObjectPrinter yaml(LineOutput out) {
        YAMLFactory factory = YAMLFactory.builder().disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
                .disable(YAMLGenerator.Feature.SPLIT_LINES).stringQuotingChecker(new Quoting()).build();
        try {
            // unprintable characters occur only in double quotes, where YAML understands Go's escapes
            return new ObjectPrinter(factory.createGenerator(new EscapingWriter(out, Printable::line)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Prints the only value.
    public void print(JsonNode value) {
        try (generator) {
            write(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void printItem(JsonNode value) {
        try {
            startList();
            write(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void endList() {
        try (generator) {
            startList();
            generator.writeEndArray();
            generator.writeFieldName("kind");
            write("List");
            generator.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void startList() throws IOException {
        if (!hasItems) {
            hasItems = true;
            generator.writeStartObject();
            generator.writeFieldName("apiVersion");
            write("v1");
            generator.writeArrayFieldStart("items");
        }
    }

    private void write(JsonNode value) throws IOException {
        if (value.isObject()) {
            generator.writeStartObject();
            for (Map.Entry<String, JsonNode> field : value.propertyStream().sorted(Map.Entry.comparingByKey()).toList()) {
                generator.writeFieldName(field.getKey());
                write(field.getValue());
            }
            generator.writeEndObject();
        } else if (value.isArray()) {
            generator.writeStartArray();
            for (JsonNode element : value) {
                write(element);
            }
            generator.writeEndArray();
        } else if (value.isTextual()) {
            write(value.textValue());
        } else if (value.isNumber()) {
            generator.writeNumber(value.asText().replace('E', 'e'));
        } else if (value.isBoolean()) {
            generator.writeBoolean(value.booleanValue());
        } else {
            generator.writeNull();
        }
    }

    private void write(String text) throws IOException {
        if (generator instanceof YAMLGenerator yaml) {
            // this feature also prints several lines as a block, which has no escapes
            yaml.configure(YAMLGenerator.Feature.MINIMIZE_QUOTES, text.codePoints().allMatch(c -> c == '\n' || QuotedText.isPrintable(c)));
        }
        generator.writeString(text);
    }

    /// Kubernetes reads YAML 1.1, in which `on`, `0755` and `1e3` are no strings.
    private static final class Quoting extends StringQuotingChecker {
        private static final long serialVersionUID = 1L;
        private static final Pattern PLAIN = Pattern.compile("(?!(?i:y|n|yes|no|on|off|true|false|null)$)[A-Za-z/][ -~]*");

        @Override
        public boolean needToQuoteName(String name) {
            return needToQuoteValue(name);
        }

        @Override
        public boolean needToQuoteValue(String value) {
            return !PLAIN.matcher(value).matches();
        }
    }

    /// Escapes whole lines, because a generator may split a surrogate pair between two writes.
    private static final class EscapingWriter extends Writer {
        private static final int BUFFER_CHARACTERS = 8192;

        private final LineOutput out;
        private final UnaryOperator<String> escape;
        private final StringBuilder line = new StringBuilder();
        private final StringBuilder escaped = new StringBuilder();

        EscapingWriter(LineOutput out, UnaryOperator<String> escape) {
            this.out = out;
            this.escape = escape;
        }

        @Override
        public void write(char[] characters, int offset, int length) {
            for (int i = offset; i < offset + length; i++) {
                if (characters[i] == '\n') {
                    endLine();
                } else {
                    line.append(characters[i]);
                }
            }
            if (escaped.length() > BUFFER_CHARACTERS) {
                flush();
            }
        }

        private void endLine() {
            escaped.append(escape.apply(line.toString())).append('\n');
            line.setLength(0);
        }

        @Override
        public void flush() {
            out.raw(escaped.toString().getBytes(StandardCharsets.UTF_8));
            escaped.setLength(0);
        }

        @Override
        public void close() {
            if (!line.isEmpty()) {
                endLine();
            }
            flush();
        }
    }
}
