package dev.raftd.server.replica.loop;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.StoreState;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Knows the [FormatLevel] that each member supports, and decides whether a leader may raise the cluster's level.
///
/// Members announce their level in the handshake and not in the log, because an entry would still claim support after its member was
/// downgraded. Confined to the raft loop, except for [#announced] and [#unsupportedBy].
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

    /// Why a leader may not propose at a level; null if it may.
    ///
    /// @param members the members that must support the level
    @Nullable
    Failure obstacle(int needed, Collection<Long> members) {
        String reasons = members.stream().filter(id -> supportedBy(id) < needed).map(this::reason).collect(Collectors.joining(", and "));
        return reasons.isEmpty() ? null : refusal(needed, reasons);
    }

    /// Null unless a member's handshake shows that it does not support a level.
    @Nullable
    Failure unsupportedBy(long member, int needed) {
        return peers.containsKey(member) ? obstacle(needed, List.of(member)) : null;
    }

    /// 0 if the member has not connected.
    private int supportedBy(long member) {
        return member == self ? supported : peers.getOrDefault(member, 0);
    }

    private String reason(long member) {
        int level = supportedBy(member);
        return MemberIds.member(member) + (level == 0 ? " has not connected" : " supports only level " + level);
    }

    static Failure refusal(int needed, String reason) {
        return Failure.notApplied(ErrorCode.UPGRADE_PENDING,
                "this request needs format level " + needed + " on all members, but " + reason);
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
