package dev.raftd.ctl.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.Session;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CommandHelpTest {
    @Test
    void helpListsEachCommandInExactlyOneGroupAboveTheOptions() {
        List<String> lines = Ctl.alone().run("--help").out().lines().dropWhile(line -> !line.isEmpty())
                .takeWhile(line -> !line.equals("Options:")).toList();
        assertThat(lines).filteredOn(line -> line.matches("\\S.*")).startsWith("Read and write keys:", "Inspect Raft:");
        LineOutput unused = new LineOutput(System.out, false);
        try (Session session = new Session(InputStream.nullInputStream(), unused, unused, false, Map.of())) {
            assertThat(lines).filteredOn(line -> line.matches("  \\S.*")).map(line -> line.strip().split(" ", 2)[0])
                    .containsExactlyInAnyOrderElementsOf(new CommandTree(session).commands().subcommands().keySet().stream()
                            .filter(name -> !name.equals("chart")).toList());
        }
    }

    @Test
    void helpOnATerminalNamesEveryCommandOnOneScreen() {
        Ctl screen = Ctl.alone().onScreen();
        String all = screen.run("help", "all").out();
        assertThat(all).isEqualTo(Ctl.alone().run("help").out());
        List<String> commands = all.lines().takeWhile(line -> !line.equals("Options:")).filter(line -> line.matches("  [a-z].*"))
                .map(line -> line.strip().split(" ", 2)[0]).toList();
        String help = screen.run("help").out();
        assertThat(help).startsWith("put KEY VALUE ").contains("'help all'");
        assertThat(help.split("\\s+")).contains("put", "heal").containsAll(commands);
        assertThat(help.lines()).hasSizeLessThanOrEqualTo(22).allMatch(line -> line.length() <= 80);
        assertThat(screen.run("frobnicate").err()).endsWith("; see 'raftctl help'\n");
    }

    @Test
    void helpListsEveryCommandAndExplainsEachOne() {
        Run help = Ctl.alone().run("--help");
        assertThat(help.status()).isZero();
        assertThat(help.out()).contains("put", "get", "del", "ls", "members", "status", "log", "ready", "transfer", "lab", "dev", "bench",
                "shell",
                "version", "completion", "Exit status:");
        assertThat(Ctl.alone().run("help").out()).isEqualTo(help.out());
        assertThat(Ctl.alone().run("put", "--help").out()).contains("--if-revision", "--endpoints", "--timeout")
                .isEqualTo(Ctl.alone().run("help", "put").out());
        assertThat(Ctl.alone().run("members", "add", "-h").out()).contains("--learner", "--output");
    }

    @Test
    void helpListsACommandsOwnOptionsFirst() {
        assertThat(Ctl.alone().run("put", "--help").out().split("Shared options:")).satisfiesExactly(
                own -> assertThat(own).contains("--lease", "--prev").doesNotContain("--cacert", "--key"),
                shared -> assertThat(shared.lines().filter(line -> line.matches(" {2,6}-.*"))).hasSize(11));
        assertThat(Ctl.alone().run("help", "journey").out().split("Shared options:", 2)[1]).doesNotContain("--key=");
    }
}
