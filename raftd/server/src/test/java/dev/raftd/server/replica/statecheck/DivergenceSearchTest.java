package dev.raftd.server.replica.statecheck;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class DivergenceSearchTest {
    /// The hashes of a store that differs from `differsFrom` on.
    private static HashRing ring(long first, long last, long differsFrom) {
        HashRing ring = new HashRing(first, hash(first, differsFrom));
        for (long index = first + 1; index <= last; index++) {
            ring.add(hash(index, differsFrom));
        }
        return ring;
    }

    private static long hash(long index, long differsFrom) {
        return index < differsFrom ? index : -index;
    }

    private static DivergenceSearch search(HashRing own, HashRing other, long differs, int roundsMax) {
        DivergenceSearch search = new DivergenceSearch(own, other.first(), differs);
        int rounds = 0;
        for (HashRequest request = search.next(); request != null; request = search.next()) {
            search.narrow(request, other.answer(request, "c", 2, 1));
            assertThat(++rounds).isLessThanOrEqualTo(roundsMax);
        }
        return search;
    }

    @Test
    void theFirstDifferentIndexIsFoundInThreeRounds() {
        HashRing own = ring(0, HashRing.SIZE + 100, Long.MAX_VALUE);
        for (long first : new long[]{102, 103, 5_000, HashRing.SIZE / 2, HashRing.SIZE + 99, HashRing.SIZE + 100}) {
            DivergenceSearch search = search(own, ring(90, HashRing.SIZE + 100, first), HashRing.SIZE + 100, 3);
            assertThat(search.index()).isEqualTo(first);
            assertThat(search.isExact()).isTrue();
        }
    }

    @Test
    void theFirstDifferentIndexIsFoundForAnyRangeOfKnownHashes() {
        Random random = new Random(3);
        for (int i = 0; i < 2_000; i++) {
            long ownFirst = random.nextInt(2_000);
            long otherFirst = random.nextInt(2_000);
            long last = Math.max(ownFirst, otherFirst) + 1 + random.nextInt(3_000);
            long differs = 1 + random.nextInt((int) last);
            DivergenceSearch search = search(ring(ownFirst, last, Long.MAX_VALUE), ring(otherFirst, last, differs), last, 3);
            long known = Math.max(ownFirst, otherFirst);
            assertThat(search.index()).isEqualTo(Math.max(known, differs));
            assertThat(search.isExact()).isEqualTo(differs > known);
        }
    }

    @Test
    void theSearchEndsIfTheOtherMemberDropsItsHashes() {
        HashRing own = ring(0, 1_000, Long.MAX_VALUE);
        HashRing other = ring(0, 1_000, 300);
        DivergenceSearch search = new DivergenceSearch(own, other.first(), 1_000);
        other.reset(2_000, -2_000);
        HashRequest request = search.next();
        search.narrow(request, other.answer(request, "c", 2, 1));
        assertThat(search.next()).isNull();
        assertThat(search.index()).isEqualTo(1_000);
        assertThat(search.isExact()).isFalse();
    }
}
