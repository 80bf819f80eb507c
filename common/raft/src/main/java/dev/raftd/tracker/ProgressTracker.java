package dev.raftd.tracker;

import dev.raftd.quorum.AckedIndexer;
import dev.raftd.quorum.NodeIds;
import dev.raftd.quorum.Vote;
import dev.raftd.quorum.VoteResult;
import dev.raftd.quorum.Votes;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The current configuration, the progress of each member, and the votes of the current election.
public final class ProgressTracker {
    /// The votes of an election so far.
    ///
    /// @param granted  number of voters that granted their vote
    /// @param rejected number of voters that rejected the request
    public record VoteTally(int granted, int rejected, VoteResult result) {}

    private final int maxInflight;
    private final long maxInflightBytes;
    /// Includes votes from nodes that are not members yet: they may be members when the votes are counted.
    private final Map<Long, Vote> votes = new TreeMap<>();
    /// Cached to avoid an allocation for each acknowledgement.
    private final AckedIndexer matches = this::match;
    private final Votes activity = this::activity;
    private TrackerConfig config = TrackerConfig.EMPTY;
    private ProgressMap progress = ProgressMap.EMPTY;

    /// Creates a tracker without members.
    ///
    /// @param maxInflight      maximum number of appends in flight to one peer, at least 1
    /// @param maxInflightBytes maximum number of bytes in flight to one peer, 0 for no limit
    public ProgressTracker(int maxInflight, long maxInflightBytes) {
        this.maxInflight = maxInflight;
        this.maxInflightBytes = maxInflightBytes;
    }

    /// Creates an empty window with this tracker's limits.
    public Inflights newInflights() {
        return new Inflights(maxInflight, maxInflightBytes);
    }

    /// Replaces the configuration and its members' progress.
    public void adopt(TrackerConfig newConfig, ProgressMap newProgress) {
        config = newConfig;
        progress = newProgress;
    }

    /// A copy of the votes recorded so far.
    public SortedMap<Long, Vote> votes() {
        return new TreeMap<>(votes);
    }

    /// Restores the votes of an election.
    public void adoptVotes(SortedMap<Long, Vote> savedVotes) {
        votes.clear();
        votes.putAll(savedVotes);
    }

    public TrackerConfig config() {
        return config;
    }

    public ProgressMap progress() {
        return progress;
    }

    public @Nullable Progress progress(long id) {
        return progress.progress(id);
    }

    /// Visits all members in ascending order of ids.
    public void visit(ProgressMap.ProgressVisitor visitor) {
        progress.visit(visitor);
    }

    /// The voters, including the outgoing ones in a joint configuration.
    public NodeIds voterNodes() {
        return config.voters().ids();
    }

    /// The highest index that a quorum has acknowledged; `Long.MAX_VALUE` without voters.
    public long committed() {
        return config.voters().committedIndex(matches);
    }

    private long match(long id) {
        Progress member = progress.progress(id);
        return member == null ? AckedIndexer.UNKNOWN : member.match();
    }

    /// Whether the leader heard from a quorum since the last check.
    public boolean quorumActive() {
        return config.voters().voteResult(activity) == VoteResult.WON;
    }

    private Vote activity(long id) {
        Progress member = progress.progress(id);
        if (member == null || member.isLearner()) {
            return Vote.MISSING;
        }
        return member.recentActive() ? Vote.GRANTED : Vote.REJECTED;
    }

    /// Starts counting the votes of a new election.
    public void resetVotes() {
        votes.clear();
    }

    /// Records a vote. Only the first vote of each node counts.
    public void recordVote(long id, boolean granted) {
        votes.putIfAbsent(id, granted ? Vote.GRANTED : Vote.REJECTED);
    }

    public VoteTally tallyVotes() {
        int granted = 0;
        int rejected = 0;
        for (int i = 0; i < progress.size(); i++) {
            if (progress.at(i).isLearner()) {
                continue;
            }
            switch (vote(progress.ids().at(i))) {
                case GRANTED -> granted++;
                case REJECTED -> rejected++;
                case MISSING -> {}
            }
        }
        return new VoteTally(granted, rejected, config.voters().voteResult(this::vote));
    }

    private Vote vote(long id) {
        return votes.getOrDefault(id, Vote.MISSING);
    }
}
