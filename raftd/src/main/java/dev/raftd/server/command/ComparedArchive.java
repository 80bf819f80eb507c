package dev.raftd.server.command;

import dev.raftd.server.archive.ArchiveFinding;
import dev.raftd.server.archive.ArchiveProbe;
import dev.raftd.server.archive.ArchiveTarget;
import dev.raftd.server.incarnation.KnownPeers;
import dev.raftd.server.process.UsageException;
import dev.raftd.server.recovery.ArchiveComparison;
import dev.raftd.server.recovery.PrintedCommand;
import dev.raftd.server.recovery.RecoveryException;
import dev.raftd.server.recovery.Survivor;
import dev.raftd.server.repair.MemberSite;
import dev.raftd.server.settings.MemberDefaults;
import dev.raftd.server.storage.DataDir;
import dev.raftd.server.storage.Disk;
import dev.raftd.server.storage.RealDisk;
import dev.raftd.server.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The archive with which a recovery compares the log of a stopped member, and the options that name it.
final class ComparedArchive {
    @Option(names = "--backup-to", paramLabel = "DIR|URL", description = {
            "The cluster's archive, to check whether it is newer than the log (default: that of the member's configuration)."})
    private String location = "";

    @Option(names = "--config-file", paramLabel = "FILE", description = MemberDefaults.HELP)
    @SuppressWarnings("UnusedVariable") // MemberDefaults reads it before the parser does
    private @Nullable String configFile;

    @Mixin
    private ArchiveOptions archive = new ArchiveOptions();

    /// Returns null if no archive was given.
    @Nullable
    ArchiveComparison compare(@Nullable Survivor survivor, boolean committedOnly) throws UsageException, RecoveryException {
        if (location.isBlank()) {
            return null;
        }
        try (ArchiveTarget target = archive.open("--backup-to", location)) {
            return compare(survivor, committedOnly, target);
        }
    }

    static ArchiveComparison compare(@Nullable Survivor survivor, boolean committedOnly, ArchiveTarget target) throws RecoveryException {
        ArchiveFinding found = ArchiveProbe.probe(target);
        if (survivor == null || !survivor.isUsable()) {
            return new ArchiveComparison(null, target.location(), found);
        }
        MemberSite.LogEnd log = survivor.logEnd(committedOnly, directoryIds(survivor));
        return new ArchiveComparison(log.withPastOf(survivor.committedStore()), target.location(), found);
    }

    private static Set<Long> directoryIds(Survivor survivor) {
        try {
            Disk root = RealDisk.openReadOnly(Path.of(survivor.directory()));
            return KnownPeers.directoryIdsIn(DataDir.readPeers(root, survivor.identity().clusterId(), KnownPeers.BYTES_MAX));
        } catch (IOException | StorageException e) {
            // a recovery does not need this file, and the cluster's id still identifies the archive
            return Set.of();
        }
    }

    static void requireNoLoss(ArchiveComparison comparison) throws RecoveryException {
        if (comparison.mayLoseWrites()) {
            throw new RecoveryException(RecoveryException.RecoveryFault.REFUSED, "--from: " + comparison.text() + "; "
                    + next(comparison, "") + "; to accept the loss of acknowledged writes instead, add --i-accept-losing-writes");
        }
    }

    /// The next step for directories without a quorum.
    ///
    /// @param fromLog the next step if the log has the newest data
    static String next(@Nullable ArchiveComparison comparison, String fromLog) {
        if (comparison == null) {
            return fromLog + "; but if the cluster has an archive, first inspect again with its --backup-to, because it may be newer";
        }
        return switch (comparison.newer()) {
            case LOG -> "the log has all that the archive has; " + fromLog;
            case UNKNOWN -> "the archive may be newer, so make it readable and compare again";
            case UNRELATED -> "check --backup-to and its volume, because this cluster's archive may be newer; if it has none, " + fromLog;
            case ARCHIVE -> "the archive is newer, so " + restore(comparison);
            case DIVERGED -> "they have different histories, as after a rollback; to continue with the archive's, " + restore(comparison);
        };
    }

    private static String restore(ArchiveComparison comparison) {
        return "keep the remaining data with 'raftd recover set-aside DIR', and run this for each member, adding its --config-file or its "
                + "id, list of members and data directory: " + PrintedCommand.join("raftd", "restore", comparison.location()) + " "
                + PrintedCommand.join(comparison.restoreOptions());
    }
}
