package dev.raftd.ctl.command.cluster;

import dev.raftd.api.FollowStatus.SwitchStatus;
import dev.raftd.api.FollowStatus;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.FollowClient;
import dev.raftd.ctl.follow.CopyChanges;
import dev.raftd.ctl.follow.CopySurvey;
import dev.raftd.ctl.follow.SwitchWait;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.DurationConverter;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.CopyReport;
import dev.raftd.ctl.view.CopyView;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "switch", description = {"Makes the copy replace its running source, without losing a write.",
        "Checks first that the copy equals its source, lags little, and is the source's only client. Then pauses the writes, fences the "
                + "source with a CORRUPT alarm, copies the rest, and accepts writes itself. A switch that fails is undone. After one that "
                + "succeeds, the only way back is a snapshot.",
        "Shows the checks, and asks for confirmation. Without a terminal, this requires --yes. Waits through elections. Ctrl-C ends only "
                + "the wait; 'raftctl follow status' shows the result later.",
        "Exits with status 1 if the switch was refused or undone, and with status 4 if its result is unknown."})
final class FollowSwitchCommand implements Callable<Integer> {
    private static final Duration PAUSE_MAX = Duration.ofSeconds(60);

    private final Invocation invocation;

    @Option(names = "--dry-run", description = "Only run the checks.")
    private boolean dryRun;

    @Option(names = {"-y", "--yes"}, description = "Do not ask for confirmation.")
    private boolean yes;

    @Option(names = "--skip-client-check", description = "Switch although the source may have other clients. Their writes fail "
            + "afterwards, and their reads return stale data.")
    private boolean skipsClients;

    @Option(names = "--max-pause", paramLabel = "DURATION", defaultValue = "3s", converter = DurationConverter.class, //
            description = "Undo the switch if writes have waited this long; at most 60s (default: ${DEFAULT-VALUE}).")
    private Duration maxPause = Duration.ZERO;

    /// @param step     `ready` after a dry run, otherwise `done`
    /// @param changed  whether this command has switched the cluster
    /// @param revision the source's last revision; 0 after a dry run, like the pause
    record SwitchResult(String state, String step, boolean changed, String checked, long revision, long pauseMillis,
            List<String> warnings) {}

    FollowSwitchCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (maxPause.toMillis() < 1 || maxPause.compareTo(PAUSE_MAX) > 0) {
            throw CommandException.usage("usage", "--max-pause must be between 1ms and 60s", "see 'raftctl follow switch --help'");
        }
        CopyReport before = CopySurvey.collect(invocation.cluster());
        if (before.lastSwitch() != null && before.lastSwitch().step().equals(SwitchStatus.DONE)) {
            return invocation.show(result(before, false, List.of()), FollowSwitchCommand::printDone);
        }
        if (dryRun) {
            CopyReport ready = run(true, before);
            return invocation.show(result(ready, false, ready.warnings()), (_, out) -> printReady(ready, out));
        }
        CopyReport checked = yes ? before : run(true, before);
        CopyChanges changes = new CopyChanges(invocation);
        if (yes) {
            changes.explain(true, out -> CopyView.warnings(checked, out));
        } else {
            changes.explain(false, out -> CopyView.beforeSwitch(checked, out));
            changes.confirm("Fence the source and switch to this cluster?", "to switch", "run the command again when you want to switch");
        }
        // a switched cluster reports no warnings
        return invocation.show(result(run(false, checked), true, checked.warnings()), FollowSwitchCommand::printDone);
    }

    /// Returns the state after a dry run that has passed, or after a switch that is done.
    private CopyReport run(boolean isDryRun, CopyReport before) throws CommandException, RequestException {
        FollowClient client = new FollowClient(invocation.cluster());
        long previous = before.lastSwitch() == null ? 0 : before.lastSwitch().request();
        long request = new CopyChanges(invocation).send(() -> client.requestSwitch(isDryRun, skipsClients, maxPause), copy -> {
            SwitchStatus last = copy.lastSwitch();
            return last != null && last.request() > previous ? last.request() : null;
        }, "it shows a switch that is in progress or done");
        return new SwitchWait(invocation, request, isDryRun, maxPause).await();
    }

    private static SwitchResult result(CopyReport copy, boolean changed, List<String> warnings) {
        SwitchStatus last = Objects.requireNonNull(copy.lastSwitch());
        return new SwitchResult(copy.state(), last.step(), changed, last.detail(), last.revision(), last.pauseMillis(), warnings);
    }

    private static void printReady(CopyReport ready, LineOutput out) {
        CopyView.beforeSwitch(ready, out);
        out.message(Style.GOOD, "ready: the checks have passed, and nothing was changed");
        out.message("next: run the command without --dry-run");
    }

    private static void printDone(SwitchResult result, LineOutput out) {
        out.message(Style.GOOD, (result.changed() ? "" : "already ") + "switched: this cluster accepts writes; it replaced the source at "
                + "revision " + result.revision() + ", after a pause of " + result.pauseMillis() + " ms");
        if (!result.state().equals(FollowStatus.PROMOTED)) {
            out.message("next: " + CopyView.AFTER_SWITCH);
        }
    }
}
