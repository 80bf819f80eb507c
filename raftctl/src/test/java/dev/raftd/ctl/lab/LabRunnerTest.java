package dev.raftd.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.lab.LabRunner;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LabRunnerTest {
    private static final String PASSING = "vote cfg=(1) votes=(y)\n----\nVoteWon\n";
    private static final String FAILING = "# x\nvote cfg=(1) votes=(y)\n----\nVoteLost\n";

    @TempDir
    private Path folder;
    private final StringBuilder out = new StringBuilder();

    private Path file(String name, String text) throws IOException {
        Path path = folder.resolve(name);
        Files.createDirectories(path.getParent());
        return Files.writeString(path, text);
    }

    private String run(boolean rewrite) throws IOException {
        LabRunner.run(List.of(folder), TextInput::decode, ScenarioDiff::unified, rewrite, out);
        return out.toString().replace(folder + "/", "");
    }

    @Test
    void filesRunInOrderOfTheirNamesWithoutHiddenBackupAndMarkdownFiles() throws IOException {
        file("b/1.txt", "xx =\n");
        file("a.txt", "yy =\n");
        file(".hidden", FAILING);
        file("b.txt~", FAILING);
        file("#b.txt#", FAILING);
        file("README.md", FAILING);
        assertThat(run(false)).isEqualTo("""
                a.txt:1: cannot parse directive at column 4: yy =
                b/1.txt:1: cannot parse directive at column 4: xx =
                2 files, 0 passed, 2 failed
                """);
    }

    @Test
    void aDifferenceIsShownWithItsLines() throws IOException {
        file("a.txt", PASSING);
        file("b.txt", FAILING);
        assertThat(run(false)).isEqualTo("""
                b.txt:2: vote printed unexpected output
                --- b.txt expected
                +++ b.txt actual
                @@ -1,4 +1,4 @@
                 # x
                 vote cfg=(1) votes=(y)
                 ----
                -VoteLost
                +VoteWon
                2 files, 1 passed, 1 failed
                """);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n"})
    void aDifferenceHasTheLineNumbersOfTheFile(String newline) throws IOException {
        file("a.txt", (PASSING + "\n" + PASSING + "\n" + FAILING + "\n" + PASSING).replace("\n", newline));
        assertThat(run(false)).contains("@@ -9,4 +9,4 @@\n # x\n vote cfg=(1) votes=(y)\n ----\n-VoteLost\n+VoteWon\n1 file");
    }

    @Test
    void outputThatTheFileLacksIsShownAsAdded() throws IOException {
        file("a.txt", "vote cfg=(1) votes=(y)\n----\n");
        assertThat(run(false)).contains("@@ -1,2 +1,3 @@\n vote cfg=(1) votes=(y)\n ----\n+VoteWon\n1 file");
    }

    @Test
    void invalidFilesFailWithTheLine() throws IOException {
        file("a.txt", "vote cfg=(1) votes=(x)\n----\n");
        file("b.txt", "hello\n----\n");
        Files.write(folder.resolve("c.txt"), "vote é".getBytes(StandardCharsets.ISO_8859_1));
        LabRunner.run(List.of(folder.resolve("d.txt")), TextInput::decode, ScenarioDiff::unified, false, out);
        assertThat(run(false)).isEqualTo("""
                d.txt: no such file
                1 file, 0 passed, 1 failed
                a.txt:1: unknown vote: x
                b.txt:1: the file contains no known command
                c.txt, line 1: 0xe9 is not valid UTF-8; save the text as UTF-8
                3 files, 0 passed, 3 failed
                """);
    }

    @Test
    void rewritingPutsTheOutputIntoTheFile() throws IOException {
        Path fixed = file("a.txt", FAILING);
        Path broken = file("b.txt", "vote cfg=(1) votes=(x)\n----\nold\n");
        assertThat(run(true)).isEqualTo("b.txt:1: unknown vote: x\n2 files, 1 passed, 1 failed\n");
        assertThat(fixed).hasContent("# x\n" + PASSING);
        assertThat(broken).hasContent("vote cfg=(1) votes=(x)\n----\nold\n");
    }

    @Test
    void aFileOrDirectoryWithoutCommandsFails() throws IOException {
        assertThat(run(false)).endsWith(": the directory contains no data file\n1 file, 0 passed, 1 failed\n");
        file("a.txt", "# nothing yet\n");
        assertThat(run(false)).endsWith("a.txt: the file contains no command\n1 file, 0 passed, 1 failed\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"add-nodes 1\ncampaign 1\n", "add-nodes 1\n\ncampaign 1\n----\nok\n",
            "add-nodes 1\n----\nok\ncampaign 1\n----\nok\n",
            "add-nodes 1\n----\n----\nok\n\ncampaign 1\n----\n", "propose-conf-change 1\nv2\ncampaign 1\n----\n"})
    void aFileInWhichACommandWouldNotRunIsNeitherRunNorRewritten(String text) throws IOException {
        Path path = file("a.txt", text);
        assertThat(run(true)).contains("'campaign 1' would not run").endsWith("1 failed\n");
        assertThat(Files.readString(path)).isEqualTo(text);
    }

    @Test
    void aLineThatWouldEndTheParsingIsRefused() throws IOException {
        file("a.txt", PASSING + "\n#" + "x".repeat(70_000) + "\n" + FAILING);
        assertThat(run(false)).contains("the line is too long").endsWith("1 failed\n");
    }

    @Test
    void aSeparatorWithSpacesIsNamed() throws IOException {
        file("a.txt", PASSING.replace("----", "---- "));
        assertThat(run(false)).contains("contains spaces; remove them").endsWith("1 failed\n");
    }

    @Test
    void aFileFromWindowsPasses() throws IOException {
        Files.writeString(folder.resolve("a.txt"), "\ufeff" + PASSING.replace("\n", "\r\n"), StandardCharsets.UTF_16LE);
        assertThat(run(false)).isEqualTo("1 file, 1 passed, 0 failed\n");
    }
}
