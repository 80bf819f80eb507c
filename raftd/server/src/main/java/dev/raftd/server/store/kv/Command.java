package dev.raftd.server.store.kv;

import java.util.List;

/// A command in a log entry.
public sealed interface Command permits Write, Command.GrantLease, Command.RevokeLease, Command.ExpireLease, Command.Compact,
        Command.OpenSession, Command.Announce, Command.SetAlarm, Command.CheckpointLeases, AuthCommand, LimitCommand, TimelineCommand,
        FollowCommand {
    /// Whether it can change keys, their history, leases, users or roles, which a copy takes only from its source.
    default boolean changesData() {
        return switch (this) {
            case Write write -> !write.isReadOnly();
            case AuthCommand command -> !(command instanceof AuthCommand.Login);
            case GrantLease _,RevokeLease _,ExpireLease _,CheckpointLeases _,Compact _ -> true;
            case OpenSession _,Announce _,SetAlarm _,LimitCommand _,TimelineCommand _,FollowCommand _ -> false;
        };
    }

    /// Creates a lease. Rejected if the id is already used.
    ///
    /// @param id         chosen by the proposer, never 0
    /// @param ttlSeconds time to live after the last keep-alive
    record GrantLease(long id, long ttlSeconds) implements Command {
        public GrantLease {
            if (id == 0 || ttlSeconds <= 0) {
                throw new IllegalArgumentException(
                        "a lease needs a non-zero id and a positive time to live, but got " + id + " and " + ttlSeconds);
            }
        }
    }

    /// Revokes a lease and deletes its keys in one revision. Rejected if the lease does not exist.
    record RevokeLease(long id) implements Command {}

    /// Revokes an expired lease, like [RevokeLease]. Has no effect if the lease has since been granted again under the same id, or renewed
    /// by another leader.
    ///
    /// @param grantIndex index of the entry that granted the lease
    /// @param term       term of the leader that found it expired
    record ExpireLease(long id, long grantIndex, long term) implements Command {}

    /// Updates the [LeaseCheckpoints]. Has no effect if it is committed in another term.
    ///
    /// @param term        term of the leader that measured the time
    /// @param clockMillis the new time of the checkpoints' clock
    /// @param renewed     ids of leases that have their whole time to live again
    /// @param idle        leases whose time starts to count
    record CheckpointLeases(long term, long clockMillis, List<Long> renewed, List<IdleLease> idle) implements Command {
        /// @param endMillis when the lease ends, on the checkpoints' clock
        public record IdleLease(long id, long grantIndex, long endMillis) {}

        public CheckpointLeases {
            renewed = List.copyOf(renewed);
            idle = List.copyOf(idle);
        }
    }

    /// Drops versions that were superseded before a revision.
    record Compact(long revision) implements Command {}

    /// Opens a client session, whose id is the index of this entry; see [RequestId.SessionRequestId].
    record OpenSession() implements Command {}

    /// Raises or clears an alarm.
    record SetAlarm(StoreAlarm alarm, boolean active) implements Command {}

    /// A member announces its client URLs and its storage limit.
    ///
    /// @param clientUrls separated by commas
    /// @param quotaBytes 0 for no limit
    /// @param indexBytesMax the largest index that the member can hold, 0 for no limit
    record Announce(long id, String name, String clientUrls, long quotaBytes, long indexBytesMax) implements Command {
        public Announce(long id, String name, String clientUrls, long quotaBytes) {
            this(id, name, clientUrls, quotaBytes, 0);
        }
    }
}
