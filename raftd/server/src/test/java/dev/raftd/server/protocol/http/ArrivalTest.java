package dev.raftd.server.protocol.http;

import static dev.raftd.server.protocol.http.RawHttp2Client.DATA;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_STREAM;
import static dev.raftd.server.protocol.http.RawHttp2Client.GOAWAY;
import static dev.raftd.server.protocol.http.RawHttp2Client.HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.SETTINGS;
import static dev.raftd.server.protocol.http.RawHttp2Client.block;
import static dev.raftd.server.protocol.http.RawHttp2Client.call;
import static dev.raftd.server.protocol.http.RawHttp2Client.frame;
import static dev.raftd.server.protocol.http.RawHttp2Client.join;
import static dev.raftd.server.protocol.http.RawHttp2Client.message;
import static dev.raftd.server.protocol.http.RawHttp2Client.repeat;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.network.tls.TestPki;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A client port whose member has not caught up yet.
class ArrivalTest {
    /// A range of the key "a".
    private static final byte[] CALL = join(frame(HEADERS, END_HEADERS, 1, call("/etcdserverpb.KV/Range")),
            frame(DATA, END_STREAM, 1, message(0, 3, new byte[]{10, 1, 'a'})));

    private final ClientServer server = new FakeRequests().port(1);
    private final int port;
    private final Socket socket;
    private final RawHttp2Client client;

    ArrivalTest() throws IOException {
        port = server.port(ListenerRole.CLIENTS).bind("127.0.0.1", 0, null);
        server.acceptHttp();
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        client = new RawHttp2Client(socket);
        TestPki.await(() -> List.copyOf(server.channels).stream().filter(channel -> channel.pipeline().get(HeldConnection.class) != null)
                .findAny());
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    private RawClient.Response get(String target) throws IOException {
        return RawClient.ask(port, RawClient.request("GET " + target, ""));
    }

    @Test
    void aClientThatWaitsForTheSettingsGetsThemWhenTheMemberTakesCalls() throws IOException {
        assertThat(get("/version").status()).isEqualTo(200);
        assertThat(socket.getInputStream().available()).isZero();
        server.takeCalls();
        assertThat(client.await(_ -> true).type()).isEqualTo(SETTINGS);
        assertThat(client.send(CALL).end(1).grpcStatus()).isZero();
    }

    @Test
    void aCallThatWasSentAheadIsAnsweredThen() throws IOException {
        client.send(CALL);
        assertThat(get("/health").status()).isEqualTo(503);
        assertThat(socket.getInputStream().available()).isZero();
        server.takeCalls();
        assertThat(client.end(1).grpcStatus()).isZero();
    }

    @Test
    void anotherRequestOverHttp2IsAnsweredAtOnceEvenIfItArrivesInPieces() throws IOException {
        for (byte piece : frame(HEADERS, END_HEADERS | END_STREAM, 1,
                block(":method", "GET", ":scheme", "http", ":path", "/livez", ":authority", "localhost"))) {
            client.send(new byte[]{piece});
        }
        assertThat(client.await(HEADERS).headers().status()).hasToString("200");
    }

    @Test
    void onlyTheChecksThatNeedTheClusterFail() throws IOException {
        assertThat(get("/livez").status()).isEqualTo(200);
        assertThat(get("/health?serializable=true").status()).isEqualTo(200);
        server.takeCalls();
        assertThat(get("/health").body()).contains("\"false\"", "catching up");
        assertThat(get("/readyz").body()).contains("[-]linearizable_read failed");
        server.completeArrival();
        assertThat(get("/readyz").status()).isEqualTo(200);
    }

    @Test
    void aBadFrameIsReported() throws IOException {
        assertThat(client.send(frame(SETTINGS, 0, 0, new byte[1])).await(GOAWAY).errorCode()).isPositive();
    }

    @Test
    void theInputOfAHeldConnectionIsLimited() throws IOException {
        int unknownType = 0x7f;
        assertThat(client.send(repeat(frame(unknownType, 0, 0, new byte[10_000]), 14)).await(SETTINGS)).isNotNull();
    }

    @Test
    void aMemberThatStopsSendsNoSettings() throws IOException {
        server.drain();
        server.takeCalls();
        server.close();
        assertThat(client.await(_ -> true)).isNull();
    }
}
