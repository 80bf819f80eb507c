package dev.raftd.server.replica;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.kv.FormatLevel;
import dev.raftd.server.kv.StoreState;
import dev.raftd.server.reply.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Knows the [FormatLevel] that each member supports, and decides how far a leader may raise the cluster's level.
///
/// Members announce their level in the handshake and not in the log: release cf918151 must be able to read the log, and an entry would
/// still claim support after its member was rolled back. Confined to the raft loop, except for [#announced] and
/// [#unsupportedByLeader].
final class LevelNegotiation {
    private static final Logger LOG = LoggerFactory.getLogger(LevelNegotiation.class);

    private final long self;
    private final int supported;
    /// The level in each peer's latest handshake.
    private final ConcurrentHashMap<Long, Integer> peers = new ConcurrentHashMap<>();
    private final IntConsumer listener;
    private int reported = FormatLevel.BASE;

    LevelNegotiation(ReplicaConfig config, IntConsumer listener) {
        this.listener = listener;
        self = config.self().id();
        supported = config.features().levelMax();
    }

    void announced(long peer, int level) {
        peers.put(peer, level);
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
                agreed = Math.min(agreed, levelOfPeer(id, isActive));
            }
        }
        return Math.max(agreed, FormatLevel.toWrite(store.level()));
    }

    private int levelOfPeer(long id, LongPredicate isActive) {
        return isActive.test(id) ? peers.getOrDefault(id, 0) : 0;
    }

    /// Why a leader may not propose at a level; null if it may. The other parameters are those of [#agreed].
    @Nullable
    Failure obstacle(int needed, StoreState store, LongPredicate isActive) {
        if (agreed(store, isActive) >= needed) {
            return null;
        }
        // A member that is down must not prolong the outage after a rollback. If it returns with an older release, it exits.
        int exempt = needed == FormatLevel.ROLLBACKS ? 0 : -1;
        List<String> reasons = new ArrayList<>();
        for (long id : store.members().keySet()) {
            int level = id == self ? supported : levelOfPeer(id, isActive);
            if (level < needed && level != exempt) {
                reasons.add(reason(id, level));
            }
        }
        return reasons.isEmpty() ? null : refusal(needed, String.join(", and ", reasons));
    }

    /// Null unless the leader's handshake shows that it does not support a level.
    @Nullable
    Failure unsupportedByLeader(int needed, StoreState store, long leader) {
        int level = peers.getOrDefault(leader, needed);
        return Math.max(level, store.level()) >= needed ? null : refusal(needed, reason(leader, level));
    }

    private static String reason(long member, int level) {
        return MemberIds.member(member) + (level == 0 ? " is not running" : " supports only level " + level);
    }

    static Failure refusal(int needed, String reason) {
        String feature = switch (needed) {
            case FormatLevel.LIMITS -> "the first limit";
            case FormatLevel.SWITCH -> "forwarding or a switch";
            case FormatLevel.ROLLBACKS -> "accepting a rollback";
            default -> "a new timeline";
        };
        return Failure.notApplied(ErrorCode.UPGRADE_PENDING, feature + " needs format level " + needed + " on all members, but " + reason);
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
