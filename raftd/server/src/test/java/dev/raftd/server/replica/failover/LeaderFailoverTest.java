package dev.raftd.server.replica.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Placement;
import dev.raftd.api.Ranking;
import dev.raftd.raft.Config;
import dev.raftd.raft.MemoryStorage;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.Ready;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.replica.host.ReplicaConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// One follower of member 1 with a real core. The test plays the other members, the transport and the clock.
final class LeaderFailoverTest {
    private static final long MILLIS = 1_000_000;
    private static final long LEADER = 1;
    private static final long TERM = 2;
    private static final long LAST_INDEX = 5;
    private static final ConfState THREE = new ConfState(List.of(1L, 2L, 3L), List.of(), List.of(), List.of(), false);

    private static final class TestFollower implements LeaderFailover.Host {
        final List<Runnable> probes = new ArrayList<>();
        final List<String> reasons = new ArrayList<>();
        /// When this member asked for pre-votes, in milliseconds.
        final List<Long> turns = new ArrayList<>();
        final List<Long> grants = new ArrayList<>();
        final RawNode raft;
        final LeaderFailover failover;
        private final long id;
        private final ConfState conf;
        Ranking ranking = Ranking.BY_ID;
        boolean mayLead = true;
        long silentTicks;
        private long nowMillis;

        TestFollower(long id, ConfState conf) {
            this.id = id;
            this.conf = conf;
            MemoryStorage storage = new MemoryStorage();
            storage.applySnapshot(new Snapshot(new byte[0], new SnapshotMetadata(conf, LAST_INDEX, TERM)));
            raft = new RawNode(Config.builder(id, storage, ticks -> ticks).electionTick(10).heartbeatTick(1).applied(LAST_INDEX)
                    .maxInflightMsgs(1).checkQuorum(true).preVote(true).build());
            failover = new LeaderFailover(id, new ReplicaConfig.ReplicaTiming(100, 10, ticks -> ticks), raft, this);
            conf.voters().stream().filter(peer -> peer != id).forEach(failover::streamOpened);
            receive(Message.builder(MessageType.MSG_HEARTBEAT).from(LEADER).term(TERM));
        }

        @Override
        public ConfState conf() {
            return conf;
        }

        @Override
        public Ranking ranking() {
            return ranking;
        }

        @Override
        public boolean mayLead() {
            return mayLead;
        }

        @Override
        public long silentTicks(long peer) {
            return silentTicks;
        }

        @Override
        public void probe(long peer, Runnable refused) {
            probes.add(refused);
        }

        @Override
        public void leaderDown(String reason) {
            reasons.add(reason);
        }

        void receive(Message.MessageBuilder message) {
            raft.step(message.to(id).build());
            turn();
        }

        void preVoteRequest(long from, long lastIndex) {
            Message request = Message.builder(MessageType.MSG_PRE_VOTE).from(from).to(id).term(TERM + 1).logTerm(TERM).index(lastIndex)
                    .build();
            if (failover.admitsPreVote(request, nowMillis * MILLIS)) {
                raft.step(request);
            }
            turn();
        }

        void streamEnds(long peer) {
            failover.streamEnded(peer);
            turn();
        }

        void leaderAnnouncesExit() {
            failover.exitAnnounced(LEADER, nowMillis * MILLIS);
            turn();
        }

        void leaderDies() {
            streamEnds(LEADER);
            probes.getLast().run();
            turn();
        }

        void pass(long millis) {
            for (long i = 0; i < millis; i++) {
                nowMillis++;
                turn();
            }
        }

        long leader() {
            return raft.basicStatus().lead();
        }

        private void turn() {
            failover.run(nowMillis * MILLIS);
            while (raft.hasReady()) {
                Ready ready = raft.ready();
                for (Message m : ready.messages()) {
                    if (m.type() == MessageType.MSG_PRE_VOTE && m.to() == LEADER) {
                        turns.add(nowMillis);
                    } else if (m.type() == MessageType.MSG_PRE_VOTE_RESP && !m.reject()) {
                        grants.add(m.to());
                    }
                }
                raft.advance();
            }
        }
    }

    private final TestFollower first = new TestFollower(2, THREE);
    private final TestFollower second = new TestFollower(3, THREE);

    @Test
    void followersOfADeadLeaderTakeTurnsForHalfAnElectionTimeout() {
        for (TestFollower follower : List.of(first, second)) {
            follower.leaderDies();
            follower.pass(2_000);
            assertThat(follower.reasons).containsExactly("its connection ended and its peer port refuses new ones");
        }
        assertThat(first.turns).containsExactly(0L, 40L, 120L, 280L);
        assertThat(second.turns).containsExactly(20L, 60L, 140L, 300L);
    }

    @Test
    void theBetterPlacedFollowerGoesFirstUnlessItsLogIsShorter() {
        for (TestFollower follower : List.of(first, second)) {
            follower.ranking = Ranking.of(List.of(new Placement(2, 0, "", 40, Placement.Availability.READY),
                    new Placement(3, 0, "", 2, Placement.Availability.READY)));
            follower.leaderDies();
        }
        second.preVoteRequest(2, LAST_INDEX);
        assertThat(second.grants).isEmpty();
        first.preVoteRequest(3, LAST_INDEX);
        first.pass(2_000);
        assertThat(second.turns).startsWith(0L);
        assertThat(first.turns).isEmpty();
        assertThat(first.grants).containsExactly(3L);

        second.preVoteRequest(2, LAST_INDEX + 1);
        assertThat(second.grants).containsExactly(2L);
    }

    @Test
    void aLeaderWhosePortAcceptsConnectionsIsKept() {
        first.streamEnds(LEADER);
        first.pass(2_000);
        assertThat(first.probes).hasSize(8);
        assertThat(first.leader()).isEqualTo(LEADER);
    }

    @Test
    void aRefusalFromBeforeTheLeadersNewestStreamDoesNotCount() {
        first.streamEnds(LEADER);
        first.failover.streamOpened(LEADER);
        first.streamEnds(LEADER);
        first.probes.getFirst().run();
        first.pass(100);
        assertThat(first.leader()).isEqualTo(LEADER);
    }

    @Test
    void anExitNoticeCountsOnlyTogetherWithTheEndOfTheStream() {
        first.leaderAnnouncesExit();
        first.pass(50);
        assertThat(first.leader()).isEqualTo(LEADER);
        first.streamEnds(LEADER);
        second.streamEnds(LEADER);
        second.leaderAnnouncesExit();
        assertThat(first.reasons).containsExactly("its process announced its exit").isEqualTo(second.reasons);
    }

    @Test
    void anOldExitNoticeDoesNotCount() {
        first.leaderAnnouncesExit();
        first.pass(100);
        first.streamEnds(LEADER);
        assertThat(first.leader()).isEqualTo(LEADER);
    }

    @Test
    void theEndOfAFollowersStreamIsIgnored() {
        first.streamEnds(3);
        assertThat(first.probes).isEmpty();
    }

    @Test
    void aMessageFromTheLeaderEndsTheTurns() {
        first.leaderDies();
        first.receive(Message.builder(MessageType.MSG_HEARTBEAT).from(LEADER).term(TERM));
        first.pass(500);
        assertThat(first.turns).containsExactly(0L);
        assertThat(first.leader()).isEqualTo(LEADER);
    }

    @Test
    void aMemberThatHasLostTheOtherStreamsTooSuspectsTheNetwork() {
        first.streamEnds(LEADER);
        first.streamEnds(3);
        first.failover.streamOpened(3);
        first.probes.getFirst().run();
        first.pass(100);
        assertThat(first.leader()).isEqualTo(LEADER);
    }

    @Test
    void aJointConfigurationNeedsWitnessesInBothHalves() {
        TestFollower joint = new TestFollower(2, new ConfState(List.of(1L, 2L, 3L), List.of(), List.of(1L, 2L, 4L), List.of(), false));
        joint.streamEnds(LEADER);
        assertThat(joint.probes).isEmpty();
    }

    @Test
    void aRequestThatCameTooEarlyIsGrantedAndItsSenderIsNotDisturbed() {
        second.preVoteRequest(2, LAST_INDEX);
        assertThat(second.grants).isEmpty();
        second.leaderDies();
        second.pass(500);
        assertThat(second.grants).containsExactly(2L);
        assertThat(second.turns).isEmpty();
    }

    @Test
    void ofTwoRequestsThatCrossOnlyOneIsGranted() {
        first.leaderDies();
        second.leaderDies();
        second.pass(20);
        first.preVoteRequest(3, LAST_INDEX);
        second.preVoteRequest(2, LAST_INDEX);
        assertThat(first.grants).isEmpty();
        assertThat(second.grants).containsExactly(2L);
    }

    @Test
    void theMemberWithTheLongerLogDoesNotWaitForItsTurn() {
        second.leaderDies();
        second.pass(1);
        second.preVoteRequest(2, LAST_INDEX - 1);
        assertThat(second.turns).containsExactly(1L);
    }

    @Test
    void noTurnInterruptsAnElection() {
        first.leaderDies();
        first.receive(Message.builder(MessageType.MSG_PRE_VOTE_RESP).from(3).term(TERM + 1));
        first.pass(500);
        assertThat(first.raft.basicStatus().state()).isEqualTo(StateType.CANDIDATE);
    }

    @Test
    void aSplitVoteIsRepeatedInTurnsOnceAllWitnessesHaveVoted() {
        TestFollower candidate = new TestFollower(3, new ConfState(List.of(1L, 2L, 3L, 4L, 5L), List.of(), List.of(), List.of(), false));
        candidate.leaderDies();
        candidate.pass(20);
        candidate.receive(Message.builder(MessageType.MSG_PRE_VOTE_RESP).from(4).term(TERM + 1));
        candidate.receive(Message.builder(MessageType.MSG_PRE_VOTE_RESP).from(5).term(TERM + 1));
        candidate.receive(Message.builder(MessageType.MSG_VOTE_RESP).from(2).term(TERM + 1).reject(true));
        candidate.receive(Message.builder(MessageType.MSG_VOTE_RESP).from(4).term(TERM + 1));
        candidate.pass(180);
        assertThat(candidate.turns).containsExactly(20L);

        candidate.receive(Message.builder(MessageType.MSG_VOTE_RESP).from(5).term(TERM + 1).reject(true));
        candidate.pass(2_000);
        assertThat(candidate.turns).containsExactly(20L, 220L, 300L, 460L);
    }

    @Test
    void aMemberThatMustNotLeadOnlyVotes() {
        first.mayLead = false;
        first.leaderDies();
        first.pass(100);
        first.preVoteRequest(3, LAST_INDEX);
        assertThat(first.turns).isEmpty();
        assertThat(first.grants).containsExactly(3L);
    }

    @Test
    void requestsAreNoLongerDroppedWhenTheElectionTimeoutPasses() {
        first.silentTicks = 8;
        first.leaderDies();
        first.pass(100);
        first.preVoteRequest(3, LAST_INDEX);
        assertThat(first.grants).containsExactly(3L);
    }
}
