package dev.raftd.ctl.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.SpaceResponse;
import dev.raftd.api.SpaceResponse.SpaceNode;
import dev.raftd.ctl.output.LineOutput;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SpaceViewTest {
    private static SpaceNode node(String prefix, long keys, long growthKib, SpaceNode... children) {
        return new SpaceNode(Bytes.utf8(prefix), keys, keys << 10, 0, 0, growthKib << 10, List.of(children));
    }

    private static List<String> lines(SpaceNode root, int columns) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SpaceView.print(new SpaceResponse(2, 99, 3_600_000, root, false),
                new LineOutput(new PrintStream(bytes, true, StandardCharsets.UTF_8), false, () -> columns));
        return bytes.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void theTreeShowsTheRestAndKubernetesTerms() {
        SpaceNode pods = node("/registry/pods/", 30, 5, node("/registry/pods/web/", 20, -2));
        assertThat(lines(pods, 0)).containsExactly(
                "PREFIX                 KEYS       LIVE  OLD VERSIONS        OLD     GROWTH  KUBERNETES",
                "/registry/pods/          30   30.0 KiB             0        0 B  +5.00 KiB  pods",
                "  /registry/pods/web/    20   20.0 KiB             0        0 B  -2.00 KiB  pods in namespace web",
                "  (other)                10   10.0 KiB             0        0 B",
                "member 2, revision 99; growth in the last 60 min");
        assertThat(lines(pods, 60)).allMatch(line -> line.length() <= 60);
    }

    @Test
    void controlCharactersInKeysAreEscaped() {
        assertThat(String.join("", lines(node("", 1, 0, node("/registry/\u001b[2J/", 1, 0)), 0))).contains("\\x1b[2J")
                .doesNotContain("\u001b");
    }
}
