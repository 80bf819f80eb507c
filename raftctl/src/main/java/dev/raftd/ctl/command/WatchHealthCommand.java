package dev.raftd.ctl.command;

import dev.raftd.why.Why.WhyQuestion;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

@Command(name = "watch-health", description = {"Prints a line whenever the diagnosis of the cluster changes.",
        "Same as 'why --follow'. Runs until Ctrl-C."})
final class WatchHealthCommand implements Callable<Integer> {
    private final Invocation invocation;

    WatchHealthCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException {
        return new DiagnosisWatcher(invocation, new WhyQuestion.Newest()).run();
    }
}
