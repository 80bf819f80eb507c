package dev.raftd.server.startup;

import dev.raftd.api.MembersResponse;
import dev.raftd.server.process.LostDataException;
import dev.raftd.server.process.RemovedException;
import dev.raftd.server.process.UnavailableException;
import dev.raftd.server.process.UsageException;
import dev.raftd.server.settings.Address;
import dev.raftd.server.settings.ClusterConfig;
import dev.raftd.server.settings.DerivedIds;
import dev.raftd.server.startup.DirectoryFacts.Mark;
import dev.raftd.server.startup.StartFacts.Progress;
import dev.raftd.server.storage.Identity;
import org.jspecify.annotations.Nullable;

/// The stage of [StartPlan#of] that decides to which cluster the member belongs. A missing directory is created only afterwards.
record EntryRules(StartSettings settings, DirectoryFacts directory, @Nullable MemberAnswers answers) {
    StartPlan enter(Progress progress) throws UsageException, UnavailableException, RemovedException, LostDataException {
        ClusterConfig cluster = settings.cluster();
        if (cluster.repair() != null && progress == Progress.CHECKED) {
            return new StartPlan.Survey();
        }
        requireUsable();
        if (directory.owner() != null) {
            return new StartPlan.Continue(new Identity(cluster.id(), directory.owner().clusterId()));
        }
        if (!cluster.join().isEmpty()) {
            return answers == null ? MemberAnswers.askToJoin(cluster) : join(answers.toJoin(settings));
        }
        Address listed = cluster.peers().get(cluster.id());
        if (imports()) {
            return new StartPlan.Import(cluster.id(), listed == null ? settings.listenUrl() : listed.url());
        }
        if (listed == null) {
            throw new UsageException("--peers: the data directory " + settings.dir()
                    + " is empty; specify the members of a new cluster with --peers, or members of an existing cluster with --join");
        }
        return answers == null
                ? new StartPlan.AskMembers(cluster.otherPeerUrls(), false)
                : found(answers.comparedWith(DerivedIds.cluster(cluster.peers(), cluster.token())), listed.url());
    }

    void requireUsable() throws UsageException, RemovedException {
        if (directory.fault() != null) {
            throw directory.fault();
        }
        if (directory.owner() == null) {
            directory.requireSelfInList();
        } else if (directory.owner().memberId() == settings.id() && directory.has(Mark.REMOVED)) {
            throw new RemovedException(settings.id());
        }
        if (imports()) {
            settings.cluster().requireSoleImporter();
        }
    }

    private boolean imports() {
        return settings.foundsCopy() && settings.cluster().repair() == null && !directory.has(Mark.DATA);
    }

    private StartPlan join(MembersResponse cluster) throws LostDataException {
        LostDataException.throwIfStartedBefore(settings.id(), cluster, settings.dir());
        return new StartPlan.Join(new Identity(settings.id(), Long.parseUnsignedLong(cluster.clusterId(), 16)));
    }

    private StartPlan found(ListRules list, String ownUrl) throws UnavailableException, LostDataException {
        for (MembersResponse answer : list.answers().values()) {
            // in a new cluster, the others are not running yet or have no record of this member
            if (answer.clusterId().equals(Identity.hex(list.clusterId()))) {
                LostDataException.throwIfStartedBefore(settings.id(), answer, settings.dir());
            }
        }
        String objection = list.objectionToFounding(ownUrl);
        if (objection != null) {
            throw new UnavailableException("wrong_cluster", objection + ", so this member does not found a second one; to keep that "
                    + "cluster, add this member with 'raftctl members add', and start it with --initial-cluster-state existing; "
                    + "otherwise stop that member, and run 'raftd recover set-aside' on its data directory");
        }
        return new StartPlan.Found(new Identity(settings.id(), list.clusterId()));
    }
}
