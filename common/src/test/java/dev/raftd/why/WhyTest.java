package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.raftd.api.Alarm;
import dev.raftd.api.Evidence;
import dev.raftd.api.Evidence.Cpu;
import dev.raftd.api.Evidence.EntryPlace;
import dev.raftd.api.Evidence.Exit;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence.Loop;
import dev.raftd.api.Evidence.Shortage;
import dev.raftd.api.Evidence.SnapshotProgress;
import dev.raftd.api.Evidence.WaitingReads;
import dev.raftd.api.Evidence.WaitingRequests;
import dev.raftd.api.Evidence.Writer;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Diagnosis.VoterReason;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks which cause is reported first, and its text. Integration tests check the evidence of running members.
class WhyTest {
    private final EvidenceBuilder one = new EvidenceBuilder(1);
    private final EvidenceBuilder two = new EvidenceBuilder(2);
    private final EvidenceBuilder three = new EvidenceBuilder(3);

    private static SilentMember silent(long id, SilentMember.FailureKind how) {
        return new SilentMember(id, "http://client" + id, how, "no response");
    }

    private static Diagnosis why(WhyQuestion question, List<SilentMember> silent, EvidenceBuilder... members) {
        return Why.diagnose(new ClusterEvidence(Stream.of(members).map(EvidenceBuilder::evidence).toList(), silent), question);
    }

    private Diagnosis newest() {
        return why(new WhyQuestion.Newest(), List.of(), one, two, three);
    }

    @Test
    void aHealthyClusterHasNoCause() {
        assertThat(newest().healthy()).isTrue();
        assertThat(newest().answer()).isEqualTo("entry 120, the newest, is committed and applied everywhere");
    }

    @Test
    void aMemberOfAnotherClusterIsReported() {
        three.clusterId = "c2";
        one.match(3, 0).lastHeard(3, 60_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.WRONG_CLUSTER);
        assertThat(newest().first().member()).isEqualTo(3);
        assertThat(newest().first().next()).contains("--peers", "--cluster-token");
    }

    @Test
    void refusalsOfAPeerPortAreReportedWithTheirCause() {
        one.match(3, 0).lastHeard(3, 60_000);
        assertThat(refused("wrong_cluster")).isEqualTo(CauseCode.WRONG_CLUSTER);
        assertThat(refused("receiver_lost_data")).isEqualTo(CauseCode.LOST_DATA);
        assertThat(refused("wrong_receiver")).isEqualTo(CauseCode.HANDSHAKE_REFUSED);
        assertThat(refused("http_404")).as("another port").isEqualTo(CauseCode.HANDSHAKE_REFUSED);
        assertThat(refused("member_removed")).isEqualTo(CauseCode.REMOVED);
        assertThat(refused("connection_refused")).isEqualTo(CauseCode.UNREACHABLE);
    }

    private CauseCode refused(String cause) {
        one.link(3, cause, "it answered 409");
        return why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.UNREACHABLE)), one, two).first().code();
    }

    @Test
    void aLostQuorumIsReportedBeforeMissingMembers() {
        one.committed = 100;
        one.applied = 100;
        one.match(2, 100).match(3, 100).lastHeard(2, 60_000).lastHeard(3, 60_000);
        Diagnosis diagnosis = why(new WhyQuestion.AboutEntry(120),
                List.of(silent(2, SilentMember.FailureKind.REFUSED), silent(3, SilentMember.FailureKind.NO_ANSWER)), one);
        assertThat(diagnosis.answer()).isEqualTo("entry 120 is not committed");
        assertThat(diagnosis.quorum()).containsExactly("needs 2 of {1,2,3}; has {1}");
        assertThat(diagnosis.causes()).extracting(Cause::code).containsExactly(CauseCode.QUORUM_LOST, CauseCode.PAUSED,
                CauseCode.UNREACHABLE);
        assertThat(diagnosis.voters()).extracting(VoterReason::code).containsExactly(null, CauseCode.UNREACHABLE, CauseCode.PAUSED);
    }

    @Test
    void aMemberThatOtherMembersReachIsNotUnreachable() {
        one.match(3, 100);
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.UNREACHABLE)), one, two);
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.CLIENT_PORT_SILENT);
        assertThat(diagnosis.causes()).extracting(Cause::code).doesNotContain(CauseCode.UNREACHABLE);
    }

    @Test
    void aSnapshotIsReportedWithItsProgress() {
        one.match(3, 0).match(2, EvidenceBuilder.LAST).state = "StateSnapshot";
        one.link(new Link(3, "http://peer3", true, 9_000, 0, "", "", 0, 100, -1, 1, 0, new SnapshotProgress(90, 250, 1_000, 700), null,
                null));
        three.applied = 0;
        three.last = 0;
        assertThat(newest().first().code()).isEqualTo(CauseCode.SNAPSHOT_PENDING);
        assertThat(newest().first().sentence()).isEqualTo("member 3 is receiving the snapshot of index 90: 25 % of 1000 bytes");
    }

    @Test
    void aFullQueueToAMemberIsReported() {
        one.match(3, 0).link(new Link(3, "http://peer3", true, 9_000, 0, "", "", 100, 100, 10, 1, 0, null, null, null));
        three.applied = 0;
        three.last = 0;
        assertThat(newest().first().code()).isEqualTo(CauseCode.SEND_QUEUE_FULL);
    }

    @Test
    void aMemberThatAppliesEntriesSlowlyIsReported() {
        three.applied = 10;
        assertThat(newest().healthy()).as("one batch under load").isTrue();
        three.committed = three.last = three.stable = 20_000;
        assertThat(newest().first().code()).isEqualTo(CauseCode.APPLY_BEHIND);
        assertThat(newest().first().sentence()).isEqualTo("member 3 has entry 120, but has applied only up to 10");
        assertThat(newest().healthy()).isFalse();
    }

    /// Under load, members always have a few entries that they have not applied yet.
    @Test
    void aMemberThatAppliesTheNewestEntriesIsNotReported() {
        three.applied = 118;
        assertThat(newest().healthy()).isTrue();
    }

    @Test
    void aMemberWithADifferentStoreIsReported() {
        three.notServingReason = "state_differs";
        assertThat(newest().first().code()).isEqualTo(CauseCode.STATE_DIFFERS);
        assertThat(newest().first().member()).isEqualTo(3);
    }

    @Test
    void aBusyLeaderIsReported() {
        one.loopAnswers = false;
        one.loop = new Loop(7, false, 5_000, 0, 0, -1);
        assertThat(newest().first().code()).isEqualTo(CauseCode.PAUSED);
        one.loop = new Loop(7, false, 5_000, 118, 0, -1);
        assertThat(newest().first().code()).isEqualTo(CauseCode.APPLY_STUCK);
        assertThat(newest().first().sentence()).isEqualTo("member 1 has been applying entry 118 for 5.0 s");
    }

    @Test
    void aStalledDiskOfTheLeaderIsReportedWithoutSlowFollowers() {
        one.writer = new Writer(false, 1 << 30, 4, 700, new Evidence.RecentSyncs(3, 3, 0));
        assertThat(newest().first().code()).isEqualTo(CauseCode.DISK_STALLED);
    }

    @Test
    void aLeaderThatOnlyFollowersReachIsStillTheLeader() {
        Diagnosis diagnosis = why(new WhyQuestion.AboutEntry(EvidenceBuilder.LAST),
                List.of(silent(1, SilentMember.FailureKind.UNREACHABLE)), two,
                three);
        assertThat(diagnosis.answer())
                .isEqualTo("member 1 leads, as members 2 and 3 report, but does not answer at http://client1; entry 120 is committed");
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.CLIENT_PORT_SILENT);
        assertThat(diagnosis.first().member()).isEqualTo(1);
        assertThat(diagnosis.first().evidence()).first().isEqualTo("request to http://client1: no response");
        assertThat(diagnosis.causes()).hasSize(1);
    }

    @Test
    void aFailedLeaderIsNotReportedAsLeader() {
        two.lastHeard(1, 600);
        three.link(1, "connection_refused", "");
        List<SilentMember> silent = List.of(silent(1, SilentMember.FailureKind.REFUSED));
        assertThat(why(new WhyQuestion.Newest(), silent, two, three).answer()).isEqualTo("the leader did not answer, and may have stopped");
        two.link(1, "connection_refused", "");
        assertThat(why(new WhyQuestion.Newest(), silent, two, three).answer()).startsWith("there is no leader");
    }

    /// A leader without enough CPU sends its heartbeats late, but its followers keep it and entries are committed.
    @Test
    void aLateLeaderIsNotReportedAsMissing() {
        two.lastHeard(1, 600);
        three.lastHeard(1, 600);
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(1, SilentMember.FailureKind.NO_ANSWER)), two, three);
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.CLIENT_PORT_SILENT);
        assertThat(diagnosis.answer()).isEqualTo("the leader did not answer, and may have stopped");
    }

    @Test
    void aLeaderThatClientsDoNotReachIsReported() {
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(1, SilentMember.FailureKind.UNREACHABLE)), one, two, three);
        assertThat(diagnosis.answer()).isEqualTo("entry 120, the newest, is committed and applied everywhere");
        assertThat(diagnosis.causes()).extracting(Cause::sentence)
                .containsExactly("member 1 is running, but does not answer at http://client1");
    }

    @Test
    void anIsolatedMemberDoesNotProveThatTheQuorumIsLost() {
        three.lead = 0;
        three.link(1, "no_answer", "").link(2, "no_answer", "").lastHeard(1, 60_000).lastHeard(2, 60_000);
        // loopback addresses lead to this machine, where another process or none may listen
        for (SilentMember.FailureKind how : List.of(SilentMember.FailureKind.UNREACHABLE, SilentMember.FailureKind.REFUSED)) {
            Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(1, how), silent(2, how)), three);
            assertThat(diagnosis.first().code()).isEqualTo(CauseCode.ISOLATED);
            assertThat(diagnosis.first().sentence()).isEqualTo(
                    "no majority is reachable from here: needs 2 of {1,2,3}; has {3}; members 1 and 2 may be running with a leader of their own");
            assertThat(diagnosis.answer()).isEqualTo("the members that answered do not know of a leader");
        }
        three.link(1, "connection_refused", "").link(2, "connection_refused", "");
        assertThat(why(new WhyQuestion.Newest(),
                List.of(silent(1, SilentMember.FailureKind.REFUSED), silent(2, SilentMember.FailureKind.REFUSED)), three)
                .first().code()).isEqualTo(CauseCode.QUORUM_LOST);
    }

    /// A member that accepts connections without answering may run, and only lack file descriptors.
    @Test
    void aSilentMemberIsDownOnlyIfAnotherMemberReachesItsMachine() {
        List<SilentMember> silent = List.of(silent(1, SilentMember.FailureKind.NO_ANSWER), silent(2, SilentMember.FailureKind.NO_ANSWER));
        three.lead = 0;
        three.lastHeard(1, 60_000).lastHeard(2, 60_000);
        three.link(1, "no_answer", "").link(2, "no_answer", "");
        assertThat(why(new WhyQuestion.Newest(), silent, three).first().code()).isEqualTo(CauseCode.QUORUM_LOST);
        three.connectMillis = Link.CONNECT_MILLIS_MAX;
        three.link(1, "no_answer", "").link(2, "no_answer", "");
        assertThat(why(new WhyQuestion.Newest(), silent, three).first().code()).isEqualTo(CauseCode.ISOLATED);
        three.connectMillis = -1;
        three.link(1, "no_answer", "").link(2, "no_answer", "");
        assertThat(why(new WhyQuestion.Newest(), silent, three).first().code()).as("not measured yet").isEqualTo(CauseCode.ISOLATED);
    }

    @Test
    void theNextStepIsNeverDestructive() {
        assertThat(CauseCode.LOST_DATA.next()).contains("--dry-run");
        assertThat(CauseCode.values()).extracting(CauseCode::next).noneMatch(next -> next.contains("recover"));
    }

    @Test
    void followersWithoutMessagesToEachOtherAreNotReportedAsPartitioned() {
        two.heard.removeIf(h -> h.peer() == 3);
        three.heard.removeIf(h -> h.peer() == 2);
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(1, SilentMember.FailureKind.UNREACHABLE)), two, three);
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.CLIENT_PORT_SILENT);
    }

    @Test
    void votersAreKnownFromTheMemberListOfABusyMember() {
        two.lead = 0;
        two.loopAnswers = false;
        Diagnosis diagnosis = why(new WhyQuestion.Newest(),
                List.of(silent(1, SilentMember.FailureKind.REFUSED), silent(3, SilentMember.FailureKind.REFUSED)),
                two.lastHeard(1, 60_000).lastHeard(3, 60_000));
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.QUORUM_LOST);
        assertThat(diagnosis.quorum()).containsExactly("needs 2 of {1,2,3}; has {2}");
    }

    @Test
    void aLeaderWithoutAMajorityIsNotTheLeader() {
        two.term = 6;
        two.lead = 0;
        assertThat(newest().answer()).startsWith("entry 120, the newest,");
        three.term = 6;
        three.lead = 0;
        assertThat(newest().answer()).startsWith("there is no leader");
    }

    @Test
    void aJointConfigurationWithoutBothMajoritiesIsReported() {
        one.votersOutgoing = two.votersOutgoing = three.votersOutgoing = List.of(1L, 3L);
        one.committed = two.committed = three.committed = 100;
        one.match(3, 100);
        assertThat(newest().first().code()).isEqualTo(CauseCode.JOINT_CONFIGURATION);
        assertThat(newest().first().sentence())
                .isEqualTo("a membership change is in progress and waits for member 3: needs 2 of {1,3}; has {1}");
        one.match(2, 100);
        assertThat(newest().causes()).extracting(Cause::code).doesNotContain(CauseCode.JOINT_CONFIGURATION);
    }

    @Test
    void theLimitOfUncommittedBytesIsReportedForThreeElectionTimeouts() {
        one.limitHitAgoMillis = 3_000;
        assertThat(newest().first().code()).isEqualTo(CauseCode.UNCOMMITTED_LIMIT);
        one.limitHitAgoMillis = 3_001;
        assertThat(newest().first().code()).isEqualTo(CauseCode.NOTHING_WAITS);
    }

    @Test
    void aOneWayFaultIsReportedWithTheMemberWhoseMessagesAreLost() {
        one.lastHeard(3, 60_000);
        assertThat(newest().first().sentence())
                .isEqualTo("messages from member 3 do not reach member 1, while messages in the other direction arrive");
        one.lastHeard(3, 0);
        three.lastHeard(1, 60_000);
        assertThat(newest().first().sentence())
                .isEqualTo("messages from member 1 do not reach member 3, while messages in the other direction arrive");
        one.connectMillis = Link.CONNECT_MILLIS_MAX;
        one.link(3, "no_answer", "");
        assertThat(newest().first().sentence())
                .isEqualTo("member 3 is running, but does not answer member 1 at its peer URL http://peer3 for 9.0 s");
    }

    @Test
    void connectionsInOnlyOneDirectionIndicateAClosedPort() {
        one.match(3, 0).lastHeard(3, 60_000).link(3, "connection_refused", "Connection refused");
        three.lastHeard(1, 60_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.PEER_PORT_SILENT);
        assertThat(newest().first().sentence())
                .isEqualTo("member 3 is running, but refuses member 1 at its peer URL http://peer3 for 9.0 s");
        assertThat(newest().first().next()).contains("do not restart");
        one.link(3, "no_answer", "");
        three.link(1, "no_answer", "");
        assertThat(newest().first().code()).as("neither connects").isEqualTo(CauseCode.PARTITION);
    }

    @Test
    void aPartitionBetweenFollowersIsReportedAlthoughNoRequestWaits() {
        two.link(3, "no_answer", "");
        three.link(2, "silent", "");
        assertThat(newest().first().code()).isEqualTo(CauseCode.PARTITION);
        assertThat(newest().first().sentence()).isEqualTo("members 2 and 3 are running, but the network between them is cut");
    }

    @Test
    void aMemberStartedWithOtherPeersIsDistinguishedFromAMemberOfAnotherCluster() {
        three.clusterId = "c2";
        three.lead = 0;
        three.peerUrl = "http://typo";
        one.match(3, 0).lastHeard(3, 60_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.PEERS_DIFFER);
        assertThat(newest().first().sentence()).isEqualTo("member 3 was started with a different --peers than member 1");
        assertThat(newest().first().evidence())
                .contains("member 2 is at http://peer2 according to member 1, but at http://typo2 according to member 3");
        three.peerUrl = "http://peer";
        assertThat(newest().first().sentence()).isEqualTo("member 3 was started with a different --cluster-token than member 1");
    }

    @Test
    void theReasonOfAnExitIsReported() {
        one.match(3, 0).lastHeard(3, 60_000);
        two.exit = new Exit(78, "corrupt", "a record is damaged", 5_000);
        two.link(3, "connection_refused", "");
        List<SilentMember> silent = List.of(silent(3, SilentMember.FailureKind.REFUSED));
        Diagnosis damaged = why(new WhyQuestion.Newest(), silent, one.link(3, "connection_refused", ""), two);
        assertThat(damaged.first().code()).isEqualTo(CauseCode.EXITED);
        assertThat(damaged.first().sentence()).isEqualTo("member 3 exited 5.0 s ago with status 78 (corrupt): a record is damaged");
        two.exit = new Exit(76, "data_missing", "nothing is stored", 5_000);
        assertThat(why(new WhyQuestion.Newest(), silent, one, two.link(3, "connection_refused", "")).first().code())
                .isEqualTo(CauseCode.LOST_DATA);
        two.exit = null;
        assertThat(why(new WhyQuestion.Newest(), silent, one, two.link(3, "connection_refused", "")).first().code())
                .isEqualTo(CauseCode.UNREACHABLE);
    }

    @Test
    void aCpuLimitIsReportedBeforeTheDiskThatItSlowsDown() {
        three.writer = new Writer(false, 1 << 30, 4, 700, new Evidence.RecentSyncs(6, 3, 0));
        assertThat(newest().first().code()).isEqualTo(CauseCode.DISK_STALLED);
        three.cpu = new Cpu(3, 5_000, 0, 0, 0, 0, 0, 0);
        assertThat(newest().first().code()).as("one long pause").isEqualTo(CauseCode.DISK_STALLED);
        three.cpu = new Cpu(20, 2_500, 0, 0, 0, 0, 0, 0);
        assertThat(newest().first().code()).isEqualTo(CauseCode.CPU_STARVED);
        three.cpu = new Cpu(0, 0, 4_000, 0, 0, 0, 0, 0);
        assertThat(newest().first().sentence()).isEqualTo("member 3 gets too little CPU: its limit stopped it for 4.0 s in the last 10 s");
        three.cpu = new Cpu(20, 2_500, 0, 4_000, 0, 0, 0, 3);
        assertThat(newest().first().code()).as("the heap is nearly empty").isEqualTo(CauseCode.CPU_STARVED);
        three.cpu = new Cpu(20, 2_500, 0, 4_000, 0, 0, 0, 90);
        assertThat(newest().first().code()).isEqualTo(CauseCode.MEMORY_SHORT);
        three.cpu = new Cpu(20, 2_500, 28_700, 2_700, 0, 0, 0, 90);
        assertThat(newest().first().code()).as("a lack of CPU makes garbage collection slow").isEqualTo(CauseCode.CPU_STARVED);
    }

    @Test
    void connectionsSlowerThanAHeartbeatIntervalAreReported() {
        one.connectMillis = 99;
        one.link(3, "", "");
        assertThat(newest().healthy()).isTrue();
        one.connectMillis = 100;
        one.link(3, "", "");
        assertThat(newest().first().code()).isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void anAlarmOfSeveralMembersIsOneCause() {
        one.alarms = two.alarms = three.alarms = List.of(new Alarm("store_full", "the store is full", "delete keys"));
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.STORE_FULL);
        assertThat(newest().first().next()).isEqualTo("delete keys");
    }

    @Test
    void aFullDiskAndAFullMailboxAreReported() {
        three.writer = new Writer(true, 0, 4, 0, new Evidence.RecentSyncs(3, 3, 0));
        assertThat(newest().first().code()).isEqualTo(CauseCode.DISK_FULL);
        three.loop = new Loop(10_000, true, 0, 0, 0, -1);
        assertThat(newest().first().code()).as("it explains the other").isEqualTo(CauseCode.DISK_FULL);
        three.writer = new Writer(false, 1 << 30, 0, 0, new Evidence.RecentSyncs(3, 3, 0));
        assertThat(newest().first().code()).isEqualTo(CauseCode.MAILBOX_FULL);
    }

    @Test
    void aMemberThatLacks100EntriesIsBehind() {
        one.match(3, 21);
        three.last = three.applied = 21;
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.IN_FLIGHT);
        one.match(3, 20);
        three.last = three.applied = 20;
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.BEHIND);
        one.inflightsFull = true;
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.WINDOW_FULL);
    }

    @Test
    void aReadIndexRequestIsLateAfterTwoTicks() {
        three.waiting = new WaitingRequests(0, 0, new WaitingReads(1, 0, 1, 200, 0, 0));
        assertThat(why(new WhyQuestion.AboutReads(), List.of(), one, two, three).healthy()).isTrue();
        three.waiting = new WaitingRequests(0, 0, new WaitingReads(1, 0, 1, 201, 0, 0));
        assertThat(why(new WhyQuestion.AboutReads(), List.of(), one, two, three).first().member()).isEqualTo(3);
    }

    /// Raft paper, section 5.4.2: a majority is not sufficient for such an entry.
    @Test
    void anEntryOfAnEarlierTermWaitsForAnEntryOfTheCurrentTerm() {
        one.committed = two.committed = three.committed = 100;
        one.firstIndexOfTerm = 115;
        one.match(2, 112).match(3, 112);
        Diagnosis diagnosis = why(new WhyQuestion.AboutEntry(110), List.of(), one, two, three);
        assertThat(diagnosis.quorum()).containsExactly("needs 2 of {1,2,3}; has {1}");
    }

    @Test
    void anEntryThatTheLeaderWillOverwriteIsReported() {
        one.entry = new EntryPlace(110, 5, "stable");
        two.entry = new EntryPlace(110, 5, "stable");
        three.entry = new EntryPlace(110, 4, "stable");
        assertThat(why(new WhyQuestion.AboutEntry(110), List.of(), one, two, three).causes())
                .filteredOn(c -> c.code() == CauseCode.OVERWRITTEN)
                .extracting(Cause::member).containsExactly(3L);
    }

    @Test
    void aDiskIsReportedOnlyAfterRecentSlowSyncs() {
        one.committed = two.committed = three.committed = 100;
        one.match(2, 110).match(3, 110);
        two.stable = three.stable = 110;
        assertThat(newest().healthy()).isTrue();
        assertThat(newest().causes()).extracting(Cause::code).containsOnly(CauseCode.IN_FLIGHT);
        two.slowSyncMillis = three.slowSyncMillis = 240;
        assertThat(newest().healthy()).as("a busy machine").isTrue();
        two.slowSyncMillis = 260;
        three.slowSyncMillis = 900;
        Diagnosis slow = newest();
        assertThat(slow.healthy()).isFalse();
        assertThat(slow.causes()).as("the slower disk first").extracting(Cause::member).containsExactly(3L, 2L);
        assertThat(slow.first().sentence()).isEqualTo("member 3's disk delays entries by up to 900 ms: 10 are not durable yet");
    }

    /// A pause during a sync makes the measured sync longer.
    @Test
    void aPauseIsNotReportedAsASlowDisk() {
        one.committed = two.committed = three.committed = 100;
        one.match(3, 110);
        three.stable = 110;
        three.slowSyncMillis = 5_000;
        assertThat(newest().first().code()).isEqualTo(CauseCode.LOG_WRITER_QUEUE);
        three.loop = new Loop(0, false, 0, 0, 5_000, 4_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.PAUSED);
        assertThat(newest().first().sentence()).isEqualTo("member 3 was paused for 5.0 s and resumed 4.0 s ago");
        three.loop = new Loop(0, false, 0, 0, 2_000, 4_000);
        assertThat(newest().first().code()).as("the disk is slow, too").isEqualTo(CauseCode.LOG_WRITER_QUEUE);
        three.slowSyncMillis = 400;
        three.loop = new Loop(0, false, 0, 0, 0, -1);
        three.cpu = new Cpu(1, 300, 0, 0, 300, 0, 0, 0);
        assertThat(newest().first().code()).as("a short pause").isEqualTo(CauseCode.IN_FLIGHT);
    }

    @Test
    void theCauseWithTheLongestDelayIsReportedFirst() {
        one.committed = two.committed = three.committed = 100;
        one.match(2, 110).match(3, 110);
        one.connectMillis = 100;
        one.link(2, "", "");
        three.stable = 110;
        three.slowSyncMillis = 900;
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.LOG_WRITER_QUEUE, CauseCode.SLOW_NETWORK);
        three.slowSyncMillis = 300;
        one.connectMillis = 400;
        one.link(2, "", "");
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.SLOW_NETWORK, CauseCode.LOG_WRITER_QUEUE);
    }

    @Test
    void theLoadOfTheMachineIsEvidenceForALackOfCpu() {
        three.cpu = new Cpu(20, 2_500, 0, 0, 400, 35, 120 << 20, 0);
        assertThat(newest().first().evidence()).contains("member 3's machine: processes waited for a CPU 35 % of the time in the last 10 s",
                "member 3: 120 MiB of its memory is swapped out");
    }

    @Test
    void repeatedLeaderChangesAreReportedBetweenElections() {
        two.leaderChanges = 4;
        assertThat(newest().healthy()).isTrue();
        two.leaderChanges = 5;
        assertThat(newest().healthy()).isFalse();
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.LEADER_UNSTABLE);
        assertThat(newest().first().sentence()).isEqualTo("the leader changed 5 times in the last minute");
        assertThat(why(new WhyQuestion.AboutEntry(110), List.of(), one, two, three).healthy()).as("an entry that is applied").isTrue();
        one.lead = two.lead = three.lead = 0;
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.LEADER_UNSTABLE, CauseCode.ELECTION_RUNNING);
        one.lead = two.lead = three.lead = 1;
        three.writer = new Writer(true, 0, 4, 0, new Evidence.RecentSyncs(3, 3, 0));
        assertThat(newest().causes()).extracting(Cause::code).as("a problem that lasts comes first")
                .containsExactly(CauseCode.DISK_FULL, CauseCode.LEADER_UNSTABLE);
    }

    @Test
    void aFlappingConnectionIsReportedOnce() {
        one.breaks = three.breaks = 8;
        one.link(3, "", "");
        three.link(1, "", "");
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.LINK_UNSTABLE);
        assertThat(newest().first().member()).isEqualTo(3);
        assertThat(newest().first().sentence()).isEqualTo("the connection from member 1 to member 3 broke 8 times in the last minute");
        one.link(new Link(3, "http://peer3", true, 20_000, 8, "", "", 0, 100, -1, 1, 0, null, null, null));
        three.link(new Link(1, "http://peer1", true, 20_000, 8, "", "", 0, 100, -1, 1, 0, null, null, null));
        assertThat(newest().healthy()).as("repaired").isTrue();
    }

    @Test
    void aReadThatWaitsForAppliedEntriesIsReported() {
        three.applied = 100;
        three.waiting = new WaitingRequests(0, 0, new WaitingReads(1, 0, 0, -1, 1, 120));
        assertThat(why(new WhyQuestion.AboutReads(), List.of(), one, two, three).first().code()).isEqualTo(CauseCode.READ_WAITS_FOR_APPLY);
    }

    /// Member 2 stopped, and member 3 was paused a moment later: member 1 does not know yet that member 3 is silent.
    @Test
    void aPausedMemberThatWasHeardRecentlyIsNotReportedAsPartitioned() {
        one.lead = 0;
        one.link(2, "connection_refused", "").lastHeard(2, 60_000).lastHeard(3, 500);
        List<SilentMember> silent = List.of(silent(2, SilentMember.FailureKind.REFUSED), silent(3, SilentMember.FailureKind.NO_ANSWER));
        assertThat(why(new WhyQuestion.Newest(), silent, one).first().code()).isEqualTo(CauseCode.ELECTION_RUNNING);
        one.lastHeard(3, 1_100);
        assertThat(why(new WhyQuestion.Newest(), silent, one).first().code()).isEqualTo(CauseCode.QUORUM_LOST);
    }

    @Test
    void aMemberThatReportedTooLittleCpuIsNotReportedAsPaused() {
        List<SilentMember> silent = List.of(silent(3, SilentMember.FailureKind.NO_ANSWER));
        one.match(3, 0).lastHeard(3, 5_000);
        assertThat(why(new WhyQuestion.Newest(), silent, one, two).first().code()).isEqualTo(CauseCode.PAUSED);
        two.shortage = new Shortage("cpu_starved", "it waited for a processor for 4000 ms of the last 10 s", 2_000);
        two.link(3, "", "");
        Cause cause = why(new WhyQuestion.Newest(), silent, one, two).first();
        assertThat(cause.code()).isEqualTo(CauseCode.CPU_STARVED);
        assertThat(cause.member()).isEqualTo(3);
        assertThat(cause.evidence()).contains("member 3 reported 2.0 s ago: it waited for a processor for 4000 ms of the last 10 s");
    }

    @Test
    void withoutEvidenceThereIsNoDiagnosis() {
        assertThatThrownBy(() -> Why.diagnose(new ClusterEvidence(List.of(), List.of()), new WhyQuestion.Newest()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aSteadilySlowDiskIsReportedEvenIfNoEntryWaits() {
        one.steadySyncMillis = 49;
        assertThat(newest().healthy()).isTrue();
        one.steadySyncMillis = 50;
        three.steadySyncMillis = 120;
        assertThat(newest().healthy()).isFalse();
        assertThat(newest().causes()).extracting(Cause::member).containsExactly(3L, 1L);
        assertThat(newest().first().sentence()).isEqualTo("member 3's disk is slow: it delays every entry by 120 ms or more");
    }

    @Test
    void theAgeOfMissingEntriesDecidesWhetherAMemberIsBehind() {
        one.match(3, 1);
        three.last = three.applied = 1;
        one.lags = List.of(new Evidence.Lag(3, 119, 9_000, false, 0));
        assertThat(newest().healthy()).as("many clients write at once").isTrue();
        one.lags = List.of(new Evidence.Lag(3, 119, 9_000, false, 60_000));
        assertThat(newest().first().code()).as("older than the connection").isEqualTo(CauseCode.BEHIND);
        one.lags = List.of(new Evidence.Lag(3, 119, 9_000, false, 3_000));
        assertThat(newest().first().code()).as("it fell behind while it was connected").isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void packetLossIsReportedUnlessAPauseExplainsIt() {
        one.lossPercent = 20;
        one.link(3, "", "");
        assertThat(newest().first().sentence()).isEqualTo("connections from member 1 to member 3 lose about 20 % of their packets");
        one.cpu = new Cpu(1, 950, 0, 0, 950, 0, 0, 0);
        assertThat(newest().healthy()).isTrue();
    }

    @Test
    void theLeaderIsNamedIfOnlyItsConnectionsAreSlow() {
        one.connectMillis = 150;
        one.link(2, "", "").link(3, "", "");
        assertThat(newest().causes()).extracting(Cause::member).containsOnly(1L);
    }

    @Test
    void aSlowNetworkExplainsWhyAMemberDoesNotAnswer() {
        one.lossPercent = 50;
        one.link(3, "", "").lastHeard(3, 900);
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.NO_ANSWER)), one, two).first().code())
                .isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void aNewConnectionThatFallsSilentAtTheFirstAppendIsReported() {
        one.breaks = 1;
        one.link(3, "", "").match(3, 100).state = "StateProbe";
        three.last = three.applied = 100;
        assertThat(newest().first().code()).isEqualTo(CauseCode.PROBING);
        three.lastHeard(1, 400);
        assertThat(newest().first().next()).contains("MTU");
    }

    @Test
    void aDiskIsReportedBeforeItIsFull() {
        three.writer = new Writer(false, 8 << 20, 0, 0, three.writer.syncs());
        assertThat(newest().first().sentence()).isEqualTo("member 3's disk is nearly full");
    }

    @Test
    void aMissingLearnerIsReportedWhileTheNewestEntryIsInFlight() {
        one.learners = two.learners = three.learners = List.of(4L);
        one.committed = two.committed = three.committed = 100;
        one.match(2, 110).match(3, 110);
        Cause first = why(new WhyQuestion.Newest(), List.of(silent(4, SilentMember.FailureKind.NO_URL)), one, two, three).first();
        assertThat(first.sentence()).isEqualTo("no member has heard from member 4 yet");
    }

    @Test
    void silenceOnALossyLinkIsNotAPartition() {
        one.lossPercent = 50;
        one.link(3, "", "").lastHeard(3, 2_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void aMemberWhoseTimingDoesNotFitTheOthersIsReported() {
        three.tickMillis = 500;
        assertThat(newest().healthy()).as("two heartbeats fit into the others' election timeout").isTrue();
        three.tickMillis = 501;
        assertThat(newest().causes()).extracting(Cause::code, Cause::member).containsExactly(tuple(CauseCode.TIMING_DIFFERS, 3L));
        assertThat(newest().first().sentence()).contains("heartbeat interval is too long");
        three.tickMillis = 10;
        assertThat(newest().causes()).extracting(Cause::code, Cause::member).containsExactly(tuple(CauseCode.TIMING_DIFFERS, 3L));
        assertThat(newest().first().sentence()).contains("election timeout is too short");
        assertThat(newest().first().evidence()).contains("member 3: --heartbeat 10ms --election 100ms");
        assertThat(why(new WhyQuestion.Newest(), List.of(), one, three).causes()).as("one against one")
                .filteredOn(cause -> cause.code() == CauseCode.TIMING_DIFFERS).extracting(Cause::member).containsExactly(0L);
    }

    @Test
    void aDiskWithoutAnyFreeByteIsReportedBeforeAWriteFails() {
        three.writer = new Writer(false, 0, 0, 0, new Evidence.RecentSyncs(3, 3, 0));
        assertThat(newest().first().code()).isEqualTo(CauseCode.DISK_FULL);
        three.writer = new Writer(false, -1, 0, 0, new Evidence.RecentSyncs(3, 3, 0));
        assertThat(newest().healthy()).as("the free space is unknown").isTrue();
    }

    @Test
    void aSilentClientPortComesAfterOtherProblems() {
        two.writer = new Writer(false, 1 << 20, 0, 0, new Evidence.RecentSyncs(3, 3, 0));
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.NO_ANSWER)), one, two);
        assertThat(diagnosis.causes()).extracting(Cause::code).containsExactly(CauseCode.DISK_FULL, CauseCode.CLIENT_PORT_SILENT);
    }

    @Test
    void aSlowNetworkExplainsASilentLeader() {
        two.connectMillis = 240;
        two.link(1, "", "");
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(1, SilentMember.FailureKind.NO_ANSWER)), two, three);
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.SLOW_NETWORK);
        assertThat(diagnosis.first().member()).isEqualTo(1);
    }

    @Test
    void aSlowNetworkIsReportedEvenIfTheMemberHasTheUncommittedEntry() {
        one.committed = one.applied = two.committed = two.applied = 100;
        one.match(1, 100).match(2, 100).connectMillis = 300;
        one.link(3, "", "");
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.NO_ANSWER)), one, two);
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void aMemberThatLagsAndAnswersLateOverAFastNetworkLacksCpu() {
        one.match(3, 100).lags = List.of(new Evidence.Lag(3, 20, 2_000, false, 2_000));
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.NO_ANSWER)), one, two).first().code())
                .isEqualTo(CauseCode.CPU_STARVED);
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.UNREACHABLE)), one, two).first().code())
                .as("a firewall blocks the client port").isEqualTo(CauseCode.BEHIND);
    }

    @Test
    void connectionsThatBreakBecauseAMemberRestartsAreNotBlamedOnTheNetwork() {
        one.breaks = two.breaks = 8;
        one.link(3, "", "");
        two.link(3, "", "");
        three.uptimeMillis = 2_000;
        three.starts = 1;
        assertThat(newest().first().code()).as("one restart").isEqualTo(CauseCode.LINK_UNSTABLE);
        three.starts = 8;
        assertThat(newest().causes()).extracting(Cause::code, Cause::member).containsExactly(tuple(CauseCode.CRASH_LOOP, 3L));
    }

    @Test
    void repeatedPausesAreReportedBetweenTwoPauses() {
        three.cpu = new Evidence.Cpu(1, 2_000, 0, 0, 2_000, 0, 0, 0);
        assertThat(newest().healthy()).as("one pause").isTrue();
        three.cpu = new Evidence.Cpu(5, 4_300, 0, 0, 2_000, 0, 0, 0);
        assertThat(newest().first().sentence()).isEqualTo("member 3 pauses repeatedly: it did not run for 4.3 s of the last 10 s");
        three.cpu = new Evidence.Cpu(30, 4_300, 0, 0, 1_000, 0, 0, 0);
        assertThat(newest().first().code()).as("many short delays").isEqualTo(CauseCode.CPU_STARVED);
    }

    @Test
    void repeatedDiskStallsAreReportedBetweenTwoStalls() {
        three.slowSyncMillis = 999;
        assertThat(newest().healthy()).isTrue();
        three.slowSyncMillis = 2_000;
        assertThat(newest().first().sentence()).isEqualTo("member 3's disk stalls repeatedly for 2.0 s");
    }

    @Test
    void aSlowVoterComesBeforeAMissingLearner() {
        one.learners = two.learners = three.learners = List.of(4L);
        one.match(4, 0).steadySyncMillis = 400;
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(4, SilentMember.FailureKind.REFUSED)), one, two, three);
        assertThat(diagnosis.causes()).extracting(Cause::code).containsExactly(CauseCode.LOG_WRITER_QUEUE, CauseCode.UNREACHABLE);
    }

    @Test
    void aFirewallThatDropsOnlyNewConnectionsIsNotASlowNetwork() {
        one.connectMillis = Link.CONNECT_MILLIS_MAX;
        one.link(3, "", "");
        assertThat(newest().first().code()).isEqualTo(CauseCode.PEER_PORT_SILENT);
        one.lags = List.of(new Evidence.Lag(3, 20, 2_000, false, 2_000));
        assertThat(newest().first().code()).as("the existing connection is slow, too").isEqualTo(CauseCode.SLOW_NETWORK);
    }
}
