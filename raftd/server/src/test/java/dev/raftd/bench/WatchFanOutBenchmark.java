package dev.raftd.bench;

import com.google.protobuf.ByteString;
import dev.raftd.TestPorts;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.start.command.Main;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/// Time from a put until the last of the watches on its prefix has received it. The member runs in a separate process; the client has one
/// connection and does not decode what it receives.
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(1)
@State(Scope.Benchmark)
public class WatchFanOutBenchmark {
    private static final MethodDescriptor<EtcdApi.PutRequest, Integer> PUT = method(MethodDescriptor.MethodType.UNARY, "KV/Put",
            ProtoUtils.marshaller(EtcdApi.PutRequest.getDefaultInstance()));
    private static final MethodDescriptor<EtcdApi.WatchRequest, Integer> WATCH = method(MethodDescriptor.MethodType.BIDI_STREAMING,
            "Watch/Watch", ProtoUtils.marshaller(EtcdApi.WatchRequest.getDefaultInstance()));
    private static final EtcdApi.PutRequest REQUEST = EtcdApi.PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("p/k"))
            .setValue(ByteString.copyFrom(new byte[256])).build();

    @Param({"1", "1000"})
    int watches;

    private final Semaphore received = new Semaphore(0);
    private Path dir;
    private Process member;
    private ManagedChannel channel;

    private static <T> MethodDescriptor<T, Integer> method(MethodDescriptor.MethodType type, String name,
            MethodDescriptor.Marshaller<T> requests) {
        return MethodDescriptor.<T, Integer>newBuilder().setType(type).setFullMethodName("etcdserverpb." + name)
                .setRequestMarshaller(requests).setResponseMarshaller(new Sizes()).build();
    }

    /// Reads only the size of a response.
    private static final class Sizes implements MethodDescriptor.Marshaller<Integer> {
        @Override
        public InputStream stream(Integer value) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Integer parse(InputStream response) {
            try {
                return response.available();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private final class Receiver implements StreamObserver<Integer> {
        @Override
        public void onNext(Integer bytes) {
            received.release();
        }

        @Override
        public void onError(Throwable t) {}

        @Override
        public void onCompleted() {}
    }

    @Setup(Level.Trial)
    public void open() throws IOException, InterruptedException {
        dir = Files.createTempDirectory("fan-out");
        int client = TestPorts.reserve();
        member = new ProcessBuilder(ProcessHandle.current().info().command().orElseThrow(), "-Xmx1g", "-cp",
                System.getProperty("java.class.path"), Main.class.getName(), "start", "--id", "1", "--peers",
                "1=http://127.0.0.1:" + TestPorts.reserve(), "--listen-client", "http://127.0.0.1:" + client, "--data-dir",
                dir.resolve("data").toString()).redirectErrorStream(true).redirectOutput(dir.resolve("log").toFile()).start();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", client).usePlaintext().directExecutor().build();
        ClientCalls.blockingUnaryCall(channel, PUT, CallOptions.DEFAULT.withWaitForReady(), REQUEST);
        StreamObserver<EtcdApi.WatchRequest> requests = ClientCalls.asyncBidiStreamingCall(channel.newCall(WATCH, CallOptions.DEFAULT),
                new Receiver());
        EtcdApi.WatchCreateRequest create = EtcdApi.WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("p/"))
                .setRangeEnd(ByteString.copyFromUtf8("p0")).build();
        for (int i = 0; i < watches; i++) {
            requests.onNext(EtcdApi.WatchRequest.newBuilder().setCreateRequest(create).build());
        }
        received.acquire(watches);
    }

    @Benchmark
    public void put() throws InterruptedException {
        ClientCalls.blockingUnaryCall(channel, PUT, CallOptions.DEFAULT, REQUEST);
        received.acquire(watches);
    }

    @TearDown(Level.Trial)
    public void close() throws IOException, InterruptedException {
        channel.shutdownNow();
        member.destroy();
        member.waitFor();
        try (Stream<Path> files = Files.walk(dir)) {
            files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
        }
    }
}
