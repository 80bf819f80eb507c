package dev.raftd.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.simulation.SeedRun;
import dev.raftd.simulation.world.SimOptions;
import dev.raftd.simulation.world.SimulationResult;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Simulates clusters with faults. A failure names the seed; `raftd simulate --seed N --trace` shows the run.
class SimulationTest {
    private static final boolean FULL = Boolean.getBoolean("full");
    private static final long SEEDS = FULL ? 260 : 6;
    /// Situations that the full set of seeds must reach; otherwise they do not test what they should.
    private static final List<String> REQUIRED_COVERAGE = List.of("KILL leader", "KILL follower", "KILL recovering", "POWER_CUT leader",
            "POWER_CUT follower", "POWER_CUT recovering", "POWER_CUT_ALL leader", "POWER_CUT_ALL recovering", "RECOVERY_KILL recovering",
            "RESTART_STORM leader", "RESTART_STORM recovering", "PAUSE leader", "PAUSE follower", "PARTITION halves", "PARTITION one",
            "PARTITION leader", "PARTITION bridge", "ONE_WAY leader", "CLOG leader", "SLOW_RECEIVER leader", "DISK_SLOW leader",
            "DISK_STALL leader", "DISK_STALL follower", "SYNC_ERROR leader", "SYNC_ERROR recovering", "WRITE_ERROR leader",
            "READ_ERROR recovering", "DISK_FULL leader", "writes wait for space", "DAMAGE bit follower", "DAMAGE zeros down",
            "DAMAGE stale follower", "DAMAGE misdirected down", "damaged data detected", "byte corrupted in transit",
            "frame cut in the middle", "connection replayed", "connection rejected: replayed",
            "connection rejected: member_removed", "message dropped by its sender", "snapshot received", "unknown member admitted",
            "member added", "member removed", "removed member stops", "leader asked to remove itself",
            "leadership transfer done",
            "member that lost its data rejected", "trouble SLOW_DISK follower", "trouble SLOW_LINKS follower",
            "trouble DEAF follower", "trouble DEAF leader", "trouble MUTE follower", "trouble MUTE leader",
            "trouble FLAPPING_LINK follower",
            "trouble FLAPPING_MEMBER follower", "trouble FLAPPING_MEMBER leader", "trouble RESTARTING follower",
            "trouble RESTARTING leader", "request repeated", "linearizable read", "serializable read", "transfer done",
            "transfer rejected by its compares", "lease revoked", "lease expired",
            "lease reported gone",
            "lease renewed", "lease checkpoint written", "lease checkpoint removed by a renewal",
            "watch reports changes", "watch reports progress", "watch ended by a compaction", "write in a session",
            "write in a session repeated",
            "write with unknown outcome", "member inspected", "command on users or roles applied", "write of a user permitted",
            "write denied: NO_IDENTITY", "write denied: OLD_REVISION", "write denied: PERMISSION_DENIED",
            "deferred result read", "corrupted read detected", "member stops instead of returning a value",
            "view read after its files were deleted", "started from the index file", "INDEX_FILE crash while writing",
            "INDEX_FILE damaged", "INDEX_FILE truncated", "INDEX_FILE missing", "INDEX_FILE stale", "PROXY_RESTART leader",
            "probe refused", "failover KILL", "failover EXIT", "failover SILENCE", "failover SHARED_PROXY", "catch-up KILLED DISK",
            "catch-up PAUSED LINKS", "catch-up PARTITIONED DISK");

    private static Stream<String> violations(SeedRun.Summary summary) {
        return summary.violations().stream()
                .map(o -> "seed " + o.seed() + ": " + o.violation().invariant() + ": " + o.violation().detail());
    }

    /// Seven voters, of which five often lag by one step while the sixth follower is absent.
    @Test
    @Tag("full")
    @Tag("gate")
    void readsForOtherFollowersAreNoCostOfACatchUp() {
        assertThat(Simulation.run(360_367_606_174L, SimOptions.DEFAULT).violation()).isNull();
    }

    /// The sync of a spare segment fails while the log writer waits for a disk that stalls until the recovery phase.
    @Test
    @Tag("full")
    @Tag("gate")
    void aMemberMayStopAfterAStallForAFailureDuringIt() {
        assertThat(Simulation.run(445_111_581_449L, SimOptions.DEFAULT).violation()).isNull();
    }

    @Test
    @Tag("random")
    void noSeedViolatesAnInvariantAndAllFaultsOccur() throws InterruptedException {
        SeedRun run = new SeedRun(1, SEEDS, seed -> Simulation.run(seed, SimOptions.DEFAULT), () -> true, summary -> {});
        SeedRun.Summary summary = run.run(Runtime.getRuntime().availableProcessors());
        assertThat(violations(summary)).isEmpty();
        assertThat(summary.seeds()).isEqualTo(SEEDS);
        Map<String, Long> coverage = summary.coverage();
        if (FULL) {
            assertThat(REQUIRED_COVERAGE.stream().filter(what -> !coverage.containsKey(what))).as("situations that did not occur")
                    .isEmpty();
        }
    }

    /// Among all faults, a learner rarely lives long enough for an operator to promote it.
    @Test
    @Tag("full")
    @Tag("gate")
    void learnersArePromotedAmongKillsAndTransfers() throws InterruptedException {
        SimOptions options = SimOptions.DEFAULT.withFocus(Set.of("MEMBERS", "KILL", "TRANSFER"));
        SeedRun.Summary summary = new SeedRun(1, 20, seed -> Simulation.run(seed, options), () -> true, _ -> {}).run(2);
        assertThat(violations(summary)).isEmpty();
        assertThat(summary.coverage()).containsKey("member promoted");
    }

    @Test
    @Tag("random")
    void aSeedGivesTheSameRunAgainWithAndWithoutTracing() {
        for (long seed = 1; seed <= (FULL ? 6 : 1); seed++) {
            SimulationResult first = Simulation.run(seed, SimOptions.DEFAULT);
            assertThat(Simulation.run(seed, SimOptions.DEFAULT)).isEqualTo(first);
            assertThat(Simulation.run(seed, SimOptions.DEFAULT.withTrace(true)).hash()).isEqualTo(first.hash());
        }
    }

    @Test
    void differentSeedsGiveDifferentRuns() {
        assertThat(Stream.iterate(1L, seed -> seed + 1).limit(2).map(seed -> Simulation.run(seed, SimOptions.DEFAULT).hash()).distinct())
                .hasSize(2);
    }
}
