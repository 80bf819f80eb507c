package dev.raftd.ctl.command.diagnosis;

import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.survey.DiagnosisWatcher;
import dev.raftd.why.Why.WhyQuestion;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

@Command(name = "watch-health", description = {"Prints a line whenever the diagnosis of the cluster changes.",
        "Same as 'why --follow'. Runs until Ctrl-C."})
public final class WatchHealthCommand implements Callable<Integer> {
    private final Invocation invocation;

    public WatchHealthCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException {
        return new DiagnosisWatcher(invocation, new WhyQuestion.Newest()).run();
    }
}
