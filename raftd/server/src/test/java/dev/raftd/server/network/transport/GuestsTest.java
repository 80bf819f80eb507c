package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.TestPorts;
import dev.raftd.api.Evidence;
import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// A member that has missed changes meets peers that it does not know, and finds others at the URLs that it knows.
final class GuestsTest {
    private static final String NOWHERE = TestPorts.reserveUrl();

    private static String answer(TestPeer receiver, Map<String, String> handshake) throws IOException {
        try (RawPeer raw = new RawPeer(receiver.port).open(PeerPaths.STREAM, handshake)) {
            return raw.head();
        }
    }

    private static Map<String, String> handshake(long from, long to, String url) {
        Map<String, String> headers = RawPeer.handshake(from, to, 77, 1);
        headers.put("Raftd-Peer-Url", url);
        return headers;
    }

    @Test
    void anUnknownSenderIsAnsweredAtItsUrl() throws Exception {
        try (TestPeer outdated = new TestPeer(1); TestPeer added = new TestPeer(3)) {
            outdated.transport.members(Map.of(1L, outdated.url(), 2L, NOWHERE));
            added.transport.members(Map.of(1L, NOWHERE, 3L, added.url()));
            assertThat(answer(outdated, handshake(3, 1, added.url()))).startsWith("HTTP/1.1 100");
            assertThat(outdated.transport.peerUrls()).containsExactlyInAnyOrder(NOWHERE, added.url());
            assertThat(outdated.transport.links()).extracting(Evidence.Link::peer).containsExactly(2L);
        }
    }

    @Test
    void messagesPassBothWaysWithoutAThirdMember() throws Exception {
        try (TestPeer outdated = new TestPeer(1); TestPeer added = new TestPeer(3)) {
            outdated.transport.members(Map.of(1L, outdated.url()));
            added.transport.members(Map.of(1L, outdated.url(), 3L, added.url()));
            assertThat(TestPeer.next(added.signs)).isEqualTo("opened 1");
            outdated.transport.send(HttpTransportTest.emptyAppend(1, 3, 5));
            assertThat(TestPeer.next(added.received)).isEqualTo(HttpTransportTest.emptyAppend(1, 3, 5));
        }
    }

    @Test
    void aLinkTakesMessagesOnceItIsConnectedWhileOthersAreStillCreated() throws Exception {
        try (TestPeer sender = new TestPeer(1); TestPeer receiver = new TestPeer(2)) {
            Map<Long, String> urls = new HashMap<>(Map.of(1L, sender.url(), 2L, receiver.url()));
            LongStream.rangeClosed(3, PeerDirectory.GUESTS_MAX).forEach(id -> urls.put(id, NOWHERE));
            receiver.transport.members(Map.of(2L, receiver.url()));
            Thread change = Thread.ofPlatform().start(() -> sender.transport.members(urls));
            assertThat(TestPeer.next(receiver.signs)).isEqualTo("opened 1");
            sender.transport.send(HttpTransportTest.emptyAppend(1, 2, 5));
            change.join();
            assertThat(sender.unreachable).doesNotContain(2L);
            assertThat(TestPeer.next(receiver.received)).isEqualTo(HttpTransportTest.emptyAppend(1, 2, 5));
        }
    }

    @Test
    void theAnswerOfAGuestDoesNotStopAMember() throws Exception {
        try (TestPeer member = new TestPeer(1); TestPeer guest = new TestPeer(3)) {
            member.transport.members(Map.of(1L, member.url()));
            guest.removed.add(1L);
            answer(member, handshake(3, 1, guest.url()));
            assertThat(TestPeer.next(member.unreachable)).isEqualTo(3);
            assertThat(member.removalReporters).isEmpty();

            member.transport.members(Map.of(1L, member.url(), 3L, guest.url()));
            assertThat(TestPeer.next(member.removalReporters)).isEqualTo(3);
        }
    }

    @Test
    void aGuestNeedsAValidUrlAndAnIdThatWasNotRemoved() throws Exception {
        try (TestPeer member = new TestPeer(1)) {
            member.removed.add(8L);
            assertThat(answer(member, handshake(8, 1, NOWHERE))).contains("member_removed");
            assertThat(answer(member, handshake(0, 1, NOWHERE))).contains("unknown_member");
            assertThat(answer(member, handshake(3, 1, "no-url"))).contains("unknown_member");
            assertThat(answer(member, handshake(3, 1, "%zz"))).contains("malformed");
            assertThat(member.transport.peerUrls()).isEmpty();
        }
    }

    @Test
    void guestsNeitherMoveAMemberNorLockItOut() throws Exception {
        try (TestPeer member = new TestPeer(1)) {
            String stored = TestPorts.reserveUrl();
            member.transport.members(Map.of(1L, member.url(), 2L, stored));
            for (long id = 100; id < 100 + KnownPeers.MEMBERS_MAX; id++) {
                answer(member, handshake(id, 1, NOWHERE));
            }
            assertThat(answer(member, handshake(2, 1, NOWHERE))).startsWith("HTTP/1.1 100");
            assertThat(member.transport.peerUrls()).hasSize(PeerDirectory.GUESTS_MAX + 1).contains(stored);
        }
    }

    @Test
    void aSuccessorTellsASenderThatItLostDataOrWasRemoved() throws Exception {
        try (TestPeer successor = new TestPeer(4)) {
            answer(successor, handshake(2, 4, NOWHERE));
            Map<String, String> rolledBack = RawPeer.handshake(2, 1, 76, 1);
            assertThat(answer(successor, rolledBack)).as("a mistyped URL").contains("wrong_receiver");

            successor.removed.addAll(Set.of(1L, 3L));
            assertThat(answer(successor, rolledBack)).contains("data_rolled_back");
            assertThat(answer(successor, handshake(2, 1, NOWHERE))).contains("wrong_receiver");
            assertThat(answer(successor, handshake(3, 1, NOWHERE))).contains("member_removed");
        }
    }
}
