package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
    private static final Pattern ESCAPES = Pattern.compile("\u001b(\\[[0-9;?]*[ -/]*[@-~]|[()][A-B0-2]|[=>]|\\][^\u0007]*\u0007)");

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
            try (Terminal shell = new Terminal(dir.resolve("first.txt"), endpoint)) {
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
            try (Terminal again = new Terminal(dir.resolve("second.txt"), endpoint)) {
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
            try (Terminal shell = new Terminal(dir.resolve("screen.txt"), endpoint + " --user root")) {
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

    /// `raftctl shell` on a pseudo-terminal of the program `script`, which writes all output to a file.
    private final class Terminal implements AutoCloseable {
        private final Process process;
        private final Path screen;
        private int seen;

        Terminal(Path screen, String endpoint) throws IOException {
            this.screen = screen;
            // if the test runs in the background, SIGINT may be ignored, which child processes inherit
            String command = "stty rows 45 cols 160; exec env --default-signal=INT " + Dist.HOME.resolve("bin/raftctl") + " -e " + endpoint
                    + " --timeout 2m shell";
            ProcessBuilder builder = new ProcessBuilder(List.of("script", "-q", "-f", "-c", command, screen.toString()));
            builder.environment().put("TERM", "xterm-256color");
            builder.environment().put("RAFTCTL_HISTORY", dir.resolve("history").toString());
            process = builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        }

        long pid() {
            return process.descendants().filter(p -> p.info().command().orElse("").endsWith("/java")).findFirst().orElseThrow().pid();
        }

        void type(String keys) throws IOException {
            process.getOutputStream().write(keys.getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        }

        /// Waits for output that matches the pattern. Output up to the end of the previous match is ignored.
        void waitFor(String regex) {
            typeUntil("", regex);
        }

        /// Like [#waitFor], but repeats these keys while it waits.
        void typeUntil(String keys, String regex) {
            Pattern pattern = Pattern.compile(regex);
            RealCluster.await("'" + regex + "' on the terminal", () -> {
                type(keys);
                String text = text();
                Matcher matcher = pattern.matcher(text).region(Math.min(seen, text.length()), text.length());
                boolean found = matcher.find();
                seen = found ? matcher.end() : seen;
                return found;
            }, () -> text().substring(seen));
        }

        void waitForEnd() throws InterruptedException, IOException {
            assertThat(process.waitFor(Dist.WAIT_SECONDS, TimeUnit.SECONDS)).as(text()).isTrue();
        }

        private String text() throws IOException {
            String raw = Files.exists(screen) ? new String(Files.readAllBytes(screen), StandardCharsets.UTF_8) : "";
            return ESCAPES.matcher(raw).replaceAll("");
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }
}
