package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Tag("soak-commands")
final class RecordShellIT {
    private static final Path TOP = Path.of(System.getProperty("top.dir"));

    @Test
    void aNewRecordingTellsTheSameStoryAsThatOfTheReadme(@TempDir Path dir) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/tmux")), "tmux is not installed");
        Path fresh = dir.resolve("shell.svg");
        Dist.Result result = Dist.run("", List.of("env", "RAFTD_HOME=" + Dist.HOME, TOP + "/.ci/record-shell", fresh.toString()));
        assertThat(result.status()).as(result.err()).isZero();
        for (Path svg : List.of(fresh, TOP.resolve("docs/images/shell.svg"))) {
            assertThat(DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(svg.toFile()).getDocumentElement().getTextContent())
                    .containsSubsequence("@keyframes", "> partition leader", "> why", "the network between them is cut",
                            "cause     partition",
                            "next      repair the network",
                            "> heal", "ended: partition");
        }
    }
}
