package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.Paths;
import dev.raftd.backup.BackupException;
import dev.raftd.backup.BackupReader;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members and offline commands with a store that is larger than their heap.
@Tag("full")
@Tag("soak-load")
@Tag("alone")
@Timeout(600)
final class LargeStoreIT {
    private static final String HEAP = "-Xmx128m";
    private static final int VALUE_BYTES = 256 << 10;
    /// 132 MiB, and 12 MiB more that only the log has.
    private static final int IN_SNAPSHOT = 528;
    private static final int VALUES = 576;
    /// Half of the log after which a member writes the next index file.
    private static final int RECENT_ENTRIES = 32;
    private static final int EXIT_CORRUPT = 78;
    /// The tests decide when a snapshot is taken, and no scrub finds damage before a read does.
    private static final List<String> OPTIONS = List.of("--quota", "1GiB", "--snapshot-log-size", "1GiB", "--retain", "0", "--segment-size",
            "8MiB", "--reserve-size", "8MiB", "--scrub-rate", "0B", "--snapshot-rate", "0B", "--journey-entries", "0");

    private final Workspace workspace = new Workspace();
    private final Network network = new Proxies();
    private final List<CampaignCluster> clusters = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path logs;

    LargeStoreIT() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        try (workspace; network) {
            for (CampaignCluster cluster : clusters) {
                cluster.close();
            }
        }
    }

    @Test
    void membersRestartFromTheIndexFileAndSendASnapshotToALaggingOne() throws Exception {
        CampaignCluster cluster = start(3, PlainVolume::new);
        Host first = cluster.hosts().getFirst();
        Host lagging = cluster.hosts().getLast();
        List<Host> others = cluster.hosts().subList(0, 2);
        lagging.kill();
        // the second snapshot releases the log up to the first
        write(first, 0, VALUES - IN_SNAPSHOT);
        takeSnapshots(cluster, others);
        write(first, VALUES - IN_SNAPSHOT, IN_SNAPSHOT);
        takeSnapshots(cluster, others);
        write(first, IN_SNAPSHOT, VALUES);
        for (Host host : others) {
            cluster.await(host + " to release its log", () -> Files.notExists(data(host).resolve("wal/0000000000000001.wal")));
        }
        awaitLastIndexFile(cluster, first);

        others.forEach(Host::kill);
        for (Host host : cluster.hosts()) {
            host.start();
        }
        cluster.awaitServing("restarted");

        assertThat(first.output()).contains("loaded the index file");
        assertThat(files(lagging, "snap", "-received.snap")).isNotEmpty();
        assertValues(first.member, VALUES);
        assertValues(lagging.member, VALUES);
    }

    /// Writes until the index file is so recent that no further one is due, and the log has recorded its entry as committed.
    private static void awaitLastIndexFile(CampaignCluster cluster, Host host) {
        cluster.await("a recent index file", () -> {
            Path file = data(host).resolve("snap/index");
            long index = 0;
            if (Files.exists(file)) {
                try (FileChannel channel = FileChannel.open(file)) {
                    BackupReader.ByteSource source = channel::read;
                    index = new BackupReader(source, channel.size()).metadata().index();
                } catch (BackupException e) {
                    throw new AssertionError(e);
                }
            }
            if (host.member.status().log().lastIndex() - index <= RECENT_ENTRIES) {
                return true;
            }
            write(host, 0, 1);
            return false;
        });
        cluster.awaitServing(host, "committed");
    }

    @Test
    void backupsAndADataDirectoryBecomeNewClusters() throws Exception {
        assumeTrue(Stream.of("etcd", "etcdctl", "etcdutl").allMatch(LargeStoreIT::isOnPath), "etcd, etcdctl or etcdutl is not installed");
        CampaignCluster cluster = start(1, PlainVolume::new);
        Host host = cluster.hosts().getFirst();
        String backup = workspace.dir().resolve("backup.snap").toString();
        String etcdBackup = workspace.dir().resolve("backup.db").toString();
        write(host, 0, IN_SNAPSHOT);
        run(Dist.command("raftctl", "--endpoints", host.member.clientUrl, "snapshot", "save", backup));
        write(host, IN_SNAPSHOT, VALUES);
        run(List.of("etcdctl", "--endpoints", host.member.clientUrl, "snapshot", "save", etcdBackup));
        cluster.await("an index file", () -> Files.exists(data(host).resolve("snap/index")));
        host.kill();

        String data = data(host).toString();
        assertThat(run(Dist.command("raftctl", "snapshot", "status", backup))).contains("keys " + (IN_SNAPSHOT + 1));
        run(Dist.command("raftd", "log", "verify", "--data-dir", data));
        assertThat(run(Dist.command("raftd", "log", "dump", "--data-dir", data))).contains(key(VALUES - 1));
        assertThat(run(Dist.command("raftd", "recover", "inspect", data))).contains(key(VALUES - 1));
        assertNewCluster(IN_SNAPSHOT, "restore", backup);
        assertNewCluster(VALUES, "restore", etcdBackup);
        assertNewCluster(VALUES, "recover", "apply", "--as-new-cluster", "--from", data, "--i-accept-two-clusters");
        assertEtcdRestores(etcdBackup);
    }

    private void assertNewCluster(int values, String... command) throws IOException, InterruptedException {
        List<Integer> ports = Dist.freePorts(2);
        String clientUrl = "http://127.0.0.1:" + ports.getFirst();
        String peerUrl = "http://127.0.0.1:" + ports.getLast();
        Path data = workspace.dir().resolve("new");
        List<String> create = Dist.command("raftd", command);
        create.addAll(List.of("--id", "9", "--data-dir", data.toString(), "--peer-url", peerUrl));
        run(create);
        assertThat(data.resolve("snap/index")).doesNotExist();
        List<String> start = Dist.command("raftd", "start", "--id", "9", "--data-dir", data.toString(), "--listen-client", clientUrl,
                "--listen-peer", peerUrl);
        start.addAll(OPTIONS);
        try (Member member = new Member(9, clientUrl, logs.resolve("new.log"), start, Map.of("RAFTD_JAVA_OPTS", HEAP))) {
            member.start();
            member.awaitStartOrExit();
            assertValues(member, values);
        }
        Workspace.removeDirectory(data);
    }

    private void assertEtcdRestores(String backup) throws IOException, InterruptedException {
        List<Integer> ports = Dist.freePorts(2);
        String clientUrl = "http://127.0.0.1:" + ports.getFirst();
        String data = workspace.dir().resolve("etcd").toString();
        run(List.of("etcdutl", "snapshot", "restore", backup, "--data-dir", data));
        try (Member etcd = new Member(1, clientUrl, logs.resolve("etcd.log"), List.of("etcd", "--data-dir", data, "--listen-client-urls",
                clientUrl, "--advertise-client-urls", clientUrl, "--listen-peer-urls", "http://127.0.0.1:" + ports.getLast()), Map.of())) {
            etcd.start();
            for (int number : List.of(0, IN_SNAPSHOT - 1, VALUES - 1)) {
                String request = "{\"key\":\"" + Base64.getEncoder().encodeToString(key(number).getBytes(StandardCharsets.UTF_8)) + "\"}";
                JsonNode found = Member.JSON.readTree(awaitOk(etcd, member -> member.post("/v3/kv/range", request)));
                assertValue(number, new String(Base64.getDecoder().decode(found.at("/kvs/0/value").asText()), StandardCharsets.UTF_8));
            }
        }
    }

    @Test
    void aPowerCutAndAFullDiskLoseNothing() throws Exception {
        String unsupported = Ext4Volume.missing(workspace);
        assumeTrue(unsupported == null, "power cut: " + unsupported);
        CampaignCluster cluster = start(1, (workspace, name) -> new Ext4Volume(workspace, name, 1L << 30));
        Host host = cluster.hosts().getFirst();
        write(host, 0, IN_SNAPSHOT);
        takeSnapshots(cluster, cluster.hosts());
        write(host, IN_SNAPSHOT, VALUES);

        AtomicInteger acknowledged = new AtomicInteger(VALUES);
        AtomicBoolean hasPower = new AtomicBoolean(true);
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            while (hasPower.get()) {
                HttpResponse<String> response = tryToSend(host.member, put(acknowledged.get()));
                acknowledged.addAndGet(response != null && response.statusCode() == 200 ? 1 : 0);
            }
        });
        try {
            cluster.await("further writes", () -> acknowledged.get() > VALUES);
            host.volume.losePower(true);
        } finally {
            hasPower.set(false);
        }
        host.kill();
        writer.join();
        host.volume.restore();
        host.start();
        assertValues(host.member, acknowledged.get());

        host.volume.fill();
        cluster.await("a full disk", () -> {
            HttpResponse<String> response = tryToSend(host.member, put(acknowledged.get()));
            acknowledged.addAndGet(response != null && response.statusCode() == 200 ? 1 : 0);
            return response != null && response.statusCode() == 507 && response.body().contains("\"no_space\"");
        });
        assertValues(host.member, acknowledged.get(), "?serializable=true");
        host.volume.free();
        write(host, acknowledged.get(), acknowledged.get() + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"snap", "wal"})
    void aDamagedValueStopsTheMemberInsteadOfBeingReturned(String directory) throws Exception {
        CampaignCluster cluster = start(1, PlainVolume::new);
        Host host = cluster.hosts().getFirst();
        write(host, 0, 4);
        if (directory.equals("snap")) {
            takeSnapshots(cluster, cluster.hosts());
            // the values move to the snapshot in the background, but a restart finds them there
            host.kill();
            host.start();
        }
        assertValues(host.member, 2);

        Path file = files(host, directory, "." + directory).getFirst();
        String content = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
        // a chunk header can interrupt only one of the two parts
        int at = Math.max(content.indexOf(value(2).substring(0, 32)), content.indexOf(value(2).substring(32, 64)));
        assertThat(at).isPositive();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[]{(byte) (content.charAt(at) ^ 1)}), at);
        }

        HttpResponse<String> response = tryToSend(host.member, member -> member.get(Paths.KV + "/" + key(2)));
        assertThat(response == null || response.statusCode() >= 500).as("the read fails").isTrue();
        cluster.await(host + " to exit", () -> host.exit() != null);
        assertThat(host.member.exitStatus()).isEqualTo(EXIT_CORRUPT);
        assertThat(host.output()).contains(file.getFileName() + " is damaged", "does not match its checksum");
    }

    private CampaignCluster start(int size, Environment.Volumes volumes) throws IOException {
        CampaignCluster cluster = new CampaignCluster(new Environment(workspace, network, volumes, null, false, logs, HEAP), size, OPTIONS);
        clusters.add(cluster);
        cluster.awaitServing("started");
        return cluster;
    }

    private static boolean isOnPath(String program) {
        return Stream.of(System.getenv("PATH").split(":", -1)).anyMatch(dir -> Files.isExecutable(Path.of(dir, program)));
    }

    private static Path data(Host host) {
        return host.volume.dir().resolve("data");
    }

    private static List<Path> files(Host host, String directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(data(host).resolve(directory))) {
            return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }

    /// Starts a backup of each member, and does not read it.
    private static void takeSnapshots(CampaignCluster cluster, List<Host> hosts) {
        for (Host host : hosts) {
            cluster.awaitServing(host, "applied-" + UUID.randomUUID());
            cluster.await(host + " to take a snapshot", () -> {
                try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
                    var response = client.send(HttpRequest.newBuilder(URI.create(host.member.clientUrl + Paths.SNAPSHOT)).build(),
                            HttpResponse.BodyHandlers.ofInputStream());
                    response.body().close();
                    return response.statusCode() == 200;
                }
            });
        }
    }

    private static String run(List<String> command) throws IOException, InterruptedException {
        Dist.Result result = Dist.run("",
                Stream.concat(Stream.of("env", "RAFTD_JAVA_OPTS=" + HEAP, "RAFTCTL_JAVA_OPTS=" + HEAP), command.stream()).toList());
        assertThat(result.status()).as(command + ": " + result.err()).isZero();
        return result.out();
    }

    private static String key(int number) {
        return "large-" + number;
    }

    private static String value(int number) {
        byte[] bytes = new byte[VALUE_BYTES / 4 * 3];
        new SplittableRandom(number).nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }

    private static CampaignCluster.Request put(int number) {
        String id = UUID.randomUUID().toString();
        return member -> member.put(key(number), value(number), id);
    }

    private static void write(Host host, int from, int to) {
        for (int number = from; number < to; number++) {
            awaitOk(host.member, put(number));
        }
    }

    private static void assertValues(Member member, int count) throws IOException {
        assertValues(member, count, "");
    }

    private static void assertValues(Member member, int count, String query) throws IOException {
        for (int number = 0; number < count; number++) {
            String path = Paths.KV + "/" + key(number) + query;
            assertValue(number, Member.JSON.readTree(awaitOk(member, from -> from.get(path))).findPath("value").asText());
        }
    }

    /// Does not print the values.
    private static void assertValue(int number, String found) {
        assertThat(found.equals(value(number))).as(key(number) + " has the value that was written").isTrue();
    }

    /// Repeats a request while the member starts, has no leader, or has a full disk.
    private static String awaitOk(Member member, CampaignCluster.Request request) {
        List<String> bodies = new ArrayList<>();
        RealCluster.await("member " + member.id + " to answer", () -> {
            if (!member.isRunning()) {
                throw new AssertionError("member " + member.id + " exited: " + member.output());
            }
            HttpResponse<String> response = tryToSend(member, request);
            if (response == null || List.of(503, 504, 507).contains(response.statusCode())) {
                return false;
            }
            assertThat(response.statusCode()).as(response::body).isEqualTo(200);
            return bodies.add(response.body());
        }, member::output);
        return bodies.getFirst();
    }

    private static @Nullable HttpResponse<String> tryToSend(Member member, CampaignCluster.Request request) {
        try {
            return request.send(member);
        } catch (IOException e) {
            return null; // it does not listen yet, has exited, or does not respond in time
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
