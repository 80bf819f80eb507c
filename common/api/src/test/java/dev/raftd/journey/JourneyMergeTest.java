package dev.raftd.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.raftd.api.Journey.JourneyMember;
import dev.raftd.api.Journey.JourneyMissing;
import dev.raftd.api.Journey.JourneyStep;
import dev.raftd.api.Journey;
import dev.raftd.api.JourneyPart.JourneyExchange;
import dev.raftd.api.JourneyPart.JourneyStage;
import dev.raftd.api.JourneyPart;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Merges records of simulated members. The true times of all events are known, and each member records them with its own clock.
class JourneyMergeTest {
    private static final long MICRO = 1_000;
    private static final long TRUE_ORIGIN_MICROS = 1_700_000_000_000_000L;

    /// The record of one member.
    private static final class Member {
        final long id;
        final long skew;
        final List<JourneyStage> stages = new ArrayList<>();
        final List<JourneyExchange> exchanges = new ArrayList<>();
        long term = 2;
        String role = "follower";
        List<Long> votersOutgoing = List.of();
        long readingNanos;

        /// @param skew nanoseconds by which its clock is ahead
        Member(long id, long skew) {
            this.id = id;
            this.skew = skew;
        }

        /// @param trueMicros true time of the event
        Member at(long trueMicros, Stage stage, long peer) {
            stages.add(new JourneyStage(stage.toString(), peer, trueMicros * MICRO + skew));
            return this;
        }

        Member at(long trueMicros, Stage stage) {
            return at(trueMicros, stage, 0);
        }

        Member exchanged(long index, long peer, long sentMicros, long receivedMicros) {
            exchanges.add(new JourneyExchange(index, term, peer, sentMicros * MICRO + skew, receivedMicros * MICRO + skew));
            return this;
        }

        JourneyPart part() {
            stages.sort(Comparator.comparingLong(JourneyStage::nanos));
            return new JourneyPart(id, role, 9, term, "EntryNormal", "put \"k\" \"v\"", List.of(1L, 2L, 3L), votersOutgoing,
                    TRUE_ORIGIN_MICROS,
                    stages, exchanges, readingNanos);
        }
    }

    private static Member leader() {
        return new Member(1, 0).at(0, Stage.RECEIVED).at(10, Stage.PROPOSED).at(20, Stage.APPENDED).at(25, Stage.SENT, 2)
                .at(27, Stage.SENT, 3)
                .at(40, Stage.WRITE_BEGUN).at(815, Stage.SYNCED).at(500, Stage.ACK_RECEIVED, 2).at(800, Stage.ACK_RECEIVED, 3)
                .at(810, Stage.COMMITTED, 3).at(820, Stage.APPLIED).at(830, Stage.ANSWERED).exchanged(9, 2, 25, 500)
                .exchanged(9, 3, 27, 800);
    }

    private static Member leaderWithFastDisk() {
        Member leader = leader();
        leader.stages.removeIf(s -> s.stage().equals("synced"));
        return leader.at(300, Stage.SYNCED);
    }

    private static Member second(long skew) {
        return new Member(2, skew).at(125, Stage.APPEND_RECEIVED, 1).at(130, Stage.APPENDED).at(140, Stage.WRITE_BEGUN)
                .at(390, Stage.SYNCED)
                .at(400, Stage.ACK_SENT, 1).at(930, Stage.COMMITTED).at(940, Stage.APPLIED).exchanged(9, 1, 400, 125);
    }

    private static Member third(long skew) {
        return new Member(3, skew).at(127, Stage.APPEND_RECEIVED, 1).at(150, Stage.APPENDED).at(160, Stage.WRITE_BEGUN)
                .at(690, Stage.SYNCED)
                .at(700, Stage.ACK_SENT, 1).at(910, Stage.COMMITTED).at(950, Stage.APPLIED).exchanged(9, 1, 700, 127);
    }

    private static JourneyMember member(Journey journey, long id) {
        return journey.members().stream().filter(m -> m.id() == id).findFirst().orElseThrow();
    }

    private static long nanos(Journey journey, long id, Stage stage) {
        return member(journey, id).stages().stream().filter(s -> s.stage().equals(stage.toString())).findFirst().orElseThrow().nanos();
    }

    private static List<String> path(Journey journey) {
        List<String> path = new ArrayList<>();
        path.add(journey.critical().getFirst().from().member() + " " + journey.critical().getFirst().from().stage());
        journey.critical().forEach(step -> path.add(step.to().member() + " " + step.to().stage()));
        return path;
    }

    /// A member cannot read its wall clock and its monotonic clock at exactly the same time.
    @Test
    void theErrorIncludesTheErrorOfEachMembersOwnClock() {
        Member leader = leader();
        leader.readingNanos = 3;
        Member third = third(-3_000_000_000L);
        third.readingNanos = 40;
        Journey journey = JourneyMerge.of(List.of(leader.part(), third.part()), List.of());
        assertThat(member(journey, 3).clock().errorNanos()).isEqualTo(100 * MICRO + 43);
    }

    @Test
    void allTimesAreOnTheClockOfTheLeader() {
        Journey journey = JourneyMerge.of(List.of(second(70_000_000).part(), leader().part(), third(-3_000_000_000L).part()), List.of());
        assertThat(journey.members()).extracting(JourneyMember::id).containsExactly(1L, 2L, 3L);
        assertThat(journey.members()).extracting(JourneyMember::role).containsExactly("leader", "follower", "follower");
        assertThat(member(journey, 1).clock()).isNull();
        assertThat(member(journey, 2).clock().offsetNanos()).isEqualTo(70_000_000);
        assertThat(member(journey, 3).clock().offsetNanos()).isEqualTo(-3_000_000_000L);
        assertThat(member(journey, 3).clock().errorNanos()).isEqualTo(100 * MICRO);
        assertThat(nanos(journey, 3, Stage.SYNCED)).isEqualTo(690 * MICRO);
        assertThat(journey.startMicros()).isEqualTo(TRUE_ORIGIN_MICROS);
        assertThat(journey.totalNanos()).isEqualTo(950 * MICRO);
        assertThat(journey.text()).isEqualTo("put \"k\" \"v\"");
        assertThat(journey.notes()).isEmpty();
    }

    @Test
    void theQuorumContainsTheMembersThatTheLeaderHadCounted() {
        Journey journey = JourneyMerge.of(List.of(leader().part(), second(0).part(), third(0).part()), List.of());
        assertThat(journey.quorum().closedBy()).isEqualTo(3);
        assertThat(journey.quorum().acknowledged()).as("its own disk was later").containsExactly(2L, 3L);
        assertThat(journey.quorum().voters()).containsExactly(1L, 2L, 3L);
        assertThat(journey.quorum().nanos()).isEqualTo(810 * MICRO);
    }

    @Test
    void theCriticalPathContainsTheAcknowledgementThatCompletedTheQuorum() {
        Journey journey = JourneyMerge.of(List.of(leaderWithFastDisk().part(), second(0).part(), third(5_000_000).part()), List.of());
        assertThat(path(journey)).containsExactly("1 received", "1 proposed", "1 appended", "1 sent", "3 append-received", "3 appended",
                "3 write-begun", "3 synced", "3 ack-sent", "1 ack-received", "1 committed", "1 applied", "1 answered");
        assertThat(journey.critical().stream().mapToLong(JourneyStep::nanos).sum()).isEqualTo(830 * MICRO);
    }

    @Test
    void theCriticalPathContainsTheDiskOfTheLeaderIfItWasLast() {
        Member leader = new Member(1, 0).at(0, Stage.PROPOSED).at(20, Stage.APPENDED).at(25, Stage.SENT, 2).at(40, Stage.WRITE_BEGUN)
                .at(500, Stage.ACK_RECEIVED, 2).at(900, Stage.SYNCED).at(950, Stage.COMMITTED, 1).at(960, Stage.APPLIED)
                .exchanged(9, 2, 25, 500);
        Journey journey = JourneyMerge.of(List.of(leader.part(), second(0).part()), List.of());
        assertThat(path(journey)).containsExactly("1 proposed", "1 appended", "1 write-begun", "1 synced", "1 committed", "1 applied");
        assertThat(journey.quorum().acknowledged()).containsExactly(1L, 2L);
    }

    @Test
    void aForwardedWriteBeginsAndEndsOnTheFirstMember() {
        Member leader = new Member(1, 0).at(60, Stage.PROPOSAL_RECEIVED, 2).at(70, Stage.APPENDED).at(75, Stage.SENT, 2)
                .at(80, Stage.WRITE_BEGUN)
                .at(95, Stage.SYNCED).at(500, Stage.ACK_RECEIVED, 2).at(510, Stage.COMMITTED, 2).exchanged(9, 2, 75, 500);
        Member receiver = new Member(2, 44_000).at(0, Stage.RECEIVED).at(5, Stage.PROPOSED).at(10, Stage.FORWARDED)
                .at(125, Stage.APPEND_RECEIVED, 1)
                .at(130, Stage.APPENDED).at(140, Stage.WRITE_BEGUN).at(390, Stage.SYNCED).at(450, Stage.ACK_SENT, 1)
                .at(560, Stage.COMMITTED)
                .at(570, Stage.APPLIED).at(580, Stage.ANSWERED).exchanged(9, 1, 450, 125);
        Journey journey = JourneyMerge.of(List.of(receiver.part(), leader.part()), List.of(new JourneyMissing(3, "did not answer")));
        assertThat(path(journey)).containsExactly("2 received", "2 proposed", "2 forwarded", "1 proposal-received", "1 appended", "1 sent",
                "2 append-received", "2 appended", "2 write-begun", "2 synced", "2 ack-sent", "1 ack-received", "1 committed",
                "2 committed",
                "2 applied", "2 answered");
        assertThat(journey.missing()).containsExactly(new JourneyMissing(3, "did not answer"));
        assertThat(nanos(journey, 2, Stage.RECEIVED)).isZero();
    }

    @Test
    void theCriticalPathContainsTheSyncOfALeaderThatCommittedWithoutIt() {
        Member leader = leader();
        leader.stages.removeIf(s -> List.of("synced", "applied", "answered").contains(s.stage()));
        leader.at(80_000, Stage.SYNCED).at(80_010, Stage.APPLIED).at(80_020, Stage.ANSWERED);
        Journey journey = JourneyMerge.of(List.of(leader.part(), second(0).part(), third(0).part()), List.of());
        assertThat(path(journey)).containsExactly("1 received", "1 proposed", "1 appended", "1 write-begun", "1 synced", "1 applied",
                "1 answered");
        JourneyStage applied = member(journey, 1).stages().stream().filter(s -> s.stage().equals("applied")).findFirst().orElseThrow();
        assertThat(StageCauses.startNanos(journey, member(journey, 1), applied)).hasValue(80_000 * MICRO);
    }

    /// Commits a write of member 3 with member 2, and applies it after a slow sync.
    private static Member slowLeaderOfAForwardedWrite() {
        return new Member(1, 0).at(15, Stage.PROPOSAL_RECEIVED, 3).at(20, Stage.APPENDED).at(25, Stage.SENT, 2).at(27, Stage.SENT, 3)
                .at(40, Stage.WRITE_BEGUN).at(500, Stage.ACK_RECEIVED, 2).at(510, Stage.COMMITTED, 2).at(90_000, Stage.SYNCED)
                .at(90_010, Stage.APPLIED).exchanged(9, 2, 25, 500).exchanged(9, 3, 27, 80_110);
    }

    private static Member slowReceiver() {
        return new Member(3, 0).at(-95, Stage.RECEIVED).at(-90, Stage.PROPOSED).at(-85, Stage.FORWARDED).at(127, Stage.APPEND_RECEIVED, 1)
                .at(130, Stage.APPENDED).at(140, Stage.WRITE_BEGUN).at(80_000, Stage.SYNCED).at(80_010, Stage.ACK_SENT, 1)
                .at(80_020, Stage.APPLIED).at(80_030, Stage.ANSWERED).exchanged(9, 1, 80_010, 127);
    }

    /// A follower does not record the commit if it arrives together with the entry.
    @Test
    void theCriticalPathContainsTheSyncOfTheFollowerThatAnswers() {
        for (Member receiver : List.of(slowReceiver().at(610, Stage.COMMITTED), slowReceiver())) {
            Journey journey = JourneyMerge.of(List.of(slowLeaderOfAForwardedWrite().part(), second(0).part(), receiver.part()), List.of());
            assertThat(path(journey)).containsExactly("3 received", "3 proposed", "3 forwarded", "1 proposal-received", "1 appended",
                    "1 sent", "3 append-received", "3 appended", "3 write-begun", "3 synced", "3 applied", "3 answered");
        }
    }

    @Test
    void theCriticalPathEndsAtTheCommitWithoutTheRecordOfTheMemberThatAnswered() {
        Journey journey = JourneyMerge.of(List.of(slowLeaderOfAForwardedWrite().part(), second(0).part()), List.of());
        assertThat(path(journey)).startsWith("1 proposal-received").endsWith("1 ack-received", "1 committed");
        assertThat(journey.notes()).singleElement().asString().startsWith("the critical path is unknown after the commit");
    }

    @Test
    void theCriticalPathBridgesTheStagesOfAMissingMember() {
        assertThat(path(JourneyMerge.of(List.of(leaderWithFastDisk().part()), List.of()))).containsExactly("1 received", "1 proposed",
                "1 appended", "1 sent", "1 ack-received", "1 committed", "1 applied", "1 answered");
        assertThat(path(JourneyMerge.of(List.of(slowReceiver().part()), List.of()))).startsWith("3 received", "3 proposed", "3 forwarded",
                "3 append-received");
    }

    @Test
    void theClockOffsetIsWithinItsErrorForAllMessageDelays() {
        SplittableRandom random = new SplittableRandom(1);
        for (int run = 0; run < 500; run++) {
            long skew = random.nextLong(-10_000_000_000L, 10_000_000_000L);
            Member leader = new Member(1, 0).at(0, Stage.APPENDED).at(1, Stage.SENT, 2);
            Member follower = new Member(2, skew);
            long narrowest = Long.MAX_VALUE;
            for (int i = 0; i < 1 + run % 8; i++) {
                long sent = i * 10_000L;
                long received = sent + random.nextInt(1, 2_000);
                long acked = received + random.nextInt(1, 3_000);
                long heard = acked + random.nextInt(1, 2_000);
                leader.exchanged(9 + i, 2, sent, heard);
                follower.exchanged(9 + i, 1, acked, received);
                narrowest = Math.min(narrowest, (heard - sent - (acked - received)) * MICRO);
            }
            Journey journey = JourneyMerge.of(List.of(leader.part(), follower.part()), List.of());
            var clock = member(journey, 2).clock();
            assertThat(clock.offsetNanos()).isCloseTo(skew, within(clock.errorNanos()));
            assertThat(clock.errorNanos()).as("no more than the best exchange alone, and drift")
                    .isLessThanOrEqualTo(narrowest / 2 + 20_000);
            assertThat(clock.exchanges()).isEqualTo(1 + run % 8);
        }
    }

    /// The error grows by 100 ppm of the time between the exchange and the entry.
    @Test
    void anOldExchangeHasALargerError() {
        Member leader = new Member(1, 0).at(0, Stage.APPENDED).at(1, Stage.SENT, 2).exchanged(8, 2, -10_000_000, -9_999_900);
        Member follower = new Member(2, 0).exchanged(8, 1, -9_999_950, -9_999_950);
        var clock = member(JourneyMerge.of(List.of(leader.part(), follower.part()), List.of()), 2).clock();
        assertThat(clock.errorNanos()).isEqualTo(50 * MICRO + 1_000 * MICRO);
    }

    @Test
    void anAcknowledgementAfterTheCommitIsNotInTheQuorum() {
        Member leader = leader().at(811, Stage.ACK_RECEIVED, 4);
        leader.votersOutgoing = List.of(4L);
        assertThat(JourneyMerge.of(List.of(leader.part()), List.of()).quorum().acknowledged()).containsExactly(2L, 3L);
    }

    @Test
    void votersOfTheOutgoingConfigurationCountForTheQuorum() {
        Member leader = leader().at(600, Stage.ACK_RECEIVED, 4).at(610, Stage.ACK_RECEIVED, 5);
        leader.votersOutgoing = List.of(1L, 2L, 4L);
        Journey journey = JourneyMerge.of(List.of(leader.part(), second(0).part()), List.of());
        assertThat(journey.quorum().acknowledged()).as("5 has no vote").containsExactly(2L, 3L, 4L);
        assertThat(journey.quorum().votersOutgoing()).containsExactly(1L, 2L, 4L);
    }

    @Test
    void messagesOfTheEntryLimitTheClockOffsetToo() {
        Member leader = new Member(1, 0).at(0, Stage.PROPOSAL_RECEIVED, 2).at(5, Stage.APPENDED).at(10, Stage.SENT, 2);
        Member follower = new Member(2, 1_000_000).at(-40, Stage.FORWARDED).at(50, Stage.APPEND_RECEIVED, 1);
        Journey journey = JourneyMerge.of(List.of(leader.part(), follower.part()), List.of());
        var clock = member(journey, 2).clock();
        assertThat(clock.offsetNanos()).isEqualTo(1_000_000);
        assertThat(clock.errorNanos()).isEqualTo(40 * MICRO);
    }

    /// A later leader commits the entry, and the first leader learns it last.
    @Test
    void aCommitByALaterLeaderDoesNotLimitTheClockOffset() {
        Member first = new Member(1, 0).at(20, Stage.APPENDED).at(25, Stage.SENT, 2).at(500, Stage.ACK_RECEIVED, 2)
                .at(980, Stage.COMMITTED).exchanged(9, 2, 25, 500);
        Journey journey = JourneyMerge.of(List.of(first.part(), second(0).part()), List.of());
        var clock = member(journey, 2).clock();
        assertThat(journey.leader()).isEqualTo(1);
        assertThat(clock.offsetNanos()).isCloseTo(0, within(clock.errorNanos()));
    }

    @Test
    void effectsAreNeverShownBeforeTheirCauses() {
        SplittableRandom random = new SplittableRandom(7);
        for (int run = 0; run < 200; run++) {
            Member follower = second(random.nextLong(-1_000_000, 1_000_000));
            follower.exchanges.clear();
            // the clock offsets have their maximal error
            follower.exchanged(9, 1, 400 + random.nextInt(-90, 90), 125 + random.nextInt(-90, 90));
            Journey journey = JourneyMerge.of(List.of(leader().part(), follower.part()), List.of());
            assertThat(nanos(journey, 2, Stage.APPEND_RECEIVED)).isGreaterThanOrEqualTo(nanos(journey, 1, Stage.SENT));
            assertThat(nanos(journey, 1, Stage.ACK_RECEIVED)).isGreaterThanOrEqualTo(nanos(journey, 2, Stage.ACK_SENT));
            assertThat(nanos(journey, 2, Stage.COMMITTED)).isGreaterThanOrEqualTo(nanos(journey, 1, Stage.COMMITTED));
        }
    }

    @Test
    void aChangedClockIsReported() {
        Member follower = second(0);
        follower.exchanges.clear();
        follower.exchanged(8, 1, 400, 125).exchanged(9, 1, 400 - 5_000, 125 - 5_000);
        Member leader = leader().exchanged(8, 2, 25, 500);
        leader.stages.removeIf(s -> s.stage().equals("committed"));
        follower.stages.removeIf(s -> s.stage().equals("append-received"));
        follower.at(125 - 5_000, Stage.APPEND_RECEIVED, 1);
        Journey journey = JourneyMerge.of(List.of(leader.part(), follower.part()), List.of());
        assertThat(nanos(journey, 2, Stage.APPEND_RECEIVED)).isGreaterThanOrEqualTo(nanos(journey, 1, Stage.SENT));
        assertThat(journey.notes()).singleElement().asString().contains("more than the error of the clock offsets");
    }

    @Test
    void membersWithoutExchangedMessagesAreShownOnTheirOwnClockWithANote() {
        Member follower = new Member(2, 0).at(700, Stage.APPENDED);
        Journey journey = JourneyMerge.of(List.of(leader().part(), follower.part()), List.of());
        assertThat(member(journey, 2).clock()).isNull();
        assertThat(journey.notes()).singleElement().asString().startsWith("the clock offset of member 2");
    }

    @Test
    void theJourneyIsShownWithoutTheRecordOfTheLeader() {
        Journey journey = JourneyMerge.of(List.of(second(0).part(), third(0).part()), List.of(new JourneyMissing(1, "did not answer")));
        assertThat(journey.leader()).isEqualTo(1);
        assertThat(journey.quorum()).isNull();
        assertThat(journey.members()).extracting(JourneyMember::id).containsExactly(2L, 3L);
        assertThat(journey.critical()).as("the client did not wait for these members").isEmpty();
        assertThat(journey.notes()).satisfiesExactly(
                note -> assertThat(note).startsWith("the record of member 1, which replicated it, is missing"),
                note -> assertThat(note).startsWith("the critical path is unknown, because"));
    }

    @Test
    void anEntryOfAnotherTermAtTheSameIndexIsNotPartOfTheJourney() {
        Member stale = new Member(3, 0).at(0, Stage.APPENDED);
        stale.term = 1;
        Journey journey = JourneyMerge.of(List.of(stale.part(), leader().part(), second(0).part()), List.of());
        assertThat(journey.term()).isEqualTo(2);
        assertThat(journey.missing()).containsExactly(new JourneyMissing(3, "has a different entry at this index, of term 1"));
    }

    @Test
    void anUncommittedEntryHasNoQuorum() {
        Member leader = new Member(1, 0).at(0, Stage.PROPOSED).at(20, Stage.APPENDED).at(25, Stage.SENT, 2);
        Journey journey = JourneyMerge.of(List.of(leader.part()), List.of());
        assertThat(journey.quorum()).isNull();
        assertThat(path(journey)).containsExactly("1 proposed", "1 appended");
    }

    @Test
    void initialEntriesHaveNoLeader() {
        Member one = new Member(1, 0).at(0, Stage.APPENDED).at(90, Stage.COMMITTED).at(95, Stage.APPLIED);
        Member two = new Member(2, 0).at(5_000, Stage.APPENDED).at(7_000, Stage.COMMITTED);
        Journey journey = JourneyMerge.of(List.of(one.part(), two.part()), List.of());
        assertThat(journey.leader()).isZero();
        assertThat(journey.quorum()).isNull();
        assertThat(journey.notes()).singleElement().asString().startsWith("no member recorded sending this entry");
    }

    @Test
    void aLaterLeaderDoesNotReplaceTheLeaderThatCommittedTheEntry() {
        Member later = second(0);
        later.stages.removeIf(s -> s.stage().equals("committed"));
        later.at(2_000, Stage.COMMITTED, 3);
        assertThat(JourneyMerge.of(List.of(later.part(), leader().part()), List.of()).leader()).isEqualTo(1);
    }

    @Test
    void anEntryThatWaitedForAPartitionGivesNoClockOffset() {
        Member leader = new Member(1, 0).at(0, Stage.SENT, 2).exchanged(9, 2, 0, 20_000_200);
        Member cutOff = new Member(2, 0).at(20_000_000, Stage.APPEND_RECEIVED, 1).exchanged(9, 1, 20_000_100, 20_000_000);
        Journey journey = JourneyMerge.of(List.of(leader.part(), cutOff.part()), List.of());
        assertThat(nanos(journey, 2, Stage.APPEND_RECEIVED)).isEqualTo(20_000_000 * MICRO);
    }
}
