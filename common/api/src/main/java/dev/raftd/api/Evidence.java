package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One member's data for `raftctl why`. Durations are measured by the member's own clock; -1 means never.
///
/// If the raft loop does not answer, because its mailbox is full or a turn (one iteration) takes too long, the values that come from the
/// loop are null.
///
/// @param notServingReason reason code if this member is not serving requests; otherwise null
/// @param role             as last published by the raft loop, like `term` and `lead`
/// @param leaderChanges    how often the leader changed in the last minute; 0 if it has not changed for 20 seconds
/// @param starts           how often this member started in the last minute
/// @param status           from the raft loop; null if it does not answer
/// @param election         from the raft loop; null if it does not answer
/// @param leading          null if this member is not the leader or the raft loop does not answer
/// @param waiting          pending requests; null if the raft loop does not answer
/// @param entry            the requested entry; null if none was requested
/// @param tls              null in a bundle that lacks it
/// @param valueReads       null in a bundle that lacks it
/// @param usage            null in a bundle that lacks it
public record Evidence(long id, String clusterId, long tickMillis, int electionTicks, @Nullable String notServingReason, String role,
        long term, long lead, int leaderChanges, int starts, List<Member> members, @Nullable StatusResponse status,
        @Nullable Election election,
        @Nullable LeaderEvidence leading, @Nullable WaitingRequests waiting, @Nullable EntryPlace entry, Loop loop, Cpu cpu, Writer writer,
        List<LastHeard> heard, List<Link> links, @Nullable TlsEvidence tls, @Nullable ValueReads valueReads, @Nullable Workload usage) {
    public Evidence withUsage(Workload counted) {
        return new Evidence(id, clusterId, tickMillis, electionTicks, notServingReason, role, term, lead, leaderChanges, starts, members,
                status, election, leading, waiting, entry, loop, cpu, writer, heard, links, tls, valueReads, counted);
    }

    /// The shortest time without a leader after which a member campaigns.
    public long electionMillis() {
        return tickMillis * electionTicks;
    }

    /// State of this member as a voter and candidate.
    ///
    /// @param quietMillis     time since it last heard from a leader, granted a vote or started a campaign
    /// @param timeoutMillis   its election timeout, after which it campaigns if it is eligible
    /// @param leaseHeld       whether it rejects all vote requests because it recently heard from a leader
    /// @param electable       whether it is a voter and has no snapshot waiting to be installed
    /// @param changeUnapplied whether a committed but unapplied configuration change keeps it from campaigning
    /// @param lastTerm        term of its last log entry
    /// @param votes           responses to its own campaign
    /// @param refusals        the last vote request it rejected from each candidate
    public record Election(long quietMillis, long timeoutMillis, boolean leaseHeld, boolean electable, boolean changeUnapplied,
            long lastTerm, List<Ballot> votes, List<RefusedVote> refusals) {}

    /// A voter's response to a vote request.
    public record Ballot(long voter, boolean granted) {}

    /// A refused vote.
    ///
    /// @param pre     whether it was a pre-vote
    /// @param reason  `lease`, `given`, `log_older` or `term_over`; see [dev.raftd.raft.VoteRefusal.Reason]
    /// @param logTerm term of the candidate's last entry
    /// @param index   index of the candidate's last entry
    public record RefusedVote(long candidate, boolean pre, long term, String reason, long logTerm, long index,
            long agoMillis) {}

    /// State that only a leader has.
    ///
    /// @param inflightsMax      maximum number of unacknowledged appends per peer
    /// @param pendingChange     the next configuration change must wait until this index is applied
    /// @param firstIndexOfTerm  the first entry of the leader's term; the commit index cannot advance until this entry is committed
    /// @param readsUnconfirmed  reads waiting for a quorum to confirm the leadership
    /// @param readsEarly        reads waiting for the first commit of the term
    /// @param transferMillis    time since the current leadership transfer started
    /// @param rejections        the last append that each member rejected
    /// @param lags              members that are missing entries
    /// @param writes            recent write load; null in a bundle that lacks it
    /// @param unusedId          the smallest id that a new member can get; 0 in a bundle that lacks it
    public record LeaderEvidence(@JsonUnwrapped UncommittedData uncommitted, int inflightsMax, long pendingChange, long firstIndexOfTerm,
            int readsUnconfirmed, int readsEarly, long transferMillis, List<Rejection> rejections, List<Lag> lags,
            @Nullable RecentWrites writes, long unusedId) {}

    /// A leader's write load, averaged over the last five seconds.
    ///
    /// @param commitMillis time from appending a batch of entries to their commit
    public record RecentWrites(long entriesPerSecond, long bytesPerSecond, long commitMillis) {
        public static final RecentWrites NONE = new RecentWrites(0, 0, 0);
    }

    /// The size of a leader's uncommitted entries, and the limit on that size.
    ///
    /// @param limitHitAgoMillis time since a write was last rejected because of the limit
    public record UncommittedData(long uncommittedBytes, long uncommittedBytesMax, long limitHitAgoMillis) {}

    /// A rejected append.
    ///
    /// @param index index of the preceding entry, which is missing on the member or has a different term there
    /// @param hint  highest index at which the member's log may match
    public record Rejection(long peer, long index, long hint, long agoMillis) {}

    /// Entries that a member is missing.
    ///
    /// @param bytes   their size
    /// @param atLeast whether `bytes` is only a lower bound, because counting stopped early
    /// @param millis  age of the oldest one, rounded down by up to two seconds; -1 if unknown
    public record Lag(long peer, long entries, long bytes, boolean atLeast, long millis) {}

    /// Pending client requests.
    ///
    /// @param writesHeld writes that are not proposed yet
    public record WaitingRequests(int writes, int writesHeld, @JsonUnwrapped WaitingReads pendingReads) {}

    /// Pending linearizable reads.
    ///
    /// @param readsAsked       reads whose read index was requested but has not arrived
    /// @param readsAskedMillis age of the oldest such request
    /// @param readsKnown       reads whose read index is known but not applied yet
    /// @param readIndex        the lowest such index, 0 for none
    public record WaitingReads(int reads, int readsQueued, int readsAsked, long readsAskedMillis, int readsKnown, long readIndex) {}

    /// Position of an entry in the member's log.
    ///
    /// @param place absent, compacted, stable, in-progress or unstable
    /// @param term  0 if unknown
    public record EntryPlace(long index, long term, String place) {}

    /// State of the raft loop.
    ///
    /// @param queued        events in the mailbox
    /// @param full          whether the mailbox rejects further events
    /// @param turnMillis    duration of the current turn, 0 between turns
    /// @param applying      the first entry that the current turn applies, 0 for none
    /// @param lateMillis    length of the last pause that lasted at least an election timeout; the process was suspended or starved of CPU
    /// @param lateAgoMillis time since that pause
    public record Loop(int queued, boolean full, long turnMillis, long applying, long lateMillis, long lateAgoMillis) {}

    /// Time that the process lost in the last ten seconds.
    ///
    /// @param lateTicks         ticks that came more than half an interval late although the raft loop was idle
    /// @param lateMillis        the sum of these delays
    /// @param throttledMillis   time spent throttled by the cgroup's CPU limit
    /// @param collectionMillis  time spent in garbage collection
    /// @param longestLateMillis the longest of the delays in `lateMillis`
    /// @param pressurePercent   share of the time in which processes on its machine waited for a CPU; 0 if unknown
    /// @param swappedBytes      memory of the process that is swapped out
    /// @param heapPercent       heap usage as a percentage of the maximum heap size
    /// @param descriptors       its file descriptors at the last sample; null if unknown
    public record Cpu(int lateTicks, long lateMillis, long throttledMillis, long collectionMillis, long longestLateMillis,
            int pressurePercent, long swappedBytes, int heapPercent, @Nullable Descriptors descriptors) {
        public static final Cpu IDLE = new Cpu(0, 0, 0, 0, 0, 0, 0, 0, null);
        /// A healthy member on a busy machine loses less than this in ten seconds.
        private static final long LOST_MILLIS_MIN = 2_000;
        /// A single late tick is a pause, not a lack of processor time.
        private static final int LATE_TICKS_MIN = 4;
        /// Below this heap usage, slow collections are caused by a lack of processor time.
        private static final int HEAP_PERCENT_MIN = 50;

        /// Whether the heap is too small. Long garbage collections do not count if the process was throttled for even longer.
        public boolean lacksMemory() {
            return collectionMillis >= LOST_MILLIS_MIN && collectionMillis > throttledMillis && heapPercent >= HEAP_PERCENT_MIN;
        }

        /// Whether the process is starved of CPU.
        public boolean lacksCpu() {
            return throttledMillis >= LOST_MILLIS_MIN || lateTicks >= LATE_TICKS_MIN && lateMillis >= LOST_MILLIS_MIN;
        }
    }

    /// The file descriptors of a process.
    ///
    /// @param open exceeds `max` if the limit was lowered later
    /// @param max  the open-file limit
    public record Descriptors(long open, long max) {
        /// Short-lived connections and files need a few descriptors at any time.
        private static final long FREE_MIN = 8;

        /// Whether the process can open almost no further file or connection.
        public boolean areShort() {
            return max - open < FREE_MIN;
        }

        /// For example, `1022 file descriptors are open, and the limit is 1024`.
        public String sentence() {
            return open + " file descriptors are open, and the limit is " + max;
        }
    }

    /// How fast a member's durable log grows. A follower whose log grows faster than the leader's is catching up.
    ///
    /// @param entriesPerSecond   in the last two or three seconds; -1 if the member has just started
    /// @param peakBytesPerSecond in the busiest of the last ten seconds
    public record LogGrowth(long entriesPerSecond, long peakBytesPerSecond) {}

    /// State of the log writer and the disk.
    ///
    /// @param full          whether entries are waiting for disk space
    /// @param queued        pending storage operations
    /// @param stalledMillis duration of the current write, measured in ticks of the raft loop
    /// @param growth        null if the member's raft loop does not answer, and in a bundle that lacks it
    public record Writer(boolean full, long freeBytes, int queued, long stalledMillis, RecentSyncs syncs, @Nullable LogGrowth growth) {}

    /// Log sync durations in the last ten seconds.
    ///
    /// @param lastMillis     duration of the last sync, even if it is older
    /// @param repeatedMillis the smaller of the maximums of the two five-second halves, so that a single slow sync does not count
    /// @param steadyMillis   the shortest of the last five syncs
    public record RecentSyncs(long lastMillis, long repeatedMillis, long steadyMillis) {}

    /// Reads of values from the log and the snapshot.
    ///
    /// @param count        reads that ended in the last ten seconds
    /// @param slowCount    those of them that took much longer than a read from the page cache
    /// @param slowMillis   total duration of the slow ones
    /// @param running      reads in progress
    /// @param oldestMillis age of the oldest read in progress, 0 for none
    public record ValueReads(long count, long slowCount, long slowMillis, int running, long oldestMillis) {}

    /// When the last message from a member arrived.
    public record LastHeard(long peer, long agoMillis) {}

    /// Connection to another member.
    ///
    /// @param sinceMillis      how long it has been connected or disconnected
    /// @param breaks           how often the connection broke in the last minute
    /// @param cause            reason code if it is disconnected; otherwise empty
    /// @param queued           messages in the send queue
    /// @param droppedAgoMillis time since a message was dropped because the queue was full or the link was down
    /// @param connectMillis    time to open a TCP connection to the peer: the second longest of the last five, at most
    ///                         [#CONNECT_MILLIS_MAX]; -1 if unknown
    /// @param snapshot         the snapshot being sent; null for none
    /// @param exit             why the peer's process ended; null if the peer reported no exit or has reconnected since
    /// @param shortage         the peer's lack of CPU or memory; null if the peer reported none, or has been running without one since
    /// @param exits            how many exits the peer reported in the last minute; 0 if it has reported none for 20 seconds
    /// @param path             measurements over established connections; [PathEvidence#UNKNOWN] in a bundle that lacks them
    public record Link(long peer, String url, boolean connected, long sinceMillis, int breaks, String cause, String detail, int queued,
            int queuedMax, long droppedAgoMillis, long connectMillis, PacketLoss loss,
            @Nullable SnapshotProgress snapshot, @Nullable Exit exit, @Nullable Shortage shortage, int exits, PathEvidence path) {
        /// Timeout of a connection attempt.
        public static final long CONNECT_MILLIS_MAX = 2_000;
        /// Twice the default heartbeat interval.
        public static final long GAP_MILLIS_MIN = 200;
        /// A longer silence is an outage.
        public static final long GAP_MILLIS_MAX = 3_000;

        public Link {
            // a bundle may lack these
            path = Objects.requireNonNullElse(path, PathEvidence.UNKNOWN);
        }

        /// The round-trip time to the peer, including the delay in a proxy; -1 if unknown.
        public long roundTripMillis() {
            return Math.max(connectMillis, path.echoMillis());
        }
    }

    /// What a member measures over its established connections with a peer. Unlike a connection attempt, this data passes through
    /// proxies and can fill a packet.
    ///
    /// @param echoMillis  round-trip time of a small request: the shortest of the last four; -1 if unknown
    /// @param largeLost   how many requests with full-size packets got no response in a row, while small requests got one at once
    /// @param slowMessage the peer's slowest message of the last three seconds, or ten if it is unfinished; null if all arrived quickly
    /// @param descriptors the peer's last report of its file descriptors; null for none
    public record PathEvidence(long echoMillis, int largeLost, @Nullable SlowMessage slowMessage,
            @Nullable DescriptorsReport descriptors) {
        public static final PathEvidence UNKNOWN = new PathEvidence(-1, 0, null, null);
        /// A short outage can hit one large request and miss the small ones around it.
        private static final int LARGE_LOST_MIN = 2;

        /// Whether only small packets pass.
        public boolean losesLargePackets() {
            return largeLost >= LARGE_LOST_MIN;
        }
    }

    /// A message that arrives in many parts. The messages behind it, including heartbeats, wait until it is complete.
    ///
    /// @param millis           time from its first to its latest byte
    /// @param longestGapMillis the longest time between two of its parts
    public record SlowMessage(long receivedBytes, long totalBytes, long millis, long longestGapMillis) {
        /// How long its bytes kept arriving. A single pause or outage does not count.
        public long flowingMillis() {
            return millis - longestGapMillis;
        }
    }

    /// The file descriptors that a peer reported. It repeats the report every second.
    public record DescriptorsReport(Descriptors descriptors, long agoMillis) {}

    /// Signs that a connection loses packets.
    ///
    /// @param percent  share of recent connection attempts that lost a packet
    /// @param timeouts how many of the last five connection attempts timed out
    /// @param gaps     how often in the last ten seconds the peer's messages stopped for [Link#GAP_MILLIS_MIN] to [Link#GAP_MILLIS_MAX]
    public record PacketLoss(int percent, int timeouts, int gaps) {
        public static final PacketLoss NONE = new PacketLoss(0, 0, 0);
    }

    /// The reason that a process reported when it exited.
    ///
    /// @param status  its exit status
    /// @param code    reason code, such as `corrupt`
    /// @param message one sentence and the next step
    public record Exit(int status, String code, String message, long agoMillis) {}

    /// A lack of CPU or memory that a running member reported to its peers, because it may be too slow to answer `raftctl` itself.
    ///
    /// @param code    `cpu_starved` or `memory_short`
    /// @param message a sentence fragment that describes the last ten seconds
    public record Shortage(String code, String message, long agoMillis) {
        /// A member repeats its report every few seconds during a shortage, or less often if it is short of CPU time.
        public static final long VALID_MILLIS = 15_000;
    }

    /// Progress of a snapshot transfer.
    public record SnapshotProgress(long index, long sentBytes, long totalBytes, long sinceMillis) {}
}
