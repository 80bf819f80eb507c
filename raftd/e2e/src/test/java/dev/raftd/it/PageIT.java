package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the page of three members in a real browser.
///
/// The checks are in `src/test/node/page.mjs` and `views.mjs`. The script can only send requests to the members. It asks this test to kill or start them by
/// printing `@kill 2` or `@start 2`, and continues when it reads `done`.
@Tag("full")
@Tag("soak-browser")
final class PageIT {
    private static final Path MODULE = Path.of(System.getProperty("top.dir"), "raftd/e2e");
    private static final Path SCRIPTS = MODULE.resolve("src/test/node");
    private static final Path WORK = MODULE.resolve("target/page");
    private static final List<String> BROWSERS = List.of("chromium", "chromium-browser", "google-chrome");

    private static Path browser;
    private static Path node;

    @TempDir
    Path dir;

    @BeforeAll
    static void needsABrowser() throws Exception {
        browser = BROWSERS.stream().map(PageIT::program).flatMap(Optional::stream).findFirst().orElse(null);
        assumeTrue(browser != null, "Chromium is not installed (Debian package: chromium)");
        node = program("node").orElse(null);
        Path npm = program("npm").orElse(null);
        assumeTrue(node != null && npm != null, "Node.js or npm is not installed");
        Files.createDirectories(WORK);
        for (String file : List.of("package.json", "package-lock.json", "page.mjs", "views.mjs", "login.mjs", "copy.mjs")) {
            Files.copy(SCRIPTS.resolve(file), WORK.resolve(file), StandardCopyOption.REPLACE_EXISTING);
        }
        Dist.Result installed = Dist.run("",
                List.of(npm.toString(), "ci", "--engine-strict", "--prefix", WORK.toString(), "--ignore-scripts", "--no-audit",
                        "--no-fund", "--prefer-offline"));
        assumeTrue(installed.status() == 0, () -> "npm cannot install playwright-core: " + installed.err().strip().replace('\n', ' '));
    }

    private static Optional<Path> program(String name) {
        return Stream.of(System.getenv("PATH").split(":")).map(folder -> Path.of(folder, name)).filter(Files::isExecutable).findFirst();
    }

    @Test
    @Timeout(900)
    void pageWorksInARealBrowser() throws Exception {
        try (RealCluster cluster = new RealCluster(dir, 3, "--backup-to", dir.resolve("archive").toString())) {
            String urls = cluster.members.stream().map(m -> m.id + "=" + m.clientUrl).collect(Collectors.joining(","));
            Process script = new ProcessBuilder(node.toString(), WORK.resolve("page.mjs").toString(), browser.toString(), urls,
                    WORK.toString()).redirectErrorStream(true).start();
            try {
                List<String> output = run(script, cluster);
                Files.write(WORK.resolve("page.log"), output);
                assertThat(script.waitFor()).as(() -> String.join("\n", output) + "\n" + cluster.outputs()).isZero();
            } finally {
                script.destroyForcibly();
            }
        }
    }

    /// The checks are in `src/test/node/login.mjs`.
    @Test
    void loginWorksWithAPasswordAndWithACertificate() throws Exception {
        Dist.Result result = Dist.run("", List.of(node.toString(), WORK.resolve("login.mjs").toString(), browser.toString(),
                Dist.HOME.resolve("bin").toString(), dir.toString(), WORK.toString()));
        assertThat(result.status()).as(result.out() + result.err()).isZero();
    }

    /// The checks are in `src/test/node/copy.mjs`. It kills and starts the source.
    @Test
    void pageShowsACopyAndItsKeysWithoutTheSource() throws Exception {
        try (RealCluster source = new RealCluster(Files.createDirectory(dir.resolve("source")), 1);
                Member copy = Member.alone(dir, Map.of(), "--follow", source.members.getFirst().clientUrl)) {
            source.await("the put", () -> source.members.getFirst().put("colour", "red", "1").statusCode() == 200);
            copy.start();
            copy.awaitStartOrExit();
            Process script = new ProcessBuilder(node.toString(), WORK.resolve("copy.mjs").toString(), browser.toString(), copy.clientUrl,
                    dir.resolve("source/node-1").toString(), WORK.toString()).redirectErrorStream(true).start();
            try {
                List<String> output = run(script, source);
                assertThat(script.waitFor()).as(String.join("\n", output) + "\n" + copy.output()).isZero();
            } finally {
                script.destroyForcibly();
            }
        }
    }

    /// Carries out the script's commands until it ends, and returns its output.
    private static List<String> run(Process script, RealCluster cluster) throws IOException {
        List<String> output = new ArrayList<>();
        try (BufferedReader lines = script.inputReader(); Writer input = script.outputWriter()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.add(line);
                if (!line.startsWith("@")) {
                    continue;
                }
                Member member = cluster.members.get(Integer.parseInt(line.split(" ")[1]) - 1);
                if (line.startsWith("@kill")) {
                    member.kill();
                } else {
                    member.start();
                    cluster.await("member " + member.id + " to respond", () -> RealCluster.statusOrNull(member) != null);
                }
                input.write("done\n");
                input.flush();
            }
        }
        return output;
    }
}
