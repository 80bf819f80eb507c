package dev.raftd.it.follow;

import static dev.raftd.it.follow.StoreProcess.keyOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.raftd.api.FollowStatus;
import dev.raftd.it.grpc.ComparableForm;
import dev.raftd.it.grpc.EtcdClient.Answer;
import dev.raftd.it.grpc.Method;
import dev.raftd.it.grpc.Step;
import dev.raftd.it.grpc.StepGenerator;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Copies with several members, and sources with several members.
///
///     mvn verify -Dit.test=CopyClusterIT -Dcopy.seed=7 -Dcopy.rounds=30
@Tag("full")
@Tag("soak-etcd")
final class CopyClusterIT extends CopySiteFixture {
    private static final long SEED = Long.getLong("copy.seed", 1);
    private static final int ROUNDS = Integer.getInteger("copy.rounds", 8);
    private static final int STEPS = 200;

    @Test
    void threeListedMembersWithSelfRepairFoundOneCopyThatOutlivesItsLeader() throws Exception {
        StoreProcess etcd = site.etcd();
        etcd.put("a", "imported", etcd.grant(3_600));
        List<StoreProcess> copies = site.threeCopiesOf(List.of(etcd));
        int imports = 0;
        for (StoreProcess copy : copies) {
            imports += copy.member().output().contains("imported revision 2 ") ? 1 : 0;
            etcd.put("a", copy.url());
            assertThat(copy.get("a")).isEqualTo(copy.url());
        }
        assertThat(imports).isOne();

        StoreProcess leader = CopySite.leaderOf(copies);
        leader.loseData();
        etcd.put("a", "without the leader");
        CopySite.leaderOf(copies).assertBecomesVerifiedCopyOf(etcd);
        leader.restart();
        assertThat(leader.member().output()).doesNotContain("imported revision");
        for (StoreProcess copy : copies) {
            copy.assertBecomesCopyOf(etcd);
        }
    }

    @Test
    void aMemberThatJoinsContinuesTheCopyAsItsLeader() throws Exception {
        StoreProcess etcd = site.etcd();
        etcd.put("a", "imported");
        StoreProcess first = site.copyOf(etcd, "--election=4s");
        StoreProcess second = site.create(CopySite.Launcher.RAFTD_START, 2);
        first.raftctl("members", "add", "--yes", "2=" + second.peerUrl());
        second.start("--join=" + first.peerUrl(), "--election=4s", CopySite.follow(etcd));
        first.await("two voters", () -> first.member().status().config().voters().size() == 2);
        second.assertBecomesCopyOf(etcd);

        first.client().call(Method.MOVE_LEADER, EtcdApi.MoveLeaderRequest.newBuilder().setTargetID(2).build(),
                EtcdApi.MoveLeaderResponse.class);
        second.awaitFollow("the leadership", FollowStatus::leading);
        etcd.put("a", "copied by the second");
        first.assertBecomesVerifiedCopyOf(etcd);
        second.assertBecomesCopyOf(etcd);
    }

    @Test
    @Timeout(3_600)
    void randomRequestsWithKillsOnBothSidesEndInSixEqualMembers() throws Exception {
        System.out.println("-Dcopy.seed=" + SEED + " repeats the requests and the kills");
        SplittableRandom random = new SplittableRandom(SEED);
        List<StoreProcess> etcds = site.threeEtcds();
        play(random, etcds, List.of());
        List<StoreProcess> copies = site.threeCopiesOf(etcds);
        for (int round = 0; round < ROUNDS; round++) {
            // the first rounds cover each leader alone, and both together
            int leaders = round < 3 ? round + 1 : random.nextInt(4);
            List<StoreProcess> victims = List.of(victim(random, etcds, (leaders & 1) != 0), victim(random, copies, (leaders & 2) != 0));
            play(random, etcds, copies);
            victims.forEach(StoreProcess::kill);
            play(random, etcds, copies);
            for (StoreProcess victim : victims) {
                victim.restart();
            }
        }

        StoreProcess source = CopySite.leaderOf(etcds);
        copies.getFirst().awaitRevision(awaitRead(source));
        // the generator grants an id again with another time to live, which only a verification is certain to notice
        FollowStatus.VerifyResult result = copies.getFirst().verify();
        assertThat(result.verdict()).as("seed %d: %s", SEED, result.detail()).isEqualTo("equal");
        for (StoreProcess etcd : etcds) {
            awaitRead(etcd);
            assertThat(etcd.hash()).as("seed %d", SEED).isEqualTo(source.hash());
            assertThat(etcd.leases()).as("seed %d", SEED).isEqualTo(source.leases());
        }
        for (StoreProcess copy : copies) {
            copy.assertBecomesCopyOf(source);
        }
        System.out.println("all six members have " + source.hash() + " and the leases " + source.leases());
    }

    private static StoreProcess victim(SplittableRandom random, List<StoreProcess> members, boolean leads) {
        List<StoreProcess> followers = CopySite.followersOf(members);
        return leads ? CopySite.leaderOf(members) : followers.get(random.nextInt(followers.size()));
    }

    /// Waits for a linearizable read, which needs a leader, and returns its revision.
    private static long awaitRead(StoreProcess etcd) throws InterruptedException {
        etcd.await("a leader", () -> etcd.send(Method.RANGE, keyOf("a")) instanceof Answer.Response);
        return etcd.revision();
    }

    /// Ignores the answers: many requests are invalid, and the members are compared with each other.
    private static void play(SplittableRandom random, List<StoreProcess> etcds, List<StoreProcess> copies) throws InterruptedException {
        List<StoreProcess> running = etcds.stream().filter(StoreProcess::isRunning).toList();
        long revision = awaitRead(running.getFirst());
        for (Step step : StepGenerator.sequence(random.nextLong(), STEPS)) {
            StoreProcess etcd = running.get(random.nextInt(running.size()));
            if (!(step instanceof Step.Call call)) {
                continue;
            }
            Message request = ComparableForm.absolute(call.request(), revision);
            if (request instanceof EtcdApi.CompactionRequest compaction) {
                // a compaction beyond the copy would stop it
                if (compaction.getRevision() > revision) {
                    continue;
                }
                copies.stream().filter(StoreProcess::isRunning).limit(1).forEach(copy -> copy.awaitRevision(compaction.getRevision()));
            }
            etcd.send(call.method(), request instanceof EtcdApi.TxnRequest txn ? withoutRevisions(txn) : request);
            revision = Math.max(revision, etcd.revision());
        }
    }

    /// A range at a compacted or future revision fails a transaction only on the member of etcd 3.5 that has received it. The others skip
    /// the range and apply the writes, so etcd's own members would differ.
    private static EtcdApi.TxnRequest withoutRevisions(EtcdApi.TxnRequest transaction) {
        EtcdApi.TxnRequest.Builder changed = transaction.toBuilder();
        Stream.concat(changed.getSuccessBuilderList().stream(), changed.getFailureBuilderList().stream()).forEach(operation -> {
            if (operation.hasRequestRange()) {
                operation.getRequestRangeBuilder().clearRevision();
            } else if (operation.hasRequestTxn()) {
                operation.setRequestTxn(withoutRevisions(operation.getRequestTxn()));
            }
        });
        return changed.build();
    }
}
