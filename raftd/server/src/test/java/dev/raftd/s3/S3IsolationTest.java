package dev.raftd.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.start.settings.ArchiveAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The SDK's own settings have no effect. The test sets them as system properties, which the SDK prefers to the variables.
final class S3IsolationTest {
    private final Properties original = (Properties) System.getProperties().clone();

    @AfterEach
    void restore() {
        System.setProperties(original);
    }

    @Test
    void sdkAsksNoMetadataServiceAndReadsNoProfile(@TempDir Path dir) throws Exception {
        try (StrictS3Server s3 = new StrictS3Server();
                StsServer sts = new StsServer(s3, dir.resolve("token"), InstantSource.system());
                StsServer metadata = new StsServer(s3, dir.resolve("unused"), InstantSource.system())) {
            String url = metadata.role().endpoint().toString();
            // the SDK would fail on this file
            String profiles = Files.writeString(dir.resolve("config"), "[default").toString();
            Map.of("aws.ec2MetadataServiceEndpoint", url, "aws.containerServiceEndpoint", url, "aws.containerCredentialsPath", "/keys",
                    "aws.endpointUrl", url, "aws.defaultsMode", "auto", "aws.configFile", profiles, "aws.sharedCredentialsFile", profiles)
                    .forEach(System::setProperty);
            Map.of("aws.useFipsEndpoint", "true", "aws.useDualstackEndpoint", "true", "aws.requestChecksumCalculation", "when_supported",
                    "aws.responseChecksumValidation", "when_supported", "aws.retryMode", "adaptive", "aws.maxAttempts", "9",
                    "aws.authSchemePreference", "sigv4a", "aws.profile", "missing", "aws.disableRequestCompression", "",
                    "sdk.ua.appId", "Zürich")
                    .forEach(System::setProperty);

            Map<String, String> variables = new HashMap<>(sts.variables());
            variables.put("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/keys");
            try (ArchiveTarget target = new ArchiveAccess(_ -> "", variables).open("--backup-to", "s3://backups")) {
                assertThat(target.create("file", new byte[1])).isTrue();
                assertThat(target.read("file")).hasBinaryContent(new byte[1]);
                s3.failAlways(S3Fault.error(503, "SlowDown"));
                assertThatThrownBy(() -> target.delete("file")).hasMessageContaining("SlowDown");
                assertThat(s3.count(S3Operation.DELETE)).isEqualTo(6);
            }
            variables.keySet().removeAll(List.of("AWS_ROLE_ARN", "AWS_WEB_IDENTITY_TOKEN_FILE"));
            assertThatThrownBy(() -> new ArchiveAccess(_ -> "", variables).open("--backup-to", "s3://backups"))
                    .hasMessageContaining("the access key for S3 is missing");
            assertThat(metadata.requests).hasValue(0);
        }
    }
}
