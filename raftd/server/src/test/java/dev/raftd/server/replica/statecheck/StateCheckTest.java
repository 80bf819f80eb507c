package dev.raftd.server.replica.statecheck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.store.kv.StoreState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class StateCheckTest {
    private static final String CLUSTER = "00000000000000cc";

    /// The hashes of all members, by URL.
    private final Map<String, HashRing> rings = new TreeMap<>();
    private final List<Long> agreed = new ArrayList<>();
    private final List<StateDifference> differences = new ArrayList<>();
    private List<Long> voters = List.of(1L, 2L, 3L);
    private boolean wrong;
    private int requests;
    private UnaryOperator<HashResponse> modification = answer -> answer;

    private final StateCheck check = new StateCheck(new LocalState() {
        @Override
        public ComparedGroup group() {
            TreeMap<Long, String> others = new TreeMap<>();
            voters.stream().filter(id -> id != 1).forEach(id -> others.put(id, "member" + id));
            return new ComparedGroup(1, CLUSTER, voters, List.of(), others);
        }

        @Override
        public HashRing hashes() {
            return rings.get("member1");
        }

        @Override
        public boolean isWrong() {
            return wrong;
        }

        @Override
        public void storesAgree(long index) {
            agreed.add(index);
        }

        @Override
        public void storesDiffer(StateDifference difference) {
            differences.add(difference);
        }
    }, (url, request) -> {
        requests++;
        HashRing ring = rings.get(url);
        if (ring == null) {
            throw new IOException("unreachable");
        }
        return modification.apply(ring.answer(request, CLUSTER, url.charAt(6) - '0', StoreState.HASH_FORMAT));
    });

    private void member(long id, long first, long last, long differsFrom) {
        HashRing ring = new HashRing(first, first < differsFrom ? first : -first * id);
        for (long index = first + 1; index <= last; index++) {
            ring.add(index < differsFrom ? index : -index * id);
        }
        rings.put("member" + id, ring);
    }

    private void same(long id, long first, long last) {
        member(id, first, last, Long.MAX_VALUE);
    }

    private StateDifference found() {
        assertThat(differences).hasSize(1);
        assertThat(agreed).isEmpty();
        return differences.getFirst();
    }

    @Test
    void equalStoresAgreeUpToTheLowestAppliedIndex() {
        same(1, 0, 100);
        same(2, 0, 150);
        same(3, 40, 90);
        check.run();
        assertThat(agreed).containsExactly(90L);
        assertThat(differences).isEmpty();
        assertThat(requests).as("one request per member if the stores are equal").isEqualTo(2);
    }

    @Test
    void unreachableMembersAreNotCompared() {
        same(1, 0, 100);
        check.run();
        assertThat(agreed).isEmpty();
        assertThat(differences).isEmpty();
    }

    @Test
    void membersWithoutACommonIndexAreNotCompared() {
        same(1, 60, 100);
        member(2, 0, 50, 10);
        member(3, 120, 130, 0);
        check.run();
        assertThat(agreed).isEmpty();
        assertThat(differences).isEmpty();
    }

    @Test
    void aDifferentStoreIsReportedWithTheFirstIndex() {
        same(1, 0, 1_000);
        same(2, 0, 990);
        member(3, 0, 980, 321);
        check.run();
        assertThat(found().index()).isEqualTo(321);
        assertThat(found().isExact()).isTrue();
        assertThat(found().groups().wrongMembers()).containsExactly(3L);
        assertThat(found().isWrong(1)).isFalse();
    }

    @Test
    void anInterruptedSearchForTheFirstIndexIsRepeated() {
        same(1, 0, 1_000);
        same(2, 0, 1_000);
        member(3, 0, 1_000, 321);
        modification = answer -> {
            if (answer.member() == 3) {
                rings.remove("member3");
            }
            return answer;
        };
        check.run();
        assertThat(found().isExact()).isFalse();
        same(1, 0, 2_000);
        member(3, 0, 2_000, 321);
        check.run();
        assertThat(differences.getLast().index()).as("interrupted again").isEqualTo(1_000);
        modification = answer -> answer;
        member(3, 0, 2_000, 321);
        check.run();
        assertThat(differences.getLast().index()).isEqualTo(321);
        assertThat(differences.getLast().isExact()).isTrue();
    }

    @Test
    void aMemberDetectsThatItsOwnStoreIsDifferent() {
        member(1, 0, 1_000, 500);
        same(2, 0, 1_200);
        same(3, 0, 700);
        check.run();
        assertThat(found().index()).isEqualTo(500);
        assertThat(found().isWrong(1)).isTrue();
        assertThat(found().majority()).containsExactly(2L, 3L);
    }

    @Test
    void aMemberThatHasNotReachedTheIndexIsNotCounted() {
        same(1, 0, 1_000);
        same(2, 0, 400);
        member(3, 0, 1_000, 500);
        check.run();
        assertThat(found().index()).isEqualTo(500);
        assertThat(found().majority()).as("member 2 may still agree with either store").isEmpty();
    }

    @Test
    void theIndexOfADifferenceIsRememberedAfterItsHashIsGone() {
        same(1, 0, 100);
        same(2, 0, 100);
        member(3, 0, 100, 50);
        check.run();
        rings.values().forEach(ring -> ring.reset(200, 1));
        rings.get("member3").reset(200, 2);
        check.run();
        assertThat(differences).extracting(StateDifference::index).containsExactly(50L, 50L);
        assertThat(differences).allMatch(StateDifference::isExact);
    }

    @Test
    void aDifferenceOlderThanTheKnownHashesIsReportedAsInexact() {
        same(1, 80, 100);
        same(2, 0, 100);
        member(3, 0, 100, 50);
        check.run();
        assertThat(found().index()).isEqualTo(80);
        assertThat(found().isExact()).isFalse();
    }

    @Test
    void anUnreachableMemberWithADifferenceStaysReported() {
        same(1, 0, 100);
        same(2, 0, 100);
        member(3, 0, 100, 50);
        check.run();
        HashRing removed = rings.remove("member3");
        check.run();
        assertThat(agreed).isEmpty();
        assertThat(differences).hasSize(1);
        rings.put("member3", removed);
        check.run();
        assertThat(differences).hasSize(2);
        voters = List.of(1L, 2L);
        check.run();
        assertThat(agreed).as("it is no longer a member").containsExactly(100L);
    }

    @Test
    void aMemberWithADifferentStoreStopsComparing() {
        wrong = true;
        same(1, 0, 100);
        same(2, 0, 100);
        check.run();
        assertThat(requests).isZero();
    }

    @Test
    void invalidResponsesAreIgnored() {
        same(1, 0, 100);
        member(2, 0, 100, 50);
        List<UnaryOperator<HashResponse>> modifications = List.of(
                a -> new HashResponse("00000000000000dd", a.member(), a.format(), a.first(), a.to(), a.hashes()),
                a -> new HashResponse(a.clusterId(), 3, a.format(), a.first(), a.to(), a.hashes()),
                a -> new HashResponse(a.clusterId(), a.member(), a.format() + 1, a.first(), a.to(), a.hashes()),
                a -> new HashResponse(a.clusterId(), a.member(), a.format(), a.first(), a.to() + 1, a.hashes()),
                a -> new HashResponse(a.clusterId(), a.member(), a.format(), a.first(), a.to(), List.of(1L, 2L)),
                a -> new HashResponse(a.clusterId(), a.member(), a.format(), a.first(), a.to(), List.of()));
        for (UnaryOperator<HashResponse> modified : modifications) {
            modification = modified;
            check.run();
        }
        assertThat(differences).isEmpty();
        assertThat(agreed).isEmpty();
    }

    @Test
    void theSearchEndsIfAMemberReturnsNoMoreHashes() {
        same(1, 0, 1_000);
        same(2, 0, 1_000);
        member(3, 0, 1_000, 500);
        modification = a -> a.member() == 3 && a.to() < 1_000 ? new HashResponse(a.clusterId(), 3, a.format(), 0, a.to(), List.of()) : a;
        check.run();
        assertThat(found().index()).isEqualTo(1_000);
        assertThat(found().isExact()).isFalse();
        assertThat(requests).isLessThan(20);
    }
}
