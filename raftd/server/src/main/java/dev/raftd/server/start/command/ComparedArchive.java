package dev.raftd.server.start.command;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.recover.ArchiveComparison;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.Survivor;
import dev.raftd.server.lifecycle.recover.TargetDirectory;
import dev.raftd.server.start.settings.MemberDefaults;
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
        try (ArchiveTarget target = open()) {
            return target == null ? null : ArchiveComparison.of(survivor, committedOnly, target);
        }
    }

    /// Returns null if no archive was given.
    @Nullable
    ArchiveTarget open() throws UsageException, RecoveryException {
        return location.isBlank() ? null : archive.open("--backup-to", location);
    }

    /// See [ArchiveOptions#knowingArchive].
    TargetDirectory addTo(TargetDirectory target) throws InterruptedException {
        return archive.knowingArchive(target, location);
    }

    static void requireNoLoss(ArchiveComparison comparison) throws RecoveryException {
        if (comparison.mayLoseWrites()) {
            throw new RecoveryException(RecoveryException.RecoveryFault.REFUSED, "--from: " + comparison.text() + "; "
                    + ArchiveComparison.next(comparison, "")
                    + "; to accept the loss of acknowledged writes instead, add --i-accept-losing-writes");
        }
    }
}
