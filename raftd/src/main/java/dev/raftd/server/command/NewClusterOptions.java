package dev.raftd.server.command;

import dev.raftd.server.Address;
import dev.raftd.server.UsageException;
import dev.raftd.server.recovery.RecoveryException;
import dev.raftd.server.recovery.TargetDirectory;
import dev.raftd.server.storage.Identity;
import dev.raftd.server.storage.RealDisk;
import dev.raftd.server.storage.StorageException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of commands that create the data directory for the first member of a new cluster.
final class NewClusterOptions {
    private static final long REVISIONS_MAX = 1L << 53;

    @Option(names = "--data-dir", required = true, paramLabel = "NEW", description = "Data directory to create; must not exist yet.")
    private String dataDir = "";

    @Option(names = "--id", required = true, paramLabel = "ID", description = {
            "Id of the new cluster's only member; must not belong to a member that was removed from the old cluster."})
    private String id = "";

    @Option(names = "--peer-url", paramLabel = "URL", description = {
            "Peer URL of this member (default: the previous URL of this id, else http://127.0.0.1:2380)."})
    private @Nullable String peerUrl;

    /// @param revisions how far to advance the store's revision
    TargetDirectory target(long revisions) throws UsageException, RecoveryException {
        long self = StartCommand.parseId("--id", id);
        String url = peerUrl == null ? null : Address.parse("--peer-url", peerUrl).url();
        if (revisions < 0 || revisions > REVISIONS_MAX) {
            throw new UsageException("--bump-revision: must be between 0 and 2^53");
        }
        Path path = path("--data-dir", dataDir);
        Path parent = path.getParent();
        Path name = path.getFileName();
        if (parent == null || name == null) {
            throw new UsageException("--data-dir: " + path + " cannot be created");
        }
        requireAbsent(path);
        return new TargetDirectory(RealDisk.open(parent), name.toString(), new Identity(self, newClusterId()), url, revisions,
                Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    }

    static Path path(String option, String text) throws UsageException {
        try {
            if (!text.isEmpty()) {
                return Path.of(text).toAbsolutePath().normalize();
            }
        } catch (InvalidPathException e) {
            // reported below
        }
        throw new UsageException(option + ": '" + text + "' is not a path");
    }

    private static void requireAbsent(Path path) throws RecoveryException {
        try {
            RealDisk.openReadOnly(path);
        } catch (StorageException e) {
            if (e.code() == StorageException.StorageFault.MISSING) {
                return;
            }
        }
        throw RecoveryException.exists("--data-dir: " + path + " already exists; use a new path");
    }

    /// A random, non-zero id. A fresh id ensures that the new cluster rejects members of other clusters.
    static long newClusterId() {
        return new SecureRandom().longs().filter(n -> n != 0).findFirst().orElseThrow();
    }
}
