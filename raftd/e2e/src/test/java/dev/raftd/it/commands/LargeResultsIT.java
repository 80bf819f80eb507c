package dev.raftd.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.command.Ctl;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// raftctl prints results that are larger than its heap.
@Tag("gate")
final class LargeResultsIT {
    private static final int KEYS = 140;
    private static final String VALUE = "x".repeat(500_000);

    @Test
    void everyFormOfOutputIsStreamed(@TempDir Path dir) throws Exception {
        try (Member member = Member.alone(dir, Map.of("RAFTD_JAVA_OPTS", "-Xmx512m"), "--request-timeout", "60s")) {
            member.start();
            member.awaitStartOrExit();
            for (int i = 0; i < KEYS; i++) {
                assertThat(Ctl.at(member.clientUrl).patient().run("put", "k/" + i, VALUE).status()).isZero();
            }
            for (String command : List.of("get --prefix k/ -o json", "get k l -w json", "get --prefix k/ --sort-by MODIFY -o json",
                    "del k l --prev-kv -w json")) {
                Path out = dir.resolve("out");
                Dist.Result run = Dist.run("", List.of("sh", "-c", "RAFTCTL_JAVA_OPTS=-Xmx64m \"$0\" --timeout 60s -e $1 $2 >\"$3\"",
                        Dist.HOME + "/bin/raftctl", member.clientUrl, command, out.toString()));

                assertThat(run.status()).as(command + ": " + run.err()).isZero();
                assertThat(Member.JSON.readTree(out.toFile()).findValues("value").size()).as(command).isEqualTo(KEYS);
            }
        }
    }
}
