package dev.raftd.it.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.RangeResponse;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions, imports and scripts as people and other programs write them, and what they change in a real store.
@Tag("gate")
class InputFilesIT {
    private static final Map<String, String> SEED = Map.of("plain", "v", "seed", "a\nb");

    private static RealCluster cluster;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        cluster = RealCluster.steady(dir, 1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void reset() {
        assertThat(ctl().run("del", "--from-key", "").status()).isZero();
        assertThat(ctl().input("\nput plain v\nput seed \"a\\nb\"\n").run("txn").status()).isZero();
    }

    private static Ctl ctl() {
        return Ctl.at(cluster.members().getFirst().clientUrl).patient();
    }

    /// The keys that differ from the seed.
    private static Map<String, String> changes() throws IOException {
        Map<String, String> store = new TreeMap<>();
        Member.JSON.readValue(ctl().run("get", "--prefix", "-o", "json").out(), RangeResponse.class).kvs()
                .forEach(kv -> store.put(kv.key().toString(), kv.value().toString()));
        assertThat(store).containsKeys("plain", "seed");
        SEED.forEach(store::remove);
        return store;
    }

    private static byte[] sample(String name) throws IOException {
        try (InputStream in = InputFilesIT.class.getResourceAsStream("/inputs/" + name)) {
            return in.readAllBytes();
        }
    }

    private static void assertRefused(Run run, String reason) throws IOException {
        assertThat(run.err()).contains(reason);
        assertThat(run.status()).isEqualTo(ExitCode.USAGE);
        assertThat(changes()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            txn/json-value.txt      | k     | {"a":1}
            txn/escape-cond.txt     | k     | yes
            txn/bom.txt             | k     | v
            txn/hash-value.txt      | k     | #ff0000
            txn/prev-kv.txt         | plain | w
            import/bom.jsonl        | k     | v
            import/etcdctl-get.json | k     | v
            import/array.jsonl      | k     | v
            import/consul.jsonl     | k     | v
            shell/bom.txt           | k     | v
            shell/txn-in-script.txt | k     | v
            """)
    void sampleHasTheSameEffectInEveryEncoding(String name, String key, String value) throws IOException {
        String command = name.substring(0, name.indexOf('/'));
        assertThat(ctl().input(sample(name)).run(command).status()).isZero();
        assertThat(changes()).isEqualTo(Map.of(key, value));

        String windowsText = "\ufeff" + new String(sample(name), UTF_8).replace("\ufeff", "").replace("\n", "\r\n");
        for (Charset encoding : List.of(UTF_8, UTF_16LE, UTF_16BE, UTF_32LE)) {
            reset();
            assertThat(ctl().input(windowsText.getBytes(encoding)).run(command).status()).isZero();
            assertThat(changes()).as("%s", encoding).isEqualTo(Map.of(key, value));
        }
    }

    @ParameterizedTest
    @CsvSource({"txn/single-quoted-create.txt, is ambiguous at", "shell/latin1.txt, line 1: 0xe9 is not valid UTF-8"})
    void ambiguousSampleIsRefused(String name, String reason) throws IOException {
        assertRefused(ctl().input(sample(name)).run(name.substring(0, name.indexOf('/'))), reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            txn    | ''                      | put k café
            txn    | '{"then":'              | [{"put":"k","value":"café"}]}
            shell  | put a 1                 | put k café
            import | {"key":"a","value":"1"} | {"key":"k","value":"café"}
            lab    | add-nodes 1             | propose 1 café
            """)
    void invalidBytesAreRefusedWithTheirLine(String command, String first, String second) throws IOException {
        assertRefused(ctl().input((first + "\n" + second + "\n").getBytes(ISO_8859_1)).run(command), "line 2: 0xe9");
    }

    @Test
    void valuesStayBytes() throws IOException {
        byte[] bytes = "\ufeffa\r\n".getBytes(UTF_16LE);
        ctl().input(bytes).run("put", "k", "-");
        ctl().input(bytes).run("put", "l");
        assertThat(changes()).isEqualTo(Map.of("k", Bytes.of(bytes).toString(), "l", Bytes.of(bytes).toString()));
    }

    @Test
    void jsonTransactionMayBeUtf16() throws IOException {
        ctl().input("\ufeff{\"then\":[{\"put\":\"k\",\"value\":\"é\"}]}".getBytes(UTF_16LE)).run("txn");
        assertThat(changes()).isEqualTo(Map.of("k", "é"));
    }

    @Test
    void scriptContinuesAfterTheBodyOfATransaction() throws IOException {
        Run run = ctl().input("put a 1\ntxn -i\nvalue(\"a\") = \"2\"\n\nput b then\n\nput c else\n\nput d 'x y'\n").run("shell");
        assertThat(run.status()).isEqualTo(ExitCode.COMPARE_FAILED);
        assertThat(changes()).isEqualTo(Map.of("a", "1", "c", "else", "d", "x y"));
    }

    @Test
    void transactionWithItsOwnInputHasNoBody() throws IOException {
        ctl().input("txn '{\"then\":[{\"put\":\"a\",\"value\":\"1\"}]}'\nput b 2\ntxn --file /none\nput c 3\n").run("shell");
        assertThat(changes()).isEqualTo(Map.of("a", "1", "b", "2", "c", "3"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"txn\ncreate('k') = 0", "txn --zork", "txn <<EOF", "txn < file", "-w fields txn", "TXN", "txn\n\nput k a b"})
    void bodyOfARejectedTransactionDoesNotRunAsCommands(String start) throws IOException {
        assertRefused(ctl().input(start + "\n\nput k v\n\nput k otherwise\n\n").run("shell"), "the script stops here");
    }

    @Test
    void errorInABodyNamesTheLineOfTheScript() throws IOException {
        assertRefused(ctl().input("# first\r\ntxn\r\n\r\nput k\r\n").run("shell"), "line 4: 'put k' has no value");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [{"key":"k","value":"dg=="},{"key":"e","value":""}]                                               | dg==
            [{"key":"e","flags":0,"value":""},{"key":"k","flags":0,"value":"dg=="}]                           | v
            {"flags":0,"key":"e","value":null} {"flags":0,"key":"k","value":"/w=="}                           | base64:/w==
            [{"LockIndex":0,"Key":"e","Flags":0,"Value":null},{"LockIndex":0,"Key":"k","Flags":0,"Value":"dg=="}] | v
            {"header":{"revision":3},"kvs":[{"key":"ZQ=="},{"key":"aw==","value":"dg=="}],"count":2}          | v
            {"kvs":[{"key":"ZQ==","mod_revision":"2"},{"key":"aw==","mod_revision":"3","value":"dg=="}]}      | v
            [{"key":"ZQ==","mod_revision":2},{"key":"aw==","mod_revision":3,"value":"dg=="}]                  | v
            """)
    void fieldNamesDecideWhetherAValueIsBase64(String export, String value) throws IOException {
        assertThat(ctl().input(export.replace(",", ",\n")).run("import").err()).isEmpty();
        assertThat(changes()).isEqualTo(Map.of("e", "", "k", value));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [{"Key":"k","Value":"dg=="}]                                  | may be text or base64
            [{"key":"k","flags":0,"value":"hello1"}]                      | is not base64
            [{"key":"k","flags":0}]                                       | lacks
            {"header":{"revision":3},"kvs":[{"key":"cGxhaW4="}]}          | --keys-only
            {"header":{"revision":3},"count":2}                           | without "kvs"
            {"kvs":[{"key":"abcd","value":"abcd","modRevision":2}]}       | is not from
            [{"key":"k","value":"v"}                                      | Unexpected end-of-input
            [{"key":"k","value":"v"},]                                    | (Unexpected character ']')
            [{"key":"k","value":"v"},"l"]                                 | is not of the form
            {"key":"k","value":1}                                         | is not of the form
            {"key":"k","value":"v","encoding":"base64"}                   | is not of the form
            {"key":"k","value":"v","value":"w"}                           | Duplicate field
            """)
    void ambiguousOrDamagedExportIsRefused(String export, String reason) throws IOException {
        assertRefused(ctl().input(export).run("import"), reason);
    }

    @Test
    void importAcceptsEmptyExportsAndEmptyValues() throws IOException {
        assertThat(ctl().input("[] {\"header\":{\"revision\":3}}").run("import").out()).startsWith("wrote 0 keys");
        ctl().input("{\"header\":{\"revision\":3},\"kvs\":[{\"key\":\"aw==\"}]}").run("import", "--empty-values");
        assertThat(changes()).isEqualTo(Map.of("k", ""));
    }

    @Test
    void importAcceptsAValueAsLargeAsEtcdDoes() throws IOException {
        String value = "x".repeat(1_500_000);
        assertThat(ctl().input("{\"key\":\"k\",\"value\":\"" + value + "\"}").run("import").err()).isEmpty();
        assertThat(changes().get("k")).hasSize(value.length());
    }

    /// JSON needs six bytes for each of these.
    @Test
    void importAcceptsALargeValueOfControlCharacters() throws IOException {
        assertThat(ctl().input("{\"key\":\"k\",\"value\":\"" + "\\u0001".repeat(1_500_000) + "\"}").run("import").err()).isEmpty();
        assertThat(changes().get("k")).hasSize(1_500_000);
    }

    @Test
    void importNamesWhatItCannotKeep() {
        Ctl leased = ctl().input("""
                {"header":{"revision":3},"kvs":[{"key":"aw==","value":"dg==","lease":7}],"more":true}
                """);
        Run skipped = leased.run("import");
        Run detached = leased.run("import", "--detach-ended-leases");
        Run flags = ctl().input("[{\"key\":\"l\",\"flags\":42,\"value\":\"dg==\"}]").run("import");

        assertThat(skipped.err()).contains("incomplete: 1 keys, such as k,", "--limit");
        assertThat(flags.err()).contains("without Consul's flags");
        assertThat(List.of(skipped, detached, flags)).extracting(Run::status).containsExactly(8, 0, 8);
        assertThat(List.of(detached, flags)).allMatch(run -> run.out().startsWith("wrote 1 keys"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 200_000})
    void importTakesNoKeyFromAnotherLease(int size) {
        String lease = ctl().run("lease", "grant", "600").out().split(" ", -1)[1];
        ctl().run("put", "held", "me", "--lease", lease);
        ctl().run("put", "renamed", "old", "--lease", lease);
        ctl().run("put", "free", "old");
        String line = "{\"key\":\"%s\",\"value\":\"" + "x".repeat(size) + "\",\"lease\":\"%s\",\"ttlSeconds\":600}\n";

        Run run = ctl().input(line.formatted("held", "77") + line.formatted("renamed", lease) + line.formatted("free", "77")).run("import");

        assertThat(run.status()).isEqualTo(8);
        assertThat(run.out()).startsWith("wrote 2 keys");
        assertThat(run.err()).contains("1 keys, such as held,");
        assertThat(ctl().run("get", "held").out()).isEqualTo("me\n");
    }

    @Test
    void importNoticesExistingKeysAfterManyNewOnes() {
        ctl().run("put", "k150", "me", "--lease", ctl().run("lease", "grant", "600").out().split(" ", -1)[1]);
        ctl().run("put", "k250", "v");
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 350; i++) {
            lines.append("{\"key\":\"k").append(i).append("\",\"value\":\"v\",\"lease\":\"0\"}\n");
        }

        Run run = ctl().input(lines.toString()).run("import");

        assertThat(run.status()).isEqualTo(8);
        assertThat(run.out()).startsWith("wrote 348 keys, 1 were unchanged");
        assertThat(ctl().run("get", "k150").out()).isEqualTo("me\n");
        assertThat(ctl().run("export", "k").out()).hasLineCount(350);
    }

    @Test
    void rangeLargerThanOneResponseIsReadInPages() {
        String value = "x".repeat(1 << 20);
        for (int i = 10; i < 60; i++) {
            assertThat(ctl().run("put", "big" + i, value).status()).isZero();
        }
        assertThat(ctl().run("get", "big", "bih").out().lines().map(line -> line.substring(0, 5))).hasSize(50)
                .doesNotHaveDuplicates();
    }
}
