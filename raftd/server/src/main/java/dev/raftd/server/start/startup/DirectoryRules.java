package dev.raftd.server.start.startup;

import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.RemovedException;
import dev.raftd.server.base.exit.UnavailableException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.recover.EtcdDataDir;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.startup.DirectoryFacts.Mark;
import dev.raftd.server.start.startup.StartFacts.Progress;
import dev.raftd.server.store.log.Identity;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The first stage of [StartPlan#of]: completes interrupted work, finds the member's id, and checks the directory against the settings.
record DirectoryRules(StartSettings settings, DirectoryFacts directory, @Nullable MemberAnswers answers) {
    StartPlan check(Progress progress) throws UsageException, UnavailableException, RecoveryException, RemovedException {
        Path misplaced = directory.surroundings().misplaced();
        if (misplaced != null) {
            throw new UsageException("--data-dir: " + settings.dir() + " does not exist, but " + misplaced
                    + " holds a member's data; rename that directory, or specify --data-dir");
        }
        if (directory.has(Mark.UNFINISHED_REPLACEMENT) || directory.surroundings().hasUnfinishedSwap()) {
            return new StartPlan.ForceNewCluster(true);
        }
        refuseEtcdData();
        if (settings.foundsCopy() && directory.has(Mark.UNFINISHED_CREATION)) {
            return new StartPlan.DiscardImport();
        }
        ClusterConfig cluster = settings.cluster();
        StorageException fault = directory.fault();
        if (fault != null && (cluster.repair() == null || fault.code() != StorageException.StorageFault.CORRUPT)) {
            boolean isUnfinished = fault.code() == StorageException.StorageFault.UNFINISHED && cluster.repair() == null;
            throw isUnfinished ? new FormerDataRules(settings, directory).unfinished(fault) : fault;
        }
        StartPlan naming = cluster.named() == null ? null : findId(cluster, cluster.named());
        if (naming != null) {
            return naming;
        }
        if (settings.forcesNewCluster() && progress != Progress.FORCED && directory.has(Mark.IDENTITY_FILE)) {
            requireOwnData();
            return new StartPlan.ForceNewCluster(false);
        }
        StorageException duplicate = directory.lastRun().duplicate();
        if (duplicate != null && directory.has(Mark.DATA)) {
            throw duplicate;
        }
        new RestoredRules(settings, directory.founders(), directory.origin()).check();
        if (directory.has(Mark.ORDINARY_CLUSTER)) {
            throw OpenDataRules.notACopy(settings);
        }
        if (cluster.repair() == null) {
            // these reasons are permanent, so they take precedence over a port that is in use
            new EntryRules(settings, directory, answers, null).requireUsable();
        }
        String etcd = settings.dir().resolve(EtcdDataDir.MEMBER).toString();
        // last, because the etcd whose data is in the directory may still have the ports
        return new StartPlan.CheckPorts(directory.surroundings().etcd() == null
                ? List.of()
                : List.of(etcd + " contains data of etcd, which raftd does not use; to delete it: " + KeptCopies.deleteCommand(etcd)));
    }

    /// etcd's data would look like an empty directory. Beside raftd's, it matters only if etcd was the last to run.
    private void refuseEtcdData() throws RecoveryException {
        EtcdDataDir.Finding etcd = directory.surroundings().etcd();
        if (etcd == null || (etcd.isBesideMember() && !etcd.isNewer())) {
            return;
        }
        // the usual advice is to stop etcd and move its data, but this etcd is probably the source
        if (!settings.sources().isEmpty() && !etcd.isBesideMember() && etcd.isInDirectory()) {
            throw RecoveryException
                    .etcdData("--follow: " + settings.dir() + " holds data of etcd; nothing was changed; a copy needs its own "
                            + "directory, so use an empty --data-dir", List.of());
        }
        throw etcd.advice();
    }

    /// Returns null once the settings have the id from the directory, or from the cluster that the member joins.
    private @Nullable StartPlan findId(ClusterConfig cluster, ClusterConfig.NamedMember named) throws UsageException, UnavailableException {
        directory.requireSelfInList();
        ClusterConfig found = cluster.withStoredId(directory.owner());
        if (directory.owner() == null && cluster.repair() == null && !cluster.join().isEmpty()) {
            if (answers == null) {
                return MemberAnswers.askToJoin(cluster);
            }
            var _ = answers.first();
            if (answers.idsAtOwnUrl().size() != 1) {
                String url = named.initial().listedUrl(cluster.name()).url();
                throw new UnavailableException("not_a_member", "the cluster has no member with the peer URL " + url
                        + "; add it first: etcdctl member add " + cluster.name() + " --peer-urls=" + url);
            }
            found = cluster.withMember(answers.idsAtOwnUrl().getFirst(), cluster.peers(), cluster.join());
        }
        return found.id() == cluster.id() ? null : new StartPlan.TakeId(found);
    }

    private void requireOwnData() throws UsageException {
        Identity owner = directory.owner();
        if (owner != null && owner.memberId() != settings.id()
                && !RepairPlan.isRepairedId(owner.memberId(), settings.cluster(), directory.lastRun().address())) {
            throw new UsageException("--force-new-cluster: " + settings.dir() + " belongs to member " + owner.memberId() + ", not "
                    + settings.id() + "; correct --id or --data-dir");
        }
    }
}
