package dev.raftd.recording;

import dev.raftd.raft.Config;
import dev.raftd.raft.ElectionTimeouts;
import dev.raftd.raft.InputObserver;
import dev.raftd.raft.NodeImage;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.Ready;
import dev.raftd.raft.Storage;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Records a node's inputs, storage results, election timeouts and Readys. Keeps the most recent events in a ring
/// buffer, and sends all events to a sink.
///
/// The recorder wraps the storage and the election timeouts of the node's [Config], and [#attach] makes it the node's observer.
///
/// Confined to the node's thread, except for [#lostEvents].
public final class FlightRecorder implements InputObserver {
    /// The recorder flushes to the sink once this many bytes are buffered, and on every tick.
    private static final int FLUSH_THRESHOLD_BYTES = 64 << 10;
    /// Maximum number of pending apply responses that are tracked; other responses are recorded in full.
    static final int APPLYING_MAX = 16;
    private static final RecordingSink DISCARD = piece -> true;

    private final RecorderConfig config;
    private final RecordingSink sink;
    private final int chunkBytes;
    private final int chunkEvents;
    private final ArrayDeque<CheckpointChunk> chunks = new ArrayDeque<>();
    private final ArrayDeque<Message> applying = new ArrayDeque<>();
    private final ReadyCodec readyCodec = new ReadyCodec();
    private final ObservedStorage storage = new ObservedStorage(this);
    private @Nullable RawNode node;
    private byte @Nullable [] preamble;
    private @Nullable CheckpointChunk chunk;
    private @Nullable ByteWriter spareBuffer;
    private long seq;
    private long lastNanos;
    private int openRecord;
    private boolean inEvent;
    private boolean flushDue;
    private boolean sinkBehind;
    private volatile long lostEvents;

    public FlightRecorder(RecorderConfig config, @Nullable RecordingSink sink) {
        this.config = config;
        this.sink = sink == null ? DISCARD : sink;
        chunkBytes = (int) Math.min(Integer.MAX_VALUE / 4, config.memoryBytes() / RecorderConfig.CHUNKS);
        chunkEvents = config.eventsMax() / RecorderConfig.CHUNKS;
    }

    /// Wraps the node's storage.
    public Storage storage(Storage real) {
        storage.observe(real);
        return storage;
    }

    /// Wraps the node's election timeouts.
    public ElectionTimeouts electionTimeouts(ElectionTimeouts real) {
        return electionTick -> {
            int ticks = real.next(electionTick);
            if (isRecording()) {
                int at = begin(RecordKind.TIMEOUT_DRAWN);
                out().number(ticks);
                end(at);
            }
            return ticks;
        };
    }

    /// Starts recording the node.
    public void attach(RawNode recorded, Config nodeConfig) {
        node = recorded;
        preamble = RecordingFormat.preamble(config.origin(), nodeConfig, recorded.backlogStepBytes());
        recorded.observe(this);
        startChunk();
    }

    /// Number of events missing from the recording because they were too large or the sink was too slow. Thread-safe.
    public long lostEvents() {
        return lostEvents + sink.lostEvents();
    }

    /// Flushes the events that led up to the node's failure.
    public void crashed() {
        flush();
        sink.crashed();
    }

    /// The start of a recording file.
    byte[] preamble() {
        if (preamble == null) {
            throw new IllegalStateException("attach must be called before the recording is read");
        }
        return preamble;
    }

    /// Returns an immutable snapshot of the ring, ready to be written to a file. Checksums are computed on demand.
    public SavedRing save() {
        List<SavedRing.SavedChunk> parts = new ArrayList<>();
        long events = 0;
        for (CheckpointChunk c : chunks) {
            parts.add(c.save(c == chunk));
            events += c.events;
        }
        return new SavedRing(preamble(), parts, events);
    }

    // inputs

    @Override
    public void tick() {
        if (chunk == null) {
            startChunk();
        }
        beginInput(RecordKind.TICK, 0);
        endInput();
        flushDue = true;
    }

    @Override
    public void step(Message m) {
        startChunkIfFull();
        if (m == applying.peek()) {
            beginInput(RecordKind.APPLIED, 0);
            applying.poll();
        } else if (beginInput(RecordKind.STEP, sizeBytes(m))) {
            out().message(m);
        }
        endInput();
    }

    @Override
    public void request(Message m) {
        if (beginInput(RecordKind.LOCAL_REQUEST, sizeBytes(m))) {
            out().message(m);
        }
        endInput();
    }

    @Override
    public void propose(List<Entry> proposals) {
        if (beginInput(RecordKind.PROPOSE, sizeBytes(proposals))) {
            ImageCodec.entries(proposals, out());
        }
        endInput();
    }

    @Override
    public void applyConfChange(ConfChangeV2 change) {
        if (beginInput(RecordKind.APPLY_CONF_CHANGE, change.context().length)) {
            out().bytes(Codec.encode(change));
        }
        endInput();
    }

    @Override
    public void setRandomizedElectionTimeout(int ticks) {
        if (beginInput(RecordKind.SET_TIMEOUT, 0)) {
            out().number(ticks);
        }
        endInput();
    }

    @Override
    public void takeReady() {
        beginInput(RecordKind.TAKE_READY, 0);
        endInput();
    }

    @Override
    public void advance() {
        beginInput(RecordKind.ADVANCE, 0);
        endInput();
    }

    @Override
    public void ready(Ready ready) {
        storage.readyReturned(ready);
        if (isRecording()) {
            int at = begin(RecordKind.READY);
            readyCodec.write(ready, out());
            end(at);
            trackApplyResponses(ready.messages(), applying);
        }
    }

    /// Adds to `applying` the responses that will be stepped when the committed entries are applied.
    static void trackApplyResponses(List<Message> messages, ArrayDeque<Message> applying) {
        for (int i = 0; i < messages.size(); i++) {
            Message m = messages.get(i);
            if (m.type() == MessageType.MSG_STORAGE_APPLY) {
                applying.addAll(m.responses());
            }
        }
        while (applying.size() > APPLYING_MAX) {
            applying.removeFirst();
        }
    }

    @Override
    public void done() {
        inEvent = false;
        CheckpointChunk c = chunk;
        if (c != null && (flushDue || c.out.size() - c.flushedBytes >= FLUSH_THRESHOLD_BYTES)) {
            flushDue = false;
            flush();
        }
    }

    private static long sizeBytes(Message m) {
        return sizeBytes(m.entries()) + m.context().length + (m.snapshot() == null ? 0 : m.snapshot().data().length);
    }

    private static long sizeBytes(List<Entry> entries) {
        long sum = 0;
        for (int i = 0; i < entries.size(); i++) {
            sum += entries.get(i).data().length;
        }
        return sum;
    }

    // records

    /// Starts the next event. Returns false if it is not recorded.
    private boolean beginInput(RecordKind kind, long payloadBytes) {
        startChunkIfFull();
        seq++;
        if (chunk != null && payloadBytes > config.memoryBytes() / 4) {
            sealChunk();
        }
        if (chunk == null) {
            countLost(1);
            return false;
        }
        chunk.events++;
        inEvent = true;
        storage.begin();
        openRecord = begin(kind);
        out().number(kind.isExternal() ? microsSinceLast() : 0);
        return true;
    }

    /// Called only for external inputs, because reading the clock costs as much as recording a small event.
    private long microsSinceLast() {
        long micros = Math.max(0, (config.nanoTime().getAsLong() - lastNanos) / 1000);
        lastNanos += micros * 1000;
        return micros;
    }

    private void startChunkIfFull() {
        if (chunk != null && chunk.isFull(chunkBytes, chunkEvents)) {
            startChunk();
        }
    }

    private void endInput() {
        if (chunk != null) {
            end(openRecord);
        }
    }

    /// Whether the current event is being recorded. If so, its storage results and election timeouts must be recorded too.
    boolean isRecording() {
        return inEvent && chunk != null;
    }

    ByteWriter out() {
        return Objects.requireNonNull(chunk).out;
    }

    /// Starts a record within the current event.
    int begin(RecordKind kind) {
        int at = out().reserve32();
        out().put(kind.ordinal());
        return at;
    }

    void end(int at) {
        out().fixed32(at, out().size() - at - Integer.BYTES);
    }

    // chunks

    /// Seals the current chunk and starts the next one with a checkpoint of the node, unless the checkpoint would fill the ring.
    private void startChunk() {
        sealChunk();
        NodeImage image = Objects.requireNonNull(node).image();
        if (ImageCodec.payloadBytes(image) > config.memoryBytes() / 4) {
            return;
        }
        makeRoom();
        lastNanos = config.nanoTime().getAsLong();
        ByteWriter out = spareBuffer == null ? new ByteWriter(chunkBytes) : spareBuffer;
        spareBuffer = null;
        out.clear();
        out.number(seq);
        out.number(config.clock().millis());
        storage.startSection(image.log().unstable().entries());
        storage.write(out);
        ImageCodec.write(image, out);
        chunk = new CheckpointChunk(out, out.size());
        chunks.addLast(chunk);
        applying.clear();
        sinkBehind = !sink.offer(new RecordingSink.Piece(preamble(), out.toBytes(), 0));
        chunk.flushedBytes = out.size();
    }

    /// Seals the current chunk without starting another.
    private void sealChunk() {
        flush();
        chunk = null;
    }

    private void makeRoom() {
        long bytes = chunkBytes;
        long events = chunkEvents;
        for (CheckpointChunk c : chunks) {
            bytes += c.out.capacity();
            events += c.events;
        }
        while (!chunks.isEmpty() && (bytes > config.memoryBytes() || events > config.eventsMax())) {
            CheckpointChunk oldest = chunks.removeFirst();
            bytes -= oldest.out.capacity();
            events -= oldest.events;
            if (!oldest.shared && oldest.out.capacity() <= 2 * chunkBytes) {
                spareBuffer = oldest.out;
            }
        }
    }

    private void flush() {
        CheckpointChunk c = chunk;
        if (c == null || c.out.size() == c.flushedBytes || sink == DISCARD) {
            return;
        }
        int events = c.events - c.flushedEvents;
        if (sinkBehind || !sink.offer(new RecordingSink.Piece(null, c.out.copy(c.flushedBytes, c.out.size()), events))) {
            sinkBehind = true;
            countLost(events);
        }
        c.flushedBytes = c.out.size();
        c.flushedEvents = c.events;
    }

    private void countLost(int events) {
        lostEvents = lostEvents + events;
    }
}
