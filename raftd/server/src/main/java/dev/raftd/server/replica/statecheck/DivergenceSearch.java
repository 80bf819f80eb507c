package dev.raftd.server.replica.statecheck;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Searches for the first index at which two stores differ.
///
///     lowerBound ············ upperBound      each round compares up to COUNT_MAX indexes in between, until the bounds are adjacent
final class DivergenceSearch {
    private final HashRing localHashes;
    // unless `isEqualAtLowerBound` is true, this is the last index that is missing from one of the histories
    private long lowerBound;
    private boolean isEqualAtLowerBound;
    private long upperBound;

    /// @param otherFirst the first index in the other member's history
    /// @param upperBound an index at which the stores are known to differ
    DivergenceSearch(HashRing localHashes, long otherFirst, long upperBound) {
        this.localHashes = localHashes;
        lowerBound = Math.max(localHashes.first(), otherFirst) - 1;
        this.upperBound = upperBound;
    }

    /// The next request, null if the search is complete.
    @Nullable
    HashRequest next() {
        long between = upperBound - lowerBound - 1;
        if (between <= 0) {
            return null;
        }
        long step = (between + HashRequest.COUNT_MAX - 1) / HashRequest.COUNT_MAX;
        return new HashRequest(upperBound - 1, step, (int) ((between + step - 1) / step));
    }

    void narrow(HashRequest request, HashResponse response) {
        List<Long> hashes = response.hashes();
        long index = response.to();
        for (int i = 0; i < hashes.size() && index > lowerBound; i++, index -= request.step()) {
            Long localHash = localHashes.at(index);
            if (localHash == null) {
                break;
            }
            if (localHash.equals(hashes.get(i))) {
                lowerBound = index;
                isEqualAtLowerBound = true;
                return;
            }
            upperBound = Math.min(upperBound, index);
        }
        long lastUnavailable = Math.max(localHashes.first(), response.first()) - 1;
        if (lastUnavailable > lowerBound) {
            lowerBound = Math.min(lastUnavailable, upperBound - 1);
            isEqualAtLowerBound = false;
        }
    }

    /// The first index at which the stores differ, as far as both histories reach.
    long index() {
        return upperBound;
    }

    /// Whether the stores are known to be equal at the previous index.
    boolean isExact() {
        return isEqualAtLowerBound && upperBound - lowerBound == 1;
    }
}
