package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The shell in a real terminal, with individual key presses.
@Tag("full")
@Tag("soak-commands")
final class ShellIT {
    private static final String TAB = "\t";
    private static final String CTRL_C = "\u0003";
    private static final String CTRL_D = "\u0004";
    /// The sequence of the Up key in application mode, which the line editor activates.
    private static final String UP = "\u001bOA";
    /// Enough signals for some to arrive while the editor starts or finishes a line.
    private static final String SIGNALS = "for i in {1..30000}; do kill -INT $1 || exit; done";

    @TempDir
    Path dir;

    @BeforeEach
    void needsAPseudoTerminal() {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/script")),
                "script is not installed (Debian: bsdutils)");
    }

    @Test
    @Timeout(900)
    void promptCompletionHistoryStatusFollowAndInterrupt() throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 3)) {
            String endpoint = cluster.members.getFirst().clientUrl;
            // completion does not wait for a member to load the classes for its first range
            assertThat(cluster.members.getFirst().get("/v1/kv?prefix=g&keysOnly=true").statusCode()).isEqualTo(200);
            try (ShellTerminal shell = open(dir.resolve("first.txt"), endpoint)) {
                shell.waitFor("raft 1(\\* \\(| \\(lead [23], )c=\\d+ a=\\d+\\)> ");
                shell.type("put greeting hello\n");
                shell.waitFor("index +\\d+|revision");
                shell.type("get gree" + TAB + "\n");
                shell.waitFor("\\bhello\\b");
                shell.type("stat" + TAB + "\n");
                shell.waitFor("(?si)id.*role.*term.*lead.*first.*snapshot.*stable.*unstable.*committed.*applied.*lag");
                shell.waitFor("(?si)match.*next");
                shell.type("ready --follow\n");
                shell.waitFor("Ready MustSync=");
                shell.type(CTRL_C);
                shell.type("get greeting\n");
                shell.waitFor("(?s)> get greeting.*hello");
                shell.type("put half-typed");
                shell.waitFor("half-typed");
                shell.type(CTRL_C);
                shell.waitFor("a=\\d+\\)> "); // an interrupt also discards keys that were typed before the shell handles it
                shell.type("get half-typed\n");
                shell.waitFor("key_not_found");
                shell.type(CTRL_D);
                shell.waitForEnd();
            }
            try (ShellTerminal again = open(dir.resolve("second.txt"), endpoint)) {
                again.waitFor("a=\\d+\\)> ");
                again.type(UP);
                again.waitFor("get half-typed");
                again.type(UP + "\n");
                again.waitFor("\\bhello\\b");
                again.type("ready --follow\n");
                again.waitFor("Ready MustSync=");
                assertThat(Dist.run("", List.of("bash", "-c", SIGNALS, "bash", Long.toString(again.pid()))).status()).isZero();
                again.typeUntil("get greeting\n", "\\bhello\\b"); // some signals may still arrive
                again.type("bench get --clients 1 --keys 1 --warmup 1ms --duration 1s\n");
                again.waitFor("--duration 1s\\s*\\R");
                again.type(CTRL_D); // while the command runs
                again.waitFor("1 clients");
                again.waitForEnd();
            }
        }
    }

    @Test
    void asksForPasswordsWithoutShowingOrSavingThem() throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 1, "--bcrypt-cost", "4")) {
            String endpoint = cluster.members.getFirst().clientUrl;
            assertThat(Dist.run("user add root:first-s3cret\nuser list\nauth enable\n", Dist.command("raftctl", "-e", endpoint)).status())
                    .isZero();
            try (ShellTerminal shell = open(dir.resolve("screen.txt"), endpoint + " --user root")) {
                shell.waitFor("Password: ");
                shell.type("first-s3cret\n");
                shell.waitFor("a=\\d+\\)> ");
                shell.type("user add alice\n");
                shell.waitFor("Password of alice: ");
                shell.type("second-s3cret\n");
                shell.waitFor("confirmation: ");
                shell.type("second-s3cret\n");
                shell.waitFor("(?s)User alice created.*a=\\d+\\)> ");
                shell.type("user get ali" + TAB + "--user alice\n");
                shell.waitFor("Password: ");
                shell.type("second-s3cret\n");
                shell.waitFor("(?s)User: alice.*a=\\d+\\)> ");
                shell.type(CTRL_D);
                shell.waitForEnd();
                assertThat(shell.text() + Files.readString(dir.resolve("history"))).doesNotContain("s3cret");
            }
        }
    }

    private static ShellTerminal open(Path screen, String endpoint) throws IOException {
        return new ShellTerminal(screen, "-e " + endpoint + " --timeout 2m shell");
    }
}
