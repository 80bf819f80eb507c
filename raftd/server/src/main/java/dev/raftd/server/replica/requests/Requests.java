package dev.raftd.server.replica.requests;

import dev.raftd.api.ChangePreview;
import dev.raftd.api.Limit;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.TransferResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.raft.EntryId;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.insight.inspect.Inspection;
import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.pending.KeyWriteReply;
import dev.raftd.server.replica.storage.Backup;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.server.store.members.ServingRole;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A member's client interface. Thread-safe; no method blocks, and each reply receives exactly one result.
///
/// Any member accepts writes and reads and forwards them through Raft. Only the leader handles membership changes, their previews,
/// leadership transfers and [#lease]. Other members reject them with `no_leader` or `leader_changed` and outcome "not applied", so that the
/// caller can forward the request to the leader.
public interface Requests {
    /// Runs a command. Answered once it is applied. A large result is a [WriteResult.DeferredRead], which the receiver reads from [#store].
    ///
    /// @param requester  its permissions are checked when the command is applied
    /// @param requestId a command repeated with the same id takes effect once; null if the caller does not repeat it
    void write(Requester requester, Command command, @Nullable RequestId requestId, Reply<CommandResult> reply);

    /// Like [#write], but a copy refuses the command instead of forwarding it.
    ///
    /// @param appended called at most once, on the raft loop and before the reply, when the command's entry is in this member's log
    void propose(Requester requester, Command command, Consumer<EntryId> appended, Reply<CommandResult> reply);

    /// Runs a command of an anonymous client.
    default void write(Command command, @Nullable RequestId requestId, Reply<CommandResult> reply) {
        write(Requester.ANONYMOUS, command, requestId, reply);
    }

    /// Writes a single key for an anonymous client.
    default void write(KeyWrite write, @Nullable RequestId requestId, Reply<WriteResponse> reply) {
        write(Requester.ANONYMOUS, write, requestId, reply);
    }

    /// Writes a single key. Fails if the write's condition does not hold.
    default void write(Requester requester, KeyWrite write, @Nullable RequestId requestId, Reply<WriteResponse> reply) {
        KeyWriteReply converted = new KeyWriteReply(reply);
        write(requester, write.command(), requestId, result -> converted.answer(
                result instanceof Result.Ok<CommandResult>(CommandResult done) ? new Result.Ok<>(done.complete(this::store)) : result));
    }

    /// A linearizable view of the store or, if `serializable`, a view as of this member's applied index. The receiver must close it.
    void read(boolean serializable, Reply<StoreView> reply);

    /// The last published state of the store, even if this member rejects requests. The caller must close the view.
    StoreView store();

    /// The last published users and roles, which are at least as new as those of any view.
    AuthState auth();

    /// The last published limits on clients and prefixes. Returns the same list until one of them changes.
    List<Limit> limits();

    /// Null unless the leader is known to run without support for a format level.
    default @Nullable Failure unsupportedReason(int level) {
        return null;
    }

    /// Whether this member follows a leader, but has not applied the log up to its own first start. Its store may then be from before
    /// authentication was enabled.
    boolean isJoining();

    /// The remaining time of a lease; null if it does not exist. Only the leader knows it.
    ///
    /// @param renew whether to renew the lease
    void lease(long id, boolean renew, Reply<@Nullable LeaseTime> reply);

    /// Like [#lease(long, boolean, Reply)], for a client.
    ///
    /// @param denial checks the client's permission again, once a copy has the current users of its source; returns null to allow it
    default void lease(long id, boolean renew, Supplier<@Nullable Failure> denial, Reply<@Nullable LeaseTime> reply) {
        lease(id, renew, reply);
    }

    /// The number of leases in the last published state.
    default long leaseCount() {
        try (StoreView view = store()) {
            return view.leases().size();
        }
    }

    /// Minimum time to live of a lease, so that it does not expire during an election.
    long leaseSecondsMin();

    /// The members in this member's store.
    void members(Reply<MembersResponse> reply);

    /// Changes the membership. Answered once the change is applied.
    ///
    /// @param force whether to make the change even if it endangers the quorum
    void change(MemberChange change, boolean force, Reply<MembersResponse> reply);

    /// The effect of a change, without proposing it.
    void preview(MemberChange change, Reply<ChangePreview> reply);

    void transfer(long to, Reply<TransferResponse> reply);

    /// A snapshot of everything that this member has applied so far. The receiver must close it.
    void backup(Reply<Backup> reply);

    /// The snapshot with this index and term if it still exists, otherwise a new one.
    void backup(long index, long term, Reply<Backup> reply);

    /// Read access to this member's state.
    Inspection inspection();

    /// The known client URLs of the members.
    List<String> clientUrls();

    /// The leader's peer URL, to which other members forward requests; null if unknown.
    @Nullable
    String leaderPeerUrl();

    /// Why this member does not serve requests; null if it does.
    @Nullable
    Failure notServingReason();

    /// Why the store is known to lack acknowledged writes, although this member serves requests; null if nothing shows that.
    default @Nullable Failure outdatedReason() {
        return null;
    }

    /// Whether the last published store is a copy of another cluster.
    default boolean isCopy() {
        return false;
    }

    /// Whether this member has no vote.
    boolean isLearner();

    default ServingRole servingRole() {
        return isLearner() ? ServingRole.LEARNER : ServingRole.FULL;
    }

    /// The known leader, 0 for none.
    long leader();

    /// Whether a leader is known, or was heard less than two election timeouts ago. While this holds, a call that needs a leader should
    /// wait for the election instead of failing. A member without its directory hears no leader, so the one that it knows does not count.
    default boolean expectsLeader() {
        return leader() != 0;
    }

    PeerCalls peerCalls();
}
