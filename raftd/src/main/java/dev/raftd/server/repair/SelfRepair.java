package dev.raftd.server.repair;

import dev.raftd.server.archive.ArchiveFinding;
import dev.raftd.server.repair.PeerState.Phase;
import dev.raftd.server.repair.RepairNote.NoteStage;
import dev.raftd.server.repair.StartStep.AskLeader;
import dev.raftd.server.repair.StartStep.KeepWaiting;
import dev.raftd.server.repair.StartStep.RunMember;
import dev.raftd.server.repair.StartStep.StartKind;
import dev.raftd.server.storage.DataDir;
import dev.raftd.server.storage.Disk;
import dev.raftd.server.storage.Identity;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The start of one process. The caller repeats this round until the step is to run or to exit:
///
///     long id = repair.inspect();                        // then publish repair.state(), and ask the others about the id
///     StartStep step = repair.decide(answers, archive, null);
///     if (step instanceof AskLeader ask) {
///         step = repair.answered(ask, send(ask));
///     }
///
/// The directory is not locked between the steps, so an operator can restore into it while the member waits. All methods may throw
/// [dev.raftd.server.storage.StorageException].
public final class SelfRepair {
    /// Why a member that may rejoin waits after its removal.
    public static final String REMOVED_UNTIL_RESTART = "the member was removed from its cluster; stop it, or restart it to join as a new member";
    /// An operator creates this file in the data directory of a waiting member to permit an empty cluster.
    public static final String OVERRIDE_FILE = "self-repair-start-empty";

    private final RepairPlan plan;
    private final Disk root;
    private final RepairVolume files;
    private Volume volume = new Volume.Blank();
    private boolean hasFailedToOpen;
    /// Whether the leader has known this process as a member. A removal is then newer than the start, so the process must not undo it.
    private boolean wasMember;
    private long acknowledgedIndex;
    private boolean hasInspected;
    /// Never stored, so that it cannot apply to a later loss.
    private boolean isOverridden;
    /// Whether the archive permitted a new cluster at the latest decision. Only then may the others count on this founder.
    private boolean mayFound;

    public SelfRepair(RepairPlan plan, Disk root) {
        this.plan = plan;
        this.root = root;
        files = new RepairVolume(root);
    }

    /// Reads the directory, and returns the id that the others should look up.
    public long inspect() {
        volume = files.inspect();
        // a file that is older than this process may stem from a copy of the volume
        isOverridden |= files.takeOverride() && hasInspected;
        hasInspected = true;
        return volume instanceof Volume.Intact intact ? intact.identity().memberId() : plan.founderId();
    }

    /// What this member tells other starting members.
    public PeerState state() {
        Phase phase = switch (volume) {
            case Volume.Blank _ -> Phase.EMPTY;
            case Volume.Noted(RepairNote note) when note.stage() == NoteStage.FOUNDING ->
                note.clusterId() == plan.clusterId() && mayFound ? Phase.FOUNDING : Phase.EMPTY;
            case Volume.Noted(RepairNote note) when note.stage() == NoteStage.EMPTIED && isOverridden -> Phase.EMPTY;
            case Volume.Noted _,Volume.Intact _ -> Phase.LOST;
        };
        return new PeerState(phase, phase == Phase.LOST ? 0 : plan.clusterId(), List.of(), null, 0);
    }

    /// Whether the archive or an operator permitted a new cluster at the latest decision.
    public boolean mayFound() {
        return mayFound;
    }

    public boolean isIntact() {
        return volume instanceof Volume.Intact;
    }

    /// The state of the data directory in a word, such as `damaged`.
    public String condition() {
        return switch (volume) {
            case Volume.Noted(RepairNote note) when note.stage() == NoteStage.REMOVED -> "that of a removed member";
            case Volume.Noted(RepairNote note) when note.hasData() -> note.stage() == NoteStage.DAMAGED ? "damaged" : "rolled back";
            case Volume.Noted _,Volume.Blank _ -> MemberSite.EMPTY;
            case Volume.Intact _ -> "intact";
        };
    }

    /// @param peers     the answers by peer URL, requested after [#inspect]
    /// @param archive   a recent finding; absent if the member has no `--backup-to`
    /// @param objection why a cluster may exist although all listed members are empty, null if nothing suggests that
    public StartStep decide(Map<String, PeerState> peers, ArchiveFinding archive, @Nullable String objection) {
        acknowledgedIndex = volume instanceof Volume.Intact intact ? acknowledgedIndex(peers, intact.identity().clusterId()) : 0;
        isOverridden &= peers.values().stream().noneMatch(peer -> peer.phase() == Phase.RUNNING);
        StartRules rules = new StartRules(plan, peers, archive, isOverridden);
        mayFound = rules.mayFound();
        StartRules.StartDecision decision = rules.decide(volume, objection);
        if (decision.note() != null) {
            store(decision.note());
        }
        // Without a leader, the others may need this member. It can often start again, for example from its older snapshot.
        if (decision.step() instanceof KeepWaiting && !hasFailedToOpen && volume instanceof Volume.Noted(RepairNote note)
                && note.stage() == NoteStage.DAMAGED && note.formerId() != 0) {
            return new RunMember(note.formerId(), note.clusterId(), StartKind.CONTINUE);
        }
        return decision.step();
    }

    /// Handles the leader's answer.
    public StartStep answered(AskLeader asked, RepairAnswer answer) {
        if (!(volume instanceof Volume.Noted(RepairNote note))) {
            throw new IllegalStateException("no request was due");
        }
        RepairRequest request = asked.request();
        wasMember |= answer.verdict() != RepairAnswer.Verdict.REMOVED && answer.id() != 0;
        return switch (answer.verdict()) {
            case WAIT -> {
                // with this id, the member notices if an operator removes it while it waits
                if (!note.hasData() && answer.id() != 0) {
                    store(new RepairNote(note.stage(), asked.clusterId(), answer.id(), request.offeredId(), 0));
                }
                yield new KeepWaiting(answer.detail());
            }
            case OFFERED -> {
                store(new RepairNote(note.stage(), asked.clusterId(), request.formerId(), answer.id(), 0));
                yield new KeepWaiting(answer.detail());
            }
            case GRANTED -> {
                if (note.hasData()) {
                    files.setAside(new RepairNote(note.stage(), asked.clusterId(), request.formerId(), answer.id(), 0));
                }
                yield new RunMember(answer.id(), asked.clusterId(), StartKind.JOIN);
            }
            case REMOVED -> plan.rejoins() ? rejoin(note, asked.clusterId()) : new StartStep.StayRemoved(answer.id());
        };
    }

    /// Forgets the removed id, so that the next request is that of a new member.
    private StartStep rejoin(RepairNote note, long clusterId) {
        if (wasMember) {
            return new KeepWaiting(REMOVED_UNTIL_RESTART);
        }
        RepairNote emptied = new RepairNote(NoteStage.EMPTIED, clusterId, 0);
        if (note.hasData()) {
            files.setAside(emptied);
        }
        store(emptied);
        return new KeepWaiting("it was removed before this start, so it joins as a new member");
    }

    private void store(RepairNote note) {
        if (!volume.equals(new Volume.Noted(note))) {
            files.write(note);
            volume = new Volume.Noted(note);
        }
    }

    /// The last entry that the member's log must contain, according to the answers. Committed entries are never truncated.
    public static long acknowledgedIndex(Map<String, PeerState> peers, long clusterId) {
        return peers.values().stream().filter(peer -> peer.clusterId() == clusterId).mapToLong(PeerState::acknowledgedIndex).max()
                .orElse(0);
    }

    /// The last entry that the log must contain after the latest decision. A copy of a running member's directory has the current
    /// incarnation, so only this reveals it. The caller compares it with the opened log, and calls [#rolledBack] or [#opened].
    public long acknowledgedIndex() {
        return acknowledgedIndex;
    }

    /// Call it when the member has opened its data, and before it contacts the others.
    public void opened() {
        isOverridden = false;
        files.deleteNote();
    }

    /// Records that the member found damage, at its start or later.
    public void damaged() {
        hasFailedToOpen = true;
        noteLoss(NoteStage.DAMAGED);
    }

    /// Records that the member has lost data that the others know of.
    public void rolledBack() {
        noteLoss(NoteStage.ROLLED_BACK);
    }

    /// A peer knows this member with another directory. Data that existed before this start may be the only good copy, so it stays.
    public void otherDirectory() {
        if (!(volume instanceof Volume.Intact)) {
            rolledBack();
        }
    }

    private void noteLoss(NoteStage stage) {
        Identity identity = DataDir.identityUnlessDamaged(root);
        if (identity != null) {
            long offeredId = volume instanceof Volume.Noted(RepairNote note) && note.formerId() == identity.memberId()
                    ? note.offeredId()
                    : 0;
            files.write(new RepairNote(stage, identity.clusterId(), identity.memberId(), offeredId, 0));
        }
    }
}
