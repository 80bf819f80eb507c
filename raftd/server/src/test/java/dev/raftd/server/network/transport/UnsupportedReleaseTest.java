package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Problem;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.network.net.ListenerRole;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Member 2 receives handshakes of member 1 from before 0.6.0.
@Timeout(TestPeer.WAIT_SECONDS)
class UnsupportedReleaseTest {
    private static final String ADVICE = "member 1 runs a release before 0.6.0, which allows no rolling upgrade; "
            + "stop all members, and start the new release on each";

    private static Map<String, String> withoutLastIndex() {
        Map<String, String> headers = RawPeer.handshake(1, 2, 77, 1);
        headers.remove("Raftd-Last-Index");
        return headers;
    }

    static Stream<Map<String, String>> handshakes() {
        Map<String, String> otherNames = withoutLastIndex();
        otherNames.put("Raftd-Life", otherNames.remove("Raftd-Incarnation"));
        return Stream.of(withoutLastIndex(), otherNames);
    }

    private static String answer(int port, String path, Map<String, String> handshake) throws IOException {
        try (RawPeer raw = new RawPeer(port).open(path, handshake)) {
            return raw.rest();
        }
    }

    private static Link link(TestPeer peer) {
        return peer.transport.links().getFirst();
    }

    @ParameterizedTest
    @MethodSource("handshakes")
    void theRejectionHasTheAdviceAndStopsNeitherMember(Map<String, String> handshake) throws IOException {
        try (TestPeer member = new TestPeer(2)) {
            member.removed.add(1L);
            for (String path : List.of(PeerPaths.STREAM, PeerPaths.SNAPSHOT)) {
                assertThat(answer(member.port, path, handshake)).startsWith("HTTP/1.1 400").contains("wrong_version", ADVICE);
            }
            assertThat(List.of(member.signs, member.removalReporters, member.losses, member.failures)).allMatch(queue -> queue.isEmpty());
        }
    }

    @Test
    void theLinkToTheSenderIsDownUntilItIsUpgraded() throws Exception {
        try (TestPeer member = new TestPeer(2); TestPeer sender = new TestPeer(1)) {
            // the sender accepts a stream, but does not learn where to open its own
            sender.transport.members(Map.of(1L, sender.url(), 2L, "http://127.0.0.1:1"));
            member.transport.members(Map.of(1L, sender.url()));
            assertThat(TestPeer.next(sender.signs)).isEqualTo("opened 2");

            Link link;
            do {
                answer(member.port, PeerPaths.STREAM, withoutLastIndex());
                link = link(member);
            } while (!link.cause().equals("unsupported_release"));
            assertThat(link.detail()).isEqualTo(ADVICE);
            assertThat(TestPeer.next(sender.signs)).isEqualTo("ended 2");

            TestPeer.introduce(member, sender);
            assertThat(link(member).connected()).isTrue();
        }
    }

    @Test
    void aStrayHandshakeDoesNotDisconnectAPeerWithAnOpenStream() throws Exception {
        try (TestPeer member = new TestPeer(2); TestPeer peer = new TestPeer(1)) {
            TestPeer.introduce(member, peer);
            assertThat(answer(member.port, PeerPaths.STREAM, withoutLastIndex())).contains(ADVICE);
            member.transport.send(HttpTransportTest.emptyAppend(2, 1, 5));
            assertThat(TestPeer.next(peer.received)).isEqualTo(HttpTransportTest.emptyAppend(2, 1, 5));
            assertThat(member.unreachable).isEmpty();
        }
    }

    @Test
    void aMemberOfAnotherClusterIsNoReasonToStopThisOne() throws IOException {
        Map<String, String> handshake = withoutLastIndex();
        handshake.put("Raftd-Cluster", "other");
        try (TestPeer member = new TestPeer(2)) {
            assertThat(answer(member.port, PeerPaths.STREAM, handshake)).contains("wrong_cluster").doesNotContain("stop all members");
        }
    }

    @Test
    void aSupportedReleaseMayAnnounceALowerFormatLevel() throws IOException {
        Map<String, String> handshake = RawPeer.handshake(1, 2, 77, 1);
        handshake.put("Raftd-Format-Level", "7");
        try (TestPeer member = new TestPeer(2)) {
            member.transport.members(Map.of(1L, "http://127.0.0.1:1", 2L, member.url()));
            try (RawPeer raw = new RawPeer(member.port).open(PeerPaths.STREAM, handshake)) {
                assertThat(raw.head()).startsWith("HTTP/1.1 100").contains(PeerPaths.SERVES_ECHO);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("handshakes")
    void anEmptyMemberStillLearnsThatAClusterExpectsIt(Map<String, String> handshake) throws IOException {
        PeerState empty = new PeerState(PeerState.Phase.EMPTY, 0, List.of(), null, 0);
        try (WaitingPorts ports = new WaitingPorts(empty, Problem.of(503, ErrorCode.NO_LEADER.toString(), "waiting", null, "wait"));
                RawPeer raw = new RawPeer(ports.port(ListenerRole.PEERS).bind("127.0.0.1", 0, null))) {
            assertThat(raw.open(PeerPaths.STREAM, handshake).head()).startsWith("HTTP/1.1 503");
            assertThat(ports.awaitCaller(0, 0)).isEqualTo(new CallingMember(TestPeer.CLUSTER, 1, "", 2, false));
        }
    }
}
