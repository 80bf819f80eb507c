package dev.raftd.server.lifecycle.follow;

import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The member on which a [CopyDriver] runs. Thread-safe.
public interface CopyHost {
    /// The end of a proposal.
    ///
    /// @param failure null if the store has applied the command
    /// @param refusal null unless the store has refused it
    record Outcome(@Nullable Failure failure, @Nullable StoreRefusal refusal) {
        public static final Outcome APPLIED = new Outcome(null, null);
    }

    /// 0 unless this member leads and serves requests.
    long leadingTerm();

    /// The last published state. A new leader's may lack committed entries.
    StoreState state();

    /// The caller must close the view.
    StoreView store();

    int voters();

    /// The inherited leases that are due on this leader, and wait for [#releaseLease].
    List<Long> heldLeases();

    /// Lets a held lease expire.
    void releaseLease(long id);

    /// Why this member refuses its clients, according to its data directory; null if it does not.
    @Nullable
    String storedLockout();

    /// Replaces that durably.
    void storeLockout(@Nullable String reason);

    /// The path of the file that holds it.
    String lockoutFile();

    /// The commands of one thread enter the log in the order of the calls.
    CompletableFuture<Outcome> propose(FollowCommand command);

    /// Blocks until a proposal has ended.
    Outcome await(CompletableFuture<Outcome> proposed);
}
