package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.RealCluster;
import dev.raftd.it.grpc.EtcdClient.Answer;
import dev.raftd.it.grpc.Method;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/// A client that repeats a call on its own thread, and can move to another server. Closing it throws the assertion that has ended it.
final class RepeatedCall implements AutoCloseable {
    private static final Duration KEEP_ALIVE_PAUSE = Duration.ofMillis(200);
    private static final int SUCCESSES_AWAITED = 5;

    @FunctionalInterface
    interface Attempt {
        /// Returns whether the call has succeeded.
        boolean run(StoreProcess server) throws InterruptedException;
    }

    private final AtomicLong successes = new AtomicLong();
    private final CompletableFuture<Void> end;
    private volatile StoreProcess server;
    private volatile boolean isStopped;

    RepeatedCall(StoreProcess first, Duration pause, Attempt attempt) {
        server = first;
        end = CompletableFuture.runAsync(() -> repeat(pause, attempt), Thread::startVirtualThread);
    }

    /// Keeps a lease alive, and fails if a server reports that it has ended.
    static RepeatedCall keepAlive(StoreProcess first, long lease) {
        EtcdApi.LeaseKeepAliveRequest request = EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(lease).build();
        return new RepeatedCall(first, KEEP_ALIVE_PAUSE, server -> {
            if (!(server.send(Method.KEEP_ALIVE, request) instanceof Answer.Response(EtcdApi.LeaseKeepAliveResponse renewed))) {
                return false;
            }
            assertThat(renewed.getTTL()).as("the time to live of lease %x at %s", lease, server.url()).isPositive();
            return true;
        });
    }

    private void repeat(Duration pause, Attempt attempt) {
        try {
            while (!isStopped) {
                successes.addAndGet(attempt.run(server) ? 1 : 0);
                Thread.sleep(pause);
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /// Returns once calls have succeeded there.
    void moveTo(StoreProcess next) {
        server = next;
        awaitProgress();
    }

    void awaitProgress() {
        long expected = successes.get() + SUCCESSES_AWAITED;
        RealCluster.await("successful calls at " + server.url(), () -> end.isDone() || successes.get() >= expected,
                server.member()::output);
        end.getNow(null);
    }

    /// Does not wait, and never throws.
    void stop() {
        isStopped = true;
    }

    @Override
    public void close() {
        stop();
        end.join();
    }
}
