package dev.raftd.ctl.lab;

import dev.raftd.ctl.lab.CommandReference.CommandPage.CommandGroup;
import dev.raftd.ctl.lab.Lesson.Task;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.shell.LineInterpreter;
import dev.raftd.lab.Lab;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Interprets `raftctl lab learn` input: all lab commands, plus the lesson commands. Checks the task after each line.
public final class LessonLanguage implements LineInterpreter {
    private static final int USAGE = 2;

    private final LineOutput out;
    private final LineOutput err;
    private final DiagramStyle style;
    private final CommandReference reference = reference();
    private final Set<String> solved = new HashSet<>();
    private Lesson lesson;
    private int taskIndex;
    private Lab lab;
    private LabLanguage language;
    private Completions completions;
    private boolean impossible;

    /// @param name name of the first lesson
    public LessonLanguage(String name, LineOutput out, LineOutput err, DiagramStyle style) {
        this.out = out;
        this.err = err;
        this.style = style;
        this.lesson = Lesson.read(name);
        this.lab = lesson.begin(0);
        this.language = new LabLanguage(lab, out, err, style, reference);
        this.completions = new Completions(reference, lab);
    }

    /// The names of the lessons, in order.
    public static List<String> lessons() {
        return Lesson.NAMES;
    }

    private static CommandReference reference() {
        CommandReference reference = CommandReference.ofLab();
        CommandGroup group = CommandGroup.LESSON;
        reference.add(group, "task", "Shows the task again.", "task");
        reference.add(group, "hint", "Shows a hint.", "hint");
        reference.add(group, "solution", "Restarts the task and runs a solution.", "solution");
        reference.add(group, "retry", "Restarts the task.", "retry");
        reference.add(group, "next", "Continues with the next task or lesson.", "next");
        reference.add(group, "lessons", "Lists the lessons with your progress.", "lessons");
        reference.add(group, "lesson LESSON", "Starts a lesson.", "lesson figure8");
        reference.add(group, "quit", "Exits the lab, like Ctrl-D.", "quit");
        return reference;
    }

    /// Prints the first lesson's introduction and first task.
    public LessonLanguage begin() {
        printLesson();
        out.line(Style.FAINT, "'hint' and 'solution' help with the task, 'help' lists all commands, 'quit' exits.");
        return this;
    }

    @Override
    public String prompt() {
        return language.isAwaitingInput()
                ? language.prompt()
                : lesson.name() + " " + (taskIndex + 1) + "/" + lesson.tasks().size() + "> ";
    }

    @Override
    public boolean ends(String line) {
        return language.ends(line);
    }

    @Override
    public void lineCancelled() {
        language.lineCancelled();
    }

    @Override
    public int end() {
        return language.end();
    }

    @Override
    public Stream<String> candidates(List<String> before, String word) {
        if (language.isAwaitingInput()) {
            return Stream.of();
        }
        boolean wantsLesson = before.size() == 1 && before.getFirst().equals("lesson");
        return wantsLesson ? Lesson.NAMES.stream() : completions.of(before, word);
    }

    @Override
    public int run(String line) {
        List<String> words = List.of(line.strip().split("\\s+"));
        if (language.isAwaitingInput()) {
            return runInLab(line);
        }
        return switch (words.getFirst()) {
            case "task" -> printTask();
            case "hint" -> print(task().hint());
            case "solution" -> solution();
            case "retry" -> retry();
            case "next" -> next();
            case "lessons" -> list();
            case "lesson" -> lesson(words);
            case "branch", "switch", "branches" ->
                refuse("branches are not available in lessons", "use 'undo' to undo a directive, or 'retry' to restart the task");
            default -> runInLab(line);
        };
    }

    private Task task() {
        return lesson.tasks().get(taskIndex);
    }

    private String key(Lesson taskLesson, int task) {
        return taskLesson.name() + " " + task;
    }

    private int runInLab(String line) {
        int status = language.run(line);
        check();
        return status;
    }

    private void check() {
        if (solved.contains(key(lesson, taskIndex))) {
            return;
        }
        if (!task().check().holds(lab)) {
            reportIfImpossible();
            return;
        }
        solved.add(key(lesson, taskIndex));
        out.line(Style.GOOD, "Done.");
        print(task().done());
        boolean isLastTask = taskIndex + 1 == lesson.tasks().size();
        out.line(Style.FAINT, !isLastTask
                ? "'next' continues."
                : nextLesson() == null
                        ? "This was the last lesson. 'quit' exits. 'raftctl lab' lets you continue on your own."
                        : "This lesson is complete. 'next' starts the lesson '" + nextLesson() + "'.");
    }

    /// Prints a note when the task becomes impossible to solve from the current state.
    private void reportIfImpossible() {
        boolean wasImpossible = impossible;
        impossible = task().check().isImpossible(lab);
        if (impossible && !wasImpossible) {
            out.line(Style.BAD, "The task can no longer be solved from this state.");
            out.line(Style.FAINT, "'undo' undoes the last step, 'retry' restarts the task.");
        }
    }

    private int print(String text) {
        out.line(text.stripTrailing());
        return 0;
    }

    private int refuse(String message, String nextStep) {
        err.message(Printable.line("raftctl: usage: " + message + "; " + nextStep));
        return USAGE;
    }

    private void printLesson() {
        out.line(Style.HEADING,
                "Lesson " + (Lesson.NAMES.indexOf(lesson.name()) + 1) + " of " + Lesson.NAMES.size() + ": " + lesson.title());
        print(lesson.text());
        printTask();
    }

    private int printTask() {
        out.line("");
        out.line(Style.HEADING, "Task " + (taskIndex + 1) + " of " + lesson.tasks().size());
        print(task().text());
        return language.run("draw");
    }

    private void startTask(int newIndex) {
        taskIndex = newIndex;
        impossible = false;
        lab = lesson.begin(taskIndex);
        language = new LabLanguage(lab, out, err, style, reference);
        completions = new Completions(reference, lab);
    }

    private int retry() {
        startTask(taskIndex);
        return printTask();
    }

    private int solution() {
        startTask(taskIndex);
        for (String directive : task().solution()) {
            String[] lines = directive.split("\n", 2);
            out.line(Style.HEADING, prompt() + lines[0]);
            language.run(lines[0]);
            if (lines.length == 2) {
                out.line(Style.HEADING, prompt() + lines[1]);
                language.run(lines[1]);
            }
        }
        check();
        return 0;
    }

    private int next() {
        if (!solved.contains(key(lesson, taskIndex))) {
            return refuse("this task is not solved yet", "try 'hint' or 'solution'");
        }
        if (taskIndex + 1 < lesson.tasks().size()) {
            startTask(taskIndex + 1);
            return printTask();
        }
        String name = nextLesson();
        return name == null ? refuse("this was the last lesson", "'lessons' lists them, 'quit' exits") : begin(name);
    }

    private @Nullable String nextLesson() {
        int next = Lesson.NAMES.indexOf(lesson.name()) + 1;
        return next < Lesson.NAMES.size() ? Lesson.NAMES.get(next) : null;
    }

    private int lesson(List<String> words) {
        if (words.size() != 2 || !Lesson.NAMES.contains(words.get(1))) {
            return refuse("expected one of these lessons: " + String.join(", ", Lesson.NAMES), "for example 'lesson election'");
        }
        return begin(words.get(1));
    }

    private int begin(String name) {
        lesson = Lesson.read(name);
        startTask(0);
        printLesson();
        return 0;
    }

    private int list() {
        for (String name : Lesson.NAMES) {
            Lesson other = Lesson.read(name);
            long done = Stream.iterate(0, i -> i + 1).limit(other.tasks().size()).filter(i -> solved.contains(key(other, i))).count();
            out.line(String.format(Locale.ROOT, "%s %-12s %d of %d  %s", name.equals(lesson.name()) ? "*" : " ", name, done,
                    other.tasks().size(),
                    other.title()));
        }
        return 0;
    }
}
