package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.InvariantError;
import dev.raftd.server.lifecycle.incarnation.Incarnation;
import dev.raftd.server.lifecycle.incarnation.IncarnationHistory;
import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Members that restart with an empty or older data directory.
class LostDataOfPeersTest {
    private static TestPeer peer(long id, Incarnation incarnation) throws IOException {
        return peer(id, incarnation, bytes -> {});
    }

    private static TestPeer peer(long id, Incarnation incarnation, Consumer<byte[]> storage) throws IOException {
        return peer(id, new IncarnationHistory(incarnation, List.of()), storage);
    }

    private static TestPeer peer(long id, IncarnationHistory history, Consumer<byte[]> storage) throws IOException {
        return new TestPeer(id, 0, TestPeer.LIMITS, new KnownPeers(history, new byte[0], storage));
    }

    /// Connects a member to `a` in two incarnations. Returns the data loss that is reported to the second one.
    private static TestPeer.Loss lossOf(Incarnation first, Incarnation second) throws Exception {
        return lossOf(first, new IncarnationHistory(second, List.of()));
    }

    private static TestPeer.Loss lossOf(Incarnation first, IncarnationHistory second) throws Exception {
        try (TestPeer a = new TestPeer(1)) {
            try (TestPeer before = peer(2, first)) {
                TestPeer.introduce(a, before);
            }
            try (TestPeer after = peer(2, second, bytes -> {})) {
                Map<Long, String> urls = Map.of(1L, a.url(), 2L, after.url());
                a.transport.members(urls);
                after.transport.members(urls);
                TestPeer.Loss loss = TestPeer.next(after.losses);
                assertThat(a.received).isEmpty();
                assertThat(a.losses).isEmpty();
                return loss;
            }
        }
    }

    @Test
    void aMemberWithAnEmptiedDirectoryIsRejected() throws Exception {
        assertThat(lossOf(new Incarnation(20, 3, 1), new Incarnation(21, 1, 2))).isEqualTo(new TestPeer.Loss(1, "missing"));
    }

    @Test
    void aMemberWithARestoredDirectoryIsRejected() throws Exception {
        assertThat(lossOf(new Incarnation(20, 3, 1), new Incarnation(20, 2, 2))).isEqualTo(new TestPeer.Loss(1, "rolled back"));
        assertThat(lossOf(new Incarnation(20, 3, 1), new Incarnation(20, 3, 2))).isEqualTo(new TestPeer.Loss(1, "rolled back"));
    }

    @Test
    void aMemberWithARestoredDirectoryIsRejectedAfterManyStarts() throws Exception {
        IncarnationHistory second = new IncarnationHistory(new Incarnation(20, 5, 12), List.of(11L, 10L, 9L));
        assertThat(lossOf(new Incarnation(20, 3, 1), second)).isEqualTo(new TestPeer.Loss(1, "rolled back"));
    }

    @Test
    void anIncarnationIsStoredBeforeItsHandshakeIsAccepted() throws Exception {
        try (TestPeer a = peer(1, new Incarnation(10, 1, 1), bytes -> {
            throw new InvariantError("no disk");
        }); TestPeer b = new TestPeer(2)) {
            Map<Long, String> urls = Map.of(1L, a.url(), 2L, b.url());
            a.transport.members(urls);
            b.transport.members(urls);
            assertThat(TestPeer.next(a.failures)).hasMessage("no disk");
            assertThat(a.received).isEmpty();
        }
    }

    @Test
    void aClaimThatThisMemberLostDataOnlyClosesTheConnection() throws Exception {
        try (TestPeer a = peer(1, new Incarnation(10, 4, 4))) {
            a.transport.members(Map.of(1L, a.url(), 2L, "http://127.0.0.1:1"));
            for (String known : new String[]{"000000000000000b/4/0000000000000004", "000000000000000a/5/0000000000000004",
                    "000000000000000a/4/0000000000000005"}) {
                Map<String, String> headers = RawPeer.handshake(2, 1, 7, 1);
                headers.put("Raftd-Known-Incarnation", known);
                try (RawPeer raw = new RawPeer(a.port).open(PeerPaths.STREAM, headers)) {
                    assertThat(raw.rest()).startsWith("HTTP/1.1 409").contains("receiver_lost_data");
                }
            }
            assertThat(a.losses).isEmpty();
        }
    }
}
