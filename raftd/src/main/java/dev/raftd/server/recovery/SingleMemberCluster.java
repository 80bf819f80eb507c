package dev.raftd.server.recovery;

import dev.raftd.raftpb.ConfState;
import dev.raftd.server.storage.DataDir;
import dev.raftd.server.storage.Disk;
import dev.raftd.server.storage.Identity;
import dev.raftd.server.storage.StorageException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts a member's data directory so that the member forms a new single-member cluster, for `raftd etcd --force-new-cluster`.
///
///     NAME ── new cluster created in NAME.force-new-cluster ──> NAME renamed to NAME.CLUSTER
///          ──> NAME.force-new-cluster renamed to NAME
///
/// The former directory is kept. At the next startup, raftd calls [#finish] if the process stopped between the two renames, and [#discard]
/// if it stopped before them.
public final class SingleMemberCluster {
    private static final String UNFINISHED_SUFFIX = ".force-new-cluster";

    private SingleMemberCluster() {}

    /// @param parent    the parent of the data directory
    /// @param name      the data directory
    /// @param clusterId id of the new cluster
    /// @param time      the current time, for display
    /// @return the path of the former directory; null if nothing had to be done, because this is already the only member
    /// @throws StorageException  NO_SPACE, NOT_WRITABLE, LOCKED, IO
    /// @throws RecoveryException UNUSABLE, NEWER_FORMAT, CORRUPT
    public static @Nullable String make(Disk parent, Disk directory, String name, long clusterId, String time) throws RecoveryException {
        Identity former;
        try (Survivor member = Survivor.open(parent.path(name), directory)) {
            former = member.identity();
            if (isAlone(member)) {
                return null;
            }
            TargetDirectory target = new TargetDirectory(parent, unfinished(name), new Identity(former.memberId(), clusterId), null, 0,
                    time);
            // the operator accepts that the other members' logs are ignored, and that the former cluster may still be running
            ClusterRecovery.run(List.of(member), member, new ClusterRecovery.Consent(false, true, true), target);
        }
        String kept = name + "." + Identity.hex(former.clusterId());
        try {
            parent.rename(name, kept);
        } catch (IOException e) {
            discard(parent, name);
            throw StorageException.of(e, "cannot rename " + parent.path(name) + " to " + parent.path(kept));
        }
        finish(parent, name);
        return parent.path(kept);
    }

    /// Deletes the data of the new directory. Call it if the former directory was not renamed yet: the member may keep using the former
    /// directory, which makes the new one outdated.
    public static void discard(Disk parent, String name) {
        String unfinished = unfinished(name);
        String discarded = NewCluster.incomplete(unfinished);
        try {
            parent.rename(unfinished, discarded);
            parent.sync();
            DataDir.empty(parent.directory(discarded));
        } catch (IOException e) {
            throw StorageException.of(e, "cannot delete " + parent.path(unfinished));
        }
    }

    private static boolean isAlone(Survivor member) {
        if (!member.isUsable()) {
            return false;
        }
        ConfState state = member.configurations().getLast().state();
        return state.voters().equals(List.of(member.id())) && state.votersOutgoing().isEmpty() && state.learners().isEmpty();
    }

    /// Renames the new directory to the data directory's name.
    public static void finish(Disk parent, String name) {
        try {
            parent.rename(unfinished(name), name);
            parent.sync();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot rename " + parent.path(unfinished(name)) + " to " + parent.path(name));
        }
    }

    /// The name of the new directory until it replaces the former one.
    public static String unfinished(String name) {
        return name + UNFINISHED_SUFFIX;
    }
}
