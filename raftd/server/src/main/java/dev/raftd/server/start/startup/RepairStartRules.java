package dev.raftd.server.start.startup;

import dev.raftd.api.Member;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.LostDataException;
import dev.raftd.server.base.exit.RemovedException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.incarnation.Incarnation;
import dev.raftd.server.lifecycle.incarnation.IncarnationHistory;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.PeerState.Phase;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.lifecycle.repair.RepairIds;
import dev.raftd.server.lifecycle.repair.RepairNote;
import dev.raftd.server.lifecycle.repair.RepairNote.NoteStage;
import dev.raftd.server.lifecycle.repair.RepairRequest;
import dev.raftd.server.lifecycle.repair.Volume;
import dev.raftd.server.start.process.ExitReason;
import dev.raftd.server.start.startup.StartPlan.Admit;
import dev.raftd.server.start.startup.StartPlan.StoreNote;
import dev.raftd.server.start.startup.StartPlan.Wait;
import dev.raftd.server.store.log.Identity;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The stages of [StartPlan#of] with `--self-repair`, in which a member founds, replaces itself or joins without an operator.
final class RepairStartRules {
    /// Why a member that may rejoin waits after its removal.
    static final String REMOVED_UNTIL_RESTART = "the member was removed from its cluster; stop it, or restart it to join as a new member";
    /// Running members reconnect every second, so by then one that is missing from the list has shown itself.
    private static final long QUIET_MILLIS = 2_000;
    private static final long QUIET_MILLIS_AFTER_STREAM = 10_000;
    /// The leader has just failed, and the others do not know the new member yet.
    private static final List<String> RETRIED_CODES = List.of("not_a_member", "no_member_answers");

    private final StartFacts.Round round;
    private final RepairPlan plan;
    private final Map<String, PeerState> peers;
    private final ArchiveFinding archive;

    RepairStartRules(StartFacts.Round round) {
        this.round = round;
        plan = round.plan();
        peers = round.peers();
        archive = round.archive();
    }

    StartPlan decide(StartSettings settings) throws UsageException {
        if (plan.clusterId() == 0 && plan.others().isEmpty() && phase(round.volume()) == Phase.EMPTY) {
            throw new UsageException("--self-repair: the data directory " + settings.dir()
                    + " is empty, and no other member is listed; list all members of the cluster");
        }
        return switch (round.volume()) {
            case Volume.Intact intact -> intact(intact);
            case Volume.Noted(RepairNote note) when note.stage() == NoteStage.EMPTIED && round.isOverridden() -> blank(objection());
            case Volume.Noted(RepairNote note) when note.stage() == NoteStage.DAMAGED -> damaged(note);
            case Volume.Noted(RepairNote note) when note.stage() != NoteStage.FOUNDING -> repair(note);
            case Volume.Noted(RepairNote note) when note.clusterId() == plan.clusterId() -> founder(objection());
            case Volume.Noted _,Volume.Blank _ -> blank(objection());
        };
    }

    /// What a member with this volume tells other starting members. They may count on a founder only while the archive permits it.
    Phase phase(Volume volume) {
        return switch (volume) {
            case Volume.Blank _ -> Phase.EMPTY;
            case Volume.Noted(RepairNote note) when note.stage() == NoteStage.FOUNDING ->
                note.clusterId() == plan.clusterId() && round.mayFound() ? Phase.FOUNDING : Phase.EMPTY;
            case Volume.Noted(RepairNote note) when note.stage() == NoteStage.EMPTIED && round.isOverridden() -> Phase.EMPTY;
            case Volume.Noted _,Volume.Intact _ -> Phase.LOST;
        };
    }

    /// Why a cluster may exist although all listed members are empty; null if nothing suggests that.
    private @Nullable String objection() {
        if (round.quiet().hasSeenStream() && round.quiet().millis() < QUIET_MILLIS_AFTER_STREAM) {
            return "a running member that is not listed connects to this one, so a cluster exists; list all its members, or stop it";
        }
        return round.quiet().millis() < QUIET_MILLIS ? "it first listens for members of an existing cluster" : null;
    }

    /// Without a leader, the others may need this member. It can often start again, for example from its older snapshot.
    private StartPlan damaged(RepairNote note) {
        StartPlan repair = repair(note);
        boolean triesAgain = repair instanceof Wait && !round.hasFailedToOpen() && note.formerId() != 0;
        return triesAgain ? new Admit(note.formerId(), note.clusterId(), Admit.Kind.CONTINUE) : repair;
    }

    /// A member that has seen files of an archive stores that, because the target may look empty later, or to the other members.
    private StartPlan stoppedByArchive() {
        return archive.showsCluster()
                ? lost(new RepairNote(NoteStage.EMPTIED, 0, 0))
                : waitForArchive("a cluster may have existed", false);
    }

    private Wait waitForArchive(String reason, boolean isMajorityLost) {
        return switch (archive) {
            case ArchiveFinding.Absent _ -> new Wait(reason, isMajorityLost);
            case ArchiveFinding.Present present ->
                new Wait(reason + "; the archive " + present.location() + " shows that a cluster existed",
                        isMajorityLost, reason + "; the archive shows that a cluster existed");
            case ArchiveFinding.Unknown unknown -> new Wait(reason + "; the archive cannot be read: " + unknown.reason(), isMajorityLost,
                    reason + "; the archive cannot be read");
        };
    }

    private StartPlan intact(Volume.Intact volume) {
        long id = volume.identity().memberId();
        long clusterId = volume.identity().clusterId();
        List<PeerState> witnesses = running(clusterId).filter(peer -> knowsOtherDirectory(peer, volume.next())).toList();
        // a minority may be left over from an earlier cluster, and must not keep the majority from starting
        if (2 * witnesses.size() > plan.others().size() || witnesses.stream().anyMatch(peer -> peer.leaderUrl() != null)) {
            return new Wait("the others know this member with another directory, so the cluster was "
                    + "created twice; if this directory has the data that you want, restart the others on their original volumes, "
                    + "and otherwise empty it");
        }
        // only the log shows whether the member has served writes beside a leaderless witness, so the running member decides
        boolean isRolledBack = running(clusterId)
                .filter(peer -> !witnesses.contains(peer) && !(volume.hasRunApart() && peer.leaderUrl() == null))
                .anyMatch(peer -> hasSuccessor(peer, id) || hasSeenLater(peer, volume.next()));
        if (isRolledBack) {
            return lost(new RepairNote(NoteStage.ROLLED_BACK, clusterId, id));
        }
        if (plan.rejoins() && (volume.isRemoved() || running(clusterId).anyMatch(PeerState::isRemoved))) {
            return lost(new RepairNote(NoteStage.REMOVED, clusterId, id));
        }
        return volume.isRemoved() ? new StartPlan.Refuse(new RemovedException(id)) : new Admit(id, clusterId, Admit.Kind.CONTINUE);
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

    private StartPlan blank(@Nullable String objection) {
        PeerState witness = answers().filter(peer -> peer.phase() == Phase.RUNNING).findFirst().orElse(null);
        if (witness != null) {
            return lost(new RepairNote(NoteStage.EMPTIED, witness.clusterId(), 0));
        }
        if (!round.mayFound()) {
            return stoppedByArchive();
        }
        if (plan.clusterId() == 0 || answers().anyMatch(peer -> peer.phase() == Phase.LOST)) {
            return withoutLeader();
        }
        List<String> missing = othersExcept(peer -> peer.clusterId() == plan.clusterId());
        if (!missing.isEmpty()) {
            return notAllEmpty(missing);
        }
        if (objection != null) {
            return new Wait(objection);
        }
        return new StoreNote(new RepairNote(NoteStage.FOUNDING, plan.clusterId(), 0), new Wait("all listed members are empty"));
    }

    private Wait notAllEmpty(List<String> missing) {
        List<String> silent = othersExcept(_ -> true);
        return new Wait(silent.isEmpty()
                ? "the members at " + String.join(", ", missing)
                        + " have another list of members or another token, or differ in --follow; use the same on all"
                : "there is no answer from " + String.join(", ", silent)
                        + "; start all listed members, because a new cluster is created only if all of them are empty");
    }

    private StartPlan founder(@Nullable String objection) {
        PeerState witness = answers().filter(peer -> peer.phase() == Phase.RUNNING)
                .filter(peer -> peer.clusterId() != plan.clusterId() || hasSeenFounder(peer)).findFirst().orElse(null);
        if (witness != null) {
            return lost(new RepairNote(NoteStage.EMPTIED, witness.clusterId(), 0));
        }
        StartPlan found = found();
        if (running(plan.clusterId()).findAny().isPresent()) {
            return found;
        }
        // the note proves nothing about the archive, because the volume may be a copy from the cluster's first start
        if (!round.mayFound()) {
            return stoppedByArchive();
        }
        List<String> missing = othersExcept(peer -> peer.phase() == Phase.FOUNDING && peer.clusterId() == plan.clusterId());
        if (missing.isEmpty()) {
            return objection == null ? found : new Wait(objection);
        }
        return answers().anyMatch(peer -> peer.phase() == Phase.LOST)
                ? withoutLeader()
                : new Wait("the members at " + String.join(", ", missing) + " are not ready to create the cluster yet");
    }

    private StartPlan found() {
        if (!plan.follows()) {
            return new Admit(plan.founderId(), plan.clusterId(), Admit.Kind.FOUND);
        }
        return plan.importer().equals(plan.peerUrl())
                ? new StartPlan.Import(plan.founderId(), plan.peerUrl())
                : new Wait("the member at " + plan.importer() + " imports the source; this one joins it afterwards");
    }

    /// Whether this member has run before, so that its note is an old copy.
    private boolean hasSeenFounder(PeerState peer) {
        return peer.known() != null || peer.members().stream()
                .anyMatch(m -> m.peerUrl().equals(plan.peerUrl()) && (m.id() != plan.founderId() || m.clientUrl() != null));
    }

    private StartPlan lost(RepairNote note) {
        return new StoreNote(note, repair(note));
    }

    private StartPlan repair(RepairNote note) {
        List<PeerState> led = answers().filter(peer -> peer.leaderUrl() != null).toList();
        if (led.isEmpty()) {
            return withoutLeader();
        }
        long clusterId = led.getFirst().clusterId();
        if (led.stream().anyMatch(peer -> peer.clusterId() != clusterId)) {
            return new Wait("the listed members belong to different clusters; stop those of the wrong one");
        }
        boolean isSameCluster = note.clusterId() == clusterId;
        if (note.hasData() && note.clusterId() != 0 && !isSameCluster) {
            return new Wait(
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
        return new StartPlan.Replace(leaderUrl, clusterId, new RepairRequest(plan.name(), plan.peerUrl(), plan.token(),
                isSameCluster ? note.formerId() : 0, isSameCluster ? note.offeredId() : 0, note.hasData()));
    }

    private Wait withoutLeader() {
        List<String> voters = answers().map(PeerState::members).filter(members -> !members.isEmpty())
                .max(Comparator.comparingInt(List::size))
                .map(members -> members.stream().filter(m -> !m.learner()).map(Member::peerUrl).distinct().toList())
                .orElse(Stream.concat(Stream.of(plan.peerUrl()), plan.others().stream()).toList());
        List<String> lost = voters.stream().filter(this::hasNoData).sorted().toList();
        if (voters.isEmpty() || voters.size() - lost.size() >= MajorityConfig.quorum(voters.size())) {
            return new Wait("the other members have no leader; start those that are down");
        }
        List<String> survivors = voters.stream().filter(url -> !lost.contains(url)).toList();
        String loss = lost.size() + " of " + voters.size() + " voters have lost their data (" + String.join(", ", lost)
                + "), so no quorum can form; ";
        return survivors.isEmpty()
                ? waitForArchive(loss + "no member has intact data", true)
                : new Wait(loss + "data may remain at " + String.join(", ", survivors), true);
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

    static StartPlan answered(StartFacts.LeaderAnswer facts) {
        RepairNote note = facts.note();
        RepairAnswer answer = facts.answer();
        RepairRequest request = facts.asked().request();
        long clusterId = facts.asked().clusterId();
        RepairNote offered = new RepairNote(note.stage(), clusterId, request.formerId(), answer.id(), 0);
        Wait wait = new Wait(answer.detail());
        return switch (answer.verdict()) {
            // with this id, the member notices if an operator removes it while it waits
            case WAIT -> note.hasData() || answer.id() == 0
                    ? wait
                    : new StoreNote(new RepairNote(note.stage(), clusterId, answer.id(), request.offeredId(), 0), wait);
            case OFFERED -> new StoreNote(offered, wait);
            case GRANTED -> withoutData(note, offered, new Admit(answer.id(), clusterId, Admit.Kind.JOIN));
            case REMOVED -> facts.plan().rejoins() ? rejoin(facts) : new StartPlan.Refuse(new RemovedException(answer.id()));
        };
    }

    /// Forgets the removed id, so that the next request is that of a new member. A process never undoes its own removal.
    private static StartPlan rejoin(StartFacts.LeaderAnswer facts) {
        RepairNote emptied = new RepairNote(NoteStage.EMPTIED, facts.asked().clusterId(), 0);
        Wait wait = new Wait("it was removed before this start, so it joins as a new member");
        return facts.wasMember() ? new Wait(REMOVED_UNTIL_RESTART) : withoutData(facts.note(), emptied, new StoreNote(emptied, wait));
    }

    private static StartPlan withoutData(RepairNote stored, RepairNote next, StartPlan then) {
        return stored.hasData() ? new StartPlan.SetAside(next, then) : then;
    }

    /// Without self-repair, every failure ends the process.
    static StartPlan afterFailure(Exception cause, StartFacts.Progress progress) {
        String code = ExitReason.of(cause).code();
        StartPlan refusal = new StartPlan.Refuse(cause);
        return switch (progress) {
            case CHECKING, FORCED, CHECKED -> refusal;
            // an exit would end the container in which an operator runs the restore
            case WAITING -> List.of("unfinished", "locked").contains(code)
                    ? new Wait(String.valueOf(cause.getMessage()), false, "a restore or another command has not finished with it")
                    : refusal;
            case ADMITTED -> isLoss(cause) ? new StartPlan.Retry(cause) : refusal;
            case REPLACED -> isLoss(cause) || RETRIED_CODES.contains(code) ? new StartPlan.Retry(cause) : refusal;
        };
    }

    static boolean isLoss(Throwable cause) {
        return cause instanceof LostDataException || ExitReason.of(cause).exitStatus() == ExitStatus.CORRUPT;
    }
}
