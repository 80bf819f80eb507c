package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.RealCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Members that are killed, or whose sync fails, lose no write. Unlike [FaultsIT], these tests need no short timeouts.
@Tag("gate")
final class CrashesIT extends SingleFaults {
    CrashesIT() throws IOException {
        super("crashes",
                Stream.concat(RealCluster.STEADY.stream(), Stream.of("--segment-size", "256KiB", "--cache-size", "1MiB")).toList());
        cluster.hosts().forEach(host -> host.member.requestTimeout(Duration.ofMinutes(2)));
    }

    @Test
    void killedLeaderIsReplacedAndRestarts() throws Exception {
        Host leader = cluster.awaitLeader();
        List<String> keys = acknowledged(leader, 20);
        Fault.ActiveFault activeFault = begin(MemberFaults.KILL, leader);
        assertReadable(cluster.awaitLeaderOtherThan(leader), keys);
        end(activeFault);
        assertReadable(leader, keys);
    }

    @Test
    void memberKilledDuringASyncRestartsWithoutLoss() throws Exception {
        Host victim = cluster.awaitLeader();
        List<String> keys = acknowledged(victim, 5);
        Fault.ActiveFault activeFault = begin(MemberFaults.KILL_IN_SYNC, victim);
        awaitExit(victim, MemberFaults.EXIT_KILLED);
        end(activeFault);
        victim.start();
        assertReadable(victim, keys);
    }

    @Test
    void failedSyncStopsTheMemberWithoutLoss() throws Exception {
        Host victim = cluster.awaitLeader();
        List<String> keys = acknowledged(victim, 5);
        Fault.ActiveFault activeFault = begin(MemberFaults.FAIL_SYNC, victim);
        awaitExit(victim, MemberFaults.EXIT_IO_ERROR);
        assertThat(victim.output().lines().toList().getLast()).startsWith("raftd: io: ");
        end(activeFault);
        victim.start();
        assertReadable(victim, keys);
    }
}
