package dev.raftd.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.lab.Lesson.Task;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.lab.Lab;
import dev.raftd.lab.LabRunner;
import dev.raftd.text.TextInput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

class LessonsTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final LineOutput out = new LineOutput(new PrintStream(printed, false, StandardCharsets.UTF_8), false);

    private static Stream<Lesson> lessons() {
        return LessonLanguage.lessons().stream().map(Lesson::read);
    }

    private String output() {
        String text = printed.toString(StandardCharsets.UTF_8);
        printed.reset();
        return text;
    }

    @TestFactory
    Stream<DynamicTest> solutionSolvesTheTask() {
        return lessons().flatMap(lesson -> IntStream.range(0, lesson.tasks().size())
                .mapToObj(i -> DynamicTest.dynamicTest(lesson.name() + " " + (i + 1), () -> {
                    Task task = lesson.tasks().get(i);
                    Lab lab = lesson.begin(i);
                    assertThat(task.check().holds(lab)).as("before").isFalse();
                    Lesson.run(lab, task.solution());
                    assertThat(task.check().holds(lab)).as("after\n" + new LogDiagram(lab, DiagramStyle.PLAIN).draw()).isTrue();
                })));
    }

    /// Without its last directive, a solution does not solve the task.
    @TestFactory
    Stream<DynamicTest> lastStepOfTheSolutionIsNeeded() {
        return lessons().flatMap(lesson -> IntStream.range(0, lesson.tasks().size())
                .mapToObj(i -> DynamicTest.dynamicTest(lesson.name() + " " + (i + 1), () -> {
                    List<String> solution = lesson.tasks().get(i).solution();
                    Lab lab = lesson.begin(i);
                    Lesson.run(lab, solution.subList(0, solution.size() - 1));
                    assertThat(lesson.tasks().get(i).check().holds(lab)).isFalse();
                })));
    }

    @TestFactory
    Stream<DynamicTest> lessonIsAScenarioThatPasses() {
        return LessonLanguage.lessons().stream().map(name -> DynamicTest.dynamicTest(name, () -> {
            StringBuilder text = new StringBuilder();
            assertThat(LabRunner.run(List.of(file(name)), TextInput::decode, ScenarioDiff::unified, false, text).allPassed())
                    .as(text.toString()).isTrue();
        }));
    }

    private static Path file(String name) throws URISyntaxException, IOException {
        URL url = Objects.requireNonNull(Lesson.class.getResource("lessons/" + name + ".txt"));
        return Path.of(url.toURI());
    }

    @TestFactory
    Stream<DynamicTest> textsArePresentAndFitIn80Columns() {
        return lessons().map(lesson -> DynamicTest.dynamicTest(lesson.name(), () -> {
            assertThat(lesson.title()).isNotBlank();
            assertThat(lesson.tasks()).allSatisfy(task -> assertThat(task.text()).contains("Goal: "));
            Stream<String> texts = lesson.tasks().stream().flatMap(task -> Stream.of(task.text(), task.hint(), task.done()));
            assertThat(Stream.concat(Stream.of(lesson.text()), texts)).allSatisfy(text -> {
                assertThat(text).isNotBlank();
                assertThat(text.lines()).allMatch(line -> line.length() <= DiagramStyle.COLUMNS);
            });
        }));
    }

    @Test
    void nextContinuesOnlyAfterTheTaskIsSolved() {
        LessonLanguage language = new LessonLanguage("election", out, out, DiagramStyle.PLAIN).begin();
        assertThat(output()).contains("Lesson 1 of 6: How a leader is elected", "Task 1 of 4", "   3 follower        0 |<1>");
        assertThat(language.prompt()).isEqualTo("election 1/4> ");
        assertThat(language.run("next")).isEqualTo(2);
        assertThat(output()).contains("this task is not solved yet");
        language.run("campaign 1");
        assertThat(output()).doesNotContain("Done.");
        language.run("undo");
        language.run("campaign 2");
        assertThat(output()).contains("Done.", "'next' continues.");
        assertThat(language.run("next")).isZero();
        assertThat(output()).contains("Task 2 of 4");
        for (int i = 0; i < 3; i++) {
            language.run("solution");
            language.run("next");
        }
        assertThat(output()).contains("'next' starts the lesson 'replication'", "Lesson 2 of 6");
        language.run("lessons");
        assertThat(output()).contains("  election     4 of 4", "* replication  0 of 5");
    }

    @Test
    void crashBeforeTheRequestArrivesDoesNotSolveTheVoteTask() {
        Task task = Lesson.read("election").tasks().get(3);
        Lab lab = Lesson.read("election").begin(3);
        Lesson.run(lab, List.of("campaign 1", "process-ready 1", "crash 3", "deliver-msgs 3"));
        assertThat(task.check().holds(lab)).isFalse();
    }

    @Test
    void acceptsMoreStepsThanTheSolutionHas() {
        Task task = Lesson.read("probing").tasks().get(3);
        Lab lab = Lesson.read("probing").begin(3);
        Lesson.run(lab, List.of("restart 3", "propose 2 f", "stabilize"));
        assertThat(task.check().holds(lab)).isTrue();
    }

    @Test
    void reportsASolvedTaskOnce() {
        LessonLanguage language = new LessonLanguage("election", out, out, DiagramStyle.PLAIN);
        language.run("campaign 2");
        output();
        language.run("raft-state");
        assertThat(output()).doesNotContain("Done.");
    }

    @Test
    void warnsOnceWhenATaskCanNoLongerBeSolved() {
        LessonLanguage language = new LessonLanguage("election", out, out, DiagramStyle.PLAIN);
        language.run("campaign 1");
        assertThat(output()).doesNotContain("'retry'");
        language.run("campaign 2");
        language.run("next");
        output();
        language.run("campaign 2");
        language.run("process-ready 2");
        assertThat(output()).containsOnlyOnce("The task can no longer be solved from this state");
        language.run("raft-state");
        assertThat(output()).doesNotContain("'retry'");
        language.run("retry");
        language.run("campaign 2");
        language.run("process-ready 2");
        assertThat(output()).contains("The task can no longer be solved");
    }

    @Test
    void doesNotWarnAboutATermThatACrashCanStillErase() {
        LessonLanguage language = new LessonLanguage("election", out, out, DiagramStyle.PLAIN);
        List.of("solution", "next", "solution", "next", "solution", "next").forEach(language::run);
        output();
        List.of("campaign 1", "process-ready 1", "deliver-msgs 3").forEach(language::run);
        assertThat(output()).doesNotContain("can no longer be solved");
        language.run("crash 3");
        assertThat(output()).contains("Done.");
    }

    @Test
    void undoStopsAtThePreparedState() {
        LessonLanguage language = new LessonLanguage("replication", out, out, DiagramStyle.PLAIN);
        language.run("undo 10");
        assertThat(output()).isEqualTo("there is nothing to undo\n");
        language.run("propose 1 x");
        language.run("retry");
        assertThat(output()).endsWith("peer              match next\n   1 replicate        3    4\n   2 replicate        3    4\n"
                + "   3 replicate        3    4\n");
    }

    @Test
    void solutionPrintsItsCommandsAndTheirInput() {
        LessonLanguage language = new LessonLanguage("joint", out, out, DiagramStyle.PLAIN);
        language.run("solution");
        assertThat(output()).startsWith("joint 1/4> propose-conf-change 1 transition=explicit\nchanges such as")
                .contains("> v4 r3\n", "Done.");
    }
}
