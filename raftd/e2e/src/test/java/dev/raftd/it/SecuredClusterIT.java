package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.exit.ExitStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Secures a cluster, restores it and replaces a member as the manual does, with loopback addresses in place of the machines.
@Tag("soak-security")
final class SecuredClusterIT {
    private final Path dir;
    private final List<Integer> ports = Dist.freePorts(2);
    private final List<BackgroundProcess> members = new ArrayList<>();
    private final List<String> blocks = Manual.blocks("Start with TLS", "operate/secure.md");
    private final String asRoot = blocks.get(2).replace("raftctl members\n", "");
    private final String asApp = asRoot.replace("root", "app") + "raftctl ";

    SecuredClusterIT(@TempDir Path dir) throws IOException {
        this.dir = dir;
    }

    private List<String> shell(String script) {
        String local = script.replace("10.0.0.", "127.0.0.").replace(":2379", ":" + ports.get(0)).replace(":2380", ":" + ports.get(1))
                .replace("/backup", "archive");
        return List.of("env", "PATH=" + Dist.HOME.resolve("bin") + ":" + System.getenv("PATH"), "RAFTD_ELECTION=4s",
                "RAFTD_BACKUP_TO=archive",
                "RAFTD_REQUEST_TIMEOUT=60s", "sh", "-ec", "cd '" + dir + "'\n" + local.replace("raftctl ", "raftctl --timeout 60s "));
    }

    private String run(String script) throws Exception {
        Dist.Result result = Dist.run("", shell(script));
        assertThat(result.status()).as("%s: %s", script, result).isZero();
        return result.out();
    }

    private void startMembers() throws IOException {
        for (int n = 1; n <= 3; n++) {
            members.add(new BackgroundProcess(shell("N=" + n + "\nexec " + blocks.get(1))));
        }
        members.forEach(member -> member.awaitErr("ready to serve client requests"));
    }

    @AfterEach
    void stopMembers() throws Exception {
        while (!members.isEmpty()) {
            members.removeLast().close();
        }
    }

    @Test
    void aClientCanUseOnlyItsKeysAlsoAfterARestoreAndAReplacement() throws Exception {
        run(blocks.get(0));
        startMembers();
        assertThat(run(blocks.get(2) + String.join("", Manual.blocks("Enable authentication", "operate/secure.md"))))
                .contains("revision 2");
        assertAppIsRestricted("");
        // a write is acknowledged before the slowest member has applied it
        RealCluster.await("all members to apply the writes", () -> Dist.run("", shell(asApp + "why")).out().contains("applied everywhere"),
                () -> Dist.run("", shell(asApp + "why")).toString());
        assertThat(members.getFirst().err()).as("raftctl and the members' probes").doesNotContain("TLS with", "bypass");
        assertThat(Dist.run("", shell(asApp + "get -e https://127.0.0.1:2380 app/greeting")).status()).isNotZero();
        members.getFirst().awaitErr("is a client's");

        restoreTheMomentBeforeAMistake();
        replaceTheFirstMember();
        assertAppIsRestricted("-e https://10.0.0.4:2379 ");
    }

    private void assertAppIsRestricted(String options) throws Exception {
        assertThat(run(asApp + options + "get app/greeting")).startsWith("hello");
        assertThat(Dist.run("", shell(asApp + options + "put application/x 1")).err()).contains("app", "WRITE", "application/x");
    }

    private void restoreTheMomentBeforeAMistake() throws Exception {
        List<String> steps = Manual.blocks("Restore", "operate/restore.md");
        run(asRoot + "raftctl backup verify");
        String moment = Instant.now().toString();
        assertThat(run(asRoot + "raftctl del app/greeting\nraftctl backup verify >&2\n" + steps.get(0))).contains(" to 3, from ");
        stopMembers();
        run("for N in 1 2 3; do\n" + steps.get(1) + steps.get(2).replace("2026-03-05T14:30:00Z", moment) + "done");
        startMembers();
    }

    private void replaceTheFirstMember() throws Exception {
        List<String> steps = Manual.blocks("Replace a member", "operate/members.md");
        run(asRoot + steps.get(0) + steps.get(1));
        members.add(new BackgroundProcess(shell("exec " + steps.get(2))));
        assertThat(members.getFirst().status()).isEqualTo(ExitStatus.REMOVED);
    }
}
