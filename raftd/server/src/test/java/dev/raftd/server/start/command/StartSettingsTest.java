package dev.raftd.server.start.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.TestPorts;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.MemberConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// The sources of the settings of `raftd start`, and what `raftd config check` reports about them.
final class StartSettingsTest {
    private static final String MEMBER = "id: 1\npeers: 1=http://127.0.0.1:2380\n";

    private final Path dir;
    private final Path file;
    private final Map<String, String> environment = new HashMap<>();

    StartSettingsTest(@TempDir Path dir) {
        this.dir = dir;
        file = dir.resolve("raftd.yml");
    }

    private record CheckResult(int status, String out, String err) {
        /// The value and the source in the table.
        String row(String name) {
            assertThat(status).as(err).isZero();
            return out.lines().filter(line -> line.startsWith(name + " ")).findFirst().orElseThrow().substring(name.length()).strip()
                    .replaceAll(" +", " ");
        }

        String error() {
            assertThat(status).as(out).isEqualTo(ExitStatus.USAGE);
            assertThat(err).hasLineCount(1);
            return err.strip().replace("raftd: usage: ", "").replace("; see 'raftd check --help'", "");
        }
    }

    private CheckResult check(String... args) {
        CommandLine check = new CommandLine(new ConfigCommand.CheckSettings(environment));
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = Main.commandLine(List.of(check)).setOut(new PrintWriter(out)).setErr(new PrintWriter(err))
                .execute(Stream.concat(Stream.of("check"), Stream.of(args)).toArray(String[]::new));
        return new CheckResult(status, out.toString(), err.toString().replace(file.toString(), "FILE"));
    }

    private CheckResult yaml(String text, String... args) throws IOException {
        environment.put("RAFTD_CONFIG_FILE", Files.writeString(file, text).toString());
        return check(args);
    }

    private MemberConfig config(String... args) throws UsageException {
        StartCommand command = new StartCommand(environment);
        new CommandLine(command).parseArgs(args);
        return command.config();
    }

    private MemberConfig config(byte[] content, String... args) throws IOException, UsageException {
        environment.put("RAFTD_CONFIG_FILE", Files.write(file, content).toString());
        return config(args);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void aFlagOverridesAVariableWhichOverridesTheFile() throws Exception {
        environment.putAll(Map.of("RAFTD_HEARTBEAT", "20ms", "RAFTD_ELECTION", "2s", "RAFTD_RETAIN", ""));
        CheckResult result = yaml(MEMBER + "heartbeat: 30ms\nelection: 3s\nretain: 7\n", "--heartbeat", "10ms");
        assertThat(result.row("heartbeat")).isEqualTo("10ms flag --heartbeat");
        assertThat(result.row("election")).isEqualTo("2s variable RAFTD_ELECTION");
        assertThat(result.row("retain")).isEqualTo("7 file " + file + ":5");
        assertThat(result.row("request-timeout")).isEqualTo("5s default");
        assertThat(result.row("listen-peer")).isEqualTo("http://127.0.0.1:2380 default");
        assertThat(result.row("cert-file")).isEqualTo("- default");
        MemberConfig config = config("--heartbeat", "10ms");
        assertThat(config.timing().heartbeat()).hasMillis(10);
        assertThat(config.timing().election()).hasSeconds(2);
        assertThat(config.storage().tuning().retainEntries()).isEqualTo(7);
    }

    @Test
    void aListReplacesThatOfALowerSource() throws Exception {
        byte[] content = utf8(MEMBER + "host-whitelist:\n  - a\n  - b\n");
        assertThat(config(content).listeners().hosts()).containsExactlyInAnyOrder("a", "b");
        environment.put("RAFTD_HOST_WHITELIST", "c, d");
        assertThat(config(content).listeners().hosts()).containsExactlyInAnyOrder("c", "d");
        assertThat(config(content, "--host-whitelist", "e", "--host-whitelist=f").listeners().hosts()).containsExactlyInAnyOrder("e", "f");
    }

    @Test
    void aFlagTurnsOffASwitchOfTheFile() throws IOException {
        String open = MEMBER + "listen-client: http://0.0.0.0:2379\ni-accept-plaintext: yes\n";
        assertThat(yaml(open).row("i-accept-plaintext")).startsWith("true file");
        assertThat(yaml(open, "--i-accept-plaintext=false").error())
                .startsWith("FILE:3: listen-client: http://0.0.0.0:2379 can be reached");
    }

    @Test
    void theFlagForTheFileOverridesItsVariable() throws Exception {
        Path other = Files.writeString(dir.resolve("other.yml"), "id: 2");
        assertThat(config(utf8(MEMBER), "--config-file", other.toString()).id()).isEqualTo(2);
    }

    @Test
    void allSpellingsOfAFileGiveTheSameConfiguration() throws Exception {
        MemberConfig expected = config("--id=1", "--peers=1=http://a:1,2=http://b:1", "--listen-peer=http://127.0.0.1:1", "--retain=1000");
        String rest = "id: 1\nlisten-peer: http://127.0.0.1:1\n";
        for (String text : List.of(rest + "retain: 1000\npeers: 1=http://a:1,2=http://b:1",
                rest + "retain: 1e3\npeers: [1=http://a:1, 2=http://b:1]", rest + "retain: 01000\npeers:\n- 1=http://a:1\n- 2=http://b:1",
                rest + "retain: '1_000'\npeers:\n  1: http://a:1\n  2: http://b:1\ncert-file: ''\nquota:\njoin: []",
                "---\n" + rest + "retain: |\n  1000\npeers: >\n  1=http://a:1,\n  2=http://b:1\n...\n",
                "{\"id\": 1, \"listen-peer\": [\"http://127.0.0.1:1\"],\t\"retain\": 1.0e+03, \"peers\": \"1=http://a:1,2=http://b:1\"}")) {
            String windows = "\uFEFF" + text.replace("\n", "\r\n");
            for (byte[] content : List.of(utf8(text), utf8(windows), windows.getBytes(StandardCharsets.UTF_16LE))) {
                assertThat(config(content)).as(text).isEqualTo(expected);
            }
        }
    }

    @Test
    void textStaysText() throws Exception {
        for (String token : List.of("no", "010", "1e3", "12:30", "--id", "-hV", "${user.home}", "@file")) {
            assertThat(config(utf8(MEMBER + "cluster-token: '" + token + "'")).cluster().token()).isEqualTo(token);
        }
        assertThat(config(utf8(MEMBER + "cluster-token: no")).cluster().token()).isEqualTo("no");
        assertThat(config(utf8(MEMBER + "cluster-token: 010")).cluster().token()).isEqualTo("010");
    }

    @Test
    void aFileWithoutSettingsChangesNothing() throws Exception {
        MemberConfig expected = config("--id=1");
        for (String text : List.of("", "\uFEFF", "# a comment\n\n", "---\n", "{}")) {
            assertThat(config(utf8(text), "--id=1")).as(text).isEqualTo(expected);
        }
    }

    @Test
    void anUnknownKeyIsReportedWithItsLineAndASuggestion() throws IOException {
        for (Map.Entry<String, String> key : Map.of("data_dir", "data-dir", "dataDir", "data-dir", "--quota", "quota", "listen-client-url",
                "listen-client-urls").entrySet()) {
            assertThat(yaml(MEMBER + key.getKey() + ": 1").error()).endsWith("did you mean '" + key.getValue() + "'?");
        }
        assertThat(yaml(MEMBER + "\n# comment\nheartbaet: 1s\ncolour:\n").error()).isEqualTo("FILE:5: unknown key 'heartbaet'; did you "
                + "mean 'heartbeat'?; FILE:6: unknown key 'colour'; remove it, or use the name of an option");
    }

    @Test
    void aBadFileIsReportedWithItsLine() throws IOException {
        Map<String, String> errors = new HashMap<>();
        errors.put("id: 2", "FILE:3: id is already set at FILE:1; remove one of them");
        errors.put("heartbeat: 100", "FILE:3: heartbeat: '100' is not a duration such as 100ms");
        errors.put("quota: 8GB", "FILE:3: quota: '8GB' is not a size such as");
        errors.put("retain: -1", "FILE:3: retain: '-1' must be 0 or more");
        errors.put("retain: 1.5", "FILE:3: retain: '1.5' is not a valid number");
        errors.put("max-connections: 3e9",
                "FILE:3: max-connections: '3e9' is not a valid number; use a whole number of at most 2147483647");
        errors.put("auto-tls: maybe", "FILE:3: auto-tls: 'maybe' is not a boolean; use true or false");
        errors.put("data-dir: [a, b]", "FILE:3: data-dir needs a single value");
        errors.put("name: a b", "FILE:3: name: 'a b' must have 1 to 253 characters");
        errors.put("quota: {size: 1GiB}", "FILE:3: quota needs a single value");
        errors.put("log-format: xml", "FILE:3: log-format: 'xml' is not text or console or json");
        errors.put("log-level: loud", "FILE:3: log-level: 'loud' is not debug");
        errors.put("listen-client: https://127.0.0.1:1", "FILE:3: listen-client: https://127.0.0.1:1 needs a certificate");
        errors.put("cert-file: none.crt\nkey-file: none.key", "FILE:3: cert-file: ");
        errors.put("config-file: other.yml", "FILE:3: config-file: a file cannot include another one");
        errors.put("help: true", "FILE:3: unknown key 'help'");
        errors.put("output: json", "FILE:3: unknown key 'output'");
        errors.put("---\nretain: 1", "FILE contains more than one YAML document");
        errors.put("join:\n\t- a", "FILE:4 is not valid YAML");
        for (Map.Entry<String, String> error : errors.entrySet()) {
            assertThat(yaml(MEMBER + error.getKey()).error()).startsWith(error.getValue());
        }
        assertThat(yaml("RAFTD_ID=1").error()).startsWith("FILE:1 is not a setting");
        Files.delete(file);
        assertThat(check().error()).startsWith("RAFTD_CONFIG_FILE: cannot read 'FILE': it does not exist");
        assertThat(check("--help").status()).isZero();
    }

    @Test
    void anErrorNamesTheSourceOfEachOptionInIt() throws IOException {
        environment.put("RAFTD_HEARTBEAT", "2s");
        assertThat(yaml(MEMBER + "election: 3s").error()).isEqualTo("FILE:3: election: '3s' must be at least twice --heartbeat; "
                + "ten times is recommended (--heartbeat is '2s' from RAFTD_HEARTBEAT)");
        environment.put("RAFTD_HEARTBEAT", "soon");
        assertThat(yaml(MEMBER).error()).startsWith("RAFTD_HEARTBEAT: 'soon' is not a duration");
        assertThat(yaml(MEMBER, "--heartbeat=0s").error()).isEqualTo("--heartbeat: '0s' must be between 1ms and 1m");
    }

    @Test
    void aFlagWithoutItsValueDoesNotTakeTheNextFlag() {
        assertThat(check("--data-dir", "--id", "1").error())
                .isEqualTo("--data-dir: the value is missing; write it as --data-dir=DIR");
    }

    @Test
    void onlyUnknownVariablesCauseAWarning() throws IOException {
        for (String name : List.of("JAVA_OPTS", "HOME", "SERVICE_HOST", "SERVICE_PORT", "SERVICE_PORT_CLIENT", "PORT", "PORT_2379_TCP",
                "PORT_2379_TCP_ADDR", "METRICS_SERVICE_HOST", "METRICS_PORT", "METRICS_PORT_2381_TCP_PROTO")) {
            environment.put("RAFTD_" + name, "tcp://10.0.0.1:2379");
        }
        assertThat(yaml(MEMBER).err()).doesNotContain("variable");
        environment.putAll(Map.of("RAFTD_DATADIR", "hunter2", "RAFTD_CLIENT_PORT", "2379"));
        CheckResult result = yaml(MEMBER);
        assertThat(result.status()).isZero();
        assertThat(result.err()).contains("RAFTD_DATADIR is unknown and has no effect; did you mean RAFTD_DATA_DIR?",
                "RAFTD_CLIENT_PORT is unknown").doesNotContain("hunter2");
    }

    @Test
    void aVariableThatIsOnlyTheStartOfANameHasNoEffect() throws IOException {
        environment.put("RAFTD_LOG", "debug");
        CheckResult result = yaml(MEMBER);
        assertThat(result.err()).contains("RAFTD_LOG is unknown and has no effect");
        assertThat(result.row("log-level")).startsWith("info");
    }

    @Test
    void etcdsNameIsAlsoAKeyAndAVariable() throws IOException {
        assertThat(yaml(MEMBER + "heartbeat-interval: 20").row("heartbeat")).isEqualTo("20 file " + file + ":3");
        environment.put("RAFTD_HEARTBEAT_INTERVAL", "30");
        CheckResult result = yaml(MEMBER + "heartbeat: 20ms");
        assertThat(result.row("heartbeat")).isEqualTo("30 variable RAFTD_HEARTBEAT_INTERVAL");
        assertThat(result.err()).contains("RAFTD_HEARTBEAT_INTERVAL and FILE:3: heartbeat are the same setting; using '30'");
    }

    @Test
    void secretsAreHidden() {
        environment.putAll(Map.of("RAFTD_ID", "1", "RAFTD_BACKUP_S3_ENDPOINT", "https://me:hunter2@vault"));
        assertThat(check().row("backup-s3-endpoint")).startsWith("https://(hidden)@vault ");
        assertThat(check("--backup-s3-endpoint=s3://me:hun/ter2@vault").row("backup-s3-endpoint")).startsWith("s3://(hidden)@vault ");
        assertThat(check("--cluster-token=blue").row("cluster-token")).startsWith("blue ");
        EtcdCommand etcd = new EtcdCommand(Map.of());
        new CommandLine(etcd).parseArgs("--discovery-password=hunter2", "--discovery-user=me:hunter2");
        assertThat(etcd.sources().summary()).isEqualTo("--discovery-password=(hidden) --discovery-user=(hidden)");
    }

    @Test
    void theCheckAlsoReadsByEtcdsRules() throws IOException {
        CheckResult result = check("etcd", "-name=a", "--quota", "4MiB", "--max-wals=5", "--election-timeout=500");
        assertThat(result.row("quota-backend-bytes")).isEqualTo("4MiB flag --quota");
        assertThat(result.row("request-timeout")).isEqualTo("6s default");
        assertThat(result.err()).contains("--max-wals has no effect");
        assertThat(check("-o", "json", "etcd").out()).startsWith("{").isEqualTo(check("etcd", "-o", "json").out());
        assertThat(check("etcd", "--election-timeout=100").error()).startsWith("--election-timeout: '100' must be at least twice");
        assertThat(check("--name=a", "etcd").error()).startsWith("'etcd' must come before the settings");
        assertThat(check("etcd", "--quota=4MiB", "--config-file=" + Files.writeString(file, "name: a")).err())
                .contains("ignoring --quota, because the configuration file replaces all flags");
    }

    @Test
    void theCheckOfAJoiningMemberContactsNoCluster() throws IOException {
        assertThat(check("etcd", "--name=a", "--initial-cluster-state=existing",
                "--initial-cluster=a=" + TestPorts.reserveUrl() + ",b=" + TestPorts.reserveUrl()).status()).isZero();
    }

    @Test
    void repairAndBackupTakeTheirSettingsFromTheFileAndFromVariables() throws Exception {
        byte[] content = utf8(MEMBER + "self-repair: yes\nself-repair-limit: 5\nbackup-to: " + dir.resolve("a") + "\nbackup-retention: 7d");
        MemberConfig config = config(content);
        assertThat(config.cluster().repair().limit()).isEqualTo(5);
        assertThat(config.backup().target().location()).isEqualTo(dir.resolve("a").toString());
        assertThat(config.backup().retention()).hasDays(7);

        environment.putAll(
                Map.of("RAFTD_SELF_REPAIR_LIMIT", "9", "RAFTD_BACKUP_TO", dir.resolve("b").toString(), "RAFTD_BACKUP_RETENTION", "90m"));
        config = config(content);
        assertThat(config.cluster().repair().limit()).isEqualTo(9);
        assertThat(config.backup().target().location()).isEqualTo(dir.resolve("b").toString());
        assertThat(config.backup().retention()).hasMinutes(90);

        environment.put("RAFTD_SELF_REPAIR", "false");
        assertThat(config(content).cluster().repair()).isNull();
        assertThat(config(content, "--self-repair").cluster().repair()).isNotNull();
        assertThat(config(content, "--backup-to=").backup()).isNull();
        assertThat(dir.toFile().list()).containsExactly("raftd.yml");
    }

    @Test
    void aBadSettingOfRepairOrBackupIsReportedWithItsLine() throws IOException {
        assertThat(yaml(MEMBER + "self-repair: maybe").error()).startsWith("FILE:3: self-repair: 'maybe' is not a boolean");
        assertThat(yaml(MEMBER + "self-repair-limit: 0").error()).startsWith("FILE:3: self-repair-limit: '0' must be 1 or more");
        assertThat(yaml(MEMBER + "backup-retention: 7").error()).startsWith("FILE:3: backup-retention: '7' is not a duration");
        assertThat(yaml(MEMBER + "backup-to: s3://A").error()).startsWith("FILE:3: backup-to: 'A' is not the name of a bucket");
    }

    @Test
    void theKeysForS3AreNeverShown() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String s3 = MEMBER + "backup-to: s3://bucket/a\nbackup-s3-endpoint: http://127.0.0.1:" + server.getLocalPort() + "\n";
            String keys = s3 + "backup-s3-access-key: hunter1\nbackup-s3-secret-key: hunter2\n";
            assertThat(yaml(keys).row("backup-s3-secret-key")).isEqualTo("(hidden) file " + file + ":6");
            assertThat(List.of(yaml(keys), yaml(keys, "-o", "json"), yaml(keys, "--backup-s3-secret-key", "hunter3"),
                    yaml(keys, "--backup-s3-secret-key=hunter 3"), yaml(keys, "--backup-s3-secret-kye=hunter3"),
                    yaml(keys, "--backup-s3-secret-kye", "hunter3"), yaml(keys, "--backup-s3-credentials-file=none"),
                    yaml(keys, "--backup-to=s3://me:hunter/3@bucket"), yaml(s3 + "backup-s3-access-key: hunter1"),
                    yaml(s3 + "backup-s3-secret-kye: hunter2"), yaml(s3 + "backup-s3-secret-key: [hunter2]"),
                    yaml(s3 + "backup-s3-secret-key:hunter2"), yaml(s3 + "backup-s3-secret-key: \"hunter2")))
                    .allSatisfy(result -> assertThat(result.out() + result.err()).isNotEmpty().doesNotContain("hunter"));

            environment.putAll(Map.of("AWS_ACCESS_KEY_ID", "hunter1", "AWS_SECRET_ACCESS_KEY", "hunter2", "AWS_REGION", "here"));
            assertThat(yaml(s3).row("backup-s3-secret-key")).isEqualTo("(hidden) variable AWS_SECRET_ACCESS_KEY");
            assertThat(yaml(s3).row("backup-s3-region")).isEqualTo("here variable AWS_REGION");
            assertThat(yaml(MEMBER).row("backup-s3-secret-key")).isEqualTo("- default");
            environment.put("RAFTD_BACKUP_S3_SECRET_KEY", "hunter3");
            assertThat(yaml(s3).row("backup-s3-secret-key")).isEqualTo("(hidden) variable RAFTD_BACKUP_S3_SECRET_KEY");

            StartCommand start = new StartCommand(environment);
            new CommandLine(start).parseArgs();
            assertThat(start.sources().summary()).contains("--backup-s3-secret-key=(hidden)").doesNotContain("hunter");
        }
    }

    @Test
    void theReportInJsonListsEverySetting() throws IOException {
        JsonNode report = new ObjectMapper().readTree(yaml(MEMBER + "retain: 1e3", "-o", "json").out());
        Map<String, JsonNode> settings = new HashMap<>();
        report.get("settings").forEach(setting -> settings.put(setting.get("name").asText(), setting));
        assertThat(settings).hasSize(new CommandLine(new StartCommand(Map.of())).getCommandSpec().options().size() - 2);
        assertThat(settings.get("retain"))
                .hasToString("{\"name\":\"retain\",\"value\":\"1000\",\"source\":\"file\",\"origin\":\"" + file + ":3\"}");
        assertThat(settings.get("record")).hasToString("{\"name\":\"record\",\"value\":null,\"source\":\"default\",\"origin\":null}");
    }

    @Test
    void theCheckNeedsNoPortAndCreatesNothing() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String url = new Address("127.0.0.1", taken.getLocalPort()).url();
            CheckResult result = yaml(MEMBER, "--listen-client", url, "--data-dir=" + dir.resolve("data"), "--auto-tls",
                    "--record=" + dir.resolve("record"), "--audit-log=" + dir.resolve("audit.log"));
            assertThat(result.row("listen-client")).isEqualTo(url + " flag --listen-client");
        }
        assertThat(dir.toFile().list()).containsExactly("raftd.yml");
    }

    @Test
    void theMetricsPortMayBePlainButNotShared() throws Exception {
        assertThat(config("--id=1", "--listen-metrics=http://0.0.0.0:2381").listeners().metrics())
                .containsExactly(new Address("0.0.0.0", 2381));
        assertThat(yaml(MEMBER + "listen-metrics: http://127.0.0.1:2379").error())
                .isEqualTo("FILE:3: listen-metrics: http://127.0.0.1:2379 already serves clients or members; use another port");
    }

    @Test
    void likelyMistakesCauseWarnings() {
        assertThat(check("--id=1", "--auto-compaction-retention=1000").err()).contains("is 1000 hours");
        assertThat(check("etcd", "--auto-compaction-mode=revision", "--auto-compaction-retention=1s").err())
                .contains("is 1000000000 revisions");
        assertThat(EtcdCommandTest.warnings(Map.of("RAFTD_QUOTA", "1GiB", "RAFTD_JAVA_OPTS", "-Xmx1g")))
                .containsExactly("RAFTD_QUOTA has no effect in 'raftd etcd'; use --quota");
    }
}
