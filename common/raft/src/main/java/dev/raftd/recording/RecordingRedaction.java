package dev.raftd.recording;

import dev.raftd.raft.Config;

/// Copies a recording without the keys and values, which are the data of its normal entries. A replay of the copy takes the same steps and
/// finds the same differences.
///
/// Snapshot data is copied unchanged. In `raftd` recordings it is empty, because the store is in a separate file.
final class RecordingRedaction {
    private final Recording recording;
    private final Config config;
    private final ByteWriter out;

    private RecordingRedaction(Recording recording) {
        this.recording = recording;
        config = recording.settings().config(new ReplayStorage(), ticks -> ticks);
        out = new ByteWriter((int) recording.sizeBytes());
    }

    static byte[] copy(Recording recording) throws RecordingException {
        RecordingRedaction copy = new RecordingRedaction(recording);
        copy.out.raw(recording.bytes(), 0, recording.preambleBytes());
        for (Recording.Section section : recording.sections()) {
            copy.checkpoint(section);
            for (Recording.ByteRange frame : section.events()) {
                copy.events(frame);
            }
        }
        if (recording.isComplete()) {
            copy.out.raw(RecordingFormat.trailer(recording.eventCount()));
        }
        return copy.out.toBytes();
    }

    private void checkpoint(Recording.Section section) throws RecordingException {
        ByteWriter body = new RedactingWriter(section.imageEnd() - section.imageOffset() + 64);
        body.number(section.previousSeq());
        body.number(section.timeMillis());
        body.number(section.bounds().firstIndex());
        body.number(section.bounds().lastIndex());
        ImageCodec.write(ImageCodec.read(new ByteReader(recording.bytes(), section.imageOffset(), section.imageEnd()), config), body);
        out.raw(RecordingFormat.frame(RecordingFormat.CHECKPOINT, body.toBytes()));
    }

    private void events(Recording.ByteRange frame) throws RecordingException {
        ByteReader in = new ByteReader(recording.bytes(), frame.from(), frame.to());
        ByteWriter body = new RedactingWriter(in.remaining());
        while (!in.atEnd()) {
            ByteReader record = in.slice(in.fixed32());
            int lengthAt = body.reserve32();
            record(record, body);
            body.fixed32(lengthAt, body.size() - lengthAt - Integer.BYTES);
        }
        out.raw(RecordingFormat.frame(RecordingFormat.EVENTS, body.toBytes()));
    }

    private static void record(ByteReader in, ByteWriter body) throws RecordingException {
        int number = in.readByte();
        body.put(number);
        RecordKind kind = RecordKind.of(number);
        if (kind == null) {
            throw in.invalid("unknown record type; the recording may be from a newer version");
        }
        switch (kind) {
            case STEP, LOCAL_REQUEST -> {
                body.number(in.number());
                body.message(in.message());
            }
            case PROPOSE, ENTRIES -> {
                body.number(in.number());
                ImageCodec.entries(in.list(in::entry), body);
            }
            case READY -> ReadyRedaction.copy(in, body);
            case TICK, APPLIED, APPLY_CONF_CHANGE, SET_TIMEOUT, TAKE_READY, ADVANCE, TIMEOUT_DRAWN, FIRST_INDEX, LAST_INDEX, SNAPSHOT, TERM,
                    ENTRY_COUNT ->
                body.raw(in.raw(in.remaining()));
        }
    }
}
