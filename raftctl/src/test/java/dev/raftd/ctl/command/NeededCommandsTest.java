package dev.raftd.ctl.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NeededCommandsTest {
    @ParameterizedTest
    @CsvSource({"--version,'',false", "-o json -V,'',false", "-e a:1,'',false", "version,version,false", "get help,get,true",
            "--user status put get lab,put,true", "rm key,del,true", "get --help,get,false"})
    void onlyTheCommandThatRunsIsBuilt(String line, String command, boolean sendsRequests) {
        List<String> words = List.of(line.split(" "));

        assertThat(String.join(" ", CommandTree.needed(words))).isEqualTo(command);
        assertThat(CommandTree.sendsRequests(words)).isEqualTo(sendsRequests);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "-Vh", "-h get", "help get", "? get", "gte key", "--unknown value get"})
    void helpAndMistakesNeedAllCommands(String line) {
        assertThat(CommandTree.needed(List.of(line.split(" ")))).contains("get", "put", "help");
    }
}
