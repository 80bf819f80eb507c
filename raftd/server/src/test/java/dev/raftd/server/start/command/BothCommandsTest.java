package dev.raftd.server.start.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.start.startup.DirectoryChecks;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/// Every setting has the same effect in `raftd start` and `raftd etcd`, under each of its names.
final class BothCommandsTest {
    private static final String PEERS = "1=http://127.0.0.1:1,2=http://127.0.0.1:2";
    /// Overrides the defaults in which the commands differ.
    private static final String COMMON = "--id=1 --listen-client=http://127.0.0.1:3 --request-timeout=9s --auto-compaction-retention=2 "
            + "--max-learners=2 --strict-reconfig-check=false --wait-cluster-ready-timeout=1s --warning-unary-request-duration=1s";
    private static final Map<String, String> VALUES = Map.of("N", "4", "ID", "2", "TIME", "400ms", "SIZE", "17MiB", "URL,...",
            "http://127.0.0.1:4", "MEMBER=URL,...", PEERS, "BOOL", "true", "SECONDS", "7", "TIME|N", "3", "MODE", "revision");
    /// A value, and then the flags that the setting needs to have an effect.
    private static final Map<String, String> SPECIAL = """
            initial-cluster-state existing --peers=PEERS
            initial-advertise-peer-urls http://127.0.0.1:4 --self-repair
            self-repair-limit 4 --self-repair
            self-repair-rejoin true --self-repair
            enable-lease-checkpoint false
            max-format-level 8
            self-signed-cert-validity 4 --auto-tls
            tls-min-version TLS1.3
            tls-max-version TLS1.2
            cipher-suites TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
            auth-token  --bcrypt-cost=5
            audit-log-size 2MiB --audit-log=a
            audit-writes true --audit-log=a
            backup-retention 1.5d --backup-to=a
            record-events 1000
            follow-user b --follow-user=a --follow-password-file=a
            follow-password-file b --follow-user=a --follow-password-file=a
            """.replace("PEERS", PEERS).lines().map(line -> line.split(" ", 2)).collect(Collectors.toMap(w -> "--" + w[0], w -> w[1]));
    /// These are not part of the configuration, or only work together; other tests cover them.
    private static final String ELSEWHERE = "--(help|version|config-file|force-new-cluster|wal-dir|i-accept-plaintext|log-.*|"
            + "enable-log-rotation|.*-persist|backup-s3-.*|.*(cert|key)-file)";

    private static MemberConfig config(SettingsCommand command, String line) throws UsageException {
        new CommandLine(command).parseArgs(line.strip().split(" +"));
        return command.config();
    }

    private static List<String> inBoth(String line) throws Exception {
        List<String> start = RecordedSettingsTest.values(config(new StartCommand(Map.of()), line));
        List<String> etcd = RecordedSettingsTest.values(config(new EtcdCommand(Map.of()), line));
        assertThat(start.remove("process.removedStatus = 79") && etcd.remove("process.removedStatus = 0")).isTrue();
        assertThat(etcd).as(line).isEqualTo(start);
        return start;
    }

    static Stream<OptionSpec> options() {
        return new CommandLine(new StartCommand()).getCommandSpec().options().stream().filter(o -> !o.longestName().matches(ELSEWHERE));
    }

    @ParameterizedTest
    @MethodSource("options")
    void aSettingHasTheSameEffect(OptionSpec option) throws Exception {
        String flag = option.names()[0];
        String[] valueAndOthers = (SPECIAL.getOrDefault(flag, VALUES.getOrDefault(option.paramLabel(), "x")) + " ").split(" ", 2);
        String without = COMMON + " " + valueAndOthers[1];
        Set<List<String>> results = new HashSet<>();
        for (String name : option.names()) {
            List<String> result = inBoth(without.replaceFirst(flag + "=\\S+", "") + " " + name + "=" + valueAndOthers[0]);
            assertThat(result).as(name).isNotEqualTo(inBoth(without));
            assertThat(result.remove("raisesAlarm = " + name.equals("--quota-backend-bytes"))).isTrue();
            results.add(result);
        }
        assertThat(results).hasSize(1);
    }

    @Test
    void membersCanBeListedByName() throws Exception {
        assertThat(inBoth(COMMON.replace("--id=1", "--name=a --initial-cluster=a=http://127.0.0.1:1")))
                .contains("token = etcd-cluster", "dataDir = $PWD/a.etcd");
    }

    @Test
    void aQuotaOfHalfTheHeapRaisesTheIndexLimit() throws Exception {
        long quota = MemoryPlan.processHeapBytes() / 2;
        assertThat(inBoth(COMMON + " --quota-backend-bytes=" + quota)).contains("index = " + quota);
        assertThat(inBoth(COMMON + " --quota=" + quota + "B")).contains("index = " + quota);
    }

    @Test
    void anAddedQuotaRaisesTheLimitAndKeepsTheAlarm() throws Exception {
        assertThat(inBoth(COMMON + " --quota-backend-bytes=2000000 --quota=4MiB")).contains("quota = 4194304", "raisesAlarm = true");
        assertThat(RecordedSettingsTest.values(config(new EtcdCommand(Map.of("ETCD_QUOTA_BACKEND_BYTES", "2000000")), "--quota=4MiB")))
                .contains("quota = 4194304", "raisesAlarm = true");
    }

    @Test
    void aNewClusterIsNotForcedOnTheDirectoryOfAnotherMember(@TempDir Path dir) {
        try (DataDir data = DataDir.open(RealDisk.open(dir), new Identity(7, 42))) {
            CrashRecovery.open(data, new LogConfig(64 << 10, 0, 0)).log().close();
        }
        StartCommand start = new StartCommand(Map.of());
        new CommandLine(start).parseArgs("--id=1", "--data-dir=" + dir, "--force-new-cluster");
        assertThatThrownBy(() -> DirectoryChecks.pass(start.host())).isInstanceOf(UsageException.class)
                .hasMessageContaining("belongs to member 7, not 1");
        assertThat(DataDir.identityOf(RealDisk.openReadOnly(dir))).isEqualTo(new Identity(7, 42));
    }

    @Test
    void etcdsQuotaTakesNoHeapFromWatches() throws Exception {
        MemoryPlan usual = config(new EtcdCommand(Map.of()), "--name=a").memoryPlan();
        MemoryPlan raised = config(new EtcdCommand(Map.of()), "--quota-backend-bytes=" + MemoryPlan.processHeapBytes() / 2).memoryPlan();
        assertThat(raised.bytes(MemoryPlan.Share.WATCHES)).isEqualTo(usual.bytes(MemoryPlan.Share.WATCHES));
        assertThat(raised.warning()).contains("lower --index-limit");
    }

    @Test
    void aNamedMemberJoinsAndAnEmptyListFoundsNoCluster() throws Exception {
        assertThat(inBoth(COMMON.replace("--id=1", "--name=a --join=http://127.0.0.1:1 --initial-advertise-peer-urls=http://127.0.0.1:2")))
                .contains("join = [http://127.0.0.1:1]", "peers = []");
        assertThatThrownBy(() -> config(new EtcdCommand(Map.of()), "--join=")).hasMessageStartingWith("--join: is empty");
        assertThatThrownBy(() -> config(new StartCommand(Map.of()), "--initial-cluster=,")).hasMessageContaining("--id");
    }
}
