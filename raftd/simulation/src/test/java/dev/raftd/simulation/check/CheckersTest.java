package dev.raftd.simulation.check;

import static dev.raftd.simulation.check.HistoryBuilder.delete;
import static dev.raftd.simulation.check.HistoryBuilder.get;
import static dev.raftd.simulation.check.HistoryBuilder.put;
import static dev.raftd.simulation.check.HistoryBuilder.range;
import static dev.raftd.simulation.check.HistoryBuilder.serializableGet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.Write;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Both checkers reject illegal histories and accept unusual but legal ones.
class CheckersTest {
    private final HistoryBuilder history = new HistoryBuilder();

    private void assertLegal() {
        assertThat(Linearizability.check(history.build())).isEqualTo(CheckResult.OK);
        assertThat(IndexCheck.check(history.build())).isEqualTo(CheckResult.OK);
        assertThat(IndexCheck.check(history.build(), history.log)).isEqualTo(CheckResult.OK);
    }

    private void assertIllegal() {
        assertThat(Linearizability.check(history.build())).as("search").isInstanceOf(CheckResult.Illegal.class);
        assertIllegalByIndex();
    }

    private void assertIllegalByIndex() {
        assertThat(IndexCheck.check(history.build())).as("indexes").isInstanceOf(CheckResult.Illegal.class);
        assertIllegalByLog();
    }

    private void assertIllegalByLog() {
        assertThat(IndexCheck.check(history.build(), history.log)).as("log").isInstanceOf(CheckResult.Illegal.class);
    }

    @Test
    void aStaleReadIsIllegal() {
        history.write(1, put("a", "1"));
        history.write(1, put("a", "2"));
        history.read(2, get("a"), 1);
        assertIllegal();
    }

    @Test
    void aStaleReadThatClaimsAFreshIndexIsIllegal() {
        history.write(1, put("a", "1"));
        history.write(1, put("a", "2"));
        int read = history.invoke(2, get("a"));
        OperationOutcome.GetOutcome old = (OperationOutcome.GetOutcome) history.evaluate(get("a"), 1);
        history.respond(read, new OperationOutcome.GetOutcome(2, 2, old.kv()));
        assertIllegal();
    }

    @Test
    void aStaleSerializableReadIsLegal() {
        history.write(1, put("a", "1"));
        history.write(1, put("a", "2"));
        history.read(2, serializableGet("a"), 1);
        assertLegal();
    }

    @Test
    void aSerializableReadBeyondTheCommitIndexIsIllegal() {
        history.write(1, put("a", "1"));
        int read = history.invoke(2, serializableGet("a"));
        OperationOutcome.GetOutcome got = (OperationOutcome.GetOutcome) history.evaluate(get("a"));
        history.respond(read, new OperationOutcome.GetOutcome(7, 1, got.kv()));
        assertIllegalByLog();
    }

    @Test
    void aReadDuringAWriteMayReturnTheOldOrTheNewValue() {
        history.write(1, put("a", "1"));
        int write = history.invoke(1, put("a", "2"));
        int before = history.invoke(2, get("a"));
        history.respond(before, history.evaluate(get("a")));
        OperationOutcome outcome = history.apply(put("a", "2"));
        int after = history.invoke(3, get("a"));
        history.respond(after, history.evaluate(get("a")));
        history.respond(write, outcome);
        assertLegal();
    }

    @Test
    void aReadMustNotReturnAnOlderValueThanAnEarlierRead() {
        history.write(1, put("a", "1"));
        history.invoke(1, put("a", "2"));
        history.apply(put("a", "2"));
        history.read(2, get("a"), 2);
        history.read(3, get("a"), 1);
        assertIllegal();
    }

    @Test
    void aLostWriteIsIllegal() {
        history.write(1, put("a", "1"));
        history.respond(history.invoke(1, put("a", "2")), new OperationOutcome.WriteOutcome(2, 3, 2, true));
        history.write(2, put("b", "3"));
        history.read(2, get("a"));
        assertIllegal();
    }

    @Test
    void aLostWriteWithoutALaterReadIsFoundInTheLog() {
        history.write(1, put("a", "1"));
        history.respond(history.invoke(1, put("a", "2")), new OperationOutcome.WriteOutcome(2, 3, 2, true));
        assertIllegalByLog();
    }

    @Test
    void aDirtyReadIsIllegal() {
        history.write(1, put("a", "1"));
        OperationOutcome.GetOutcome current = (OperationOutcome.GetOutcome) history.evaluate(get("a"));
        history.respond(history.invoke(1, put("a", "2")), new OperationOutcome.NotApplied());
        int read = history.invoke(2, get("a"));
        var kv = current.kv();
        history.respond(read, new OperationOutcome.GetOutcome(1, 1, new dev.raftd.api.KeyValue(kv.key(), Bytes.utf8("2"), 1, 2, 2, 0)));
        assertIllegal();
    }

    @Test
    void aRejectedWriteThatWasAppliedIsIllegal() {
        int write = history.invoke(1, put("a", "1"));
        history.apply(put("a", "1"));
        history.respond(write, new OperationOutcome.NotApplied());
        history.read(2, get("a"));
        assertIllegal();
    }

    @Test
    void aWriteAppliedTwiceIsIllegal() {
        history.write(1, put("a", "1"));
        history.apply(put("a", "1"));
        history.read(2, get("a"));
        assertIllegal();
    }

    @Test
    void aWriteAppliedTwiceWithoutALaterReadIsFoundByTheNextRevision() {
        history.write(1, put("a", "1"));
        history.apply(put("a", "1"));
        history.write(1, put("b", "2"));
        assertIllegalByIndex();
    }

    @Test
    void aProposalDeliveredTwiceIsAppliedOnce() {
        int write = history.invoke(1, put("a", "1"));
        OperationOutcome outcome = history.apply(put("a", "1"), new ProposalOrigin(2, 9, 1));
        history.respond(write, outcome);
        history.apply(put("a", "1"), new ProposalOrigin(2, 9, 1));
        history.read(2, get("a"));
        assertLegal();
    }

    @Test
    void aRepeatedWriteWithItsIdempotencyKeyIsOneOperation() {
        var put = put("a", "1", -1, "once");
        int write = history.invoke(1, put);
        OperationOutcome first = history.apply(put);
        history.write(2, put("a", "2"));
        assertThat(history.apply(put)).isEqualTo(first);
        history.respond(write, first);
        history.read(2, get("a"));
        assertLegal();
    }

    @Test
    void writesInTheWrongOrderAreIllegal() {
        int first = history.invoke(1, put("a", "1"));
        history.respond(first, new OperationOutcome.WriteOutcome(2, 3, 2, true));
        int second = history.invoke(1, put("a", "2"));
        OperationOutcome outcome = history.apply(put("a", "2"));
        history.apply(put("a", "1"));
        history.respond(second, outcome);
        assertIllegal();
    }

    @Test
    void aWriteWithUnknownOutcomeMayHaveBeenApplied() {
        history.write(1, put("a", "1"));
        history.unknown(2, put("a", "2"));
        history.apply(put("a", "2"));
        history.read(3, get("a"));
        history.write(3, put("a", "3", 2, null));
        assertLegal();
    }

    @Test
    void aWriteWithUnknownOutcomeMayBeAppliedMuchLater() {
        history.write(1, put("a", "1"));
        history.unknown(2, put("a", "2"));
        history.read(3, get("a"));
        history.write(3, put("a", "3"));
        history.apply(put("a", "2"));
        history.read(3, get("a"));
        assertLegal();
    }

    @Test
    void aWriteWithUnknownOutcomeMayNeverBeApplied() {
        history.write(1, put("a", "1"));
        history.unknown(2, put("a", "2"));
        history.unknown(4, delete("a"));
        history.read(3, get("a"));
        history.write(3, put("a", "3", 2, null));
        assertLegal();
    }

    @Test
    void aWriteWithUnknownOutcomeCannotDisappearOnceRead() {
        history.write(1, put("a", "1"));
        history.unknown(2, put("a", "2"));
        history.apply(put("a", "2"));
        history.read(3, get("a"), 2);
        history.read(3, get("a"), 1);
        assertIllegal();
    }

    @Test
    void aDeleteWithUnknownOutcomeExplainsAMissingKey() {
        history.write(1, put("a", "1"));
        history.unknown(2, delete("a"));
        history.apply(delete("a"));
        history.read(3, get("a"));
        history.write(3, put("a", "2", 0, null));
        assertLegal();
    }

    @Test
    void aConditionalWriteWithUnknownOutcomeExplainsAFailedCompare() {
        history.write(1, put("a", "1"));
        history.unknown(2, put("a", "2", 2, null));
        history.apply(put("a", "2", 2, null));
        history.write(3, put("a", "3", 2, null));
        history.write(3, delete("a", 2));
        assertLegal();
    }

    @Test
    void operationsStillRunningAtTheEndHaveAnUnknownOutcome() {
        history.write(1, put("a", "1"));
        history.invoke(2, put("a", "2"));
        history.apply(put("a", "2"));
        history.invoke(4, get("a"));
        history.read(3, get("a"));
        assertLegal();
    }

    @Test
    void anUnknownWriteCannotPrecedeItsInvocationInTheLog() {
        history.apply(put("a", "2"));
        history.write(1, put("b", "1"));
        history.unknown(2, put("a", "2"));
        assertIllegalByLog();
    }

    @Test
    void aFailedCompareThatShouldHavePassedIsIllegal() {
        history.write(1, put("a", "1"));
        int write = history.invoke(2, put("a", "2", 2, null));
        history.respond(write, new OperationOutcome.CompareFailed(OperationOutcome.NO_INDEX, OperationOutcome.NO_REVISION));
        history.read(2, get("a"));
        assertIllegal();
    }

    @Test
    void aPassedCompareThatShouldHaveFailedIsIllegal() {
        history.write(1, put("a", "1"));
        history.write(1, put("a", "2"));
        int write = history.invoke(2, put("a", "3", 2, null));
        history.apply(put("a", "3"));
        history.respond(write, new OperationOutcome.WriteOutcome(3, 3, 4, true));
        assertIllegal();
    }

    @Test
    void twoWritesAtOneIndexAreIllegal() {
        history.write(1, put("a", "1"));
        int write = history.invoke(2, put("b", "2"));
        history.respond(write, new OperationOutcome.WriteOutcome(1, 3, 2, false));
        assertIllegalByIndex();
    }

    @Test
    void onlyTheIndexCheckRejectsARangeThatMixesTwoRevisions() {
        history.write(1, put("a1", "1"));
        int range = history.invoke(3, range("a", 10));
        OperationOutcome.RangeOutcome early = (OperationOutcome.RangeOutcome) history.evaluate(range("a", 10));
        history.write(1, put("a1", "2"));
        history.write(1, put("a2", "3"));
        OperationOutcome.RangeOutcome late = (OperationOutcome.RangeOutcome) history.evaluate(range("a", 10));
        history.respond(range, new OperationOutcome.RangeOutcome(3, 4, List.of(early.kvs().getFirst(), late.kvs().getLast()), false));
        assertThat(Linearizability.check(history.build())).isEqualTo(CheckResult.OK);
        assertIllegalByIndex();
    }

    @Test
    void aRangeThatMissesAKeyIsIllegal() {
        history.write(1, put("a1", "1"));
        history.write(1, put("a2", "2"));
        OperationOutcome.RangeOutcome whole = (OperationOutcome.RangeOutcome) history.evaluate(range("a", 10));
        int range = history.invoke(3, range("a", 10));
        history.respond(range, new OperationOutcome.RangeOutcome(2, 2, whole.kvs().subList(1, 2), false));
        assertIllegal();
    }

    @Test
    void rangesWithLimitAndStartKeyAreLegal() {
        for (int i = 0; i < 5; i++) {
            history.write(1, put("a" + i, "v" + i));
        }
        history.read(2, range("a", 3));
        history.read(2, new OperationRequest.RangeRead(Bytes.utf8("a"), Bytes.utf8("a2"), 3, false));
        history.read(2, range("b", 3));
        assertLegal();
    }

    @Test
    void aResponseWithoutIndexIsCheckedAgainstRealTime() {
        history.write(1, put("a", "1"));
        history.write(1, delete("a"));
        history.respond(history.invoke(2, get("a")),
                new OperationOutcome.GetOutcome(OperationOutcome.NO_INDEX, OperationOutcome.NO_REVISION, null));
        assertLegal();
        history.write(1, put("a", "2"));
        history.respond(history.invoke(2, get("a")),
                new OperationOutcome.GetOutcome(OperationOutcome.NO_INDEX, OperationOutcome.NO_REVISION, null));
        assertIllegal();
    }

    @Test
    void theExplanationShowsTheWrongResultAndTheOperationsThatContradictIt() {
        for (int i = 0; i < 100; i++) {
            history.write(1, put("a", "v" + i));
            history.read(2, get("a"));
        }
        history.read(3, get("a"), 99);
        for (int i = 0; i < 100; i++) {
            history.read(3, get("a"));
        }
        CheckResult.Illegal verdict = (CheckResult.Illegal) Linearizability.check(history.build());
        assertThat(verdict.explanation()).startsWith("key a: no order of its operations explains this result:\n  process 3, 401 to 402: "
                + "get a -> v98 (created 2, modified 100, version 99) at index 99\ngiven these operations:").contains("put a=v99")
                .doesNotContain("process 2").doesNotContain("403");
        assertThat(verdict.explanation().lines()).hasSizeLessThan(30);
    }

    @Test
    void revisionsOfOtherWritesAreAccepted() {
        history.write(1, put("a", "1"));
        OperationOutcome.WriteOutcome other = (OperationOutcome.WriteOutcome) history.apply(put("lock", "client"));
        history.read(1, get("a"));
        history.write(1, put("a", "2"));
        assertThat(IndexCheck.check(history.build())).isInstanceOf(CheckResult.Illegal.class);
        assertThat(IndexCheck.check(history.build(), new TreeSet<>(List.of(other.revision() + 1)))).as("another revision")
                .isInstanceOf(CheckResult.Illegal.class);
        assertThat(IndexCheck.check(history.build(), new TreeSet<>(List.of(other.revision())))).isEqualTo(CheckResult.OK);
    }

    /// A transaction that puts the keys `a` and `b` with a lease, or without one if it is 0.
    private static Write putBoth(long lease) {
        return new Write(List.of(), List.of(new Operation.Put(Bytes.utf8("a"), Bytes.utf8("1"), lease, false),
                new Operation.Put(Bytes.utf8("b"), Bytes.utf8("2"), lease, false)), List.of());
    }

    @Test
    void transactionsAndLeaseCommandsInTheLogAreReplayed() {
        history.applyOther(new Command.GrantLease(5, 10), null);
        history.applyOther(putBoth(5), null);
        history.read(1, range("", 10));
        history.applyOther(new Command.RevokeLease(5), null);
        history.read(1, range("", 10));
        history.write(1, put("a", "3"));
        assertThat(IndexCheck.check(history.build(), history.log)).isEqualTo(CheckResult.OK);
    }

    @Test
    void aRepeatedTransactionWithItsIdempotencyKeyIsReplayedOnce() {
        history.applyOther(putBoth(0), "once");
        history.applyOther(putBoth(0), "once");
        history.read(1, get("a"));
        assertThat(IndexCheck.check(history.build(), history.log)).isEqualTo(CheckResult.OK);
    }

    @Test
    void aKeyThatOutlivesItsLeaseIsFoundInTheLog() {
        history.applyOther(new Command.GrantLease(5, 10), null);
        history.applyOther(putBoth(5), null);
        OperationOutcome.GetOutcome leased = (OperationOutcome.GetOutcome) history.evaluate(get("a"));
        history.applyOther(new Command.RevokeLease(5), null);
        history.respond(history.invoke(1, get("a")), new OperationOutcome.GetOutcome(3, 3, leased.kv()));
        assertIllegalByLog();
    }

    @Test
    void aSearchThatGivesUpDoesNotPass() {
        history.write(1, put("a", "1"));
        assertThat(Linearizability.check(history.build(), 0)).isInstanceOf(CheckResult.Undecided.class);
    }

    @Test
    void historiesThatViolateTheRecordingRulesAreRejected() {
        history.unknown(1, put("a", "1"));
        history.invoke(1, get("a"));
        assertThatThrownBy(history::build).hasMessageContaining("overlapping operations");
        HistoryBuilder other = new HistoryBuilder();
        other.write(1, put("a", "1"));
        other.write(2, put("a", "1"));
        assertThatThrownBy(other::build).hasMessageContaining("put twice");
    }
}
