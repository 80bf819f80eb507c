package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.FollowStatus;
import dev.raftd.it.KubeadmFiles.EtcdPorts;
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

/// Two API servers move from three members of etcd to three of raftd while their clients write and watch. Both clusters have kubeadm's
/// flags and certificates.
@Tag("full")
@Tag("soak-programs")
@Timeout(900)
final class KubernetesSwitchIT {
    private static final String NAMESPACES = "/api/v1/namespaces";
    private static final String EVENT = """
            {"metadata":{"name":"NAME"},"involvedObject":{"kind":"Pod","namespace":"test","name":"pod"}}""";
    /// Makes lease grants and compactions frequent enough to happen in each state of the copy.
    private static final List<String> FREQUENT_UPKEEP = List.of("--lease-reuse-duration-seconds=1", "--etcd-compaction-interval=5s");

    private final List<EtcdPorts> etcdPorts = Stream.generate(EtcdPorts::reserve).limit(3).toList();
    private final List<EtcdPorts> copyPorts = Stream.generate(EtcdPorts::reserve).limit(3).toList();
    private final List<Member> members = new ArrayList<>();
    private final List<ApiServer> servers = new ArrayList<>();
    /// The API server serves ConfigMaps from its cache. Events have leases, and each watch on them is a watch on the store.
    private final ObjectTraffic events = new ObjectTraffic(NAMESPACES + "/test/events", EVENT);
    private final List<ObjectTraffic> traffic = List.of(events,
            new ObjectTraffic(NAMESPACES + "/test/configmaps", "{\"metadata\":{\"name\":\"NAME\"}}"));
    @TempDir
    private Path dir;
    private KubeadmFiles kubeadm;

    @AfterEach
    void stop() throws IOException {
        traffic.forEach(ObjectTraffic::close);
        members.forEach(Member::close);
        for (ApiServer server : servers) {
            server.close();
        }
    }

    @Test
    void apiServersMoveOneAtATimeAndKeepTheirObjectsAndWatchesThroughTheSwitch() throws Exception {
        KubernetesTools.assumeInstalled(ApiServer.PROGRAM, "kubeadm", "etcd", "etcdctl");
        String etcdVersion = KubernetesTools.output(List.of("etcd", "--version")).lines().findFirst().orElseThrow().replaceAll(".* ", "");
        kubeadm = new KubeadmFiles(dir, etcdVersion);
        List<Member> etcds = startCluster("etcd", List.of("etcd"), etcdPorts, List.of());
        ApiServer first = startApiServer(etcdPorts.get(0), List.of());
        ApiServer second = startApiServer(etcdPorts.get(1), List.of());
        assertProgress();

        List<String> follow = new ArrayList<>(List.of("--self-repair", "--follow=" + clientUrls(etcdPorts)));
        follow.addAll(kubeadm.clientFlags("--follow-trusted-ca-file", "--follow-cert-file", "--follow-key-file"));
        startCluster("copy", Dist.command("raftd", "etcd"), copyPorts, follow);
        await("three voters", () -> etcdctl("member", "list").path("members").valueStream()
                .filter(member -> !member.path("isLearner").asBoolean()).count() == 3);
        follow("forward");

        move(first, copyPorts.get(0));
        Dist.Result refused = Dist.run("", followCommand("switch", "--yes"));
        assertThat(refused.status()).as(refused.toString()).isEqualTo(1);
        assertThat(refused.err()).contains(etcdPorts.get(1).clientUrl(), "move all clients to the copy first");
        assertThat(follow("status")).contains(FollowStatus.FORWARDING);
        assertProgress();

        move(second, copyPorts.get(1));
        awaitCompaction(etcds.getFirst());
        follow("switch", "--yes", "--max-pause=60s");
        assertThat(follow("status")).contains(FollowStatus.SWITCHED);
        assertProgress();
        for (Member etcd : etcds) {
            assertThat(etcd.get("/livez").statusCode()).as("the kubelet does not restart a fenced etcd").isEqualTo(200);
            assertThat(etcd.get("/readyz").statusCode()).isEqualTo(503);
        }

        for (Member etcd : etcds) {
            etcd.stop();
        }
        assertProgress();
        follow("finish", "--yes");
        awaitCompaction(members.getLast());
        assertProgress();

        traffic.getLast().stopAndVerify();
        assertEventsHaveLeases(events.stopAndVerify());
    }

    /// The election timeout is long, because an election may fail a write.
    private List<Member> startCluster(String name, List<String> program, List<EtcdPorts> ports, List<String> flags) throws IOException {
        String peers = IntStream.range(0, ports.size()).mapToObj(i -> name + i + "=" + ports.get(i).peerUrl())
                .collect(Collectors.joining(","));
        List<Member> cluster = new ArrayList<>();
        for (int i = 0; i < ports.size(); i++) {
            List<String> command = new ArrayList<>(program);
            kubeadm.etcdCommand(ports.get(i)).stream().skip(1).filter(flag -> !flag.matches("--(name|data-dir|initial-cluster)=.*"))
                    .forEach(command::add);
            command.addAll(List.of("--name=" + name + i, "--data-dir=" + dir.resolve(name + i), "--initial-cluster=" + peers,
                    "--election-timeout=3000"));
            command.addAll(flags);
            Member member = new Member(i, ports.get(i).probeUrl(), dir.resolve(name + i + ".log"), command, Map.of());
            members.add(member);
            cluster.add(member);
            member.start();
        }
        for (Member member : cluster) {
            await("the start of " + name, () -> {
                assertThat(member.isRunning()).as(member.output()).isTrue();
                return member.output().contains("ready to serve client requests");
            });
        }
        return cluster;
    }

    private ApiServer startApiServer(EtcdPorts member, List<String> flags) throws Exception {
        ApiServer server = new ApiServer(Files.createTempDirectory(dir, "api"),
                Stream.concat(kubeadm.apiServerFlags(member).stream(), flags.stream()).toList());
        servers.add(server);
        server.awaitReady();
        server.create(NAMESPACES, "test");
        for (ObjectTraffic objects : traffic) {
            objects.add(server);
        }
        return server;
    }

    private void move(ApiServer server, EtcdPorts member) throws Exception {
        for (ObjectTraffic objects : traffic) {
            objects.remove(server);
        }
        servers.remove(server);
        server.close();
        startApiServer(member, FREQUENT_UPKEEP);
        assertProgress();
    }

    private void assertProgress() {
        traffic.forEach(ObjectTraffic::assertProgress);
    }

    private void awaitCompaction(Member member) throws IOException, InterruptedException {
        String series = "etcd_debugging_mvcc_compact_revision";
        double before = member.metric(series);
        await("a compaction", () -> member.metric(series) > before);
    }

    private void assertEventsHaveLeases(int count) throws IOException, InterruptedException {
        List<Long> leases = etcdctl("lease", "list").path("leases").valueStream().map(id -> id.path("id").asLong()).toList();
        JsonNode keys = etcdctl("get", "--prefix", "/registry/events/test/").path("kvs");
        assertThat(keys.valueStream().map(key -> key.path("lease").asLong()).toList()).hasSize(count).isSubsetOf(leases);
    }

    private static String clientUrls(List<EtcdPorts> ports) {
        return ports.stream().map(EtcdPorts::clientUrl).collect(Collectors.joining(","));
    }

    private List<String> clientCommand(List<String> program, String... words) {
        return Stream.of(program, List.of("--endpoints=" + clientUrls(copyPorts)), kubeadm.clientFlags("--cacert", "--cert", "--key"),
                List.of(words)).flatMap(List::stream).toList();
    }

    private JsonNode etcdctl(String... words) throws IOException, InterruptedException {
        List<String> program = List.of("etcdctl", "--write-out=json", "--dial-timeout=60s", "--command-timeout=60s");
        return Member.JSON.readTree(KubernetesTools.output(clientCommand(program, words)));
    }

    private List<String> followCommand(String... words) {
        return clientCommand(Dist.command("raftctl", "--timeout=60s"),
                Stream.concat(Stream.of("follow"), Stream.of(words)).toArray(String[]::new));
    }

    private String follow(String... words) throws IOException, InterruptedException {
        Dist.Result result = Dist.run("", followCommand(words));
        assertThat(result.status()).as(() -> result + "\n" + logs()).isZero();
        return result.out();
    }

    private void await(String what, RealCluster.Condition condition) {
        RealCluster.await(what, condition, this::logs);
    }

    private String logs() {
        return Member.outputs(members);
    }
}
