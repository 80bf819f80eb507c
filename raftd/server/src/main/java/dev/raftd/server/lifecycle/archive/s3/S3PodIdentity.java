package dev.raftd.server.lifecycle.archive.s3;

import dev.raftd.server.lifecycle.archive.s3.S3TemporaryKeys.IssuedKeys;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.protocols.jsoncore.JsonNode;

/// Fetches the keys of a role from the agent of EKS Pod Identity, by Amazon's protocol for container credentials.
@NullMarked
public final class S3PodIdentity {
    public static final String URL = "AWS_CONTAINER_CREDENTIALS_FULL_URI";
    public static final String TOKEN_FILE = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE";
    public static final String TOKEN = "AWS_CONTAINER_AUTHORIZATION_TOKEN";
    private static final int RESPONSE_BYTES_MAX = 1 << 16;
    /// The agents of EKS and ECS.
    private static final Set<String> AGENTS = Set.of("169.254.170.23", "[fd00:ec2::23]", "169.254.170.2");

    private S3PodIdentity() {}

    /// Whether the token and the keys are encrypted or stay on this machine. Resolves no name.
    public static boolean isConfidential(URI agent) {
        String host = agent.getHost();
        return host != null && agent.getUserInfo() == null && ("https".equals(agent.getScheme())
                || ("http".equals(agent.getScheme()) && (S3Proxies.isLoopback(host) || AGENTS.contains(host))));
    }

    /// Does not contact the agent.
    ///
    /// @param token used if there is no file; may be empty
    public static S3Credentials.KeySource keys(URI agent, @Nullable Path tokenFile, String token, InstantSource clock) {
        return new S3TemporaryKeys(() -> fetch(agent, tokenFile == null ? token : S3TemporaryKeys.readToken(tokenFile, TOKEN_FILE)),
                "cannot get the pod's keys from " + agent, URL, clock);
    }

    private static IssuedKeys fetch(URI agent, String token) throws IOException {
        // the error of the HTTP client could quote the token
        if (!token.matches("\\p{Print}*")) {
            throw new S3Failure(S3Failure.Kind.PERMANENT, "the token is not one line of ASCII; check " + TOKEN_FILE + " or " + TOKEN);
        }
        SdkHttpRequest.Builder request = SdkHttpRequest.builder().method(SdkHttpMethod.GET).uri(agent);
        if (!token.isEmpty()) {
            request.putHeader("Authorization", token);
        }
        try (S3Connection connection = new S3Connection(List.of(), S3Proxies.NONE, S3Timing.DEFAULT)) {
            HttpExecuteResponse response = connection.prepareRequest(HttpExecuteRequest.builder().request(request.build()).build()).call();
            String text;
            try (InputStream body = response.responseBody().orElseThrow()) {
                text = new String(body.readNBytes(RESPONSE_BYTES_MAX), StandardCharsets.UTF_8);
            }
            if (!response.httpResponse().isSuccessful()) {
                int status = response.httpResponse().statusCode();
                String answer = status + " " + (token.isEmpty() ? text : text.replace(token, "(hidden)"));
                throw new S3Failure(S3Failure.kindOf(status), "the agent answered " + S3Failure.oneLine(answer.strip())
                        + "; check the service account's association and the role's trust policy");
            }
            IssuedKeys issued = parse(text);
            if (issued == null) {
                throw new S3Failure(S3Failure.Kind.TRANSIENT, "the response has no valid keys; check " + URL + " and the agent");
            }
            return issued;
        }
    }

    private static @Nullable IssuedKeys parse(String text) {
        try {
            JsonNode fields = JsonNode.parser().parse(text);
            UnaryOperator<String> field = name -> fields.field(name).orElseThrow().asString();
            return IssuedKeys.of(field.apply("AccessKeyId"), field.apply("SecretAccessKey"), field.apply("Token"),
                    Instant.parse(field.apply("Expiration").strip()));
        } catch (RuntimeException e) {
            // the parser's message could quote a key
            return null;
        }
    }
}
