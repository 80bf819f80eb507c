package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.TestPorts;
import dev.raftd.api.MembersResponse;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.network.transport.TransportConfig.AdmissionLimits;
import dev.raftd.server.network.transport.TransportConfig.QueueLimits;
import dev.raftd.server.network.transport.TransportConfig.SnapshotLimits;
import dev.raftd.server.network.transport.TransportConfig.TransportLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HttpTransportTest {
    static Message emptyAppend(long from, long to, long commit) {
        return Message.builder(MessageType.MSG_APP).from(from).to(to).term(1).commit(commit).build();
    }

    static Message snapshot(long from, long to, long index) {
        ConfState voters = new ConfState(List.of(1L, 2L), List.of(), List.of(), List.of(), false);
        Snapshot snapshot = new Snapshot("name".getBytes(), new SnapshotMetadata(voters, index, 3));
        return Message.builder(MessageType.MSG_SNAP).from(from).to(to).term(3).snapshot(snapshot).build();
    }

    private static TransportLimits queue(int messages, long bytes) {
        TransportLimits d = TestPeer.LIMITS;
        return new TransportLimits(d.frameBytesMax(), new QueueLimits(messages, bytes),
                new AdmissionLimits(d.admission().connectTimeoutMillis(), TestPeer.WAIT_SECONDS * 1_000,
                        d.admission().pendingHandshakesMax(), d.admission().connectionsMax()),
                d.link(), new SnapshotLimits(d.snapshots().bytesMax(), 1_000, d.snapshots().bytesPerSecond(), d.snapshots().timeoutMillis(),
                        d.snapshots().resumeMillis()));
    }

    @Test
    void messagesArriveInOrderBothWays() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            TestPeer.introduce(a, b);
            for (int i = 0; i < 3_000; i++) {
                a.transport.send(emptyAppend(1, 2, i));
                b.transport.send(emptyAppend(2, 1, i));
            }
            for (int i = 0; i < 3_000; i++) {
                assertThat(TestPeer.next(b.received)).isEqualTo(emptyAppend(1, 2, i));
                assertThat(TestPeer.next(a.received)).isEqualTo(emptyAppend(2, 1, i));
            }
            assertThat(a.unreachable).isEmpty();
        }
    }

    @Test
    void aLargeAppendArrivesWhole() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            TestPeer.introduce(a, b);
            List<Entry> entries = new ArrayList<>();
            for (int i = 1; i <= 3; i++) {
                byte[] data = new byte[1 << 20];
                new Random(i).nextBytes(data);
                entries.add(new Entry(1, i, EntryType.NORMAL, data));
            }
            Message m = Message.builder(MessageType.MSG_APP).from(1).to(2).term(1).entries(entries).build();
            a.transport.send(m);
            a.transport.send(emptyAppend(1, 2, 9));
            assertThat(TestPeer.next(b.received)).isEqualTo(m);
            assertThat(TestPeer.next(b.received)).isEqualTo(emptyAppend(1, 2, 9));
        }
    }

    @Test
    void aRestartedPeerIsReconnectedAfterItWasReportedUnreachable() throws Exception {
        try (TestPeer a = new TestPeer(1)) {
            int port = TestPorts.reserve();
            try (TestPeer b = new TestPeer(2, port, TestPeer.LIMITS)) {
                TestPeer.introduce(a, b);
                a.transport.send(emptyAppend(1, 2, 1));
                TestPeer.next(b.received);
            }
            // the link notices the closed connection without sending
            assertThat(TestPeer.next(a.unreachable)).isEqualTo(2);
            try (TestPeer again = new TestPeer(2, port, TestPeer.LIMITS)) {
                again.transport.members(Map.of(1L, a.url(), 2L, again.url()));
                TestPeer.connect(again, a);
                again.transport.send(emptyAppend(2, 1, 5));
                assertThat(TestPeer.next(a.received)).isEqualTo(emptyAppend(2, 1, 5));
                TestPeer.connect(a, again);
                a.transport.send(emptyAppend(1, 2, 2));
                assertThat(TestPeer.next(again.received)).isEqualTo(emptyAppend(1, 2, 2));
            }
        }
    }

    @Test
    void aMessageToAnUnknownMemberIsReportedAsUnreachable() throws Exception {
        try (TestPeer a = new TestPeer(1)) {
            a.transport.send(emptyAppend(1, 9, 1));
            assertThat(TestPeer.next(a.unreachable)).isEqualTo(9);
            a.transport.send(snapshot(1, 9, 4));
            assertThat(TestPeer.next(a.snapshotsSent)).isEqualTo(new TestPeer.Sent(9, false));
        }
    }

    @Test
    void aFullQueueDropsMessagesAndReportsThePeer() throws Exception {
        // the peer accepts the connection but never responds, so the queue fills during the handshake
        try (ServerSocket silent = new ServerSocket(0); TestPeer a = new TestPeer(1, 0, queue(10, 1 << 20))) {
            a.transport.members(Map.of(1L, a.url(), 2L, "http://127.0.0.1:" + silent.getLocalPort()));
            for (int i = 0; i < 13; i++) {
                a.transport.send(emptyAppend(1, 2, i));
            }
            assertThat(a.unreachable).hasSize(3).containsOnly(2L);
            assertThat(a.counter("raftd_peer_dropped_messages", "out")).isEqualTo(3);
        }
    }

    @Test
    void theQueueIsAlsoLimitedInBytes() throws Exception {
        try (ServerSocket silent = new ServerSocket(0); TestPeer a = new TestPeer(1, 0, queue(1_000, 2_500))) {
            a.transport.members(Map.of(1L, a.url(), 2L, "http://127.0.0.1:" + silent.getLocalPort()));
            for (int i = 0; i < 5; i++) {
                a.transport.send(Message.builder(MessageType.MSG_HEARTBEAT_RESP).from(1).to(2).context(new byte[1_000]).build());
            }
            assertThat(a.unreachable).hasSize(3);
        }
    }

    @Test
    void aFullMailboxDropsMessagesAndCountsThem() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            TestPeer.introduce(a, b);
            a.transport.send(emptyAppend(1, 2, 1));
            TestPeer.next(b.received);
            b.mailboxFull = true;
            a.transport.send(emptyAppend(1, 2, 2));
            a.transport.send(emptyAppend(1, 2, 3));
            TestPeer.next(b.dropped);
            TestPeer.next(b.dropped);
            b.mailboxFull = false;
            a.transport.send(emptyAppend(1, 2, 4)); // the earlier ones are counted when this one arrives
            TestPeer.next(b.received);
            assertThat(b.counter("raftd_peer_dropped_messages", "in")).isEqualTo(2);
        }
    }

    @Test
    void aSnapshotIsSentInChunksBeforeItsMessageIsDelivered() throws Exception {
        byte[] file = new byte[2_500_123];
        new Random(1).nextBytes(file);
        for (int chunkBytes : new int[]{1_000, 1 << 20}) {
            try (TestPeer a = new TestPeer(1, 0, chunkBytes == 1_000 ? queue(100, 1 << 20) : TestPeer.LIMITS);
                    TestPeer b = new TestPeer(2)) {
                TestPeer.introduce(a, b);
                a.file = file;
                a.transport.send(snapshot(1, 2, 44));
                assertThat(TestPeer.next(b.stored)).isEqualTo(file);
                Message m = TestPeer.next(b.received);
                assertThat(m.type()).isEqualTo(MessageType.MSG_SNAP);
                Snapshot named = snapshot(1, 2, 44).snapshot();
                assertThat(m.snapshot()).isEqualTo(new Snapshot(new byte[0], named.metadata()));
                assertThat(TestPeer.next(a.snapshotsSent)).isEqualTo(new TestPeer.Sent(2, true));
            }
        }
    }

    @Test
    void aMissingOrRejectedSnapshotIsReportedAsFailed() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            TestPeer.introduce(a, b);
            a.transport.send(snapshot(1, 2, 44));
            assertThat(TestPeer.next(a.snapshotsSent)).isEqualTo(new TestPeer.Sent(2, false));
            a.file = new byte[10];
            b.mailboxFull = true;
            a.transport.send(snapshot(1, 2, 44));
            assertThat(TestPeer.next(a.snapshotsSent)).isEqualTo(new TestPeer.Sent(2, false));
        }
    }

    @Test
    void aMemberLearnsThatItWasRemoved() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            b.removed.add(1L);
            b.transport.members(Map.of(2L, b.url()));
            a.transport.members(Map.of(1L, a.url(), 2L, b.url()));
            assertThat(TestPeer.next(a.removalReporters)).isEqualTo(2);
        }
    }

    @Test
    void status410OfAnotherServerDoesNotCountAsRemoval() throws Exception {
        try (TestPeer a = new TestPeer(1); ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> respondGone(server));
            a.transport.members(Map.of(1L, a.url(), 2L, "http://127.0.0.1:" + server.getLocalPort()));
            assertThat(TestPeer.next(a.unreachable)).as("the server responded").isEqualTo(2);
            assertThat(a.removalReporters).isEmpty();
        }
    }

    private static void respondGone(ServerSocket server) {
        try (Socket socket = server.accept()) {
            if (socket.getInputStream().read(new byte[4_000]) > 0) {
                socket.getOutputStream().write("HTTP/1.1 410 Gone\r\nContent-Length: 0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void anInvalidUrlAffectsOnlyItsMember() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            TestPeer.introduce(a, b);
            a.transport.members(Map.of(1L, a.url(), 2L, b.url(), 3L, "", 4L, "http://127.0.0.1:99999"));
            a.transport.send(emptyAppend(1, 3, 7));
            assertThat(TestPeer.next(a.unreachable)).isEqualTo(3);
            a.transport.send(emptyAppend(1, 4, 7));
            assertThat(TestPeer.next(a.unreachable)).isEqualTo(4);
            a.transport.send(emptyAppend(1, 2, 7));
            assertThat(TestPeer.next(b.received)).isEqualTo(emptyAppend(1, 2, 7));
        }
    }

    @Test
    void connectionsOfMembersNoLongerListedAreClosed() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            TestPeer.introduce(a, b);
            a.transport.send(emptyAppend(1, 2, 1));
            TestPeer.next(b.received);
            b.transport.members(Map.of(2L, b.url()));
            assertThat(TestPeer.next(a.unreachable)).isEqualTo(2);
            a.transport.members(Map.of(1L, a.url()));
            a.unreachable.clear();
            a.transport.send(emptyAppend(1, 2, 2));
            assertThat(TestPeer.next(a.unreachable)).isEqualTo(2);
            assertThat(b.received).isEmpty();
        }
    }

    @Test
    void aMemberCanMoveToAnotherUrl() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2); TestPeer moved = new TestPeer(2)) {
            TestPeer.introduce(a, b);
            a.transport.send(emptyAppend(1, 2, 1));
            TestPeer.next(b.received);
            TestPeer.introduce(a, moved);
            a.transport.send(emptyAppend(1, 2, 2));
            assertThat(TestPeer.next(moved.received)).isEqualTo(emptyAppend(1, 2, 2));
        }
    }

    @Test
    void aJoiningMemberCanRequestTheMemberList() throws Exception {
        try (TestPeer a = new TestPeer(1)) {
            MembersResponse members = ClusterClient.members(new PeerDialer(), a.url(), TestPeer.WAIT_SECONDS * 1_000);
            assertThat(members).isEqualTo(a.members());
        }
    }

    @Test
    void threePeersConnectToEachOther() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2); TestPeer c = new TestPeer(3)) {
            Map<Long, String> urls = new TreeMap<>(Map.of(1L, a.url(), 2L, b.url(), 3L, c.url()));
            List<TestPeer> peers = List.of(a, b, c);
            peers.forEach(p -> p.transport.members(urls));
            for (TestPeer from : peers) {
                peers.stream().filter(to -> to != from).forEach(to -> TestPeer.connect(from, to));
            }
        }
    }
}
