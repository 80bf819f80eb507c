package dev.raftd.raft;

import dev.raftd.Invariant;
import dev.raftd.confchange.ConfChangeException;
import dev.raftd.quorum.Vote;
import dev.raftd.quorum.VoteResult;
import dev.raftd.raft.StepResult.Appended;
import dev.raftd.raft.StepResult.Refusal;
import dev.raftd.raft.StepResult.Refused;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.tracker.Progress;
import dev.raftd.tracker.ProgressMap;
import dev.raftd.tracker.ProgressState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Appends proposals, replicates and commits them, and confirms reads (Raft paper, sections 5.3, 5.4 and 8).
///
/// 1. A leader never truncates or overwrites its own log.
/// 2. At most one configuration change is unapplied: no further one is appended while `pendingConfIndex > applied`.
final class Leader implements Role {
    private final Raft raft;
    private final RaftLog raftLog;
    private final LogLines log;
    final Replication replication;
    private final ReadOnly reads;
    /// Reads received before the first commit of this term. Until then the commit index may lag behind the previous leader's.
    private List<Message> earlyReads = List.of();
    /// An upper bound for the index of the last configuration change in the log.
    private long pendingConfIndex;
    private long transferee = LocalNodes.NONE;
    /// Estimated payload size of this leader's unapplied entries; never an overestimate.
    private long uncommittedBytes;
    private int heartbeatElapsed;
    private long firstIndexOfTerm;
    // for diagnostics only
    private long limitHitTick = -1;
    private long transferTick = -1;

    Leader(Raft raft) {
        this(raft, new ReadOnly());
    }

    private Leader(Raft raft, ReadOnly reads) {
        this.raft = raft;
        this.raftLog = raft.raftLog;
        this.log = raft.log;
        this.replication = new Replication(raft);
        this.reads = reads;
    }

    Leader(Raft raft, NodeImage.LeaderImage image) {
        this(raft, new ReadOnly(image.reads()));
        earlyReads = image.earlyReads().isEmpty() ? List.of() : new ArrayList<>(image.earlyReads());
        pendingConfIndex = image.pendingConfIndex();
        transferee = image.transferee();
        uncommittedBytes = image.uncommittedBytes();
        heartbeatElapsed = image.heartbeatElapsed();
    }

    @Override
    public NodeImage.RoleImage image() {
        return new NodeImage.LeaderImage(pendingConfIndex, transferee, uncommittedBytes, heartbeatElapsed, List.copyOf(earlyReads),
                reads.image());
    }

    @Override
    public StateType state() {
        return StateType.LEADER;
    }

    long transferee() {
        return transferee;
    }

    long uncommittedBytes() {
        return uncommittedBytes;
    }

    Diagnostics.LeaderDiagnostics diagnostics() {
        return new Diagnostics.LeaderDiagnostics(uncommittedBytes, limitHitTick, pendingConfIndex, firstIndexOfTerm, reads.size(),
                earlyReads.size(),
                transferee == LocalNodes.NONE ? -1 : transferTick, replication.rejections());
    }

    /// Appends an empty entry. A leader can commit entries of earlier terms only by committing one of its own (Raft paper, section 5.4.2).
    void start() {
        Progress self = raft.tracker.progress(raft.id);
        Invariant.check(self != null, "%x won an election without being a member", raft.id);
        self.becomeReplicate();
        self.recentActive(true);
        // The unapplied tail may contain a configuration change; waiting for all of it is cheaper than reading it.
        pendingConfIndex = raftLog.lastIndex();
        firstIndexOfTerm = raftLog.lastIndex() + 1;
        append(new Entry[]{new Entry(raft.term, raftLog.lastIndex() + 1)});
    }

    @Override
    public StepResult step(Message m) {
        return switch (m.type()) {
            case MSG_HUP -> ignoreHup();
            case MSG_BEAT -> handleBeat(m);
            case MSG_CHECK_QUORUM -> checkQuorum();
            case MSG_PROP -> propose(m.entries(), m.from());
            case MSG_READ_INDEX -> read(m);
            case MSG_VOTE, MSG_PRE_VOTE -> raft.handleVote(m);
            case MSG_APP_RESP -> handleAppResp(m);
            case MSG_HEARTBEAT_RESP -> handleHeartbeatResp(m);
            case MSG_SNAP_STATUS -> handleSnapStatus(m);
            case MSG_UNREACHABLE -> handleUnreachable(m);
            case MSG_TRANSFER_LEADER -> transferLeader(m);
            case MSG_STORAGE_APPEND_RESP -> raft.storageAppended(m.term(), m.logTerm(), m.index(), m.snapshot());
            case MSG_STORAGE_APPLY_RESP -> raft.storageApplied(m.entries());
            case MSG_APP, MSG_HEARTBEAT, MSG_SNAP, MSG_TIMEOUT_NOW -> ignore(m); // this node is the only leader of the term
            case MSG_VOTE_RESP, MSG_PRE_VOTE_RESP, MSG_READ_INDEX_RESP -> ignore(m); // late responses meant for an earlier role
            case MSG_FORGET_LEADER -> StepResult.DONE; // this node is the leader
            case MSG_STORAGE_APPEND, MSG_STORAGE_APPLY -> StepResult.DONE; // only for storage threads
        };
    }

    private StepResult ignoreHup() {
        log.ignoresHup();
        return StepResult.DONE;
    }

    private StepResult ignore(Message m) {
        if (raft.tracker.progress(m.from()) == null) {
            log.noProgress(m.from());
        }
        return StepResult.DONE;
    }

    // time

    @Override
    public void tick() {
        heartbeatElapsed++;
        raft.electionElapsed++;
        if (raft.electionElapsed >= raft.config.electionTick()) {
            raft.electionElapsed = 0;
            if (raft.config.checkQuorum()) {
                checkQuorum();
            }
            // A transfer that takes longer than an election timeout has failed.
            transferee = LocalNodes.NONE;
        }
        if (raft.isLeader() && heartbeatElapsed >= raft.config.heartbeatTick()) {
            heartbeatElapsed = 0;
            beat();
        }
    }

    /// A MsgBeat that names a peer stands for [RawNode#sendBacklog], so that the message types stay those of etcd.
    private StepResult handleBeat(Message m) {
        Progress pr = raft.tracker.progress(m.from());
        if (pr != null && replication.isPaced()) {
            replication.sendBacklog(m.from(), pr);
        } else {
            beat();
        }
        return StepResult.DONE;
    }

    private void beat() {
        replication.broadcastHeartbeat(reads.context());
        if (replication.isPaced()) {
            replication.broadcastProbe();
        }
    }

    /// Steps down if no quorum has responded since the last check: this leader can no longer commit, and may already have been replaced.
    private StepResult checkQuorum() {
        if (!raft.tracker.quorumActive()) {
            log.quorumInactive();
            raft.becomeFollower(raft.term, LocalNodes.NONE);
        }
        ProgressMap progress = raft.tracker.progress();
        for (int i = 0; i < progress.size(); i++) {
            if (progress.ids().at(i) != raft.id) {
                progress.at(i).recentActive(false);
            }
        }
        return StepResult.DONE;
    }

    // proposals

    @Override
    public StepResult propose(List<Entry> proposals, long from) {
        if (raft.tracker.progress(raft.id) == null) {
            return raft.dropped("the leader was removed from the configuration");
        }
        if (transferee != LocalNodes.NONE) {
            log.droppedForTransfer(raft.term, transferee);
            return raft.dropped("leadership is being transferred to " + Long.toHexString(transferee));
        }
        try {
            return appendProposals(proposals);
        } catch (CodecException broken) {
            return new Refused(Refusal.INVALID_MESSAGE, "cannot decode the configuration change: " + broken.getMessage());
        }
    }

    private StepResult appendProposals(List<Entry> proposals) throws CodecException {
        long first = raftLog.lastIndex() + 1;
        Entry[] entries = new Entry[proposals.size()];
        String refusalReason = null;
        for (int i = 0; i < entries.length; i++) {
            Entry e = proposals.get(i);
            entries[i] = e.at(raft.term, first + i);
            if (e.type() != EntryType.NORMAL) {
                String reason = validateConfChange(Codec.decodeConfChange(e).asV2());
                if (reason == null) {
                    pendingConfIndex = first + i;
                    raft.trace.confChangeProposed(Codec.decodeConfChange(e).asV2());
                } else {
                    entries[i] = new Entry(raft.term, first + i);
                    refusalReason = reason;
                }
            }
        }
        if (!append(entries)) {
            limitHitTick = raft.ticks();
            log.uncommittedLimit();
            return raft.dropped("the size limit of uncommitted entries is reached");
        }
        replication.broadcastAppend();
        return new Appended(first, raft.term, refusalReason);
    }

    /// Returns the reason for rejecting a configuration change, or null to accept it. Changes are checked against the configuration in
    /// force, so the previous change must be applied first.
    private @Nullable String validateConfChange(ConfChangeV2 change) {
        if (raft.config.disableConfChangeValidation()) {
            return null;
        }
        String reason = confChangeError(change);
        if (reason != null) {
            log.ignoredConfChange(Describe.confChange(change), raft.tracker.config(), reason);
        }
        return reason;
    }

    private @Nullable String confChangeError(ConfChangeV2 change) {
        boolean joint = raft.tracker.config().isJoint();
        boolean isLeaveJoint = change.changes().isEmpty();
        if (pendingConfIndex > raftLog.applied()) {
            return "possible unapplied conf change at index " + pendingConfIndex + " (applied to " + raftLog.applied() + ")";
        }
        if (joint && !isLeaveJoint) {
            return "must transition out of joint config first";
        }
        if (!joint && isLeaveJoint) {
            return "not in joint state; refusing empty conf change";
        }
        // Reject changes that cannot be applied. etcd appends them, and panics on every node when they are applied.
        try {
            raft.configAfter(change);
            return null;
        } catch (ConfChangeException impossible) {
            return impossible.getMessage();
        }
    }

    /// Appends to the leader's own log; the leader counts as a replica once the entries are stable. Returns false if this would exceed the
    /// uncommitted size limit. Entries without data are always accepted, and so is any entry while nothing is uncommitted.
    private boolean append(Entry[] entries) {
        Entries appended = new Entries(entries, 0, entries.length);
        long payload = Entries.payloadBytes(appended);
        if (uncommittedBytes > 0 && payload > 0 && uncommittedBytes + payload > raft.config.maxUncommittedEntriesSize()) {
            return false;
        }
        uncommittedBytes += payload;
        raft.trace.replicating(appended);
        raftLog.append(appended);
        raft.send(raft.messageTo(raft.id, MessageType.MSG_APP_RESP).index(raftLog.lastIndex()));
        return true;
    }

    void reduceUncommitted(long payloadBytes) {
        uncommittedBytes = Math.max(0, uncommittedBytes - payloadBytes);
    }

    /// Once a joint configuration with `autoLeave` is applied, proposes leaving it. During a leadership transfer the proposal is dropped;
    /// it is retried by the next leader, or by this leader when it applies the next entry.
    void leaveJointIfDue() {
        if (!raft.tracker.config().autoLeave() || raftLog.applied() < pendingConfIndex) {
            return;
        }
        Entry leave = Entry.proposal(EntryType.CONF_CHANGE_V2, new byte[0]);
        if (propose(List.of(leave), raft.id) instanceof Refused refused) {
            log.doesNotAutoLeave(raft.tracker.config(), refused.refusal().toString());
        } else {
            log.autoLeaves(raft.tracker.config());
        }
    }

    /// Handles a new configuration. There may be new members to replicate to, a smaller quorum may commit more entries, and the leader or
    /// its transferee may have been removed.
    void configChanged() {
        Progress self = raft.tracker.progress(raft.id);
        if (self == null || self.isLearner()) {
            if (raft.config.stepDownOnRemoval()) {
                raft.becomeFollower(raft.term, LocalNodes.NONE);
            }
            return;
        }
        if (maybeCommit()) {
            replication.broadcastAppend();
        } else {
            replication.broadcastNewEntries();
        }
        if (!raft.tracker.config().voters().contains(transferee)) {
            transferee = LocalNodes.NONE;
        }
    }

    // follower responses

    private @Nullable Progress progress(Message m) {
        Progress pr = raft.tracker.progress(m.from());
        if (pr == null) {
            log.noProgress(m.from());
        }
        return pr;
    }

    private StepResult handleAppResp(Message m) {
        Progress pr = progress(m);
        if (pr == null) {
            return StepResult.DONE;
        }
        if (m.index() > raftLog.lastIndex()) {
            return raft.refuse(m, "index " + m.index() + " is beyond the leader's last index " + raftLog.lastIndex());
        }
        pr.recentActive(true);
        if (m.reject()) {
            replication.handleAppendRejected(m, pr);
        } else if (replication.handleAppendAccepted(m, pr)) {
            handleMatchAdvanced(m, pr);
        }
        return StepResult.DONE;
    }

    private void handleMatchAdvanced(Message m, Progress pr) {
        if (maybeCommit()) {
            replication.broadcastAppend();
        } else if (m.from() != raft.id && pr.canBumpCommit(raftLog.committed())) {
            // Send the commit index now instead of waiting for the next heartbeat.
            replication.sendAppend(m.from(), pr);
        }
        if (m.from() != raft.id) {
            replication.sendAllNewEntries(m.from(), pr);
        }
        if (m.from() == transferee && pr.match() == raftLog.lastIndex()) {
            log.sentTimeoutNow(m.from());
            sendTimeoutNow(m.from());
        }
    }

    private boolean maybeCommit() {
        if (!raftLog.maybeCommit(raft.term, raft.tracker.committed())) {
            return false;
        }
        raft.trace.committed();
        List<Message> deferredReads = earlyReads;
        earlyReads = List.of();
        deferredReads.forEach(this::confirm);
        return true;
    }

    private StepResult handleHeartbeatResp(Message m) {
        Progress pr = progress(m);
        if (pr == null) {
            return StepResult.DONE;
        }
        pr.recentActive(true);
        // Every read causes a heartbeat, so a paced leader repeats its probes by the clock instead.
        if (!replication.isPaced()) {
            pr.msgAppFlowPaused(false);
            // Sends an append even if it is empty: all appends in flight may have been lost, and a lost probe must be repeated.
            if (pr.match() < raftLog.lastIndex() || pr.state() == ProgressState.PROBE) {
                replication.sendAppend(m.from(), pr);
            }
        }
        reads.acknowledge(m.from(), m.context());
        answerConfirmed();
        return StepResult.DONE;
    }

    private StepResult handleSnapStatus(Message m) {
        Progress pr = progress(m);
        if (pr != null) {
            replication.handleSnapshotStatus(m, pr);
        }
        return StepResult.DONE;
    }

    private StepResult handleUnreachable(Message m) {
        Progress pr = progress(m);
        if (pr != null) {
            replication.handleUnreachable(m, pr);
        }
        return StepResult.DONE;
    }

    // leadership transfer (thesis, section 3.10)

    private StepResult transferLeader(Message m) {
        long to = m.from();
        Progress pr = progress(m);
        if (pr == null) {
            return notPossible("the target is not a member");
        }
        if (pr.isLearner()) {
            log.transferToLearner();
            return notPossible("the target is a learner, which cannot lead");
        }
        if (transferee == to) {
            log.alreadyTransferring(raft.term, to);
            return notPossible("a transfer to this target is already in progress");
        }
        if (transferee != LocalNodes.NONE) {
            log.abortsTransfer(raft.term, transferee);
            transferee = LocalNodes.NONE;
        }
        if (to == raft.id) {
            log.transferToSelf();
            return notPossible("the target is already the leader");
        }
        startTransfer(to, pr);
        return StepResult.DONE;
    }

    private static StepResult notPossible(String reason) {
        return new Refused(Refusal.NOT_POSSIBLE, reason);
    }

    /// Lets the transferee campaign as soon as it has the whole log. Until then, or until an election timeout has passed, proposals are
    /// dropped.
    private void startTransfer(long to, Progress pr) {
        log.startsTransfer(raft.term, to);
        raft.electionElapsed = 0;
        transferee = to;
        transferTick = raft.ticks();
        if (pr.match() == raftLog.lastIndex()) {
            sendTimeoutNow(to);
            log.sendsTimeoutNow(to);
        } else {
            replication.sendAppend(to, pr);
        }
    }

    private void sendTimeoutNow(long to) {
        raft.send(raft.messageTo(to, MessageType.MSG_TIMEOUT_NOW));
    }

    // reads (thesis, section 6.4)

    private StepResult read(Message request) {
        // A single voter waits, too: after a restart its commit index may lag behind entries that it acknowledged earlier.
        if (raftLog.matchTerm(raft.term, raftLog.committed())) {
            confirm(request);
        } else {
            earlyReads = earlyReads.isEmpty() ? new ArrayList<>() : earlyReads;
            earlyReads.add(request);
        }
        return StepResult.DONE;
    }

    private void confirm(Message request) {
        if (isConfirmedBySender(request)) {
            answer(request, raftLog.committed());
            return;
        }
        switch (raft.config.readOnlyOption()) {
            case LEASE_BASED -> answer(request, raftLog.committed());
            case SAFE -> {
                reads.add(request, raftLog.committed());
                reads.acknowledge(raft.id, reads.context());
                replication.broadcastHeartbeat(reads.context());
                answerConfirmed();
            }
        }
    }

    /// A sender may put its own term into `logTerm`. It was then in that term after its reads had arrived, which is all that its response to
    /// a heartbeat would prove. The core reads this field but does not write it, so its messages stay those of etcd.
    private boolean isConfirmedBySender(Message request) {
        return request.logTerm() == raft.term && raft.tracker.config().voters()
                .voteResult(id -> id == raft.id || id == request.from() ? Vote.GRANTED : Vote.MISSING) == VoteResult.WON;
    }

    private void answerConfirmed() {
        for (ReadOnly.ReadIndexRequest read : reads.takeConfirmed(raft.tracker.config().voters())) {
            answer(read.request(), read.index());
        }
    }

    private void answer(Message request, long index) {
        if (raft.orSelf(request.from()) == raft.id) {
            raft.out.add(new ReadState(index, request.entries().getFirst().data()));
        } else {
            raft.send(raft.messageTo(request.from(), MessageType.MSG_READ_INDEX_RESP).index(index).entries(request.entries()));
        }
    }
}
