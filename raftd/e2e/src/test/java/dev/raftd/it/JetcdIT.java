package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.CloseableClient;
import io.grpc.stub.StreamObserver;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// jetcd, the Java client of etcd, with a cluster of three raftd members.
@Timeout(900)
@Tag("full")
@Tag("soak-programs")
final class JetcdIT {
    private static final int TIMEOUT_SECONDS = 60;

    @TempDir
    private static Path dir;
    private static RealCluster cluster;

    private Client client;

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = RealCluster.steady(dir, 3);
    }

    @AfterAll
    static void stopCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void connect() {
        client = Client.builder().endpoints(cluster.members.stream().map(m -> m.clientUrl).toArray(String[]::new)).build();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static <T> T done(CompletableFuture<T> future) throws Exception {
        return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T value = queue.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertThat(value).isNotNull();
        return value;
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.8.5", "0.8.7"})
    void oneConnectionOpensAndClosesWatchesAndRenewsAsFastAsItCan(String version, @TempDir Path own) throws Exception {
        String classPath = System.getProperty("java.class.path");
        if (!classPath.contains("jetcd-core-" + version)) {
            Path jars = Path.of(System.getProperty("top.dir"), "target", "tools", "jetcd-" + version);
            assumeTrue(Files.isDirectory(jars), "jetcd " + version + " is not installed; run .ci/install-tools");
            classPath = jars + "/*:" + Path.of(JetcdChurn.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        }
        try (RealCluster alone = new RealCluster(own, 1, Map.of("RAFTD_JAVA_OPTS", "-Xmx512m"), "--request-timeout", "60s")) {
            Dist.Result churn = Dist.run("", List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx2g", "-cp",
                    classPath, JetcdChurn.class.getName(), alone.awaitLeader().clientUrl), Duration.ofMinutes(10));
            assertThat(churn.out()).as(churn.err()).isEqualTo("100000 watches completed, errors: []\n");
        }
    }

    @Test
    void keysAndTransactions() throws Exception {
        done(client.getKVClient().put(bytes("kv/a"), bytes("1")));
        var put = done(client.getKVClient().put(bytes("kv/a"), bytes("2"), PutOption.builder().withPrevKV().build()));
        assertThat(put.getPrevKv().getValue()).isEqualTo(bytes("1"));
        done(client.getKVClient().put(bytes("kv/b"), bytes("3")));
        var all = done(client.getKVClient().get(bytes("kv/"), GetOption.builder().isPrefix(true).withLimit(1).build()));
        assertThat(all.getCount()).isEqualTo(2);
        assertThat(all.isMore()).isTrue();
        var transaction = done(client.getKVClient().txn().If(new Cmp(bytes("kv/a"), Cmp.Op.EQUAL, CmpTarget.value(bytes("2"))))
                .Then(Op.put(bytes("kv/a"), bytes("4"), PutOption.DEFAULT), Op.get(bytes("kv/a"), GetOption.DEFAULT))
                .Else(Op.get(bytes("kv/b"), GetOption.DEFAULT)).commit());
        assertThat(transaction.isSucceeded()).isTrue();
        assertThat(transaction.getGetResponses().getFirst().getKvs().getFirst().getValue()).isEqualTo(bytes("4"));
        assertThat(done(client.getKVClient().delete(bytes("kv/"), DeleteOption.builder().isPrefix(true).build())).getDeleted())
                .isEqualTo(2);
    }

    @Test
    void watchContinuesAfterItsMemberStopped() throws Exception {
        Member gone = cluster.members.getLast();
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        try (Client one = Client.builder().endpoints(gone.clientUrl).retryMaxDuration(Duration.ofMinutes(2)).build();
                Watch.Watcher watcher = one.getWatchClient().watch(bytes("watched"),
                        response -> response.getEvents().forEach(e -> seen.add(e.getKeyValue().getValue().toString())))) {
            assertThat(watcher.isClosed()).isFalse();
            // the watch may start late, but no event after the first one may be missing
            int first = 0;
            while (seen.isEmpty()) {
                done(client.getKVClient().put(bytes("watched"), bytes(Integer.toString(++first))));
            }
            gone.stop();
            done(client.getKVClient().put(bytes("watched"), bytes("while it was down")));
            gone.start();
            String value = next(seen);
            while (!value.equals("while it was down")) {
                value = next(seen);
            }
            done(client.getKVClient().put(bytes("watched"), bytes("last")));
            assertThat(next(seen)).isEqualTo("last");
        }
    }

    @Test
    void leaseIsKeptAliveAndRevoked() throws Exception {
        Lease leases = client.getLeaseClient();
        long id = done(leases.grant(9)).getID();
        done(client.getKVClient().put(bytes("leased"), bytes("1"), PutOption.builder().withLeaseId(id).build()));
        BlockingQueue<Long> renewed = new LinkedBlockingQueue<>();
        CloseableClient keepAlive = leases.keepAlive(id, new StreamObserver<LeaseKeepAliveResponse>() {
            @Override
            public void onNext(LeaseKeepAliveResponse response) {
                renewed.add(response.getTTL());
            }

            @Override
            public void onError(Throwable failure) {
                renewed.add(-1L);
            }

            @Override
            public void onCompleted() {}
        });
        for (int i = 0; i < 4; i++) {
            assertThat(next(renewed)).isEqualTo(9);
        }
        keepAlive.close();
        var time = done(leases.timeToLive(id, LeaseOption.builder().withAttachedKeys().build()));
        assertThat(time.getKeys()).containsExactly(bytes("leased"));
        done(leases.revoke(id));
        assertThat(done(client.getKVClient().get(bytes("leased"))).getCount()).isZero();
    }

    @Test
    void lockHasOnlyOneOwner() throws Exception {
        long first = done(client.getLeaseClient().grant(60)).getID();
        long second = done(client.getLeaseClient().grant(60)).getID();
        LockResponse held = done(client.getLockClient().lock(bytes("lock"), first));
        CompletableFuture<LockResponse> waiting = client.getLockClient().lock(bytes("lock"), second);
        RealCluster.await("two owners in the queue",
                () -> client.getKVClient().get(bytes("lock/"), GetOption.builder().isPrefix(true).build()).join().getCount() == 2,
                () -> "");
        assertThat(waiting).isNotDone();
        done(client.getLockClient().unlock(held.getKey()));
        assertThat(done(waiting).getKey()).isNotEqualTo(held.getKey());
    }

    @Test
    void electionIsObserved() throws Exception {
        Election elections = client.getElectionClient();
        BlockingQueue<String> leaders = new LinkedBlockingQueue<>();
        long lease = done(client.getLeaseClient().grant(60)).getID();
        CampaignResponse won = done(elections.campaign(bytes("post"), lease, bytes("one")));
        elections.observe(bytes("post"), new Election.Listener() {
            @Override
            public void onNext(LeaderResponse response) {
                leaders.add(response.getKv().getValue().toString());
            }

            @Override
            public void onError(Throwable failure) {
                leaders.add(failure.toString());
            }

            @Override
            public void onCompleted() {}
        });
        assertThat(next(leaders)).isEqualTo("one");
        done(elections.proclaim(won.getLeader(), bytes("two")));
        assertThat(next(leaders)).isEqualTo("two");
        assertThat(done(elections.leader(bytes("post"))).getKv().getValue()).isEqualTo(bytes("two"));
        done(elections.resign(won.getLeader()));
    }
}
