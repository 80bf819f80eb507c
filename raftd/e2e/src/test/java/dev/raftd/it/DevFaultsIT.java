package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The faults of `raftctl dev`, from piped scripts.
@Tag("full")
@Tag("soak-commands")
final class DevFaultsIT {
    private static final String FAULTS = """
            kill leader: unreachable
            pause leader: paused
            partition leader: partition
            delay 2 200ms: slow_network
            slow-disk 3 200ms: log_writer_queue
            slow-disk leader 1s: disk_stalled log_writer_queue
            hold-apply 1; connect 2; put k v; get k: apply_stuck
            partition 1 | 2 | 3: partition
            pause 2; kill 3: quorum_lost
            """;

    private static Dist.Result dev(String script, String option) throws Exception {
        return Dist.run(script.replace("; ", "\n"), Dist.command("raftctl", "dev", option), Duration.ofMinutes(8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--members=3", "--tls"})
    @Timeout(600)
    void whyNamesEachFaultFirst(String option) throws Exception {
        Dist.Result run = dev(FAULTS.replaceAll(":.*", "; why -o json; heal; connect; put healed yes"), option);
        assertThat(run.status()).as(run.toString()).isZero();
        Iterator<String> answers = run.out().lines().filter(line -> line.startsWith("{")).iterator();
        for (String fault : FAULTS.lines().toList()) {
            String answer = answers.next();
            assertThat(Member.JSON.readTree(answer).at("/causes/0/code").asText()).as("%s: %s", fault, answer)
                    .isIn(List.of(fault.split(": ")[1].split(" ")));
        }
    }

    @Test
    void aProposalIsOverwrittenAfterARestartAndTheDataSurvivesTheLossOfAllProcesses() throws Exception {
        Dist.Result run = dev("put k kept; transfer 1; connect 1; partition 1; propose k lost; why; kill 1; heal; log; "
                + "kill 1; kill 2; kill 3; start 3; start 2; pause 2; resume 2; get k", "--members=3");
        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(run.err()).matches("entry \\d+ of term \\d+ was overwritten on member 1 by the leader of term \\d+\n");
        assertThat(run.out()).endsWith("\nkept\n");
    }

    @Test
    void acceptsTheSpellingsThatNewUsersTry() throws Exception {
        Dist.Result run = dev("put k kept; stop 2; restart 2; restart 3; heal 2; partition 1 2; partition 1 2 | 3; partition 1, 3 2; "
                + "hold-apply 3; delay 1 10ms; heal 1; heal; get k", "--members=3");
        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(run.out()).containsSubsequence("member 2 is killed", "member 2 is restarting", "member 3 is restarting",
                "member 2 has no fault\n", "between {1} and {2} and {3} are cut", "between {1,2} and {3} are cut",
                "between {1,3} and {2} are cut", "ended: partition 1,3|2; delay 1 10ms\n", "ended: hold-apply 3\n", "kept\n");
    }

    @Test
    void theMembersEndIfRaftctlIsKilled(@TempDir Path dir) throws Exception {
        Process shell = new ProcessBuilder(Dist.command("raftctl", "dev", "--members=1", "--data-dir=" + dir)).start();
        try {
            shell.outputWriter().append("hold-apply 1\n").flush();
            assertThat(shell.inputReader().readLine()).contains("applies nothing");
        } finally {
            shell.destroyForcibly();
        }
        Path log = dir.resolve("member-1/raftd.log");
        RealCluster.await("the member to stop", () -> Files.readString(log).strip().endsWith("stopped"), () -> Files.readString(log));
    }
}
