package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// raftctl in a pseudo-terminal. Its history is next to the file that records the screen.
final class ShellTerminal implements AutoCloseable {
    private static final Pattern ESCAPES = Pattern.compile("\u001b(\\[[0-9;?]*[ -/]*[@-~]|[()][A-B0-2]|[=>]|\\][^\u0007]*\u0007)");

    private final Process process;
    private final Path screen;
    private int seen;

    ShellTerminal(Path screen, String arguments) throws IOException {
        this.screen = screen;
        // if the test runs in the background, SIGINT may be ignored, which child processes inherit
        String command = "stty rows 45 cols 160; exec env --default-signal=INT " + Dist.HOME.resolve("bin/raftctl") + " " + arguments;
        ProcessBuilder builder = new ProcessBuilder(List.of("script", "-q", "-f", "-c", command, screen.toString()));
        builder.environment().put("TERM", "xterm-256color");
        builder.environment().put("RAFTCTL_HISTORY", screen.resolveSibling("history").toString());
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

    /// Types a line at the prompt, and returns the screen from there to the end of the next prompt.
    String enter(String line) throws IOException {
        int start = seen;
        type(line + "\n");
        waitFor("(?s)\\n.*?a=\\d+\\)> ");
        return text().substring(start, seen);
    }

    void waitForEnd() throws InterruptedException, IOException {
        assertThat(process.waitFor(Dist.WAIT_SECONDS, TimeUnit.SECONDS)).as(text()).isTrue();
    }

    String text() throws IOException {
        String raw = Files.exists(screen) ? new String(Files.readAllBytes(screen), StandardCharsets.UTF_8) : "";
        return ESCAPES.matcher(raw).replaceAll("");
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
