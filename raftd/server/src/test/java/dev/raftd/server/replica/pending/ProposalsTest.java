package dev.raftd.server.replica.pending;

import static dev.raftd.server.replica.TestCluster.failure;
import static dev.raftd.server.replica.TestCluster.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.journey.Stage;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.Entry;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.insight.journey.JourneyRecorder;
import dev.raftd.server.replica.TestCluster;
import dev.raftd.server.replica.TestCluster.PendingReply;
import dev.raftd.server.store.kv.ApplyResult;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.WriteResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// A forwarded write may be applied from any of its copies, so it counts as not applied only if no copy can be applied any more.
class ProposalsTest {
    private static final StepResult FULL = new StepResult.Refused(StepResult.Refusal.PROPOSAL_DROPPED, "full");

    private long nanos;
    private final JourneyRecorder journeys = new JourneyRecorder(1, 10, 0, () -> ++nanos);
    private final Proposals proposals = new Proposals(1, 77, new Counters(), journeys);
    private final PendingReply<CommandResult> write = new PendingReply<>();

    ProposalsTest() {
        byte[] data = CommandCodec.encode(new Proposal(new ProposalOrigin(1, 77, 0), null, TestCluster.put("a", "1").command()));
        proposals.add(data, write, 50, 0);
    }

    private void propose(StepResult result) {
        proposals.propose(entries -> {
            assertThat(entries).hasSize(1);
            return result;
        }, () -> true, 0);
    }

    private void applied(long term, long index) {
        WriteResult result = new WriteResult.Applied(1, true, List.of());
        proposals.applied(new Entry(term, index), new ApplyResult.AppliedWrite(new ProposalOrigin(1, 77, 1), index, term, result));
    }

    @Test
    void aDroppedProposalIsNotApplied() {
        propose(FULL);
        assertThat(failure(write.answer()).outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    @Test
    void aDroppedProposalThatWasForwardedBeforeKeepsWaiting() {
        propose(new StepResult.Forwarded(2));
        proposals.leaderChanged();
        propose(FULL);
        assertThat(write.answer()).isNull();
        applied(2, 9);
        assertThat(ok(write.answer()).index()).isEqualTo(9);
    }

    @Test
    void anOverwrittenEntryIsNotApplied() {
        propose(new StepResult.Appended(9, 2, null));
        proposals.applied(new Entry(3, 9), ApplyResult.NOTHING);
        assertThat(failure(write.answer()).outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    @Test
    void anOverwrittenEntryThatWasForwardedBeforeMayBeApplied() {
        propose(new StepResult.Forwarded(2));
        proposals.leaderChanged();
        propose(new StepResult.Appended(9, 2, null));
        proposals.applied(new Entry(3, 9), ApplyResult.NOTHING);
        assertThat(failure(write.answer()).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void aForwardedWriteMissingFromASnapshotHasAnUnknownOutcome() {
        propose(new StepResult.Forwarded(2));
        proposals.leaderChanged();
        propose(new StepResult.Appended(1, 2, null));
        KvStore store = new KvStore();
        store.apply(new Entry(3, 1));
        proposals.storeReplaced(store);
        assertThat(failure(write.answer()).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void aLaterWriteOfTheSameMemberRulesOutAllCopies() {
        propose(new StepResult.Forwarded(2));
        proposals.applied(new Entry(2, 9), new ApplyResult.Repeated(new ProposalOrigin(1, 77, 1)));
        assertThat(failure(write.answer()).outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    /// The leader may have appended any of the copies, so only the first time is certain to be earlier.
    @Test
    void theFirstTimeOfForwardingIsRecorded() {
        propose(new StepResult.Forwarded(2));
        long first = journeys.now();
        proposals.leaderChanged();
        propose(new StepResult.Forwarded(2));
        journeys.appended(List.of(new Entry(2, 9)));
        applied(2, 9);
        assertThat(Objects.requireNonNull(journeys.entryTimes(9)).stages(0, 0))
                .filteredOn(s -> s.stage().equals(Stage.FORWARDED.toString()))
                .singleElement().satisfies(s -> assertThat(s.nanos()).isLessThan(first));
    }

    private PendingReply<CommandResult> add(int valueBytes) {
        PendingReply<CommandResult> reply = new PendingReply<>();
        proposals.add(
                CommandCodec
                        .encode(new Proposal(new ProposalOrigin(1, 77, 0), null, TestCluster.put("a", "x".repeat(valueBytes)).command())),
                reply, 50, 0);
        return reply;
    }

    @Test
    void writesOfOneTurnShareAProposalButHaveTheirOwnResults() {
        PendingReply<CommandResult> second = add(1);
        List<Integer> sizes = new ArrayList<>();
        proposals.propose(entries -> {
            sizes.add(entries.size());
            return new StepResult.Appended(9, 2, null);
        }, () -> false, 0);
        assertThat(sizes).containsExactly(2);
        proposals.applied(new Entry(3, 10), ApplyResult.NOTHING);
        assertThat(write.answer()).isNull();
        assertThat(failure(second.answer()).outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    @Test
    void aProposalIsLimitedInBytesButMayContainOneLargeWrite() {
        add(2 << 20);
        add(1);
        List<Integer> sizes = new ArrayList<>();
        proposals.propose(entries -> {
            sizes.add(entries.size());
            return new StepResult.Forwarded(2);
        }, () -> false, Long.MAX_VALUE);
        assertThat(sizes).containsExactly(1, 1, 1);
    }

    private void forwardWithin(long windowBytes) {
        proposals.propose(_ -> new StepResult.Forwarded(2), () -> false, windowBytes);
    }

    /// A leader drops the forwarded writes beyond its limit without an answer.
    @Test
    void writesBeyondTheWindowWaitForTheAnswerToAnEarlierOne() {
        add(2 << 20);
        add(2 << 20);
        forwardWithin(3 << 20);
        assertThat(proposals.heldCount()).isEqualTo(1);
        assertThat(proposals.takeWindowOpened()).isFalse();
        proposals.applied(new Entry(3, 9), new ApplyResult.Repeated(new ProposalOrigin(1, 77, 2)));
        assertThat(proposals.takeWindowOpened()).isTrue();
        forwardWithin(3 << 20);
        assertThat(proposals.heldCount()).isZero();
    }

    @Test
    void aWriteThatNeverEnteredTheWindowIsNotApplied() {
        PendingReply<CommandResult> held = add(4 << 20);
        forwardWithin(3 << 20);
        proposals.ticked(51, 2);
        assertThat(failure(held.answer()).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(failure(held.answer()).code()).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(failure(write.answer()).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void aProposalDroppedWithoutALeaderIsRepeated() {
        proposals.propose(entries -> FULL, () -> false, 0);
        assertThat(write.answer()).isNull();
        propose(new StepResult.Appended(9, 2, null));
        proposals.applied(new Entry(3, 9), ApplyResult.NOTHING);
        assertThat(failure(write.answer()).outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }
}
