package dev.raftd.ctl.kubernetes;

import static dev.raftd.ctl.kubernetes.StoredSamples.printed;
import static dev.raftd.ctl.kubernetes.StoredSamples.stored;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyChange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChangeDiffTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final String REPLICAS = "{'f:spec': {'f:replicas': {}}}";

    private static Bytes value(String json) {
        return json == null ? null : Bytes.utf8(json.replace('\'', '"'));
    }

    private static KeyChange change(String before, String after) {
        return new KeyChange(KEY, value(after), 9, before == null ? 1 : 2, null, value(before));
    }

    private static String text(KeyChange change, boolean showsSecrets) {
        return printed(out -> DiffView.print(ChangeDiff.of(change, null, null, showsSecrets), false, "", out));
    }

    private static List<String> lines(String before, String after) {
        return text(change(before, after), false).lines().skip(1).map(String::strip).toList();
    }

    private static String object(String spec, String... entries) {
        return "{'apiVersion': 'a/v1', 'kind': 'A', 'metadata': {'managedFields': [" + String.join(",", entries) + "]}, 'spec': " + spec
                + "}";
    }

    private static String entry(String manager, String operation, int second, String fields) {
        return "{'manager': '" + manager + "', 'operation': '" + operation + "', 'time': '" + Instant.ofEpochSecond(second)
                + "', 'fieldsV1': " + fields + "}";
    }

    private static String manager(String before, String after) {
        return ChangeDiff.of(change(before, after), null, null, false).manager();
    }

    private static String secret(String annotations, String data) {
        return "{'apiVersion': 'v1', 'kind': 'Secret', 'metadata': {'labels': {'v': '" + data.length() + "'}" + annotations + "}" + data
                + "}";
    }

    @Test
    void aScaledDeploymentShowsTheFieldAndTheManager() {
        assertThat(text(new KeyChange(KEY, stored("Deployment-scaled"), 9, 2, null, stored("Deployment")), false)).isEqualTo("""
                changed  revision 9  manager kubectl (scale)
                  metadata.generation: 1 → 2
                  spec.replicas: 2 → 5
                """);
    }

    @Test
    void aWholeObjectIsOnlyNamed() {
        assertThat(text(new KeyChange(KEY, stored("Lease"), 9, 1, null, null), false)).matches("created  revision 9  manager \\S+\n");
        assertThat(text(new KeyChange(KEY, stored("Lease"), 9, 4, null, null), false)).isEqualTo("exists  revision 9\n");
        assertThat(text(new KeyChange(KEY, null, 9, 0, null, stored("Lease")), false)).isEqualTo("deleted  revision 9\n");
    }

    @Test
    void comparesAnyJsonAndText() {
        assertThat(lines("{'role': 'replica', 'lsn': 5, 'tags': {'a.b/c': null}, 'same': 1.0}",
                "{'role': 'primary', 'lsn': '5', 'x': {}, 'same': 1}"))
                .containsExactly("lsn: 5 → \"5\"", "role: replica → primary", "tags[\"a.b/c\"]: null → (none)", "x: (none) → {}");
        assertThat(lines("k8s-node1", "k8s-node2")).containsExactly("(value): k8s-node1 → k8s-node2");
        assertThat(lines("1.1", "1.10")).containsExactly("(value): \"1.1\" → \"1.10\"");
        assertThat(lines(null, "{'ttl': 30}")).containsExactly("ttl: (none) → 30");
        assertThat(lines("{'a': 1, 'b': 2}", "{'b': 2, 'a': 1}")).containsExactly("no field has changed");
    }

    @Test
    void matchesElementsByTheirNaturalKey() {
        assertThat(lines("{'c': [{'name': 'a', 'image': 'x'}, {'name': 'b'}]}", "{'c': [{'name': 'new'}, {'name': 'a', 'image': 'y'}]}"))
                .containsExactly("c[name=a].image: x → y", "c[name=b]: {\"name\":\"b\"} → (none)",
                        "c[name=new]: (none) → {\"name\":\"new\"}");
        assertThat(lines("[{'name': 'v', 'mountPath': '/a'}, {'name': 'v', 'mountPath': '/b'}]", "[{'name': 'w', 'mountPath': '/b'}]"))
                .contains("[mountPath=/b].name: v → w");
        assertThat(lines("[{'type': 'A'}, {'type': 'B'}]", "[{'type': 'B'}, {'type': 'A'}]"))
                .containsExactly("(value) (order): [\"type=A\",\"type=B\"] → [\"type=B\",\"type=A\"]");
    }

    @Test
    void anInsertionDoesNotShiftAListWithoutKeys() {
        assertThat(lines("{'args': ['a', 'c', 'd']}", "{'args': ['a', 'b', 'c', 'd']}")).containsExactly("args[1]: (none) → b");
    }

    @Test
    void comparesAFileLineByLine() {
        assertThat(lines("{'f': 'a\\ngone\\nb {\\n}\\nc\\nx\\n'}", "{'f': 'a\\nb {\\n}\\nd {\\n}\\nc\\ny\\n'}")).containsExactly("f:",
                "line 2: gone → (none)", "line 4: (none) → \"d {\"", "line 5: (none) → \"}\"", "line 7: x → y");
    }

    @Test
    void anAlignmentVisitsEveryElementOnceAndInOrder() {
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            List<Integer> before = random.ints(random.nextInt(8), 0, 4).boxed().toList();
            List<Integer> after = random.ints(random.nextInt(8), 0, 4).boxed().toList();
            List<Integer> earlier = new ArrayList<>();
            List<Integer> later = new ArrayList<>();
            Alignment.pair(before, after, (i, j) -> {
                earlier.addAll(i == Alignment.NONE ? List.of() : List.of(before.get(i)));
                later.addAll(j == Alignment.NONE ? List.of() : List.of(after.get(j)));
            });
            assertThat(List.of(earlier, later)).containsExactly(before, after);
        }
    }

    @Test
    void showsOnlyTheChangedPartOfALongText() {
        String text = "{'f': '" + "a".repeat(200) + "%s" + "z".repeat(200) + "'}";
        String excerpt = "…\"" + "a".repeat(30) + "%s" + "z".repeat(30) + "\"…";
        assertThat(lines(text.replace("%s", "1"), text.replace("%s", "22")))
                .containsExactly("f: " + excerpt.replace("%s", "1") + " → " + excerpt.replace("%s", "22"));
    }

    @Test
    void escapesControlCharactersInNamesKeysAndValues() {
        String evil = "\\u001b[2J\\u009b\\u202e\\n";
        String after = object("{'" + evil + "': [{'name': '" + evil + "'}]}", entry(evil, "Update", 1, "{'f:spec': {}}"));
        assertThat(text(change(object("{}"), after), false)).contains("manager ").hasLineCount(2)
                .doesNotContain("\u001b", "\u009b", "\u202e");
    }

    @Test
    void endsAfterManyDifferences() {
        List<String> lines = lines("[" + "0,".repeat(20_000) + "0]", "[" + "1,".repeat(20_000) + "1]");
        assertThat(lines).hasSize(JsonDiff.DIFFERENCES_MAX + 1).last().asString().startsWith("… and more; ");
    }

    @Test
    void namesTheManagerWhoseEntryIsRenewedAndOwnsAChangedField() {
        String before = object("{'replicas': 2}", entry("helm", "Update", 1, REPLICAS));
        assertThat(manager(before, object("{'replicas': 5}", entry("helm", "Update", 2, REPLICAS)))).isEqualTo("helm");
        assertThat(manager(before, object("{'replicas': 5}", entry("edit", "Update", 1, REPLICAS)))).isEqualTo("edit");
        String keyed = "{'f:spec': {'f:c': {'k:{\\'name\\':\\'b\\'}': {'f:image': {}}}}}";
        String spec = "{'c': [{'name': 'a', 'image': 'A'}, {'name': 'b', 'image': 'B'}]}";
        assertThat(manager(object(spec), object(spec.replace("B", "x"), entry("set", "Update", 1, keyed)))).isEqualTo("set");
        assertThat(manager(object(spec), object(spec.replace("A", "x"), entry("set", "Update", 1, keyed)))).isNull();
    }

    @Test
    void namesNoManagerForADirectWriteARevertOrTwoCandidates() {
        String helm = entry("helm", "Update", 5, REPLICAS);
        String before = object("{'replicas': 2}", helm);
        assertThat(manager(before, object("{'replicas': 5}", helm))).isNull();
        assertThat(manager(before, object("{'replicas': 5}", entry("helm", "Update", 4, REPLICAS)))).isNull();
        assertThat(manager(before, object("{'replicas': 5}", entry("a", "Apply", 6, REPLICAS), entry("b", "Apply", 6, REPLICAS)))).isNull();
    }

    @Test
    void namesNoManagerWhoseOlderEntryHasComeBack() {
        assertThat(ChangeDiff.of(new KeyChange(KEY, stored("Deployment"), 9, 3, null, stored("Deployment-scaled")), null, null, false)
                .manager()).isNull();
        assertThat(manager(object("{'replicas': 5}", entry("edit", "Update", 9, REPLICAS)),
                object("{'replicas': 2}", entry("helm", "Update", 5, REPLICAS)))).isNull();
    }

    @Test
    void anEntryWithoutATimeExplainsOnlyANewGeneration() {
        String scale = "{'manager': 'kubectl', 'subresource': 'scale', 'fieldsV1': " + REPLICAS + "}";
        String before = object("{'replicas': 2}", scale).replace("'managedFields'", "'generation': 1, 'managedFields'");
        String after = before.replace("'replicas': 2", "'replicas': 5");
        assertThat(manager(before, after)).isNull();
        assertThat(manager(before, after.replace("'generation': 1", "'generation': 2"))).isEqualTo("kubectl");
    }

    @Test
    void anUnchangedEntryExplainsOnlyAWriteOfItsOwnSecond() {
        String helm = entry("helm", "Update", 5, REPLICAS);
        KeyChange change = change(object("{'replicas': 2}", helm), object("{'replicas': 5}", helm));
        assertThat(ChangeDiff.of(change, null, Instant.ofEpochMilli(5_900), false).manager()).isEqualTo("helm");
        assertThat(ChangeDiff.of(change, null, Instant.ofEpochMilli(9_000), false).manager()).isNull();
    }

    @Test
    void onlyAnApplyExplainsARemoval() {
        String other = "{'f:metadata': {}}";
        assertThat(manager(object("{'replicas': 2}", entry("helm", "Apply", 1, REPLICAS)), object("{}", entry("helm", "Apply", 2, other))))
                .isEqualTo("helm");
        assertThat(manager(object("{'replicas': 2}", entry("helm", "Update", 1, REPLICAS)), object("{}"))).isNull();
    }

    @Test
    void masksTheDataAndAnnotationsOfASecretUnlessAsked() {
        KeyChange change = change(secret("", ", 'data': {'a': 'hidden1'}"),
                secret(", 'annotations': {'copy': 'hidden2'}", ", 'data': {'a': 'hidden2', 'b': 'hidden3'}"));
        assertThat(text(change, false)).isEqualTo("""
                changed  revision 9
                  data.a: (masked) → (masked)
                  data.b: (none) → (masked)
                  metadata.annotations.copy: (none) → (masked)
                  metadata.labels.v: "26" → "42"
                """);
        assertThat(printed(out -> out.json(ChangeDiff.of(change, null, null, false)))).contains("\"isMasked\":true")
                .doesNotContain("hidden");
        assertThat(text(change, true)).contains("data.a: hidden1 → hidden2");
    }

    @Test
    void aSecretStaysMaskedIfItIsReplacedOrDamaged() {
        String secret = secret("", ", 'data': {'a': 'hidden'}");
        for (String other : List.of("text", "[]", "{}", "{'data': {'a': 'hidden2'}}", secret.substring(0, secret.length() - 1))) {
            assertThat(text(change(secret, other), false) + text(change(other, secret), false)).doesNotContain("hidden");
        }
        assertThat(text(change(null, "\0\0\0\0" + secret.substring(4)), false)).contains("(masked)").doesNotContain("hidden");
        Bytes truncated = Bytes.of(Arrays.copyOf(stored("Secret").array(), 300));
        assertThat(text(new KeyChange(KEY, stored("Secret"), 9, 2, null, truncated), false))
                .isEqualTo("changed  revision 9\n  cannot compare: the previous value is damaged protobuf\n");
    }

    @Test
    void textIsMaskedIfItsKeyOrAnyMarkSuggestsADamagedSecret() {
        String truncated = "{'apiVersion': 'v1', 'data': {'a': 'hidden";
        assertThat(lines(truncated, truncated + "2")).containsExactly("(value): (masked) → (masked)");
        assertThat(text(change(truncated, truncated + "2"), true)).contains("hidden2");
        assertThat(lines(null, "k9s\0\n\2v1\22\6Secret\22hidden")).containsExactly("(value): (none) → (masked)");
        for (String key : List.of("/registry/secrets/a/b", "/registry/other/a", "/custom/secrets/a/b")) {
            assertThat(text(new KeyChange(Bytes.utf8(key), value("{'data': {'a': 'hidden"), 9, 1, null, null), false)).contains("(masked)");
        }
        KeyChange withoutKind = new KeyChange(Bytes.utf8("/registry/secrets/a/b"), value("{'data': {'a': 'hidden'}}"), 9, 1, null, null);
        assertThat(text(withoutKind, false)).contains("data.a: (none) → (masked)");
    }

    @Test
    void textThatOnlyResemblesJsonIsComparedAsText() {
        assertThat(lines("{{ .A }} x", "{{ .A }} y")).containsExactly("(value): \"{{ .A }} x\" → \"{{ .A }} y\"");
        assertThat(lines("\u001b[1ma", "b")).containsExactly("(value): \"\\u001B[1ma\" → b");
        assertThat(lines("{\n'a': 1,\n'b': 2\n}", "{\n'a': 1\n'b': 2\n}")).containsExactly("(value):",
                "line 2: \"\\\"a\\\": 1,\" → \"\\\"a\\\": 1\"");
    }

    @Test
    void aCopyOfTheObjectIsShownOnlyIfNothingElseHasChanged() {
        String applied = "{'apiVersion': 'v1', 'kind': 'A', 'spec': 'SPEC', "
                + "'metadata': {'annotations': {'kubectl.kubernetes.io/last-applied-configuration': 'COPY'}}}";
        assertThat(lines(applied, applied.replace("SPEC", "new").replace("COPY", "new"))).containsExactly("spec: SPEC → new");
        assertThat(lines(applied, applied.replace("COPY", "new")))
                .containsExactly("metadata.annotations[\"kubectl.kubernetes.io/last-applied-configuration\"]: COPY → new");
    }

    @Test
    void showsEachOfTwoDistantChangesInALongLine() {
        String text = IntStream.range(100, 400).mapToObj(i -> "option" + i + "=on").collect(Collectors.joining(","));
        assertThat(lines(text, text.replace("105=on", "105=off").replace("395=on", "395=off"))).hasSize(2)
                .allSatisfy(line -> assertThat(line).hasSizeLessThan(160).containsPattern("(105|395)=on.* → .*\\1=off"));
    }
}
