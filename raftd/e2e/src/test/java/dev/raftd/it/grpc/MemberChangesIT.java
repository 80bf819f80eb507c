package dev.raftd.it.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.Message;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import dev.raftd.it.grpc.EtcdClient.Answer;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// etcd and `raftd etcd` accept and reject the same membership changes while members are down.
@Tag("full")
@Tag("soak-etcd")
@Timeout(300)
final class MemberChangesIT {
    private static final int SIZE = 5;
    private static final String ACCEPTED = "accepted";
    private static final String UNHEALTHY = "UNAVAILABLE: etcdserver: unhealthy cluster";
    private static final String URL_EXISTS = "FAILED_PRECONDITION: etcdserver: Peer URLs already exists";
    private static final String NOT_IN_SYNC = "FAILED_PRECONDITION: etcdserver: can only promote a learner member which is in sync with leader";

    private final List<String> peerUrls = Dist.freePorts(SIZE).stream().map(port -> "http://127.0.0.1:" + port).toList();
    private final List<Member> members = new ArrayList<>();

    @AfterEach
    void stopMembers() {
        members.forEach(Member::close);
    }

    @Test
    void inEtcd(@TempDir(factory = DifferenceIT.Memory.class) Path dir) throws Exception {
        assumeTrue(Stream.of(System.getenv("PATH").split(":", -1)).anyMatch(d -> Files.isExecutable(Path.of(d, "etcd"))),
                "etcd is not installed; run .ci/install-tools");
        changeMembers(List.of("etcd"), dir);
    }

    @Test
    void inRaftd(@TempDir(factory = DifferenceIT.Memory.class) Path dir) throws Exception {
        changeMembers(Dist.command("raftd", "etcd"), dir);
    }

    private void changeMembers(List<String> program, Path dir) throws Exception {
        start(program, dir);
        try (EtcdClient client = new EtcdClient(program.getFirst(), members.getFirst().clientPort())) {
            awaitProbe(client, URL_EXISTS);
            List<Long> ids = ids(client);
            long learner = add(client, true);
            assertThat(answer(client, Method.MEMBER_PROMOTE, EtcdApi.MemberPromoteRequest.newBuilder().setID(learner).build()))
                    .isEqualTo(NOT_IN_SYNC);
            assertThat(remove(client, learner)).isEqualTo(ACCEPTED);
            assertThat(remove(client, add(client, false))).as("a voter added with 4 of 5").isEqualTo(ACCEPTED);

            members.get(3).kill();
            awaitProbe(client, UNHEALTHY);
            awaitWrite(client);
            assertThat(remove(client, ids.get(2))).as("a running voter with 3 of 5").isEqualTo(UNHEALTHY);
            assertThat(remove(client, ids.get(4))).as("a stopped voter with 3 of 5").isEqualTo(ACCEPTED);
            assertThat(remove(client, add(client, false))).as("a voter added with 3 of 4").isEqualTo(ACCEPTED);
            assertThat(remove(client, ids.get(3))).isEqualTo(ACCEPTED);

            members.get(2).kill();
            awaitProbe(client, UNHEALTHY);
            assertThat(remove(client, ids.get(1))).as("a running voter with 2 of 3").isEqualTo(UNHEALTHY);
        }
    }

    /// Starts all members but the last.
    private void start(List<String> program, Path dir) throws IOException {
        String cluster = IntStream.range(0, SIZE).mapToObj(i -> "m" + i + "=" + peerUrls.get(i)).collect(Collectors.joining(","));
        for (int i = 0; i < SIZE - 1; i++) {
            String clientUrl = "http://127.0.0.1:" + Dist.freePorts(1).getFirst();
            List<String> command = new ArrayList<>(program);
            command.addAll(List.of("--name", "m" + i, "--data-dir", dir.resolve("m" + i).toString(), "--listen-client-urls", clientUrl,
                    "--advertise-client-urls", clientUrl, "--listen-peer-urls", peerUrls.get(i), "--initial-advertise-peer-urls",
                    peerUrls.get(i), "--initial-cluster", cluster));
            members.add(new Member(i, clientUrl, dir.resolve("m" + i + ".log"), command, Map.of()));
            members.getLast().start();
        }
    }

    /// Waits for an answer to a request that changes nothing: both servers check the connections before they reject a used peer URL.
    private void awaitProbe(EtcdClient client, String expected) {
        Message probe = EtcdApi.MemberAddRequest.newBuilder().addPeerURLs(peerUrls.getFirst()).setIsLearner(true).build();
        RealCluster.await(expected, () -> answer(client, Method.MEMBER_ADD, probe).equals(expected), members.getFirst()::output);
    }

    /// The killed member may have been the leader.
    private void awaitWrite(EtcdClient client) {
        Message grant = EtcdApi.LeaseGrantRequest.newBuilder().setTTL(1_000).build();
        RealCluster.await("a leader", () -> answer(client, Method.GRANT, grant).equals(ACCEPTED), members.getFirst()::output);
    }

    /// The ids in the order of the peer URLs.
    private List<Long> ids(EtcdClient client) throws InterruptedException {
        Map<String, Long> ids = client.call(Method.MEMBER_LIST, EtcdApi.MemberListRequest.getDefaultInstance(),
                EtcdApi.MemberListResponse.class).getMembersList().stream()
                .collect(Collectors.toMap(member -> member.getPeerURLs(0), EtcdApi.Member::getID));
        return peerUrls.stream().map(ids::get).toList();
    }

    private long add(EtcdClient client, boolean learner) throws InterruptedException {
        // etcd derives the id from the URL and the current second, and rejects the id of a removed member
        String url = "http://127.0.0.1:" + Dist.freePorts(1).getFirst();
        Message request = EtcdApi.MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(learner).build();
        return client.call(Method.MEMBER_ADD, request, EtcdApi.MemberAddResponse.class).getMember().getID();
    }

    private static String remove(EtcdClient client, long id) throws InterruptedException {
        return answer(client, Method.MEMBER_REMOVE, EtcdApi.MemberRemoveRequest.newBuilder().setID(id).build());
    }

    private static String answer(EtcdClient client, Method method, Message request) throws InterruptedException {
        return client.await(client.start(method, request)) instanceof Answer.Error error ? error.text() : ACCEPTED;
    }
}
