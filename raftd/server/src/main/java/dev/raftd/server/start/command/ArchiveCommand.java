package dev.raftd.server.start.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.raftd.api.ApiJson;
import dev.raftd.api.ArchiveReport;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.TargetDirectory.RevisionBump;
import dev.raftd.server.lifecycle.restore.ArchiveReader;
import dev.raftd.server.lifecycle.restore.ArchiveVerifier;
import dev.raftd.server.lifecycle.restore.RestoreTarget;
import dev.raftd.server.lifecycle.restore.RestoredMoment;
import dev.raftd.server.lifecycle.restore.ScratchSpace;
import dev.raftd.server.start.settings.MemberDefaults;
import dev.raftd.server.start.settings.OptionValues;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.text.PrintedCommand;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `raftd backup`: inspects an archive without a running cluster.
@Command(name = "backup", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = {
        "Lists, verifies and exports an archive that a cluster wrote with --backup-to. Needs no running member, and does not change "
                + "the archive."})
final class ArchiveCommand {
    private static final String TEMP_DIR = "Directory for a temporary file of about the store's size (default: /tmp).";
    private static final String EXPORT_TEMP_DIR = "Directory for a temporary file of about the store's size (default: that of --file).";

    enum ReportFormat {
        TEXT,
        JSON
    }

    /// The arguments of all subcommands.
    static final class ArchiveArguments {
        @Parameters(index = "0", arity = "0..1", paramLabel = "ARCHIVE", description = "Directory, or s3://BUCKET/PREFIX.")
        private String location = "";

        @Option(names = {"-o", "--output"}, paramLabel = "FORMAT", description = "Output format: text or json (default: text).")
        private ReportFormat format = ReportFormat.TEXT;

        @Option(names = "--config-file", paramLabel = "FILE", description = "Configuration file of a member, for the archive and its settings.")
        @SuppressWarnings("UnusedVariable") // MemberDefaults reads it before the parser does
        private @Nullable String configFile;

        @Option(names = "--backup-to", hidden = true)
        private String backupTo = "";

        @Mixin
        private ArchiveOptions options = new ArchiveOptions();

        ArchiveTarget open() throws UsageException {
            if (location.isEmpty() && backupTo.isBlank()) {
                throw new UsageException("Missing required parameter: 'ARCHIVE'; name it, or a --config-file that has backup-to");
            }
            return options.open("ARCHIVE", location.isEmpty() ? backupTo : location);
        }
    }

    @Spec
    private CommandSpec spec;

    @Command(name = "list", mixinStandardHelpOptions = true, preprocessor = MemberDefaults.class, description = {
            "Shows the revisions and times that can be restored, the snapshots, the gaps and the timelines."})
    int list(@Mixin ArchiveArguments arguments) throws UsageException, RecoveryException, JsonProcessingException {
        ArchiveReport report;
        try (ArchiveTarget target = arguments.open();
                TerminalProgress progress = new TerminalProgress(spec.commandLine().getErr())) {
            report = ArchiveReader.open(target, scratch(null, systemTemp()), progress).list();
        }
        print(report, report.lines(), arguments.format);
        return ExitStatus.OK;
    }

    @Command(name = "verify", mixinStandardHelpOptions = true, preprocessor = MemberDefaults.class, description = {
            "Checks every file, replays the archive, and compares the store with the hashes that the cluster recorded.",
            "Names each gap and each damaged file, and then exits with status 1."})
    int verify(@Mixin ArchiveArguments arguments,
            @Option(names = "--temp-dir", paramLabel = "DIR", description = TEMP_DIR) @Nullable String tempDir)
            throws UsageException, RecoveryException, JsonProcessingException {
        ArchiveReport report;
        try (ArchiveTarget target = arguments.open();
                TerminalProgress progress = new TerminalProgress(spec.commandLine().getErr())) {
            report = ArchiveVerifier.verify(ArchiveReader.open(target, scratch(tempDir, systemTemp()), progress), null);
        }
        print(report, report.lines(), arguments.format);
        return report.faults().isEmpty() ? ExitStatus.OK : ExitStatus.FINDINGS;
    }

    @Command(name = "export", mixinStandardHelpOptions = true, preprocessor = MemberDefaults.class, description = {
            "Writes the store of a revision, of a time, or of the archive's end to a snapshot file in etcd's format.",
            "Prints the command with which etcdutl restores it."})
    int export(@Mixin ArchiveArguments arguments, @Mixin MomentOptions moment,
            @Option(names = "--file", required = true, paramLabel = "FILE", description = "Snapshot file to create.") String file,
            @Option(names = "--temp-dir", paramLabel = "DIR", description = EXPORT_TEMP_DIR) @Nullable String tempDir)
            throws UsageException, RecoveryException, JsonProcessingException {
        Path path = OptionValues.path("--file", file);
        ExportedSnapshot snapshot = ExportedSnapshot.at(path);
        RestoreTarget to = moment.target();
        ExportReport report;
        try (ArchiveTarget target = arguments.open();
                TerminalProgress progress = new TerminalProgress(spec.commandLine().getErr());
                RestoredMoment restored = RestoredMoment
                        .of(ArchiveReader.open(target, moment.timeline(), scratch(tempDir, snapshot.directory()), progress), to, List.of());
                StoreView store = restored.replay().store().view()) {
            snapshot.write(store, progress);
            report = new ExportReport(path.toString(), store.revision(), store.usage().keys(),
                    RevisionBump.beyond(restored.lostRevisions()), restored.details());
        }
        print(report, report.lines(), arguments.format);
        return ExitStatus.OK;
    }

    /// @param bumpRevision how far a restore should advance the revision, so that watchers notice it
    record ExportReport(String file, long revision, long keys, long bumpRevision, List<String> details) {
        List<String> lines() {
            String restore = PrintedCommand.join("etcdutl", "snapshot", "restore", file, "--bump-revision", Long.toString(bumpRevision),
                    "--mark-compacted");
            return Stream.concat(details.stream(), Stream.of("wrote " + file + ": revision " + revision + ", " + keys + " keys",
                    "next: stop etcd, and move its data directories aside; then, on each member and with its --name, --data-dir, "
                            + "--initial-cluster and --initial-advertise-peer-urls flags: " + restore))
                    .toList();
        }
    }

    private static Path systemTemp() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    /// @param option the value of `--temp-dir`
    static ScratchSpace scratch(@Nullable String option, Path fallback) throws UsageException {
        Path directory = option == null ? fallback : OptionValues.path("--temp-dir", option);
        if (option != null && !RealDisk.isDirectory(directory)) {
            throw new UsageException("--temp-dir: " + directory + " is not a directory; use an existing one");
        }
        return ScratchSpace.unlimited(() -> RealDisk.openUnsynced(directory));
    }

    private void print(Object report, List<String> lines, ReportFormat format) throws JsonProcessingException {
        PrintWriter out = spec.commandLine().getOut();
        if (format == ReportFormat.JSON) {
            out.println(ApiJson.lenient().writeValueAsString(report));
        } else {
            lines.forEach(out::println);
        }
        out.flush();
    }
}
