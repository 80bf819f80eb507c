package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.WriteResponse;
import dev.raftd.server.lifecycle.recover.ClusterRecovery;
import dev.raftd.server.lifecycle.recover.Findings;
import dev.raftd.server.lifecycle.recover.Findings.EntryFate;
import dev.raftd.server.lifecycle.recover.Findings.InspectedRange;
import dev.raftd.server.lifecycle.recover.Survivor;
import dev.raftd.server.lifecycle.recover.SurvivorInspection;
import dev.raftd.server.lifecycle.recover.TargetDirectory;
import dev.raftd.server.lifecycle.recover.TestTargets;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.StoppedMember;
import dev.raftd.simulation.disk.SimDisk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Stops random clusters at a random moment and inspects every subset of members. Entries reported as committed must be committed, and
/// applied entries must never be reported as lost.
class LostQuorumTest {
    private static final int SEEDS = 60;

    /// The actual state of the cluster.
    ///
    /// @param applied the highest index that any member ever applied
    /// @param terms   the term of each entry in the most up-to-date log, by index
    private record Truth(long applied, TreeMap<Long, Long> terms) {}

    @Test
    @Tag("full")
    @Tag("gate")
    void inspectionOfAnySubsetOfMembersIsCorrect() throws Exception {
        int possible = 0;
        int dropped = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            TestCluster cluster = TestCluster.of(3 + random.nextInt(3), seed);
            long applied = run(cluster, random);
            cluster.nodes.keySet().forEach(cluster::kill);
            Truth truth = truth(cluster, applied);
            for (int subset = 1; subset < 1 << cluster.nodes.size(); subset++) {
                Findings found = inspect(cluster, subset);
                check(cluster, truth, found, "seed " + seed + " subset " + Integer.toBinaryString(subset));
                possible += (int) found.ranges().stream().filter(r -> r.fate() == EntryFate.POSSIBLE).count();
                dropped += (int) found.ranges().stream().filter(r -> r.fate() == EntryFate.DROPPED).count();
            }
        }
        assertThat(possible).as("the seeds cover this case").isGreaterThan(100);
        assertThat(dropped).as("the seeds cover this case").isGreaterThan(50);
    }

    /// Writes while members are partitioned and restarted. Returns the highest index that any member applied.
    private static long run(TestCluster cluster, Random random) {
        long applied = 0;
        int size = cluster.nodes.size();
        for (int i = 0; i < 25; i++) {
            long id = 1 + random.nextInt(size);
            int key = i;
            switch (random.nextInt(9)) {
                case 0 -> cluster.isolate(id);
                case 1 -> cluster.heal();
                case 2 -> {
                    cluster.kill(id);
                    cluster.start(id);
                }
                case 3 -> cluster.tick(1 + random.nextInt(25));
                case 4 -> cluster.drops = random.nextBoolean() ? m -> false : m -> random.nextInt(3) == 0;
                case 5 -> {
                    cluster.nodes.keySet().stream().filter(m -> cluster.replica(m).leader() == m).forEach(leader -> {
                        cluster.isolate(leader);
                        write(cluster, leader, "alone" + key);
                    });
                }
                default -> write(cluster, id, "k" + key);
            }
            for (long each : cluster.nodes.keySet()) {
                applied = Math.max(applied, cluster.store(each).appliedIndex());
            }
        }
        return applied;
    }

    private static void write(TestCluster cluster, long at, String key) {
        TestCluster.<WriteResponse>begin(reply -> cluster.replica(at).requests().write(TestCluster.put(key, "v"), null, reply));
        cluster.settle();
    }

    /// Because of leader completeness, the most up-to-date log contains all committed entries.
    private static Truth truth(TestCluster cluster, long applied) {
        List<StoppedMember> all = cluster.nodes.values().stream().map(p -> StoppedMember.open(p.disk)).toList();
        StoppedMember best = all.stream().max(Comparator.comparingLong((StoppedMember m) -> m.term(m.lastIndex()))
                .thenComparingLong(StoppedMember::lastIndex)).orElseThrow();
        TreeMap<Long, Long> terms = terms(best);
        all.forEach(StoppedMember::close);
        return new Truth(applied, terms);
    }

    private static TreeMap<Long, Long> terms(StoppedMember member) {
        TreeMap<Long, Long> terms = new TreeMap<>();
        for (long index = 1; index <= member.lastIndex(); index++) {
            terms.put(index, member.term(index));
        }
        return terms;
    }

    private static Findings inspect(TestCluster cluster, int subset) throws Exception {
        List<Survivor> survivors = new ArrayList<>();
        for (TestCluster.TestNode node : cluster.nodes.values()) {
            if ((subset >> node.id - 1 & 1) == 1) {
                survivors.add(Survivor.open("/" + node.id, node.disk));
            }
        }
        try {
            return SurvivorInspection.of(survivors, 1_000);
        } finally {
            survivors.forEach(Survivor::close);
        }
    }

    private static void check(TestCluster cluster, Truth truth, Findings found, String at) {
        long committed = 0;
        long possible = 0;
        for (InspectedRange range : found.ranges()) {
            TreeMap<Long, Long> terms = termsOf(cluster, range.member());
            switch (range.fate()) {
                case COMMITTED -> {
                    committed = range.last();
                    possible = range.last();
                    for (long index = range.first(); index <= range.last(); index++) {
                        assertThat(terms.get(index)).as("%s: entry %d reported as committed", at, index)
                                .isEqualTo(truth.terms.get(index));
                    }
                }
                case POSSIBLE -> possible = range.last();
                case NOT_COMMITTED, DROPPED -> {
                    for (long index = range.first(); index <= range.last(); index++) {
                        assertThat(index <= truth.applied && terms.get(index).equals(truth.terms.get(index)))
                                .as("%s: entry %d reported as not committed, but applied", at, index).isFalse();
                    }
                }
            }
        }
        if (found.best() != 0 && !found.missingMayHoldMore()) {
            assertThat(truth.applied).as("%s: highest applied index", at).isLessThanOrEqualTo(possible);
        }
        boolean quorum = 2 * found.members().size() > cluster.nodes.size();
        assertThat(found.quorumPresent()).as(at).isEqualTo(quorum);
        assertThat(committed).isLessThanOrEqualTo(truth.terms.lastKey());
    }

    private static TreeMap<Long, Long> termsOf(TestCluster cluster, long id) {
        try (StoppedMember member = StoppedMember.open(cluster.nodes.get(id).disk)) {
            return terms(member);
        }
    }

    @Test
    void aNewClusterStartsFromASurvivingMember() throws Exception {
        TestCluster old = TestCluster.of(3, 5);
        for (int i = 0; i < 10; i++) {
            old.put(1, "k" + i, "v" + i);
        }
        old.converge();
        old.nodes.keySet().forEach(old::kill);
        SimDisk parent = new SimDisk();
        try (Survivor last = Survivor.open("/2", old.nodes.get(2L).disk)) {
            TargetDirectory target = TestTargets.alone(parent, "new", new Identity(4, 42), TestCluster.peerUrl(4), 0, "now");
            ClusterRecovery.run(List.of(last), last, new ClusterRecovery.Consent(false, false, false), target);
        }
        TestCluster fresh = new TestCluster(6);
        fresh.addNode(4, parent.subdirectory("new"));
        fresh.start(4);
        assertThat(fresh.leader()).isEqualTo(4);
        assertThat(fresh.get(4, "k9")).isEqualTo("v9");
        assertThat(fresh.put(4, "after", "1").revision()).isEqualTo(12);
        assertThat(fresh.status(4).config().voters()).containsExactly(4L);
    }
}
