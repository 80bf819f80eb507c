package dev.raftd.server.statecheck;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Searches for the first index at which two stores differ.
///
///     same ············ differs            each round compares up to COUNT_MAX indexes in between, until the two bounds are adjacent
final class DivergenceSearch {
    private final HashRing own;
    // if `compared` is true, the stores are equal at `same`; otherwise `same` is the last index that is missing in one of the histories
    private long same;
    private boolean compared;
    private long differs;

    /// @param otherFirst the first index in the other member's history
    /// @param differs    an index at which the stores are known to differ
    DivergenceSearch(HashRing own, long otherFirst, long differs) {
        this.own = own;
        same = Math.max(own.first(), otherFirst) - 1;
        this.differs = differs;
    }

    /// The next request, null if the search is complete.
    @Nullable
    HashRequest next() {
        long between = differs - same - 1;
        if (between <= 0) {
            return null;
        }
        long step = (between + HashRequest.COUNT_MAX - 1) / HashRequest.COUNT_MAX;
        return new HashRequest(differs - 1, step, (int) ((between + step - 1) / step));
    }

    void narrow(HashRequest request, HashResponse response) {
        List<Long> hashes = response.hashes();
        long index = response.to();
        for (int i = 0; i < hashes.size() && index > same; i++, index -= request.step()) {
            Long ownHash = own.at(index);
            if (ownHash == null) {
                break;
            }
            if (ownHash.equals(hashes.get(i))) {
                same = index;
                compared = true;
                return;
            }
            differs = Math.min(differs, index);
        }
        long lastUnavailable = Math.max(own.first(), response.first()) - 1;
        if (lastUnavailable > same) {
            same = Math.min(lastUnavailable, differs - 1);
            compared = false;
        }
    }

    /// The first index at which the stores differ, as far as both histories reach.
    long index() {
        return differs;
    }

    /// Whether the stores are known to be equal at the previous index.
    boolean isExact() {
        return compared && differs - same == 1;
    }
}
