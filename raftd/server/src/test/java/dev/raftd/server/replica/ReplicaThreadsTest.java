package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.Evidence;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.raft.Logger;
import dev.raftd.raftpb.Message;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.replica.host.DiskStalledException;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.host.ReplicaListeners;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.replica.membership.PeerProbe;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.server.store.log.SimDisks;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ReplicaThreadsTest {
    /// Ends a test that hangs, on the slowest machine.
    private static final int WAIT_SECONDS = 120;
    private static final int TICK_MILLIS = 5;

    private final Disk disk = SimDisks.fresh();
    private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();

    private static final class NoPeers implements Transport {
        @Override
        public void members(Map<Long, String> peerUrls) {
            // a cluster of one
        }

        @Override
        public List<Evidence.Link> links() {
            return List.of();
        }

        @Override
        public void send(Message message) {
            throw new AssertionError("a single member has no peers: " + message);
        }
    }

    private interface ReplicaAction {
        void with(Replica replica) throws Exception;
    }

    /// The log writer reads the clock before and after each sync. The test blocks it there to simulate a stalled disk.
    private final CountDownLatch diskContinues = new CountDownLatch(1);
    private volatile boolean diskStalled;
    private ReplicaConfig.ReplicaLimits limits = limits(TimeUnit.SECONDS.toMillis(WAIT_SECONDS));

    /// Requests must not time out before the test does.
    private static ReplicaConfig.ReplicaLimits limits(long stalledMillis) {
        ReplicaConfig.ReplicaLimits d = ReplicaConfig.ReplicaLimits.DEFAULT;
        return new ReplicaConfig.ReplicaLimits(WAIT_SECONDS * 1_000 / TICK_MILLIS, d.waitingMax(), d.compaction(), d.promoteLagMax(),
                d.readys(), d.flow(), stalledMillis);
    }

    private long nanoTime() {
        if (diskStalled && Thread.currentThread().getName().equals("log-writer")) {
            try {
                diskContinues.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
        return System.nanoTime();
    }

    private interface AfterStop {
        void check() throws Exception;
    }

    private void run(ReplicaAction use) throws Exception {
        run(use, () -> {});
    }

    /// @param stopped runs after the threads have been closed
    private void run(ReplicaAction use, AfterStop stopped) throws Exception {
        try (DataDir dir = DataDir.open(disk, new Identity(1, 7))) {
            CrashRecovery.Recovered stored = CrashRecovery.open(dir, new LogConfig(64 << 10, 1 << 20, 1));
            StatusResponse.MemberIdentity self = new StatusResponse.MemberIdentity(1, "member-1", Identity.hex(7), "test",
                    new StatusResponse.Urls("http://peer", "http://client"),
                    "memory");
            ReplicaConfig config = new ReplicaConfig(self, new ReplicaConfig.ReplicaTiming(TICK_MILLIS, 10, ticks -> ticks), limits, 1,
                    Logger.SILENT);
            Replica replica = new Replica(config, stored, Bootstrap.founding(new TreeMap<>(Map.of(1L, "http://peer"))),
                    new Replica.ReplicaEnvironment(receiver -> new NoPeers(), Runnable::run, fatal::complete, this::nanoTime,
                            PeerProbe.NONE, () -> {}),
                    ReplicaListeners.NONE);
            try (ReplicaThreads threads = new ReplicaThreads(replica, stored.log(), fatal::complete, 1_000)) {
                threads.start();
                use.with(replica);
            }
            stopped.check();
        }
        assertThat(fatal.getNow(null)).isNull();
    }

    private static <T> T ask(Consumer<Reply<T>> request) throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<Result<T>> answered = new CompletableFuture<>();
        request.accept(answered::complete);
        return TestCluster.ok(answered.get(WAIT_SECONDS, TimeUnit.SECONDS));
    }

    @Test
    void writesSurviveARestart() throws Exception {
        KeyWrite put = KeyWrite.put(Bytes.utf8("a"), Bytes.utf8("1"), KeyWrite.UNCONDITIONAL);
        run(replica -> {
            WriteResponse written = ask(reply -> replica.requests().write(put, null, reply));
            assertThat(written.revision()).isEqualTo(2);
        });
        run(replica -> {
            StoreView root = ask(reply -> replica.requests().read(false, reply));
            assertThat(root.get(Bytes.utf8("a")).value()).isEqualTo(Bytes.utf8("1"));
        });
    }

    @Test
    void aFailedSyncIsFatal() throws Exception {
        run(replica -> {
            ask((Reply<WriteResponse> reply) -> replica.requests().write(KeyWrite.put(Bytes.utf8("a"), Bytes.EMPTY, -1), null, reply));
            SimDisks.failNow(disk);
            replica.requests().write(KeyWrite.put(Bytes.utf8("a"), Bytes.EMPTY, -1), null, answer -> {});
            assertThat(fatal.get(WAIT_SECONDS, TimeUnit.SECONDS)).isInstanceOf(StorageException.class);
            fatal.obtrudeValue(null);
        });
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void anExceptionInTheLoopIsFatal() throws Exception {
        run(replica -> {
            ask((Reply<WriteResponse> reply) -> replica.requests().write(KeyWrite.put(Bytes.utf8("a"), Bytes.EMPTY, -1), null, reply));
            replica.requests().read(false, answer -> {
                throw new IllegalStateException("a bug");
            });
            assertThat(fatal.get(WAIT_SECONDS, TimeUnit.SECONDS)).hasMessage("a bug");
            fatal.obtrudeValue(null);
        });
    }

    @Test
    void stoppingWithAStalledDiskEndsAfterTheStallLimit() throws Exception {
        limits = limits(200);
        diskStalled = true;
        fatal.whenComplete((cause, none) -> diskContinues.countDown());
        run(replica -> {
            replica.requests().write(KeyWrite.put(Bytes.utf8("a"), Bytes.EMPTY, -1), null, answer -> {});
        }, () -> {
            assertThat(fatal.get(WAIT_SECONDS, TimeUnit.SECONDS)).isInstanceOf(DiskStalledException.class);
            fatal.obtrudeValue(null);
        });
    }
}
