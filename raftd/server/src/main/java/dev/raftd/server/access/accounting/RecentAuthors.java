package dev.raftd.server.access.accounting;

import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.ClientId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Who created the newest revisions that clients wrote through this member. Thread-safe.
public final class RecentAuthors {
    static final int CHANGES_MAX = 1 << 15;
    private static final int SHARED_IDS = 256;

    private record AuthoredRevision(long revision, long atMillis, ClientId client) {}

    private final long member;
    private final @Nullable AuthoredRevision[] ring = new AuthoredRevision[CHANGES_MAX];
    /// By hash, so that the changes of a client share one copy of its name.
    private final @Nullable ClientId[] shared = new ClientId[SHARED_IDS];
    private int next;

    public RecentAuthors(long member) {
        this.member = member;
    }

    public synchronized void add(long revision, long atMillis, ClientId client) {
        int slot = client.hashCode() & SHARED_IDS - 1;
        ClientId known = shared[slot];
        if (known == null || !known.equals(client)) {
            known = client;
            shared[slot] = client;
        }
        ring[next] = new AuthoredRevision(revision, atMillis, known);
        next = (next + 1) % CHANGES_MAX;
    }

    /// Oldest first. A write that was repeated with its request id keeps the time of its first answer.
    public List<ChangeAuthor> of(LongPredicate isWanted) {
        @Nullable
        AuthoredRevision[] all;
        synchronized (this) {
            all = Arrays.copyOf(ring, ring.length);
        }
        SortedMap<Long, ChangeAuthor> found = new TreeMap<>();
        for (AuthoredRevision change : all) {
            if (change != null && isWanted.test(change.revision)) {
                found.merge(change.revision, new ChangeAuthor(change.revision, change.atMillis, change.client, member),
                        (one, other) -> one.atMillis() <= other.atMillis() ? one : other);
            }
        }
        return new ArrayList<>(found.values());
    }
}
