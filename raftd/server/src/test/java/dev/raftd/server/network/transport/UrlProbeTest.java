package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.TestPorts;
import dev.raftd.server.replica.membership.PeerProbe.ProbeResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class UrlProbeTest {
    private final UrlProbe probe = new UrlProbe(new PeerDialer(), TestPeer.WAIT_SECONDS * 1_000);

    @Test
    void aMemberReportsItsId() throws IOException {
        try (TestPeer peer = new TestPeer(7)) {
            assertThat(probe.probe(peer.url())).isEqualTo(new ProbeResult.ClusterMember(TestPeer.CLUSTER, 7));
        }
    }

    @Test
    void aClosedPortIsReported() {
        assertThat(probe.probe(TestPorts.reserveUrl())).isEqualTo(new ProbeResult.NoResponse());
    }

    @Test
    void anUnresolvedHostNameIsReported() {
        assertThat(probe.probe("http://nowhere.invalid:2380")).isEqualTo(new ProbeResult.Unresolved("nowhere.invalid"));
    }

    @Test
    void otherServersAreDescribed() throws IOException {
        assertThat(probeServerWithResponse("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n"))
                .isEqualTo(new ProbeResult.Other("it answered 404"));
        assertThat(probeServerWithResponse("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}")).isEqualTo(
                new ProbeResult.Other("its response is not from raftd"));
        assertThat(probeServerWithResponse("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n<a/>")).isEqualTo(
                new ProbeResult.Other("its response is not from raftd"));
        assertThat(probeServerWithResponse("220 smtp ready\r\n")).isEqualTo(new ProbeResult.Other("it does not respond over HTTP"));
    }

    @Test
    void incompleteResponsesAreRejected() throws IOException {
        for (String body : List.of("{}", "null", "{\"clusterId\":\"c-1\"}")) {
            assertThat(probeServerWithResponse("HTTP/1.1 200 OK\r\n" + PeerPaths.MEMBER + ": 7\r\nContent-Length: " + body.length()
                    + "\r\n\r\n" + body)).as(body).isEqualTo(new ProbeResult.Other("its response is not from raftd"));
        }
    }

    @Test
    void theLargestIdIsSupported() throws IOException {
        try (TestPeer peer = new TestPeer(Long.MAX_VALUE)) {
            assertThat(probe.probe(peer.url())).isEqualTo(new ProbeResult.ClusterMember(TestPeer.CLUSTER, Long.MAX_VALUE));
        }
    }

    private ProbeResult probeServerWithResponse(String answer) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> serve(server, answer));
            return probe.probe("http://127.0.0.1:" + server.getLocalPort());
        }
    }

    /// The probe opens a first connection only to check whether the port is open.
    private static void serve(ServerSocket server, String answer) {
        try {
            server.accept().close();
            try (Socket socket = server.accept()) {
                byte[] request = new byte[1000];
                int read = socket.getInputStream().read(request);
                if (read > 0) {
                    socket.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
                }
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
