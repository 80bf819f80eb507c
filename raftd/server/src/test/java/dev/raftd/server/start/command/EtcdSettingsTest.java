package dev.raftd.server.start.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.MemberConfig;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Spellings of flags, variables and files. Where etcd 3.5.30 accepts one, the expected value is the one that it logs at its start.
final class EtcdSettingsTest {
    private final Path file;

    EtcdSettingsTest(@TempDir Path dir) {
        file = dir.resolve("etcd.yml");
    }

    private static MemberConfig config(Map<String, String> environment, String... args) throws Exception {
        EtcdCommand command = new EtcdCommand(environment);
        new CommandLine(command).parseArgs(args);
        return command.config();
    }

    private static MemberConfig flags(String... args) throws Exception {
        return config(Map.of(), args);
    }

    private MemberConfig yaml(byte[] content) throws Exception {
        return flags("--config-file", Files.write(file, content).toString());
    }

    private MemberConfig yaml(String text) throws Exception {
        return yaml(text.getBytes(StandardCharsets.UTF_8));
    }

    private MemberConfig sample(String name) throws Exception {
        try (InputStream in = Objects.requireNonNull(EtcdSettingsTest.class.getResourceAsStream("yaml/" + name + ".yml"))) {
            return yaml(in.readAllBytes());
        }
    }

    @Test
    void ordinaryFilesGiveTheNameAndDirectoryThatEtcdChooses() throws Exception {
        Map<String, String> directories = Map.of("null-data-dir", "a.etcd", "tab-comment", "data", "anchor-name", "a", "bom", "a.etcd",
                "bool-False-tls", "a.etcd", "folded", "a.etcd", "json", "a.etcd", "comma-space", "a.etcd", "float-number", "a.etcd");
        for (Map.Entry<String, String> expected : directories.entrySet()) {
            MemberConfig config = sample(expected.getKey());
            assertThat(config.name()).as(expected.getKey()).isEqualTo("a");
            assertThat(config.storage().dataDir()).as(expected.getKey()).isEqualTo(Path.of(expected.getValue()).toAbsolutePath());
            assertThat(config.cluster().peers().values()).containsExactly(new Address("127.0.0.1", 23_511));
        }
        assertThat(sample("comma-space").listeners().clients().stream().skip(1)).containsExactly(new Address("127.0.0.1", 23_512));
    }

    @Test
    void namesInAFileAreReadAsInEtcd() throws Exception {
        for (String text : List.of("Name: b", "name: c\nname: b", "name: b\n---\nname: c", "name: b\n---\n[",
                "%YAML 1.1\n---\nname: b\n...",
                "x: &x\n  name: b\n<<: *x", "name: c\n<<: [{name: b}, {name: d}]", "name: b\nx:\n  name: c", "name: !!binary Yg==",
                "name: !foo b", "name:\tb", "name: 'b'\t# comment", "{\n\t\"name\":\t\"b\"\n}", "name: \"\\x62\"",
                "name: b\r\nwal-dir:\r\n",
                "name: b\nconfig-file: other\nversion: 3\nhelp: true\n5: 5", "name: b\nclient-transport-security:\n  name: c",
                "name: b\ncert-file: ignored.crt", "name: b\nlog-package-levels: [\n\tA,\n\tB\n]", "name: b\nproxy: off\ndiscovery: ''",
                "name: b\npeer-transport-security: {auto-tls: NO, cert-file: ~}", "name: b\ndiscovery-config:\n  endpoints: []")) {
            assertThat(yaml(text).name()).as(text).isEqualTo("b");
        }
        for (String name : List.of("12:30", "2001-01-01", "007", "1.50", "no", "a[b", "a#b")) {
            assertThat(yaml("name: " + name).name()).isEqualTo(name);
        }
        assertThat(yaml("name: 'null'").name()).isEqualTo("null");
        assertThat(yaml("\uFEFFname: bü\r\n".getBytes(StandardCharsets.UTF_16LE)).name()).isEqualTo("bü");
    }

    @Test
    void emptySettingsInAFileKeepTheirDefaults() throws Exception {
        for (String text : List.of("", "# nothing", "---", "{}", "name: ~\ndata-dir: Null\nsnapshot-count:\nclient-transport-security:",
                "data-dir: ''\ninitial-cluster-state: ''\nauto-compaction-mode: ''\nlisten-client-urls: ''\nlog-outputs: []")) {
            assertThat(yaml(text)).as(text).isEqualTo(flags());
        }
        assertThat(yaml("initial-cluster-token: ''").cluster().token()).isEmpty();
    }

    @Test
    void numbersAndBooleansInAFileAreThoseOfYaml() throws Exception {
        for (String number : List.of("1000", "1_000", "+1e3", "1.0e+03", "1000.0", "0x3E8", "01750", "0o1750", "1_000_", "'1000'")) {
            assertThat(yaml("snapshot-count: " + number).storage().snapshotEntries()).as(number).isEqualTo(1_000);
        }
        assertThat(yaml("snapshot-count: 09").storage().snapshotEntries()).isEqualTo(9);
        for (String no : List.of("N", "no", "OFF", "False")) {
            assertThat(yaml("strict-reconfig-check: " + no).limits().services().strictReconfig()).as(no).isFalse();
        }
        assertThat(yaml("unsafe-no-fsync: Yes").storage().fsync()).isFalse();
        assertThat(yaml("experimental-watch-progress-notify-interval: 5e+09").limits().services().progressInterval()).hasSeconds(5);
        assertThat(yaml("experimental-snapshot-catch-up-entries: 7").storage().tuning().retainEntries()).isEqualTo(7);
    }

    @Test
    void aBadFileIsRejectedWithTheLine() {
        Map<String, String> errors = Map.of("name: a\ncipher-suites: [\n  A,\n", "line 4", "\nsnapshot-count: 1.5",
                "line 2: snapshot-count",
                "name: [a]", "line 1: name needs a single value", "ETCD_NAME=a", "line 1 is not a setting", "name: a\nx:\n\ty: 1", "line 3",
                "\nforce-new-cluster: maybe", "line 2: force-new-cluster: 'maybe'", "&a {<<: *a}", "line 1", "name: \u0001", "U+0001",
                "client-transport-security:\n  auto-tls: perhaps", "line 2: auto-tls: 'perhaps'",
                "discovery-config:\n  endpoints: [h]", "does not support discovery");
        errors.forEach((text, error) -> assertThatThrownBy(() -> yaml(text)).as(text).hasMessageContainingAll("--config-file", error));
        assertThatThrownBy(() -> yaml("\nname: bü".getBytes(StandardCharsets.ISO_8859_1))).hasMessageContaining("line 2");
    }

    @Test
    void emptyVariablesAreUnset() throws Exception {
        CommandLine line = new CommandLine(new EtcdCommand(Map.of()));
        Map<String, String> environment = new HashMap<>(Map.of("ETCD_MAX_WALS", "", "ETCD_CERT_FILE", ""));
        line.getCommandSpec().options().forEach(option -> environment
                .put("ETCD_" + option.longestName().substring(2).replace('-', '_').toUpperCase(Locale.ROOT), ""));
        assertThat(config(environment)).isEqualTo(flags());
        assertThat(EtcdCommandTest.warnings(environment)).isEmpty();
    }

    @Test
    void variablesAreReadLikeFlags() throws Exception {
        Map<String, String> environment = Map.of("ETCD_SNAPSHOT_COUNT", "0x10", "ETCD_UNSAFE_NO_FSYNC", "1", "ETCD_AUTO_TLS", "0",
                "ETCD_CLIENT_CERT_AUTH", "False", "ETCD_NAME", "${user.home}", "ETCD_VERSION", "3.5.30");
        assertThat(config(environment)).isEqualTo(flags("--snapshot-count=16", "--unsafe-no-fsync", "--name=${user.home}"));
        assertThat(EtcdCommandTest.warnings(environment)).containsExactly("ETCD_VERSION has no effect in raftd");
        assertThatThrownBy(() -> config(Map.of("ETCD_SNAPSHOT_COUNT", "many"))).hasMessageContaining("ETCD_SNAPSHOT_COUNT: 'many'");
    }

    @Test
    void numbersAndBooleansInFlagsAreThoseOfGo() throws Exception {
        for (String number : List.of("1_000", "0x3e8", "0X_3E8", "01750", "0o1750", "0b1111101000")) {
            assertThat(flags("--snapshot-count=" + number).storage().snapshotEntries()).as(number).isEqualTo(1_000);
        }
        assertThat(flags("--snapshot-count=18446744073709551615").storage().snapshotEntries()).isEqualTo(Long.MAX_VALUE);
        assertThat(flags("--max-txn-ops=4294967295").limits().requests().operationsMax()).isEqualTo(Integer.MAX_VALUE);
        assertThat(flags("--quota-backend-bytes=-1", "--experimental-snapshot-catchup-entries=0")).isEqualTo(flags());
        for (String bad : List.of("1e3", "09", "1__0", "_1", "0x", "1k", "", "18446744073709551616")) {
            assertThatThrownBy(() -> flags("--snapshot-count=" + bad)).hasMessageContaining("'" + bad + "' is not a whole number");
        }
        for (String no : List.of("0", "f", "F", "FALSE", "False")) {
            assertThat(flags("--strict-reconfig-check=" + no, "--auto-tls=" + no).limits().services().strictReconfig()).isFalse();
        }
        for (String yes : List.of("1", "t", "T", "TRUE", "True")) {
            assertThat(flags("--unsafe-no-fsync=" + yes).storage().fsync()).isFalse();
            assertThat(flags("--auto-tls=" + yes).security().tls().client().isSelfSigned()).isTrue();
        }
        assertThatThrownBy(() -> flags("--force-new-cluster", "false")).hasMessageContaining("'false'");
        assertThatThrownBy(() -> flags("--force-new-cluster=")).hasMessageContaining("use true or false");
    }

    @Test
    void durationsAreThoseOfGo() throws Exception {
        Map<String, Duration> retentions = Map.of("+1", Duration.ofHours(1), "010", Duration.ofHours(10), ".5h", Duration.ofMinutes(30),
                "1.h", Duration.ofHours(1), "+1h0m0.000000000001s", Duration.ofHours(1), "500us", Duration.ofMillis(1), "0s",
                Duration.ZERO);
        for (Map.Entry<String, Duration> retention : retentions.entrySet()) {
            assertThat(flags("--auto-compaction-retention=" + retention.getKey()).storage().history().time()).as(retention.getKey())
                    .isEqualTo(retention.getValue());
        }
        assertThat(flags("--watch-progress-notify-interval=-1s")).isEqualTo(flags());
        for (String bad : List.of("-1", "-1h", "1.5", "1w", ".h", "1h ")) {
            assertThatThrownBy(() -> flags("--auto-compaction-retention=" + bad)).hasMessageContaining("'" + bad + "'");
        }
    }

    @Test
    void emptyAndObsoleteFlagsChangeNothing() throws Exception {
        assertThat(flags("--listen-client-urls=", "--advertise-client-urls=", "--listen-peer-urls=", "--initial-advertise-peer-urls=",
                "--listen-metrics-urls=", "--auto-compaction-mode=", "--log-level=", "--data-dir=", "--host-whitelist=", "--version=false",
                "-v", "--vv", "--snapshot=1", "--test.coverprofile=x", "--experimental-set-member-localaddr", "--debug", "--log-output",
                "stderr", "--feature-gates", "InitialCorruptCheck=true", "--cert-file=a", "--cert-file=", "--")).isEqualTo(flags());
        assertThat(flags("--name", "--data-dir").name()).isEqualTo("--data-dir");
        assertThat(flags("--initial-cluster-token=--id").cluster().token()).isEqualTo("--id");
        assertThat(flags("--initial-cluster-token=").cluster().token()).isEmpty();
    }

    @Test
    void urlsAreEqualIfTheyNameTheSameAddress() throws Exception {
        for (List<String> same : List.of(List.of("http://localhost:2380", "http://127.0.0.1:2380"),
                List.of("HTTP://LOCALHOST:02380", "http://localhost:2380"),
                List.of("http://[::1]:2380", "http://[0:0:0:0:0:0:0:1]:2380"))) {
            assertThat(flags("--name=a", "--initial-cluster=a=" + same.getFirst(), "--initial-advertise-peer-urls=" + same.getLast())
                    .cluster().peers()).as(same.toString()).hasSize(1);
        }
        for (String other : List.of("http://127.0.0.2:2380", "http://localhost:2381")) {
            assertThatThrownBy(
                    () -> flags("--name=a", "--initial-cluster=a=http://localhost:2380", "--initial-advertise-peer-urls=" + other))
                    .hasMessageContaining("differs from");
        }
    }

    @Test
    void listsMayHaveSpacesAndRepeatedItems() throws Exception {
        assertThat(flags("--name=a", "--initial-cluster=a= http://127.0.0.1:1 , b=http://127.0.0.1:2,",
                "--listen-peer-urls=http://127.0.0.1:1, http://127.0.0.1:1",
                "--initial-advertise-peer-urls=http://127.0.0.1:1,http://127.0.0.1:1"))
                .isEqualTo(flags("--name=a", "--initial-cluster=a=http://127.0.0.1:1,b=http://127.0.0.1:2",
                        "--listen-peer-urls=http://127.0.0.1:1", "--initial-advertise-peer-urls=http://127.0.0.1:1"));
        assertThat(flags("--name=a", "--initial-cluster=default=http://localhost:2380")).isEqualTo(flags("--name=a"));
        assertThat(flags("--advertise-client-urls=http://1a.2b_c.3:1").listeners().advertised().getFirst().host()).isEqualTo("1a.2b_c.3");
        assertThat(flags("--listen-client-urls=unix:socket").listeners().clients().getFirst().url()).isEqualTo("unix://socket");
    }
}
