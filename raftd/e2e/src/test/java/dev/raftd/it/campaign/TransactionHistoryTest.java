package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyChange;
import dev.raftd.api.KeyValue;
import dev.raftd.it.campaign.TransactionHistory.Committed;
import dev.raftd.it.campaign.TransactionHistory.Compared;
import dev.raftd.it.campaign.TransactionHistory.Rejected;
import dev.raftd.it.campaign.TransactionHistory.Transaction;
import dev.raftd.it.campaign.TransactionHistory.TransactionResult;
import dev.raftd.it.campaign.TransactionHistory.Unanswered;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TransactionHistoryTest {
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes B = Bytes.utf8("b");

    private final TransactionHistory history = new TransactionHistory();
    private final List<KeyChange> changes = new ArrayList<>();
    private long now;

    /// Records a transaction that puts both keys, and returns after the previous one.
    private void transaction(String value, long expectedRevision, TransactionResult result) {
        Bytes put = Bytes.utf8(value);
        history.add(new Transaction(Map.of(A, expectedRevision, B, expectedRevision), Map.of(A, put, B, put), ++now, ++now, result));
    }

    private void changed(Bytes key, String value, long revision) {
        changes.add(new KeyChange(key, Bytes.utf8(value), revision, 1, null, null));
    }

    private void changedBoth(String value, long revision) {
        changed(A, value, revision);
        changed(B, value, revision);
    }

    private static KeyValue kv(Bytes key, String value, long revision) {
        return new KeyValue(key, Bytes.utf8(value), 2, revision, 1, 0);
    }

    private void assertContradiction(String text) {
        assertThat(history.check(changes)).isNotEmpty().first().asString().contains(text);
    }

    @Test
    void acceptsTransactionsInTheOrderOfTheirRevisions() {
        transaction("1", 0, new Committed(2));
        transaction("2", 0, new Compared(2, List.of(kv(A, "1", 2), kv(B, "1", 2))));
        transaction("3", 2, new Unanswered());
        transaction("4", 2, new Unanswered());
        transaction("5", 3, new Rejected(""));
        transaction("6", 3, new Committed(4));
        changedBoth("1", 2);
        changedBoth("3", 3);
        changedBoth("6", 4);
        assertThat(history.check(changes)).isEmpty();
        assertThat(history.committed()).isEqualTo(2);
    }

    @Test
    void reportsAPartOfATransaction() {
        transaction("1", 0, new Unanswered());
        changed(A, "1", 2);
        assertContradiction("only a part");
    }

    @Test
    void reportsATransactionAppliedTwice() {
        transaction("1", 0, new Committed(2));
        changedBoth("1", 2);
        changedBoth("1", 3);
        assertContradiction("applied twice");
    }

    @Test
    void reportsAnIgnoredCondition() {
        transaction("1", 0, new Committed(2));
        transaction("2", 0, new Committed(3));
        changedBoth("1", 2);
        changedBoth("2", 3);
        assertContradiction("a condition did not hold");
    }

    @Test
    void reportsALostTransaction() {
        transaction("1", 0, new Committed(2));
        assertContradiction("it was not applied");
    }

    @Test
    void reportsARejectedTransactionThatWasApplied() {
        transaction("1", 0, new Rejected(""));
        changedBoth("1", 2);
        assertContradiction("applied at revision 2");
    }

    @Test
    void reportsAReadOfDifferentRevisions() {
        transaction("1", 0, new Committed(2));
        transaction("2", 2, new Committed(3));
        transaction("3", 2, new Compared(3, List.of(kv(A, "2", 3), kv(B, "1", 2))));
        changedBoth("1", 2);
        changedBoth("2", 3);
        assertContradiction("contradict this result");
    }

    @Test
    void reportsAStaleRead() {
        transaction("1", 0, new Committed(2));
        transaction("2", 2, new Committed(3));
        transaction("3", 0, new Compared(2, List.of(kv(A, "1", 2), kv(B, "1", 2))));
        changedBoth("1", 2);
        changedBoth("2", 3);
        assertContradiction("returned before its call");
    }
}
