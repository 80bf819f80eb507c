package dev.raftd.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Programs that were written against earlier releases print what they printed with their own release (`NAME.out`).
class ReleasedProgramsTest {
    @TempDir
    Path classes;

    @ParameterizedTest
    @CsvSource({"77fb2349,Core,-nowarn", "77fb2349,Results,-nowarn", "cf918151,Patterns,-Werror"})
    @Tag("full")
    @Tag("gate")
    void sourceCompilesAndRuns(String commit, String name, String warnings) throws IOException, InterruptedException {
        Program program = Program.compile(Libraries.resource(commit, name + ".java"), Libraries.current(), classes, "-deprecation",
                warnings);
        assertThat(program.run(Libraries.current())).isEqualTo(expected(commit, name));
    }

    @ParameterizedTest
    @CsvSource({"77fb2349,Core", "77fb2349,NodeLoop", "cf918151,Patterns"})
    void classesRunWithoutBeingRecompiled(String commit, String name) throws IOException, InterruptedException {
        Program program = Program.compile(Libraries.resource(commit, name + ".java"), Libraries.release(commit), classes);
        assertThat(program.run(Libraries.current())).isEqualTo(expected(commit, name));
    }

    private static String expected(String commit, String name) throws IOException {
        return Files.readString(Libraries.resource(commit, name + ".out"));
    }
}
