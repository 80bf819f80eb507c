package dev.raftd.server.replica.statecheck;

import dev.raftd.server.replica.statecheck.LocalState.ComparedGroup;
import dev.raftd.server.store.kv.StoreState;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares this member's store with the others' on each call of [#run]. Confined to one thread at a time, which may block for responses.
public final class StateCheck {
    /// Requests hashes from other members.
    @FunctionalInterface
    public interface PeerHashes {
        /// May block for about a second.
        HashResponse request(String peerUrl, HashRequest request) throws IOException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(StateCheck.class);
    /// Enough requests to search the whole history, even if entries are removed from it meanwhile.
    private static final int ROUNDS_MAX = 8;
    /// Higher than any applied index.
    private static final long INDEX_MAX = 1L << 56;

    /// @param wasInterrupted whether the search ended because the member did not respond
    private record FirstDifference(long index, boolean isExact, boolean wasInterrupted) {
        /// A later search starts at a later index, so it may miss the earlier difference.
        FirstDifference orEarlier(@Nullable FirstDifference previous) {
            return previous == null || index <= previous.index ? this : new FirstDifference(previous.index, false, wasInterrupted);
        }
    }

    private final LocalState self;
    private final PeerHashes peers;
    /// The members that differed in the last comparison, with the first differing index. Kept because that index may have dropped out of
    /// the history.
    private final TreeMap<Long, FirstDifference> differing = new TreeMap<>(Long::compareUnsigned);

    public StateCheck(LocalState self, PeerHashes peers) {
        this.self = self;
        this.peers = peers;
    }

    public void run() {
        if (self.isWrong()) {
            return;
        }
        ComparedGroup group = self.group();
        differing.keySet().retainAll(group.others().keySet());
        SortedMap<Long, HashResponse> newest = fetchNewest(group);
        SortedSet<Long> differingNow = new TreeSet<>(Long::compareUnsigned);
        newest.forEach((id, response) -> {
            if (isEqual(response)) {
                differing.remove(id);
            } else {
                differingNow.add(id);
            }
        });
        if (!differingNow.isEmpty()) {
            self.storesDiffer(difference(group, newest, differingNow));
        } else if (differing.isEmpty() && !newest.isEmpty()) {
            self.storesAgree(newest.values().stream().mapToLong(HashResponse::to).min().orElseThrow());
        }
    }

    /// Asks the other members for their hashes if this member's store is wrong, and applies the [ReplacementRule].
    ///
    /// @param leader 0 if there is none
    public boolean mayBeReplaced(long leader) {
        if (!self.isWrong()) {
            return false;
        }
        ComparedGroup group = self.group();
        List<HashResponse> newest = group.others().keySet().stream().map(id -> ask(group, id, HashRequest.newest(INDEX_MAX)))
                .filter(response -> response != null && !response.hashes().isEmpty()).toList();
        // the members have applied different indexes, and the lowest may be older than the histories of the others
        return newest.stream().mapToLong(HashResponse::to).distinct()
                .anyMatch(index -> ReplacementRule.allows(self.isWrong(), group, leader, hashesAt(group, index, newest)));
    }

    private SortedMap<Long, Long> hashesAt(ComparedGroup group, long index, List<HashResponse> newest) {
        SortedMap<Long, Long> hashes = new TreeMap<>(Long::compareUnsigned);
        for (HashResponse response : newest) {
            Long hash = hashAt(group, index, response, false);
            if (hash != null) {
                hashes.put(response.member(), hash);
            }
        }
        return hashes;
    }

    /// Each peer's newest hash, provided that its index is also in this member's history.
    private SortedMap<Long, HashResponse> fetchNewest(ComparedGroup group) {
        SortedMap<Long, HashResponse> newest = new TreeMap<>(Long::compareUnsigned);
        for (long id : group.others().keySet()) {
            HashResponse response = ask(group, id, HashRequest.newest(self.hashes().last()));
            if (response != null && !response.hashes().isEmpty() && self.hashes().at(response.to()) != null) {
                newest.put(id, response);
            }
        }
        return newest;
    }

    private boolean isEqual(HashResponse response) {
        Long localHash = self.hashes().at(response.to());
        // if the index is no longer in the history, no difference is known
        return localHash == null || localHash.equals(response.hashes().getFirst());
    }

    private StateDifference difference(ComparedGroup group, SortedMap<Long, HashResponse> newest, SortedSet<Long> differingNow) {
        long index = differingNow.stream().mapToLong(id -> newest.get(id).to()).min().orElseThrow();
        SortedMap<Long, Long> hashes = new TreeMap<>(Long::compareUnsigned);
        newest.forEach((id, response) -> {
            Long hash = hashAt(group, index, response, !differingNow.contains(id));
            if (hash != null) {
                hashes.put(id, hash);
            }
        });
        Long localHash = self.hashes().at(index);
        if (localHash != null) {
            hashes.put(group.id(), localHash);
        }
        differingNow.forEach(id -> differing.compute(id,
                (_, known) -> known == null || known.wasInterrupted ? firstDifference(group, newest.get(id)).orEarlier(known) : known));
        FirstDifference first = differingNow.stream().map(differing::get).min(Comparator.comparingLong(FirstDifference::index))
                .orElseThrow();
        return new StateDifference(first.index, first.isExact, HashGroups.of(hashes, group));
    }

    /// Another member's hash at an index; null if the member has not applied it or does not respond.
    private @Nullable Long hashAt(ComparedGroup group, long index, HashResponse newest, boolean equal) {
        if (newest.to() < index) {
            return null;
        }
        if (newest.to() == index) {
            return newest.hashes().getFirst();
        }
        if (equal) {
            return self.hashes().at(index);
        }
        HashResponse response = ask(group, newest.member(), HashRequest.newest(index));
        return response == null || response.to() != index || response.hashes().isEmpty() ? null : response.hashes().getFirst();
    }

    private FirstDifference firstDifference(ComparedGroup group, HashResponse newest) {
        DivergenceSearch search = new DivergenceSearch(self.hashes(), newest.first(), newest.to());
        HashRequest request = search.next();
        for (int round = 0; round < ROUNDS_MAX && request != null; round++) {
            HashResponse response = ask(group, newest.member(), request);
            if (response == null) {
                return new FirstDifference(search.index(), search.isExact(), true);
            }
            search.narrow(request, response);
            request = search.next();
        }
        return new FirstDifference(search.index(), search.isExact(), false);
    }

    /// Returns null if there is no comparable response.
    private @Nullable HashResponse ask(ComparedGroup group, long id, HashRequest request) {
        try {
            HashResponse response = peers.request(group.others().get(id), request);
            return response.clusterId().equals(group.clusterId()) && response.member() == id && response.format() == StoreState.HASH_FORMAT
                    && response.to() <= request.to() && response.hashes().size() <= request.count() ? response : null;
        } catch (IOException e) {
            LOG.debug("cannot get the hashes of member {}: {}", Long.toUnsignedString(id), e.getMessage());
            return null;
        }
    }
}
