package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
final class VersionIT {
    @Test
    void bothProgramsShowTheVersionAndTheCommit() throws Exception {
        JsonNode json = new ObjectMapper().readTree(Dist.run("raftctl", "version", "-o", "json").out());
        String commit = json.path("commit").asText();
        String text = json.required("raftctl").asText() + (commit.isEmpty() ? "" : " (commit " + commit + ")") + "\n";

        assertThat(Dist.run("raftctl", "version").out()).isEqualTo("raftctl " + text);
        assertThat(Dist.run("raftd", "version").out()).isEqualTo("raftd " + text);
        assertThat(Dist.run("raftd", "--version").out()).isEqualTo("raftd " + text);
        // A copy of the sources without their history may not know its commit.
        Dist.Result head = Dist.run("", List.of("env", "git", "-C", BuiltPackages.TOP.toString(), "rev-parse", "HEAD"));
        if (Files.exists(BuiltPackages.TOP.resolve(".git")) && head.status() == 0) {
            assertThat(commit).matches("[0-9a-f]{12}(-modified)?");
        }
    }
}
