package dev.raftd.simulation.check;

import dev.raftd.api.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Searches for a valid order of one key's operations (Wing and Gong, with Lowe's cache).
///
/// The calls and returns of completed operations form a linked list, sorted by time. Any operation whose call precedes the first return may
/// be next: it is removed from the list and applied to the state. If no candidate works, the last operation is put back and the next
/// candidate is tried. The search skips a set of operations if it already reached the same state with them in another order. Four
/// optimizations make this fast:
///
/// 1. Writes with known revisions are only tried in revision order.
/// 2. A completed operation that is valid and changes nothing is applied immediately and never undone: if there is a valid order, there is
///    also one with this operation here.
/// 3. Unknown operations are not in the list. They are tried in call order, and only if no completed operation works. If several are
///    equivalent, only the first is tried.
/// 4. The cache stores the set of applied operations as a bit set, without its leading all-one words and trailing all-zero words.
final class KeySearch {
    enum SearchResult {
        LEGAL,
        ILLEGAL,
        UNDECIDED
    }

    /// A call or return in the list.
    private static final class TimeMark {
        final KeyOperation operation;
        final boolean isCall;
        final long time;
        @Nullable
        TimeMark counterpart;
        @Nullable
        TimeMark previous;
        @Nullable
        TimeMark next;

        TimeMark(KeyOperation operation, boolean isCall, long time) {
            this.operation = operation;
            this.isCall = isCall;
            this.time = time;
        }
    }

    /// @param mark         null for an unknown operation
    /// @param unknownIndex position among the unknown operations; -1 for a completed one
    /// @param forced       whether there is no alternative
    private record Placed(KeyOperation operation, @Nullable TimeMark mark, int unknownIndex, KeyState before, boolean forced) {}

    private record Visited(long[] words, int first, KeyState state, int hash) {
        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public boolean equals(@Nullable Object o) {
            return o instanceof Visited v && v.hash == hash && v.first == first && v.state.equals(state) && Arrays.equals(v.words, words);
        }
    }

    /// A placeholder operation for the head of the list.
    private static final KeyOperation SENTINEL = new KeyOperation(
            new RecordedOperation(0, new OperationRequest.Get(Bytes.EMPTY, false), 0, 0, new OperationOutcome.NotApplied()), 0,
            new KeyOperation.ReadEffect(null, 0), 0, 0,
            KeyState.ABSENT);

    private final TimeMark head = new TimeMark(SENTINEL, true, Long.MIN_VALUE);
    private final List<KeyOperation> unknown = new ArrayList<>();
    // for each unknown operation, the previous equivalent one, -1 if there is none
    private final int[] previousEquivalent;
    private final ArrayDeque<Placed> placed = new ArrayDeque<>();
    private final Set<Visited> visited = new HashSet<>();
    private final long[] placedBits;
    private long placedHash;
    // the operations with known revisions, sorted by revision, and how many of them are applied
    private final int[] byRevision;
    private int placedByRevision;
    private KeyState state = KeyState.INITIAL;
    private int remaining;
    // where to continue: the next candidate or the blocking return, and the next unknown operation
    private @Nullable TimeMark cursor;
    private int unknownCursor;
    private long steps;

    KeySearch(KeyHistory history) {
        placedBits = new long[history.operations().size() / Long.SIZE + 1];
        List<TimeMark> marks = new ArrayList<>();
        for (KeyOperation o : history.operations()) {
            if (o.isCompleted()) {
                TimeMark call = new TimeMark(o, true, o.call());
                TimeMark ret = new TimeMark(o, false, o.ret());
                call.counterpart = ret;
                ret.counterpart = call;
                marks.add(call);
                marks.add(ret);
                remaining++;
            } else {
                unknown.add(o);
            }
        }
        byRevision = history.operations().stream().filter(o -> o.revision() > 0).sorted(Comparator.comparingLong(KeyOperation::revision))
                .mapToInt(KeyOperation::number).toArray();
        previousEquivalent = new int[unknown.size()];
        Map<KeyOperation.WriteCondition, Integer> last = new HashMap<>();
        for (int i = 0; i < previousEquivalent.length; i++) {
            Integer before = last.put(unknown.get(i).condition(), i);
            previousEquivalent[i] = before == null ? -1 : before;
        }
        // calls come before returns with the same time, because such operations overlap
        marks.sort((a, b) -> a.time != b.time ? Long.compare(a.time, b.time) : Boolean.compare(b.isCall, a.isCall));
        TimeMark tail = head;
        for (TimeMark m : marks) {
            tail.next = m;
            m.previous = tail;
            tail = m;
        }
        cursor = head.next;
    }

    long steps() {
        return steps;
    }

    SearchResult run(long stepsMax) {
        while (remaining > 0) {
            if (++steps > stepsMax) {
                return SearchResult.UNDECIDED;
            }
            if (cursor.isCall) {
                tryCompleted(cursor);
            } else if (!tryUnknown(cursor.time) && !backtrack()) {
                return SearchResult.ILLEGAL;
            }
        }
        return SearchResult.LEGAL;
    }

    private @Nullable KeyState stateAfter(KeyOperation next) {
        return next.revision() > 0 && byRevision[placedByRevision] != next.number() ? null : next.applyTo(state);
    }

    private void tryCompleted(TimeMark call) {
        KeyState next = stateAfter(call.operation);
        cursor = call.next;
        if (next == null) {
            return;
        }
        boolean forced = next.equals(state);
        if (forced || firstVisit(call.operation.number(), next)) {
            removeFromList(call);
            remaining--;
            place(new Placed(call.operation, call, -1, state, forced), next);
        }
    }

    /// No completed operation works before `time`, so try those with unknown outcomes.
    private boolean tryUnknown(long time) {
        while (unknownCursor < unknown.size() && unknown.get(unknownCursor).call() <= time) {
            int i = unknownCursor++;
            KeyOperation o = unknown.get(i);
            boolean isFirst = previousEquivalent[i] < 0 || isPlaced(unknown.get(previousEquivalent[i]).number());
            KeyState next = isFirst && !isPlaced(o.number()) ? stateAfter(o) : null;
            steps++;
            if (next != null && firstVisit(o.number(), next)) {
                place(new Placed(o, null, i, state, false), next);
                return true;
            }
        }
        return false;
    }

    private void place(Placed p, KeyState next) {
        placed.push(p);
        flip(p.operation.number());
        if (p.operation.revision() > 0) {
            placedByRevision++;
        }
        state = next;
        cursor = head.next;
        unknownCursor = 0;
    }

    private boolean backtrack() {
        while (!placed.isEmpty()) {
            Placed p = placed.pop();
            flip(p.operation.number());
            if (p.operation.revision() > 0) {
                placedByRevision--;
            }
            state = p.before;
            if (p.mark != null) {
                restoreToList(p.mark);
                remaining++;
            }
            if (!p.forced) {
                cursor = p.mark != null ? p.mark.next : firstReturn();
                unknownCursor = p.unknownIndex + 1;
                return true;
            }
        }
        return false;
    }

    private TimeMark firstReturn() {
        TimeMark m = head.next;
        while (m.isCall) {
            m = m.next;
        }
        return m;
    }

    private static void removeFromList(TimeMark call) {
        unlink(call);
        unlink(call.counterpart);
    }

    private static void unlink(TimeMark m) {
        m.previous.next = m.next;
        if (m.next != null) {
            m.next.previous = m.previous;
        }
    }

    /// Undoes [#removeFromList]. Relinking in reverse order restores the original neighbours.
    private static void restoreToList(TimeMark call) {
        relink(call.counterpart);
        relink(call);
    }

    private static void relink(TimeMark m) {
        m.previous.next = m;
        if (m.next != null) {
            m.next.previous = m;
        }
    }

    private boolean isPlaced(int number) {
        return (placedBits[number / Long.SIZE] >>> number & 1) != 0;
    }

    private void flip(int number) {
        placedBits[number / Long.SIZE] ^= 1L << number;
        placedHash ^= mix(number);
    }

    private boolean firstVisit(int number, KeyState next) {
        flip(number);
        int first = 0;
        while (placedBits[first] == -1) {
            first++;
        }
        int end = placedBits.length;
        while (end > first && placedBits[end - 1] == 0) {
            end--;
        }
        Visited v = new Visited(Arrays.copyOfRange(placedBits, first, end), first, next, Long.hashCode(placedHash) * 31 + next.hashCode());
        flip(number);
        return visited.add(v);
    }

    /// A deterministic hash of an operation number.
    private static long mix(int number) {
        long z = (number + 1) * 0x9e3779b97f4a7c15L;
        z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
        z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
        return z ^ z >>> 31;
    }
}
