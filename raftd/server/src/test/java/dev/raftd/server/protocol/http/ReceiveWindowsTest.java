package dev.raftd.server.protocol.http;

import static dev.raftd.server.protocol.http.RawHttp2Client.ACK;
import static dev.raftd.server.protocol.http.RawHttp2Client.DATA;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_STREAM;
import static dev.raftd.server.protocol.http.RawHttp2Client.HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.PING;
import static dev.raftd.server.protocol.http.RawHttp2Client.SETTINGS;
import static dev.raftd.server.protocol.http.RawHttp2Client.WINDOW_UPDATE;
import static dev.raftd.server.protocol.http.RawHttp2Client.frame;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.testing.Eventually;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// How much a client may send at once, and what continues while its requests wait for memory.
@Timeout(120)
final class ReceiveWindowsTest extends ServerTest {
    private static final int DEFAULT_WINDOW_BYTES = 65_535;
    private static final int FRAME_BYTES = 16_000;
    private static final int INITIAL_WINDOW_SIZE = 4;

    private final List<AutoCloseable> clients = new ArrayList<>();

    ReceiveWindowsTest() {
        requests.plan = MemoryPlan.of(MemoryPlan.HEAP_BYTES_MIN);
    }

    @AfterEach
    void disconnect() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
    }

    private static EtcdApi.PutRequest put(int bytes) {
        return EtcdApi.PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setValue(ByteString.copyFrom(new byte[bytes])).build();
    }

    /// A client that keeps track of its windows.
    private final class WindowedClient {
        final RawHttp2Client raw = new RawHttp2Client(port);
        long connectionBytes = DEFAULT_WINDOW_BYTES;
        long streamBytes = DEFAULT_WINDOW_BYTES;
        int stream = -1;

        WindowedClient() throws IOException {
            clients.add(raw);
            ping();
        }

        /// The member sends windows after a batch of input, so the answer to a second ping follows them.
        void ping() throws IOException {
            for (int i = 0; i < 2; i++) {
                assertThat(raw.send(frame(PING, 0, 0, new byte[8])).await(f -> note(f).type() == PING)).isNotNull();
            }
        }

        RawHttp2Client.Frame note(RawHttp2Client.Frame frame) {
            ByteBuffer payload = ByteBuffer.wrap(frame.payload());
            connectionBytes += frame.type() == WINDOW_UPDATE && frame.stream() == 0 ? payload.getInt() : 0;
            while (frame.type() == SETTINGS && frame.flags() != ACK && payload.hasRemaining()) {
                boolean isWindow = payload.getShort() == INITIAL_WINDOW_SIZE;
                int value = payload.getInt();
                streamBytes = isWindow ? value : streamBytes;
            }
            return frame;
        }

        /// What a new call may send without waiting for the member.
        long windowBytes() {
            return Math.min(connectionBytes, streamBytes);
        }

        void call(String method, byte[] request) throws IOException {
            stream += 2;
            raw.send(frame(HEADERS, END_HEADERS, stream, RawHttp2Client.call("/etcdserverpb." + method)));
            byte[] message = RawHttp2Client.message(0, request.length, request);
            for (int at = 0; at < message.length; at += FRAME_BYTES) {
                int end = Math.min(message.length, at + FRAME_BYTES);
                raw.send(frame(DATA, end == message.length ? END_STREAM : 0, stream, Arrays.copyOfRange(message, at, end)));
            }
            connectionBytes -= message.length;
        }

        int status() throws IOException {
            return raw.await(f -> note(f).stream() == stream && f.grpcStatus() >= 0).grpcStatus();
        }
    }

    @Test
    void theLargestRequestFitsIntoTheFirstWindow() throws IOException {
        assertThat(new WindowedClient().windowBytes()).isGreaterThan(1_600_000);
    }

    @Test
    void idleConnectionsLeaveALargeWindowToOneThatNeedsIt() throws IOException {
        long promisedBytes = 0;
        for (int i = 0; i < 50; i++) {
            promisedBytes += new WindowedClient().connectionBytes;
        }
        assertThat(promisedBytes).isLessThan(budget("incomplete_requests").max() / 4);
        WindowedClient busy = new WindowedClient();
        assertThat(busy.windowBytes()).isEqualTo(DEFAULT_WINDOW_BYTES);

        busy.call("KV/Put", put(1_000_000).toByteArray());
        assertThat(busy.status()).isZero();
        busy.ping();
        assertThat(busy.windowBytes()).isGreaterThan(1_500_000);
    }

    @Test
    void aClosedConnectionReturnsItsWindow() throws IOException {
        WindowedClient client = new WindowedClient();
        assertThat(server.context.connectionLimits().windowBytes().used()).isPositive();
        client.raw.close();
        Eventually.until(() -> server.context.connectionLimits().windowBytes().used() == 0);
    }

    @Test
    void pingsAndRenewalsContinueOnACrowdedConnection() throws IOException {
        requests.write(new Command.GrantLease(7, 60), null, _ -> {});
        WindowedClient client = new WindowedClient();
        budget("requests").acquireAnyway(budget("requests").max());
        budget("incomplete_requests").acquireAnyway(budget("incomplete_requests").max() / 2);
        client.call("KV/Put", put(10_000).toByteArray());
        Eventually.until(() -> budget("requests").refusals() > 0);

        client.ping();
        assertThat(client.windowBytes()).as("further large requests wait in the client").isBetween(100L, 1_024L);
        client.call("Lease/LeaseKeepAlive", new byte[]{8, 7});
        assertThat(client.status()).isZero();
        assertThat(requests.calls).containsExactly("write null", "lease 7");
    }

    @Test
    void aBurstOfManyConnectionsWaitsInTheClientsWhileTheirRenewalsAreServed() throws Exception {
        requests.write(new Command.GrantLease(7, 60), null, _ -> {});
        List<TestChannel> channels = Stream.generate(() -> new TestChannel(port)).limit(120).toList();
        clients.addAll(channels);
        long requestBytes = budget("requests").max();
        budget("requests").acquireAnyway(requestBytes);
        EtcdApi.PutRequest put = put(60_000);
        List<Future<EtcdApi.PutResponse>> puts = channels.stream().flatMap(c -> Stream.generate(() -> c.put(put)).limit(20)).toList();
        Eventually.until(() -> budget("incomplete_requests").used() > budget("incomplete_requests").max() / 3);

        for (TestChannel channel : channels) {
            assertThat(channel.call("etcdserverpb.Lease/LeaseKeepAlive", EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(7).build(),
                    EtcdApi.LeaseKeepAliveResponse.getDefaultInstance()).get().getTTL()).isEqualTo(60);
        }

        assertThat(puts).noneMatch(Future::isDone);
        assertThat(budget("incomplete_requests").used()).isLessThan(budget("incomplete_requests").max() / 4 * 3);
        budget("requests").release(requestBytes);
        for (Future<EtcdApi.PutResponse> done : puts) {
            done.get();
        }
    }
}
