package dev.raftd.it.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.raftd.it.Member;
import dev.raftd.server.protocol.etcd.EtcdApi;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A store of 400 MiB is read in one response, by a member that has less than 64 MiB to spare on and off the heap. Five values fit into a
/// heap region of 4 MiB, so the store occupies 480 MiB.
@Tag("full")
@Tag("soak-load")
@Timeout(900)
final class LargeRangeIT {
    private static final int KEYS = 600;
    private static final int VALUE_BYTES = 700_000;
    private static final long BYTES = (long) KEYS * VALUE_BYTES;
    private static final ByteString FROM = ByteString.copyFromUtf8("secret/");
    private static final ByteString TO = ByteString.copyFromUtf8("secret0");

    /// Counts the bytes of a response without keeping it.
    private static final class Size implements MethodDescriptor.Marshaller<Long> {
        @Override
        public InputStream stream(Long value) {
            throw new UnsupportedOperationException("only responses are measured");
        }

        @Override
        public Long parse(InputStream stream) {
            try {
                return stream.transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static long responseBytes(ManagedChannel channel, Method method, Message.Builder request) {
        return ClientCalls.blockingUnaryCall(channel,
                method.descriptor.toBuilder(method.descriptor.getRequestMarshaller(), new Size()).build(),
                CallOptions.DEFAULT, request.build());
    }

    @Test
    void rangesTransactionsAndDeletionsAreStreamed(@TempDir Path dir) throws Exception {
        try (Member member = Member.alone(dir, Map.of("RAFTD_JAVA_OPTS", "-Xmx540m -XX:MaxDirectMemorySize=64m"), "--quota", "430MiB",
                "--journey-entries", "0", "--record-events", "0");
                HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            member.start();
            member.awaitStartOrExit();
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", member.clientPort()).usePlaintext()
                    .maxInboundMessageSize(Integer.MAX_VALUE).build();
            try {
                ByteString value = ByteString.copyFromUtf8("x".repeat(VALUE_BYTES));
                for (int i = 0; i < KEYS; i++) {
                    responseBytes(channel, Method.PUT,
                            EtcdApi.PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("secret/" + i)).setValue(value));
                }
                EtcdApi.RangeRequest.Builder range = EtcdApi.RangeRequest.newBuilder().setKey(FROM).setRangeEnd(TO).setLimit(10_000);
                assertThat(responseBytes(channel, Method.RANGE, range)).isGreaterThan(BYTES);
                assertThat(responseBytes(channel, Method.TXN, EtcdApi.TxnRequest.newBuilder()
                        .addSuccess(EtcdApi.RequestOp.newBuilder().setRequestPut(EtcdApi.PutRequest.newBuilder().setKey(TO)))
                        .addSuccess(EtcdApi.RequestOp.newBuilder()
                                .setRequestRange(range.setSortOrder(EtcdApi.RangeRequest.SortOrder.DESCEND)))))
                        .isGreaterThan(BYTES);

                HttpRequest json = HttpRequest.newBuilder(URI.create(member.clientUrl + "/v3/kv/range"))
                        .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"c2VjcmV0Lw==\",\"range_end\":\"c2VjcmV0MA==\"}")).build();
                try (InputStream body = http.send(json, HttpResponse.BodyHandlers.ofInputStream()).body()) {
                    assertThat(member.put("other", "value", "other").statusCode()).as("while the response waits for its client")
                            .isEqualTo(200);
                    assertThat(body.transferTo(OutputStream.nullOutputStream())).isGreaterThan(BYTES * 4 / 3);
                }

                assertThat(responseBytes(channel, Method.DELETE,
                        EtcdApi.DeleteRangeRequest.newBuilder().setKey(FROM).setRangeEnd(TO).setPrevKv(true))).isGreaterThan(BYTES);
            } finally {
                channel.shutdownNow();
                assertThat(member.isRunning()).as(member.output()).isTrue();
            }
        }
    }
}
