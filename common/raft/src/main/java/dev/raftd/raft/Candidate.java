package dev.raftd.raft;

import dev.raftd.raft.StepResult.Refusal;
import dev.raftd.raft.StepResult.Refused;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.tracker.ProgressTracker.VoteTally;
import java.util.List;

/// Collects votes (Raft paper, section 5.2), or pre-votes as a pre-candidate (thesis, section 9.6).
final class Candidate implements Role {
    private final Raft raft;
    private final StateType state;
    /// The expected response type. Late pre-vote responses may arrive after the node has become a candidate.
    private final MessageType expectedResponse;
    private boolean hasOwnVote;

    Candidate(Raft raft, StateType state) {
        this.raft = raft;
        this.state = state;
        this.expectedResponse = state == StateType.PRE_CANDIDATE ? MessageType.MSG_PRE_VOTE_RESP : MessageType.MSG_VOTE_RESP;
    }

    Candidate(Raft raft, NodeImage.CandidateImage image) {
        this(raft, image.pre() ? StateType.PRE_CANDIDATE : StateType.CANDIDATE);
        hasOwnVote = image.hasOwnVote();
    }

    @Override
    public NodeImage.RoleImage image() {
        return new NodeImage.CandidateImage(state == StateType.PRE_CANDIDATE, hasOwnVote);
    }

    @Override
    public StateType state() {
        return state;
    }

    @Override
    public void tick() {
        raft.tickElection();
    }

    @Override
    public StepResult step(Message m) {
        return switch (m.type()) {
            case MSG_HUP -> raft.hup();
            case MSG_PROP -> propose(m.entries(), m.from());
            case MSG_APP, MSG_HEARTBEAT, MSG_SNAP -> follow(m);
            case MSG_VOTE, MSG_PRE_VOTE -> raft.handleVote(m);
            case MSG_VOTE_RESP, MSG_PRE_VOTE_RESP -> m.type() == expectedResponse && !isStalePreVote(m) ? countVote(m) : StepResult.DONE;
            case MSG_TIMEOUT_NOW -> ignoreTimeoutNow(m);
            case MSG_READ_INDEX, MSG_TRANSFER_LEADER -> new Refused(Refusal.NO_LEADER, "no leader at term " + raft.term);
            case MSG_STORAGE_APPEND_RESP -> raft.storageAppended(m.term(), m.logTerm(), m.index(), m.snapshot());
            case MSG_STORAGE_APPLY_RESP -> raft.storageApplied(m.entries());
            case MSG_BEAT, MSG_CHECK_QUORUM, MSG_UNREACHABLE, MSG_SNAP_STATUS -> StepResult.DONE; // only for leaders
            case MSG_APP_RESP, MSG_HEARTBEAT_RESP, MSG_READ_INDEX_RESP -> StepResult.DONE; // late responses meant for an earlier role
            case MSG_FORGET_LEADER -> StepResult.DONE; // no leader to forget
            case MSG_STORAGE_APPEND, MSG_STORAGE_APPLY -> StepResult.DONE; // only for storage threads
        };
    }

    @Override
    public StepResult propose(List<Entry> proposals, long from) {
        raft.log.noLeader(raft.term, "proposal");
        return raft.dropped("no leader at term " + raft.term);
    }

    /// Another node won the election of this term.
    private StepResult follow(Message m) {
        raft.becomeFollower(raft.term, m.from());
        return raft.role().step(m);
    }

    /// A granted pre-vote carries the term of the future election. A grant for the current term is left over from an earlier campaign.
    private boolean isStalePreVote(Message m) {
        return state == StateType.PRE_CANDIDATE && !m.reject() && m.term() <= raft.term;
    }

    private StepResult countVote(Message m) {
        raft.log.receivedVote(m, raft.term);
        if (namesCommit(m) && raft.learnCommit(m.logTerm(), m.commit())) {
            return StepResult.DONE;
        }
        raft.tracker.recordVote(m.from(), !m.reject());
        hasOwnVote |= m.from() == raft.id && !m.reject();
        VoteTally tally = raft.tracker.tallyVotes();
        raft.log.voteTally(m.type(), tally);
        switch (tally.result()) {
            case WON -> {
                if (mayWin()) {
                    win();
                }
            }
            case LOST -> raft.becomeFollower(raft.term, LocalNodes.NONE);
            case PENDING -> {}
        }
        return StepResult.DONE;
    }

    /// Unlike in etcd, a response to a pre-vote may name an entry that was committed in this node's term or before. Without a leader,
    /// that is the only way to learn of a change after which the vote of a removed node is no longer needed.
    private boolean namesCommit(Message m) {
        boolean isForThisTerm = m.term() == (m.reject() ? raft.term : raft.term + 1);
        return state == StateType.PRE_CANDIDATE && isForThisTerm && m.logTerm() > 0;
    }

    /// The node's own vote counts only once it is durable. Otherwise the node could become leader, forget the term in a crash, and win the
    /// same term again with a different log.
    private boolean mayWin() {
        return state == StateType.PRE_CANDIDATE || hasOwnVote;
    }

    private void win() {
        if (state == StateType.PRE_CANDIDATE) {
            raft.campaign(CampaignType.ELECTION);
        } else {
            raft.becomeLeader().replication.broadcastAppend();
        }
    }

    private StepResult ignoreTimeoutNow(Message m) {
        raft.log.ignoredTimeoutNow(raft.term, state, m.from());
        return StepResult.DONE;
    }
}
