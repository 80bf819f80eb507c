package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.grpc.Method;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.lifecycle.follow.SourceMember;
import dev.raftd.server.network.tls.PortTls;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.protocol.source.SourceAccess;
import dev.raftd.server.protocol.source.SourceDialer;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Revisions and batches that exceed a fragment, a log entry, a message or the copy's heap.
@Tag("full")
@Tag("soak-etcd")
final class LargeRevisionsIT extends CopySiteFixture {
    private static final String MANY_OPERATIONS = "--max-txn-ops=10000";

    private static void fill(StoreProcess source, int keys, int keyBytes, long lease) throws InterruptedException {
        int step = Math.min(5_000, 1_000_000 / keyBytes);
        for (int first = 0; first < keys; first += step) {
            source.putAll(IntStream.range(first, first + step)
                    .mapToObj(
                            i -> StoreProcess.putOf("k".repeat(keyBytes - 8) + (10_000_000 + i), "").toBuilder().setLease(lease).build()));
        }
    }

    private StoreProcess copyOf(StoreProcess source, int heapMib) throws IOException {
        StoreProcess copy = site.create(CopySite.Launcher.RAFTD_START, 1);
        copy.javaOptions("-Xmx" + heapMib + "m");
        return copy.start(CopySite.follow(source));
    }

    private static void assertCatchesUp(StoreProcess copy, StoreProcess source) throws InterruptedException {
        copy.awaitRevision(source.put("after", "1"));
        assertThat(copy.hash()).isEqualTo(source.hash());
    }

    @Test
    void aForwardingCopyServesAfterOneDeletionOfManyKeys() throws Exception {
        StoreProcess etcd = site.etcd(MANY_OPERATIONS);
        fill(etcd, 100_000, 20, 0);
        StoreProcess copy = site.copyOf(etcd).forward();
        etcd.delete("k", "l");
        copy.awaitRevision(etcd.revision());
        copy.put("forwarded", "1");
        assertThat(copy.get("forwarded")).isEqualTo("1");
        assertCatchesUp(copy, etcd);
    }

    @ParameterizedTest
    @CsvSource({"1000000, 10", "10000, 10000"})
    void aDeletionOfAlmostAFullIndexIsCopiedAndResumed(int keys, int keyBytes) throws Exception {
        // etcd derives the timeout of a request from that of an election
        StoreProcess etcd = site.etcd(MANY_OPERATIONS, "--election-timeout=20000");
        fill(etcd, keys, keyBytes, 0);
        StoreProcess copy = copyOf(etcd, 600);
        long revision = etcd.delete("k", "l");
        copy.awaitRevision(revision);
        copy.restart();
        etcd.etcdctl("compact", Long.toString(revision));
        assertCatchesUp(copy, etcd);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRevocationOfManyKeysIsCopied(boolean isRaftd) throws Exception {
        StoreProcess source = isRaftd ? site.raftd(MANY_OPERATIONS) : site.etcd(MANY_OPERATIONS);
        long lease = source.grant(3_600);
        fill(source, 100_000, 20, lease);
        StoreProcess copy = site.copyOf(source);
        source.revoke(lease);
        assertCatchesUp(copy, source);
    }

    /// A real etcd needs about 10 GB of memory to reach this limit.
    @Test
    void onlyABatchAboveGrpcsLimitIsRequestedInFragments() throws Exception {
        List<String> requests = new CopyOnWriteArrayList<>();
        ServerServiceDefinition status = ServerServiceDefinition.builder("etcdserverpb.Maintenance")
                .addMethod(Method.STATUS.descriptor, ServerCalls.asyncUnaryCall((_, responses) -> {
                    responses.onNext(EtcdApi.StatusResponse.newBuilder().setVersion("3.5.30").build());
                    responses.onCompleted();
                })).build();
        ServerServiceDefinition watches = ServerServiceDefinition.builder("etcdserverpb.Watch")
                .addMethod(
                        MethodDescriptor
                                .newBuilder(ProtoUtils.marshaller(EtcdApi.WatchRequest.getDefaultInstance()),
                                        ProtoUtils.marshaller(EtcdApi.WatchResponse.getDefaultInstance()))
                                .setFullMethodName("etcdserverpb.Watch/Watch").setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                                .build(),
                        ServerCalls.asyncServerStreamingCall((message, responses) -> {
                            EtcdApi.WatchCreateRequest request = message.getCreateRequest();
                            requests.add(request.getStartRevision() + " " + request.getFragment());
                            responses.onNext(EtcdApi.WatchResponse.newBuilder().addEvents(EtcdApi.Event.newBuilder()
                                    .setKv(EtcdApi.KeyValue.newBuilder().setModRevision(request.getStartRevision()))).build());
                            responses.onError(
                                    Status.RESOURCE_EXHAUSTED.withDescription("trying to send message larger than max").asException());
                        }))
                .build();
        Server fake = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).addService(status)
                .addService(watches).build().start();
        PortTls tls = PortTls.withoutOptions();
        Path scratch = site.newPath("scratch");
        try (SourceMember member = new SourceDialer(new SourceAccess(List.of(), tls.settings(), null, false), tls,
                () -> RealDisk.open(scratch))
                .connect("http://127.0.0.1:" + fake.getPort(), 0); SourceMember.EventStream watch = member.watch(2)) {
            for (long revision = 2; revision <= 4; revision++) {
                assertThat(watch.next().events().getFirst().modRevision()).isEqualTo(revision);
            }
            assertThat(requests).containsExactly("2 false", "3 true", "4 false");
        } finally {
            fake.shutdownNow();
        }
    }

    @Test
    void aBacklogOfLargeValuesMayExceedTheHeap() throws Exception {
        StoreProcess etcd = site.etcd("--max-request-bytes=11000000");
        StoreProcess copy = copyOf(etcd, 256);
        copy.kill();
        for (int i = 0; i < 300; i++) {
            etcd.put("k", "v".repeat(i % 100 == 0 ? 10 << 20 : 1 << 20));
        }
        copy.restart();
        assertCatchesUp(copy, etcd);
    }
}
