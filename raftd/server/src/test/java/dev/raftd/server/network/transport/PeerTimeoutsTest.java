package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.network.tls.PortTls;
import dev.raftd.server.network.transport.TransportConfig.TransportLimits;
import dev.raftd.server.replica.membership.PeerProbe.ProbeResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PeerTimeoutsTest {
    @ParameterizedTest
    @CsvSource({"100, 1000", "1000, 1000", "6000, 6000", "600000, 10000"})
    void theLimitsOfALinkFollowFromTheElectionTimeout(long electionMillis, int unitMillis) {
        TransportLimits limits = TransportLimits.of(PeerTimeouts.of(Duration.ofMillis(electionMillis)));
        assertThat(limits.admission().connectTimeoutMillis()).isEqualTo(unitMillis);
        assertThat(limits.admission().handshakeTimeoutMillis()).isEqualTo(5 * unitMillis);
        assertThat(limits.link().silenceMillis()).isEqualTo(3 * unitMillis);
        assertThat(limits.link().stallMillis()).isEqualTo(unitMillis);
    }

    /// A restarted member is refused as long as its old stream is open and this probe finds nothing.
    @Test
    void aDistantMemberIsFoundAtItsUrl() throws IOException {
        PeerDialer dialer = new PeerDialer(PortTls.withoutOptions(), PeerTimeouts.of(Duration.ofSeconds(10)));
        try (TestPeer peer = new TestPeer(7); NarrowPath path = new NarrowPath(peer.port)) {
            path.delayMillis = 800;
            assertThat(OccupantProbe.ask(dialer, path.url()).presence()).isEqualTo(Occupant.Presence.MEMBER);
            assertThat(new UrlProbe(dialer).probe(path.url())).isEqualTo(new ProbeResult.ClusterMember(TestPeer.CLUSTER, 7));
        }
    }

    /// Each server holds its connection until the other one has been asked, too.
    @Test
    void theProbesOfAHandshakeRunTogether() throws IOException {
        PeerDialer dialer = new PeerDialer(PortTls.withoutOptions(), PeerTimeouts.of(Duration.ofSeconds(10)));
        try (ServerSocket first = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket second = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(() -> {
                try (Socket _ = first.accept()) {
                    second.accept().close();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            List<String> urls = List.of("http://127.0.0.1:" + first.getLocalPort(), "http://127.0.0.1:" + second.getLocalPort());
            assertThat(new SenderAddresses(null, dialer, null, null, null, null).occupants(urls).values()).extracting(Occupant::presence)
                    .containsExactly(Occupant.Presence.NO_MEMBER, Occupant.Presence.NO_MEMBER);
        }
    }

    @Test
    void aLateMemberIsNeitherAbsentNorAnotherProgram() throws IOException {
        PeerDialer dialer = new PeerDialer(PortTls.withoutOptions(), new PeerTimeouts(300));
        try (TestPeer peer = new TestPeer(7); NarrowPath path = new NarrowPath(peer.port)) {
            path.delayMillis = TestPeer.WAIT_SECONDS * 1_000;
            assertThat(OccupantProbe.ask(dialer, path.url()).presence()).isEqualTo(Occupant.Presence.SILENT);
            assertThat(new UrlProbe(dialer).probe(path.url())).isEqualTo(new ProbeResult.TimedOut());
        }
    }
}
