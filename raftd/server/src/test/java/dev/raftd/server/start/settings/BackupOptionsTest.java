package dev.raftd.server.start.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.s3.StrictS3Server;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.archive.ArchiveSettings;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.archive.s3.S3PodIdentity;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The options of the continuous backup. Checking them contacts no server.
final class BackupOptionsTest {
    private static final Map<String, String> KEYS = Map.of("AWS_ACCESS_KEY_ID", "access", "AWS_SECRET_ACCESS_KEY", "secret");

    private static Map<String, String> roleWith(String variable, String value) {
        Map<String, String> variables = new HashMap<>(
                Map.of("AWS_ROLE_ARN", "arn:aws:iam::111122223333:role/raftd", "AWS_WEB_IDENTITY_TOKEN_FILE", "/missing"));
        variables.put(variable, value);
        return variables;
    }

    private static ArchiveSettings settings(Map<String, String> environment, String... args) throws Exception {
        Sources sources = new Sources(Dialect.ETCD, environment);
        sources.readFlags(new ArrayDeque<>(List.of(args)));
        sources.readVariablesAndFile();
        return MemberConfig.of(sources).backup();
    }

    @Test
    void etcdCommandTakesThemFromFlagsAndVariables() throws Exception {
        assertThat(settings(Map.of())).isNull();
        assertThat(settings(Map.of(), "--backup-to=/backup").retention()).isEqualTo(Duration.ofDays(1));
        ArchiveSettings settings = settings(Map.of("ETCD_BACKUP_TO", "backup"), "--backup-retention", "7d12h");
        assertThat(settings.target().location()).isEqualTo(Path.of("backup").toAbsolutePath().toString());
        assertThat(settings.retention()).isEqualTo(Duration.ofHours(180));
    }

    @Test
    void etcdsConfigurationFileDoesNotHideTheKeysInTheEnvironment(@TempDir Path dir) throws Exception {
        Path file = Files.writeString(dir.resolve("etcd.yml"), "backup-to: s3://bucket/a/b/\nbackup-s3-endpoint: http://127.0.0.1:9000\n");
        assertThat(settings(KEYS, "--config-file=" + file).target().location()).isEqualTo("s3://bucket/a/b");
    }

    @ParameterizedTest
    @CsvSource({"'', '', 1", "aes256, '', 1", "aws:kms, '', 1", "aws:kms, alias/raftd, 1", "aws:kms:dsse, arn:aws:kms:r:1:key/k, 6000000"})
    void encryptionAppliesToSingleAndMultipartUploads(String algorithm, String key, int sizeBytes) throws Exception {
        try (StrictS3Server s3 = new StrictS3Server();
                ArchiveTarget target = settings(s3.variables(), "--backup-to=s3://backups", "--backup-s3-sse=" + algorithm,
                        "--backup-s3-sse-kms-key-id=" + key).target()) {
            assertThat(target.create("file", new byte[sizeBytes])).isTrue();
            assertThat(s3.metadata("file").getOrDefault("x-amz-server-side-encryption", "")).isEqualTo(algorithm.replace("aes", "AES"));
            assertThat(s3.metadata("file").getOrDefault("x-amz-server-side-encryption-aws-kms-key-id", "")).isEqualTo(key);
        }
    }

    @Test
    void missingKeysAreAnErrorInsteadOfAReasonToSearchForThem() {
        assertThatThrownBy(() -> settings(Map.of(), "--backup-to=s3://bucket", "--backup-s3-endpoint=http://127.0.0.1:9000"))
                .isInstanceOf(UsageException.class).hasMessageContaining("the access key for S3 is missing; set AWS_ACCESS_KEY_ID");
    }

    @ParameterizedTest
    @CsvSource({"AWS_REGION, '', https://sts.amazonaws.com", "AWS_REGION, eu-west-1, https://sts.eu-west-1.amazonaws.com",
            "AWS_DEFAULT_REGION, cn-north-1, https://sts.cn-north-1.amazonaws.com.cn",
            "AWS_ROLE_ARN, arn:aws-cn:iam::1:role/a, https://sts.cn-north-1.amazonaws.com.cn",
            "AWS_ENDPOINT_URL, http://127.0.0.1:9000, http://127.0.0.1:9000",
            "AWS_ENDPOINT_URL_STS, http://127.0.0.1:9001, http://127.0.0.1:9001"})
    void variablesChooseTheStsServer(String variable, String value, URI endpoint) throws UsageException {
        assertThat(new ArchiveAccess(_ -> "", roleWith(variable, value)).role().endpoint()).isEqualTo(endpoint);
    }

    @ParameterizedTest
    @CsvSource({"AWS_ROLE_ARN, '', AWS_ROLE_ARN is missing", "AWS_WEB_IDENTITY_TOKEN_FILE, '', AWS_WEB_IDENTITY_TOKEN_FILE is missing",
            "AWS_ROLE_ARN, raftd, is not a role", "AWS_ROLE_SESSION_NAME, a b, AWS_ROLE_SESSION_NAME: 'a b'",
            "AWS_ENDPOINT_URL_STS, sts, AWS_ENDPOINT_URL_STS: 'sts'", "AWS_ACCESS_KEY_ID, access, the secret key for S3 is missing"})
    void invalidRoleIsNamed(String variable, String value, String message) {
        assertThatThrownBy(() -> settings(roleWith(variable, value), "--backup-to=s3://bucket")).isInstanceOf(UsageException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({"eu-west-1, s3.eu-west-1.amazonaws.com", "cn-north-1, s3.cn-north-1.amazonaws.com.cn",
            "us-gov-east-1, s3.us-gov-east-1.amazonaws.com", "eusc-de-east-1, s3.eusc-de-east-1.amazonaws.eu"})
    void regionChoosesTheHost(String region, String host) throws Exception {
        assertThat(new ArchiveAccess(_ -> "", Map.of("AWS_REGION", region)).endpoint()).hasHost(host);
    }

    @ParameterizedTest
    @CsvSource({"s3.amazonaws.com,", "s3.eu-west-1.amazonaws.com, eu-west-1", "s3-eu-west-1.amazonaws.com, eu-west-1",
            "s3-fips.dualstack.us-gov-east-1.amazonaws.com, us-gov-east-1", "s3.cn-north-1.amazonaws.com.cn, cn-north-1",
            "bucket.vpce-1a-2b.s3.eu-west-1.vpce.amazonaws.com, eu-west-1", "minio.elb.eu-west-1.amazonaws.com,", "s3.test, us-east-1"})
    void hostOfAmazonNamesTheRegion(String host, String region) throws Exception {
        assertThat(new ArchiveAccess(_ -> "", Map.of()).region(URI.create("https://" + host))).isEqualTo(region);
    }

    @ParameterizedTest
    @CsvSource({"http://169.254.170.23/v1/credentials, true", "http://[fd00:ec2::23]/v1/credentials, true", "http://[::1]:1, true",
            "http://localhost:1, true", "https://agent.test, true", "http://agent.test, false", "http://127.0.0.1.test, false",
            "http://192.0.2.1, false", "http://a:b@localhost, false", "ftp://localhost, false", "/v1/credentials, false"})
    void tokenOfAPodLeavesTheMachineOnlyOverTls(URI agent, boolean isAllowed) {
        assertThat(S3PodIdentity.isConfidential(agent)).isEqualTo(isAllowed);
    }

    @Test
    void podIdentityComesLast() throws Exception {
        assertThat(settings(roleWith(S3PodIdentity.URL, "agent"), "--backup-to=s3://bucket")).isNotNull();
        assertThatThrownBy(() -> settings(Map.of(S3PodIdentity.URL, "agent"), "--backup-to=s3://bucket"))
                .hasMessageContaining(S3PodIdentity.URL + ": 'agent' is not allowed");
    }

    @Test
    void keysComeBeforeARole() throws Exception {
        Map<String, String> variables = roleWith("AWS_ROLE_ARN", "not valid");
        variables.putAll(KEYS);
        assertThat(settings(variables, "--backup-to=s3://bucket")).isNotNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            --backup-to=default.etcd/backup                               | is in the data directory
            --backup-to=s3:/bucket                                        | 's3:/bucket' is not a directory or s3://BUCKET/PREFIX
            --backup-to=http://127.0.0.1:9000/bucket                      | belongs in --backup-s3-endpoint
            --backup-to=s3://Bucket                                       | 'Bucket' is not the name of a bucket
            --backup-to=s3://bucket/a/../b                                | the prefix 'a/../b'
            --backup-to=s3://access:hunter2@bucket                        | the URL contains credentials
            --backup-to=s3://bucket --backup-s3-endpoint=127.0.0.1:9000   | '127.0.0.1:9000' is not a URL
            --backup-to=s3://bucket --backup-s3-credentials-file=/missing | cannot read the credentials file /missing
            --backup-to=s3://bucket --backup-s3-sse=kms                   | 'kms' is not AES256 or aws:kms
            --backup-to=s3://bucket --backup-s3-sse-kms-key-id=k          | set --backup-s3-sse aws:kms
            --backup-to=s3://bucket --backup-s3-sse=AES256 --backup-s3-sse-kms-key-id=k  | set --backup-s3-sse aws:kms
            --backup-to=s3://bucket --backup-s3-sse=aws:kms --backup-s3-sse-kms-key-id=ü | 'ü' contains a space or a character
            --backup-to=/backup --backup-s3-sse=AES256                    | does not encrypt the directory /backup
            --backup-to=/backup --backup-s3-sse-kms-key-id=k              | does not encrypt the directory /backup
            --backup-to=/backup --backup-retention=0s                     | must be 1s or more
            --backup-to=/backup --backup-retention=7                      | '7' is not a duration
            """)
    void invalidValueIsNamed(String flags, String message) {
        assertThatThrownBy(() -> settings(KEYS, flags.split(" "))).isInstanceOf(UsageException.class).hasMessageContaining(message)
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @CsvSource({"AWS_ENDPOINT_URL, AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL", "AWS_DEFAULT_REGION, AWS_REGION",
            "RAFTD_BACKUP_S3_ENDPOINT, --backup-s3-endpoint", "RAFTD_BACKUP_S3_REGION, --backup-s3-region",
            "RAFTD_BACKUP_S3_CREDENTIALS_FILE, --backup-s3-credentials-file"})
    void readerOfAnArchiveUsesTheVariablesOfAMember(String variable, String reported) {
        Map<String, String> variables = Map.of(variable, "not valid");
        ArchiveAccess options = new ArchiveAccess(_ -> "", variables).withMemberVariables();
        assertThatThrownBy(() -> options.open("ARCHIVE", "s3://bucket")).hasMessageContainingAll(reported, "not valid");
    }
}
