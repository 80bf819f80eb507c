package dev.raftd.it.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import dev.raftd.it.campaign.Tracer;
import dev.raftd.server.protocol.etcd.EtcdApi;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Ends the leader while clients that require a leader use the other members. No call may fail.
@Timeout(600)
final class FailoverIT {
    private static final long LEASE = 7;
    private static final int CALLS = 20;
    /// Longer than the test, so that only the leader's death can start an election.
    private static final List<String> PATIENT = List.of("--election", "50s", "--request-timeout", "30s");
    private static final List<String> EAGER = List.of("--election", "4s", "--request-timeout", "30s");

    private final List<Integer> ports = Dist.freePorts(7);
    /// The port on which member 1 listens for peers.
    private int firstPeerPort = ports.getFirst();
    private final List<Member> members = new ArrayList<>();
    private final List<EtcdClient> clients = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> loops = new ArrayList<>();
    private final List<AtomicInteger> counts = new ArrayList<>();
    private volatile boolean isRunning = true;
    @TempDir
    private Path dir;

    private interface Call {
        void run() throws Exception;
    }

    /// Collects the revisions of a watch's events, and -1 when it ends.
    private static final class Revisions implements StreamObserver<EtcdApi.WatchResponse> {
        final BlockingQueue<Long> received = new LinkedBlockingQueue<>();

        @Override
        public void onNext(EtcdApi.WatchResponse response) {
            response.getEventsList().forEach(event -> received.add(event.getKv().getModRevision()));
        }

        @Override
        public void onError(Throwable t) {
            received.add(-1L);
        }

        @Override
        public void onCompleted() {
            received.add(-1L);
        }
    }

    @AfterEach
    void stop() {
        isRunning = false;
        clients.forEach(EtcdClient::close);
        members.forEach(Member::close);
        threads.shutdownNow();
    }

    @Test
    @Tag("smoke")
    void theSurvivorsReplaceAKilledLeaderWithoutAnElectionTimeout() throws Exception {
        start(EAGER);
        start(PATIENT);
        start(PATIENT);
        endLeaderUnderLoad(members.subList(1, 3), members.getFirst()::kill);
        for (Member survivor : members.subList(1, 3)) {
            assertThat(survivor.output())
                    .containsOnlyOnce("lost the leader, member 1, because its connection ended and its peer port refuses new ones");
        }
        assertThat(members.get(1).delete("/v1/members/3").statusCode()).as("a removal that needs the dead member for a quorum")
                .isEqualTo(409);
    }

    /// The proxy continues to accept connections, so only the notice shows that the leader has ended.
    @Test
    @Tag("full")
    @Tag("soak-faults")
    void theSurvivorsReplaceALeaderThatExitsAfterAFailedSync() throws Exception {
        String missing = Tracer.missing();
        assumeTrue(missing == null, "strace: " + missing);
        firstPeerPort = ports.getLast();
        // a notice counts for one heartbeat interval, and a traced process is slow to exit
        List<String> options = List.of("--heartbeat", "5s", "--election", "50s", "--request-timeout", "30s");
        Tracer tracer = new Tracer();
        try (TcpProxy _ = new TcpProxy(ports.getFirst(), firstPeerPort)) {
            start(EAGER);
            start(options);
            start(options);
            endLeaderUnderLoad(members.subList(1, 3), () -> {
                tracer.failSyncs(members.getFirst().pid());
                await("the leader to exit", () -> !members.getFirst().isRunning());
            });
        } finally {
            tracer.end();
        }
        for (Member survivor : members.subList(1, 3)) {
            assertThat(survivor.output()).containsOnlyOnce("lost the leader, member 1, because its process announced its exit");
        }
    }

    @Test
    @Tag("full")
    @Tag("soak-faults")
    void aRestartOfTheProxyInFrontOfTheLeaderDoesNotDeposeIt() throws Exception {
        firstPeerPort = ports.getLast();
        List<Member> followers;
        try (TcpProxy _ = new TcpProxy(ports.getFirst(), firstPeerPort)) {
            start(EAGER);
            start(PATIENT);
            start(PATIENT);
            followers = members.subList(1, 3);
            awaitFirstMemberLeads();
        }
        for (Member follower : followers) {
            await("a refused connection", () -> follower.get("/v1/why").body().contains("connection_refused"));
        }
        try (TcpProxy _ = new TcpProxy(ports.getFirst(), firstPeerPort)) {
            for (Member follower : followers) {
                await("a new connection", () -> !follower.get("/v1/why").body().contains("connection_refused"));
                assertThat(follower.output()).doesNotContain("lost the leader, member 1, because");
            }
        }
    }

    private String peerUrl(int id) {
        return "http://127.0.0.1:" + ports.get(id - 1);
    }

    private void start(List<String> options) throws IOException {
        int id = members.size() + 1;
        String clientUrl = "http://127.0.0.1:" + ports.get(id + 2);
        String listenUrl = id == 1 ? "http://127.0.0.1:" + firstPeerPort : peerUrl(id);
        List<String> command = new ArrayList<>(List.of(Dist.HOME.resolve("bin/raftd").toString(), "start", "--id", Integer.toString(id),
                "--data-dir", dir.resolve("m" + id).toString(), "--listen-client", clientUrl, "--listen-peer", listenUrl, "--peers",
                "1=" + peerUrl(1) + ",2=" + peerUrl(2) + ",3=" + peerUrl(3)));
        command.addAll(options);
        Member member = new Member(id, clientUrl, dir.resolve("m" + id + ".log"), command, Map.of());
        members.add(member);
        member.start();
    }

    private void await(String what, RealCluster.Condition condition) {
        RealCluster.await(what, condition, () -> members.get(1).output() + "\n" + members.get(2).output());
    }

    private void awaitFirstMemberLeads() {
        Member leader = members.getFirst();
        members.forEach(Member::awaitStartOrExit);
        await("member 1 to lead", () -> leader.post("/v1/transfer", "{\"to\":1}").statusCode() == 200);
        await("the followers to connect", () -> members.get(1).output().contains("connected to peer 3")
                && members.get(2).output().contains("connected to peer 2"));
    }

    private void endLeaderUnderLoad(List<Member> used, Call end) throws Exception {
        awaitFirstMemberLeads();
        // a member fails its health check until it has published its URLs
        for (Member member : used) {
            await("member " + member.id + " to be ready", () -> member.output().contains("ready to serve client requests"));
        }
        used.forEach(member -> clients.add(EtcdClient.requiringLeader("member " + member.id, member.clientPort())));
        clients.getFirst().call(Method.GRANT, EtcdApi.LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(60).build(),
                EtcdApi.LeaseGrantResponse.class);
        for (int i = 0; i < used.size(); i++) {
            startLoad(used.get(i), clients.get(i));
        }
        awaitCalls();
        end.run();
        awaitCalls();
        isRunning = false;
        for (Future<?> loop : loops) {
            loop.get();
        }
    }

    private void startLoad(Member member, EtcdClient client) {
        ByteString key = ByteString.copyFromUtf8("k" + member.id);
        Revisions watch = new Revisions();
        client.watch(watch).onNext(EtcdApi.WatchRequest.newBuilder()
                .setCreateRequest(EtcdApi.WatchCreateRequest.newBuilder().setKey(key).setStartRevision(1)).build());
        repeat(() -> {
            EtcdApi.PutResponse put = client.call(Method.PUT, EtcdApi.PutRequest.newBuilder().setKey(key).setLease(LEASE).build(),
                    EtcdApi.PutResponse.class);
            assertThat(watch.received.take()).isEqualTo(put.getHeader().getRevision());
        });
        repeat(() -> client.call(Method.RANGE, EtcdApi.RangeRequest.newBuilder().setKey(key).build(), EtcdApi.RangeResponse.class));
        repeat(() -> assertThat(client.call(Method.KEEP_ALIVE, EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(LEASE).build(),
                EtcdApi.LeaseKeepAliveResponse.class).getTTL()).isPositive());
        repeat(() -> assertThat(member.post("/v1/leases/" + LEASE + "/keep-alive", "").statusCode()).isEqualTo(200));
        repeat(() -> assertThat(member.get("/health").body()).contains("\"true\""));
    }

    private void repeat(Call call) {
        AtomicInteger count = new AtomicInteger();
        counts.add(count);
        loops.add(threads.submit(() -> {
            while (isRunning) {
                call.run();
                count.incrementAndGet();
            }
            return null;
        }));
    }

    /// Waits until each loop has made further calls, or one has failed.
    private void awaitCalls() {
        counts.forEach(count -> count.set(0));
        await("further calls", () -> loops.stream().anyMatch(Future::isDone) || counts.stream().allMatch(count -> count.get() >= CALLS));
    }
}
