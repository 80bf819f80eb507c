package dev.raftd.server.store.kv;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a store knows about the cluster that it copies or has copied: its source. Immutable.
///
/// @param stopReason      why the copy has stopped; empty unless it has
/// @param verifyRequested the index of the last request for a verification; 0 for none
/// @param verification    the result of the last verification; null for none
/// @param attempt         the last request for a switch; null for none
public record FollowState(Phase phase, String stopReason, Contact contact, Peaks peaks, long verifyRequested,
        @Nullable Verification verification, @Nullable SwitchAttempt attempt) {
    /// The order is part of the format.
    public enum Phase {
        /// Only changes from the source are applied.
        STANDBY,
        /// The source's history no longer continues that of the copy. The keys never change again, unless the copy is promoted.
        STOPPED,
        /// The store is an ordinary one again.
        PROMOTED,
        /// Like [#STANDBY], and the changes of clients are sent to the source.
        FORWARDING,
        /// Like [#STANDBY], and the changes of clients wait while the source is fenced.
        SWITCHING,
        /// The store accepts writes, but the source may still run and renew leases.
        SWITCHED
    }

    /// The last contact with the source that a leader has stored. Times are since 1970.
    ///
    /// @param revision      the source's revision at that contact, or a higher one that it had before
    /// @param currentMillis the last time at which the copy is known to have had all changes of the source
    public record Contact(long clusterId, List<String> urls, long timeMillis, long revision, long currentMillis) {
        public Contact {
            urls = List.copyOf(urls);
        }
    }

    /// The largest revisions of the source, which show whether its clients stay within this cluster's limits.
    ///
    /// @param bytes the size of the keys and values that one revision has put
    /// @param puts  the number of puts in one revision
    public record Peaks(long bytes, long puts) {
        Peaks max(Peaks other) {
            return new Peaks(Math.max(bytes, other.bytes), Math.max(puts, other.puts));
        }
    }

    /// @param request  the index of the request that it answers
    /// @param revision the revision at which the hashes were compared; 0 if they were not
    /// @param detail   a sentence without keys or values
    public record Verification(long request, long timeMillis, Verdict verdict, long revision, String detail) {}

    /// The order is part of the format.
    public enum Verdict {
        EQUAL,
        DIFFERENT,
        /// The comparison could not be completed.
        UNKNOWN
    }

    public boolean isReadOnly() {
        return phase != Phase.PROMOTED && phase != Phase.SWITCHED;
    }

    /// Whether the changes of the source are applied.
    public boolean isFollowing() {
        return isReadOnly() && phase != Phase.STOPPED;
    }

    /// Whether the changes of clients are sent to the source, or wait.
    public boolean isForwarding() {
        return phase == Phase.FORWARDING || phase == Phase.SWITCHING;
    }

    /// Whether a client may still renew this lease on the source.
    public boolean inherits(Lease lease) {
        return phase == Phase.SWITCHED && attempt != null && lease.grantIndex() < attempt.takeover().index();
    }

    /// The last revision that is known to stem from the source, for a store at this revision.
    long copiedRevision(long revision) {
        return Math.max(contact.revision, isReadOnly() ? revision : attempt == null ? 0 : attempt.takeover().revision());
    }

    public boolean isVerifying() {
        return isFollowing() && verifyRequested > (verification == null ? 0 : verification.request);
    }

    FollowState in(Phase next, String reason) {
        return new FollowState(next, reason, contact, peaks, verifyRequested, verification, attempt);
    }

    FollowState with(Contact next) {
        Contact merged = new Contact(next.clusterId, next.urls, next.timeMillis, Math.max(contact.revision, next.revision),
                next.currentMillis);
        return new FollowState(phase, stopReason, merged, peaks, verifyRequested, verification, attempt);
    }

    FollowState with(Peaks next) {
        return new FollowState(phase, stopReason, contact, next, verifyRequested, verification, attempt);
    }

    FollowState with(Verification next) {
        return new FollowState(phase, stopReason, contact, peaks, verifyRequested, next, attempt);
    }

    FollowState with(SwitchAttempt next) {
        return new FollowState(phase, stopReason, contact, peaks, verifyRequested, verification, next);
    }

    FollowState withRequest(long index) {
        return new FollowState(phase, stopReason, contact, peaks, index, verification, attempt);
    }
}
