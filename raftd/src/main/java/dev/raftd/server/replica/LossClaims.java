package dev.raftd.server.replica;

import dev.raftd.server.incarnation.Incarnation;
import dev.raftd.server.repair.PeerState;
import dev.raftd.server.storage.Recovery;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Collects the facts that decide whether a member has lost data. Thread-safe.
@NullMarked
public final class LossClaims {
    public interface Witnesses {
        /// What a peer, or this member itself, knows about a member; null without an answer. Blocks.
        @Nullable
        PeerState knowledge(long peer, long about);
    }

    private final Replica replica;
    private final Supplier<? extends Witnesses> witnesses;
    private final long lastIndexAtStart;

    /// Does not call the replica, which may still be under construction.
    LossClaims(Replica replica, Recovery.Recovered stored, Supplier<? extends Witnesses> witnesses) {
        this.replica = replica;
        this.witnesses = witnesses;
        lastIndexAtStart = stored.log().lastIndex();
    }

    public long lastIndexAtStart() {
        return lastIndexAtStart;
    }

    /// The last committed entry that the leader has seen acknowledged by other runs on the sender's directory; 0 if none is known. Blocks.
    public long acknowledgedBefore(long member, Incarnation sender) {
        long leader = replica.leader();
        PeerState state = leader == 0 || leader == member ? null : witnesses.get().knowledge(leader, member);
        if (state == null) {
            return 0;
        }
        // once the leader has accepted the sender, the index includes the sender's own acknowledgements
        Incarnation known = state.known();
        return known != null && known.directoryId() == sender.directoryId() && !known.equals(sender) ? state.acknowledgedIndex() : 0;
    }
}
