package dev.raftd.ctl.kubernetes;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Pairs the elements of two lists in their order, so that an insertion does not show all later elements as changed. It looks only at
/// hash codes, and takes linear time, so a pair can differ and the result is not always the shortest.
final class Alignment {
    /// The index of a missing partner.
    static final int NONE = -1;
    private static final int NEVER = Integer.MAX_VALUE;

    interface PairVisitor {
        void visit(int before, int after);
    }

    private final int[] hashes;
    private final Map<Integer, ArrayDeque<Integer>> indexesByHash = new HashMap<>();
    private int index;

    private Alignment(List<?> elements) {
        hashes = elements.stream().mapToInt(Object::hashCode).toArray();
        for (int i = 0; i < hashes.length; i++) {
            indexesByHash.computeIfAbsent(hashes[i], _ -> new ArrayDeque<>(1)).add(i);
        }
    }

    /// Visits each element once.
    static void pair(List<?> before, List<?> after, PairVisitor visitor) {
        Alignment earlier = new Alignment(before);
        Alignment later = new Alignment(after);
        while (earlier.index < before.size() || later.index < after.size()) {
            int insertions = earlier.index < before.size() ? later.distance(earlier.hashes[earlier.index]) : 0;
            int removals = later.index < after.size() ? earlier.distance(later.hashes[later.index]) : 0;
            // the shorter way to the next equal pair wins
            boolean takesEarlier = earlier.index < before.size() && (later.index == after.size() || removals <= insertions);
            boolean takesLater = later.index < after.size() && (earlier.index == before.size() || insertions <= removals);
            visitor.visit(takesEarlier ? earlier.index++ : NONE, takesLater ? later.index++ : NONE);
        }
    }

    /// The number of elements before the next one with this hash code.
    private int distance(int hash) {
        ArrayDeque<Integer> indexes = indexesByHash.get(hash);
        while (indexes != null && !indexes.isEmpty() && indexes.getFirst() < index) {
            indexes.removeFirst();
        }
        return indexes == null || indexes.isEmpty() ? NEVER : indexes.getFirst() - index;
    }
}
