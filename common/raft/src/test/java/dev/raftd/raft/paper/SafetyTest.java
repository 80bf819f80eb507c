package dev.raftd.raft.paper;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import static dev.raftd.raft.paper.Messages.append;
import static dev.raftd.raft.paper.Messages.appended;
import static dev.raftd.raft.paper.Messages.entry;
import static dev.raftd.raft.paper.Messages.vote;
import static dev.raftd.raft.paper.Messages.voted;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Safety (paper, section 5.4), with the logs of figures 7 and 8.
class SafetyTest {
    private static final StoredState THREE = StoredState.voters(1, 2, 3);
    private static final StoredState FIVE = StoredState.voters(1, 2, 3, 4, 5);

    /// Section 5.4.1: the last entry of the candidate must have a higher term, or the same term and at least the same index. The voter's
    /// last entry has term 2 and index 3.
    @ParameterizedTest
    @CsvSource({"2, 3, true", "2, 4, true", "2, 2, false", "3, 1, true", "3, 4, true", "1, 3, false", "1, 9, false", "0, 0, false"})
    void aVoteIsGrantedOnlyToAnUpToDateLog(long lastTerm, long lastIndex, boolean granted) {
        Member m = Member.of(3, THREE.log(1, 2, 2).state(3, 0, 0));
        assertThat(m.step(vote(1, 3, 4, lastTerm, lastIndex))).containsExactly(voted(3, 1, 4, granted));
    }

    /// Section 5.4.1: the last entry may still be unstable.
    @Test
    void unstableEntriesCountInTheComparison() {
        Member m = Member.of(3, THREE);
        m.stepResult(append(1, 3, 1, LogPosition.START, 0, entry(1, 1)));
        m.stepResult(vote(2, 3, 2, 0, 0));
        assertThat(m.settle()).contains(voted(3, 2, 2, false));
    }

    /// Figure 3 (leader completeness).
    @Test
    void aNodeWithoutACommittedEntryIsNeverElected() {
        PaperGroup group = PaperGroup.of(5);
        group.elect(1);
        group.cut(5);
        group.propose(1, "x");
        group.heal();
        group.cut(1);
        for (int i = 0; i < 3; i++) {
            group.campaign(5);
            assertThat(group.leaders()).containsExactly(1L);
        }
        group.elect(2);
        assertThat(group.member(5).applied()).containsExactly("x");
    }

    /// Section 5.4.2: a majority is not sufficient to commit an entry of an earlier term.
    @Test
    void anEntryOfAnEarlierTermIsNotCommittedByCountingReplicas() {
        Member m = Member.leader(1, THREE.log(1, 2).state(2, 0, 1));
        m.step(appended(2, 1, 3, 2));
        m.step(appended(3, 1, 3, 2));
        assertThat(m.status().commit()).isEqualTo(1);
    }

    /// Section 5.4.2: once an entry of the leader's own term is committed, all before it are.
    @Test
    void anEntryOfTheOwnTermCommitsEarlierEntries() {
        Member m = Member.leader(1, THREE.log(1, 2).state(2, 0, 1));
        m.step(appended(2, 1, 3, 3));
        assertThat(m.status().commit()).isEqualTo(3);
    }

    /// Figure 7: the leader of term 8 makes the logs of all six followers equal to its own.
    @ParameterizedTest
    @CsvSource({"a, 1 1 1 4 4 5 5 6 6", "b, 1 1 1 4", "c, 1 1 1 4 4 5 5 6 6 6 6", "d, 1 1 1 4 4 5 5 6 6 6 7 7", "e, 1 1 1 4 4 4 4",
            "f, 1 1 1 2 2 2 3 3 3 3 3"})
    void theLeaderOfFigure7RepairsTheLogOfEachFollower(String follower, String terms) {
        long[] log = Arrays.stream(terms.split(" ")).mapToLong(Long::parseLong).toArray();
        PaperGroup group = PaperGroup.of(Member.of(1, THREE.log(1, 1, 1, 4, 4, 5, 5, 6, 6, 6).state(7, 0, 3)),
                Member.of(2, THREE.log(log).state(7, 0, 3)), Member.of(3, THREE.log(1, 1, 1).state(7, 0, 3)));
        group.elect(1);
        assertThat(group.member(2).logTerms()).as(follower).containsExactly(1L, 1L, 1L, 4L, 4L, 5L, 5L, 6L, 6L, 6L, 8L);
        assertThat(group.member(2).log()).isEqualTo(group.member(1).log());
        assertThat(group.member(2).status().commit()).isEqualTo(11);
        // the hints in rejections let the leader skip whole terms, so the follower rejects at most two appends
        assertThat(group.delivered(MessageType.MSG_APP_RESP).stream().filter(m -> m.reject() && m.from() == 2)).hasSizeLessThanOrEqualTo(2);
    }

    /// Figure 7, section 5.4.1: only (c) and (d) have logs that are at least as up-to-date as the leader's.
    @ParameterizedTest
    @CsvSource({"a, 6, 9, false", "b, 4, 4, false", "c, 6, 11, true", "d, 7, 12, true", "e, 4, 7, false", "f, 3, 11, false"})
    void theLeaderOfFigure7VotesOnlyForUpToDateLogs(String follower, long lastTerm, long lastIndex, boolean granted) {
        Member m = Member.of(1, THREE.log(1, 1, 1, 4, 4, 5, 5, 6, 6, 6).state(7, 0, 3));
        assertThat(m.step(vote(2, 1, 8, lastTerm, lastIndex))).as(follower).containsExactly(voted(1, 2, 8, granted));
    }

    /// Figure 8 (b): S1 was leader in term 2 and replicated its entry to S2. S5 was leader in term 3 and has an entry that it did not
    /// replicate.
    private static PaperGroup figure8() {
        return PaperGroup.of(Member.of(1, FIVE.log(1, 2).state(3, 0, 1)), Member.of(2, FIVE.log(1, 2).state(2, 0, 1)),
                Member.of(3, FIVE.log(1).state(3, 0, 1)), Member.of(4, FIVE.log(1).state(3, 0, 1)),
                Member.of(5, FIVE.log(1, 3).state(3, 5, 1)));
    }

    /// Figure 8 (c): S1 is leader again in term 4. It has replicated the entry of term 2 to S3, but not the entry of term 4.
    private static PaperGroup figure8c() {
        PaperGroup group = figure8();
        group.cut(4, 5);
        group.lose(m -> m.entries().stream().anyMatch(e -> e.term() == 4));
        group.elect(1);
        group.send(List.of(append(1, 2, 4, new LogPosition(2, 2), 1), append(1, 3, 4, new LogPosition(1, 1), 1, entry(2, 2))));
        return group;
    }

    /// Figure 8 (c): a majority has the entry of term 2, but S1 does not commit it.
    @Test
    void theEntryOfTerm2IsNotCommittedInFigure8c() {
        PaperGroup group = figure8c();
        Member s1 = group.member(1);
        assertThat(List.of(s1.progress(1).match(), s1.progress(2).match(), s1.progress(3).match())).containsExactly(3L, 2L, 2L);
        assertThat(group.members()).allSatisfy(m -> assertThat(m.status().commit()).isEqualTo(1));
    }

    /// Figure 8 (d): therefore, S2, S3 and S4 can elect S5, which replaces the entry.
    @Test
    void theEntryOfTerm2CanBeReplacedInFigure8d() {
        PaperGroup group = figure8c();
        group.heal();
        group.cut(1);
        group.campaign(5); // loses, because S2 and S3 have already voted in term 4
        group.elect(5);
        group.heal();
        group.heartbeat(5);
        assertThat(group.members()).allSatisfy(m -> assertThat(m.logTerms()).containsExactly(1L, 3L, 5L));
        assertThat(group.members()).allSatisfy(m -> assertThat(m.applied()).containsExactly("1/1", "3/2"));
    }

    /// Figure 8 (e): after S1 has replicated an entry of term 4 to a majority, both entries are committed, and S5 cannot be elected.
    @Test
    void theEntryOfTerm4CommitsTheEntryOfTerm2InFigure8e() {
        PaperGroup group = figure8();
        group.cut(4, 5);
        group.elect(1);
        assertThat(group.member(1).status().commit()).isEqualTo(3);
        assertThat(group.member(1).logTerms()).containsExactly(1L, 2L, 4L);

        group.heal();
        group.cut(1);
        group.campaign(5);
        group.campaign(5);
        assertThat(group.leaders()).containsExactly(1L);
        group.elect(2);
        group.heal();
        group.heartbeat(2);
        assertThat(group.members()).allSatisfy(m -> assertThat(m.applied()).startsWith("1/1", "2/2"));
    }

    /// Figure 3 (state machine safety), with several changes of the leader.
    @Test
    void allNodesApplyTheSameEntriesInTheSameOrder() {
        PaperGroup group = PaperGroup.of(5);
        for (int i = 0; i < 12; i++) {
            long leader = i % 5 + 1;
            group.heal();
            group.campaign(leader);
            group.cut((i + 2) % 5 + 1);
            group.leaders().forEach(id -> group.propose(id, "x" + group.member(id).term()));
        }
        group.heal();
        group.elect(group.leaders().getLast() % 5 + 1);
        List<Entry> log = group.member(1).log();
        assertThat(log).hasSizeGreaterThan(12);
        assertThat(group.members()).allSatisfy(m -> {
            assertThat(m.log()).isEqualTo(log);
            assertThat(m.applied()).isEqualTo(group.member(1).applied());
        });
    }

    /// Section 5.5: the leader retries until the crashed follower responds.
    @Test
    void aCrashedFollowerCatchesUpAfterItsRestart() {
        PaperGroup group = PaperGroup.of(3);
        group.elect(1);
        group.propose(1, "x");
        group.cut(3);
        group.propose(1, "y");
        group.member(3).restart();
        group.heal();
        group.heartbeat(1);
        assertThat(group.member(3).applied()).containsExactly("x", "y");
        assertThat(group.member(3).appliedIndexes()).containsExactly(1L, 2L, 3L);
    }

    /// Section 5.6: if messages take longer than an election timeout, there may be no leader, but safety still holds.
    @Test
    void messagesSlowerThanTheTimeoutDoNotAffectSafety() {
        PaperGroup group = PaperGroup.of(3);
        List<Message> late = List.of();
        for (int i = 0; i < 5; i++) {
            List<Message> sent = new ArrayList<>();
            group.members().forEach(m -> sent.addAll(m.tick(Member.ELECTION_TICK)));
            for (Message m : late) {
                sent.addAll(group.member(m.to()).step(m));
            }
            late = sent;
            assertThat(group.leaders()).isEmpty();
        }
        group.send(late);
        group.elect(1);
    }
}
