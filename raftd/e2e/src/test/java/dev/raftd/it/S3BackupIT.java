package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.TestPorts;
import dev.raftd.api.BackupStatus;
import dev.raftd.api.Paths;
import dev.raftd.api.RangeResponse;
import dev.raftd.server.lifecycle.archive.ArchiveCatalog;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.archive.s3.S3Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The continuous backup on a real S3 server.
@Tag("full")
@Tag("soak-backup")
final class S3BackupIT {
    private static S3Server s3;

    @TempDir
    private Path dir;

    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        KubernetesTools.assumeInstalled(S3Server.PROGRAM);
        s3 = new S3Server(home);
        s3.awaitReady();
    }

    @AfterAll
    static void stop() throws IOException {
        if (s3 != null) {
            s3.close();
        }
    }

    private static List<String> names(ArchiveTarget target, String after) throws IOException {
        List<String> names = new ArrayList<>();
        target.list("changes", after, file -> names.add(file.name()));
        return names;
    }

    /// The largest file is uploaded in three parts.
    @ParameterizedTest
    @ValueSource(ints = {0, 100, 11 << 20})
    void fileIsNeverReplaced(int sizeBytes) throws IOException {
        byte[] content = new byte[sizeBytes];
        new Random(1).nextBytes(content);
        try (ArchiveTarget target = s3.target("a b+c/%ü=" + sizeBytes)) {
            assertThat(target.create("changes/1", content)).isTrue();
            assertThat(target.create("changes/1", new byte[sizeBytes + 1])).isFalse();
            assertThat(names(target, "")).containsExactly("changes/1");
            try (InputStream in = target.read("changes/1")) {
                assertThat(Arrays.mismatch(in.readAllBytes(), content)).isEqualTo(-1);
            }
            target.delete("changes/1");
            target.delete("changes/1");
            assertThatThrownBy(() -> target.read("changes/1")).isInstanceOf(NoSuchFileException.class);
        }
    }

    @Test
    void listingContinuesOnTheNextPageAndStartsAtAnyName() throws IOException {
        List<String> names = IntStream.range(0, 1_020).mapToObj("changes/%04d-x"::formatted).toList();
        try (ArchiveTarget target = s3.target("pages"); ArchiveTarget neighbour = s3.target("pages2")) {
            neighbour.create("changes/other", new byte[0]);
            for (String name : names) {
                target.create(name, new byte[0]);
            }
            assertThat(names(target, "")).isEqualTo(names);
            assertThat(names(target, "changes/0005")).isEqualTo(names.subList(5, names.size()));
            assertThat(names(target, names.get(1_010))).isEqualTo(names.subList(1_011, names.size()));
        }
    }

    @Test
    void snapshotOfSeveralPartsIsRestored() throws Exception {
        Map<String, String> variables = new HashMap<>(variables());
        variables.put("AWS_ENDPOINT_URL_S3", s3.url);
        LargeS3Backup backup = new LargeS3Backup(dir, "s3://" + S3Server.BUCKET + "/large", variables);
        backup.backUp();
        backup.verifyAndRestore();
    }

    @Test
    void missingBucketAndWrongKeysAreNamed() {
        try (ArchiveTarget missing = s3.target("missing", "p", S3Server.KEYS);
                ArchiveTarget denied = s3.target(S3Server.BUCKET, "p", new S3Credentials(S3Server.KEYS.accessKey(), "wrong", null))) {
            assertThatThrownBy(() -> ArchiveCatalog.read(missing)).hasMessageContaining("the bucket does not exist");
            assertThatThrownBy(() -> ArchiveCatalog.read(denied)).hasMessageContaining("SignatureDoesNotMatch; check the credentials");
        }
    }

    @Test
    void newPrefixGetsAnArchiveButAnEarlierOneMustBeAccepted() throws Exception {
        Map<String, String> variables = new HashMap<>(variables());
        variables.put("AWS_ENDPOINT_URL_S3", s3.url);
        variables.put("RAFTD_BACKUP_TO", "s3://" + S3Server.BUCKET + "/former");
        try (Member member = Member.alone(dir, variables, "--request-timeout", "60s")) {
            start(member);
            put(member, "a");
            awaitBackup(member, backup -> backup.revision() == 2);
            assertThat(member.stop()).isZero();
            variables.put("RAFTD_BACKUP_TO", "s3://" + S3Server.BUCKET + "/new");
            try (Member moved = member.withCommand(command -> command, variables)) {
                start(moved);
                awaitBackup(moved, backup -> backup.revision() == 2 && backup.problem() == null);
                assertThat(moved.stop()).isZero();
            }
            variables.put("RAFTD_BACKUP_TO", "s3://" + S3Server.BUCKET + "/former");
            try (Member moved = member.withCommand(command -> command, variables)) {
                start(moved);
                awaitBackup(moved, backup -> backup.problem() != null && backup.problem().contains("lacks timeline"));
                assertThat(moved.get(Paths.BACKUP_VERIFY).body()).contains("lacks timeline");
                assertThat(Dist.run("raftctl", "-e", moved.clientUrl, "--timeout", "2m", "backup", "accept").out()).startsWith("accepted");
                awaitBackup(moved, backup -> backup.revision() == 2 && backup.problem() == null);
            }
        }
    }

    @Test
    void memberOutlastsOutagesAndItsArchiveRestoresARevision() throws Exception {
        String archive = "s3://" + S3Server.BUCKET + "/outages";
        Path keys = writeKeys("outdated-secret");
        Path classes = dir.resolve("classes.log");
        RangeResponse expected;
        try (Member member = Member.alone(dir, Map.of("RAFTD_JAVA_OPTS", "-Xlog:class+load:file=" + classes), "--backup-to", archive,
                "--backup-s3-endpoint", s3.secureUrl, "--backup-s3-ca-file", s3.caFile.toString(), "--backup-s3-credentials-file",
                keys.toString(), "--request-timeout", "60s")) {
            start(member);
            put(member, "denied");
            awaitBackup(member, backup -> backup.problem() != null && backup.problem().contains("SignatureDoesNotMatch"));
            writeKeys(S3Server.KEYS.secretKey());
            awaitBackup(member, backup -> backup.revision() == 2 && backup.problem() == null);

            s3.pause();
            try {
                put(member, "paused");
                expected = member.awaitRead(Paths.KV + "?prefix=k", RangeResponse.class);
                awaitBackup(member, backup -> backup.lagEntries() > 0 && backup.lagMillis() > 2_000);
                put(member, "stopping");
                assertThat(member.stop()).isZero();
            } finally {
                s3.resume();
            }
            // the SDK's classes that search for keys or for a region, also at a metadata service
            assertThat(Files.readString(classes)).contains("S3Connection").doesNotContain("InstanceProfileCredentialsProvider",
                    "ContainerCredentialsProvider", "InstanceProfileRegionProvider", "EC2MetadataUtils");

            start(member);
            awaitBackup(member, backup -> backup.revision() == 4 && backup.problem() == null);
            assertThat(member.get(Paths.BACKUP_VERIFY).body()).contains("\"ok\":true");
            assertThat(member.output()).doesNotContain(S3Server.KEYS.secretKey(), "outdated-secret");
        }

        Path home = Files.createDirectory(dir.resolve("restored"));
        String peerUrl = TestPorts.reserveUrl();
        try (BackgroundProcess restore = new BackgroundProcess(
                Dist.command("raftd", "restore", archive, "--to-revision", "3", "--id", "1", "--peer-url", peerUrl, "--data-dir", "node-1",
                        "--backup-s3-endpoint", s3.url),
                home, variables());
                Member restored = new Member(1, peerUrl, TestPorts.reserve(), home)) {
            assertThat(restore.status()).as(restore.err()).isZero();
            start(restored);
            assertThat(restored.awaitRead(Paths.KV + "?prefix=k", RangeResponse.class).kvs()).hasSize(2).isEqualTo(expected.kvs());
        }
    }

    @Test
    void memberWithEtcdsFlagsDeletesWhatIsOlderThanTheRetentionPeriod() throws Exception {
        String clientUrl = TestPorts.reserveUrl();
        String peerUrl = TestPorts.reserveUrl();
        List<String> command = Dist.command("raftd", "etcd", "--data-dir", dir.resolve("data").toString(), "--listen-client-urls",
                clientUrl,
                "--advertise-client-urls", clientUrl, "--listen-peer-urls", peerUrl, "--initial-advertise-peer-urls", peerUrl,
                "--initial-cluster", "default=" + peerUrl, "--backup-to", "s3://" + S3Server.BUCKET + "/retention", "--backup-retention",
                "2s",
                "--backup-s3-endpoint", s3.url, "--backup-s3-access-key", S3Server.KEYS.accessKey(), "--backup-s3-secret-key",
                S3Server.KEYS.secretKey());
        try (Member member = new Member(1, clientUrl, dir.resolve("log"), command, Map.of());
                ArchiveTarget target = s3.target("retention")) {
            start(member);
            for (long revision = 2; revision <= 3; revision++) {
                long written = revision;
                put(member, "r" + written);
                awaitBackup(member, backup -> backup.revision() == written);
                RealCluster.await("an archive of only one snapshot", () -> {
                    ArchiveCatalog catalog = ArchiveCatalog.read(target);
                    return catalog.files() == 1 && catalog.snapshots().size() == 1
                            && catalog.snapshots().getFirst().revision() == written;
                }, member::output);
            }
            assertThat(member.output()).doesNotContain(S3Server.KEYS.secretKey());
        }
    }

    private Path writeKeys(String secretKey) throws IOException {
        return Files.writeString(dir.resolve("credentials"),
                "[default]\r\naws_access_key_id = " + S3Server.KEYS.accessKey() + "\r\naws_secret_access_key = " + secretKey + "\r\n");
    }

    private static Map<String, String> variables() {
        return Map.of("AWS_ACCESS_KEY_ID", S3Server.KEYS.accessKey(), "AWS_SECRET_ACCESS_KEY", S3Server.KEYS.secretKey(),
                "AWS_SESSION_TOKEN",
                "");
    }

    private static void start(Member member) throws IOException {
        member.start();
        member.awaitStartOrExit();
        assertThat(member.isRunning()).as(member.output()).isTrue();
    }

    /// The idempotency key makes a repetition harmless.
    private static void put(Member member, String name) {
        RealCluster.await("the put of " + name, () -> member.put("k-" + name, "v", name).statusCode() == 200, member::output);
    }

    private static void awaitBackup(Member member, Predicate<BackupStatus> condition) {
        RealCluster.await("the status of the backup", () -> condition.test(member.status().backup()),
                () -> member.status().backup() + "\n" + member.output());
    }
}
