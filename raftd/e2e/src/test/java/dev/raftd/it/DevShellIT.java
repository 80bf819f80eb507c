package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The shell of `raftctl dev` in a real terminal.
@Tag("full")
@Tag("soak-commands")
final class DevShellIT {
    private static final Pattern BLOCK = Pattern.compile("(?s)```console\n(.*?)```");
    private static final Pattern STEP = Pattern.compile("(?m)^(\\[.*] |)raft .*\\)> (.*)\n((?:(?!.*\\)> ).*\n)*)");
    /// What differs between runs: numbers, roles, and the widths of columns.
    private static final Pattern VARIABLE = Pattern.compile("[\\d.]+ m?s$|\\d+|(?<=^\\d )(leader|follower|pre-candidate)| +");

    @TempDir
    Path dir;

    private ShellTerminal open(String options) throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/script")), "script is not installed (Debian: bsdutils)");
        ShellTerminal shell = new ShellTerminal(dir.resolve("screen.txt"), "--timeout 30s dev --data-dir " + dir.resolve("dev") + options);
        shell.waitFor("a=\\d+\\)> ");
        return shell;
    }

    @Test
    @Tag("gate")
    void playsTheTutorial() throws Exception {
        String page = Manual.page("start/tutorial.md").replace("tutorial.snap", dir + "/tutorial.snap");
        List<MatchResult> steps = BLOCK.matcher(page).results().flatMap(block -> STEP.matcher(block.group(1)).results()).toList();
        assertThat(steps).hasSizeGreaterThan(20);
        try (ShellTerminal shell = open("")) {
            String screen = shell.enter("");
            String proposed = "";
            for (MatchResult step : steps) {
                String prompt = screen.lines().toList().getLast();
                assertThat(prompt).startsWith(step.group(1) + "raft ");
                if (step.group(2).startsWith("get")) {
                    assertThat(unapplied(prompt)).as(prompt).isEqualTo(unapplied(step.group()));
                }
                screen = play(shell, step.group(2).replaceFirst(" 11$", " " + proposed), pattern(step.group(3)));
                proposed = step.group(2).startsWith("propose") ? Long.toString(number("index ", screen)) : proposed;
            }
            shell.type("exit\n");
            shell.waitForEnd();
        }
        restoreTheSnapshot();
    }

    private void restoreTheSnapshot() throws Exception {
        List<String> blocks = Manual.blocks("7. Restore", "start/tutorial.md");
        List<Integer> ports = Dist.freePorts(2);
        String script = (blocks.get(1).replace(" &", " >out &")
                + "until grep -s 'raftd 1 ready' out; do kill -0 $! || exit; sleep 0.1; done\n" + blocks.get(2))
                .replace(":2679", ":" + ports.get(0)).replace(":2680", ":" + ports.get(1));
        try (BackgroundProcess reader = new BackgroundProcess(List.of("sh", "-c", script + "wait $!"), dir,
                Map.of("PATH", Dist.HOME.resolve("bin") + ":" + System.getenv("PATH")))) {
            assertThat(reader.status()).as(reader.err()).isZero();
            assertThat(reader.out()).contains("raftd 1 ready", "\nyellow\n");
        }
    }

    /// A write returns before all logs have stored and applied it, so only `log` and `status` may be repeated.
    private static String play(ShellTerminal shell, String command, Pattern expected) throws IOException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        String screen = shell.enter(command);
        while (command.matches("log .*|status") && !expected.matcher(screen).find() && System.nanoTime() - endNanos < 0) {
            screen = shell.enter(command);
        }
        assertThat(screen).containsPattern(expected);
        return screen;
    }

    private static Pattern pattern(String output) {
        Stream<String> lines = output.replace(" ...\n", "\n...\n").lines().map(String::strip).filter(line -> !line.isEmpty())
                .map(line -> line.equals("...")
                        ? "(?s:.*)"
                        : "\\Q" + VARIABLE.matcher(line)
                                .replaceAll(part -> Matcher.quoteReplacement("\\E" + wildcard(part.group()) + "\\Q"))
                                + "\\E");
        return Pattern.compile(lines.collect(Collectors.joining("\\s*")));
    }

    private static String wildcard(String part) {
        return part.isBlank() ? " +" : part.matches("\\d+") ? "\\d+" : "[\\w .-]+";
    }

    private static long unapplied(String prompt) {
        return number("c=", prompt) - number("a=", prompt);
    }

    private static long number(String label, String text) {
        return Long.parseLong(Pattern.compile(label + "(\\d+)").matcher(text).results().findFirst().orElseThrow().group(1));
    }

    @Test
    void completesFaultsAndEndsAPausedMemberOnExit() throws Exception {
        try (ShellTerminal shell = open(" --tls")) {
            assertThat(shell.text()).contains("faults: kill, pause, ").containsPattern("the page .*: https://127.0.0.1:\\d+/");
            List<ProcessHandle> members = ProcessHandle.of(shell.pid()).orElseThrow().children().toList();
            assertThat(shell.enter("partit\t2|3,1\t")).contains("[partition 2|1,3] raft ");
            assertThat(shell.enter("hea\t")).contains("ended: partition");
            assertThat(shell.enter("paus\tlea\t")).containsPattern("\\[paused \\d] raft ");
            assertThat(shell.enter("status")).contains("faults: paused ");
            assertThat(shell.enter("why")).contains("cause     paused");
            shell.type("exit\n");
            shell.waitForEnd();
            assertThat(members).hasSize(3).noneMatch(ProcessHandle::isAlive);
        }
    }
}
