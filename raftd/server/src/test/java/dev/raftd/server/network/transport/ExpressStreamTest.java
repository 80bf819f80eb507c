package dev.raftd.server.network.transport;

import static dev.raftd.server.network.transport.HttpTransportTest.emptyAppend;
import static dev.raftd.server.network.transport.TestPeer.next;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.network.transport.TransportConfig.LinkLimits;
import dev.raftd.server.network.transport.TransportConfig.TransportLimits;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Signs of life overtake the data in a stream, but only while that stream is behind and flowing.
final class ExpressStreamTest {
    /// Takes 80 s on a narrow path.
    private static final Message LARGE = proposal(8 << 20);
    private static final String ACCEPTED = "HTTP/1.1 100";

    private static Message proposal(int bytes) {
        return Message.builder(MessageType.MSG_PROP).from(1).to(2).entries(List.of(Entry.proposal(EntryType.NORMAL, new byte[bytes])))
                .build();
    }

    private static Message small(MessageType type, long commit) {
        return Message.builder(type).from(1).to(2).term(1).commit(commit).build();
    }

    private static void connect(TestPeer a, TestPeer b, NarrowPath path) {
        b.transport.members(Map.of(1L, a.url()));
        a.transport.members(Map.of(2L, path.url()));
        TestPeer.connect(a, b);
    }

    /// Sends the large message, and then heartbeats until the express stream is open.
    private static void fallBehind(TestPeer a, TestPeer b, NarrowPath path) throws InterruptedException {
        path.isNarrow = true;
        a.transport.send(LARGE);
        Message first;
        do {
            a.transport.send(small(MessageType.MSG_HEARTBEAT, 0));
            first = b.received.poll(10, TimeUnit.MILLISECONDS);
        } while (first == null);
        assertThat(first.type()).isEqualTo(MessageType.MSG_HEARTBEAT);
    }

    private static Message nextBesidesHeartbeats(TestPeer peer) throws InterruptedException {
        Message m = next(peer.received);
        return m.type() == MessageType.MSG_HEARTBEAT ? nextBesidesHeartbeats(peer) : m;
    }

    @Test
    void signsOfLifeAndReadsOvertakeALargeMessageButAppendsKeepTheirOrder() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2); NarrowPath path = new NarrowPath(b.port)) {
            connect(a, b, path);
            fallBehind(a, b, path);
            a.transport.send(emptyAppend(1, 2, 7));
            for (MessageType type : List.of(MessageType.MSG_HEARTBEAT_RESP, MessageType.MSG_READ_INDEX, MessageType.MSG_READ_INDEX_RESP,
                    MessageType.MSG_PRE_VOTE, MessageType.MSG_PRE_VOTE_RESP, MessageType.MSG_VOTE, MessageType.MSG_VOTE_RESP)) {
                a.transport.send(small(type, 1));
                assertThat(nextBesidesHeartbeats(b).type()).isEqualTo(type);
            }
            path.isNarrow = false;
            assertThat(nextBesidesHeartbeats(b).type()).isEqualTo(MessageType.MSG_PROP);
            Message following;
            do {
                following = next(b.received);
            } while (ExpressRules.mayOvertake(following));
            assertThat(following).isEqualTo(emptyAppend(1, 2, 7));
            assertThat(path.streams).hasValue(1);
        }
    }

    /// An overflow would make the leader send the large entry again.
    @Test
    void moreReadsThanTheQueueHoldsOvertakeWithoutALoss() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2); NarrowPath path = new NarrowPath(b.port)) {
            connect(a, b, path);
            fallBehind(a, b, path);
            for (int i = 0; i <= TestPeer.LIMITS.queue().messagesMax(); i++) {
                a.transport.send(small(MessageType.MSG_READ_INDEX_RESP, i));
                assertThat(nextBesidesHeartbeats(b).commit()).isEqualTo(i);
            }
            assertThat(a.unreachable).isEmpty();
        }
    }

    @Test
    void aStreamThatHasCaughtUpGetsNoCopies() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2); NarrowPath path = new NarrowPath(b.port)) {
            connect(a, b, path);
            fallBehind(a, b, path);
            path.isNarrow = false;
            assertThat(nextBesidesHeartbeats(b).type()).isEqualTo(MessageType.MSG_PROP);
            // the last receipts may still be on their way
            for (int round = 1; sendsCopy(a, b, round); round++) {
                assertThat(round).isLessThan(1_000);
                Thread.sleep(10);
            }
            assertThat(sendsCopy(a, b, 0)).isFalse();
        }
    }

    private static boolean sendsCopy(TestPeer a, TestPeer b, int round) throws InterruptedException {
        awaitQueue(a, b, 2L * round);
        double before = a.counter("raftd_peer_messages", "out");
        a.transport.send(small(MessageType.MSG_VOTE, round));
        awaitQueue(a, b, 2L * round + 1);
        return a.counter("raftd_peer_messages", "out") - before > 2;
    }

    private static void awaitQueue(TestPeer a, TestPeer b, long mark) throws InterruptedException {
        a.transport.send(emptyAppend(1, 2, mark));
        while (!next(b.received).equals(emptyAppend(1, 2, mark))) {
            // skip what was sent before
        }
    }

    private static TestPeer receiver(TransportLimits limits) throws IOException {
        TestPeer peer = new TestPeer(2, 0, limits);
        peer.transport.members(Map.of(1L, "http://127.0.0.1:1", 2L, peer.url()));
        return peer;
    }

    private static RawPeer open(TestPeer to, String path, Map<String, String> handshake) throws IOException {
        RawPeer raw = new RawPeer(to.port).open(path, handshake);
        assertThat(raw.head()).startsWith(ACCEPTED);
        return raw;
    }

    /// Returns when the receiver has read the heartbeat.
    private static void sendLastHeartbeat(RawPeer express) throws IOException {
        assertThat(express.chunk(RawPeer.frame(small(MessageType.MSG_HEARTBEAT, 9))).end().head()).startsWith("HTTP/1.1 200");
    }

    @Test
    void noHeartbeatFollowsTheEndOfTheStream() throws Exception {
        try (TestPeer b = receiver(TestPeer.LIMITS);
                RawPeer stream = open(b, PeerPaths.STREAM, RawPeer.handshake(1, 2, 77, 1));
                RawPeer express = open(b, PeerPaths.EXPRESS, RawPeer.handshake(1, 2, 77, 2))) {
            express.chunk(RawPeer.frame(small(MessageType.MSG_HEARTBEAT, 1)));
            assertThat(next(b.received).commit()).isEqualTo(1);
            stream.end().rest();
            assertThat(List.of(next(b.signs), next(b.signs))).containsExactly("opened 1", "ended 1");
            sendLastHeartbeat(express);
            assertThat(b.received).isEmpty();
        }
    }

    @Test
    void heartbeatsDoNotHideAStreamThatCarriesNothing() throws Exception {
        TransportLimits d = TestPeer.LIMITS;
        LinkLimits link = new LinkLimits(d.link().writeTimeoutMillis(), 30, 50, 50);
        try (TestPeer b = receiver(new TransportLimits(d.frameBytesMax(), d.queue(), d.admission(), link, d.snapshots()));
                RawPeer _ = open(b, PeerPaths.STREAM, RawPeer.handshake(1, 2, 77, 1));
                RawPeer express = open(b, PeerPaths.EXPRESS, RawPeer.handshake(1, 2, 77, 2))) {
            Thread.sleep(link.silenceMillis());
            sendLastHeartbeat(express);
            assertThat(b.received).isEmpty();
        }
    }

    @Test
    void anExpressStreamNeedsAStreamAndCarriesNoEntries() throws Exception {
        try (TestPeer b = receiver(TestPeer.LIMITS)) {
            try (RawPeer alone = new RawPeer(b.port).open(PeerPaths.EXPRESS, RawPeer.handshake(1, 2, 77, 1))) {
                assertThat(alone.rest()).startsWith("HTTP/1.1 503").contains("has not opened its stream");
            }
            try (RawPeer _ = open(b, PeerPaths.STREAM, RawPeer.handshake(1, 2, 77, 2));
                    RawPeer express = open(b, PeerPaths.EXPRESS, RawPeer.handshake(1, 2, 77, 3))) {
                assertThat(express.chunk(RawPeer.frame(emptyAppend(1, 2, 1))).rest()).isEmpty();
                assertThat(b.received).isEmpty();
            }
        }
    }

    /// A member of 0.6.0 takes any response for the end of its stream.
    @Test
    void onlyASenderThatAsksGetsReceipts() throws Exception {
        byte[] frame = RawPeer.frame(proposal(2 * ExpressRules.BEHIND_BYTES));
        try (TestPeer b = receiver(TestPeer.LIMITS)) {
            try (RawPeer old = open(b, PeerPaths.STREAM, RawPeer.handshake(1, 2, 77, 1))) {
                old.chunk(frame);
                next(b.received);
                assertThat(old.end().rest()).startsWith("HTTP/1.1 200");
            }
            Map<String, String> handshake = RawPeer.handshake(1, 2, 77, 2);
            handshake.put(PeerPaths.KNOWS_EXPRESS, "1");
            try (RawPeer current = open(b, PeerPaths.STREAM, handshake)) {
                current.chunk(frame);
                assertThat(List.of(current.head(), current.head())).containsOnly("HTTP/1.1 102 Processing\r\n\r\n");
                assertThat(current.end().rest()).startsWith("HTTP/1.1 200");
            }
        }
    }
}
