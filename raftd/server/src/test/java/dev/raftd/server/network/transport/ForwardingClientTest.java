package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.base.memory.Budget;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Scanner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class ForwardingClientTest {
    @Test
    @Tag("full")
    @Tag("gate")
    void theIdleConnectionToASilentPeerIsClosed() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ForwardingClient client = new ForwardingClient(new PeerDialer(), new Budget(1))) {
            byte[] body = "the body".getBytes(StandardCharsets.US_ASCII);
            var call = client.send("http://127.0.0.1:" + silent.getLocalPort(), ForwardingClient.PeerRequest.grpc("/a/B", body), Map.of(),
                    60_000);
            try (Socket peer = silent.accept(); Scanner in = new Scanner(peer.getInputStream(), StandardCharsets.ISO_8859_1)) {
                // less than the minute after which the pool closes any idle connection
                peer.setSoTimeout(45_000);
                assertThat(in.findWithinHorizon("the body", 0)).isNotNull();
                call.cancel(false);
                assertThat(in.findWithinHorizon("never sent", 0)).isNull();
                assertThat(in.ioException()).as("the connection ends without a timeout").isNull();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "DELETE"})
    void onlyAReadIsRepeatedIfItsPooledConnectionIsBroken(String method) throws Exception {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ForwardingClient client = new ForwardingClient(new PeerDialer(), new Budget(1))) {
            port.setSoTimeout(20_000);
            String url = "http://127.0.0.1:" + port.getLocalPort();
            var request = new ForwardingClient.PeerRequest(method, "/a", null, new byte[0]);
            var call = client.send(url, request, Map.of(), 60_000);
            try (Socket peer = port.accept()) {
                answer(peer);
                assertThat(call.get().status()).isEqualTo(204);
                call = client.send(url, request, Map.of(), 60_000);
                assertThat(peer.getInputStream().read()).isEqualTo(method.charAt(0));
            }
            if (request.isRead()) {
                try (Socket peer = port.accept()) {
                    answer(peer);
                    assertThat(call.get().status()).isEqualTo(204);
                }
            } else {
                assertThatThrownBy(call::get).hasCauseInstanceOf(IOException.class);
                port.setSoTimeout(1);
                assertThatThrownBy(port::accept).isInstanceOf(SocketTimeoutException.class);
            }
        }
    }

    private static void answer(Socket peer) throws IOException {
        assertThat(new Scanner(peer.getInputStream(), StandardCharsets.ISO_8859_1).findWithinHorizon("\r\n\r\n", 0)).isNotNull();
        peer.getOutputStream().write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    }
}
