package dev.raftd.server.start.startup;

import dev.raftd.MemberIds;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.base.exit.LostDataException;
import dev.raftd.server.base.exit.RemovedException;
import dev.raftd.server.base.exit.UnavailableException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.network.transport.CallingMember;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.settings.DerivedIds;
import dev.raftd.server.start.startup.DirectoryFacts.Mark;
import dev.raftd.server.start.startup.StartFacts.Progress;
import dev.raftd.server.store.log.AddressFiles;
import dev.raftd.server.store.log.Identity;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The stage of [StartPlan#of] that decides to which cluster the member belongs. A missing directory is created only afterwards.
record EntryRules(StartSettings settings, DirectoryFacts directory, @Nullable MemberAnswers answers, @Nullable ArchiveFinding archive) {
    /// Members retry a closed port every 100 ms. Each new local cluster of one member starts this much later.
    private static final long BRIEF_LISTENING_MILLIS = 250;
    /// Members retry a machine that was down, or a name that was unknown, every second.
    static final long LISTENING_MILLIS = 2_000;
    private static final Pattern LOCAL_URL = Pattern.compile("unixs?:.*|https?://(localhost|127[.\\d]+|\\[::1]):\\d+");

    StartPlan enter(Progress progress) throws UsageException, UnavailableException, RemovedException, LostDataException {
        StartPlan plan;
        try {
            plan = entry(progress);
        } catch (LostDataException e) {
            throw new FormerDataRules(settings, directory).withWayBack(e);
        }
        Identity owner = directory.owner();
        AddressFiles.Note address = directory.lastRun().address();
        // nobody else can be at a URL on which this process may listen
        return progress == Progress.CHECKED && owner != null && address != null && isClaimed(owner, address) && address.hasPeers()

                && !address.actualUrl().equals(settings.listenUrl()) ? new StartPlan.LookForTwin(owner, address.actualUrl(), plan) : plan;
    }

    /// Otherwise the start reports that the directory belongs to another member.
    private boolean isClaimed(Identity owner, AddressFiles.Note address) {
        return owner.memberId() == settings.id() || address.key().equals(settings.cluster().launch().key());
    }

    /// If the URL does not answer, the peers decide.
    static StartPlan unlessTwin(StartFacts.Twin facts) {
        StartPlan.LookForTwin asked = facts.asked();
        return facts.occupant().is(Identity.hex(asked.owner().clusterId()), asked.owner().memberId())
                ? new StartPlan.MarkDuplicate(MemberIds.member(asked.owner().memberId()) + " was found running at " + asked.url())
                : asked.then();
    }

    static StartPlan unlessCalled(StartSettings settings, StartFacts.Called facts) throws UnavailableException, LostDataException {
        CallingMember caller = facts.caller();
        if (caller == null) {
            return facts.asked().then();
        }
        String finding = MemberIds.member(caller.id()) + (caller.url().isEmpty() ? "" : " at " + caller.url()) + " expects "
                + MemberIds.member(caller.expectedId()) + " of cluster " + caller.clusterId() + " on this peer port";
        if (caller.hasMet()) {
            throw LostDataException.stillExpected(finding, caller.expectedId(), settings.dir());
        }
        throw new UnavailableException("wrong_cluster", finding + ", so this member does not found a second cluster; start it with --join, "
                + "or with all members and --initial-cluster-state existing; a separate cluster needs another peer URL");
    }

    private StartPlan entry(Progress progress) throws UsageException, UnavailableException, RemovedException, LostDataException {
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
            return new StartPlan.Listen(LISTENING_MILLIS,
                    new StartPlan.Import(cluster.id(), listed == null ? settings.listenUrl() : listed.url()));
        }
        if (settings.foundsCopy()) {
            throw new UsageException("--follow: an interrupted start has left files in " + settings.dir() + "; before the import, run: "
                    + settings.setAsideCommand());
        }
        if (listed == null) {
            throw new UsageException("--peers: the data directory " + settings.dir()
                    + " is empty; specify the members of a new cluster with --peers, or members of an existing cluster with --join");
        }
        if (archive == null && cluster.repair() == null) {
            return new StartPlan.AskArchive();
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
        Member expected = objection == null ? null : list.expectedAt(ownUrl);
        if (expected != null && expected.clientUrl() != null) {
            return succeed(list, expected, String.valueOf(objection));
        }
        if (expected != null) {
            throw new UnavailableException("wrong_cluster", objection + ", and has added this member, so it does not found a second one; "
                    + "start it with --initial-cluster-state existing");
        }
        if (objection != null) {
            throw new UnavailableException("wrong_cluster", objection + ", so this member does not found a second one; to keep that "
                    + "cluster, add this member with 'raftctl members add', and start it with --initial-cluster-state existing; "
                    + "otherwise stop that member, and run 'raftd recover set-aside' on its data directory");
        }
        StartPlan found = new StartPlan.Found(new Identity(settings.id(), list.clusterId()));
        // self-repair has looked for former data, and listened
        if (settings.cluster().repair() != null) {
            return found;
        }
        FormerDataRules former = new FormerDataRules(settings, directory);
        former.requireMayFound(list);
        former.requireNoOwnArchive(list, Objects.requireNonNull(archive), ownUrl);
        return list.others().isEmpty()
                ? new StartPlan.Listen(LOCAL_URL.matcher(ownUrl).matches() ? BRIEF_LISTENING_MILLIS : LISTENING_MILLIS, found)
                : found;
    }

    /// Another cluster has had a member at this one's URL.
    private StartPlan succeed(ListRules list, Member former, String objection) throws LostDataException {
        ClusterConfig cluster = settings.cluster();
        MembersResponse old = list.clusterOf(former);
        // the id of a named founder depends on the token
        boolean hasSameToken = cluster.named() != null
                && old.members().stream().map(Member::id).anyMatch(id -> cluster.peers().containsKey(id));
        if (hasSameToken || cluster.repair() != null) {
            throw LostDataException.stillExpected(objection, former.id(), settings.dir());
        }
        new FormerDataRules(settings, directory).requireMayFound(list);
        return new StartPlan.AskSuccessors(Long.parseUnsignedLong(old.clusterId(), 16), former.id(), false);
    }
}
