package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.it.Dist.Result;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs a Node.js program that uses the etcd client `etcd3` with raftd.
@Tag("full")
@Tag("soak-programs")
final class Etcd3IT {
    @Test
    @Timeout(900)
    void nodeProgramsWork(@TempDir Path dir) throws Exception {
        assumeTrue(List.of(System.getenv("PATH").split(":")).stream().anyMatch(d -> Files.isExecutable(Path.of(d, "npm"))),
                "npm is not installed");
        for (String file : List.of("package.json", "package-lock.json", "client.js")) {
            try (InputStream source = Objects.requireNonNull(Etcd3IT.class.getResourceAsStream("/etcd3/" + file))) {
                Files.copy(source, dir.resolve(file));
            }
        }
        Result installed = Dist.run("",
                List.of("npm", "ci", "--engine-strict", "--ignore-scripts", "--no-audit", "--no-fund", "--prefix", dir.toString()));
        assumeTrue(installed.status() == 0, () -> "npm cannot install etcd3: " + installed.err());
        Path program = dir.resolve("client.js");
        try (RealCluster cluster = RealCluster.steady(dir, 1)) {
            assertThat(Dist.run("", List.of("node", program.toString(), cluster.members.getFirst().clientUrl)))
                    .isEqualTo(new Result(0, "done\n", ""));
        }
    }
}
