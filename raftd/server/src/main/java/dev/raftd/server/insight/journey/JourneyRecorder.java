package dev.raftd.server.insight.journey;

import dev.raftd.api.Bytes;
import dev.raftd.api.JourneyPart.JourneyExchange;
import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.StateType;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.store.kv.CommandCodec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Records when entries pass each stage of replication. Confined to the raft loop, except for [#now] and [#reported].
///
///     chunk = index / 1024 % number of chunks,  slot in that chunk = index % 1024
///
/// If recording is disabled, all methods do nothing and no clock is read.
public final class JourneyRecorder {
    /// A batch of entries that the log writer made durable.
    ///
    /// @param entries  the entries of each MsgStorageAppend
    /// @param ackTo    the member that received the acknowledgement, 0 for none
    /// @param ackIndex acknowledged index
    /// @param ackNanos time of the acknowledgement
    public record DurableBatch(List<List<Entry>> entries, long begunNanos, long syncedNanos, long ackTo, long ackIndex, long ackNanos) {}

    /// Maximum number of neighbouring messages, before and after an entry, used to estimate clock offsets.
    private static final int NEIGHBOURS = 16;
    /// Maximum distance between the entry and these messages, in log indexes.
    private static final int NEIGHBOUR_INDEXES_MAX = 4_096;
    /// Maximum distance in time, because clocks drift.
    private static final long NEIGHBOUR_NANOS_MAX = 10_000_000_000L;

    private final long self;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private final @Nullable StageTimes[] chunks;
    private final PeerColumns columns = new PeerColumns();
    private final WatchReports reports = new WatchReports();
    private final ReceivedAppends appends = new ReceivedAppends();
    /// The last index that was appended and recorded, 0 for none.
    private long newest;
    private long committed;
    /// The last accessed chunk and its number, which is the index divided by the chunk size.
    private @Nullable StageTimes cachedChunk;
    private long cachedChunkNumber = -1;

    /// @param entries   minimum number of recent entries to keep, 0 to disable recording
    /// @param committed the initial commit index
    public JourneyRecorder(long self, int entries, long committed, LongSupplier nanoTime) {
        this.self = self;
        this.committed = committed;
        this.nanoTime = nanoTime;
        // one additional chunk, because the newest one is only partially filled
        chunks = new StageTimes[entries == 0 ? 0 : (entries + StageTimes.MASK) / StageTimes.SLOTS + 1];
        startNanos = chunks.length == 0 ? 0 : nanoTime.getAsLong();
    }

    public boolean isEnabled() {
        return chunks.length > 0;
    }

    /// The minimum number of recent entries that are kept.
    public long capacity() {
        return Math.max(0, chunks.length - 1) * (long) StageTimes.SLOTS;
    }

    /// Nanoseconds since recording started, at least 1; 0 if recording is disabled. May be called on any thread.
    public long now() {
        return isEnabled() ? nanoTime.getAsLong() - startNanos + 1 : 0;
    }

    /// Called when this member's watches have reported the changes of these entries to their clients. Any thread.
    public void reported(long afterIndex, long upToIndex) {
        if (isEnabled()) {
            reports.add(afterIndex, upToIndex, now());
        }
    }

    /// When this member's watches reported an entry's changes, 0 if they have not.
    public long reportedNanos(long index) {
        return reports.of(index);
    }

    // events

    /// Called when the leader has appended a client request to its log.
    ///
    /// @param receivedNanos 0 if the request did not arrive over HTTP
    public void proposed(long index, long term, long receivedNanos, long proposedNanos) {
        if (isEnabled()) {
            StageTimes chunk = assign(index, term);
            int slot = slot(index);
            chunk.stages[StageTimes.RECEIVED][slot] = receivedNanos;
            chunk.stages[StageTimes.PROPOSED][slot] = proposedNanos;
        }
    }

    /// Called when a request that was forwarded to the leader has been assigned this entry.
    public void forwarded(long index, long term, long receivedNanos, long proposedNanos, long forwardedNanos) {
        StageTimes chunk = of(index);
        if (chunk != null && chunk.has(index, term)) {
            int slot = slot(index);
            chunk.stages[StageTimes.RECEIVED][slot] = receivedNanos;
            chunk.stages[StageTimes.PROPOSED][slot] = proposedNanos;
            chunk.stages[StageTimes.FORWARDED][slot] = forwardedNanos;
        }
    }

    /// Called when the client request has been answered.
    public void answered(long index) {
        if (isEnabled()) {
            stamp(StageTimes.ANSWERED, index, index, now());
        }
    }

    /// Called when the node has processed a message from another member.
    ///
    /// @param receivedNanos when it arrived
    /// @param status        the node's state after the message
    public void stepped(Message m, StepResult result, long receivedNanos, BasicStatus status) {
        if (!isEnabled()) {
            return;
        }
        boolean isLeader = status.state() == StateType.LEADER;
        if (m.type() == MessageType.MSG_APP && m.term() == status.term() && !m.entries().isEmpty()) {
            appends.add(m.entries().getFirst().index(), m.entries().getLast().index(), m.from(), receivedNanos);
        } else if (m.type() == MessageType.MSG_PROP && result instanceof StepResult.Appended a) {
            proposalReceived(a.index(), a.term(), m, receivedNanos);
        } else if (m.type() == MessageType.MSG_APP_RESP && isLeader && !m.reject()) {
            acknowledged(m.from(), m.index(), receivedNanos);
        } else if (m.type() == MessageType.MSG_SNAP) {
            // entries recorded up to the snapshot's index may never have been committed
            committed = status.commit();
        }
        committedTo(status.commit(), isLeader ? m.from() : 0);
    }

    /// Called when a write to the local disk has completed. This may complete the quorum.
    public void diskStepped(BasicStatus status) {
        committedTo(status.commit(), status.state() == StateType.LEADER ? self : 0);
    }

    private void proposalReceived(long first, long term, Message m, long nanos) {
        for (long i = first; i < first + m.entries().size(); i++) {
            StageTimes chunk = assign(i, term);
            chunk.stages[StageTimes.PROPOSAL_RECEIVED][slot(i)] = nanos;
            chunk.from[slot(i)] = m.from();
        }
    }

    /// Only acknowledgements of entries that were sent or committed under this leadership are relevant.
    private void acknowledged(long peer, long index, long nanos) {
        int column = columns.allocate(peer);
        if (column == PeerColumns.NONE || index <= columns.ackedTo[column]) {
            return;
        }
        long sentFrom = columns.sentFrom[column];
        long first = Math.max(columns.ackedTo[column], sentFrom == 0 ? committed : Math.min(committed, sentFrom - 1)) + 1;
        columns.ackedTo[column] = index;
        for (long i = Math.max(first, oldest()); i <= Math.min(index, newest); i++) {
            StageTimes chunk = of(i);
            if (chunk != null) {
                long[] lane = chunk.acked(column);
                lane[slot(i)] = lane[slot(i)] == 0 ? nanos : lane[slot(i)];
            }
        }
    }

    /// Called when the commit index may have advanced.
    ///
    /// @param committedBy the member whose acknowledgement completed the quorum, 0 if unknown
    public void committedTo(long index, long committedBy) {
        if (!isEnabled() || index <= committed) {
            return;
        }
        long now = now();
        for (long i = Math.max(committed + 1, oldest()); i <= Math.min(index, newest); i++) {
            StageTimes chunk = of(i);
            if (chunk != null) {
                chunk.stages[StageTimes.COMMITTED][slot(i)] = now;
                chunk.committedBy[slot(i)] = committedBy;
            }
        }
        committed = index;
    }

    /// Called when entries were appended to the unstable part of the log.
    public void appended(List<Entry> entries) {
        if (!isEnabled()) {
            return;
        }
        if (!entries.isEmpty()) {
            long now = now();
            for (int i = 0; i < entries.size(); i++) {
                appended(entries.get(i), now);
            }
            // if the log was truncated, this lowers `newest`
            newest = entries.getLast().index();
        }
        appends.clear();
    }

    private void appended(Entry e, long now) {
        StageTimes chunk = assign(e.index(), e.term());
        int slot = slot(e.index());
        chunk.kind[slot] = kind(e);
        chunk.key[slot] = e.type() == EntryType.NORMAL ? CommandCodec.keyHash(e.data()) : 0;
        chunk.stages[StageTimes.APPENDED][slot] = now;
        int append = appends.of(e.index());
        if (append >= 0) {
            chunk.from[slot] = appends.from(append);
            chunk.stages[StageTimes.APPEND_RECEIVED][slot] = appends.nanos(append);
        }
    }

    private static byte kind(Entry e) {
        return switch (e.type()) {
            case NORMAL -> e.data().length == 0 ? StageTimes.EMPTY : StageTimes.COMMAND;
            case CONF_CHANGE -> StageTimes.CONF_CHANGE;
            case CONF_CHANGE_V2 -> StageTimes.CONF_CHANGE_V2;
        };
    }

    /// Called when a message is being sent.
    public void sent(Message m) {
        if (!isEnabled() || m.type() != MessageType.MSG_APP || m.entries().isEmpty()) {
            return;
        }
        int column = columns.allocate(m.to());
        if (column == PeerColumns.NONE) {
            return;
        }
        long first = m.entries().getFirst().index();
        columns.sentFrom[column] = columns.sentFrom[column] == 0 ? first : Math.min(first, columns.sentFrom[column]);
        long now = now();
        for (long i = Math.max(first, oldest()); i <= Math.min(m.entries().getLast().index(), newest); i++) {
            StageTimes chunk = of(i);
            if (chunk != null) {
                long[] lane = chunk.sent(column);
                lane[slot(i)] = lane[slot(i)] == 0 ? now : lane[slot(i)];
            }
        }
    }

    /// Called when entries are durable.
    public void stored(DurableBatch stored) {
        for (List<Entry> entries : stored.entries()) {
            for (int n = 0; n < entries.size(); n++) {
                stored(entries.get(n), stored);
            }
        }
    }

    private void stored(Entry e, DurableBatch stored) {
        StageTimes chunk = of(e.index());
        if (chunk == null || !chunk.has(e.index(), e.term())) {
            return;
        }
        int slot = slot(e.index());
        chunk.stages[StageTimes.WRITE_BEGUN][slot] = stored.begunNanos();
        chunk.stages[StageTimes.SYNCED][slot] = stored.syncedNanos();
        if (chunk.from[slot] == stored.ackTo() && e.index() <= stored.ackIndex()) {
            chunk.stages[StageTimes.ACK_SENT][slot] = stored.ackNanos();
        }
    }

    /// Called when the store has applied entries.
    public void applied(List<Entry> entries) {
        if (isEnabled()) {
            stamp(StageTimes.APPLIED, entries.getFirst().index(), entries.getLast().index(), now());
        }
    }

    /// Called when an entry has changed keys.
    public void revised(long index, long revision) {
        StageTimes chunk = of(index);
        if (chunk != null) {
            chunk.revision[slot(index)] = revision;
        }
    }

    public void leaderChanged() {
        columns.leaderChanged();
    }

    /// Deletes the data of peers that are no longer members.
    public void retainMembers(Collection<Long> ids) {
        for (int c = columns.release(ids); c != PeerColumns.NONE; c = columns.release(ids)) {
            for (StageTimes chunk : chunks) {
                if (chunk != null) {
                    chunk.release(c);
                }
            }
        }
    }

    private void stamp(int lane, long from, long to, long nanos) {
        for (long i = Math.max(from, oldest()); i <= Math.min(to, newest); i++) {
            StageTimes chunk = of(i);
            if (chunk != null) {
                long[] stage = chunk.stages[lane];
                stage[slot(i)] = stage[slot(i)] == 0 ? nanos : stage[slot(i)];
            }
        }
    }

    // slots

    private static int slot(long index) {
        return (int) index & StageTimes.MASK;
    }

    /// The lowest index that has a slot.
    private long oldest() {
        return Math.max(1, newest - chunks.length * (long) StageTimes.SLOTS + 1);
    }

    /// Assigns the entry its slot, clearing the slot if another entry used it. Returns the slot's chunk.
    private StageTimes assign(long index, long term) {
        StageTimes chunk = at(index);
        if (chunk == null) {
            chunk = new StageTimes();
            chunks[chunkNumber(index)] = chunk;
            cachedChunk = chunk;
        }
        if (!chunk.has(index, term)) {
            chunk.assign(index, term);
        }
        newest = Math.max(newest, index);
        return chunk;
    }

    /// The chunk that contains the index; null if it is not recorded.
    private @Nullable StageTimes of(long index) {
        if (!isEnabled() || index < 1) {
            return null;
        }
        StageTimes chunk = at(index);
        return chunk != null && chunk.index[slot(index)] == index ? chunk : null;
    }

    private int chunkNumber(long index) {
        return (int) ((index >>> StageTimes.BITS) % chunks.length);
    }

    /// The chunk for an index. Usually the same as for the previous access, which saves a division.
    private @Nullable StageTimes at(long index) {
        if (index >>> StageTimes.BITS != cachedChunkNumber) {
            cachedChunkNumber = index >>> StageTimes.BITS;
            cachedChunk = chunks[chunkNumber(index)];
        }
        return cachedChunk;
    }

    // queries

    /// The last appended index, 0 for none.
    public long newest() {
        return newest;
    }

    /// The newest applied command, or else the newest appended one; 0 for none.
    public long lastCommand() {
        long appended = 0;
        for (long i = newest, first = oldest(); i >= first; i--) {
            StageTimes chunk = of(i);
            if (chunk != null && chunk.kind[slot(i)] == StageTimes.COMMAND) {
                if (chunk.stages[StageTimes.APPLIED][slot(i)] != 0) {
                    return i;
                }
                appended = Math.max(appended, i);
            }
        }
        return appended;
    }

    /// The newest write of a key, 0 for none.
    public long lastWriteOf(Bytes key) {
        return newestWith(chunk -> chunk.key, CommandCodec.keyHash(key));
    }

    /// The entry that has created a revision, 0 if it is not recorded.
    ///
    /// @param revision 1 or more
    public long writeOf(long revision) {
        return newestWith(chunk -> chunk.revision, revision);
    }

    private long newestWith(Function<StageTimes, long[]> lane, long value) {
        for (long i = newest, first = oldest(); i >= first; i--) {
            StageTimes chunk = of(i);
            if (chunk != null && lane.apply(chunk)[slot(i)] == value) {
                return i;
            }
        }
        return 0;
    }

    /// The entry's recorded data, null if there is none.
    public @Nullable EntryTimes entryTimes(long index) {
        StageTimes chunk = index <= newest ? of(index) : null;
        return chunk == null ? null : new EntryTimes(chunk, slot(index), columns);
    }

    /// Message round trips for the entry and its neighbours, oldest first.
    ///
    /// @param origin subtracted from each time
    public List<JourneyExchange> exchanges(long index, long origin) {
        List<JourneyExchange> all = new ArrayList<>();
        long appended = appendedAt(index);
        long from = index;
        for (int found = 0; found < NEIGHBOURS && index - from < NEIGHBOUR_INDEXES_MAX && isNear(appended, from - 1); from--) {
            found += isFirstOfMessage(from) ? 1 : 0;
        }
        int found = 0;
        for (long i = from; found < 2 * NEIGHBOURS && i - index < NEIGHBOUR_INDEXES_MAX && isNear(appended, i); i++) {
            EntryTimes times = entryTimes(i);
            if (times != null && (i == index || isFirstOfMessage(i))) {
                all.addAll(times.exchanges(origin));
                found++;
            }
        }
        return all;
    }

    private boolean isNear(long appended, long index) {
        long at = appendedAt(index);
        return at != 0 && Math.abs(at - appended) <= NEIGHBOUR_NANOS_MAX;
    }

    private long appendedAt(long index) {
        EntryTimes times = entryTimes(index);
        return times == null ? 0 : times.appendedNanos();
    }

    /// Entries that were appended together were also sent together.
    private boolean isFirstOfMessage(long index) {
        return appendedAt(index) != appendedAt(index - 1);
    }
}
