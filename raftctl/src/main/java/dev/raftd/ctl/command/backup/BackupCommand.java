package dev.raftd.ctl.command.backup;

import dev.raftd.api.ArchiveReport;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.ArchiveClient;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine;

@Command(name = "backup", description = {"Lists and verifies the archive that the cluster writes with --backup-to.",
        "A member reads the archive. Without a running cluster, use 'raftd backup'. To save a single file, use 'raftctl snapshot save'."})
public final class BackupCommand implements Configured {
    private final Invocation invocation;

    public BackupCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("list", new ListArchive(invocation));
        self.addSubcommand("verify", new VerifyArchive(invocation));
        self.addSubcommand("accept", new AcceptArchive(invocation));
        self.addSubcommand("take-over", new TakeOverArchive(invocation));
        self.addSubcommand("clear-alarm", new ClearAlarm(invocation));
    }

    private static void print(ArchiveReport report, LineOutput out) {
        report.lines().forEach(line -> out.line(Printable.line(line)));
    }

    @Command(name = "list", description = {"Shows the revisions and times that can be restored, the snapshots, the gaps and the timelines.",
            "Does not read the contents of the files; 'raftctl backup verify' does."})
    private record ListArchive(Invocation invocation) implements Callable<Integer> {
        @Override
        public Integer call() throws CommandException, RequestException {
            ArchiveReport report;
            try (ProgressLine progress = new ProgressLine(invocation)) {
                report = new ArchiveClient(invocation.cluster(), progress::update).list();
            }
            return invocation.show(report, BackupCommand::print);
        }
    }

    @Command(name = "verify", description = {"Checks every file, replays the archive, and compares its hash with the cluster's.",
            "Names each gap and each damaged file, and then exits with status 78."})
    private record VerifyArchive(Invocation invocation) implements Callable<Integer> {
        @Override
        public Integer call() throws CommandException, RequestException {
            ArchiveReport report;
            try (ProgressLine progress = new ProgressLine(invocation)) {
                report = new ArchiveClient(invocation.cluster(), progress::update).verify();
            }
            invocation.show(report, BackupCommand::print);
            return report.faults().isEmpty() ? ExitCode.OK : ExitCode.DAMAGED;
        }
    }

    @Command(name = "accept", description = {"Accepts an emptied or replaced --backup-to, or the gaps in the archive.",
            "First check that the right volume is mounted. The backup then continues without the missing past. Deletes nothing."})
    private record AcceptArchive(Invocation invocation) implements Callable<Integer> {
        @Override
        public Integer call() throws CommandException, RequestException {
            return invocation.show(new ArchiveClient(invocation.cluster(), _ -> {}).accept(), (accepted, out) -> {
                accepted.missing().forEach(sentence -> out.message(Printable.line("accepted: " + sentence)));
                if (accepted.missing().isEmpty()) {
                    out.message(
                            "this member finds nothing to accept; if 'raftctl why' disagrees, check the leader's volume and --backup-to");
                }
            });
        }
    }

    @Command(name = "take-over", description = {"Lets this cluster write an archive that another cluster has kept.",
            "The backup of the other cluster stops, and this one continues in a new timeline. Deletes nothing."})
    private record TakeOverArchive(Invocation invocation) implements Callable<Integer> {
        @Override
        public Integer call() throws CommandException, RequestException {
            return invocation.show(new ArchiveClient(invocation.cluster(), _ -> {}).takeOver(),
                    (result, out) -> out.line(Printable.line(result.taken()
                            ? "took over " + result.location() + "; stop the other cluster, or give it another --backup-to"
                            : "nothing to take over: no other cluster keeps this one out of " + result.location())));
        }
    }

    @Command(name = "clear-alarm", description = {"Accepts the loss of writes by a rollback, and clears the alarm rolled_back.",
            "The cluster then serves requests again. Its revision jumps beyond the lost ones and is compacted, so that watchers read their "
                    + "keys again. No key changes, and the lost writes stay in the archive."})
    private record ClearAlarm(Invocation invocation) implements Callable<Integer> {
        @Override
        public Integer call() throws CommandException, RequestException {
            return invocation.show(new ArchiveClient(invocation.cluster(), _ -> {}).clearAlarm(),
                    (cleared, out) -> out.line(cleared.timelines().isEmpty()
                            ? "the cluster has stored no alarm about a rollback; it stores one once its backup continues"
                            : Printable.line("cleared; the lost writes stay in timeline " + String.join(" and ", cleared.timelines()))));
        }
    }
}
