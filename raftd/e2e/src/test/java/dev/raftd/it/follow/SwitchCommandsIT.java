package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.api.Paths;
import dev.raftd.it.Dist;
import dev.raftd.it.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What an operator sees while a copy replaces a running etcd.
@Tag("full")
@Tag("soak-etcd")
class SwitchCommandsIT {
    private static final Path TMUX = Path.of("/usr/bin/tmux");

    @TempDir
    private Path dir;
    private CopySite site;
    private StoreProcess source;
    private StoreProcess copy;

    @BeforeEach
    void start() throws Exception {
        site = new CopySite(dir);
        CopySite.assumeEtcd();
        source = site.etcd();
        source.etcdctl("put", "colour", "red");
        copy = site.copyOf(source);
        await("follow status", 0, "standby");
    }

    @AfterEach
    void stop() {
        site.close();
    }

    @Test
    void copyForwardsSwitchesReportsStrayWritesAndFinishes() throws Exception {
        expect("follow forward", 0, "forwarding: ");
        expect("follow forward", 0, "already forwarding: ");
        expect("put colour blue", 0);
        expect("put size 1", 0);
        expect("del size", 0);
        expect("lock door -- true", 0);
        assertThat(source.etcdctl("get", "--prefix", "")).isEqualTo("colour\nblue\n");
        expect("bench put --clients 1 --keys 5 --warmup 1s --duration 2s", 0);
        expect("follow verify", 0, "equal: ");
        expect("status", 0, "copy: forwarding, of " + source.url());
        expect("follow forward --off", 0, "standby: ");
        expect("put colour green", 1, "raftctl: read_only_copy: ");
        expect("follow finish --yes", 1, "has not switched yet");

        try (EventLog _ = new EventLog(source.client(), 1)) {
            await("follow switch --dry-run", 1, "raftctl: switch_refused: nothing was changed: ", "--skip-client-check");
            expect("follow switch --skip-client-check", 1, "checked ", "raftctl: not_confirmed: ");
        }
        await("follow switch --dry-run", 0, "ready: ");
        expect("follow switch --yes --max-pause 60s", 0, "switched: ", "'raftctl follow finish'");
        expect("follow switch --yes", 0, "already switched: ");
        expect("put colour green", 0);
        expect("why --check", 0);
        expect("follow finish --yes", 1, "raftctl: source_running: ");

        // the leader raises the fence again within a second
        source.await("a stray write", () -> Dist.run("", List.of("sh", "-c",
                "etcdctl --endpoints=$0 alarm disarm && etcdctl --endpoints=$0 put stray 1", source.url())).status() == 0);
        await("follow status", 1, "stray writes ", "\"stray\"");
        expect("why --check", 1, "WARNING: source_in_use: ");
        assertThat(copy.member().metric("raftd_follow_failing")).isEqualTo(1);

        source.kill();
        expect("follow finish --yes", 0, "stray writes ", "finished: ", "remove --follow");
        expect("follow finish", 0, "already finished: ");
        assertThat(copy.member().get(Paths.METRICS).body()).doesNotContain("raftd_follow_");
    }

    @Test
    void aTerminalEndsTheWaitAndConfirmsTheSwitch() throws Exception {
        assumeTrue(Files.isExecutable(TMUX), "tmux is not installed (Debian: tmux)");
        String command = String.join(" ", command("follow switch --max-pause 60s")) + "; echo status=$?";
        tmux("new-session", "-d", "-x", "200", "-y", "50", "bash --norc");
        try {
            // the checks wait for a source that does not answer
            signalSource("-STOP");
            tmux("send-keys", command, "Enter");
            awaitScreen("checking the copy and its source");
            tmux("send-keys", "C-c");
            awaitScreen("the dry run continues in the cluster");
            signalSource("-CONT");
            copy.awaitFollow("the end of the dry run", status -> !status.lastSwitch().inProgress());
            await("follow switch --dry-run", 0, "ready: ");

            tmux("send-keys", command, "Enter");
            awaitScreen("switch to this cluster? [y/N]");
            tmux("send-keys", "y", "Enter");
            awaitScreen("status=0");
            expect("put colour green", 0);
        } finally {
            tmux("kill-server");
        }
    }

    private void signalSource(String signal) throws Exception {
        CopySite.run(List.of("kill", signal, String.valueOf(source.member().pid())));
    }

    private String tmux(String... words) throws IOException, InterruptedException {
        return CopySite.run(List.of(TMUX.toString(), "-S", dir.resolve("tmux").toString(), "-f", "/dev/null"), words);
    }

    private void awaitScreen(String text) {
        RealCluster.await(text, () -> tmux("capture-pane", "-p", "-J").contains(text), () -> tmux("capture-pane", "-p", "-J"));
    }

    private List<String> command(String words) {
        return Dist.command("raftctl", ("-e " + copy.url() + " --timeout 1m " + words).split(" "));
    }

    private static boolean matches(Dist.Result result, int status, String... texts) {
        return result.status() == status && Stream.of(texts).allMatch((result.out() + result.err())::contains);
    }

    private void expect(String words, int status, String... texts) throws Exception {
        assertThat(Dist.run("", command(words))).as(words).matches(result -> matches(result, status, texts), status + " " + List.of(texts));
    }

    private void await(String words, int status, String... texts) {
        RealCluster.await("raftctl " + words + " to show " + List.of(texts), () -> matches(Dist.run("", command(words)), status, texts),
                () -> Dist.run("", command(words)) + copy.member().output());
    }
}
