package dev.raftd.server.protocol.http;

import static dev.raftd.server.protocol.http.RawHttp2Client.ACK;
import static dev.raftd.server.protocol.http.RawHttp2Client.DATA;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_STREAM;
import static dev.raftd.server.protocol.http.RawHttp2Client.GOAWAY;
import static dev.raftd.server.protocol.http.RawHttp2Client.HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.PING;
import static dev.raftd.server.protocol.http.RawHttp2Client.SETTINGS;
import static dev.raftd.server.protocol.http.RawHttp2Client.frame;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.raftd.server.network.net.HttpConfig.Times;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member sends its gRPC clients away in two steps.
@Timeout(120)
final class GoAwayTest extends ServerTest {
    private static final byte[] PUT = EtcdApi.PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build().toByteArray();

    /// The member waits for its clients for longer than any test runs.
    private RawHttp2Client connectToPatientMember() throws IOException {
        serve(new Times(LONG_TIMEOUTS.client(), RawClient.WAIT_MILLIS, RawClient.WAIT_MILLIS, 60 * 60_000));
        return connect();
    }

    private RawHttp2Client connect() throws IOException {
        RawHttp2Client client = new RawHttp2Client(port);
        client.await(SETTINGS);
        return client;
    }

    private CompletableFuture<Void> beginStop() {
        return CompletableFuture.runAsync(server::drain, Thread::startVirtualThread);
    }

    private static int lastStream(RawHttp2Client client) throws IOException {
        return ByteBuffer.wrap(client.await(GOAWAY).payload()).getInt();
    }

    /// Returns the answer to the ping.
    private static byte[] awaitWarning(RawHttp2Client client) throws IOException {
        assertThat(lastStream(client)).isEqualTo(Integer.MAX_VALUE);
        return frame(PING, ACK, 0, client.await(PING).payload());
    }

    private static byte[] head() {
        return frame(HEADERS, END_HEADERS, 1, RawHttp2Client.call("/etcdserverpb.KV/Put"));
    }

    private static byte[] body() {
        return frame(DATA, END_STREAM, 1, RawHttp2Client.message(0, PUT.length, PUT));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCallThatCrossesTheWarningIsServed(boolean stops) throws IOException {
        try (RawHttp2Client client = connectToPatientMember()) {
            CompletableFuture<Void> done = stops ? beginStop() : CompletableFuture.runAsync(() -> server.context.departure().begin(false));
            byte[] answer = awaitWarning(client);
            assertThat(client.send(head()).send(body()).end(1).grpcStatus()).isZero();
            assertThat(lastStream(client.send(answer))).isOne();
            done.join();
        }
    }

    @Test
    void theStopWaitsForTheRestOfARequest() throws IOException {
        try (RawHttp2Client client = connectToPatientMember()) {
            CompletableFuture<Void> stopped = beginStop();
            byte[] answer = awaitWarning(client);
            client.send(head()).send(answer);
            for (int i = 0; i < 2; i++) {
                assertThat(client.send(frame(PING, 0, 0, new byte[8])).await(f -> f.type() == PING || f.type() == GOAWAY).type())
                        .isEqualTo(PING);
            }
            assertThat(stopped).isNotDone();
            assertThat(lastStream(client.send(body()))).isOne();
            stopped.join();
            assertThat(requests.calls).containsExactly("write null");
        }
    }

    @Test
    void theStopWaitsNeitherForAWatchNorForAClientThatHasLeft() throws IOException {
        try (RawHttp2Client watcher = connectToPatientMember()) {
            watcher.send(frame(HEADERS, END_HEADERS, 1, RawHttp2Client.call("/etcdserverpb.Watch/Watch")));
            CompletableFuture<Void> stopped;
            try (RawHttp2Client leaving = connect()) {
                stopped = beginStop();
                awaitWarning(leaving);
            }
            watcher.send(awaitWarning(watcher));
            stopped.join();
            assertThat(lastStream(watcher)).isOne();
        }
    }

    @Test
    void aSilentClientDoesNotPreventTheStop() throws IOException {
        try (RawHttp2Client client = connect()) {
            server.drain();
            awaitWarning(client);
            assertThat(lastStream(client)).isZero();
        }
    }

    @Test
    void aNewConnectionIsClosedDuringTheWarning() throws IOException {
        try (RawHttp2Client client = connectToPatientMember()) {
            CompletableFuture<Void> stopped = beginStop();
            byte[] answer = awaitWarning(client);
            try (RawHttp2Client late = new RawHttp2Client(port)) {
                assertThat(late.await(SETTINGS)).isNull();
            }
            client.send(answer);
            stopped.join();
        }
    }
}
