package dev.raftd.ctl.kubernetes;

import static dev.raftd.ctl.kubernetes.StoredSamples.json;
import static dev.raftd.ctl.kubernetes.StoredSamples.printed;
import static dev.raftd.ctl.kubernetes.StoredSamples.stored;
import static dev.raftd.ctl.view.KubernetesValues.envelope;
import static dev.raftd.ctl.view.KubernetesValues.field;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyChange;
import dev.raftd.api.KeyValue;
import dev.raftd.api.QuotedText;
import io.kubernetes.client.proto.V1;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredValueTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final String CBOR = "\u00d9\u00d9\u00f7";
    private static final ByteString METADATA = field(1, field(1, "a"));

    private static Bytes latin1(String text) {
        return Bytes.of(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static void assertRefused(Bytes value, String reason) {
        assertThatThrownBy(() -> StoredValue.decode(value)).isInstanceOf(UndecodableException.class).hasMessage(reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Deployment", "Pod", "Service", "Job", "Secret", "Lease", "Role", "ControllerRevision", "Widget-cbor"})
    void printsTheSameTextAsKubectl(String name) throws Exception {
        String expected = StoredSamples.ofKubectl(name);
        long revision = new ObjectMapper().readTree(expected).at("/metadata/resourceVersion").asLong();
        JsonNode object = StoredValue.read(new KeyValue(KEY, stored(name), 1, revision, 1, 0));

        assertThat(printed(out -> ObjectPrinter.json(out).print(object))).isEqualTo(expected);
    }

    @Test
    void otherJsonKeepsItsNumbersAndGetsNoResourceVersion() throws Exception {
        String text = "{\"metadata\":{},\"lsn\":123456789012345678901234567890,\"ratio\":1.10}";
        assertThat(StoredValue.read(new KeyValue(KEY, Bytes.utf8(text), 1, 7, 1, 0))).hasToString(text);
    }

    @Test
    void unknownFieldsAppearUnderTheirNumbers() throws Exception {
        ByteString flag = ByteString.copyFrom(new byte[]{(byte) 0x80, 0x32, 1});
        ByteString volume = field(1, "data").concat(field(2, field(700, "inlined"))).concat(field(700, "outer"));
        ByteString spec = flag.concat(field(801, "x")).concat(field(801, "y")).concat(field(802, field(1, "nested")))
                .concat(field(803, ByteString.copyFrom(new byte[]{-1}))).concat(field(1, volume));

        assertThat(StoredValue.decode(envelope("v1", "Pod", METADATA.concat(field(2, spec)))).get("spec").toString())
                .isEqualTo(json("""
                        {'800': 1, '801': ['x', 'y'], '802': {'1': 'nested'}, '803': {'base64': '/w=='},
                         'volumes': [{'name': 'data', '2.700': 'inlined', '700': 'outer'}], 'containers': null}""").toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"apps/v9", "apps.example.com/v1", "future.k8s.io/v1", "apiextensions.k8s.io/v1", "../v1", "v1"})
    void anUnknownKindHasItsMetadataAndNumbers(String apiVersion) throws Exception {
        assertThat(StoredValue.decode(envelope(apiVersion, "Deployment", METADATA.concat(field(2, field(1, "b"))))))
                .isEqualTo(json("{'apiVersion': '" + apiVersion + "', 'kind': 'Deployment', 'metadata': {'name': 'a'}, '2': {'1': 'b'}}"));
    }

    @Test
    void theRulesWereWrittenForTheLibrarysVersion() throws Exception {
        Properties library = new Properties();
        try (InputStream version = V1.class.getResourceAsStream("/META-INF/maven/io.kubernetes/client-java-proto/pom.properties");
                InputStream rules = Schemas.class.getResourceAsStream("json-rules.txt")) {
            library.load(version);
            assertThat(new String(rules.readAllBytes(), StandardCharsets.UTF_8)).as("run .ci/kubernetes-json-rules")
                    .contains("client-java-proto " + library.getProperty("version") + ".");
        }
    }

    @Test
    void saysWhyAValueCannotBeDecoded() {
        assertRefused(latin1("k8s:enc:kms:v2:vault:\u00ff"), "is encrypted with kms v2, key vault");
        assertRefused(Bytes.of(Arrays.copyOf(stored("Secret").array(), 100)), "is damaged protobuf");
        assertRefused(Bytes.of(Arrays.copyOf(stored("Widget-cbor").array(), 100)), "is damaged CBOR");
        for (String text : List.of("", "node1", "{\"a\":", "{} {}", "1e99999999999")) {
            assertRefused(latin1(text), "is neither valid JSON nor a Kubernetes object");
        }
    }

    @Test
    void depthAndSizeAreLimited() {
        assertRefused(latin1("[".repeat(1_000_000)), "is nested more than 256 levels deep");
        assertRefused(latin1(CBOR + "\u0081".repeat(1_000_000)), "is nested more than 256 levels deep");
        assertRefused(latin1(CBOR + "Z\u007f\u00ff\u00ff\u00ff"), "is damaged CBOR");
        assertRefused(latin1(CBOR + "\u00a1Z\u007f\u00ff\u00ff\u00ff"), "is damaged CBOR");
        assertRefused(latin1("k8s\0\n\u00ff\u00ff\u00ff\u00ff\7"), "is damaged protobuf");
        assertRefused(envelope("v1", "Pod", field(2, "\u0012\0".repeat(1_000_000))), "has more than 400000 fields and elements");
        String references = "\u00d9\1\0\u009fY@\0" + "s".repeat(0x4000) + "\u00d8\u0019\0".repeat(300_000) + "\u00ff";
        assertRefused(latin1(CBOR + references), "is damaged CBOR");
    }

    @Test
    void theLargestAndDeepestRealValuesPass() throws Exception {
        assertThat(StoredValue.decode(latin1("[" + "100,".repeat(3 << 17) + "0]")).size()).isEqualTo((3 << 17) + 1);
        assertThat(StoredValue.decode(latin1(CBOR + "\u00d6Y0\0" + "b".repeat(0x3000))).asText()).isEqualTo("YmJi".repeat(0x1000));
        assertThat(StoredValue.decode(latin1("[".repeat(256) + "]".repeat(256))).isArray()).isTrue();
    }

    @Test
    void deepUnknownFieldsEndAsBytes() throws Exception {
        ByteString nested = ByteString.copyFrom(new byte[]{-1});
        for (int i = 0; i < 5_000; i++) {
            nested = field(900, nested);
        }
        assertThat(StoredValue.decode(envelope("v1", "Pod", nested)).findValue("base64")).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Deployment", "Service", "Lease", "ControllerRevision", "Widget-cbor", "CustomResourceDefinition"})
    void aDamagedValueIsRefusedOrPrintable(String name) {
        Random random = new Random(1);
        int decoded = 0;
        for (int i = 0; i < 400; i++) {
            byte[] bytes = stored(name).array();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            Bytes damaged = Bytes.of(bytes);
            ChangeDiff diff = ChangeDiff.of(new KeyChange(KEY, damaged, 2, 2, null, stored(name)), null, null, false);
            String text = printed(out -> DiffView.print(diff, true, "", out));
            try {
                JsonNode value = StoredValue.decode(damaged);
                text += printed(out -> ObjectPrinter.json(out).print(value));
                JsonNode forApply = ApplyForm.of(damaged).object();
                text += printed(out -> ObjectPrinter.yaml(out).print(forApply));
                decoded++;
            } catch (UndecodableException e) {
                text += e.reason();
            }
            assertThat(text.codePoints().filter(c -> c != '\n' && !QuotedText.isPrintable(c))).isEmpty();
        }
        assertThat(decoded).isBetween(1, 399);
    }
}
