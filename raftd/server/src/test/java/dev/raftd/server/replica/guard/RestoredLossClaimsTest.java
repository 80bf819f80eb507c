package dev.raftd.server.replica.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.condition.Effects;
import dev.raftd.server.lifecycle.recover.ClusterRecovery;
import dev.raftd.server.lifecycle.recover.Survivor;
import dev.raftd.server.lifecycle.recover.TestTargets;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.TestCluster;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.log.Identity;
import dev.raftd.simulation.disk.SimDisk;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A restored member that has not announced itself yet meets a peer that knows it with another directory.
final class RestoredLossClaimsTest {
    private static final long MEMBER = 4;
    private static final long WITNESS = 2;

    private final TestCluster cluster = new TestCluster(6);
    private LossClaims claims;

    @BeforeEach
    void restore() throws Exception {
        TestCluster old = TestCluster.of(3, 5);
        old.put(1, "a", "old");
        old.converge();
        old.nodes.keySet().forEach(old::kill);
        SimDisk parent = new SimDisk();
        try (Survivor last = Survivor.open("/1", old.nodes.get(1L).disk)) {
            ClusterRecovery.run(List.of(last), last, new ClusterRecovery.Consent(false, false, false),
                    TestTargets.alone(parent, "new", new Identity(MEMBER, 42), TestCluster.peerUrl(MEMBER), 0, "now"));
        }
        cluster.addNode(MEMBER, parent.subdirectory("new"));
        start();
    }

    private void start() {
        Replica replica = cluster.start(MEMBER);
        claims = new LossClaims(replica, Objects.requireNonNull(cluster.nodes.get(MEMBER).recovered), "/data", () -> (_, _) -> null);
    }

    private void grantLease() {
        long leader = cluster.leader();
        Command grant = new Command.GrantLease(7, 60);
        TestCluster.ok(cluster.<CommandResult>ask(reply -> cluster.replica(leader).requests().write(grant, null, reply)));
    }

    private boolean mustStop() {
        assertThat(cluster.store(MEMBER).members().values()).allMatch(member -> member.clientUrls() == null);
        return claims.mustStop(WITNESS, LossClaims.Claim.OTHER_DIRECTORY);
    }

    @Test
    void itStopsBeforeItsFirstLeader() {
        assertThat(mustStop()).isTrue();
    }

    @Test
    void itKeepsRunningAfterItHasGrantedALease() {
        grantLease();

        assertThat(mustStop()).isFalse();
        assertThat(cluster.replica(MEMBER).conditions().has(Effects.SECOND_CLUSTER)).isTrue();
    }

    @Test
    void itKeepsRunningAfterAWriteAndARestart() {
        cluster.put(cluster.leader(), "a", "new");
        // the next entry takes the commit of the write to the disk
        grantLease();
        cluster.kill(MEMBER);
        start();
        assertThat(mustStop()).as("before the replay").isFalse();

        cluster.leader();

        assertThat(mustStop()).as("after the replay").isFalse();
        assertThat(cluster.replica(MEMBER).conditions().has(Effects.SECOND_CLUSTER)).isTrue();
    }
}
