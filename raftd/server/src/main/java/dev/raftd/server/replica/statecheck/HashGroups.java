package dev.raftd.server.replica.statecheck;

import dev.raftd.quorum.MajorityConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Members grouped by their store's hash at one index.
///
/// @param groups   members with equal stores, largest group first
/// @param majority the group that contains a majority of all voters; empty if there is none
record HashGroups(List<SortedSet<Long>> groups, SortedSet<Long> majority) {
    HashGroups {
        groups = List.copyOf(groups);
        majority = Collections.unmodifiableSortedSet(majority);
    }

    /// @param hashes the known hashes by member
    static HashGroups of(SortedMap<Long, Long> hashes, LocalState.ComparedGroup config) {
        Map<Long, SortedSet<Long>> equal = new TreeMap<>();
        hashes.forEach((member, hash) -> equal.computeIfAbsent(hash, h -> new TreeSet<>(Long::compareUnsigned)).add(member));
        List<SortedSet<Long>> groups = new ArrayList<>(equal.values());
        groups.sort(Comparator.<SortedSet<Long>>comparingInt(SortedSet::size).reversed()
                .thenComparing(SortedSet::first, Long::compareUnsigned));
        SortedSet<Long> majority = groups.stream()
                .filter(g -> isMajority(g, config.voters()))
                .filter(g -> config.votersOutgoing().isEmpty() || isMajority(g, config.votersOutgoing()))
                .findFirst().orElse(new TreeSet<>(Long::compareUnsigned));
        return new HashGroups(groups, majority);
    }

    private static boolean isMajority(Collection<Long> members, List<Long> voters) {
        return voters.stream().filter(members::contains).count() >= MajorityConfig.quorum(voters.size());
    }

    boolean isWrong(long member) {
        return !majority.isEmpty() && !majority.contains(member) && groups.stream().anyMatch(g -> g.contains(member));
    }

    /// The members whose store differs from the majority's.
    SortedSet<Long> wrongMembers() {
        return groups.stream().flatMap(SortedSet::stream).filter(this::isWrong)
                .collect(Collectors.toCollection(() -> new TreeSet<>(Long::compareUnsigned)));
    }
}
