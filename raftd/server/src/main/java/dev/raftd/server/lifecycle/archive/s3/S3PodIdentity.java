package dev.raftd.server.lifecycle.archive.s3;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.raftd.server.lifecycle.archive.s3.S3TemporaryKeys.IssuedKeys;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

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
            throw new S3Exception(S3Exception.Kind.PERMANENT, "the token is not one line of ASCII; check " + TOKEN_FILE + " or " + TOKEN);
        }
        try (S3Connection connection = new S3Connection(agent, List.of(), S3Proxies.NONE, S3Timing.DEFAULT);
                S3Response response = connection.getDirectly(token.isEmpty() ? Map.of() : Map.of("Authorization", token))) {
            String text = new String(response.body().readNBytes(RESPONSE_BYTES_MAX), StandardCharsets.UTF_8);
            if (!response.isSuccess()) {
                String answer = response.status() + " " + (token.isEmpty() ? text : text.replace(token, "(hidden)"));
                throw new S3Exception(S3Exception.kindOf(response.status()), "the agent answered " + S3Exception.oneLine(answer.strip())
                        + "; check the service account's association and the role's trust policy");
            }
            IssuedKeys issued = parse(text);
            if (issued == null) {
                throw new S3Exception(S3Exception.Kind.TRANSIENT, "the response has no valid keys; check " + URL + " and the agent");
            }
            return issued;
        }
    }

    private static @Nullable IssuedKeys parse(String text) {
        Map<String, String> fields = new HashMap<>();
        try (JsonParser parser = new JsonFactory().createParser(text)) {
            for (JsonToken next = parser.nextToken(); next != null; next = parser.nextToken()) {
                if (next == JsonToken.VALUE_STRING) {
                    fields.put(parser.currentName(), parser.getText());
                }
            }
        } catch (IOException e) {
            // the parser's message could quote a key
            return null;
        }
        return IssuedKeys.parse(name -> fields.getOrDefault(name, ""), "Token");
    }
}
