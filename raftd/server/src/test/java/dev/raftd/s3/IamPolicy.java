package dev.raftd.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An IAM policy of `Allow` statements without conditions.
///
/// @param resources the resource of each allowed action; it may end with `*`
public record IamPolicy(Map<String, String> resources) {
    static final IamPolicy EVERYTHING = new IamPolicy(Map.of("*", "*"));

    /// The policy in docs/reference/s3.md, which is for the prefix `paris`.
    public static IamPolicy documented() throws IOException {
        String page = Files.readString(Path.of(System.getProperty("top.dir"), "docs/reference/s3.md"));
        JsonNode policy = new ObjectMapper().readTree(page.split("```json")[1].split("```")[0]);
        assertThat(policy.path("Version").asText()).isEqualTo("2012-10-17");
        Map<String, String> resources = new HashMap<>();
        for (JsonNode statement : policy.path("Statement")) {
            assertThat(statement.fieldNames()).toIterable().containsExactly("Effect", "Action", "Resource");
            assertThat(statement.path("Effect").asText()).isEqualTo("Allow");
            statement.path("Action").forEach(action -> resources.put(action.asText(), statement.path("Resource").asText()));
        }
        return new IamPolicy(resources);
    }

    public IamPolicy only(String... actions) {
        return new IamPolicy(Stream.of(actions).collect(Collectors.toMap(action -> action, resources::get)));
    }

    boolean allows(String action, String resource) {
        String allowed = resources.getOrDefault(action, resources.getOrDefault("*", ""));
        return allowed.endsWith("*") ? resource.startsWith(allowed.substring(0, allowed.length() - 1)) : resource.equals(allowed);
    }
}
