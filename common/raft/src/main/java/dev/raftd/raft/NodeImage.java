package dev.raftd.raft;

import dev.raftd.quorum.Vote;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.tracker.ProgressMap;
import dev.raftd.tracker.TrackerConfig;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The complete state of a node between two inputs, except for its [Config], its storage and its [Diagnostics]. A node resumed from the
/// image behaves exactly like the original. The image shares no mutable state with the node.
///
/// @param electionElapsed           in ticks
/// @param randomizedElectionTimeout in ticks
public record NodeImage(long term, long vote, long lead, int electionElapsed, int randomizedElectionTimeout, RoleImage role, Log log,
        GroupImage group, Outgoing outgoing, LastReady lastReady) {
    /// State that belongs to the node's role.
    public sealed interface RoleImage {}

    public record FollowerImage() implements RoleImage {}

    public record CandidateImage(boolean pre, boolean hasOwnVote) implements RoleImage {}

    public record LeaderImage(long pendingConfIndex, long transferee, long uncommittedBytes, int heartbeatElapsed, List<Message> earlyReads,
            Reads reads) implements RoleImage {}

    /// Reads waiting for a quorum.
    ///
    /// @param confirmed sequence number of the last confirmed read
    /// @param acks      the highest read sequence number that each node has acknowledged
    public record Reads(List<WaitingRead> waiting, SortedMap<Long, Long> acks, long confirmed) {}

    /// @param index the commit index when the read was received
    public record WaitingRead(Message request, long index) {}

    /// @param applyingBytes encoded size of the entries being applied
    public record Log(long committed, long applying, long applied, long applyingBytes, boolean applyingPaused, UnstableImage unstable) {}

    /// The unstable part of the log.
    public record UnstableImage(@Nullable Snapshot snapshot, boolean snapshotInProgress, long offset, long offsetInProgress,
            List<Entry> entries) {}

    /// @param votes responses in the current election
    public record GroupImage(TrackerConfig config, ProgressMap progress, SortedMap<Long, Vote> votes) {}

    /// Output for the next Ready.
    public record Outgoing(List<Message> messages, List<Message> messagesAfterAppend, List<ReadState> readStates) {}

    /// The soft and hard state last returned in a Ready, and the work that [RawNode#advance] will report to the node as done.
    ///
    /// @param appended         whether `advance` will report entries or a snapshot as stable; the next three components describe that write
    /// @param committedEntries entries being applied
    public record LastReady(SoftState softState, HardState hardState, List<Message> ownMessages, boolean appended, long nodeTermAtReady,
            EntryId appendedLast, @Nullable Snapshot appendedSnapshot, List<Entry> committedEntries) {}
}
