package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.s3.IamPolicy;
import dev.raftd.s3.S3Fault;
import dev.raftd.s3.S3Operation;
import dev.raftd.s3.StrictS3Server;
import dev.raftd.s3.StsServer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The continuous backup with real processes, on a server that enforces Amazon's rules.
@Tag("full")
@Tag("soak-backup")
final class StrictS3BackupIT {
    private static final String ARCHIVE = "s3://backups/paris";

    @Test
    void roleWithTheDocumentedPolicyBacksUpAndRestoresALargeStoreDespiteFaults(@TempDir Path dir) throws Exception {
        try (StrictS3Server s3 = new StrictS3Server(); StsServer sts = new StsServer(s3, dir.resolve("token"), InstantSource.system())) {
            Map<String, String> variables = new HashMap<>(sts.variables());
            // at this level, the SDK would log the session token
            variables.putAll(Map.of("RAFTD_LOG_LEVEL", "debug", "RAFTD_BACKUP_S3_SSE", "aws:kms"));
            LargeS3Backup backup = new LargeS3Backup(dir, ARCHIVE, variables);
            s3.enforce(IamPolicy.documented());
            s3.delay(Duration.ofMillis(5));
            s3.failNext(S3Operation.PUT, S3Fault.LOST_RESPONSE);
            s3.failNext(S3Operation.PUT_PART, S3Fault.LOST_REQUEST, S3Fault.error(503, "SlowDown"));
            s3.failNext(S3Operation.COMPLETE_UPLOAD, S3Fault.error(200, "InternalError"), S3Fault.LOST_RESPONSE);
            assertThat(backup.backUp()).doesNotContain(StsServer.SECRET, "cannot write");
            assertThat(s3.count(S3Operation.COMPLETE_UPLOAD)).isGreaterThanOrEqualTo(3);
            assertThat(s3.denied()).isEmpty();
            assertThat(s3.keys()).allSatisfy(key -> assertThat(s3.metadata(key)).containsEntry("x-amz-server-side-encryption", "aws:kms"));

            s3.enforce(IamPolicy.documented().only("s3:ListBucket", "s3:GetObject"));
            s3.failAlways(S3Fault.cutAfter(1 << 20), S3Operation.GET);
            assertThat(backup.verifyAndRestore()).doesNotContain(StsServer.SECRET);
        }
    }

    @Test
    void serverThatRejectsConditionalWritesStillGetsABackup(@TempDir Path dir) throws Exception {
        try (StrictS3Server s3 = new StrictS3Server()) {
            s3.ifNoneMatch(StrictS3Server.IfNoneMatch.REJECTED);
            LargeS3Backup backup = new LargeS3Backup(dir, ARCHIVE, s3.variables());
            backup.backUp();
            backup.verifyAndRestore();
        }
    }
}
