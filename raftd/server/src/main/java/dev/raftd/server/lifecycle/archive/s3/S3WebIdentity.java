package dev.raftd.server.lifecycle.archive.s3;

import dev.raftd.server.lifecycle.archive.s3.S3TemporaryKeys.IssuedKeys;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.Credentials;

/// Fetches the keys of a role, which STS issues for a token in a file (`AssumeRoleWithWebIdentity`), as on EKS.
public final class S3WebIdentity {
    /// STS sends these with the status 400. It also calls a token invalid if it could not fetch the issuer's public key.
    private static final Set<String> TRANSIENT_CODES = Set.of("IDPCommunicationError", "InvalidIdentityToken", "Throttling");

    /// @param endpoint    the URL of STS
    /// @param authorities empty to trust the system's authorities
    public record Role(String arn, String sessionName, Path tokenFile, URI endpoint, List<X509Certificate> authorities) {}

    private S3WebIdentity() {}

    /// Does not contact STS.
    public static S3Credentials.KeySource keys(Role role, S3Proxies proxies, InstantSource clock) {
        return new S3TemporaryKeys(() -> assume(role, proxies), "cannot assume the role " + role.arn() + " at " + role.endpoint(),
                "AWS_ENDPOINT_URL_STS", clock);
    }

    private static IssuedKeys assume(Role role, S3Proxies proxies) throws IOException {
        String token = S3TemporaryKeys.readToken(role.tokenFile(), "AWS_WEB_IDENTITY_TOKEN_FILE");
        // the request has no signature, so the region has no effect
        try (S3Connection connection = new S3Connection(role.authorities(), proxies, S3Timing.DEFAULT);
                StsClient sts = connection.configure(StsClient.builder(), role.endpoint(), S3Settings.DEFAULT_REGION).build()) {
            Credentials keys = sts.assumeRoleWithWebIdentity(
                    request -> request.roleArn(role.arn()).roleSessionName(role.sessionName()).webIdentityToken(token)).credentials();
            IssuedKeys issued = keys == null
                    ? null
                    : IssuedKeys.of(keys.accessKeyId(), keys.secretAccessKey(), keys.sessionToken(), keys.expiration());
            if (issued == null) {
                throw notSts(200);
            }
            return issued;
        } catch (AwsServiceException e) {
            String code = e.awsErrorDetails().errorCode();
            if (code == null) {
                throw notSts(e.statusCode());
            }
            String answer = S3Failure.oneLine((code + ": " + e.awsErrorDetails().errorMessage()).replace(token, "(hidden)"));
            throw new S3Failure(TRANSIENT_CODES.contains(code) ? S3Failure.Kind.TRANSIENT : S3Failure.kindOf(e.statusCode()),
                    "the server answered " + answer + "; check the role's trust policy and the token in " + role.tokenFile());
        }
    }

    private static S3Failure notSts(int status) {
        return new S3Failure(S3Failure.kindOf(status),
                "the response (status " + status + ") is not that of an STS server; check AWS_ENDPOINT_URL_STS and the server");
    }
}
