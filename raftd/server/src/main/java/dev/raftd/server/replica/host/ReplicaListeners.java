package dev.raftd.server.replica.host;

import dev.raftd.server.insight.inspect.Inspector;
import dev.raftd.server.lifecycle.archive.CommitListener;
import dev.raftd.server.lifecycle.follow.CopyForwarder;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.StoreView;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The components that a replica calls, mostly on the raft loop, which they must not block. Its constructor calls only `commits`, so the
/// others may refer to components that are created after the replica.
///
/// @param compacting   receives a view of the store, which it must close, and the revision at which it is about to be compacted
/// @param levelRaised  receives a format level above the base level, at the first tick and whenever it has risen
/// @param forwarding   null if the member is never a copy
public record ReplicaListeners(StoreListener store, List<CommitListener> commits, Supplier<AuthListener> auth,
        ObjLongConsumer<StoreView> compacting, IntConsumer levelRaised, @Nullable Forwarding forwarding,
        Inspector.Reports reports) {
    public static final ReplicaListeners NONE = new ReplicaListeners(StoreListener.NONE, List.of(), null);

    /// @param threads    starts a thread for each call that a copy sends to its source
    /// @param installing receives the state of a copy from a received snapshot, before the leader can count this member as caught up
    public record Forwarding(Supplier<CopyForwarder> forwarder, Executor threads, Consumer<FollowState> installing) {
        public Forwarding(Supplier<CopyForwarder> forwarder, Executor threads) {
            this(forwarder, threads, _ -> {});
        }
    }

    /// For a member without ports.
    public ReplicaListeners(StoreListener store, List<CommitListener> commits, @Nullable Forwarding forwarding) {
        this(store, commits, () -> AuthListener.NONE, (before, _) -> before.close(), _ -> {}, forwarding, Inspector.Reports.NONE);
    }
}
