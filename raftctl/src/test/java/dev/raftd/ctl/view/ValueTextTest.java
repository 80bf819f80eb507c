package dev.raftd.ctl.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.output.Printable;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ValueTextTest {
    private static final Bytes KEY = Bytes.utf8("/registry/pods/web/a");
    private static final Bytes POD = KubernetesValues.protobuf("v1", "Pod", "web", "a");
    /// Has an array, a number of two bytes, a tag and a float before the metadata.
    private static final Bytes WIDGET = latin1("\u00d9\u00d9\u00f7\u00a4DkindFWidgetDspec\u00a1Ax\u0083\u0019\1\0\u00c2A\1\u00f9<\0"
            + "Hmetadata\u00a2DnamecbigInamespaceCwebJapiVersionNexample.com/v1");

    private static Bytes latin1(String text) {
        return Bytes.of(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static String word(Bytes value) {
        return ValueText.DESCRIBE_REGISTRY.word(KEY, value);
    }

    @Test
    void describesProtobuf() {
        assertThat(word(POD)).isEqualTo("(v1 Pod web/a, protobuf, 39 bytes)");
        assertThat(word(KubernetesValues.protobuf("v1", "Node", "", "n1"))).startsWith("(v1 Node n1, protobuf, ");
        assertThat(ValueText.DESCRIBE_REGISTRY.lines(KEY, POD)).isEqualTo("""
                kind        Pod
                apiVersion  v1
                namespace   web
                name        a
                encoding    protobuf
                size        39 bytes; --raw prints them""");
    }

    @Test
    void describesCbor() {
        assertThat(word(WIDGET)).startsWith("(example.com/v1 Widget web/big, CBOR, ");
    }

    @Test
    void namesTheProviderAndKeyOfAnEncryptedValue() {
        assertThat(word(latin1("k8s:enc:aescbc:v1:key1:\u00ff:\0"))).isEqualTo("(encrypted with aescbc v1, key key1, 26 bytes)");
        assertThat(word(latin1("k8s:enc:kms:v2:vault:\n"))).startsWith("(encrypted with kms v2, key vault, ");
    }

    @Test
    void otherValuesStayAsTheyAre() {
        for (String text : List.of("{\"kind\":\"Widget\",\"apiVersion\":\"v1\"}", "", "k8s\0", "k8s:enc:aescbc", "\u00d9\u00d9\u00f7\1")) {
            assertThat(word(latin1(text))).isEqualTo(Printable.word(latin1(text)));
        }
    }

    @Test
    void aTruncatedObjectKeepsItsKind() {
        assertThat(word(Bytes.of(Arrays.copyOf(POD.array(), 25)))).isEqualTo("(v1 Pod, damaged protobuf, 25 bytes)");
    }

    @Test
    void namesAreEscapedAndShortened() {
        Bytes value = KubernetesValues.protobuf("v1", "\u001b[2J", "a\nkind  Secret", "n".repeat(100_000));
        assertThat(word(value)).startsWith("(v1 \\x1b[2J a\\nkind  Secret/nnn").hasSizeLessThan(400);
        assertThat(ValueText.DESCRIBE_REGISTRY.lines(KEY, value).lines()).hasSize(6);
    }

    @Test
    void deepNestingAndHugeLengthsAreShownLiterally() {
        String map = "\u00d9\u00d9\u00f7\u00a1Ax";
        for (String text : List.of(map + "\u0081".repeat(200_000), map + "\u00bb" + "\u00ff".repeat(8), map + "Z\u007f\u00ff\u00ff\u00ff",
                "k8s\0" + "\u000b".repeat(200_000), "k8s\0\n\u00ff\u00ff\u00ff\u00ff\7", "k8s\0\n\u00ff\u00ff\u00ff\u00ff\u000f")) {
            assertThat(word(latin1(text))).isEqualTo(Printable.word(latin1(text)));
        }
    }

    @Test
    void everyDamagedValueGivesOnePrintableLine() {
        Random random = new Random(1);
        for (Bytes value : List.of(POD, WIDGET)) {
            for (int i = 0; i < 10_000; i++) {
                byte[] damaged = Arrays.copyOf(value.array(), i % 2 == 0 ? value.size() : 1 + random.nextInt(value.size()));
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
                assertThat(word(Bytes.of(damaged))).isNotEmpty().doesNotContainPattern("\\p{Cntrl}");
            }
        }
    }
}
