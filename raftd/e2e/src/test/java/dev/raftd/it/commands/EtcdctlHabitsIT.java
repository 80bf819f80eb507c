package dev.raftd.it.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.TestPorts;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Gives the same input to etcdctl with etcd and to raftctl with raftd. Both stores see the same writes, so even the revisions agree.
@Tag("gate")
class EtcdctlHabitsIT {
    private static final String SEED = "\nput a 3\nput b 1\nput b/1 2\nput c \"x\\ny\"\nput k old\n\n\n";

    private static final List<Member> SERVERS = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        for (String program : List.of("etcd", "etcdctl")) {
            assumeTrue(Stream.of(System.getenv("PATH").split(":", -1)).anyMatch(d -> Files.isExecutable(Path.of(d, program))),
                    program + " is not installed");
        }
        start(dir, "etcd", List.of("etcd"));
        start(dir, "raftd", Dist.command("raftd", "etcd"));
        for (Member server : SERVERS) {
            RealCluster.await("a server", () -> etcdctl(server, "", "endpoint", "health").status() == 0, server::output);
        }
    }

    private static void start(Path dir, String name, List<String> program) throws IOException {
        String client = TestPorts.reserveUrl();
        String peer = TestPorts.reserveUrl();
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("--name", "a", "--data-dir", dir.resolve(name).toString(), "--listen-client-urls", client,
                "--advertise-client-urls", client, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster",
                "a=" + peer));
        SERVERS.add(new Member(1, client, dir.resolve(name + ".log"), command, Map.of()));
        SERVERS.getLast().start();
    }

    @AfterAll
    static void stop() {
        SERVERS.forEach(Member::close);
    }

    private static Dist.Result etcdctl(Member server, String input, String... words) throws IOException, InterruptedException {
        return Dist.run(input,
                Stream.concat(Stream.of("etcdctl", "--dial-timeout=60s", "--command-timeout=60s", "--endpoints", server.clientUrl),
                        Stream.of(words)).toList());
    }

    private static Run raftctl(String input, String... words) {
        return Ctl.at(SERVERS.getLast().clientUrl).patient().input(input).run(words);
    }

    /// Parses JSON without the fields that identify the server.
    private static JsonNode comparable(String json) throws IOException {
        return Member.JSON
                .readTree(json.replaceAll(",\"leader_id\":[^,}]+", "").replaceAll("\"(cluster_id|member_id|raft_term)\":\\d+", "\"$1\":0"));
    }

    private static void assertSameJson(String input, String... words) throws Exception {
        String[] line = Stream.concat(Stream.of("-w", "json"), Stream.of(words)).toArray(String[]::new);
        Dist.Result expected = etcdctl(SERVERS.getFirst(), input, line);
        Run actual = raftctl(input, line);
        assertThat(expected.status()).as(expected.err()).isZero();
        assertThat(actual.err()).isEmpty();
        assertThat(comparable(actual.out())).isEqualTo(comparable(expected.out()));
    }

    static Stream<String> operations() {
        return """
                put k {"a":1}
                put k #ff0000
                put k 'a "b" \\n c'
                put k ''
                put "k l" ""
                put k it's
                put k a\\nb
                put k `a`
                put k $HOME;*
                put\tk \t café\u00a0😀\u00a0
                put "\\xff\\000" "\\a\\b\\f\\n\\r\\t\\v\\\\\\"\\x41\\101\\u00e9\\xfe\\U0001F600"
                put k v # don't
                put k -
                put k -- -1
                put -- k --prefix
                put --lease 0 k v --prev-kv
                put new v --prev-kv=T --lease=0
                put k --ignore-value
                put k v --ignore-lease --prev-kv=false
                get a c
                get c a
                get k ""
                get "" --prefix --keys-only
                get b --from-key --limit 0x2
                get b --prefix --count-only
                get a z --sort-by=value --order DESCEND
                get a z --sort-by MODIFY --consistency s --print-value-only
                get a --rev=-1
                del b --prefix
                del a c --range --prev-kv
                del c --from-key
                del "" --prefix
                """.lines().map(line -> "\n" + line + "\n\n\n");
    }

    static Stream<String> conditions() {
        return """
                value("c") = "x\\ny"
                val("c") != "x\\\\ny"
                value(`a`) < `4`
                  ver( "a")   >   "+0"
                version("a) = (") = "0"
                c("none") = "0"
                create("\\x61") = "0"
                m("a") > "-1"
                mod("a") < "2"
                """.lines().map(line -> line + "\n \nput k then\n\t\nput k else\n\n");
    }

    /// Runs each transaction twice, because raftctl uses another API without `-w json`.
    @ParameterizedTest
    @MethodSource({"operations", "conditions"})
    void transactionMeansTheSame(String transaction) throws Exception {
        assertSameJson(SEED, "txn");
        Dist.Result expected = etcdctl(SERVERS.getFirst(), transaction, "txn", "--hex");
        assertThat(raftctl(transaction, "txn").status()).isEqualTo(expected.out().contains("FAILURE") ? ExitCode.COMPARE_FAILED : 0);
        assertSameJson("", "get", "", "--prefix");
        assertSameJson(transaction, "txn");
    }

    @ParameterizedTest
    @ValueSource(strings = {"get a", "get none", "get a c", "get b --from-key --limit 2", "get b --prefix=true --limit 0 --rev 0",
            "get a z --order=DESCEND --keys-only", "get a z --sort-by VALUE --order ASCEND --limit 2 --consistency=s", "put k v --prev-kv",
            "put k",
            "put k --ignore-value", "del k", "del none", "del a c --range --prev-kv", "del c --from-key", "del b --prefix",
            "--dial-timeout 2s --command-timeout=1m30s get a", "lease list"})
    void commandPrintsTheSameJson(String line) throws Exception {
        assertSameJson(SEED, "txn");
        assertSameJson("piped\n", line.split(" "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"member list", "endpoint status", "endpoint status --cluster", "endpoint health"})
    void describesTheClusterLikeEtcdctl(String line) throws Exception {
        String[] words = (line + " -w json").split(" ");
        String varying = "\"(took|raftIndex|raftAppliedIndex|dbSize|dbSizeInUse)\":[^,}]+";
        String onlyInNewerEtcdctl = ",\"(storageVersion|dbSizeQuota|downgradeInfo)\":(\\{[^}]*}|[^,}]+)";
        assertThat(comparable(raftctl("", words).out().replaceAll(varying, "\"$1\":0").replaceAll(onlyInNewerEtcdctl, "")))
                .isEqualTo(comparable(etcdctl(SERVERS.getLast(), "", words).out().replaceAll(varying, "\"$1\":0")
                        .replaceAll(onlyInNewerEtcdctl, "")));
    }

    @Test
    void describesLeasesLikeEtcdctl() throws Exception {
        JsonNode granted = comparable(raftctl("", "lease", "grant", "600", "-w", "json").out());
        String id = Long.toHexString(granted.path("ID").asLong());
        String[] words = {"lease", "timetolive", id, "--keys", "-w", "json"};
        JsonNode actual = comparable(raftctl("", words).out().replaceAll("\"ttl\":\\d+", "\"ttl\":0"));
        JsonNode expected = comparable(etcdctl(SERVERS.getLast(), "", words).out().replaceAll("\"ttl\":\\d+", "\"ttl\":0"));
        raftctl("", "lease", "revoke", id);

        assertThat(granted.path("TTL").asLong()).isEqualTo(600);
        assertThat(actual).isEqualTo(expected);
    }

    @Test
    void printsRangesAndPreviousValuesAsText() throws Exception {
        assertSameJson(SEED, "txn");
        assertThat(raftctl("", "get", "a", "b/").out()).isEqualTo("a 3\nb 1\n");
        assertThat(raftctl("", "get", "a", "b/", "--count-only").out()).isEqualTo("2\n");
        assertThat(raftctl("", "get", "b", "--prefix", "--print-value-only").out()).isEqualTo("1\n2\n");
        assertThat(raftctl("", "get", "a", "b/", "-o", "json").out()).contains("\"kvs\":[{\"key\":\"a\",\"value\":\"3\"");

        String transaction = "\nput k new --prev-kv\ndel a --prev-kv\nget b --prefix --count-only\n\n\n";
        etcdctl(SERVERS.getFirst(), transaction, "txn");
        assertThat(raftctl(transaction, "txn").out()).endsWith("\nwas old\ndeleted 1\na was 3\n2\n");
    }

    @Test
    void errorsOfEtcdsApiHaveRaftctlsExitStatuses() {
        assertThat(raftctl("", "put", "none", "--ignore-value").status()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(raftctl("", "del", "none", "--prev-kv").status()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(raftctl("", "put", "k", "v", "--lease", "5", "-w", "json").err()).contains("lease_not_found", "not-applied");
        assertThat(raftctl("", "get", "a", "b", "--rev", "999999").err()).startsWith("raftctl: revision_in_future: ");
    }

    @Test
    void importsWhatEtcdctlExports() throws Exception {
        assertSameJson("\nput \"x\\xff\" \"\\x00\\xfe\"\nput x ''\nput xé dg==\n\n\n", "txn");
        String export = etcdctl(SERVERS.getFirst(), "", "get", "x", "--prefix", "-w", "json").out();
        assertThat(raftctl(export, "import").out()).startsWith("wrote 0 keys, 3 were unchanged");
    }

    @Test
    void listsAndDisarmsAlarmsButKeepsAFence() throws Exception {
        for (Member server : SERVERS) {
            server.post("/v3/maintenance/alarm", "{\"action\":\"ACTIVATE\",\"memberID\":\"7\",\"alarm\":\"NOSPACE\"}");
        }
        assertThat(raftctl("", "alarm", "list").out()).isEqualToIgnoringWhitespace(etcdctl(SERVERS.getFirst(), "", "alarm", "list").out());
        assertSameJson("", "alarm", "list");
        for (Member server : SERVERS) {
            Ctl ctl = Ctl.at(server.clientUrl).patient();
            assertThat(ctl.run("alarm", "disarm")).isEqualTo(new Run(0, "memberID:7 alarm:NOSPACE\n", ""));
            server.post("/v3/maintenance/alarm", "{\"action\":\"ACTIVATE\",\"memberID\":\"18446744073709551615\",\"alarm\":\"CORRUPT\"}");
            assertThat(ctl.run("alarm", "disarm").err()).contains("source_fenced", "nothing was cleared");
            assertThat(ctl.run("alarm", "disarm", "--force")).isEqualTo(new Run(0, "memberID:18446744073709551615 alarm:CORRUPT\n", ""));
            assertThat(etcdctl(server, "", "alarm", "list").out()).isEmpty();
        }
    }

    @Test
    void endpointStatusFailsIfAnEndpointIsDown() {
        String down = TestPorts.reserveUrl();
        Run run = Ctl.at(SERVERS.getLast().clientUrl, down).run("endpoint", "status");
        assertThat(run.status()).isEqualTo(1);
        assertThat(run.out()).contains("Leader");
        assertThat(run.err()).contains("no status from " + down);
        assertThat(raftctl("", "endpoint", "status", "--cluster").status()).isZero();
    }
}
