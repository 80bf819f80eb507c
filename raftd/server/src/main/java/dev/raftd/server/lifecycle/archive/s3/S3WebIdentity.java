package dev.raftd.server.lifecycle.archive.s3;

import dev.raftd.server.lifecycle.archive.s3.S3TemporaryKeys.IssuedKeys;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The temporary keys of a role, which STS issues for a token in a file (`AssumeRoleWithWebIdentity`), as on EKS. Thread-safe.
public final class S3WebIdentity implements S3Credentials.KeySource {
    /// STS sends these with the status 400. It also calls a token invalid if it could not fetch the issuer's public key.
    private static final Set<String> TRANSIENT_CODES = Set.of("IDPCommunicationError", "InvalidIdentityToken", "Throttling");

    /// @param endpoint    the URL of STS
    /// @param authorities empty to trust the system's authorities
    public record Role(String arn, String sessionName, Path tokenFile, URI endpoint, List<X509Certificate> authorities) {}

    private final S3TemporaryKeys temporary;

    public S3WebIdentity(Role role, InstantSource clock) {
        this(role, S3Proxies.NONE, clock);
    }

    /// Does not contact STS.
    public S3WebIdentity(Role role, S3Proxies proxies, InstantSource clock) {
        temporary = new S3TemporaryKeys(() -> assume(role, proxies), "cannot assume the role " + role.arn() + " at " + role.endpoint(),
                "AWS_ENDPOINT_URL_STS", clock);
    }

    @Override
    public S3Credentials current() throws IOException {
        return temporary.current();
    }

    @Override
    public boolean expire(S3Credentials keys) {
        return temporary.expire(keys);
    }

    private static IssuedKeys assume(Role role, S3Proxies proxies) throws IOException {
        String token = S3TemporaryKeys.readToken(role.tokenFile(), "AWS_WEB_IDENTITY_TOKEN_FILE");
        Map<String, String> form = Map.of("Action", "AssumeRoleWithWebIdentity", "Version", "2011-06-15", "RoleArn", role.arn(),
                "RoleSessionName", role.sessionName(), "WebIdentityToken", token);
        try (S3Connection connection = new S3Connection(role.endpoint(), role.authorities(), proxies, S3Timing.DEFAULT);
                S3Response response = connection.post(form)) {
            S3Xml document = response.document();
            String code = document.child("Error").text("Code");
            if (code.isEmpty()) {
                return parse(response.status(), document.child("AssumeRoleWithWebIdentityResult").child("Credentials"));
            }
            String answer = S3Exception.oneLine((code + ": " + document.child("Error").text("Message")).replace(token, "(hidden)"));
            throw new S3Exception(TRANSIENT_CODES.contains(code) ? S3Exception.Kind.TRANSIENT : S3Exception.kindOf(response.status()),
                    "the server answered " + answer + "; check the role's trust policy and the token in " + role.tokenFile());
        }
    }

    private static IssuedKeys parse(int status, S3Xml credentials) throws S3Exception {
        IssuedKeys issued = IssuedKeys.parse(credentials::text, "SessionToken");
        if (issued == null) {
            throw new S3Exception(S3Exception.kindOf(status),
                    "the response (status " + status + ") is not that of an STS server; check AWS_ENDPOINT_URL_STS and the server");
        }
        return issued;
    }
}
