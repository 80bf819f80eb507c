package dev.raftd.server.network.transport;

import static dev.raftd.server.network.transport.HttpTransportTest.emptyAppend;
import static dev.raftd.server.network.transport.HttpTransportTest.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.sun.management.ThreadMXBean;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.server.network.transport.TransportConfig.AdmissionLimits;
import dev.raftd.server.network.transport.TransportConfig.LinkLimits;
import dev.raftd.server.network.transport.TransportConfig.QueueLimits;
import dev.raftd.server.network.transport.TransportConfig.SnapshotLimits;
import dev.raftd.server.network.transport.TransportConfig.TransportLimits;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/// Sends invalid data to the peer port of member 2 over a raw socket that claims to be member 1.
class PeerPortTest {
    private static final int CAUSES = PeerRejection.values().length + BadFrameException.FrameFault.values().length;

    private TestPeer peer;

    @BeforeEach
    void start() throws IOException {
        peer = new TestPeer(2);
        peer.transport.members(Map.of(1L, "http://127.0.0.1:1", 2L, peer.url(), 3L, "http://127.0.0.1:1"));
    }

    @AfterEach
    void stop() {
        peer.close();
    }

    private RawPeer stream(long number) throws IOException {
        RawPeer raw = new RawPeer(peer.port).open(PeerPaths.STREAM, RawPeer.handshake(1, 2, 77, number));
        assertThat(raw.head()).startsWith("HTTP/1.1 100 Continue");
        return raw;
    }

    @Test
    void validFramesAreReceived() throws Exception {
        try (RawPeer raw = stream(1)) {
            raw.chunk(RawPeer.frame(emptyAppend(1, 2, 1)));
            assertThat(TestPeer.next(peer.received)).isEqualTo(emptyAppend(1, 2, 1));
            raw.end();
            assertThat(raw.rest()).startsWith("HTTP/1.1 200 OK");
        }
    }

    @Test
    void theErrorForAMemberOfAnotherClusterNamesBothSides() throws Exception {
        Map<String, String> headers = snapshotHeaders(1, 5, 0);
        headers.put("Raftd-Cluster", "c-2");
        try (RawPeer raw = new RawPeer(peer.port).open(PeerPaths.STREAM, headers)) {
            assertThat(raw.rest()).contains("the sender is member 1 of cluster c-2; this is member 2 of cluster c-1");
        }
    }

    @Test
    void framesMayBeSplitAnywhere() throws Exception {
        byte[] frame = RawPeer.frame(emptyAppend(1, 2, 300));
        try (RawPeer raw = stream(1)) {
            for (int i = 0; i < 3; i++) {
                for (byte b : frame) {
                    raw.chunk(new byte[]{b});
                }
            }
            for (int i = 0; i < 3; i++) {
                assertThat(TestPeer.next(peer.received)).isEqualTo(emptyAppend(1, 2, 300));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"Raftd-Cluster,c-2,409,wrong_cluster", "Raftd-To,3,409,wrong_receiver", "Raftd-From,2,409,own_id",
            "Raftd-From,9,403,unknown_member", "Raftd-From,8,410,member_removed", "Raftd-Protocol,2,400,wrong_version",
            "Raftd-Protocol,x,400,malformed", "Raftd-From,-1,400,malformed", "Raftd-From,99999999999999999999,400,malformed",
            "Raftd-Incarnation,,400,malformed", "Raftd-Incarnation,1/1/1,400,malformed",
            "Raftd-Incarnation,0000000000000001/0/0000000000000002,400,malformed",
            "Raftd-Incarnation,0000000000000001/9999999999999999999/0000000000000002,400,malformed",
            "Raftd-Known-Incarnation,x,400,malformed",
            "Raftd-Previous-Starts,x,400,malformed",
            "Expect,,400,malformed"})
    void anInvalidHandshakeIsRejectedBeforeAnyFrame(String header, String value, int status, String code) throws Exception {
        peer.removed.add(8L);
        for (String path : List.of(PeerPaths.STREAM, PeerPaths.SNAPSHOT)) {
            Map<String, String> headers = snapshotHeaders(1, 5, 0);
            headers.put(header, value == null ? "" : value);
            try (RawPeer raw = new RawPeer(peer.port).open(path, headers).chunk(RawPeer.frame(emptyAppend(1, 2, 1)))) {
                assertThat(raw.rest()).startsWith("HTTP/1.1 " + status).contains("\"code\":\"" + code + "\"");
            }
        }
        assertThat(peer.counter("raftd_peer_refused", code)).isEqualTo(2);
        assertThat(peer.received).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"Raftd-Cluster", "Raftd-From", "Raftd-To", "Raftd-Protocol", "Raftd-Incarnation", "Raftd-Number"})
    void aHandshakeWithAMissingHeaderIsRejected(String header) throws Exception {
        Map<String, String> headers = RawPeer.handshake(1, 2, 77, 1);
        headers.remove(header);
        try (RawPeer raw = new RawPeer(peer.port).open(PeerPaths.STREAM, headers)) {
            assertThat(raw.rest()).startsWith("HTTP/1.1 400");
        }
    }

    @ParameterizedTest
    @CsvSource({"Host: evil.example:2380,421,host_not_allowed", "Host: ,421,host_not_allowed",
            "Host: 127.0.0.1|Origin: http://127.0.0.1,403,origin_refused",
            "Host: 127.0.0.1|Sec-Fetch-Site: none,403,origin_refused"})
    void requestsOfWebPagesAreRejected(String headers, int status, String code) throws Exception {
        for (String path : List.of(PeerPaths.CLUSTER, PeerPaths.HASHES + "?to=1&step=1&count=1")) {
            assertThat(get(path, headers.replace("|", "\r\n"))).startsWith("HTTP/1.1 " + status).contains("\"code\":\"" + code + "\"");
        }
    }

    @Test
    void hostNamesOfTheClusterAreAccepted() throws Exception {
        peer.transport.members(Map.of(2L, "http://raft-2.example:2380"));
        for (String host : List.of("Raft-2.example", "raft-2.example:2380", "localhost", "10.1.2.3:1", "[::1]:2380")) {
            assertThat(get(PeerPaths.CLUSTER, "Host: " + host)).as(host).doesNotContain("host_not_allowed");
        }
    }

    private String get(String path, String headers) throws IOException {
        try (RawPeer raw = new RawPeer(peer.port)) {
            return raw.raw(("GET " + path + " HTTP/1.1\r\n" + headers + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII)).rest();
        }
    }

    @Test
    void aRejectionNamesBothProtocolVersions() throws Exception {
        Map<String, String> headers = RawPeer.handshake(1, 2, 77, 5);
        headers.put("Raftd-Protocol", "2");
        try (RawPeer raw = new RawPeer(peer.port).open(PeerPaths.STREAM, headers)) {
            assertThat(raw.rest()).contains("member 1 uses version 2 of the peer protocol, but this member uses version 1");
        }
    }

    @Test
    void aReplayedHandshakeIsRejected() throws Exception {
        try (RawPeer first = stream(5); RawPeer replay = new RawPeer(peer.port)) {
            replay.open(PeerPaths.STREAM, RawPeer.handshake(1, 2, 77, 5));
            assertThat(replay.rest()).startsWith("HTTP/1.1 409").contains("replayed",
                    "member 1 has already sent this handshake or a newer one");
            first.chunk(RawPeer.frame(emptyAppend(1, 2, 1)));
            assertThat(TestPeer.next(peer.received)).isEqualTo(emptyAppend(1, 2, 1));
        }
    }

    @Test
    void aNewerStreamReplacesTheOlderOne() throws Exception {
        try (RawPeer old = stream(5); RawPeer newer = stream(6)) {
            assertThat(old.rest()).isEmpty();
            newer.chunk(RawPeer.frame(emptyAppend(1, 2, 1)));
            assertThat(TestPeer.next(peer.received)).isEqualTo(emptyAppend(1, 2, 1));
        }
    }

    @Test
    void aReplacedProcessCannotReconnect() throws Exception {
        try (RawPeer old = stream(5); RawPeer restarted = new RawPeer(peer.port); RawPeer late = new RawPeer(peer.port)) {
            assertThat(restarted.open(PeerPaths.STREAM, RawPeer.handshake(1, 2, 78, 1)).head()).startsWith("HTTP/1.1 100");
            assertThat(old.rest()).isEmpty();
            late.open(PeerPaths.STREAM, RawPeer.handshake(1, 2, 77, 6));
            assertThat(late.rest()).startsWith("HTTP/1.1 409");
        }
    }

    @ParameterizedTest
    @CsvSource({"0", "-1", "2147483647", "-2147483648", "16777216"})
    void aLengthOutOfRangeClosesTheConnectionWithoutAllocatingMemory(int length) throws Exception {
        try (RawPeer raw = stream(1)) {
            raw.chunk(ByteBuffer.allocate(4)
                    .putInt(length > 0 && length <= FrameReader.PAYLOAD_BYTES_MAX ? FrameReader.lengthWord(length) : length).array());
            assertThat(raw.rest()).isEmpty();
        }
        assertThat(peer.counter("raftd_peer_bad_frames", "length")).isEqualTo(1);
    }

    private static Message.MessageBuilder message(MessageType type) {
        return Message.builder(type).from(1).to(2).term(5);
    }

    static Stream<Arguments> badMessages() {
        Entry e3 = new Entry(2, 3, EntryType.NORMAL, new byte[3]);
        Entry e4 = new Entry(3, 4, EntryType.NORMAL, new byte[3]);
        Entry e4old = new Entry(1, 4, EntryType.NORMAL, new byte[3]);
        Snapshot snapshot = snapshot(1, 2, 9).snapshot();
        Message.MessageBuilder app = message(MessageType.MSG_APP).index(2).logTerm(2);
        List<Arguments> all = new ArrayList<>();
        for (MessageType type : List.of(MessageType.MSG_HUP, MessageType.MSG_BEAT, MessageType.MSG_UNREACHABLE, MessageType.MSG_SNAP_STATUS,
                MessageType.MSG_CHECK_QUORUM, MessageType.MSG_FORGET_LEADER, MessageType.MSG_STORAGE_APPEND,
                MessageType.MSG_STORAGE_APPEND_RESP, MessageType.MSG_STORAGE_APPLY, MessageType.MSG_STORAGE_APPLY_RESP,
                MessageType.MSG_SNAP)) {
            all.add(Arguments.of(type + " on the stream", "type", message(type).build()));
        }
        all.add(Arguments.of("from another sender", "sender", message(MessageType.MSG_VOTE).from(3).build()));
        all.add(Arguments.of("proposal of an unknown member", "sender", message(MessageType.MSG_PROP).from(9).build()));
        all.add(Arguments.of("to another member", "receiver", message(MessageType.MSG_VOTE).to(3).build()));
        all.add(Arguments.of("largest possible term", "shape", message(MessageType.MSG_PRE_VOTE).term(Long.MAX_VALUE).build()));
        all.add(Arguments.of("index out of range", "shape", message(MessageType.MSG_APP).index(Long.MAX_VALUE).build()));
        all.add(Arguments.of("commit index out of range", "shape", message(MessageType.MSG_HEARTBEAT).commit(1L << 62).build()));
        all.add(Arguments.of("reject hint out of range", "shape", message(MessageType.MSG_APP_RESP).rejectHint(1L << 62).build()));
        all.add(Arguments.of("previous term above the message's term", "shape", message(MessageType.MSG_APP).index(2).logTerm(6).build()));
        all.add(Arguments.of("gap", "shape", app.entries(List.of(e4)).build()));
        all.add(Arguments.of("entry twice", "shape", app.entries(List.of(e3, e3)).build()));
        all.add(Arguments.of("decreasing terms", "shape", app.entries(List.of(e3, e4old)).build()));
        all.add(Arguments.of("previous term above the first entry's term", "shape", app.logTerm(3).entries(List.of(e3)).build()));
        all.add(Arguments.of("entry above the message's term", "shape", app.logTerm(2).term(2).entries(List.of(e3, e4)).build()));
        all.add(Arguments.of("snapshot in an append", "shape", message(MessageType.MSG_APP).snapshot(snapshot).build()));
        all.add(Arguments.of("responses", "shape",
                message(MessageType.MSG_APP).responses(List.of(message(MessageType.MSG_HUP).build())).build()));
        return all.stream();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("badMessages")
    void anInvalidMessageClosesTheStream(String name, String cause, Message m) throws Exception {
        try (RawPeer raw = stream(1)) {
            raw.chunk(RawPeer.frame(m));
            assertThat(raw.rest()).isEmpty();
        }
        assertThat(peer.counter("raftd_peer_bad_frames", cause)).isEqualTo(1);
        assertThat(peer.received).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"MSG_PROP,3", "MSG_READ_INDEX,3", "MSG_TRANSFER_LEADER,3", "MSG_TRANSFER_LEADER,2"})
    void forwardedMessagesKeepTheirOriginalSender(MessageType type, long from) throws Exception {
        Message m = message(type).from(from).term(0).build();
        try (RawPeer raw = stream(1)) {
            raw.chunk(RawPeer.frame(m));
            assertThat(TestPeer.next(peer.received)).isEqualTo(m);
        }
    }

    @Test
    void aWrongChecksumClosesTheStream() throws Exception {
        byte[] frame = RawPeer.frame(emptyAppend(1, 2, 1));
        frame[frame.length - 1] ^= 1;
        try (RawPeer raw = stream(1)) {
            assertThat(raw.chunk(frame).rest()).isEmpty();
        }
        assertThat(peer.counter("raftd_peer_bad_frames", "checksum")).isEqualTo(1);
    }

    @Test
    void aStreamThatEndsWithinAFrameIsCounted() throws Exception {
        try (RawPeer raw = stream(1)) {
            assertThat(raw.chunk(new byte[]{0, 0}).end().rest()).isEmpty();
        }
        assertThat(peer.counter("raftd_peer_bad_frames", "truncated")).isEqualTo(1);
    }

    @Test
    void aFrameWithoutHandshakeIsRejectedAsInvalidHttp() throws Exception {
        try (RawPeer raw = new RawPeer(peer.port)) {
            assertThat(raw.raw(RawPeer.frame(emptyAppend(1, 2, 1))).raw("\r\n\r\n".getBytes(StandardCharsets.UTF_8)).rest())
                    .startsWith("HTTP/1.1 400");
        }
        assertThat(peer.received).isEmpty();
    }

    @Test
    void aSecondHandshakeOnTheSameConnectionIsIgnored() throws Exception {
        try (RawPeer raw = stream(1)) {
            raw.end().open(PeerPaths.STREAM, RawPeer.handshake(1, 2, 77, 2));
            assertThat(raw.rest()).startsWith("HTTP/1.1 200").doesNotContain("100 Continue");
        }
    }

    /// Limits without effective timeouts, except possibly the one for handshakes.
    private static TransportLimits admitting(int pendingHandshakes, int connections, int handshakeMillis) {
        TransportLimits d = TestPeer.LIMITS;
        int wait = TestPeer.WAIT_SECONDS * 1_000;
        return new TransportLimits(d.frameBytesMax(), new QueueLimits(10, 1 << 20),
                new AdmissionLimits(wait, handshakeMillis, pendingHandshakes, connections), new LinkLimits(wait, wait, 50, 50),
                new SnapshotLimits(d.snapshots().bytesMax(), d.snapshots().chunkBytes(), d.snapshots().bytesPerSecond(), wait, wait));
    }

    private static TransportLimits admitting(int pendingHandshakes, int connections) {
        return admitting(pendingHandshakes, connections, TestPeer.WAIT_SECONDS * 1_000);
    }

    @Test
    void theOldestPendingHandshakeIsClosedBeyondTheLimit() throws Exception {
        try (TestPeer limited = new TestPeer(2, 0, admitting(2, 256));
                RawPeer oldest = new RawPeer(limited.port).raw("POST /".getBytes(StandardCharsets.UTF_8));
                RawPeer second = new RawPeer(limited.port);
                RawPeer third = new RawPeer(limited.port)) {
            assertThat(oldest.rest()).isEmpty();
            assertThat(limited.counter("raftd_peer_refused", "too_many_connections")).isEqualTo(1);
            for (RawPeer left : List.of(second, third)) {
                left.open(PeerPaths.STREAM, RawPeer.handshake(9, 2, 7, 1));
                assertThat(left.rest()).startsWith("HTTP/1.1 403");
            }
        }
    }

    /// Behind a proxy, all connections have one address, and six distant peers keep about 40 of their probes open.
    @Test
    void theProbesOfDistantPeersDoNotEvictAHandshake() throws Exception {
        List<RawPeer> probes = new ArrayList<>();
        try (RawPeer slow = new RawPeer(peer.port)) {
            for (int i = 0; i < 40; i++) {
                probes.add(new RawPeer(peer.port));
            }
            // its response shows that the port has seen the earlier connections
            assertThat(probes.getLast().open("/", Map.of()).head()).startsWith("HTTP/1.1 404");
            assertThat(slow.open(PeerPaths.STREAM, RawPeer.handshake(1, 2, 77, 1)).head()).startsWith("HTTP/1.1 100 Continue");
        } finally {
            for (RawPeer probe : probes) {
                probe.close();
            }
        }
    }

    @Test
    void anUnfinishedHandshakeTimesOut() throws Exception {
        try (TestPeer limited = new TestPeer(2, 0, admitting(2, 256, 50));
                RawPeer slow = new RawPeer(limited.port).raw("POST /".getBytes(StandardCharsets.UTF_8))) {
            assertThat(slow.rest()).isEmpty();
            assertThat(limited.counter("raftd_peer_refused", "handshake_timeout")).isEqualTo(1);
        }
    }

    @Test
    void aMemberCanConnectWhileOtherConnectionsFillThePort() throws Exception {
        try (TestPeer busy = new TestPeer(2, 0, admitting(16, 32)); TestPeer member = new TestPeer(1)) {
            List<RawPeer> others = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                others.add(new RawPeer(busy.port));
            }
            TestPeer.introduce(busy, member);
            // later connections do not replace it
            for (int i = 0; i < 300; i++) {
                others.add(new RawPeer(busy.port).open(PeerPaths.STREAM, RawPeer.handshake(9, 2, 7, i)));
            }
            member.transport.send(emptyAppend(1, 2, 8));
            assertThat(TestPeer.next(busy.received)).isEqualTo(emptyAppend(1, 2, 8));
            assertThat(busy.counter("raftd_peer_refused", "too_many_connections")).isGreaterThan(280);
            for (RawPeer other : others) {
                other.close();
            }
        }
    }

    @Test
    void aSilentPeerDoesNotDelayMessagesToOthers() throws Exception {
        try (TestPeer other = new TestPeer(3); ServerSocket silent = new ServerSocket(0)) {
            try (TestPeer sender = new TestPeer(2, 0, admitting(16, 256))) {
                Map<Long, String> urls = Map.of(1L, "http://127.0.0.1:" + silent.getLocalPort(), 2L, sender.url(), 3L, other.url());
                sender.transport.members(urls);
                other.transport.members(urls);
                try (Socket accepted = silent.accept()) {
                    accepted.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                    TestPeer.connect(sender, other);
                    for (int i = 0; i < 100 || !sender.unreachable.contains(1L); i++) {
                        sender.transport
                                .send(Message.builder(MessageType.MSG_HEARTBEAT_RESP).from(2).to(1).context(new byte[90_000]).build());
                        sender.transport.send(emptyAppend(2, 3, i));
                        assertThat(TestPeer.next(other.received)).isEqualTo(emptyAppend(2, 3, i));
                    }
                    assertThat(sender.unreachable).doesNotContain(3L);
                }
            }
        }
    }

    @Test
    void aFrameWithTooManyElementsIsRejectedWithoutAllocatingMemory() throws Exception {
        int count = 1_000_000;
        for (byte[] each : new byte[][]{{7 << 3 | 2, 0}, {9 << 3 | 2, 2, 0x12, 0}, {14 << 3 | 2, 0}}) {
            byte[] many = new byte[each.length * count];
            for (int i = 0; i < count; i++) {
                System.arraycopy(each, 0, many, i * each.length, each.length);
            }
            long before = allocatedBytes();
            assertThatThrownBy(() -> PeerMessageCheck.decode(many, 0, many.length)).isInstanceOf(BadFrameException.class)
                    .extracting(e -> ((BadFrameException) e).reason()).isEqualTo(BadFrameException.FrameFault.SHAPE);
            assertThat(allocatedBytes() - before).isLessThan(1 << 20);
        }
    }

    private static long allocatedBytes() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
    }

    private static Map<String, String> snapshotHeaders(long number, long sizeBytes, long offset) {
        Map<String, String> headers = RawPeer.handshake(1, 2, 77, number);
        headers.put("Raftd-Snapshot", "9/3/" + sizeBytes + "/00c0ffee");
        headers.put("Raftd-Offset", Long.toString(offset));
        return headers;
    }

    private RawPeer snapshotStream(long number, long sizeBytes, long offset) throws IOException {
        RawPeer raw = new RawPeer(peer.port).open(PeerPaths.SNAPSHOT, snapshotHeaders(number, sizeBytes, offset));
        assertThat(raw.head()).startsWith("HTTP/1.1 100 Continue");
        return raw;
    }

    private static byte[] opening() {
        Message named = snapshot(1, 2, 9);
        return RawPeer.frame(named.toBuilder().snapshot(new Snapshot(new byte[0], named.snapshot().metadata())).build());
    }

    private static byte[] chunk(int... bytes) {
        byte[] chunk = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            chunk[i] = (byte) bytes[i];
        }
        return RawPeer.frame(chunk);
    }

    @Test
    void aValidSnapshotIsStored() throws Exception {
        try (RawPeer raw = snapshotStream(1, 5, 0)) {
            raw.chunk(opening()).chunk(chunk(1, 2, 3)).chunk(chunk(4, 5)).end();
            assertThat(raw.rest()).startsWith("HTTP/1.1 200");
            assertThat(TestPeer.next(peer.stored)).containsExactly(1, 2, 3, 4, 5);
        }
    }

    /// Waits until another thread has written the chunks to the file.
    private void awaitWritten(int bytes) throws InterruptedException {
        for (int n = 0; n < bytes;) {
            n += TestPeer.next(peer.written);
        }
    }

    @Test
    void aSnapshotTransferResumesAfterABrokenConnection() throws Exception {
        try (RawPeer raw = snapshotStream(1, 5, 0)) {
            raw.chunk(opening()).chunk(chunk(1, 2, 3));
            awaitWritten(3);
        }
        try (RawPeer raw = new RawPeer(peer.port).open(PeerPaths.SNAPSHOT, snapshotHeaders(2, 5, 0))) {
            assertThat(raw.rest()).startsWith("HTTP/1.1 409").contains("Raftd-Offset: 3").contains("\"code\":\"resume\"");
        }
        // a sender with another file starts at 0 and does not affect the existing part
        Map<String, String> other = snapshotHeaders(3, 5, 3);
        other.put("Raftd-Snapshot", "9/3/5/00c0ffef");
        try (RawPeer raw = new RawPeer(peer.port).open(PeerPaths.SNAPSHOT, other)) {
            assertThat(raw.rest()).startsWith("HTTP/1.1 409").contains("Raftd-Offset: 0");
        }
        try (RawPeer raw = snapshotStream(4, 5, 3)) {
            raw.chunk(opening()).chunk(chunk(4, 5)).end();
            assertThat(raw.rest()).startsWith("HTTP/1.1 200");
            assertThat(TestPeer.next(peer.stored)).containsExactly(1, 2, 3, 4, 5);
        }
        // the snapshot is complete, so the next transfer starts at 0
        snapshotStream(5, 5, 0).close();
    }

    @Test
    void snapshotsOfTwoSendersCanBeReceivedConcurrently() throws Exception {
        Map<String, String> headers = snapshotHeaders(1, 5, 0);
        headers.put("Raftd-From", "3");
        headers.put("Raftd-Snapshot", "9/3/4/00c0ffee");
        Message named = snapshot(3, 2, 9);
        byte[] opening = RawPeer.frame(named.toBuilder().snapshot(new Snapshot(new byte[0], named.snapshot().metadata())).build());
        try (RawPeer one = snapshotStream(1, 5, 0); RawPeer two = new RawPeer(peer.port).open(PeerPaths.SNAPSHOT, headers)) {
            assertThat(two.head()).startsWith("HTTP/1.1 100");
            one.chunk(opening()).chunk(chunk(1, 2, 3));
            two.chunk(opening).chunk(chunk(7, 7));
            one.chunk(chunk(4, 5)).end();
            two.chunk(chunk(8, 8)).end();
            assertThat(one.rest()).startsWith("HTTP/1.1 200");
            assertThat(two.rest()).startsWith("HTTP/1.1 200");
        }
        assertThat(List.of(TestPeer.next(peer.stored), TestPeer.next(peer.stored)))
                .containsExactlyInAnyOrder(new byte[]{1, 2, 3, 4, 5}, new byte[]{7, 7, 8, 8});
    }

    @Test
    void aPartialSnapshotThatIsNotContinuedIsDropped() throws Exception {
        TransportLimits d = TestPeer.LIMITS;
        TransportLimits shortLived = new TransportLimits(d.frameBytesMax(), d.queue(), d.admission(), d.link(),
                new SnapshotLimits(d.snapshots().bytesMax(),
                        d.snapshots().chunkBytes(), d.snapshots().bytesPerSecond(), d.snapshots().timeoutMillis(), 1));
        try (TestPeer limited = new TestPeer(2, 0, shortLived)) {
            limited.transport.members(Map.of(1L, "http://127.0.0.1:1", 2L, limited.url()));
            try (RawPeer raw = new RawPeer(limited.port).open(PeerPaths.SNAPSHOT, snapshotHeaders(1, 5, 0))) {
                assertThat(raw.head()).startsWith("HTTP/1.1 100");
                raw.chunk(opening()).chunk(chunk(1, 2, 3));
                assertThat(TestPeer.next(limited.written)).isEqualTo(3);
            }
            assertThat(TestPeer.next(limited.droppedParts)).isEqualTo(3);
            try (RawPeer raw = new RawPeer(limited.port).open(PeerPaths.SNAPSHOT, snapshotHeaders(2, 5, 0))) {
                assertThat(raw.head()).startsWith("HTTP/1.1 100");
            }
        }
    }

    @Test
    void aCorruptedChunkIsRejected() throws Exception {
        byte[] chunk = chunk(1, 2, 3);
        chunk[9] ^= 4;
        try (RawPeer raw = snapshotStream(1, 3, 0)) {
            assertThat(raw.chunk(opening()).chunk(chunk).rest()).isEmpty();
        }
        assertThat(peer.counter("raftd_peer_bad_frames", "checksum")).isEqualTo(1);
        assertThat(peer.stored).isEmpty();
        assertThat(peer.received).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2", "4"})
    void aSnapshotWithAnUnexpectedSizeIsRejected(long announced) throws Exception {
        try (RawPeer raw = snapshotStream(1, announced, 0)) {
            assertThat(raw.chunk(opening()).chunk(chunk(1, 2, 3)).end().rest()).isEmpty();
        }
        assertThat(peer.counter("raftd_peer_bad_frames", "snapshot_size")).isEqualTo(1);
        assertThat(peer.received).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"Raftd-Snapshot,9/3/-1/00000000,400", "Raftd-Snapshot,9/3/9223372036854775807/00000000,400", "Raftd-Snapshot,,400",
            "Raftd-Snapshot,9/3/999999999999999999/00000000,413", "Raftd-Offset,-1,400", "Raftd-Offset,,400", "Raftd-Offset,1,409"})
    void anInvalidSnapshotRequestIsRejectedBeforeAnyFrame(String header, String value, int status) throws Exception {
        Map<String, String> headers = snapshotHeaders(1, 5, 0);
        headers.put(header, value == null ? "" : value);
        try (RawPeer raw = new RawPeer(peer.port).open(PeerPaths.SNAPSHOT, headers)) {
            assertThat(raw.rest()).startsWith("HTTP/1.1 " + status);
        }
    }

    @Test
    void aSnapshotWithAnUnexpectedIndexIsRejected() throws Exception {
        Message named = snapshot(1, 2, 10);
        byte[] opening = RawPeer.frame(named.toBuilder().snapshot(new Snapshot(new byte[0], named.snapshot().metadata())).build());
        try (RawPeer raw = snapshotStream(1, 5, 0)) {
            assertThat(raw.chunk(opening).rest()).isEmpty();
        }
        assertThat(peer.counter("raftd_peer_bad_frames", "shape")).isEqualTo(1);
    }

    @Test
    void randomBytesNeitherReachTheNodeNorCauseStackTraces() throws Exception {
        Queue<ILoggingEvent> events = new ConcurrentLinkedQueue<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                events.add(event);
            }
        };
        appender.start();
        Logger root = (Logger) LoggerFactory.getLogger("dev.raftd.server.network.transport");
        root.addAppender(appender);
        long seed = 20_261_122;
        Random random = new Random(seed);
        long beginNanos = System.nanoTime();
        byte[] valid = RawPeer.frame(message(MessageType.MSG_APP).entries(List.of(new Entry(1, 1), new Entry(1, 2))).build());
        FrameReader.Consumer step = (array, offset, length) -> {
            Message m = PeerMessageCheck.decode(array, offset, length);
            PeerMessageCheck.stream(m, 1, new PeerUrls(2, Map.of(1L, "a", 2L, "b")));
        };
        int refused = 0;
        for (int i = 0; i < 20_000; i++) {
            refused += isAccepted(randomBytes(random, valid, i), step) ? 0 : 1;
        }
        assertThat(refused).as("seed %d", seed).isGreaterThan(15_000);
        for (int i = 0; i < 300; i++) {
            try (RawPeer raw = new RawPeer(peer.port)) {
                if (i % 3 > 0) {
                    raw.open(PeerPaths.STREAM, RawPeer.handshake(1, 2, 77, i + 1)).head();
                }
                byte[] bytes = randomBytes(random, valid, 1);
                bytes = i % 3 == 2 ? bytes : RawPeer.frame(bytes);
                raw.chunk(bytes).end();
                raw.rest();
            } catch (IOException e) {
                // the member closed the connection during the write
            }
        }
        root.detachAppender(appender);
        assertThat(peer.received).isEmpty();
        assertThat(events).noneMatch(e -> e.getThrowableProxy() != null || e.getLevel() == Level.ERROR);
        long spans = 1 + (System.nanoTime() - beginNanos) / PeerMetrics.LOG_INTERVAL_NANOS;
        assertThat((long) events.size()).as("each cause is logged once per interval").isLessThanOrEqualTo(spans * CAUSES);
    }

    /// Random bytes, or a valid frame with a flipped bit, half of them with a corrected checksum.
    private static byte[] randomBytes(Random random, byte[] valid, int kind) {
        if (kind % 2 == 1) {
            byte[] bytes = new byte[1 + random.nextInt(200)];
            random.nextBytes(bytes);
            return bytes;
        }
        byte[] bytes = valid.clone();
        bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
        return kind % 4 == 0 ? bytes : RawPeer.frame(java.util.Arrays.copyOfRange(bytes, 8, bytes.length));
    }

    private static boolean isAccepted(byte[] bytes, FrameReader.Consumer step) {
        FrameReader reader = new FrameReader(4 << 20);
        try {
            reader.feed(io.netty.buffer.Unpooled.wrappedBuffer(bytes), step);
            return !reader.isMidFrame();
        } catch (BadFrameException e) {
            return false;
        }
    }
}
