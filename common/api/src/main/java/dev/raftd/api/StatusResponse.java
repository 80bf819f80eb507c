package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The status of one member, from its own point of view. In JSON, the fields of unwrapped records are fields of the enclosing object.
///
/// @param peers    replication progress of each member; empty unless this member is the leader
/// @param alarms   conditions that need an operator
/// @param readySeq sequence number of the last Ready
/// @param format   null in a bundle that lacks it
/// @param capacity null in a bundle that lacks it
/// @param backup   null without `--backup-to`
/// @param follow   null unless the cluster is or was a copy
/// @param placements this member's, and those that its peers announced last
public record StatusResponse(@JsonUnwrapped MemberIdentity self, @JsonUnwrapped RaftState raft, RaftLogStatus log, ConfigStatus config,
        List<PeerStatus> peers, StoreStatus store, DiskStatus disk, List<Alarm> alarms, long readySeq, long uptimeMillis,
        ActivityStatus activity, @Nullable FormatStatus format, @Nullable Capacity capacity, @Nullable BackupStatus backup,
        @Nullable FollowStatus follow, List<Placement> placements) {
    public StatusResponse {
        // a bundle may lack them
        placements = Objects.requireNonNullElse(placements, List.of());
    }

    /// Format levels, which determine the releases that can run in a cluster.
    ///
    /// @param level     the level of the cluster's log and snapshots
    /// @param supported the highest level that this member announces
    public record FormatStatus(int level, int supported) {}

    /// A member's identity and addresses, from its configuration.
    ///
    /// @param clusterId 16 hex digits
    /// @param name      the name that etcd's clients show
    public record MemberIdentity(long id, String name, String clusterId, String version, @JsonUnwrapped Urls urls, String dataDir) {
        public String peerUrl() {
            return urls.peerUrl;
        }

        public String clientUrl() {
            return urls.clientUrl;
        }
    }

    /// @param clientUrl the client URL it advertises
    public record Urls(String peerUrl, String clientUrl) {}

    /// A member's Raft role, term and vote.
    ///
    /// @param role           StateFollower, StateCandidate, StateLeader or StatePreCandidate
    /// @param vote           the candidate it voted for in this term, 0 for none
    /// @param lead           the leader it knows of, 0 for none
    /// @param leadTransferee the target of the current leadership transfer, 0 for none
    public record RaftState(String role, long term, long vote, long lead, long leadTransferee) {}

    /// Counters since the member started, and the current lengths of its queues. A counter that decreased means that the member restarted.
    ///
    /// @param uncommittedBytes a leader's estimate of the payload size of its unapplied entries; 0 on other members
    /// @param lastCommit       null if this member has not committed an entry as the leader
    public record ActivityStatus(@JsonUnwrapped Totals totals, @JsonUnwrapped DiskTotals disk, @JsonUnwrapped MessageTotals messages,
            @JsonUnwrapped Queues queues, long uncommittedBytes, @Nullable LastCommit lastCommit) {}

    /// The last entry that this member committed as the leader.
    ///
    /// @param nanos     time from append to commit
    /// @param agoMillis time since the commit
    public record LastCommit(long index, long nanos, long agoMillis) {}

    /// What a member did since it started.
    ///
    /// @param entriesAppended entries appended to its log
    /// @param writes          client writes reported as applied
    /// @param reads           client reads answered
    /// @param elections       leader changes observed
    public record Totals(long entriesAppended, long entriesApplied, long writes, long reads, long elections) {}

    /// Log writes since the member started.
    ///
    /// @param batches            log writer batches that contained entries
    /// @param syncNanos          total time spent in log syncs
    /// @param syncNanosMax       the longest sync
    /// @param syncNanosMaxRecent the longest sync of the last ten seconds, without pauses of the process
    public record DiskTotals(long syncs, long batches, long syncNanos, long syncNanosMax, long syncNanosMaxRecent) {}

    /// Messages to and from the other members since this one started.
    public record MessageTotals(long messagesSent, long messagesReceived) {}

    /// Current lengths of a member's queues.
    ///
    /// @param mailboxQueued   events queued for the raft loop
    /// @param logWriterQueued storage operations queued for the log writer
    public record Queues(int writesWaiting, int readsWaiting, int mailboxQueued, int logWriterQueued) {}

    /// The active configuration. It is joint if and only if `votersOutgoing` is not empty.
    public record ConfigStatus(List<Long> voters, List<Long> votersOutgoing, List<Long> learners, List<Long> learnersNext,
            boolean autoLeave) {}

    /// State of a member's disk.
    ///
    /// @param full         whether writes are rejected until there is free space again
    /// @param freeBytes    usable free space, -1 if unknown
    /// @param reserveBytes space reserved for votes and snapshots on a full disk; 0 while the reserve is in use
    public record DiskStatus(boolean full, long freeBytes, long reserveBytes, ScrubStatus scrub) {}

    /// Progress of the background scrub, which rereads durable data and verifies its checksums.
    ///
    /// @param bytesPerSecond configured rate, 0 if scrubbing is off
    /// @param readBytes      bytes read since the member started
    /// @param passes         passes completed since the member started, all without a checksum error
    /// @param lastPassMillis completion time of the last pass, in milliseconds since 1970; 0 for none yet
    public record ScrubStatus(long bytesPerSecond, @JsonUnwrapped ScrubPass pass, long readBytes, long passes,
            long lastPassMillis) {}

    /// The current pass of the scrub.
    ///
    /// @param passBytes  bytes read in this pass
    /// @param totalBytes bytes to read in one pass
    public record ScrubPass(long passBytes, long totalBytes) {}

    /// A leader's replication progress for one member (etcd's Progress).
    ///
    /// @param state           StateProbe, StateReplicate or StateSnapshot
    /// @param match           the highest index known to be replicated
    /// @param next            the next index to send
    /// @param inflights       unacknowledged appends
    /// @param pendingSnapshot index of the snapshot being sent, 0 for none
    /// @param paused          whether the leader waits for a response before it sends more
    public record PeerStatus(long id, String state, long match, long next, int inflights, boolean inflightsFull, long inflightBytes,
            long pendingSnapshot,
            boolean recentActive, boolean paused, boolean learner) {}

    /// Positions in a member's log, with `applied <= applying <= committed <= last` and `stable < unstableOffset`. The log may still
    /// contain entries that the snapshot covers.
    public record RaftLogStatus(long firstIndex, long lastIndex, @JsonUnwrapped SnapshotPosition snapshot, long committed, long applying,
            long applied, @JsonUnwrapped StablePart stable) {}

    /// The newest snapshot of a log, 0 for none.
    public record SnapshotPosition(long snapshotIndex, long snapshotTerm) {}

    /// The durable part of a member's log.
    ///
    /// @param stableIndex              the last index that is durable on this member
    /// @param unstableOffset           the first index that is not durable yet
    /// @param unstableOffsetInProgress the first index not yet passed to the log writer
    public record StablePart(long stableIndex, long unstableOffset, long unstableOffsetInProgress, int unstableLength) {}

    /// The key-value store at an applied index.
    ///
    /// @param index       the applied index
    /// @param hash        hash of the store's history up to that index, 16 hex digits; equal on all members at the same index
    /// @param agreedIndex the last index at which the hashes of all reachable members were equal, 0 for none
    /// @param leases      number of leases
    public record StoreStatus(long revision, long keys, long index, String hash, long agreedIndex, long leases, StoreSize size,
            WatchStatus watches) {}

    /// Size of the store.
    ///
    /// @param bytes             size of all versions of all keys
    /// @param quotaBytes        size above which the store accepts no more data, 0 for no limit
    /// @param oldVersions       number of versions that were replaced or deleted and are not compacted yet
    /// @param compactedRevision the oldest revision that can be read, 0 before the first compaction
    public record StoreSize(long bytes, long quotaBytes, long oldVersions, long compactedRevision) {}

    /// The watches on this member.
    ///
    /// @param count          number of watches
    /// @param behind         number of watches whose clients have not accepted all changes yet
    /// @param oldestRevision the oldest revision that one of these clients has not received yet, 0 if none is behind
    /// @param oldestKeys     the keys of the watch that is furthest behind, empty if none is behind
    /// @param compacted      number of watches that ended because their unsent changes were compacted, since the member started
    public record WatchStatus(int count, int behind, long oldestRevision, String oldestKeys, long compacted) {
        public static final WatchStatus NONE = new WatchStatus(0, 0, 0, "", 0);
    }
}
