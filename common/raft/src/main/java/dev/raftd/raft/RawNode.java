package dev.raftd.raft;

import dev.raftd.Invariant;
import dev.raftd.raft.StepResult.Refusal;
import dev.raftd.raft.StepResult.Refused;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.ConfChange;
import dev.raftd.raftpb.ConfChangeI;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.tracker.ProgressMap;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node of a Raft group. The application passes in inputs and handles the resulting [Ready]:
///
///     while (true) { inputs: tick, propose, step …;  if (hasReady()) { handle(ready()); advance(); } }
///
/// Call [#advance] before taking the next Ready. With asynchronous storage writes there is no `advance`; instead, step the responses that
/// are attached to the messages for the storage threads. Then several Readys may be in progress, and must be handled in order.
///
/// Expected outcomes are returned as values. A broken invariant throws [dev.raftd.InvariantError], after which the node must not be used.
/// Confined to one thread.
public final class RawNode {
    private final Raft raft;
    private final RaftLog raftLog;
    private final boolean async;
    private InputObserver observer = InputObserver.NONE;
    private SoftState prevSoftState;
    private HardState prevHardState;

    // State that `advance` reports; unused with asynchronous writes.

    /// The node's own votes and acknowledgements, which count once the state they depend on is stable.
    private List<Message> ownMessages = List.of();
    /// Whether `advance` must report stable entries; the next three fields are the content of that report.
    private boolean appended;
    private long nodeTermAtReady;
    private long lastEntryTerm;
    private long lastEntryIndex;
    private @Nullable Snapshot appendedSnapshot;
    private List<Entry> committedEntries = List.of();

    public RawNode(Config config) {
        raft = new Raft(config);
        raftLog = raft.raftLog;
        async = config.asyncStorageWrites();
        raft.start();
        prevSoftState = new SoftState(raft.lead, raft.role().state());
        prevHardState = hardState();
    }

    private RawNode(Config config, NodeImage image) {
        raft = new Raft(config, image);
        raftLog = raft.raftLog;
        async = config.asyncStorageWrites();
        NodeImage.LastReady last = image.lastReady();
        prevSoftState = last.softState();
        prevHardState = last.hardState();
        ownMessages = last.ownMessages();
        appended = last.appended();
        nodeTermAtReady = last.nodeTermAtReady();
        lastEntryTerm = last.appendedLast().term();
        lastEntryIndex = last.appendedLast().index();
        appendedSnapshot = last.appendedSnapshot();
        committedEntries = last.committedEntries();
    }

    /// Resumes a node from an image. With the same configuration and equivalent storage, it behaves exactly like the original.
    public static RawNode resumed(Config config, NodeImage image) {
        return new RawNode(config, image);
    }

    public NodeImage image() {
        return raft.image(new NodeImage.LastReady(prevSoftState, prevHardState, List.copyOf(ownMessages), appended, nodeTermAtReady,
                new EntryId(lastEntryTerm, lastEntryIndex), appendedSnapshot, committedEntries));
    }

    /// Lets the application decide when a leader reads the entries that a lagging peer needs from [Storage]. By default, as in etcd, a leader
    /// reads a whole window at once, and reads its probe again for every heartbeat response. After this call, it sends only unstable entries
    /// by itself, and repeats its probes without entries, once per heartbeat interval. The application must call [#sendBacklog] for each peer.
    ///
    /// This setting belongs to the configuration: call it before [#observe], and again on a node that was [#resumed].
    ///
    /// @param stepBytes maximum size of the entries that one call of [#sendBacklog] sends, but at least one entry; 0 for the default behaviour
    /// @throws IllegalArgumentException if it is negative
    public void paceBacklogs(long stepBytes) {
        Invariant.check(observer == InputObserver.NONE, "paceBacklogs must be called before observe");
        if (stepBytes < 0) {
            throw new IllegalArgumentException("stepBytes must not be negative, but is " + stepBytes);
        }
        raft.backlogStepBytes = stepBytes;
    }

    /// The argument of [#paceBacklogs]; 0 by default.
    public long backlogStepBytes() {
        return raft.backlogStepBytes;
    }

    /// Sets the observer of all further inputs. Call [#bootstrap] first.
    public void observe(InputObserver newObserver) {
        observer = newObserver;
    }

    /// Sets the receiver of trace events.
    public void trace(TraceSink sink) {
        raft.trace = sink;
    }

    private HardState hardState() {
        return new HardState(raft.term, raft.vote(), raftLog.committed());
    }

    /// Starts a new group. One configuration change per peer is appended and treated as committed, so every node must be given the same
    /// peers in the same order.
    ///
    /// @throws IllegalArgumentException if there are no peers
    /// @throws IllegalStateException    if the storage is not empty
    public void bootstrap(List<Peer> peers) {
        Invariant.check(observer == InputObserver.NONE, "bootstrap must be called before observe");
        if (peers.isEmpty()) {
            throw new IllegalArgumentException("must provide at least one peer to Bootstrap");
        }
        if (raftLog.lastIndex() != 0) {
            throw new IllegalStateException("can't bootstrap a nonempty Storage");
        }
        prevHardState = HardState.EMPTY; // nothing is stored yet, so the first Ready must contain the hard state
        raft.becomeFollower(1, LocalNodes.NONE);
        Entry[] entries = new Entry[peers.size()];
        for (int i = 0; i < entries.length; i++) {
            entries[i] = new Entry(1, i + 1, EntryType.CONF_CHANGE, Codec.encode(addition(peers.get(i))));
        }
        raftLog.bootstrap(new Entries(entries, 0, entries.length));
        // Apply the changes now so that the node can campaign. The application applies them again from the Ready, which has no further
        // effect.
        peers.forEach(peer -> raft.applyConfChange(addition(peer).asV2()));
    }

    private static ConfChange addition(Peer peer) {
        return new ConfChange(0, ConfChangeType.ADD_NODE, peer.id(), peer.context());
    }

    // inputs

    /// Advances the logical clock by one tick.
    public void tick() {
        observer.tick();
        raft.tick();
        observer.done();
    }

    /// Starts an election.
    public StepResult campaign() {
        return request(Message.builder(MessageType.MSG_HUP));
    }

    private StepResult request(Message.MessageBuilder local) {
        Message m = local.build();
        observer.request(m);
        return done(raft.step(m));
    }

    private StepResult done(StepResult result) {
        observer.done();
        return result;
    }

    /// Replays a recorded local message, such as one created by [#campaign] or [#readIndex].
    public StepResult replayRequest(Message recorded) {
        return request(recorded.toBuilder());
    }

    public StepResult propose(byte[] data) {
        return propose(List.of(Entry.proposal(EntryType.NORMAL, data)));
    }

    /// Proposes several entries that are appended together or not at all.
    ///
    /// @throws IllegalArgumentException if there are none
    public StepResult propose(List<Entry> proposals) {
        if (proposals.isEmpty()) {
            throw new IllegalArgumentException("no proposals");
        }
        observer.propose(proposals);
        return done(raft.role().propose(proposals, raft.id));
    }

    /// Proposes a configuration change. A leader replaces a rejected change with an empty entry, and the result contains the reason.
    public StepResult proposeConfChange(ConfChangeI change) {
        return propose(List.of(Entry.proposal(change.entryType(), Codec.encode(change))));
    }

    /// Makes a committed configuration change take effect. Call it when applying the entry, unless the application rejects the change.
    /// With asynchronous writes, skip an entry that a snapshot has overtaken: the node already has the snapshot's configuration.
    ///
    /// @return the new configuration, for the next snapshot
    public ConfState applyConfChange(ConfChangeI change) {
        ConfChangeV2 v2 = change.asV2();
        observer.applyConfChange(v2);
        ConfState confState = raft.applyConfChange(v2);
        observer.done();
        return confState;
    }

    /// Whether a committed change can be applied. The result depends only on the configuration in force, so it is the same on every member.
    /// It is false only for changes that no correct leader appends.
    public boolean isApplicable(ConfChangeI change) {
        return raft.isApplicable(change.asV2());
    }

    /// Handles a message from a peer or, with asynchronous writes, from a storage thread. Messages from peers cannot break an invariant.
    public StepResult step(Message m) {
        observer.step(m);
        return done(checkedStep(m));
    }

    private StepResult checkedStep(Message m) {
        boolean fromPeer = !LocalNodes.isStorageThread(m.from());
        if (fromPeer && MessageCheck.isLocal(m)) {
            return refused(Refusal.LOCAL_MESSAGE);
        }
        if (fromPeer && MessageCheck.isResponse(m) && raft.tracker.progress(m.from()) == null) {
            return refused(Refusal.PEER_NOT_FOUND);
        }
        String flaw = MessageCheck.flaw(m, raft.id);
        return flaw == null ? raft.step(m) : raft.refuse(m, flaw);
    }

    private static StepResult refused(Refusal refusal) {
        return new Refused(refusal, refusal.toString());
    }

    /// Whether this node leads, and a peer with room in its window waits for [#sendBacklog].
    public boolean canSendBacklog(long peer) {
        return raft.role() instanceof Leader leader && leader.replication.canSendBacklog(peer);
    }

    /// Sends one append with the next entries that a peer lacks; see [#paceBacklogs]. Has no effect unless [#canSendBacklog].
    public void sendBacklog(long peer) {
        if (canSendBacklog(peer)) {
            request(Message.builder(MessageType.MSG_BEAT).from(peer));
        }
    }

    /// Reports that the last message to a node could not be delivered.
    public StepResult reportUnreachable(long id) {
        return request(Message.builder(MessageType.MSG_UNREACHABLE).from(id));
    }

    /// Reports the result of sending a MsgSnap. Must be called for every MsgSnap; otherwise the leader never resumes replication to that
    /// node.
    public StepResult reportSnapshot(long id, SnapshotStatus status) {
        return request(Message.builder(MessageType.MSG_SNAP_STATUS).from(id).reject(status == SnapshotStatus.FAILURE));
    }

    /// Transfers leadership to another node; a follower forwards the request to its leader.
    public StepResult transferLeader(long transferee) {
        return request(Message.builder(MessageType.MSG_TRANSFER_LEADER).from(transferee));
    }

    /// Requests a [ReadState], which is returned in a later Ready. Requests may be dropped silently, so the caller must retry.
    public StepResult readIndex(byte[] requestContext) {
        Entry context = Entry.proposal(EntryType.NORMAL, requestContext);
        return request(Message.builder(MessageType.MSG_READ_INDEX).entries(List.of(context)));
    }

    /// Makes a follower forget its leader, so that it can grant pre-votes immediately. For applications that know by other means that the
    /// leader has failed.
    public StepResult forgetLeader() {
        return request(Message.builder(MessageType.MSG_FORGET_LEADER));
    }

    /// Overrides the current election timeout until the next one is drawn. For tests, for the lab, and to keep a node from campaigning.
    public void setRandomizedElectionTimeout(int ticks) {
        observer.setRandomizedElectionTimeout(ticks);
        raft.setRandomizedElectionTimeout(ticks);
        observer.done();
    }

    // outputs

    public boolean hasReady() {
        return softStateChanged() || hardStateChanged() || raftLog.unstable.nextSnapshot() != null || !raft.out.isEmpty()
                || raftLog.unstable.hasNextEntries() || raftLog.hasNextCommitted(!async);
    }

    private boolean softStateChanged() {
        return prevSoftState.lead() != raft.lead || prevSoftState.state() != raft.role().state();
    }

    private boolean hardStateChanged() {
        return prevHardState.commit() != raftLog.committed() || mustStoreTermOrVote();
    }

    private boolean mustStoreTermOrVote() {
        return prevHardState.term() != raft.term || prevHardState.vote() != raft.vote();
    }

    /// Returns the pending work, possibly none, and marks it as in progress.
    public Ready ready() {
        observer.takeReady();
        Ready ready = nextReady();
        raft.trace.ready();
        observer.ready(ready);
        observer.done();
        return ready;
    }

    private Ready nextReady() {
        List<Entry> entries = raftLog.unstable.nextEntries();
        List<Entry> committed = raftLog.nextCommitted(!async);
        Snapshot snapshot = raftLog.unstable.nextSnapshot();
        SoftState softState = softStateChanged() ? new SoftState(raft.lead, raft.role().state()) : null;
        HardState hardState = hardStateChanged() ? hardState() : HardState.EMPTY;
        boolean mustSync = !entries.isEmpty() || mustStoreTermOrVote();
        List<ReadState> readStates = raft.out.takeReadStates();
        List<Message> messages = async ? asyncMessages(entries, hardState, snapshot, committed) : syncMessages(snapshot, committed);
        accept(softState, hardState, committed);
        return new Ready(softState, hardState, readStates, entries, snapshot == null ? Snapshot.EMPTY : snapshot, committed, messages,
                mustSync);
    }

    private void accept(@Nullable SoftState softState, HardState hardState, List<Entry> committed) {
        prevSoftState = softState == null ? prevSoftState : softState;
        prevHardState = hardState.isEmpty() ? prevHardState : hardState;
        raftLog.unstable.acceptInProgress();
        if (!committed.isEmpty()) {
            raftLog.acceptApplying(committed.getLast().index(), Entries.sizeBytes(committed), !async);
        }
    }

    /// Reports that the last Ready is handled: state stored, messages sent, entries applied.
    public void advance() {
        Invariant.check(!async, "Advance must not be called when using AsyncStorageWrites");
        observer.advance();
        reportHandled();
        observer.done();
    }

    private void reportHandled() {
        List<Message> toSelf = ownMessages;
        List<Entry> committed = committedEntries;
        boolean reportAppend = appended;
        ownMessages = List.of();
        committedEntries = List.of();
        appended = false;
        for (int i = 0; i < toSelf.size(); i++) {
            raft.step(toSelf.get(i));
        }
        if (reportAppend) {
            raft.storageAppended(nodeTermAtReady, lastEntryTerm, lastEntryIndex, appendedSnapshot);
        }
        raft.storageApplied(committed);
    }

    /// The messages to send after the Ready is stored, including the votes and acknowledgements for other nodes. Messages to the node
    /// itself are kept for [#advance].
    private List<Message> syncMessages(@Nullable Snapshot snapshot, List<Entry> committed) {
        Invariant.check(ownMessages.isEmpty() && !appended && committedEntries.isEmpty(),
                "two accepted Ready structs without call to Advance");
        appended = mustReportAppend(snapshot);
        nodeTermAtReady = raft.term;
        lastEntryIndex = raftLog.unstable.length() > 0 ? raftLog.lastIndex() : 0;
        lastEntryTerm = raftLog.unstable.length() > 0 ? raftLog.lastTerm() : 0;
        appendedSnapshot = snapshot;
        committedEntries = committed;
        return withHeldBack(raft.out.takeMessages(), raft.out.takeMessagesAfterAppend());
    }

    private List<Message> withHeldBack(List<Message> messages, List<Message> held) {
        List<Message> all = messages;
        List<Message> toSelf = List.of();
        for (int i = 0; i < held.size(); i++) {
            if (held.get(i).to() != raft.id) {
                all = with(all, held.get(i));
            } else if (held.size() == 1) {
                toSelf = held; // the common case: a leader's acknowledgement of its own append
            } else {
                toSelf = with(toSelf, held.get(i));
            }
        }
        ownMessages = toSelf;
        return all;
    }

    private static List<Message> with(List<Message> list, Message m) {
        List<Message> grown = list.isEmpty() ? new ArrayList<>(2) : list;
        grown.add(m);
        return grown;
    }

    /// Whether the core needs a report that everything so far is stable. It may need one even without new entries: an earlier report may
    /// have been ignored after a term change, and this one replaces it.
    private boolean mustReportAppend(@Nullable Snapshot snapshot) {
        return raftLog.unstable.length() > 0 || snapshot != null;
    }

    private List<Message> asyncMessages(List<Entry> entries, HardState hardState, @Nullable Snapshot snapshot, List<Entry> committed) {
        List<Message> messages = raft.out.takeMessages();
        if (!entries.isEmpty() || !hardState.isEmpty() || snapshot != null || raft.out.hasMessagesAfterAppend()) {
            messages = with(messages, storageAppend(entries, hardState, snapshot));
        }
        return committed.isEmpty() ? messages : with(messages, storageApply(committed));
    }

    private Message storageAppend(List<Entry> entries, HardState hardState, @Nullable Snapshot snapshot) {
        List<Message> responses = raft.out.takeMessagesAfterAppend();
        if (mustReportAppend(snapshot)) {
            responses = with(responses, storageAppendResp(snapshot));
        }
        return Message.builder(MessageType.MSG_STORAGE_APPEND).from(raft.id).to(LocalNodes.APPEND_THREAD).entries(entries)
                .term(hardState.term()).vote(hardState.vote()).commit(hardState.commit()).snapshot(snapshot).responses(responses).build();
    }

    private Message storageAppendResp(@Nullable Snapshot snapshot) {
        Message.MessageBuilder response = raft.messageTo(raft.id, MessageType.MSG_STORAGE_APPEND_RESP).from(LocalNodes.APPEND_THREAD)
                .snapshot(snapshot);
        if (raftLog.unstable.length() > 0) {
            response.index(raftLog.lastIndex()).logTerm(raftLog.lastTerm());
        }
        return response.build();
    }

    private Message storageApply(List<Entry> committed) {
        Message response = Message.builder(MessageType.MSG_STORAGE_APPLY_RESP).from(LocalNodes.APPLY_THREAD).to(raft.id).entries(committed)
                .build();
        return Message.builder(MessageType.MSG_STORAGE_APPLY).from(raft.id).to(LocalNodes.APPLY_THREAD).entries(committed)
                .responses(List.of(response)).build();
    }

    // inspection

    public BasicStatus basicStatus() {
        return raft.basicStatus();
    }

    public LogState logState() {
        return raftLog.state();
    }

    public Status status() {
        ProgressMap progress = raft.isLeader() ? raft.tracker.progress().copy() : ProgressMap.EMPTY;
        return new Status(raft.basicStatus(), raftLog.state(), raft.tracker.config(), progress);
    }

    /// A leader's estimate of the payload that counts against [Config#maxUncommittedEntriesSize]; 0 on other nodes. As in etcd, an entry
    /// counts until it is applied.
    public long uncommittedBytes() {
        return raft.uncommittedBytes();
    }

    /// Details for finding out why the node makes no progress.
    public Diagnostics diagnostics() {
        return raft.diagnostics();
    }

    /// Visits the progress of each member in ascending order of ids, without copying. Meaningful only on a leader. The visitor must neither
    /// modify nor keep a `Progress`.
    public void withProgress(ProgressMap.ProgressVisitor visitor) {
        raft.tracker.visit(visitor);
    }

    /// The entries `lo <= index < hi`, stable or not, limited in size but at least one; null if `lo` was compacted.
    public @Nullable List<Entry> entries(long lo, long hi, long sizeBytesMax) {
        return raftLog.slice(lo, hi, sizeBytesMax);
    }

    /// The term of an entry; [Storage#COMPACTED] or [Storage#UNAVAILABLE] if unknown.
    public long term(long index) {
        return raftLog.term(index);
    }
}
