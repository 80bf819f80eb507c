package dev.raftd.recording;

import dev.raftd.InvariantError;
import dev.raftd.raft.Config;
import dev.raftd.raft.NodeImage;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.Ready;
import dev.raftd.raft.TraceSink;
import dev.raftd.raftpb.Message;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Replays a recording: feeds the recorded inputs to a node running this build and compares each Ready with the recorded one.
///
/// The position is the sequence number of the last replayed event. Going back restores the nearest saved state and replays from there.
/// States are saved at each checkpoint and, within the current section, every few hundred events.
public final class Replay {
    private static final int EVENTS_BETWEEN_POSITIONS = 512;

    /// A replayed event.
    ///
    /// @param ready      the Ready that the replayed node returned
    /// @param difference the first difference between recording and replay, null if there is none
    public record ReplayStep(RecordedEvent event, @Nullable Ready ready, @Nullable String difference) {}

    /// A saved state to continue from.
    private record ReplayPosition(NodeImage image, ReplayStorage.StorageState storage, List<Message> applying, EventReader events,
            @Nullable ReplayStep step) {}

    private final Recording recording;
    private final Config config;
    private final ReplayStorage storage = new ReplayStorage();
    private final ReadyCodec codec = new ReadyCodec();
    private final ByteWriter bytes = new ByteWriter(1024);
    private final TreeMap<Long, ReplayPosition> savedPositions = new TreeMap<>();
    private ArrayDeque<Message> applying = new ArrayDeque<>();
    private TraceSink trace = TraceSink.NONE;
    private int section;
    private EventReader events;
    private RawNode node;
    private long seq;
    private @Nullable ReplayStep last;

    /// Starts before the first event.
    public Replay(Recording recording) throws RecordingException {
        this.recording = recording;
        config = recording.settings().config(storage, storage);
        events = new EventReader(recording, recording.sections().getFirst());
        node = openSection(0);
    }

    public Recording recording() {
        return recording;
    }

    /// The node after the last replayed event, for inspection only.
    public RawNode node() {
        return node;
    }

    /// The sequence number of the last replayed event; `firstSeq - 1` at the start.
    public long seq() {
        return seq;
    }

    /// The last replayed event; null at the start of a section.
    public @Nullable ReplayStep last() {
        return last;
    }

    public boolean isAtEnd() {
        return seq >= recording.lastSeq();
    }

    private RawNode resumed(NodeImage image) {
        RawNode resumed = RawNode.resumed(config, image);
        resumed.paceBacklogs(recording.settings().backlogStepBytes());
        resumed.trace(trace);
        return resumed;
    }

    private RawNode openSection(int index) throws RecordingException {
        Recording.Section s = recording.sections().get(index);
        NodeImage image = image(s);
        storage.startSection(s.bounds(), image.log().unstable().entries());
        RawNode opened = resumed(image);
        section = index;
        events = new EventReader(recording, s);
        applying = new ArrayDeque<>();
        savedPositions.clear();
        seq = s.previousSeq();
        last = null;
        return opened;
    }

    /// Passes the node's subsequent steps to a trace sink. [#node] may return a different object later.
    public void trace(TraceSink sink) {
        trace = new DetachedSink(sink, storage);
        node.trace(trace);
    }

    private NodeImage image(Recording.Section s) throws RecordingException {
        ByteReader in = new ByteReader(recording.bytes(), s.imageOffset(), s.imageEnd());
        try {
            NodeImage image = ImageCodec.read(in, config);
            if (!in.atEnd()) {
                throw in.invalid("unexpected data after a checkpoint");
            }
            return image;
        } catch (InvariantError | RuntimeException e) {
            throw in.invalid("invalid checkpoint: " + e.getMessage());
        }
    }

    /// Replays the next event; null after the last one.
    public @Nullable ReplayStep next() throws RecordingException {
        savePosition();
        RecordedEvent event = events.next();
        String difference = null;
        while (event == null) {
            if (section + 1 == recording.sections().size()) {
                return null;
            }
            difference = enterSection(section + 1);
            event = events.next();
        }
        return replayAndAdvance(event, difference);
    }

    private void savePosition() {
        if ((seq - recording.sections().get(section).previousSeq()) % EVENTS_BETWEEN_POSITIONS == 0 && !savedPositions.containsKey(seq)) {
            savedPositions.put(seq, new ReplayPosition(node.image(), storage.state(), List.copyOf(applying), events.copy(), last));
        }
    }

    private ReplayStep replayAndAdvance(RecordedEvent event, @Nullable String earlierDifference) {
        ReplayStep step = replay(event, earlierDifference);
        seq = event.seq();
        last = step;
        return step;
    }

    /// Continues with the next section. Unless events are missing, the replayed state must equal the section's checkpoint.
    private @Nullable String enterSection(int index) throws RecordingException {
        Recording.Section next = recording.sections().get(index);
        boolean isContiguous = next.previousSeq() == seq;
        bytes.clear();
        ImageCodec.write(node.image(), bytes);
        byte[] replayed = bytes.toBytes();
        node = openSection(index);
        byte[] recorded = Arrays.copyOfRange(recording.bytes(), next.imageOffset(), next.imageEnd());
        return !isContiguous || Arrays.equals(replayed, recorded)
                ? null
                : "the replayed state differs from the checkpoint before this event";
    }

    private ReplayStep replay(RecordedEvent event, @Nullable String earlierDifference) {
        storage.begin(event.results());
        Ready ready = null;
        String difference = earlierDifference;
        try {
            ready = feed(event.input());
            difference = difference != null ? difference : difference(event, ready);
        } catch (InvariantError | RuntimeException e) {
            difference = difference != null ? difference : "the replayed member failed: " + e.getMessage();
        } finally {
            storage.end();
        }
        if (ready != null) {
            storage.readyReturned(ready);
            FlightRecorder.trackApplyResponses(ready.messages(), applying);
        }
        return new ReplayStep(event, ready, difference);
    }

    private @Nullable String difference(RecordedEvent event, @Nullable Ready ready) {
        if (ready == null) {
            return null;
        }
        if (event.ready() == null) {
            return "the recorded member did not finish this Ready";
        }
        bytes.clear();
        codec.write(ready, bytes);
        if (Arrays.equals(bytes.array(), 0, bytes.size(), event.ready(), 0, event.ready().length)) {
            return null;
        }
        return ReadyDifference.first(event.ready(), bytes.toBytes());
    }

    private @Nullable Ready feed(RecordedInput input) {
        switch (input) {
            case RecordedInput.Tick t -> node.tick();
            case RecordedInput.MessageInput s -> node.step(s.message());
            case RecordedInput.ApplyResponse a -> stepApplyResponse();
            case RecordedInput.LocalRequest o -> node.replayRequest(o.message());
            case RecordedInput.Propose p -> node.propose(p.entries());
            case RecordedInput.ApplyConfChange a -> node.applyConfChange(a.change());
            case RecordedInput.SetTimeout s -> node.setRandomizedElectionTimeout(s.ticks());
            case RecordedInput.Advance a -> node.advance();
            case RecordedInput.TakeReady r -> {
                return node.ready();
            }
        }
        return null;
    }

    private void stepApplyResponse() {
        Message response = applying.poll();
        if (response == null) {
            throw new ReplayStorage.UnexpectedCall(
                    "the recording contains an apply response, but the replayed member is not applying any entries");
        }
        node.step(response);
    }

    /// Goes to the state just after an event; `firstSeq - 1` goes to the start. If the event was lost, goes to the last one before it.
    ///
    /// @throws IllegalArgumentException if the target is outside the recording
    public void goTo(long target) throws RecordingException {
        if (target < recording.firstSeq() - 1 || target > recording.lastSeq()) {
            throw new IllegalArgumentException(
                    "event " + target + " is not in the recording, which has events " + recording.firstSeq() + " to "
                            + recording.lastSeq());
        }
        int index = sectionOf(target);
        if (index != section) {
            node = openSection(index);
        } else if (target < seq) {
            rewindTo(target);
        }
        while (seq < target && !isAtSectionEnd()) {
            next();
        }
    }

    private boolean isAtSectionEnd() {
        Recording.Section s = recording.sections().get(section);
        return seq >= s.previousSeq() + s.count();
    }

    private int sectionOf(long target) {
        int position = 0;
        while (position + 1 < recording.sections().size() && recording.sections().get(position + 1).previousSeq() < target) {
            position++;
        }
        return position;
    }

    private void rewindTo(long target) throws RecordingException {
        var nearest = savedPositions.floorEntry(target);
        if (nearest == null) {
            node = openSection(section);
            return;
        }
        ReplayPosition state = nearest.getValue();
        storage.restore(state.storage);
        node = resumed(state.image);
        applying = new ArrayDeque<>(state.applying);
        seq = nearest.getKey();
        last = state.step;
        events = state.events.copy();
    }
}
