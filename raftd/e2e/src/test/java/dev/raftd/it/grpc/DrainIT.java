package dev.raftd.it.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import dev.raftd.server.protocol.etcd.EtcdApi;
import io.grpc.CallOptions;
import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannel;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A client that spreads its calls over all members, as etcd's clients do, does not notice that a follower is stopped.
@Tag("gate")
@Timeout(600)
final class DrainIT {
    private static final int WRITERS = 16;

    /// Resolves `members:///` to fixed addresses.
    private static final class Members extends NameResolverProvider {
        private final List<EquivalentAddressGroup> addresses;

        Members(List<Member> members) {
            addresses = members.stream()
                    .map(member -> new EquivalentAddressGroup(new InetSocketAddress(InetAddress.getLoopbackAddress(), member.clientPort())))
                    .toList();
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        @Override
        protected int priority() {
            return 0;
        }

        @Override
        public String getDefaultScheme() {
            return "members";
        }

        @Override
        public NameResolver newNameResolver(URI target, NameResolver.Args args) {
            return new NameResolver() {
                @Override
                public String getServiceAuthority() {
                    return "localhost";
                }

                @Override
                public void start(NameResolver.Listener2 listener) {
                    listener.onResult(
                            NameResolver.ResolutionResult.newBuilder().setAddressesOrError(StatusOr.fromValue(addresses)).build());
                }

                @Override
                public void shutdown() {}
            };
        }
    }

    @Test
    void noPutFailsWhileAFollowerStops(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 3);
                ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
            Member leader = cluster.awaitLeader();
            Member follower = cluster.members().stream().filter(member -> member != leader).findAny().orElseThrow();
            Members members = new Members(cluster.members());
            NameResolverRegistry.getDefaultRegistry().register(members);
            ManagedChannel channel = NettyChannelBuilder.forTarget("members:///").defaultLoadBalancingPolicy("round_robin").usePlaintext()
                    .build();
            AtomicInteger written = new AtomicInteger();
            AtomicBoolean stop = new AtomicBoolean();
            List<Future<?>> running = new ArrayList<>();
            try {
                for (int i = 0; i < WRITERS; i++) {
                    running.add(writers.submit(() -> {
                        while (!stop.get()) {
                            ClientCalls.blockingUnaryCall(channel, Method.PUT.descriptor, CallOptions.DEFAULT,
                                    EtcdApi.PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
                            written.incrementAndGet();
                        }
                    }));
                }
                RealCluster.await("writes", () -> written.get() > 50 * WRITERS, follower::output);
                assertThat(follower.stop()).isZero();
                stop.set(true);
                for (Future<?> writer : running) {
                    writer.get();
                }
            } finally {
                stop.set(true);
                channel.shutdownNow();
                NameResolverRegistry.getDefaultRegistry().deregister(members);
            }
        }
    }
}
