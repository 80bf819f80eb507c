package dev.raftd.server.replica;

import dev.raftd.server.kv.FormatLevel;
import dev.raftd.server.kv.StoreState;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Knows the [FormatLevel] that each member supports, and decides how far a leader may raise the cluster's level.
///
/// Members announce their level in the handshake and not in the log: release cf918151 must be able to read the log, and an entry would
/// still claim support after its member was rolled back. Confined to the raft loop, except for [#announced] and [#listen].
final class LevelNegotiation {
    private static final Logger LOG = LoggerFactory.getLogger(LevelNegotiation.class);

    private final long self;
    private final int supported;
    /// The level in each peer's latest handshake.
    private final ConcurrentHashMap<Long, Integer> peers = new ConcurrentHashMap<>();
    private volatile IntConsumer listener = _ -> {};
    private int reported = FormatLevel.BASE;

    LevelNegotiation(ReplicaConfig config) {
        self = config.self().id();
        supported = config.features().levelMax();
    }

    void announced(long peer, int level) {
        peers.put(peer, level);
    }

    void listen(IntConsumer newListener) {
        listener = newListener;
    }

    /// The level at which a leader may propose: the highest one that all members support, including learners. A member that is not running
    /// supports no new level, because it may return with an older release.
    ///
    /// @param store    must contain all membership changes that were proposed
    /// @param isActive whether a member was heard from recently
    int agreed(StoreState store, LongPredicate isActive) {
        int agreed = supported;
        for (long id : store.members().keySet()) {
            if (id != self) {
                agreed = Math.min(agreed, isActive.test(id) ? peers.getOrDefault(id, 0) : 0);
            }
        }
        return Math.max(agreed, FormatLevel.toWrite(store.level()));
    }

    /// Reports a level that is new to this process.
    void applied(StoreState store) {
        if (store.level() > reported) {
            reported = store.level();
            LOG.info("the cluster is at format level {}; members need a release that supports it", reported);
            listener.accept(reported);
        }
    }
}
