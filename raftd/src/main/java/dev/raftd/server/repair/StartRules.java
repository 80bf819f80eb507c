package dev.raftd.server.repair;

import dev.raftd.api.Member;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.server.archive.ArchiveFinding;
import dev.raftd.server.incarnation.Incarnation;
import dev.raftd.server.incarnation.IncarnationHistory;
import dev.raftd.server.repair.PeerState.Phase;
import dev.raftd.server.repair.RepairNote.NoteStage;
import dev.raftd.server.repair.StartStep.AskLeader;
import dev.raftd.server.repair.StartStep.KeepWaiting;
import dev.raftd.server.repair.StartStep.RunMember;
import dev.raftd.server.repair.StartStep.StartKind;
import dev.raftd.server.repair.StartStep.StayRemoved;
import dev.raftd.server.storage.Identity;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The starting member's decision, from its volume and the answers of the other listed members.
///
/// @param peers the answers by peer URL; a member that did not answer is missing
/// @param isOverridden whether an operator has asked for an empty cluster, whatever the archive holds
record StartRules(RepairPlan plan, Map<String, PeerState> peers, ArchiveFinding archive, boolean isOverridden) {
    /// @param note what the member must store before it takes the step, null for nothing
    record StartDecision(@Nullable RepairNote note, StartStep step) {}

    /// @param objection why a cluster may exist although all listed members are empty, null if nothing suggests that
    StartDecision decide(Volume volume, @Nullable String objection) {
        return switch (volume) {
            case Volume.Intact intact -> intact(intact);
            case Volume.Noted(RepairNote note) when note.stage() == NoteStage.EMPTIED && isOverridden -> blank(objection);
            case Volume.Noted(RepairNote note) when note.stage() != NoteStage.FOUNDING -> new StartDecision(null, repair(note));
            case Volume.Noted(RepairNote note) when note.clusterId() == plan.clusterId() -> founder(objection);
            case Volume.Noted _,Volume.Blank _ -> blank(objection);
        };
    }

    /// Whether the archive permits a new cluster. A target that fails or hangs does not.
    boolean mayFound() {
        return isOverridden || archive instanceof ArchiveFinding.Absent;
    }

    /// A member that has seen files of an archive stores that, because the target may look empty later, or to the other members.
    private StartDecision stoppedByArchive() {
        return archive.showsCluster()
                ? lost(new RepairNote(NoteStage.EMPTIED, 0, 0))
                : new StartDecision(null, new KeepWaiting("a cluster may have existed" + archiveDetail()));
    }

    private String archiveDetail() {
        return switch (archive) {
            case ArchiveFinding.Absent _ -> "";
            case ArchiveFinding.Present present -> "; the archive " + present.location() + " shows that a cluster existed";
            case ArchiveFinding.Unknown unknown -> "; the archive cannot be read: " + unknown.reason();
        };
    }

    private StartDecision intact(Volume.Intact volume) {
        long id = volume.identity().memberId();
        long clusterId = volume.identity().clusterId();
        if (running(clusterId).anyMatch(peer -> knowsOtherDirectory(peer, volume.next()))) {
            return new StartDecision(null, new KeepWaiting("the others know this member with another directory, so the cluster was "
                    + "created twice; if this directory has the data that you want, restart the others on their original volumes, "
                    + "and otherwise empty it"));
        }
        boolean isRolledBack = running(clusterId).anyMatch(peer -> hasSuccessor(peer, id) || hasSeenLater(peer, volume.next()));
        if (isRolledBack) {
            return lost(new RepairNote(NoteStage.ROLLED_BACK, clusterId, id));
        }
        if (plan.rejoins() && (volume.isRemoved() || running(clusterId).anyMatch(PeerState::isRemoved))) {
            return lost(new RepairNote(NoteStage.REMOVED, clusterId, id));
        }
        return new StartDecision(null, volume.isRemoved() ? new StayRemoved(id) : new RunMember(id, clusterId, StartKind.CONTINUE));
    }

    /// A repair gives a new id, so two directories with one id stem from two foundings. Only an operator knows which of them counts.
    private static boolean knowsOtherDirectory(PeerState peer, @Nullable IncarnationHistory next) {
        Incarnation known = peer.known();
        return known != null && next != null && known.directoryId() != next.current().directoryId();
    }

    /// Whether the volume is a copy from before a completed repair.
    private boolean hasSuccessor(PeerState peer, long id) {
        return peer.members().stream().noneMatch(m -> m.id() == id)
                && peer.members().stream().anyMatch(m -> RepairIds.succeeds(plan.peerUrl(), m.id(), id));
    }

    private static boolean hasSeenLater(PeerState peer, @Nullable IncarnationHistory next) {
        Incarnation known = peer.known();
        return known != null && (next == null || next.hasLostDataSince(known));
    }

    private StartDecision blank(@Nullable String objection) {
        PeerState witness = answers().filter(peer -> peer.phase() == Phase.RUNNING).findFirst().orElse(null);
        if (witness != null) {
            return lost(new RepairNote(NoteStage.EMPTIED, witness.clusterId(), 0));
        }
        if (!mayFound()) {
            return stoppedByArchive();
        }
        if (plan.clusterId() == 0 || answers().anyMatch(peer -> peer.phase() == Phase.LOST)) {
            return new StartDecision(null, withoutLeader());
        }
        List<String> missing = othersExcept(peer -> peer.clusterId() == plan.clusterId());
        if (!missing.isEmpty()) {
            return new StartDecision(null, notAllEmpty(missing));
        }
        if (objection != null) {
            return new StartDecision(null, new KeepWaiting(objection));
        }
        return new StartDecision(new RepairNote(NoteStage.FOUNDING, plan.clusterId(), 0), new KeepWaiting("all listed members are empty"));
    }

    private KeepWaiting notAllEmpty(List<String> missing) {
        List<String> silent = othersExcept(_ -> true);
        return new KeepWaiting(silent.isEmpty()
                ? "the members at " + String.join(", ", missing)
                        + " have another list of members or another token, or differ in --follow; use the same on all"
                : "there is no answer from " + String.join(", ", silent)
                        + "; start all listed members, because a new cluster is created only if all of them are empty");
    }

    private StartDecision founder(@Nullable String objection) {
        PeerState witness = answers().filter(peer -> peer.phase() == Phase.RUNNING)
                .filter(peer -> peer.clusterId() != plan.clusterId() || hasSeenFounder(peer)).findFirst().orElse(null);
        if (witness != null) {
            return lost(new RepairNote(NoteStage.EMPTIED, witness.clusterId(), 0));
        }
        StartStep found = found();
        if (running(plan.clusterId()).findAny().isPresent()) {
            return new StartDecision(null, found);
        }
        // the note proves nothing about the archive, because the volume may be a copy from the cluster's first start
        if (!mayFound()) {
            return stoppedByArchive();
        }
        List<String> missing = othersExcept(peer -> peer.phase() == Phase.FOUNDING && peer.clusterId() == plan.clusterId());
        if (missing.isEmpty()) {
            return new StartDecision(null, objection == null ? found : new KeepWaiting(objection));
        }
        return new StartDecision(null, answers().anyMatch(peer -> peer.phase() == Phase.LOST)
                ? withoutLeader()
                : new KeepWaiting("the members at " + String.join(", ", missing) + " are not ready to create the cluster yet"));
    }

    private StartStep found() {
        if (!plan.follows()) {
            return new RunMember(plan.founderId(), plan.clusterId(), StartKind.FOUND);
        }
        return plan.importer().equals(plan.peerUrl())
                ? new StartStep.ImportSource(plan.founderId())
                : new KeepWaiting("the member at " + plan.importer() + " imports the source; this one joins it afterwards");
    }

    /// Whether this member has run before, so that its note is an old copy.
    private boolean hasSeenFounder(PeerState peer) {
        return peer.known() != null || peer.members().stream()
                .anyMatch(m -> m.peerUrl().equals(plan.peerUrl()) && (m.id() != plan.founderId() || m.clientUrl() != null));
    }

    private StartDecision lost(RepairNote note) {
        return new StartDecision(note, repair(note));
    }

    private StartStep repair(RepairNote note) {
        List<PeerState> led = answers().filter(peer -> peer.leaderUrl() != null).toList();
        if (led.isEmpty()) {
            return withoutLeader();
        }
        long clusterId = led.getFirst().clusterId();
        if (led.stream().anyMatch(peer -> peer.clusterId() != clusterId)) {
            return new KeepWaiting("the listed members belong to different clusters; stop those of the wrong one");
        }
        boolean isSameCluster = note.clusterId() == clusterId;
        if (note.hasData() && note.clusterId() != 0 && !isSameCluster) {
            return new KeepWaiting(
                    "the data directory belongs to cluster " + Identity.hex(note.clusterId()) + ", but the others run cluster "
                            + Identity.hex(clusterId) + "; correct --data-dir, or empty the directory to join them");
        }
        // a member that calls itself the leader is more likely to be right than one that lags
        String leaderUrl = plan.others().stream().filter(url -> peers.containsKey(url) && url.equals(peers.get(url).leaderUrl()))
                .findFirst()
                .orElse(Objects.requireNonNull(led.getFirst().leaderUrl()));
        if (leaderUrl.equals(plan.peerUrl())) {
            return withoutLeader();
        }
        return new AskLeader(leaderUrl, clusterId, new RepairRequest(plan.name(), plan.peerUrl(), plan.token(),
                isSameCluster ? note.formerId() : 0, isSameCluster ? note.offeredId() : 0, note.hasData()));
    }

    private KeepWaiting withoutLeader() {
        List<String> voters = answers().map(PeerState::members).filter(members -> !members.isEmpty())
                .max(Comparator.comparingInt(List::size))
                .map(members -> members.stream().filter(m -> !m.learner()).map(Member::peerUrl).distinct().toList())
                .orElse(Stream.concat(Stream.of(plan.peerUrl()), plan.others().stream()).toList());
        List<String> lost = voters.stream().filter(this::hasNoData).sorted().toList();
        if (voters.isEmpty() || voters.size() - lost.size() >= MajorityConfig.quorum(voters.size())) {
            return new KeepWaiting("the other members have no leader; start those that are down");
        }
        List<String> survivors = voters.stream().filter(url -> !lost.contains(url)).toList();
        return new KeepWaiting(lost.size() + " of " + voters.size() + " voters have lost their data (" + String.join(", ", lost)
                + "), so no quorum can form; "
                + (survivors.isEmpty()
                        ? "no member has intact data" + archiveDetail()
                        : "data may remain at " + String.join(", ", survivors)),
                true);
    }

    private boolean hasNoData(String url) {
        PeerState peer = peers.get(url);
        return url.equals(plan.peerUrl()) || (peer != null && (peer.phase() == Phase.LOST || peer.phase() == Phase.EMPTY));
    }

    private Stream<PeerState> answers() {
        return plan.others().stream().map(peers::get).filter(Objects::nonNull);
    }

    private Stream<PeerState> running(long clusterId) {
        return answers().filter(peer -> peer.phase() == Phase.RUNNING && peer.clusterId() == clusterId);
    }

    /// The URLs of the other members, except those whose answer meets the condition.
    private List<String> othersExcept(Predicate<PeerState> condition) {
        return plan.others().stream().filter(url -> !peers.containsKey(url) || !condition.test(peers.get(url))).toList();
    }
}
