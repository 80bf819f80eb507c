package dev.raftd.it.campaign;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyChange;
import dev.raftd.api.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;

/// Records the transactions of all clients, and checks that they are atomic and strictly serializable in the order of their revisions.
/// Thread-safe.
///
/// Each transaction puts several keys if each has the expected revision. Otherwise, it reads them. Values are unique, so the store's changes
/// show which transaction made them, also if its client received no result.
final class TransactionHistory {
    /// What the client learned.
    sealed interface TransactionResult {}

    /// All conditions held, and the transaction created this revision.
    record Committed(long revision) implements TransactionResult {}

    /// A condition did not hold, so the transaction read the keys at this revision.
    record Compared(long revision, List<KeyValue> found) implements TransactionResult {}

    /// @param error which says that nothing was applied
    record Rejected(String error) implements TransactionResult {}

    /// The transaction may have been applied, or may still be.
    record Unanswered() implements TransactionResult {}

    /// @param revisions the expected revision of each key; 0 if it must not exist
    /// @param puts      the new values of the same keys
    record Transaction(Map<Bytes, Long> revisions, Map<Bytes, Bytes> puts, long callNanos, long returnNanos, TransactionResult result) {}

    private final List<Transaction> transactions = new ArrayList<>();

    synchronized void add(Transaction transaction) {
        transactions.add(transaction);
    }

    synchronized long committed() {
        return transactions.stream().filter(t -> t.result instanceof Committed).count();
    }

    /// Returns all contradictions.
    ///
    /// @param changes all changes of the store since its start, in order
    synchronized List<String> check(List<KeyChange> changes) {
        return new Check(changes).run();
    }

    private final class Check {
        private final List<String> contradictions = new ArrayList<>();
        private final Map<Map<Bytes, Bytes>, Transaction> byPuts = new HashMap<>();
        /// The changes of the transactions' keys, by revision.
        private final TreeMap<Long, Map<Bytes, Bytes>> committed = new TreeMap<>();
        /// The revision and value of each key over time.
        private final Map<Bytes, TreeMap<Long, Bytes>> values = new HashMap<>();
        private final Map<Transaction, Long> revisions = new HashMap<>();

        Check(List<KeyChange> changes) {
            for (Transaction t : transactions) {
                byPuts.put(t.puts, t);
                t.puts.keySet().forEach(key -> values.put(key, new TreeMap<>()));
            }
            for (KeyChange change : changes) {
                TreeMap<Long, Bytes> of = values.get(change.key());
                if (of != null) {
                    of.put(change.revision(), Objects.requireNonNull(change.value()));
                    committed.computeIfAbsent(change.revision(), r -> new LinkedHashMap<>()).put(change.key(), change.value());
                }
            }
        }

        List<String> run() {
            committed.forEach((revision, puts) -> {
                Transaction t = byPuts.get(puts);
                if (t == null) {
                    contradictions.add("revision " + revision + " contains only a part of a transaction, or parts of several: " + puts);
                } else if (revisions.put(t, revision) != null) {
                    contradictions.add("applied twice, the second time at revision " + revision + ": " + t);
                } else if (!areExpected(t, revision - 1)) {
                    contradictions.add("applied at revision " + revision + " although a condition did not hold: " + t);
                }
            });
            transactions.forEach(this::compare);
            compareOrder();
            return contradictions;
        }

        /// Whether all conditions hold at this revision.
        private boolean areExpected(Transaction t, long at) {
            return t.revisions.entrySet().stream().allMatch(e -> {
                Long last = values.get(e.getKey()).floorKey(at);
                return e.getValue() == (last == null ? 0 : last);
            });
        }

        private void compare(Transaction t) {
            Long applied = revisions.get(t);
            boolean fits = switch (t.result) {
                case Committed result -> applied != null && applied == result.revision;
                case Compared result -> applied == null && !areExpected(t, result.revision) && found(t, result.revision).equals(result.found
                        .stream().map(kv -> kv.key() + "=" + kv.value() + "@" + kv.modRevision()).sorted().toList());
                case Rejected _ -> applied == null;
                case Unanswered _ -> true;
            };
            if (!fits) {
                contradictions.add("the store's changes contradict this result; it was "
                        + (applied == null ? "not applied: " : "applied at revision " + applied + ": ") + t);
            }
        }

        private List<String> found(Transaction t, long at) {
            return t.puts.keySet().stream().map(key -> Map.entry(key, values.get(key)))
                    .filter(e -> e.getValue().floorEntry(at) != null)
                    .map(e -> e.getKey() + "=" + e.getValue().floorEntry(at).getValue() + "@" + e.getValue().floorKey(at)).sorted()
                    .toList();
        }

        /// A transaction must see every transaction that returned before its call.
        private void compareOrder() {
            for (Transaction t : transactions) {
                if (t.result instanceof Compared result) {
                    revisions.put(t, result.revision);
                }
            }
            PriorityQueue<Transaction> returned = new PriorityQueue<>(Comparator.comparingLong(Transaction::returnNanos));
            long newest = 0;
            for (Transaction t : transactions.stream().sorted(Comparator.comparingLong(Transaction::callNanos)).toList()) {
                while (!returned.isEmpty() && returned.peek().returnNanos < t.callNanos) {
                    newest = Math.max(newest, revisions.get(returned.remove()));
                }
                Long revision = revisions.get(t);
                if (revision != null && (t.result instanceof Compared ? revision < newest : revision <= newest)) {
                    contradictions.add("took effect at revision " + revision + ", but one that returned before its call saw revision "
                            + newest + ": " + t);
                }
                if (revision != null && !(t.result instanceof Unanswered)) {
                    returned.add(t);
                }
            }
        }
    }
}
