package dev.raftd.recording;

import dev.raftd.raft.Storage;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.recording.RecordedEvent.RecordedResults;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the events of a [Recording.Section] in order.
final class EventReader {
    private final byte[] bytes;
    private final Recording.Section section;
    private int range = -1;
    private ByteReader in;
    private long seq;
    private long timeMicros;
    private @Nullable ByteReader pending;
    private @Nullable RecordKind pendingKind;

    EventReader(Recording recording, Recording.Section section) throws RecordingException {
        this.bytes = recording.bytes();
        this.section = section;
        in = new ByteReader(bytes, 0, 0);
        seq = section.previousSeq();
        timeMicros = section.timeMillis() * 1000;
        nextRecord();
    }

    private EventReader(EventReader other) {
        bytes = other.bytes;
        section = other.section;
        range = other.range;
        in = other.in.copy();
        seq = other.seq;
        timeMicros = other.timeMicros;
        pending = other.pending == null ? null : other.pending.copy();
        pendingKind = other.pendingKind;
    }

    /// A copy at the same position.
    EventReader copy() {
        return new EventReader(this);
    }

    private void nextRecord() throws RecordingException {
        while (in.atEnd()) {
            if (++range >= section.events().size()) {
                pending = null;
                return;
            }
            Recording.ByteRange r = section.events().get(range);
            in = new ByteReader(bytes, r.from(), r.to());
        }
        pending = in.slice(in.fixed32());
        pendingKind = RecordKind.of(pending.readByte());
    }

    /// The next event, null after the last one.
    @Nullable
    RecordedEvent next() throws RecordingException {
        ByteReader record = pending;
        RecordKind kind = pendingKind;
        if (record == null || kind == null) {
            return null;
        }
        if (!kind.isInput()) {
            throw record.invalid("a storage result precedes the first event");
        }
        timeMicros += record.number();
        seq++;
        RecordedInput input = input(kind, record);
        nextRecord();
        return readResults(input);
    }

    private RecordedEvent readResults(RecordedInput input) throws RecordingException {
        List<Integer> timeouts = List.of();
        List<RecordedResults.StorageCall> storageCalls = List.of();
        byte[] ready = null;
        while (pending != null && pendingKind != null && !pendingKind.isInput()) {
            switch (pendingKind) {
                case TIMEOUT_DRAWN -> timeouts = append(timeouts, pending.intNumber());
                case READY -> ready = pending.raw(pending.remaining());
                default -> storageCalls = append(storageCalls, storageCall(pendingKind, pending));
            }
            nextRecord();
        }
        RecordedResults results = timeouts.isEmpty() && storageCalls.isEmpty()
                ? RecordedResults.NONE
                : new RecordedResults(timeouts, storageCalls);
        return new RecordedEvent(seq, timeMicros, input, results, ready);
    }

    private static <T> List<T> append(List<T> list, T element) {
        List<T> grown = list.isEmpty() ? new ArrayList<>(2) : list;
        grown.add(element);
        return grown;
    }

    private static RecordedInput input(RecordKind kind, ByteReader in) throws RecordingException {
        return switch (kind) {
            case TICK -> new RecordedInput.Tick();
            case STEP -> new RecordedInput.MessageInput(in.message());
            case APPLIED -> new RecordedInput.ApplyResponse();
            case LOCAL_REQUEST -> new RecordedInput.LocalRequest(in.message());
            case PROPOSE -> new RecordedInput.Propose(in.list(in::entry));
            case APPLY_CONF_CHANGE -> new RecordedInput.ApplyConfChange(change(in));
            case SET_TIMEOUT -> new RecordedInput.SetTimeout(in.intNumber());
            case TAKE_READY -> new RecordedInput.TakeReady();
            case ADVANCE -> new RecordedInput.Advance();
            case TIMEOUT_DRAWN, FIRST_INDEX, LAST_INDEX, SNAPSHOT, TERM, ENTRIES, ENTRY_COUNT, READY ->
                throw in.invalid("the record is not an input");
        };
    }

    private static ConfChangeV2 change(ByteReader in) throws RecordingException {
        try {
            return Codec.decodeConfChangeV2(in.bytes());
        } catch (CodecException e) {
            throw in.invalid(e.getMessage());
        }
    }

    private static RecordedResults.StorageCall storageCall(RecordKind kind, ByteReader in) throws RecordingException {
        int call = in.intNumber();
        return new RecordedResults.StorageCall(call, switch (kind) {
            case FIRST_INDEX -> new RecordedResults.FirstIndex(in.number());
            case LAST_INDEX -> new RecordedResults.LastIndex(in.number());
            case SNAPSHOT -> new RecordedResults.SnapshotResult(ImageCodec.snapshot(in));
            case TERM -> new RecordedResults.Term(in.number() + Storage.UNAVAILABLE);
            case ENTRIES -> new RecordedResults.EntryList(in.list(in::entry));
            case ENTRY_COUNT -> new RecordedResults.EntryCount(in.intNumber());
            case TICK, STEP, APPLIED, LOCAL_REQUEST, PROPOSE, APPLY_CONF_CHANGE, SET_TIMEOUT, TAKE_READY, ADVANCE, TIMEOUT_DRAWN, READY ->
                throw in.invalid("the record is not a storage result");
        });
    }
}
