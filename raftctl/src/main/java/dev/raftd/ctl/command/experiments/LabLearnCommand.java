package dev.raftd.ctl.command.experiments;

import dev.raftd.ctl.lab.LessonLanguage;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.LineInput;
import dev.raftd.ctl.session.Session;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "learn", description = {"Teaches Raft through lab exercises and checks your solutions.",
        "Lessons: election, replication, figure8, probing, joint, reads. 'help' lists the commands, such as "
                + "'hint' and 'solution'."})
final class LabLearnCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(arity = "0..1", paramLabel = "LESSON", completionCandidates = Lessons.class, //
            description = "Lesson to start with (default: election).")
    private String lesson = "election";

    LabLearnCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    /// Lesson names for completion.
    static final class Lessons implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return LessonLanguage.lessons().iterator();
        }
    }

    @Override
    public Integer call() throws CommandException {
        Session session = invocation.session();
        List<String> lessons = LessonLanguage.lessons();
        if (!lessons.contains(lesson)) {
            throw CommandException.usage("usage", "unknown lesson '" + lesson + "'", "use one of " + String.join(", ", lessons));
        }
        return LineInput.run(session, "lab", out -> {
            LineOutput err = session.isTerminal() ? out : session.err();
            return new LessonLanguage(lesson, out, err, LabCommand.diagramStyle(session, out)).begin();
        });
    }
}
