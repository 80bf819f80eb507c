package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.raftd.it.Dist;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.protocol.etcd.EtcdApi.AlarmRequest.AlarmAction;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Relays the gRPC calls of a copy to the members of its source, and holds chosen ones. It does not relay `/metrics`, so a switch must skip
/// the check for other clients. Thread-safe.
final class SourceProxy implements AutoCloseable {
    /// A copy forwards each write as a transaction.
    static final Predicate<Relayed> WRITES = call -> call.method.endsWith("/Txn");
    static final Predicate<Relayed> WATCHES = call -> call.method.endsWith("/Watch");
    /// The calls that raise a fence.
    static final Predicate<Relayed> FENCES = call -> call.isAlarm(AlarmAction.ACTIVATE);
    static final Predicate<Relayed> FENCE_REMOVALS = call -> call.isAlarm(AlarmAction.DEACTIVATE);
    private static final long WAIT_SECONDS = 180;
    /// Keeps all fields as unknown ones, so it serves for any message.
    private static final MethodDescriptor.Marshaller<Empty> ANY = ProtoUtils.marshaller(Empty.getDefaultInstance());

    /// Would print a stack trace for each request for metrics. The field keeps the logger and its level alive.
    private static final Logger CONNECTION_LOG = Logger.getLogger("io.grpc.netty.NettyServerTransport.connections");

    static {
        CONNECTION_LOG.setLevel(Level.WARNING);
    }

    record Relayed(String method, Empty request) {
        private boolean isAlarm(AlarmAction action) {
            try {
                return method.endsWith("/Alarm") && EtcdApi.AlarmRequest.parseFrom(request.toByteString()).getAction() == action;
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
        }
    }

    /// Holds the messages of some calls until it is released.
    static final class Hold {
        private final Predicate<Relayed> calls;
        private final AtomicInteger count = new AtomicInteger();
        private final CountDownLatch arrived = new CountDownLatch(1);
        private final CountDownLatch released = new CountDownLatch(1);

        private Hold(Predicate<Relayed> calls) {
            this.calls = calls;
        }

        private void pass(Relayed call) throws InterruptedException {
            if (calls.test(call)) {
                count.incrementAndGet();
                arrived.countDown();
                released.await();
            }
        }

        void awaitMessage() throws InterruptedException {
            assertThat(arrived.await(WAIT_SECONDS, TimeUnit.SECONDS)).as("a message to hold has arrived").isTrue();
        }

        /// Includes the messages that have passed after the release.
        int count() {
            return count.get();
        }

        void release() {
            released.countDown();
        }
    }

    private final List<StoreProcess> sources;
    private final List<Integer> ports;
    private final List<Hold> requestHolds = new CopyOnWriteArrayList<>();
    private final List<Hold> responseHolds = new CopyOnWriteArrayList<>();
    private final List<Server> servers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    SourceProxy(List<StoreProcess> sources) {
        this.sources = sources;
        ports = Dist.freePorts(sources.size());
    }

    /// The flag with which a copy uses this proxy.
    String follow() {
        return "--follow=" + ports.stream().map(port -> "http://127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /// A held request reaches the source after the release, even if the copy has given the call up.
    Hold holdRequests(Predicate<Relayed> calls) {
        Hold hold = new Hold(calls);
        requestHolds.add(hold);
        return hold;
    }

    Hold holdResponses(Predicate<Relayed> calls) {
        Hold hold = new Hold(calls);
        responseHolds.add(hold);
        return hold;
    }

    /// May be called again after [#close].
    synchronized void open() throws IOException {
        for (int i = 0; i < sources.size(); i++) {
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", sources.get(i).port()).usePlaintext().build();
            channels.add(channel);
            servers.add(NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(i)))
                    .fallbackHandlerRegistry(allMethodsOf(channel)).build().start());
        }
    }

    private HandlerRegistry allMethodsOf(Channel source) {
        return new HandlerRegistry() {
            @Override
            public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
                // a copy sends one request in each call, also in a watch
                MethodDescriptor<Empty, Empty> method = MethodDescriptor.newBuilder(ANY, ANY).setFullMethodName(name)
                        .setType(MethodDescriptor.MethodType.SERVER_STREAMING).build();
                return ServerMethodDefinition.create(method, (call, headers) -> listen(call,
                        ClientInterceptors.intercept(source, MetadataUtils.newAttachHeadersInterceptor(headers))));
            }
        };
    }

    private ServerCall.Listener<Empty> listen(ServerCall<Empty, Empty> call, Channel source) {
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Empty request) {
                Relayed relayed = new Relayed(call.getMethodDescriptor().getFullMethodName(), request);
                // only a watch is cancelled together with the copy's call
                Context context = WATCHES.test(relayed) ? Context.current() : Context.ROOT;
                Thread.startVirtualThread(context.wrap(() -> relay(relayed, call, source)));
            }
        };
    }

    private void relay(Relayed relayed, ServerCall<Empty, Empty> call, Channel source) {
        try {
            pass(requestHolds, relayed);
            Iterator<Empty> responses = ClientCalls.blockingServerStreamingCall(source, call.getMethodDescriptor(), CallOptions.DEFAULT,
                    relayed.request);
            call.sendHeaders(new Metadata());
            while (responses.hasNext()) {
                pass(responseHolds, relayed);
                call.sendMessage(responses.next());
            }
            call.close(Status.OK, new Metadata());
        } catch (StatusRuntimeException e) {
            call.close(e.getStatus(), new Metadata());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void pass(List<Hold> holds, Relayed call) throws InterruptedException {
        for (Hold hold : holds) {
            hold.pass(call);
        }
    }

    /// Ends all connections, refuses new ones, and drops the held messages. Later messages are not held.
    @Override
    public synchronized void close() {
        try {
            for (Server server : servers) {
                server.shutdownNow().awaitTermination();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        channels.forEach(ManagedChannel::shutdownNow);
        servers.clear();
        channels.clear();
        requestHolds.forEach(Hold::release);
        responseHolds.forEach(Hold::release);
    }
}
