package dev.raftd.server.lifecycle.recover;

import dev.raftd.raftpb.ConfState;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.store.log.AddressFiles;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.DataDirRewrite;
import dev.raftd.server.store.log.Identity;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Converts a member's data directory so that the member forms a new single-member cluster, for `raftd etcd --force-new-cluster`.
///
///     DIR ── verified ──> marked as unfinished ──> its data moved to DIR/cluster-OLDID ──> new cluster created in DIR from that data
///
/// The former data is kept. If the process stops after the mark, the next start calls [#finish].
public final class SingleMemberCluster {
    private SingleMemberCluster() {}

    /// @param clusterId id of the new cluster
    /// @param time      the current time, for display
    /// @param earlier   what the new cluster's revision must pass; not called if nothing has to be done
    /// @return the path of the former data; null if nothing had to be done, because this is already the only member
    /// @throws StorageException  NO_SPACE, NOT_WRITABLE, LOCKED, IO
    /// @throws RecoveryException UNUSABLE, NEWER_FORMAT, CORRUPT
    public static @Nullable String make(Disk directory, long clusterId, String time, Supplier<SeenRevision> earlier)
            throws RecoveryException {
        Identity former;
        try (Survivor member = Survivor.open(directory.path(""), directory)) {
            former = member.identity();
            if (isAlone(member)) {
                return null;
            }
            // unusable data must fail before anything is moved
            plan(member, directory, clusterId, time, SeenRevision.NONE);
        }
        SeenRevision seen = earlier.get();
        try (DataDirRewrite rewrite = DataDirRewrite.lock(directory)) {
            if (former.equals(DataDir.identityOf(directory))) {
                rewrite.beginReplacement("cluster-" + Identity.hex(former.clusterId()));
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot write to " + directory.path(""));
        }
        return finish(directory, clusterId, time, seen);
    }

    /// Completes a conversion that has begun.
    ///
    /// @return the path of the former data; null if no conversion has begun
    public static @Nullable String finish(Disk directory, long clusterId, String time, SeenRevision seen) throws RecoveryException {
        try (DataDirRewrite rewrite = DataDirRewrite.lock(directory)) {
            String kept = DataDirRewrite.pendingReplacement(directory);
            if (kept == null) {
                return null;
            }
            try (Survivor member = Survivor.open(directory.path(kept), rewrite.keepFormer(kept))) {
                ClusterRecovery.RecoveryPlan plan = plan(member, directory, clusterId, time, seen);
                NewCluster.write(rewrite, directory, plan.seed(), plan.report(), _ -> {});
            }
            // only this note connects the --id of a repaired member that has moved with its data
            AddressFiles.Note former = new AddressFiles(directory.directory(kept)).note();
            if (former != null) {
                new AddressFiles(directory)
                        .write(new AddressFiles.Note(former.key(), former.storedUrl(), former.storedUrl(), false, false));
            }
            rewrite.commit();
            return directory.path(kept);
        } catch (IOException e) {
            throw StorageException.of(e, "cannot create a new cluster in " + directory.path(""));
        }
    }

    private static ClusterRecovery.RecoveryPlan plan(Survivor member, Disk directory, long clusterId, String time, SeenRevision seen)
            throws RecoveryException {
        TargetDirectory target = new TargetDirectory(directory.path(""), () -> directory,
                Founders.alone(new Identity(member.id(), clusterId), null), TargetDirectory.RevisionBump.DEFAULT, time);
        // the operator accepts that the other members' logs are ignored, and that the former cluster may still be running
        ClusterRecovery.Consent consent = new ClusterRecovery.Consent(false, true, true);
        ClusterRecovery.RecoveryPlan plan = ClusterRecovery.plan(List.of(member), member, consent, target);
        long base = plan.seed().state().revision() - target.bump().revisions();
        // no other member has to take the same step, so it may grow unasked
        return seen.isPassed(base, target.bump().revisions())
                ? plan
                : ClusterRecovery.plan(List.of(member), member, consent, target.bumpedBeyond(seen.revision() - base));
    }

    /// Whether the member is the only one of its cluster, so that [#make] does nothing.
    public static boolean isAlone(Survivor member) {
        if (!member.isUsable()) {
            return false;
        }
        ConfState state = member.configurations().getLast().state();
        return state.voters().equals(List.of(member.id())) && state.votersOutgoing().isEmpty() && state.learners().isEmpty();
    }
}
