package dev.raftd.ctl.kubernetes;

import static dev.raftd.ctl.kubernetes.StoredSamples.json;
import static dev.raftd.ctl.kubernetes.StoredSamples.printed;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.QuotedText;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

class ObjectPrinterTest {
    private static final List<String> PIECES = List.of("a", "on", "y", "~", "null", "0755", "1e3", "12:30", "2027-01-01", " ", "\n", "\r",
            "\t", ":", "#", "-", "'", "\"", "\\", "<<", "|", "\u001b", "\u007f", "\u0085", "\u009b", "\u00a0", "\u2028", "\u202e", "ü",
            "🚀",
            "\udb40\udc01");

    @Test
    void everyStringIsPrintableAndReadsBackTheSame() throws Exception {
        ObjectMapper mapper = new ObjectMapper();
        Random random = new Random(1);
        for (int i = 0; i < 3_000; i++) {
            StringBuilder text = new StringBuilder();
            random.ints(random.nextInt(5), 0, PIECES.size()).forEach(piece -> text.append(PIECES.get(piece)));
            Map<String, String> map = Map.of(text.toString(), text.toString());
            JsonNode value = mapper.valueToTree(map);
            String yaml = printed(out -> ObjectPrinter.yaml(out).print(value));
            String json = printed(out -> ObjectPrinter.json(out).print(value));

            assertThat(new Yaml().<Object>load(yaml)).as(yaml).isEqualTo(map);
            assertThat(mapper.readTree(json)).isEqualTo(value);
            assertThat((yaml + json).codePoints().filter(c -> c != '\n' && !QuotedText.isPrintable(c))).isEmpty();
        }
    }

    @Test
    void halfASurrogatePairIsEscaped() {
        JsonNode value = json("['a\\ud800', '\\udc00b']");
        assertThat(printed(out -> ObjectPrinter.yaml(out).print(value))).isEqualToIgnoringCase("- \"a\\ud800\"\n- \"\\udc00b\"\n");
    }

    @Test
    void yamlQuotesOnlyWhatKubernetesWouldMisread() {
        JsonNode value = json("{'b': ['nginx:1.27', 'y', '1e3', 2, null], 'a': {'file': 'one\\ntwo\\n', 'empty': {}}}");
        assertThat(printed(out -> ObjectPrinter.yaml(out).print(value))).isEqualTo("""
                a:
                  empty: {}
                  file: |
                    one
                    two
                b:
                - nginx:1.27
                - "y"
                - "1e3"
                - 2
                - null
                """);
    }

    @Test
    void aListWithoutItemsIsComplete() {
        assertThat(printed(out -> ObjectPrinter.yaml(out).endList())).isEqualTo("apiVersion: v1\nitems: []\nkind: List\n");
    }
}
