package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.api.Paths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the programs of `docs/reference/programs.md` as they are printed there.
@Timeout(300)
@Tag("full")
@Tag("soak-programs")
final class ProgramsIT {
    @TempDir
    private static Path dir = Path.of("");

    private static RealCluster cluster;
    private static Member member;

    @BeforeAll
    static void start() throws IOException {
        cluster = RealCluster.steady(dir, 1);
        member = cluster.members.getFirst();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static BackgroundProcess run(String section, String language) throws IOException {
        Matcher program = Pattern.compile("(?s)\n## " + section + "\n.*?\n```" + language + "\n(.*?)```")
                .matcher(Manual.page("reference/programs.md"));
        assertThat(program.find()).as("a program in %s under '%s'", language, section).isTrue();
        Path file = Files.writeString(dir.resolve("Program." + language), program.group(1));
        String path = Dist.HOME.resolve("bin") + ":" + System.getenv("PATH");
        Map<String, String> environment = Map.of("RAFTD", member.clientUrl, "RAFTCTL_ENDPOINTS", member.clientUrl, "PATH", path);
        return new BackgroundProcess(List.of(interpreter(language), file.toString()), dir, environment);
    }

    private static String interpreter(String language) {
        if (language.equals("java")) {
            return Path.of(System.getProperty("java.home"), "bin", "java").toString();
        }
        String name = language.equals("python") ? "python3" : "sh";
        boolean found = List.of(System.getenv("PATH").split(":")).stream().anyMatch(d -> Files.isExecutable(Path.of(d, name)));
        assumeTrue(found, name + " is not installed");
        return name;
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh", "java", "python"})
    void changedConfigurationIsAppliedImmediately(String language) throws Exception {
        member.put("config%2Fapp", "red", language + "1");
        try (BackgroundProcess program = run("Configuration with change notification", language)) {
            program.awaitOut("configuration: red\n");
            member.put("config%2Fapp", "blue", language + "2");
            program.awaitOut("configuration: blue\n");
            assertThat(program.out()).isEqualTo("configuration: red\nconfiguration: blue\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh", "java", "python"})
    void theLockIsTakenWhenItIsFreeAndReleasedAfterTheWork(String language) throws Exception {
        String prefix = language.equals("sh") ? "backup/" : "lock/backup";
        String key = language.equals("sh") ? "backup%2F1" : "lock%2Fbackup";
        member.put(key, "other", language + "3");
        try (BackgroundProcess program = run("A lock", language)) {
            cluster.await("a lease of the program", () -> member.get(Paths.LEASES).body().contains("\"id\""));
            assertThat(program.out()).isEmpty();
            member.delete(Paths.KV + "/" + key);
            program.awaitOut("working with token ");
            assertThat(program.status()).as(program.err()).isZero();
        }
        assertThat(member.get(Paths.KV + "?count&prefix=" + prefix).body()).contains("\"count\":0");
        assertThat(member.get(Paths.LEASES).body()).doesNotContain("\"id\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh", "java", "python"})
    void instanceIsListedWhileItRuns(String language) throws Exception {
        try (BackgroundProcess program = run("Service discovery", language).awaitOut("instances: services/web/10.0.0.1:8080\n")) {
            member.put("services%2Fweb%2F10.0.0.2:8080", "up", language + "4");
            program.awaitOut("instances: services/web/10.0.0.1:8080 services/web/10.0.0.2:8080\n");
        }
        member.delete(Paths.KV + "/services%2Fweb%2F10.0.0.2:8080");
        cluster.await("the end of the lease", () -> member.get(Paths.KV + "?count&prefix=services/").body().contains("\"count\":0"));
    }
}
