package dev.raftd.server.start.startup;

import dev.raftd.server.base.exit.LostDataException;
import dev.raftd.server.base.exit.UnavailableException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.settings.DerivedIds;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.Identity;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The stages of [StartPlan#of] that need the log, the loaded store, and the store after the replay.
record OpenDataRules(StartSettings settings, @Nullable MemberAnswers answers) {
    StartPlan load(StartFacts.OpenLog log) throws LostDataException, UnavailableException, UsageException, RecoveryException {
        ClusterConfig cluster = settings.cluster();
        LostDataException.throwIfRolledBack(cluster.id(), log.rollback());
        // a copy of a running member's directory has the current incarnation, so only this reveals it
        if (log.lastIndex() < log.acknowledgedIndex()) {
            throw LostDataException.entriesMissing(log.acknowledgedIndex(), log.lastIndex());
        }
        SortedMap<Long, String> urls = new TreeMap<>();
        // a log without committed entries does not contain the members yet
        if (log.state().commit() == 0 && !cluster.join().isEmpty()) {
            if (answers == null) {
                return MemberAnswers.askToJoin(cluster);
            }
            answers.toJoin(settings).members().forEach(member -> urls.put(member.id(), member.peerUrl()));
            return new StartPlan.LoadStore(Bootstrap.joining(urls));
        }
        if (log.state().term() <= 1 && !log.isRestored() && !cluster.join().isEmpty() && cluster.repair() == null) {
            if (answers == null) {
                return new StartPlan.AskMembers(cluster.otherPeerUrls(), false);
            }
            String objection = answers.comparedWith(log.clusterId()).objectionToContinuing();
            if (objection != null) {
                throw RecoveryException
                        .otherMembers(settings.dir() + " holds a cluster that this member has founded, and that has never had a "
                                + "leader, but " + objection + "; to join that cluster, start the member again after: "
                                + settings.setAsideCommand());
            }
        }
        if (log.lastIndex() > 0 || !log.state().isEmpty()) {
            return new StartPlan.LoadStore(Bootstrap.joining(Map.of()));
        }
        if (DerivedIds.cluster(cluster.peers(), cluster.token()) != log.clusterId()) {
            throw new UsageException("--peers: " + settings.dir() + " belongs to cluster " + Identity.hex(log.clusterId())
                    + ", which does not match these members and this --cluster-token; use the same options as for the first start, or --join");
        }
        cluster.peers().forEach((id, address) -> urls.put(id, address.url()));
        return new StartPlan.LoadStore(Bootstrap.founding(urls));
    }

    StartPlan replay(StartFacts.LoadedStore store) throws RecoveryException {
        // a member of a copy starts from a snapshot that names the source, or has no entries yet
        if (!settings.sources().isEmpty() && !store.isCopy() && store.lastIndex() > 0) {
            throw notACopy(settings);
        }
        if (store.wasAlwaysAlone()) {
            if (answers == null) {
                return new StartPlan.AskMembers(settings.cluster().otherListedUrls(), false);
            }
            refuseAlone("has only ever had this member",
                    answers.comparedWith(store.clusterId()).objectionToRunningAlone(settings.cluster().expectsOthersToJoin()));
        }
        return new StartPlan.Replay();
    }

    StartPlan serve(StartFacts.ReplayedStore replayed) throws RecoveryException {
        StoreState store = replayed.store();
        MemberInfo self = store.members().get(settings.id());
        List<String> others = settings.cluster().otherListedUrls();
        // it is alone after a restore, a recovery or a removal
        if (self != null && store.members().size() == 1 && !others.isEmpty()) {
            if (answers == null) {
                return new StartPlan.AskMembers(others, false);
            }
            String ownUrl = settings.cluster().launch().listed().keySet().stream().filter(url -> !others.contains(url)).findFirst()
                    .orElse(self.peerUrl());
            refuseAlone("has only this member", answers.comparedWith(replayed.clusterId()).objectionToServingAlone(ownUrl));
        }
        return new StartPlan.Serve(Stream.concat(promotionWarning(store.follow()), listWarning(store, others)).toList());
    }

    private void refuseAlone(String finding, @Nullable String objection) throws RecoveryException {
        if (objection != null) {
            throw RecoveryException.otherMembers(settings.dir() + " holds a cluster that " + finding + ", but " + objection
                    + "; to keep the data, list only this member, and add the others with 'raftctl members add'; "
                    + "to start in the listed cluster without this data, run: "
                    + settings.setAsideCommand());
        }
    }

    static RecoveryException notACopy(StartSettings settings) {
        return RecoveryException.otherMembers("--follow: " + settings.dir() + " holds the data of a cluster that is not "
                + "a copy; use an empty --data-dir for a new copy; without --follow, this data accepts writes, so run it "
                + "only if it is unrelated to the source, or the source is stopped for good");
    }

    /// A promoted member must be able to restart with its old settings, but must not pass for a copy of another source.
    private Stream<String> promotionWarning(@Nullable FollowState follow) throws RecoveryException {
        if (settings.sources().isEmpty() || follow == null || follow.phase() != FollowState.Phase.PROMOTED) {
            return Stream.of();
        }
        String next = "remove --follow from the settings of all members; a new copy needs empty data directories";
        if (Collections.disjoint(settings.sources(), follow.contact().urls())) {
            throw RecoveryException.otherMembers("--follow: " + settings.dir() + " holds a promoted cluster; " + next);
        }
        return Stream.of("--follow has no effect, because this cluster was promoted and accepts writes; " + next);
    }

    /// Warns if this member is alone although the settings list others, or if they list more members than the cluster has ever had.
    private Stream<String> listWarning(StoreState store, List<String> others) {
        List<String> actual = store.members().values().stream().map(MemberInfo::peerUrl).toList();
        List<String> absent = others.stream().filter(url -> !actual.contains(url)).toList();
        boolean isLonger = others.size() >= actual.size() + store.membership().removed().size();
        if (!store.members().containsKey(settings.id()) || absent.isEmpty() || (actual.size() > 1 && !isLonger)) {
            return Stream.of();
        }
        String next = settings.cluster().repair() != null
                ? "the others join when they start empty with --self-repair, and can reach these members"
                : "add the others with 'raftctl members add' before they start, or remove them from the list";
        return Stream.of("the settings list " + String.join(", ", absent) + ", but the cluster in " + settings.dir() + " consists only of "
                + String.join(", ", actual) + "; " + next);
    }
}
