package dev.raftd.server.replica.loop;

import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.StoreState;

/// Keeps this member's name, client URLs and storage limits in the store up to date. Confined to the raft loop.
final class Announcer {
    /// A member announces the limit on its index once the index has reached this fraction of it, so that a small store needs no entry for it.
    private static final int ANNOUNCED_INDEX_DIVISOR = 16;

    private final ReplicaConfig config;
    private final long self;
    private final LoopState state;
    private final LoopAdmission admission;
    private final LoopRequests requests;
    private boolean announcing;

    Announcer(ReplicaConfig config, LoopState state, LoopAdmission admission, LoopRequests requests) {
        this.config = config;
        this.state = state;
        this.admission = admission;
        this.requests = requests;
        self = config.self().id();
    }

    /// Announces this member's name, client URLs and storage limits, unless the store already contains them. Like any command, an
    /// announcement also raises the format level, which a store that looks full cannot expect from a client.
    void announce() {
        // a leader does not know the members before it has applied an entry of its own term
        if (state.view().leads() && !state.isEstablishedLeader()) {
            return;
        }
        StoreState store = state.view().store();
        String urls = config.clientUrls();
        MemberInfo me = store.members().get(self);
        long quota = config.history().quotaBytes();
        String name = config.self().name();
        long indexLimit = announcedIndexLimit(store);
        boolean isUpToDate = me == null || (indexLimit == store.membership().indexLimits().getOrDefault(self, 0L)
                && urls.equals(me.clientUrls()) && quota == me.quotaBytes() && name.equals(me.name()) && !isBelowWrittenLevel(store));
        if (!isUpToDate && !announcing && admission.isOpen() && state.view().leader() != 0) {
            announcing = true;
            requests.propose(new Command.Announce(self, name, urls, quota, indexLimit), answer -> announcing = false);
        }
    }

    /// The limit on the index that this member announces; 0 for none.
    private long announcedIndexLimit(StoreState store) {
        long limit = config.history().values().indexBytesMax();
        boolean matters = store.membership().indexLimits().containsKey(self)
                || store.usage().indexBytes() >= limit / ANNOUNCED_INDEX_DIVISOR;
        return matters ? limit : 0;
    }

    static boolean isBelowWrittenLevel(StoreState store) {
        return store.level() < FormatLevel.WRITTEN_MIN;
    }
}
