package dev.raftd.recording;

import dev.raftd.raft.Config;
import dev.raftd.raft.ElectionTimeouts;
import dev.raftd.raft.ReadOnlyOption;
import dev.raftd.raft.Storage;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/// The frames and the header of a recording; the package documentation describes the format.
public final class RecordingFormat {
    static final byte[] MAGIC = "RAFTREC1".getBytes(StandardCharsets.US_ASCII);
    /// Format version; increment it when the encoding of the header, checkpoints or events changes.
    static final int VERSION = 2;
    /// Stored recordings of this version lack the step for backlogs.
    private static final int UNPACED_VERSION = 1;
    static final int FRAME_HEADER_BYTES = 9;
    static final int HEADER = 'H';
    static final int CHECKPOINT = 'C';
    static final int EVENTS = 'E';
    static final int END = 'Z';

    private RecordingFormat() {}

    /// Encodes a frame. A file consists of its magic number and frames.
    static byte[] frame(int type, byte[] body) {
        ByteWriter out = new ByteWriter(FRAME_HEADER_BYTES + body.length);
        out.fixed32(body.length);
        out.fixed32(checksum(type, body, 0, body.length));
        out.put(type);
        out.raw(body);
        return out.array();
    }

    /// Encodes a piece as a frame.
    public static byte[] frame(RecordingSink.Piece piece) {
        return frame(piece.isCheckpoint() ? CHECKPOINT : EVENTS, piece.body());
    }

    static int checksum(int type, byte[] bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(type);
        crc.update(bytes, from, length);
        return (int) crc.getValue();
    }

    /// The start of a file: magic number and header.
    static byte[] preamble(RecorderConfig.Origin origin, Config config, long backlogStepBytes) {
        ByteWriter out = new ByteWriter(256);
        out.number(VERSION);
        out.number(origin.node());
        out.text(origin.cluster());
        out.text(origin.build());
        write(config, out);
        out.number(backlogStepBytes);
        byte[] frame = frame(HEADER, out.toBytes());
        ByteWriter all = new ByteWriter(MAGIC.length + frame.length);
        all.raw(MAGIC);
        all.raw(frame);
        return all.array();
    }

    /// The end frame of a completely saved file.
    public static byte[] trailer(long events) {
        ByteWriter out = new ByteWriter(10);
        out.number(events);
        return frame(END, out.toBytes());
    }

    private static void write(Config c, ByteWriter out) {
        out.number(c.id());
        out.number(c.electionTick());
        out.number(c.heartbeatTick());
        out.flag(c.asyncStorageWrites());
        out.number(c.maxSizePerMsg());
        out.number(c.maxCommittedSizePerReady());
        out.number(c.maxUncommittedEntriesSize());
        out.number(c.maxInflightMsgs());
        out.number(c.maxInflightBytes());
        out.flag(c.checkQuorum());
        out.flag(c.preVote());
        out.put(c.readOnlyOption().ordinal());
        out.flag(c.disableProposalForwarding());
        out.flag(c.disableConfChangeValidation());
        out.flag(c.stepDownOnRemoval());
    }

    /// The recorded member, and the configuration of its node.
    record Header(RecorderConfig.Origin origin, RecordedConfig settings) {}

    /// The serializable part of a [Config].
    record RecordedConfig(long id, int electionTick, int heartbeatTick, boolean async, RecordedSizes sizes, RecordedElections elections,
            ReadOnlyOption reads, RecordedProposals proposals, long backlogStepBytes) {
        Config config(Storage storage, ElectionTimeouts timeouts) {
            return Config.builder(id, storage, timeouts).electionTick(electionTick).heartbeatTick(heartbeatTick)
                    .asyncStorageWrites(async).maxSizePerMsg(sizes.message).maxCommittedSizePerReady(sizes.committed)
                    .maxUncommittedEntriesSize(sizes.uncommitted).maxInflightMsgs(sizes.inflights).maxInflightBytes(sizes.inflightBytes)
                    .checkQuorum(elections.checkQuorum).preVote(elections.preVote).readOnlyOption(reads)
                    .disableProposalForwarding(proposals.disableForwarding).disableConfChangeValidation(proposals.disableValidation)
                    .stepDownOnRemoval(proposals.stepDownOnRemoval).build();
        }
    }

    record RecordedSizes(long message, long committed, long uncommitted, int inflights, long inflightBytes) {}

    record RecordedElections(boolean checkQuorum, boolean preVote) {}

    /// How proposals and configuration changes are handled.
    record RecordedProposals(boolean disableForwarding, boolean disableValidation, boolean stepDownOnRemoval) {}

    static Header header(ByteReader in) throws RecordingException {
        long version = in.number();
        if (version != VERSION && version != UNPACED_VERSION) {
            throw in.invalid("unsupported recording version " + version + "; this program supports versions up to " + VERSION);
        }
        RecorderConfig.Origin origin = new RecorderConfig.Origin(in.number(), in.text(), in.text());
        RecordedConfig settings = new RecordedConfig(in.number(), in.intNumber(), in.intNumber(), in.flag(),
                new RecordedSizes(in.number(), in.number(), in.number(), in.intNumber(), in.number()),
                new RecordedElections(in.flag(), in.flag()), in.constant(ReadOnlyOption.values()),
                new RecordedProposals(in.flag(), in.flag(), in.flag()), version == UNPACED_VERSION ? 0 : in.number());
        if (settings.backlogStepBytes < 0) {
            throw in.invalid("invalid configuration: the step for backlogs is " + settings.backlogStepBytes);
        }
        try {
            settings.config(new ReplayStorage(), ticks -> ticks);
        } catch (IllegalArgumentException e) {
            throw in.invalid("invalid configuration: " + e.getMessage());
        }
        return new Header(origin, settings);
    }
}
