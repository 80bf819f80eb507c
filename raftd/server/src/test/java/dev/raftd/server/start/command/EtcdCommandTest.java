package dev.raftd.server.start.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.start.startup.DirectoryChecks;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/// etcd's flags and environment variables as they occur in existing scripts.
class EtcdCommandTest {
    private static final String THREE = "a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,c=http://10.0.0.3:2380";

    private static MemberConfig config(Map<String, String> environment, String... args) throws Exception {
        EtcdCommand command = new EtcdCommand(environment);
        new CommandLine(command).parseArgs(args);
        return command.config();
    }

    private static MemberConfig config(String... args) throws Exception {
        return config(Map.of(), args);
    }

    static List<String> warnings(Map<String, String> environment, String... args) {
        EtcdCommand command = new EtcdCommand(environment);
        new CommandLine(command).parseArgs(args);
        return command.sources().warnings();
    }

    @Test
    void theDefaultsAreThoseOfEtcd() throws Exception {
        MemberConfig config = config();
        assertThat(config.name()).isEqualTo("default");
        assertThat(config.storage().dataDir()).isEqualTo(Path.of("default.etcd").toAbsolutePath());
        assertThat(config.listeners().clients().getFirst()).isEqualTo(new Address("localhost", 2379));
        assertThat(config.listeners().peers().getFirst()).isEqualTo(new Address("localhost", 2380));
        assertThat(config.cluster().peers()).containsExactly(Map.entry(config.id(), new Address("localhost", 2380)));
        assertThat(config.storage().history().time()).isZero();
        assertThat(config.storage().size().indexBytesMax()).isEqualTo(MemoryPlan.defaultIndexBytes(Runtime.getRuntime().maxMemory()));
        assertThat(config.limits().connections().max()).isEqualTo(MemoryPlan.defaultConnectionsMax(Runtime.getRuntime().maxMemory()));
    }

    /// A member must be able to hold two stores while it loads a snapshot.
    @Test
    void theStoreUsesLessThanHalfOfTheHeap() {
        for (long machineMiB : List.of(1_024, 2_048, 8_192, 65_536)) {
            long heapMiB = machineMiB * 4 / 10;
            assertThat(MemoryPlan.defaultIndexBytes(heapMiB << 20) >> 20).as("%d MiB", machineMiB)
                    .isBetween(heapMiB / 10, heapMiB * 4 / 10);
        }
    }

    @Test
    void flagsCanBeWrittenAsInGo() throws Exception {
        MemberConfig config = config("-name=one", "--data-dir", "d", "-unsafe-no-fsync", "-listen-peer-urls", "http://127.0.0.1:0",
                "--name", "two", "--experimental-watch-progress-notify-interval=1m30s", "--max-txn-ops=1000", "--snapshot-count=100");
        assertThat(config.storage().snapshotEntries()).isEqualTo(100);
        assertThat(config.name()).as("the last flag takes precedence").isEqualTo("two");
        assertThat(config.storage().dataDir()).isEqualTo(Path.of("d").toAbsolutePath());
        assertThat(config.listeners().peers().getFirst().port()).isZero();
        assertThat(config.storage().fsync()).isFalse();
        assertThat(config.limits().services().progressInterval()).isEqualTo(Duration.ofSeconds(90));
        assertThat(config.limits().requests().operationsMax()).isEqualTo(1_000);
        assertThat(config("--unsafe-no-fsync=true").storage().fsync()).isFalse();
        assertThat(config("--unsafe-no-fsync=false").storage().fsync()).isTrue();
    }

    @Test
    void rareFlagsOfEtcdAreAccepted() throws Exception {
        assertThat(config("--enable-grpc-gateway", "--experimental-enable-v2v3", "/v2", "--proxy", "off", "--proxy-dial-timeout", "1000",
                "--discovery-srv-name=", "--discovery-insecure-transport", "--discovery-dial-timeout", "2s", "--name", "last").name())
                .isEqualTo("last");
        assertThatThrownBy(() -> config("--proxy=on")).isInstanceOf(ParameterException.class).hasMessageContaining("no proxy mode");
    }

    @Test
    void aProgressIntervalOfZeroMeansTheDefault() throws Exception {
        assertThat(config("--watch-progress-notify-interval=0").limits().services().progressInterval())
                .isEqualTo(Duration.ofMinutes(10));
    }

    @Test
    void limitsAndTimesAreApplied() throws Exception {
        MemberConfig config = config("--max-request-bytes=2000", "--heartbeat-interval=50", "--election-timeout=500");
        assertThat(config.limits().requests().requestBytesMax()).isEqualTo(2_000);
        assertThat(config.timing().heartbeat()).isEqualTo(Duration.ofMillis(50));
        assertThat(config.timing().election()).isEqualTo(Duration.ofMillis(500));
    }

    @Test
    void limitsBeyondThoseOfRaftdAreAdjusted() throws Exception {
        MemberConfig config = config("--max-request-bytes=" + Long.MAX_VALUE, "--watch-progress-notify-interval=50ms");
        assertThat(config.limits().requests().requestBytesMax()).isEqualTo(15 << 20);
        assertThat(config.limits().services().progressInterval()).isEqualTo(Duration.ofMillis(100));
    }

    @Test
    void theStrictReconfigurationCheckIsOnByDefault() throws Exception {
        assertThat(config().limits().services().strictReconfig()).isTrue();
        assertThat(config("--strict-reconfig-check").limits().services().strictReconfig()).isTrue();
        assertThat(config("--strict-reconfig-check=false").limits().services().strictReconfig()).isFalse();
    }

    @Test
    void theIndexLimitIsAFlag() throws Exception {
        assertThat(config("--index-limit=64MiB").storage().size().indexBytesMax()).isEqualTo(64 << 20);
        assertThatThrownBy(() -> config("--index-limit=1KiB")).hasMessageContaining("--index-limit: must be 1MiB or more");
        assertThatThrownBy(() -> config("--index-limit=much")).hasMessageContaining("'much' is not a size");
    }

    @Test
    void aQuotaThatTheDiskCannotHoldGivesAWarning() throws Exception {
        MemberConfig config = config("--quota-backend-bytes=" + (2L << 30));
        assertThat(config.storage().quotaWarning(6L << 30)).startsWith("--quota-backend-bytes is 2048 MiB, but the disk has only 6144 MiB")
                .contains("lower the quota to 1024 MiB");
        assertThat(config.storage().quotaWarning(12L << 30)).isNull();
        assertThat(config.storage().quotaWarning(0)).as("a disk of unknown size").isNull();
    }

    @Test
    void leaseCheckpointsAndTheNewestFormatLevelAreOnByDefault() throws Exception {
        assertThat(config().storage().features()).isEqualTo(ReplicaConfig.Features.DEFAULT);
        assertThat(config("--experimental-enable-lease-checkpoint", "--experimental-enable-lease-checkpoint-persist").storage().features())
                .isEqualTo(ReplicaConfig.Features.DEFAULT);
        assertThat(config("--experimental-enable-lease-checkpoint=false", "--max-format-level=8").storage().features())
                .isEqualTo(new ReplicaConfig.Features(8, 0));
        assertThatThrownBy(() -> config("--max-format-level=7")).hasMessageContainingAll("--max-format-level: 7 is below 8",
                "remove the flag");
    }

    @Test
    void flagsTakePrecedenceOverVariables() throws Exception {
        Map<String, String> environment = Map.of("ETCD_NAME", "variable", "ETCD_INITIAL_CLUSTER_TOKEN", "t", "ETCD_UNSAFE_NO_FSYNC",
                "true");
        assertThat(config(environment).name()).isEqualTo("variable");
        assertThat(config(environment).cluster().token()).isEqualTo("t");
        assertThat(config(environment).storage().fsync()).isFalse();
        assertThat(config(environment, "--name=flag").name()).isEqualTo("flag");
    }

    @Test
    void allMembersDeriveTheSameIds() throws Exception {
        MemberConfig a = config("--name=a", "--initial-cluster=" + THREE);
        MemberConfig b = config("--name=b", "--initial-cluster", THREE, "--initial-advertise-peer-urls=http://10.0.0.2:2380");
        assertThat(a.cluster().peers()).isEqualTo(b.cluster().peers()).hasSize(3).containsKeys(a.id(), b.id());
        assertThat(a.cluster().peers().keySet()).allMatch(id -> id > 0);
        assertThat(a.id()).isNotEqualTo(b.id());
        assertThat(config("--name=a", "--initial-cluster=" + THREE, "--initial-cluster-token=other").id()).isNotEqualTo(a.id());
    }

    @Test
    void allClientUrlsAreUsed() throws Exception {
        MemberConfig config = config("--listen-client-urls=http://0.0.0.0:2379,http://127.0.0.1:4001",
                "--listen-metrics-urls=http://127.0.0.1:2381", "--advertise-client-urls=http://example.org:2379,http://10.0.0.1:4001");
        assertThat(config.listeners().clients().getFirst()).isEqualTo(new Address("0.0.0.0", 2379));
        assertThat(config.listeners().clients().stream().skip(1)).containsExactly(new Address("127.0.0.1", 4001));
        assertThat(config.listeners().metrics()).containsExactly(new Address("127.0.0.1", 2381));
        assertThat(config.listeners().advertised().getFirst()).isEqualTo(new Address("example.org", 2379));
        assertThat(config.listeners().advertised().stream().skip(1)).containsExactly(new Address("10.0.0.1", 4001));
        assertThat(config.listeners().hosts()).as("other machines connect by any name").containsExactly("*");
        assertThat(config().listeners().hosts()).as("a local member rejects host names chosen by web pages").isEqualTo(Set.of());
    }

    @Test
    void retentionCanBeHoursADurationOrRevisions() throws Exception {
        assertThat(config("--auto-compaction-retention=1").storage().history().time()).isEqualTo(Duration.ofHours(1));
        assertThat(config("--auto-compaction-retention=1h30m").storage().history().time()).isEqualTo(Duration.ofMinutes(90));
        assertThat(config("--auto-compaction-mode=revision", "--auto-compaction-retention=1000").storage().history().revisions())
                .isEqualTo(1_000);
    }

    @Test
    void unusualRetentionsMeanTheSameAsInEtcd() throws Exception {
        assertThat(config("--auto-compaction-retention", "").storage().history()).isEqualTo(config().storage().history());
        assertThat(config("--auto-compaction-mode=revision", "--auto-compaction-retention=1h").storage().history().revisions())
                .isEqualTo(Duration.ofHours(1).toNanos());
    }

    @Test
    void aRetentionThatOverflowsIsRejected() {
        assertThatThrownBy(() -> config("--auto-compaction-retention=99999999999999999999")).isInstanceOf(UsageException.class)
                .hasMessageContainingAll("--auto-compaction-retention", "99999999999999999999");
        assertThatThrownBy(() -> config("--auto-compaction-mode=revision", "--auto-compaction-retention=99999999999999999999"))
                .isInstanceOfAny(UsageException.class, ParameterException.class).hasMessageContaining("--auto-compaction-retention");
    }

    @Test
    void aQuotaOfAnySizeIsAccepted() throws Exception {
        assertThat(config("--quota-backend-bytes=53248").storage().size().quotaBytes()).isEqualTo(53_248);
        assertThat(config().storage().size().raisesAlarm()).as("raftd's own quota").isFalse();
        assertThat(config("--quota-backend-bytes=1000000000000").storage().size().quotaBytes()).as("more than the heap")
                .isEqualTo(1_000_000_000_000L);
    }

    @Test
    void flagsWithoutEffectAreAccepted() throws Exception {
        assertThat(config("--max-wals=5", "--logger", "zap", "--pre-vote", "--enable-v2=false", "--experimental-max-learners=2",
                "--cert-file=", "--client-cert-auth=false", "--name=x").name()).isEqualTo("x");
    }

    @Test
    void unsupportedFlagsAndValuesAreRejected() {
        for (List<String> wrong : List.of(List.of("--ca-file=ca.crt", "--trusted-ca-file"),
                List.of("--nonsense=1", "--nonsense"), List.of("--discovery=http://d", "--initial-cluster"))) {
            assertThatThrownBy(() -> config(wrong.getFirst())).isInstanceOf(ParameterException.class).hasMessageContaining(wrong.getLast());
        }
        for (List<String> wrong : List.of(List.of("--initial-advertise-peer-urls=http://h:1,http://h:2", "one peer URL"),
                List.of("--listen-client-urls=ftp://h:1", "http://"), List.of("--initial-cluster=" + THREE, "'default' is missing"),
                List.of("--initial-cluster-state=old", "new or existing"))) {
            assertThatThrownBy(() -> config(wrong.getFirst())).isInstanceOf(UsageException.class).hasMessageContaining(wrong.getLast());
        }
    }

    @Test
    void membersCanListenOnAnyPortAndAtSeveralPeerUrls() throws Exception {
        MemberConfig config = config("--listen-client-urls=http://0.0.0.0:0", "--advertise-client-urls=http://0.0.0.0:0",
                "--listen-peer-urls=http://127.0.0.1:20000,http://127.0.0.1:20003");
        assertThat(config.listeners().clients()).isEqualTo(config.listeners().advertised()).containsExactly(new Address("0.0.0.0", 0));
        assertThat(config.listeners().peers()).containsExactly(new Address("127.0.0.1", 20_000), new Address("127.0.0.1", 20_003));
    }

    @Test
    void clientsCanUseAUnixDomainSocket() throws Exception {
        MemberConfig config = config("--listen-client-urls=unix:///run/etcd.sock,unix://localhost:20001,http://localhost:2379",
                "--advertise-client-urls=unix:///run/etcd.sock");
        assertThat(config.listeners().clients().getFirst().isUnix()).isTrue();
        assertThat(config.listeners().advertised().getFirst().url()).isEqualTo("unix:///run/etcd.sock");
        assertThat(config.listeners().clients().stream().skip(1)).extracting(Address::url).containsExactly("unix://localhost:20001",
                "http://localhost:2379");
        assertThat(config("--listen-peer-urls=unixs://p:1").listeners().peers().getFirst().url()).isEqualTo("unixs://p:1");
    }

    @Test
    void theProcessBehavesLikeEtcd() throws Exception {
        assertThat(config().process())
                .isEqualTo(new MemberConfig.ProcessOptions(Duration.ofSeconds(5), Duration.ofMillis(300), 0));
        MemberConfig config = config("--wait-cluster-ready-timeout=1.5s", "--experimental-warning-unary-request-duration=1µs",
                "--experimental-snapshot-catchup-entries=1000");
        assertThat(config.process().readyTimeout()).isEqualTo(Duration.ofMillis(1_500));
        assertThat(config.process().slowRequest()).isEqualTo(Duration.ofNanos(1_000));
        assertThat(config.storage().tuning().retainEntries()).isEqualTo(1_000);
    }

    @Test
    void aFlagCannotHaveBothNames() {
        assertThatThrownBy(() -> config("--warning-unary-request-duration=1s", "--experimental-warning-unary-request-duration=2s"))
                .isInstanceOf(ParameterException.class)
                .hasMessageEndingWith("are the same flag; use only --warning-unary-request-duration");
    }

    @Test
    void aConfigurationFileReplacesFlagsAndVariables(@TempDir Path dir) throws Exception {
        Path file = Files.writeString(dir.resolve("etcd.conf.yml"), """
                # Human-readable name for this member.
                name: 'file'   # not 'default'
                data-dir:
                snapshot-count: 10000
                listen-client-urls: http://localhost:2379,http://localhost:4001
                initial-cluster: "a=http://10.0.0.1:2380,file=http://10.0.0.2:2380"
                proxy: 'off'
                client-transport-security:
                  # Path to the client server TLS cert file.
                  cert-file:
                  client-cert-auth: false
                peer-transport-security:
                  auto-tls: false
                log-outputs: [stderr]
                host-whitelist:
                  - one.example
                  - two.example
                cipher-suites: [
                  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
                  TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
                ]
                auto-compaction-retention: "1"
                """);
        Map<String, String> environment = Map.of("ETCD_INITIAL_CLUSTER_TOKEN", "variable", "ETCD_CONFIG_FILE", file.toString());
        for (MemberConfig config : List.of(config(environment), config(Map.of("ETCD_INITIAL_CLUSTER_TOKEN", "variable"),
                "--config-file", file.toString(), "--initial-cluster-token=flag"))) {
            assertThat(config.name()).isEqualTo("file");
            assertThat(config.cluster().token()).isEqualTo("etcd-cluster");
            assertThat(config.cluster().peers()).hasSize(2);
            assertThat(config.storage().snapshotEntries()).isEqualTo(10_000);
            assertThat(config.listeners().clients().stream().skip(1)).containsExactly(new Address("localhost", 4001));
            assertThat(config.listeners().hosts()).containsExactlyInAnyOrder("one.example", "two.example");
            assertThat(config.storage().history().time()).isEqualTo(Duration.ofHours(1));
        }
        Path tls = Files.writeString(dir.resolve("tls.yml"), "peer-transport-security:\n  cert-file: server.crt\n");
        assertThatThrownBy(() -> config("--config-file=" + tls)).hasMessageContaining("--peer-cert-file: server.crt needs its key");
        Path broken = Files.writeString(dir.resolve("broken.yml"), "name: x\nnonsense\n");
        assertThatThrownBy(() -> config("--config-file=" + broken)).hasMessageContaining("simple key in line 2");
        Path open = Files.writeString(dir.resolve("open.yml"), "listen-client-urls: [http\n");
        assertThatThrownBy(() -> config("--config-file=" + open)).hasMessageContaining("flow sequence in line 1");
        assertThatThrownBy(() -> config("--config-file=" + dir.resolve("none"))).hasMessageContaining("cannot read");
    }

    @Test
    void durationsInAConfigurationFileAreNanoseconds(@TempDir Path dir) throws Exception {
        Path file = Files.writeString(dir.resolve("etcd.conf.yml"), """
                wait-cluster-ready-timeout: 1500000000
                experimental-warning-unary-request-duration: 1000
                watch-progress-notify-interval: 600000000000
                """);
        MemberConfig options = config("--config-file=" + file);
        assertThat(options.process().readyTimeout()).isEqualTo(Duration.ofMillis(1_500));
        assertThat(options.process().slowRequest()).isEqualTo(Duration.ofNanos(1_000));
        assertThat(options.limits().services().progressInterval()).isEqualTo(Duration.ofMinutes(10));
        assertThatThrownBy(() -> config("--wait-cluster-ready-timeout=1500000000")).hasMessageContaining("is not a duration");
    }

    private static void createMember(Path data, long clusterId) {
        try (DataDir dir = DataDir.open(RealDisk.open(data), new Identity(1, clusterId))) {
            CrashRecovery.open(dir, new LogConfig(64 << 10, 0, 0)).log().close();
        }
    }

    @Test
    void anInvalidFlagIsRejectedBeforeTheClusterIsReplaced(@TempDir Path dir) {
        Path data = dir.resolve("data");
        createMember(data, 2);
        EtcdCommand command = new EtcdCommand(Map.of());
        new CommandLine(command).parseArgs("--data-dir=" + data, "--force-new-cluster", "--snapshot-count=-1");
        assertThatThrownBy(command::given).isInstanceOf(UsageException.class).hasMessageContaining("--snapshot-count");
        assertThat(dir.toFile().list()).containsExactly("data");
        assertThat(DataDir.identityOf(RealDisk.openReadOnly(data))).isEqualTo(new Identity(1, 2));
    }

    /// What a start without `--force-new-cluster` does after an attempt that stopped halfway.
    @Test
    void anInterruptedNewClusterIsCompletedOrDiscarded(@TempDir Path dir) throws Exception {
        Path data = dir.resolve("data");
        Path unfinished = dir.resolve("data.force-new-cluster");
        EtcdCommand command = new EtcdCommand(Map.of());
        new CommandLine(command).parseArgs("--data-dir=" + data);
        createMember(unfinished, 2);
        DirectoryChecks.pass(command.host());
        assertThat(DataDir.identityOf(RealDisk.openReadOnly(data))).as("the former directory was renamed").isEqualTo(new Identity(1, 2));
        createMember(unfinished, 3);
        DirectoryChecks.pass(command.host());
        assertThat(unfinished).as("the member continues in the former directory").doesNotExist();
        assertThat(DataDir.identityOf(RealDisk.openReadOnly(data))).isEqualTo(new Identity(1, 2));
    }

    @Test
    void etcdsMessagesForDeprecatedFlagsAreKept() {
        assertThat(warnings(Map.of(), "--max-snapshots", "1").getFirst()).startsWith("--max-snapshots is deprecated in 3.6");
        assertThat(warnings(Map.of(), "--experimental-bootstrap-defrag-threshold-megabytes", "1").getFirst())
                .startsWith("Skipping defragmentation");
        assertThat(warnings(Map.of("ETCD_MAX_SNAPSHOTS", "1")).getFirst()).startsWith("--max-snapshots is deprecated in 3.6");
        assertThat(warnings(Map.of("ETCD_MAX_WALS", "1")).getFirst()).isEqualTo("ETCD_MAX_WALS has no effect in raftd");
    }

    @Test
    void variablesWithoutEffectAreReported() {
        assertThat(warnings(Map.of("ETCD_NAME", "n", "ETCD_MAX_WALS", "1", "ETCD_UNSUPPORTED_ARCH", "arm64",
                "ETCDCTL_API", "3", "ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL", "1s")))
                .containsExactly("ETCD_MAX_WALS has no effect in raftd", "ETCD_UNSUPPORTED_ARCH has no effect in raftd");
        assertThatThrownBy(() -> warnings(Map.of("ETCD_DISCOVERY", "x")))
                .hasMessageContaining("ETCD_DISCOVERY: raftd does not support discovery");
    }
}
