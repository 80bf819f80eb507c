package dev.raftd.it;

import dev.raftd.TestPorts;
import dev.raftd.server.lifecycle.archive.s3.S3Credentials;
import dev.raftd.server.lifecycle.archive.s3.S3Settings;
import dev.raftd.server.lifecycle.archive.s3.S3Target;
import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Pem;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// A SeaweedFS process with one bucket. It listens only on loopback, and sends no telemetry.
final class S3Server implements AutoCloseable {
    static final String PROGRAM = "weed";
    static final String BUCKET = "backups";
    static final S3Credentials KEYS = new S3Credentials("test-access-key", "test/secret+key", null);
    private static final List<String> SERVICES = List.of("master", "volume", "filer", "s3");

    final String url;
    final String secureUrl;
    final Path caFile;
    private final Map<String, Integer> ports = new HashMap<>();
    private final BackgroundProcess process;

    S3Server(Path dir) throws IOException {
        Credentials ca = CertificateRequest.authority("S3", Duration.ofDays(1)).issue(null);
        Credentials own = CertificateRequest.member("s3", List.of("127.0.0.1"), Duration.ofDays(1)).issue(ca);
        caFile = Files.write(dir.resolve("ca.pem"), Pem.encode(ca.leaf()));
        Files.write(dir.resolve("s3.pem"), Pem.encode(own.leaf()));
        Files.write(dir.resolve("s3.key"), Pem.encode(own.key()));
        Files.writeString(dir.resolve("s3.json"), """
                {"identities": [{"name": "raftd", "actions": ["Read", "Write", "List"],
                                 "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                """.formatted(KEYS.accessKey(), KEYS.secretKey()));
        List<String> command = new ArrayList<>(List.of(PROGRAM, "-logtostderr", "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
                "-master.telemetry=false", "-master.peers=none", "-master.volumeSizeLimitMB=64", "-volume.max=30", "-volume.minFreeSpace=0",
                "-filer.localSocket=filer.sock", "-s3", "-s3.config=s3.json", "-s3.iam=false", "-s3.port.iceberg=0",
                "-s3.localSocket=s3.sock", "-s3.cert.file=s3.pem", "-s3.key.file=s3.key"));
        SERVICES.forEach(service -> List.of(".port", ".port.grpc").forEach(flag -> ports.put(service + flag, TestPorts.reserve())));
        ports.put("s3.port.https", TestPorts.reserve());
        ports.forEach((flag, port) -> command.add("-" + flag + "=" + port));
        url = "http://127.0.0.1:" + ports.get("s3.port");
        secureUrl = "https://127.0.0.1:" + ports.get("s3.port.https");
        process = new BackgroundProcess(command, dir, Map.of("HOME", dir.toString()));
    }

    /// Creates the bucket, and waits until it accepts a file.
    void awaitReady() {
        HttpRequest createBucket = HttpRequest
                .newBuilder(URI.create("http://127.0.0.1:" + ports.get("filer.port") + "/buckets/" + BUCKET + "/"))
                .timeout(Duration.ofSeconds(Dist.WAIT_SECONDS)).POST(HttpRequest.BodyPublishers.noBody()).build();
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(); S3Target probe = target("probe")) {
            RealCluster.await("the S3 server", () -> {
                try {
                    http.send(createBucket, HttpResponse.BodyHandlers.discarding());
                    return probe.create(UUID.randomUUID().toString(), new byte[1]);
                } catch (IOException starting) {
                    return false;
                }
            }, process::err);
        }
    }

    S3Target target(String prefix) {
        return target(BUCKET, prefix, KEYS);
    }

    S3Target target(String bucket, String prefix, S3Credentials keys) {
        return new S3Target(new S3Settings(URI.create(url), "us-east-1", bucket, prefix, () -> keys, List.of()));
    }

    /// While it is paused, the server accepts connections and never answers.
    void pause() throws IOException, InterruptedException {
        process.signal("STOP");
    }

    void resume() throws IOException, InterruptedException {
        process.signal("CONT");
    }

    @Override
    public void close() throws IOException {
        process.close();
        for (String service : SERVICES) {
            // no flag moves these sockets
            Files.deleteIfExists(Path.of("/tmp/seaweedfs-" + service + "-grpc-" + ports.get(service + ".port.grpc") + ".sock"));
        }
    }
}
