package dev.raftd.server.start.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.raftd.MemberIds;
import dev.raftd.api.Alarm;
import dev.raftd.api.ApiJson;
import dev.raftd.condition.AlarmText;
import dev.raftd.condition.MemberCondition;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.recover.ArchiveComparison;
import dev.raftd.server.lifecycle.recover.ClusterRecovery;
import dev.raftd.server.lifecycle.recover.EtcdDataDir;
import dev.raftd.server.lifecycle.recover.Findings;
import dev.raftd.server.lifecycle.recover.FindingsText;
import dev.raftd.server.lifecycle.recover.Founders;
import dev.raftd.server.lifecycle.recover.LogAssembly;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.ReportFile;
import dev.raftd.server.lifecycle.recover.Survivor;
import dev.raftd.server.lifecycle.recover.SurvivorInspection;
import dev.raftd.server.lifecycle.recover.TargetDirectory;
import dev.raftd.server.lifecycle.repair.CopyStatus.Confirmed;
import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.lifecycle.repair.MemberSite;
import dev.raftd.server.start.process.ResourceStack;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.MemberDefaults;
import dev.raftd.server.start.settings.OptionValues;
import dev.raftd.server.store.log.AddressFiles;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.DataDirRewrite;
import dev.raftd.server.store.log.Identity;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `raftd recover`: inspects the remains of a cluster that lost its majority, and creates a new cluster from them.
@Command(name = "recover", description = {"Recovers data from a cluster that permanently lost the majority of its members.",
        "Pass the remaining data directories. Their members must be stopped; 'inspect', 'assemble' and 'apply' do not change them."}, mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", subcommands = AssembleCommand.class)
final class RecoverCommand {
    private enum Output {
        TEXT,
        JSON
    }

    @Spec
    private CommandSpec spec;

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    @Command(name = "inspect", mixinStandardHelpOptions = true, preprocessor = MemberDefaults.class, description = {
            "Shows which log is the most up to date, whether there is a quorum, and which entries are certainly committed, possibly committed, or lost.",
            "The exit status is 1 if a directory is damaged."})
    int inspect(
            @Parameters(arity = "1..*", paramLabel = "DIR", description = "Data directories of the remaining members.") List<String> dirs,
            @Option(names = "--entries", paramLabel = "N", defaultValue = "20", description = "Maximum number of entries to list per range (default: ${DEFAULT-VALUE}).") int entriesMax,
            @Option(names = {"-o",
                    "--output"}, paramLabel = "text|json", defaultValue = "text", description = "Output format (default: ${DEFAULT-VALUE}).") Output output,
            @Mixin ComparedArchive archive)
            throws Exception {
        if (entriesMax < 0) {
            throw new UsageException("--entries: must be 0 or more");
        }
        try (ResourceStack opened = new ResourceStack()) {
            List<Survivor> survivors = open(opened, dirs);
            Findings found = SurvivorInspection.of(survivors, entriesMax);
            if (!found.quorumPresent()) {
                long bestId = found.best();
                Survivor best = survivors.stream().filter(s -> s.identity().memberId() == bestId).findFirst().orElse(null);
                ArchiveComparison comparison = archive.compare(best, false);
                boolean isDamaged = !survivors.stream().allMatch(Survivor::isUsable);
                String next = isDamaged ? found.next() : ArchiveComparison.next(comparison, found.next());
                found = found.withNext((comparison == null ? "" : comparison.text() + "; ") + next);
            }
            print(withMoves(found, survivors), output);
            return survivors.stream().allMatch(Survivor::isUsable) ? ExitStatus.OK : ExitStatus.FINDINGS;
        }
    }

    /// Members that have moved need more than a start, and no new cluster.
    private static Findings withMoves(Findings found, List<Survivor> survivors) {
        List<Alarm> moves = new ArrayList<>();
        for (Survivor member : survivors.stream().filter(Survivor::isUsable).toList()) {
            AddressFiles.Note note = new AddressFiles(RealDisk.openReadOnly(Path.of(member.directory()))).note();
            if (note != null && note.hasMoved() && note.hasPeers()) {
                MemberCondition moved = new MemberCondition.Moved(note.storedUrl(), note.actualUrl(), member.directory(), false);
                moves.add(Objects.requireNonNull(AlarmText.alarm(member.identity().memberId(), moved)));
            }
        }
        return moves.isEmpty()
                ? found
                : found.withNext(moves.stream().map(move -> move.detail() + "; ").collect(Collectors.joining())
                        + "start the members at their stored URLs, or at the new ones after these commands:\n    "
                        + String.join("\n    ", AlarmText.moveScript(moves))
                        + (found.quorumPresent() ? "" : "\nonly if the other members cannot start: " + found.next()));
    }

    private void print(Findings found, Output output) throws JsonProcessingException {
        switch (output) {
            case TEXT -> FindingsText.lines(found).forEach(out()::println);
            case JSON -> out().println(ApiJson.strict().writeValueAsString(found));
        }
        out().flush();
    }

    /// The distinct data directories.
    static Collection<Path> paths(List<String> dirs) throws UsageException, RecoveryException {
        Map<Path, Path> paths = new LinkedHashMap<>();
        for (String dir : dirs) {
            Path path = OptionValues.path("DIR", dir);
            EtcdDataDir.refuse(path);
            paths.putIfAbsent(RealDisk.resolve(path), path);
        }
        return paths.values();
    }

    private static List<Survivor> open(ResourceStack opened, List<String> dirs) throws UsageException, RecoveryException {
        List<Survivor> survivors = new ArrayList<>();
        for (Path path : paths(dirs)) {
            survivors.add(opened.add(Survivor.open(path.toString(), RealDisk.openReadOnly(path))));
        }
        return survivors;
    }

    /// A recovery ignores damaged directories, so they must have no later entries than the first one, which is `--from`.
    private static void requireNothingIgnored(List<Survivor> survivors) throws RecoveryException, IOException {
        if (!survivors.getFirst().isUsable() || survivors.stream().allMatch(Survivor::isUsable)) {
            return;
        }
        try (LogAssembly assembly = new LogAssembly()) {
            for (Survivor survivor : survivors) {
                assembly.add(RealDisk.openReadOnly(Path.of(survivor.directory())));
            }
            if (MemberSite.LogEnd.UP_TO_DATE.compare(assembly.end(), survivors.getFirst().logEnd(false, Set.of())) > 0) {
                throw new RecoveryException(RecoveryException.RecoveryFault.REFUSED, "--from: the other directories have later entries; "
                        + LogAssembly.advice(survivors) + "; to lose these writes instead, add --i-accept-losing-writes");
            }
        }
    }

    @Command(name = "apply", mixinStandardHelpOptions = true, preprocessor = MemberDefaults.class, description = {
            "Creates the data directory of a new cluster's member from the most up-to-date directory.",
            "With a list of members, run it for each of them on a copy of that directory.",
            "Prints a report of the entries that were kept, only possibly committed, or dropped, and stores it in NEW/recovery.txt.",
            "Entries that only the lost members had cannot be recovered. Members of the old cluster cannot join the new one."})
    int apply(
            @Option(names = "--as-new-cluster", required = true, description = "Confirm that this creates a new cluster without the lost members.") boolean asNewCluster,
            @Option(names = "--from", required = true, paramLabel = "DIR", description = "Data directory to create the new cluster from.") String from,
            @Parameters(arity = "0..*", paramLabel = "DIR", description = "All other remaining data directories, for comparison.") @Nullable List<String> others,
            @Option(names = "--data-dir", required = true, paramLabel = "NEW", description = "Data directory to create; must be new or empty.") String dataDir,
            @Mixin RestoredMembers members,
            @Option(names = "--self-repair", arity = "0..1", fallbackValue = "true", paramLabel = "BOOL", description = {
                    "Create the cluster with this member only, because the other listed members join by self-repair."}) boolean selfRepair,
            @Mixin ComparedArchive archive,
            @Mixin NewClusterOptions newCluster,
            @Option(names = "--committed-only", description = "Drop entries that are not certainly committed.") boolean committedOnly,
            @Option(names = "--report", paramLabel = "FILE", description = "Also write the report to this file.") @Nullable String report,
            @Option(names = "--i-accept-losing-writes", description = "Use --from even if another directory has a more up-to-date log, or the archive is newer or unreadable.") boolean acceptLosingWrites,
            @Option(names = "--i-accept-two-clusters", description = "Create a new cluster even if the old one still has a quorum.") boolean acceptTwoClusters)
            throws Exception {
        if (!members.namesMember()) {
            throw new UsageException("Missing required option: '--id=ID'; name the member with --id, --name or --config-file");
        }
        // the report goes to standard output in any case
        Path reportPath = report == null || report.equals("-") ? null : OptionValues.path("--report", report);
        try (ResourceStack opened = new ResourceStack()) {
            List<String> dirs = new ArrayList<>(List.of(from));
            dirs.addAll(others == null ? List.of() : others);
            List<Survivor> survivors = open(opened, dirs);
            Founders founders = selfRepair ? members.founders().withoutOthers(Founders.newClusterId()) : members.founders();
            TargetDirectory target = newCluster.target(OptionValues.path("--data-dir", dataDir), founders,
                    survivors.stream().map(s -> RealDisk.resolve(Path.of(s.directory()))).toList(), EtcdDataDir.RestoreOptions.UNKNOWN);
            ClusterRecovery.Consent consent = new ClusterRecovery.Consent(committedOnly, acceptLosingWrites, acceptTwoClusters);
            if (!acceptLosingWrites) {
                requireNothingIgnored(survivors);
            }
            boolean skipsArchive = acceptLosingWrites || !survivors.getFirst().isUsable();
            ArchiveComparison comparison = skipsArchive ? null : archive.compare(survivors.getFirst(), committedOnly);
            if (comparison != null) {
                ComparedArchive.requireNoLoss(comparison);
                spec.commandLine().getErr().println("raftd: " + comparison.text());
            }
            List<String> lines = ClusterRecovery.run(survivors, survivors.getFirst(), consent, archive.addTo(target));
            lines.forEach(out()::println);
            out().flush();
            writeReport(reportPath, lines);
            return ExitStatus.OK;
        }
    }

    @Command(name = "set-aside", mixinStandardHelpOptions = true, description = {
            "Moves the data of a stopped member into the subdirectory set-aside-N, so that a restore or a recovery can use the directory.",
            "The subdirectory is a complete data directory, and only 'raftd recover delete-copy' deletes it."})
    int setAside(@Parameters(paramLabel = "DIR", description = "Data directory of the member.") String dir,
            @Option(names = "--for-restore", paramLabel = "FILE", description = "Move nothing unless FILE is a backup of this member's cluster.") @Nullable String backup)
            throws Exception {
        Path path = existingDirectory(dir);
        if (backup != null) {
            AssembleCommand.requireBackupOf(path, OptionValues.path("--for-restore", backup));
        }
        try {
            String copy = KeptCopies.setAside(RealDisk.open(path), name -> RealDisk.exists(Path.of(name)));
            out().println(copy == null ? path + " holds no data" : "moved the data to " + copy);
        } catch (IOException e) {
            throw StorageException.of(e, "cannot set aside the data in " + path);
        }
        out().flush();
        return ExitStatus.OK;
    }

    @Command(name = "bring-back", mixinStandardHelpOptions = true, description = {
            "Undoes 'raftd recover set-aside' for a stopped member that has no other data.", "Repeat it if it is interrupted."})
    int bringBack(@Parameters(index = "0", paramLabel = "DIR", description = "Data directory of the member.") String dir,
            @Parameters(index = "1", paramLabel = "NAME", description = "Name of the subdirectory, such as set-aside-3.") String name)
            throws Exception {
        Path path = existingDirectory(dir);
        if (KeptCopies.numberOf(name) == 0 || !new CopyDirectories(path).names().contains(name)) {
            throw new UsageException(
                    "NAME: '" + name + "' is not a subdirectory set-aside-N of " + path + "; 'raftd recover copies' lists them");
        }
        Path copy = path.resolve(name);
        try {
            KeptCopies.bringBack(RealDisk.open(path), KeptCopies.numberOf(name));
            // an operator may have put other files there
            if (RealDisk.treeBytes(copy) == 0) {
                RealDisk.deleteTree(copy);
            }
        } catch (IllegalArgumentException e) {
            throw new UsageException("cannot bring back " + copy + ": " + e.getMessage());
        } catch (IOException e) {
            throw StorageException.of(e, "cannot bring back " + copy);
        }
        out().println("moved the data back to " + path + "; start the member with its former options");
        out().flush();
        return ExitStatus.OK;
    }

    @Command(name = "move", mixinStandardHelpOptions = true, description = {
            "Confirms that a member has moved to the peer URL in its settings. The cluster then stores that URL, and keeps all writes.",
            "Run it for each member that has moved; they may be running. Never run it on a clone of a member that is still in use."})
    int move(@Parameters(paramLabel = "DIR", description = "Data directory of the member.") String dir,
            @Option(names = "--peer-urls", split = ",", paramLabel = "URL", description = "New peer URLs of the other members, if the member's settings do not list them.") @Nullable List<String> peerUrls)
            throws Exception {
        Path path = directory(dir);
        List<String> urls = new ArrayList<>();
        for (String url : peerUrls == null ? List.<String>of() : peerUrls) {
            urls.add(Address.parse("--peer-urls", url).url());
        }
        Identity owner = DataDir.identityOf(RealDisk.openReadOnly(path));
        if (owner == null) {
            throw new UsageException("DIR: " + path + " holds no member's data; use the member's --data-dir");
        }
        AddressFiles files = new AddressFiles(RealDisk.open(path));
        StorageException duplicate = files.duplicate();
        if (duplicate != null) {
            throw duplicate;
        }
        files.confirmMove(urls);
        out().println("confirmed the move of " + MemberIds.member(owner.memberId()) + "; its new peer URL is stored once it runs there, "
                + "and a majority can connect; check that with 'raftctl members'");
        out().flush();
        return ExitStatus.OK;
    }

    @Command(name = "copies", mixinStandardHelpOptions = true, description = {
            "Lists the data that a repair, a recovery, a restore or a move from etcd has set aside.",
            "Prints the name, size, time and status of each subdirectory. The member may be running."})
    int copies(@Parameters(paramLabel = "DIR", description = "Data directory of the member.") String dir) throws Exception {
        CopyDirectories copies = new CopyDirectories(directory(dir));
        try {
            for (String name : copies.names()) {
                out().println(copies.describe(name));
            }
            if (copies.names().isEmpty()) {
                spec.commandLine().getErr().println("found no copies in " + dir + "; check that it is the member's --data-dir");
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read the copies in " + dir);
        }
        out().flush();
        return ExitStatus.OK;
    }

    @Command(name = "delete-copy", mixinStandardHelpOptions = true, description = {"Deletes data that was set aside.",
            "The member may be running. Data that is in use is never deleted."})
    int deleteCopy(@Parameters(index = "0", paramLabel = "DIR", description = "Data directory of the member.") String dir,
            @Parameters(index = "1", paramLabel = "NAME", description = "Name that 'raftd recover copies' lists.") String name,
            @Option(names = "--yes", description = "Confirm that the data is no longer needed.") boolean yes,
            @Option(names = "--i-accept-losing-writes", description = "Delete it even if the member has no other data.") boolean acceptLoss)
            throws Exception {
        Path path = directory(dir);
        try {
            new CopyDirectories(path).delete(name, acceptLoss ? Confirmed.LOSS_OF_WRITES : yes ? Confirmed.DELETION : Confirmed.NOTHING);
        } catch (IOException e) {
            throw StorageException.of(e, "cannot delete " + name + " in " + path);
        }
        out().println("deleted " + path.resolve(name));
        out().flush();
        return ExitStatus.OK;
    }

    @Command(name = "start-empty", mixinStandardHelpOptions = true, description = {
            "Lets a member start an empty cluster, although its data was set aside, or an earlier cluster may exist.",
            "Run it for each member. It discards an interrupted restore, and does not change the archive or data that was set aside.",
            "With --self-repair, it applies only to the process that is waiting."})
    int startEmpty(@Parameters(paramLabel = "DIR", description = "Data directory of the member.") String dir) throws Exception {
        // a member that refuses to found a cluster has not created its directory
        Path path = OptionValues.path("DIR", dir);
        if (RealDisk.exists(path) && DataDirRewrite.hasData(RealDisk.openReadOnly(existingDirectory(dir)))) {
            throw RecoveryException.holdsData(path.toString());
        }
        DataDirRewrite.discardUnfinished(RealDisk.open(path));
        ReportFile.write(RealDisk.open(path), KeptCopies.PERMISSION_FILE, List.of());
        out().println("the member on " + path
                + " may start an empty cluster; with --self-repair, it must be waiting, and a restart cancels this");
        out().flush();
        return ExitStatus.OK;
    }

    private static Path existingDirectory(String dir) throws UsageException, RecoveryException {
        Path path = directory(dir);
        EtcdDataDir.refuse(path);
        return path;
    }

    private static Path directory(String dir) throws UsageException {
        Path path = OptionValues.path("DIR", dir);
        if (!RealDisk.isDirectory(path)) {
            throw new UsageException("DIR: " + path + " is not a directory; use the member's --data-dir");
        }
        return path;
    }

    private static void writeReport(@Nullable Path path, List<String> lines) throws UsageException {
        if (path == null) {
            return;
        }
        Path parent = path.getParent();
        if (parent == null) {
            throw new UsageException("--report: " + path + " is not a file");
        }
        ReportFile.write(RealDisk.open(parent), path.getFileName().toString(), lines);
    }
}
