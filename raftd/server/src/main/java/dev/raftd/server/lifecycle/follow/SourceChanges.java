package dev.raftd.server.lifecycle.follow;

import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.StoreRefusal;

/// The calls that change the source: those of the copy's clients, and the fence. Every method blocks. Thread-safe.
public interface SourceChanges {
    /// The end of a command that has reached the source.
    sealed interface SourceAnswer {}

    /// @param revision       the source's revision afterwards
    /// @param isNewRevision  whether the command has created it
    /// @param succeeded      whether the compares of a transaction held
    /// @param grantedSeconds the time to live of a new lease
    record SourceEffect(long revision, boolean isNewRevision, boolean succeeded, long grantedSeconds) implements SourceAnswer {}

    record SourceRefusal(StoreRefusal refusal) implements SourceAnswer {}

    /// Another refusal, or an unknown outcome.
    record SourceFailure(Failure failure) implements SourceAnswer {}

    /// Sends a write, a grant, a revocation or a compaction, at most once.
    ///
    /// @throws SourceException only if the source has certainly not applied it
    SourceAnswer apply(Command command) throws SourceException;

    /// Returns the new time to live; 0 if the lease does not exist.
    long renew(long lease) throws SourceException;

    /// Raises or clears the CORRUPT alarm with this member id. After an exception, that may still happen later.
    void setFence(long id, boolean isRaised) throws SourceException;

    /// Whether a CORRUPT alarm really stops changes, which a listed one may not. The probe revokes a lease that does not exist.
    default boolean isFenced(long unusedLease) throws SourceException {
        SourceAnswer answer = apply(new Command.RevokeLease(unusedLease));
        if (answer instanceof SourceFailure(Failure failure)) {
            throw new SourceException(SourceException.SourceFault.BROKEN, failure.detail());
        }
        return answer.equals(new SourceRefusal(StoreRefusal.CORRUPT));
    }
}
