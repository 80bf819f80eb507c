package dev.raftd.raft;

import dev.raftd.Invariant;
import dev.raftd.InvariantError;
import dev.raftd.confchange.Changer;
import dev.raftd.confchange.Changer.Changed;
import dev.raftd.confchange.ConfChangeException;
import dev.raftd.confchange.Restore;
import dev.raftd.quorum.NodeIds;
import dev.raftd.raft.StepResult.Refusal;
import dev.raftd.raft.StepResult.Refused;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.tracker.Progress;
import dev.raftd.tracker.ProgressMap;
import dev.raftd.tracker.ProgressTracker;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// One node: the state that survives a change of role, the behaviour common to all roles (terms, votes, elections, configurations), and
/// role transitions. Each [Role] implements its own behaviour.
///
/// 1. `term` never decreases; `vote` changes at most once per term, from none to a candidate.
/// 2. `lead` is the leader of `term`, or 0.
final class Raft {
    final long id;
    final Config config;
    final LogLines log;
    final RaftLog raftLog;
    final ProgressTracker tracker;
    final Outbox out;
    TraceSink trace = TraceSink.NONE;
    /// See [RawNode#paceBacklogs]; 0 for etcd's behaviour.
    long backlogStepBytes;

    long term;
    private long vote;
    long lead;
    /// Ticks since the node last heard from a leader or granted a vote; on a leader, since its last quorum check or the start of a
    /// transfer.
    int electionElapsed;
    private int randomizedElectionTimeout;
    private Role role;
    private final VoteRefusals refusals = new VoteRefusals();
    /// Ticks since the node started.
    private long ticks;

    Raft(Config config) {
        this.id = config.id();
        this.config = config;
        this.log = new LogLines(id, config.logger());
        this.raftLog = new RaftLog(config.storage(), log, config.maxCommittedSizePerReady());
        this.tracker = new ProgressTracker(config.maxInflightMsgs(), config.maxInflightBytes());
        this.out = new Outbox(id);
        this.role = new Follower(this);
    }

    /// Resumes a node from its image.
    Raft(Config config, NodeImage image) {
        this.id = config.id();
        this.config = config;
        this.log = new LogLines(id, config.logger());
        this.raftLog = new RaftLog(config.storage(), log, config.maxCommittedSizePerReady(), image.log());
        this.tracker = new ProgressTracker(config.maxInflightMsgs(), config.maxInflightBytes());
        tracker.adopt(image.group().config(), image.group().progress().copy());
        tracker.adoptVotes(image.group().votes());
        this.out = new Outbox(id, image.outgoing());
        term = image.term();
        vote = image.vote();
        lead = image.lead();
        electionElapsed = image.electionElapsed();
        randomizedElectionTimeout = image.randomizedElectionTimeout();
        role = switch (image.role()) {
            case NodeImage.FollowerImage f -> new Follower(this);
            case NodeImage.CandidateImage c -> new Candidate(this, c);
            case NodeImage.LeaderImage l -> new Leader(this, l);
        };
    }

    NodeImage image(NodeImage.LastReady lastReady) {
        NodeImage.GroupImage group = new NodeImage.GroupImage(tracker.config(), tracker.progress().copy(), tracker.votes());
        return new NodeImage(term, vote, lead, electionElapsed, randomizedElectionTimeout, role.image(), raftLog.image(), group,
                out.image(), lastReady);
    }

    /// Loads the state from storage.
    void start() {
        Storage.InitialState stored = config.storage().initialState();
        EntryId last = raftLog.lastEntryId();
        Changed changed = restoreConfig(stored.confState(), last.index());
        Invariant.check(changed != null, "the stored configuration cannot be restored");
        switchTo(changed);
        HardState hardState = stored.hardState();
        if (!hardState.isEmpty()) {
            raftLog.startAt(hardState.commit());
            term = hardState.term();
            vote = hardState.vote();
        }
        if (config.applied() > 0) {
            raftLog.appliedTo(config.applied(), 0);
        }
        becomeFollower(term, LocalNodes.NONE);
        log.started(peers(), basicStatus(), last);
    }

    private String peers() {
        StringJoiner peers = new StringJoiner(",");
        NodeIds voters = tracker.voterNodes();
        for (int i = 0; i < voters.size(); i++) {
            peers.add(Long.toHexString(voters.at(i)));
        }
        return peers.toString();
    }

    Role role() {
        return role;
    }

    boolean isLeader() {
        return role instanceof Leader;
    }

    long leadTransferee() {
        return role instanceof Leader leader ? leader.transferee() : LocalNodes.NONE;
    }

    long uncommittedBytes() {
        return role instanceof Leader leader ? leader.uncommittedBytes() : 0;
    }

    BasicStatus basicStatus() {
        return new BasicStatus(id, new HardState(term, vote, raftLog.committed()), lead, role.state(), raftLog.applied(), leadTransferee());
    }

    long vote() {
        return vote;
    }

    void tick() {
        ticks++;
        role.tick();
    }

    long ticks() {
        return ticks;
    }

    Diagnostics diagnostics() {
        // A pending snapshot has replaced the unapplied entries. After a restart, they may be most of the log, so only one page is read.
        boolean changeUnapplied = promotable() && raftLog.hasUnappliedConfChange(1);
        return new Diagnostics(ticks, electionElapsed, randomizedElectionTimeout, inLease(), promotable(), changeUnapplied,
                tracker.votes(), refusals.list(), role instanceof Leader leader ? leader.diagnostics() : null);
    }

    // messages

    /// Starts building a message from this node in its current term.
    Message.MessageBuilder messageTo(long to, MessageType type) {
        return Message.builder(type).from(id).to(to).term(term);
    }

    void send(Message.MessageBuilder builder) {
        Message m = builder.build();
        out.send(m);
        trace.sent(m);
    }

    /// Returns `from`, or this node's id for a local input that has no sender.
    long orSelf(long from) {
        return from == LocalNodes.NONE ? id : from;
    }

    StepResult dropped(String reason) {
        return new Refused(Refusal.PROPOSAL_DROPPED, reason);
    }

    StepResult refuse(Message m, String flaw) {
        log.refused(m, flaw);
        return new Refused(Refusal.INVALID_MESSAGE, flaw);
    }

    /// Compares terms first (Raft paper, section 5.1), then lets the role handle the message. Term 0 marks local and forwarded messages.
    StepResult step(Message m) {
        trace.received(m);
        if (m.term() == term || m.term() == 0) {
            return role.step(m);
        }
        return m.term() > term ? stepHigherTerm(m) : stepLowerTerm(m);
    }

    private StepResult stepHigherTerm(Message m) {
        boolean voteRequest = m.type() == MessageType.MSG_VOTE || m.type() == MessageType.MSG_PRE_VOTE;
        if (voteRequest && inLease() && !CampaignType.isForced(m)) {
            refusals.add(m, VoteRefusal.Reason.LEASE, ticks);
            log.ignoredVote(raftLog.lastEntryId(), vote, m, term, config.electionTick() - electionElapsed);
            return StepResult.DONE;
        }
        // Pre-vote requests and granted pre-votes carry the term of the future election; a rejection carries the current term.
        boolean forFutureTerm = m.type() == MessageType.MSG_PRE_VOTE || m.type() == MessageType.MSG_PRE_VOTE_RESP && !m.reject();
        if (!forFutureTerm) {
            log.higherTerm(m, term);
            becomeFollower(m.term(), isFromLeader(m) ? m.from() : LocalNodes.NONE);
        }
        return role.step(m);
    }

    /// Whether the node heard from a leader recently, in which case it must not help to elect another one (Raft paper, section 6; thesis,
    /// section 4.2.3).
    private boolean inLease() {
        return config.checkQuorum() && lead != LocalNodes.NONE && electionElapsed < config.electionTick();
    }

    private static boolean isFromLeader(Message m) {
        return m.type() == MessageType.MSG_APP || m.type() == MessageType.MSG_HEARTBEAT || m.type() == MessageType.MSG_SNAP;
    }

    /// Handles a message from a lower term. If this node raised its term while it was partitioned, it rejects the old leader's messages,
    /// and with CheckQuorum or PreVote its own vote requests may be ignored. It therefore responds to the old leader: the response carries
    /// the higher term and makes that leader step down. A pre-candidate with a lower term gets a rejection, because a cluster with PreVote
    /// on only some nodes could otherwise deadlock.
    private StepResult stepLowerTerm(Message m) {
        boolean fromOldLeader = m.type() == MessageType.MSG_HEARTBEAT || m.type() == MessageType.MSG_APP;
        if (fromOldLeader && (config.checkQuorum() || config.preVote())) {
            send(messageTo(m.from(), MessageType.MSG_APP_RESP));
        } else if (m.type() == MessageType.MSG_PRE_VOTE) {
            rejectVote(m, VoteRefusal.Reason.TERM_OVER);
        } else if (m.type() == MessageType.MSG_STORAGE_APPEND_RESP) {
            storageAppended(m.term(), m.logTerm(), m.index(), m.snapshot());
        } else {
            log.lowerTerm(m, term);
        }
        return StepResult.DONE;
    }

    // votes and elections

    /// Grants at most one vote per term (Raft paper, section 5.2), and only if the candidate's log is at least as up to date (section
    /// 5.4.1). Pre-votes are not votes: any number may be granted. Learners vote, too, because a learner may have been promoted without
    /// knowing it yet.
    StepResult handleVote(Message m) {
        boolean isPreVote = m.type() == MessageType.MSG_PRE_VOTE;
        boolean noVoteOrLeader = vote == LocalNodes.NONE && lead == LocalNodes.NONE;
        boolean canVote = vote == m.from() || noVoteOrLeader || isPreVote && m.term() > term;
        if (!canVote || !raftLog.isUpToDate(m.logTerm(), m.index())) {
            if (isPreVote) {
                learnFromPreVote(m);
            }
            rejectVote(m, canVote ? VoteRefusal.Reason.LOG_OLDER : VoteRefusal.Reason.GIVEN);
            return StepResult.DONE;
        }
        log.castVote(raftLog.lastEntryId(), vote, m, term);
        // Responds in the requested term: a pre-candidate would ignore a response with a lower term.
        send(messageTo(m.from(), responseTo(m.type())).term(m.term()));
        if (!isPreVote) {
            electionElapsed = 0;
            vote = m.from();
        }
        return StepResult.DONE;
    }

    /// Unlike in etcd, a request for a pre-vote may name a committed entry, by `commit` and its term in `rejectHint`. A node that blocks the
    /// election with a longer log may not know that it has become a voter, or who the others are. It also takes the sender's term: the entry
    /// may have been committed in that term, and the sender ignores a response from an earlier one.
    private void learnFromPreVote(Message request) {
        if (request.rejectHint() == 0 || isLeader()) {
            return;
        }
        // a higher term can depose a leader, so it is only worth taking if the two nodes disagree on the voters
        boolean isNoVoter = !promotable() && raftLog.applied() == raftLog.committed();
        if (!isNoVoter && !raftLog.wouldCommitConfChange(request.rejectHint(), request.commit())) {
            return;
        }
        if (request.term() - 1 > term) {
            becomeFollower(request.term() - 1, LocalNodes.NONE);
        }
        learnCommit(request.rejectHint(), request.commit());
    }

    /// Commits up to an entry that was committed in this node's term or before, if the log has it.
    ///
    /// @return whether that ended a campaign, because the next one must use the new voters
    boolean learnCommit(long entryTerm, long index) {
        boolean endsCampaign = raftLog.maybeCommit(entryTerm, index) && role instanceof Candidate && raftLog.hasUnappliedConfChange();
        if (endsCampaign) {
            becomeFollower(term, LocalNodes.NONE);
        }
        return endsCampaign;
    }

    private void rejectVote(Message m, VoteRefusal.Reason reason) {
        refusals.add(m, reason, ticks);
        log.rejectedVote(raftLog.lastEntryId(), vote, m, term);
        send(messageTo(m.from(), responseTo(m.type())).reject(true));
    }

    private static MessageType responseTo(MessageType voteRequest) {
        return voteRequest == MessageType.MSG_PRE_VOTE ? MessageType.MSG_PRE_VOTE_RESP : MessageType.MSG_VOTE_RESP;
    }

    void tickElection() {
        electionElapsed++;
        if (promotable() && electionElapsed >= randomizedElectionTimeout) {
            electionElapsed = 0;
            hup();
        }
    }

    void setRandomizedElectionTimeout(int ticks) {
        randomizedElectionTimeout = ticks;
    }

    /// Whether this node is a voter and has no snapshot waiting to be installed.
    private boolean promotable() {
        Progress self = tracker.progress(id);
        return self != null && !self.isLearner() && raftLog.unstable.snapshot() == null;
    }

    StepResult hup() {
        return hup(config.preVote() ? CampaignType.PRE_ELECTION : CampaignType.ELECTION);
    }

    /// Campaigns, unless a committed configuration change is not applied yet: a majority of the old configuration may no longer be a
    /// quorum.
    StepResult hup(CampaignType type) {
        if (!promotable()) {
            log.unpromotable();
            return new Refused(Refusal.NOT_POSSIBLE, "this node is not a voter, or has not installed a snapshot yet");
        }
        if (raftLog.hasUnappliedConfChange()) {
            log.cannotCampaignYet(term);
            return new Refused(Refusal.NOT_POSSIBLE, "a committed configuration change is not applied yet");
        }
        log.startsElection(term);
        campaign(type);
        return StepResult.DONE;
    }

    void campaign(CampaignType type) {
        boolean isPreVote = type == CampaignType.PRE_ELECTION;
        if (isPreVote) {
            becomePreCandidate();
        } else {
            becomeCandidate();
        }
        MessageType request = isPreVote ? MessageType.MSG_PRE_VOTE : MessageType.MSG_VOTE;
        long electionTerm = isPreVote ? term + 1 : term;
        EntryId last = raftLog.lastEntryId();
        NodeIds voters = tracker.voterNodes();
        for (int i = 0; i < voters.size(); i++) {
            long voter = voters.at(i);
            if (voter == id) {
                // The node's own vote counts once it is stable, like any other.
                send(messageTo(id, responseTo(request)).term(electionTerm));
                continue;
            }
            log.requestedVote(last, request, voter, term);
            send(messageTo(voter, request).term(electionTerm).index(last.index()).logTerm(last.term()).context(type.context()));
        }
    }

    // role transitions

    private void reset(long newTerm) {
        if (term != newTerm) {
            term = newTerm;
            vote = LocalNodes.NONE;
        }
        lead = LocalNodes.NONE;
        electionElapsed = 0;
        randomizedElectionTimeout = drawElectionTimeout();
        tracker.resetVotes();
        ProgressMap progress = tracker.progress();
        long last = raftLog.lastIndex();
        for (int i = 0; i < progress.size(); i++) {
            progress.at(i).reset(progress.ids().at(i) == id ? last : 0, last + 1);
        }
    }

    private int drawElectionTimeout() {
        int base = config.electionTick();
        int ticks = config.electionTimeouts().next(base);
        Invariant.check(ticks >= base && ticks < 2 * base, "election timeout %d is not in [%d, %d)", ticks, base, 2L * base);
        return ticks;
    }

    void becomeFollower(long newTerm, long leader) {
        Invariant.check(newTerm >= term, "the term must not decrease from %d to %d", term, newTerm);
        reset(newTerm);
        lead = leader;
        role = new Follower(this);
        trace.became(StateType.FOLLOWER);
        log.became("follower", term);
    }

    private void becomeCandidate() {
        Invariant.check(!isLeader(), "invalid transition [leader -> candidate]");
        reset(term + 1);
        vote = id;
        role = new Candidate(this, StateType.CANDIDATE);
        trace.became(StateType.CANDIDATE);
        log.became("candidate", term);
    }

    /// Keeps the term, the vote and the current election timeout.
    private void becomePreCandidate() {
        Invariant.check(!isLeader(), "invalid transition [leader -> pre-candidate]");
        tracker.resetVotes();
        lead = LocalNodes.NONE;
        role = new Candidate(this, StateType.PRE_CANDIDATE);
        log.became("pre-candidate", term);
    }

    Leader becomeLeader() {
        Invariant.check(role instanceof Candidate, "invalid transition [follower -> leader]");
        reset(term);
        lead = id;
        Leader leader = new Leader(this);
        role = leader;
        trace.became(StateType.LEADER);
        leader.start();
        log.became("leader", term);
        return leader;
    }

    // storage

    /// Handles the report that a write is stable.
    ///
    /// The report counts only if the term has not changed since the write was requested. Otherwise the entries may have been replaced and
    /// then restored in memory, while a pending write is about to overwrite them on disk (an ABA problem). A later report then covers them.
    ///
    /// @param requestTerm the term in which the write was requested
    /// @param index       index of the last written entry, 0 if there were none
    StepResult storageAppended(long requestTerm, long logTerm, long index, @Nullable Snapshot snapshot) {
        if (index != 0 && requestTerm < term && requestTerm != 0) {
            log.ignoredAppendsOfLowerTerm(requestTerm, term);
        } else if (index != 0) {
            raftLog.unstable.stableTo(logTerm, index);
        }
        if (snapshot != null) {
            long snapshotIndex = snapshot.metadata().index();
            raftLog.unstable.stableSnapTo(snapshotIndex);
            appliedTo(snapshotIndex, 0);
        }
        return StepResult.DONE;
    }

    StepResult storageApplied(List<Entry> entries) {
        if (!entries.isEmpty()) {
            appliedTo(entries.getLast().index(), Entries.sizeBytes(entries));
            if (role instanceof Leader leader) {
                leader.reduceUncommitted(Entries.payloadBytes(entries));
            }
        }
        return StepResult.DONE;
    }

    private void appliedTo(long index, long sizeBytes) {
        raftLog.appliedTo(Math.max(index, raftLog.applied()), sizeBytes);
        if (role instanceof Leader leader) {
            leader.leaveJointIfDue();
        }
    }

    // configurations

    /// The result of applying a change to the configuration in force.
    Changed configAfter(ConfChangeV2 change) throws ConfChangeException {
        Changer changer = new Changer(tracker, raftLog.lastIndex());
        return changer.change(change);
    }

    boolean isApplicable(ConfChangeV2 change) {
        try {
            configAfter(change);
            return true;
        } catch (ConfChangeException impossible) {
            return false;
        }
    }

    ConfState applyConfChange(ConfChangeV2 change) {
        try {
            return switchTo(configAfter(change));
        } catch (ConfChangeException impossible) {
            // The change is committed, so it cannot be skipped.
            throw new InvariantError("cannot apply " + Describe.confChange(change) + " to " + tracker.config() + ": "
                    + impossible.getMessage());
        }
    }

    /// Rebuilds the configuration from a snapshot or from storage; returns null if it is inconsistent.
    @Nullable
    Changed restoreConfig(ConfState confState, long lastIndex) {
        ProgressTracker empty = new ProgressTracker(config.maxInflightMsgs(), config.maxInflightBytes());
        try {
            Changed changed = Restore.restore(new Changer(empty, lastIndex), confState);
            return isSameConfig(confState, changed.config().confState()) ? changed : null;
        } catch (ConfChangeException impossible) {
            return null;
        }
    }

    /// Whether two configurations are equal, regardless of the order of ids.
    private static boolean isSameConfig(ConfState a, ConfState b) {
        return sorted(a.voters()).equals(sorted(b.voters())) && sorted(a.learners()).equals(sorted(b.learners()))
                && sorted(a.votersOutgoing()).equals(sorted(b.votersOutgoing()))
                && sorted(a.learnersNext()).equals(sorted(b.learnersNext())) && a.autoLeave() == b.autoLeave();
    }

    private static List<Long> sorted(List<Long> ids) {
        return ids.stream().sorted().toList();
    }

    ConfState switchTo(Changed changed) {
        tracker.adopt(changed.config(), changed.progress());
        trace.confChangeApplied();
        log.switchedConfig(changed.config());
        ConfState confState = changed.config().confState();
        if (role instanceof Leader leader) {
            leader.configChanged();
        }
        return confState;
    }
}
