package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.command.CommandTree;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.Session;
import dev.raftd.server.start.command.Main;
import dev.raftd.why.CauseCode;
import dev.raftd.why.CausePages;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

class ReleasedCommandsTest {
    @Test
    void everyCommandStillHasItsFlags() throws IOException {
        LineOutput nowhere = new LineOutput(new PrintStream(OutputStream.nullOutputStream()), false);
        Map<String, CommandSpec> commands = new HashMap<>();
        collect("raftctl", new CommandTree(new Session(InputStream.nullInputStream(), nowhere, nowhere, false, Map.of())).commands(),
                commands);
        collect("raftd", Main.commandLine().getCommandSpec(), commands);
        assertThat(Surface.section("commands and flags")).allSatisfy(line -> {
            List<String> words = List.of(line.split(" "));
            assertThat(commands.keySet()).contains(words.getFirst());
            assertThat(commands.get(words.getFirst()).optionsMap().keySet()).containsAll(words.subList(1, words.size()));
        });
    }

    @Test
    void everyCauseCodeIsStillExplained() throws IOException {
        assertThat(Surface.section("why codes"))
                .allSatisfy(code -> assertThat(CauseCode.of(code).map(CausePages::of)).get().asString().contains(code));
    }

    /// Names the commands like their manual pages.
    private static void collect(String name, CommandSpec command, Map<String, CommandSpec> commands) {
        commands.put(name, command);
        command.subcommands().forEach((word, subcommand) -> collect(name + "-" + word, subcommand.getCommandSpec(), commands));
    }
}
