package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the README's secured cluster and enables its users as the manual does, with three loopback addresses in place of the machines.
final class SecuredClusterIT {
    private static final Path README = Path.of(System.getProperty("top.dir"), "README.md");
    private static final Path USERS = README.resolveSibling("docs/users.md");

    private final Path dir;
    private final List<Integer> ports = Dist.freePorts(2);

    SecuredClusterIT(@TempDir Path dir) {
        this.dir = dir;
    }

    private List<String> shell(String script) {
        String local = script.replace("10.0.0.", "127.0.0.").replace(":2379", ":" + ports.get(0)).replace(":2380", ":" + ports.get(1));
        return List.of("env", "PATH=" + Dist.HOME.resolve("bin") + ":" + System.getenv("PATH"), "RAFTD_ELECTION=4s",
                "RAFTD_REQUEST_TIMEOUT=60s", "sh", "-ec", "cd '" + dir + "'\n" + local.replace("raftctl ", "raftctl --timeout 60s "));
    }

    private static List<String> blocks(Path page, String heading) throws IOException {
        String section = Files.readString(page).split("## " + heading, 2)[1].split("\n## ", 2)[0];
        return Pattern.compile("(?s)```sh\n(.*?)```").matcher(section).results().map(block -> block.group(1)).toList();
    }

    @Test
    void theReadmeGivesAClusterInWhichAClientCanUseOnlyItsKeys() throws Exception {
        List<String> blocks = blocks(README, "A secured cluster");
        assertThat(blocks).hasSize(3);
        assertThat(Dist.run("", shell(blocks.get(0))).status()).isZero();
        List<BackgroundProcess> members = new ArrayList<>();
        try {
            for (int n = 1; n <= 3; n++) {
                members.add(new BackgroundProcess(shell("N=" + n + "\n" + blocks.get(1))));
            }
            members.forEach(member -> member.awaitErr("ready to serve client requests"));
            Dist.Result setUp = Dist.run("", shell(blocks.get(2) + blocks(USERS, "Enable authentication").getFirst()));
            assertThat(setUp.status()).as(setUp.toString()).isZero();
            assertThat(setUp.out()).contains("revision 2");

            String asApp = blocks.get(2).lines().filter(line -> line.startsWith("export")).collect(Collectors.joining("\n"))
                    .replace("root", "app") + "\nraftctl ";
            assertThat(Dist.run("", shell(asApp + "get app/greeting")).out()).startsWith("hello");
            assertThat(Dist.run("", shell(asApp + "put application/x 1")).err()).contains("app", "WRITE", "application/x");
            // a write is acknowledged before the slowest member has applied it
            RealCluster.await("all members to apply the writes",
                    () -> Dist.run("", shell(asApp + "why")).out().contains("applied everywhere"),
                    () -> Dist.run("", shell(asApp + "why")).toString());
            assertThat(members.getFirst().err()).as("raftctl and the members' probes").doesNotContain("TLS with", "bypass");

            assertThat(Dist.run("", shell(asApp + "get -e https://127.0.0.1:2380 app/greeting")).status()).isNotZero();
            members.getFirst().awaitErr("has none of the allowed host names");
        } finally {
            for (BackgroundProcess member : members) {
                member.close();
            }
        }
    }
}
