package dev.raftd.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.archive.s3.S3Credentials;
import dev.raftd.server.lifecycle.archive.s3.S3PodIdentity;
import dev.raftd.server.lifecycle.archive.s3.S3Proxies;
import dev.raftd.server.lifecycle.archive.s3.S3Target;
import dev.raftd.server.lifecycle.archive.s3.S3WebIdentity;
import dev.raftd.server.start.settings.ArchiveAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The keys of a role, with a clock that the test moves.
final class S3WebIdentityTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private volatile int minute;
    private StrictS3Server s3;
    private StsServer sts;
    private S3Credentials.KeySource identity;
    private S3Target target;

    @BeforeEach
    void start(@TempDir Path dir) throws IOException {
        InstantSource clock = () -> START.plus(Duration.ofMinutes(minute));
        s3 = new StrictS3Server();
        sts = new StsServer(s3, dir.resolve("token"), clock);
        identity = S3WebIdentity.keys(sts.role(), S3Proxies.NONE, clock);
        target = new S3Target(s3.settings("paris", identity), StrictS3Server.TIMING);
    }

    @AfterEach
    void stop() {
        target.close();
        sts.close();
        s3.close();
    }

    @Test
    void keysAreRenewedWithTheNewTokenAfterHalfOfTheirLifetime() throws IOException {
        S3Credentials first = identity.current();
        sts.rotateToken();
        minute = 29;
        assertThat(identity.current()).isEqualTo(first);
        minute = 30;
        assertThat(identity.current()).isNotEqualTo(first);
        assertThat(target.create("file", new byte[1])).isTrue();
        assertThat(sts.requests).hasValue(2);
    }

    @Test
    void outageOfStsMattersOnlyOnceTheKeysExpire() throws IOException {
        S3Credentials first = identity.current();
        sts.fault = S3Fault.page(503, "");
        minute = 59;
        assertThat(List.of(identity.current(), identity.current())).containsOnly(first);
        assertThat(sts.requests).hasValue(2);
        minute = 60;
        assertThatThrownBy(() -> target.read("file")).hasMessageContainingAll("cannot assume the role " + StsServer.ROLE, "status 503");
        sts.fault = S3Fault.NONE;
        assertThat(target.create("file", new byte[1])).isTrue();
    }

    @Test
    void keysThatS3CallsExpiredAreReplacedAtOnce() throws IOException {
        s3.expire(identity.current());
        assertThat(target.create("file", new byte[1])).isTrue();
    }

    @Test
    void parallelCallersShareOneRequest() throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<S3Credentials> keys : threads.invokeAll(Collections.<Callable<S3Credentials>>nCopies(32, identity::current))) {
                keys.get();
            }
        }
        assertThat(sts.requests).hasValue(1);
    }

    @Test
    void variablesOfPodIdentityAreEnough() throws Exception {
        Map<String, String> variables = Map.of("AWS_ENDPOINT_URL_S3", s3.url().toString(), "AWS_REGION", StrictS3Server.REGION,
                S3PodIdentity.URL, sts.role().endpoint() + StsServer.AGENT_PATH, S3PodIdentity.TOKEN_FILE,
                sts.role().tokenFile().toString());
        try (ArchiveTarget archive = new ArchiveAccess(_ -> "", variables).open("--backup-to", "s3://backups")) {
            assertThat(archive.create("file", new byte[1])).isTrue();
        }
    }

    @Test
    void podIdentityRenewsItsKeysAndQuotesNoSecret() throws IOException {
        S3Credentials.KeySource pod = S3PodIdentity.keys(sts.role().endpoint().resolve(StsServer.AGENT_PATH), sts.role().tokenFile(), "",
                () -> START.plus(Duration.ofMinutes(minute)));
        S3Credentials first = pod.current();
        sts.rotateToken();
        minute = 30;
        assertThat(pod.current()).isNotEqualTo(first);
        minute = 90;
        for (String token : List.of(StsServer.SECRET, StsServer.SECRET + "\nsecond line")) {
            Files.writeString(sts.role().tokenFile(), token);
            assertThatThrownBy(pod::current).hasMessageContaining("token").hasMessageNotContaining(StsServer.SECRET);
        }
        sts.rotateToken();
        sts.fault = S3Fault.page(200, "{\"SecretAccessKey\": " + StsServer.SECRET);
        assertThatThrownBy(pod::current).hasMessageContaining("no valid keys").hasMessageNotContaining(StsServer.SECRET);
    }

    @Test
    void rejectedTokenIsNotQuoted() throws IOException {
        Files.writeString(sts.role().tokenFile(), StsServer.SECRET.repeat(100));
        assertThatThrownBy(() -> target.read("file")).hasMessageContainingAll("ExpiredTokenException", "trust policy")
                .hasMessageNotContaining(StsServer.SECRET);
    }

    @Test
    void missingTokenOrWrongServerIsNotAMissingFileOfTheArchive() throws IOException {
        sts.fault = S3Fault.error(404, "NoSuchKey");
        assertThatThrownBy(() -> target.read("file")).isExactlyInstanceOf(IOException.class).hasMessageContaining("AWS_ENDPOINT_URL_STS");
        Files.delete(sts.role().tokenFile());
        assertThatThrownBy(() -> target.read("file")).isExactlyInstanceOf(IOException.class)
                .hasMessageContaining("AWS_WEB_IDENTITY_TOKEN_FILE");
    }
}
