package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.insight.inspect.Alarms;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.slf4j.LoggerFactory;

/// Sends random frames to the peer ports of a running cluster, while claiming to be one of its learners.
@TestInstance(Lifecycle.PER_CLASS)
class PeerFuzzTest {
    private static final int FRAMES = Boolean.getBoolean("full") ? 100_000 : 20_000;
    private static final int BATCH_FRAMES_MAX = 64;
    /// Maximum number of log lines per interval in which each cause is logged once.
    private static final int LOG_LINES_MAX = 200;

    private final Queue<ILoggingEvent> events = new ConcurrentLinkedQueue<>();
    private final long beginNanos = System.nanoTime();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            events.add(event);
        }
    };
    private RealMembers members;
    private long leader;
    private long handshakes;
    private long term;

    @BeforeAll
    void start() throws Exception {
        members = new RealMembers();
        leader = members.leader();
        term = members.status(leader).raft().term();
        appender.start();
        ((Logger) LoggerFactory.getLogger("dev.raftd")).addAppender(appender);
    }

    @AfterAll
    void stop() {
        ((Logger) LoggerFactory.getLogger("dev.raftd")).detachAppender(appender);
        members.close();
    }

    /// Checks that no member has failed, the leader and its term are unchanged, and all members serve requests.
    private void assertHealthy(String after) throws Exception {
        assertThat(members.leader()).as("leader after %s", after).isEqualTo(leader);
        for (long id : members.nodes.keySet()) {
            assertThat(members.status(id).raft().term()).as("term of %d after %s", id, after).isEqualTo(term);
            assertThat(members.status(id).raft().lead()).as("leader of %d after %s", id, after).isEqualTo(leader);
        }
        assertThat(members.failures).isEmpty();
        // invalid messages are expected to raise alarms, which are logged as errors without a stack trace
        assertThat(events).as("log after %s", after).noneMatch(e -> e.getThrowableProxy() != null
                || e.getLevel() == Level.ERROR && !e.getLoggerName().equals(Alarms.class.getName()));
        long spans = 1 + (System.nanoTime() - beginNanos) / PeerMetrics.LOG_INTERVAL_NANOS;
        assertThat((long) events.size()).as("log lines after %s", after).isLessThan(spans * LOG_LINES_MAX);
    }

    @Test
    @Tag("random")
    void randomFramesDoNotAffectTheCluster() throws Exception {
        long usedBefore = usedBytes();
        long follower = leader % 3 + 1;
        int sent = 0;
        long last = 0;
        for (long seed = 0; sent < FRAMES; seed++) {
            long to = seed % 2 == 0 ? leader : follower;
            if (seed % 500 == 0) {
                assertHealthy("seed " + seed);
                last = members.status(to).log().lastIndex();
            }
            sent += new RandomFrames(seed, to, last).send();
        }
        var counted = members.nodes.get(leader).replica().instruments().counters();
        assertThat(counted.invalidMessages.sum()).isGreaterThan(FRAMES / 100);
        assertThat(counted.termJumps.sum()).isGreaterThan(FRAMES / 100);
        assertThat(counted.unreadableProposals.sum()).isGreaterThan(FRAMES / 100);
        assertHealthy("all frames");
        assertThat(usedBytes() - usedBefore).isLessThan(256L << 20);
    }

    private static long usedBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    /// Random frames for one connection.
    private final class RandomFrames {
        private final SplittableRandom random;
        private final long seed;
        private final long to;
        private final long last;
        private final PeerUrls peers;

        RandomFrames(long seed, long to, long last) {
            random = new SplittableRandom(seed);
            this.seed = seed;
            this.to = to;
            this.last = last;
            peers = new PeerUrls(to, Map.of(1L, "a", 2L, "b", 3L, "c", RealMembers.LEARNER, "d"));
        }

        /// Sends frames until one of them must close the connection, or the batch is complete.
        ///
        /// @return the number of frames sent
        int send() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            int frames = 0;
            boolean valid = true;
            while (valid && frames < BATCH_FRAMES_MAX) {
                byte[] frame = frame();
                valid = isValid(frame);
                bytes.writeBytes(frame);
                frames++;
            }
            try (RawPeer raw = new RawPeer(members.nodes.get(to).port)) {
                raw.open(PeerPaths.STREAM, RawPeer.handshake(RealMembers.clusterId(), RealMembers.LEARNER, to, 1, ++handshakes));
                assertThat(raw.head()).as("seed %d", seed).startsWith("HTTP/1.1 100");
                raw.chunk(bytes.toByteArray()).end();
                assertThat(raw.rest()).as("seed %d", seed).startsWith(valid ? "HTTP/1.1 200" : "");
            }
            return frames;
        }

        private boolean isValid(byte[] frame) {
            FrameReader reader = new FrameReader(4 << 20);
            try {
                reader.feed(Unpooled.wrappedBuffer(frame), (array, offset, length) -> PeerMessageCheck
                        .stream(PeerMessageCheck.decode(array, offset, length), RealMembers.LEARNER, peers));
                return !reader.isMidFrame();
            } catch (BadFrameException e) {
                return false;
            }
        }

        private byte[] frame() {
            int kind = random.nextInt(100);
            byte[] frame = RawPeer.frame(message());
            if (kind < 94) {
                return frame;
            }
            if (kind < 95) {
                return Arrays.copyOf(frame, 1 + random.nextInt(frame.length));
            }
            if (kind < 96) {
                return flipped(frame);
            }
            byte[] payload = kind < 99 ? flipped(Arrays.copyOfRange(frame, 8, frame.length)) : bytes(1 + random.nextInt(200));
            byte[] again = RawPeer.frame(payload);
            return isHarmless(payload) ? again : flipped(again);
        }

        private byte[] flipped(byte[] valid) {
            byte[] bytes = valid.clone();
            for (int i = random.nextInt(3); i >= 0; i--) {
                bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            }
            return bytes;
        }

        private byte[] bytes(int length) {
            byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            return bytes;
        }

        private boolean isHarmless(byte[] payload) {
            try {
                return isHarmless(PeerMessageCheck.decode(payload, 0, payload.length));
            } catch (BadFrameException e) {
                return true;
            }
        }

        /// Whether a correct member ignores the message. A message with the current or a slightly higher term could come from a real leader
        /// or candidate, and a transfer request is legitimate.
        private boolean isHarmless(Message m) {
            boolean isPlausible = switch (m.type()) {
                case MSG_APP, MSG_HEARTBEAT, MSG_SNAP, MSG_TIMEOUT_NOW, MSG_VOTE -> m.term() >= term;
                case MSG_TRANSFER_LEADER -> true;
                default -> m.term() > term;
            };
            return !isPlausible || m.term() > term + (1L << 41);
        }

        private Message message() {
            for (Message m = anyMessage();; m = anyMessage()) {
                if (isHarmless(m)) {
                    return m;
                }
            }
        }

        private Message anyMessage() {
            MessageType[] types = {MessageType.MSG_APP, MessageType.MSG_APP_RESP, MessageType.MSG_HEARTBEAT, MessageType.MSG_HEARTBEAT_RESP,
                    MessageType.MSG_VOTE, MessageType.MSG_VOTE_RESP, MessageType.MSG_PRE_VOTE, MessageType.MSG_PRE_VOTE_RESP,
                    MessageType.MSG_PROP, MessageType.MSG_READ_INDEX, MessageType.MSG_READ_INDEX_RESP, MessageType.MSG_TIMEOUT_NOW,
                    MessageType.MSG_TRANSFER_LEADER};
            MessageType type = random.nextInt(200) == 0
                    ? MessageType.values()[random.nextInt(MessageType.values().length)]
                    : types[random.nextInt(types.length)];
            Message.MessageBuilder m = Message.builder(type).to(to).from(RealMembers.LEARNER).term(number(term)).logTerm(number(term))
                    .index(number(last)).commit(number(last)).rejectHint(number(last)).reject(random.nextBoolean()).vote(random.nextInt(5));
            if (random.nextInt(4) == 0) {
                m.context(bytes(random.nextInt(20)));
            }
            if (random.nextInt(300) == 0) {
                m.from(random.nextInt(6)).to(random.nextInt(6));
            }
            if (random.nextInt(300) == 0) {
                m.snapshot(new Snapshot(new byte[0], new SnapshotMetadata(ConfState.EMPTY, number(last), number(term))));
            }
            Message message = m.entries(entries(type)).build();
            return random.nextInt(10) == 0 ? message : m.entries(consecutive(message)).build();
        }

        private List<Entry> entries(MessageType type) {
            List<Entry> entries = new ArrayList<>();
            for (int i = random.nextInt(type == MessageType.MSG_READ_INDEX ? 2 : 4); i > 0; i--) {
                entries.add(new Entry(number(term), number(last), EntryType.values()[random.nextInt(20) == 0 ? random.nextInt(3) : 0],
                        bytes(random.nextInt(30))));
            }
            return entries;
        }

        /// The entries, with consecutive indexes that fit the message.
        private List<Entry> consecutive(Message m) {
            List<Entry> entries = new ArrayList<>();
            for (Entry e : m.entries()) {
                entries.add(new Entry(Math.min(m.logTerm(), m.term()), m.index() + 1 + entries.size(), e.type(), e.data()));
            }
            return entries;
        }

        /// A number close to the actual one, or occasionally an extreme one.
        private long number(long actual) {
            return switch (random.nextInt(64)) {
                case 0 -> (1L << 62) - 1;
                case 1 -> 1L << 61;
                case 2 -> Integer.MAX_VALUE;
                case 3 -> 1L << 42;
                case 4 -> random.nextLong(1L << 62);
                default -> Math.max(0, actual + random.nextInt(-4, 3));
            };
        }
    }

    @Test
    void randomSnapshotsAreRejected() throws Exception {
        long follower = leader % 3 + 1;
        for (int seed = 0; seed < 300; seed++) {
            try (RawPeer raw = new RawPeer(members.nodes.get(follower).port)) {
                SplittableRandom random = new SplittableRandom(seed);
                byte[] chunk = new byte[1 + random.nextInt(2_000)];
                random.nextBytes(chunk);
                long index = 1 + random.nextInt(100);
                Map<String, String> headers = RawPeer.handshake(RealMembers.clusterId(), RealMembers.LEARNER, follower, 1, ++handshakes);
                headers.put(PeerPaths.SNAPSHOT_NAME, index + "/1/" + chunk.length + "/00000000");
                headers.put(PeerPaths.OFFSET, "0");
                ConfState conf = new ConfState(List.of(1L + random.nextInt(9)), List.of(), List.of(), List.of(), false);
                Message m = Message.builder(MessageType.MSG_SNAP).from(RealMembers.LEARNER).to(follower).term(term + random.nextInt(3))
                        .snapshot(new Snapshot(new byte[0], new SnapshotMetadata(conf, index, 1))).build();
                raw.open(PeerPaths.SNAPSHOT, headers).head();
                raw.chunk(RawPeer.frame(m)).chunk(RawPeer.frame(chunk)).end();
                assertThat(raw.rest()).as("seed %d", seed).startsWith("HTTP/1.1 503");
            }
        }
        assertHealthy("random snapshots");
    }

    @Test
    void connectionsThatDoNotSpeakHttpAreClosed() throws Exception {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 500; i++) {
            try (RawPeer raw = new RawPeer(members.nodes.get(i % 3 + 1L).port)) {
                byte[] bytes = new byte[1 + random.nextInt(i % 50 == 0 ? 64 << 10 : 200)];
                random.nextBytes(bytes);
                raw.raw(bytes).raw("\r\n\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                raw.rest();
            }
        }
        assertHealthy("random bytes");
    }

    @Test
    void invalidLengthsAreRejectedWithoutAllocatingMemory() throws Exception {
        int[] lengths = {0, 3, Integer.MAX_VALUE, -1, Integer.MIN_VALUE, (4 << 20) + 1};
        for (int i = 0; i < lengths.length; i++) {
            try (RawPeer raw = new RawPeer(members.nodes.get(leader).port)) {
                raw.open(PeerPaths.STREAM, RawPeer.handshake(RealMembers.clusterId(), RealMembers.LEARNER, leader, 1, ++handshakes));
                assertThat(raw.head()).startsWith("HTTP/1.1 100");
                raw.chunk(ByteBuffer.allocate(11).putInt(lengths[i]).array());
                assertThat(raw.rest()).isEmpty();
            }
        }
        assertHealthy("lengths");
    }
}
