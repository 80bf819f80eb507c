package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("soak-commands")
final class InterruptedInputIT {
    @ParameterizedTest
    @ValueSource(strings = {"raftctl snapshot copy - x.snap", "raftd restore - --id 1 --peers 1=http://127.0.0.1:1 --data-dir data"})
    void aSignalLeavesNoTemporaryFile(String line, @TempDir Path dir) throws Exception {
        String[] words = line.split(" ", 2);
        try (BackgroundProcess process = new BackgroundProcess(Dist.command(words[0], words[1].split(" ")), dir, Map.of())) {
            RealCluster.await("the temporary file", () -> dir.toFile().list().length > 0, process::err);
            process.signal("TERM");
            assertThat(process.status()).isNotZero();
        }
        assertThat(dir).isEmptyDirectory();
    }
}
