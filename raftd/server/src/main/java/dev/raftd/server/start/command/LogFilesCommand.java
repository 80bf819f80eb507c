package dev.raftd.server.start.command;

import dev.raftd.raft.Describe;
import dev.raftd.raftpb.Entry;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.lifecycle.recover.EtcdDataDir;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.store.kv.CommandText;
import dev.raftd.server.store.log.LogInspection;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `raftd log`: inspects the log files of a stopped or running member, without locking or changing it.
@Command(name = "log", description = "Inspects the log and the snapshots of a stopped or running member without changing them.", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND")
final class LogFilesCommand {
    @Spec
    private CommandSpec spec;

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private static LogInspection inspection(String dataDir) throws RecoveryException {
        EtcdDataDir.refuse(Path.of(dataDir).toAbsolutePath().normalize());
        return new LogInspection(RealDisk.openReadOnly(Path.of(dataDir)));
    }

    @Command(name = "ls", description = "Lists the log segments with their index ranges and sizes, and the snapshots.", mixinStandardHelpOptions = true)
    int ls(@Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "The member's data directory.") String dataDir)
            throws RecoveryException {
        LogInspection log = inspection(dataDir);
        List<LogInspection.SegmentInfo> segments = log.segments();
        out().printf(Locale.ROOT, "%-28s %12s %12s %12s %12s  %s%n", "SEGMENT", "FIRST", "LAST", "SIZE", "USED", "STATE");
        for (LogInspection.SegmentInfo s : segments) {
            out().printf(Locale.ROOT, "%-28s %12s %12s %12d %12d  %s%n", s.file(), index(s.firstIndex()), index(s.lastIndex()),
                    s.sizeBytes(),
                    s.usedBytes(), s.state().toString().toLowerCase(Locale.ROOT));
        }
        list(log.snapshots());
        printExitReason(log);
        return ExitStatus.OK;
    }

    private void printExitReason(LogInspection log) {
        try {
            String reason = log.exitReason();
            if (reason != null) {
                out().println("The last process ended at " + reason);
            }
        } catch (StorageException e) {
            out().println("The exit reason of the last process is unknown: " + e.getMessage());
        }
    }

    private void list(List<LogInspection.SnapshotInfo> snapshots) {
        if (!snapshots.isEmpty()) {
            out().printf(Locale.ROOT, "%n%-46s %12s %12s %12s  %s%n", "SNAPSHOT", "INDEX", "TERM", "SIZE", "STATE");
        }
        for (LogInspection.SnapshotInfo s : snapshots) {
            out().printf(Locale.ROOT, "%-46s %12s %12s %12d  %s%n", s.file(), index(s.index()), index(s.term()), s.sizeBytes(),
                    s.damaged() ? "damaged" : s.received() ? "received" : "own");
        }
    }

    private static String index(long index) {
        return index == 0 ? "-" : Long.toString(index);
    }

    @Command(name = "dump", description = "Prints the entries: term/index, type, data size, file position, text.", mixinStandardHelpOptions = true)
    int dump(
            @Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "The member's data directory.") String dataDir,
            @Option(names = "--from", paramLabel = "INDEX", defaultValue = "0", description = "First index to print (default: the first one).") long from,
            @Option(names = "--to", paramLabel = "INDEX", defaultValue = "9223372036854775807", description = "Last index to print (default: the last one).") long to)
            throws RecoveryException {
        inspection(dataDir).dump(from, to,
                e -> out().println(line(e).stripTrailing()));
        return ExitStatus.OK;
    }

    private static String line(LogInspection.EntryInfo e) {
        Entry entry = e.entry();
        String description = Describe.entry(entry, CommandText::complete);
        int textStart = description.indexOf(' ', description.indexOf(' ') + 1);
        return String.format(Locale.ROOT, "%d/%d %s %d %s@%d %s", entry.term(), entry.index(), entry.type(), entry.data().length,
                Path.of(e.file()).getFileName(), e.offset(), textStart < 0 ? "" : description.substring(textStart + 1));
    }

    @Command(name = "verify", description = "Verifies all checksums of the log and the snapshots. The exit status is 1 if anything is damaged.", mixinStandardHelpOptions = true)
    int verify(
            @Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "The member's data directory.") String dataDir)
            throws RecoveryException {
        LogInspection log = inspection(dataDir);
        printExitReason(log);
        List<LogInspection.LogProblem> findings = log.verify();
        for (LogInspection.LogProblem f : findings) {
            out().printf(Locale.ROOT, "%s: offset %d, indexes %s: %s%n", f.file(), f.offset(), range(f), f.problem());
        }
        out().printf(Locale.ROOT, "%s, %s, %d damaged%n", count(log.segments().size(), "segment"),
                count(log.snapshots().size(), "snapshot"),
                findings.size());
        if (findings.isEmpty()) {
            return ExitStatus.OK;
        }
        out().println("Keep the files and check the disk. If the member cannot start, replace it: raftctl members "
                + "replace OLD NEW=URL.");
        return ExitStatus.FINDINGS;
    }

    private static String count(int n, String noun) {
        return n + " " + noun + (n == 1 ? "" : "s");
    }

    private static String range(LogInspection.LogProblem f) {
        return f.lastIndex() < f.firstIndex() ? f.firstIndex() + " and later" : f.firstIndex() + " to " + f.lastIndex();
    }
}
