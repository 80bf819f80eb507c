package dev.raftd.server.start.startup;

import dev.raftd.Invariant;
import dev.raftd.MemberIds;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.LostDataException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.repair.MemberSite;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.lifecycle.repair.RepairNote;
import dev.raftd.server.lifecycle.repair.RepairNote.NoteStage;
import dev.raftd.server.lifecycle.repair.RepairVolume;
import dev.raftd.server.lifecycle.repair.Volume;
import dev.raftd.server.start.process.ExitReason;
import dev.raftd.server.store.log.AddressFiles;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects the facts for self-repair, and remembers them for the life of a process.
///
/// The directory is not locked between the rounds, so an operator can restore into it while the member waits. All methods may throw
/// [StorageException].
public final class RepairStart {
    private static final Logger LOG = LoggerFactory.getLogger(RepairStart.class);
    private static final ArchiveFinding NOT_PROBED = new ArchiveFinding.Unknown("this member has not looked at it yet", false);

    private final StartSettings settings;
    private final RepairPlan plan;
    private final Disk root;
    private final RepairVolume files;
    private Volume volume = new Volume.Blank();
    private StartFacts.@Nullable Round round;
    private boolean hasFailedToOpen;
    private boolean wasMember;
    /// Never stored, so that it cannot apply to a later loss.
    private boolean isOverridden;
    private @Nullable String leaderUrl;
    private @Nullable String summary;

    RepairStart(StartSettings settings, Disk root) {
        this.settings = settings;
        this.root = root;
        plan = RepairPlan.of(settings);
        files = new RepairVolume(root);
    }

    StartFacts.Round survey(StartHost host) throws InterruptedException {
        Map<String, PeerState> peers = host.states(plan.others(), inspect());
        // the data shows that a cluster existed, even if its note is gone
        if (volume instanceof Volume.Blank && !plan.follows() && FormerData.find(root, host.subdirectories()) != null) {
            volume = new Volume.Noted(new RepairNote(NoteStage.EMPTIED, 0, 0));
        }
        return surveyed(peers, needsArchive(peers) ? host.archive() : NOT_PROBED, host.quiet());
    }

    /// Reads the directory, and returns the id that the others should look up.
    long inspect() {
        volume = files.inspect();
        // a file that is older than this process may stem from a copy of the volume
        isOverridden |= files.takeOverride() && round != null;
        return volume instanceof Volume.Intact intact ? intact.identity().memberId() : plan.founderId();
    }

    StartFacts.Round surveyed(Map<String, PeerState> peers, ArchiveFinding archive, StartHost.Quiet quiet) {
        isOverridden &= peers.values().stream().noneMatch(peer -> peer.phase() == PeerState.Phase.RUNNING);
        round = new StartFacts.Round(plan, volume, peers, archive, quiet, isOverridden, hasFailedToOpen);
        return round;
    }

    /// A member that starts at once, or that finds a leader, does not access the archive.
    boolean needsArchive(Map<String, PeerState> peers) {
        return !(volume instanceof Volume.Intact) && peers.values().stream().allMatch(peer -> peer.leaderUrl() == null);
    }

    /// The result of the latest survey.
    StartFacts.Round round() {
        return Objects.requireNonNull(round);
    }

    /// What this member tells other starting members.
    public PeerState state() {
        PeerState.Phase phase = new RepairStartRules(round()).phase(volume);
        return new PeerState(phase, phase == PeerState.Phase.LOST ? 0 : plan.clusterId(), List.of(), null, 0);
    }

    /// The state of the data directory in a word, such as `damaged`.
    String condition() {
        return switch (volume) {
            case Volume.Noted(RepairNote note) when note.stage() == NoteStage.REMOVED -> "that of a removed member";
            case Volume.Noted(RepairNote note) when note.hasData() ->
                note.stage() == NoteStage.DAMAGED ? MemberSite.DAMAGED : "rolled back";
            case Volume.Noted _,Volume.Blank _ -> MemberSite.EMPTY;
            case Volume.Intact _ -> "intact";
        };
    }

    StartFacts.LeaderAnswer answered(StartPlan.Replace asked, RepairAnswer answer) {
        Invariant.check(volume instanceof Volume.Noted, "the leader was asked for a new id without a note");
        leaderUrl = asked.leaderUrl();
        wasMember |= answer.verdict() != RepairAnswer.Verdict.REMOVED && answer.id() != 0;
        return new StartFacts.LeaderAnswer(plan, ((Volume.Noted) volume).note(), asked, answer, wasMember);
    }

    void store(RepairNote note) {
        if (!volume.equals(new Volume.Noted(note))) {
            files.write(note);
            volume = new Volume.Noted(note);
        }
    }

    void setAside(RepairNote note) {
        files.setAside(note);
    }

    /// Returns the settings with which the member starts.
    StartSettings admit(StartPlan.Admit admit) throws UsageException {
        if (admit.kind() == StartPlan.Admit.Kind.JOIN) {
            summary = "its data directory was " + condition() + ", so it joined with a new id by self-repair";
            LOG.warn("self-repair: the data directory of {} was {}; joining as {}", plan.name(), condition(), MemberIds.member(admit.id()));
        } else if (admit.kind() == StartPlan.Admit.Kind.FOUND) {
            LOG.info("self-repair: starting as a founder of a new cluster");
        }
        return settings.with(plan.admitted(settings.cluster(), admit, leaderUrl, new AddressFiles(root).note()));
    }

    /// Returns the settings from before the admission.
    StartSettings retry(Exception cause) {
        if (RepairStartRules.isLoss(cause)) {
            LOG.error("self-repair: {}", cause.getMessage());
            noteFault(cause);
        } else {
            LOG.info("self-repair: no member confirms the new id yet");
        }
        return settings;
    }

    /// The last entry that the log must contain, according to the latest survey. Committed entries are never truncated.
    long acknowledgedIndex() {
        return volume instanceof Volume.Intact intact ? acknowledgedIndex(round().peers(), intact.identity()) : 0;
    }

    /// The same for a running member, which asks again.
    public long acknowledgedIndex(StartHost host, Identity identity) {
        try {
            return acknowledgedIndex(host.states(plan.others(), identity.memberId()), identity);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 0;
        }
    }

    private static long acknowledgedIndex(Map<String, PeerState> peers, Identity identity) {
        return peers.values().stream().filter(peer -> peer.clusterId() == identity.clusterId()).mapToLong(PeerState::acknowledgedIndex)
                .max().orElse(0);
    }

    /// Call it when the member has opened its data, and before it contacts the others.
    void opened() {
        isOverridden = false;
        files.deleteNote();
    }

    /// What the member's history should say about this start.
    public String describeStart(String previousExit) {
        return summary == null ? previousExit : summary;
    }

    /// The reason to report for a fault of the running member. If the next start repairs it, service managers should restart the member.
    public static ExitReason exitReason(Throwable cause) {
        ExitReason reason = ExitReason.of(cause);
        return RepairStartRules.isLoss(cause)
                ? new ExitReason(reason.code(), reason.message() + " (with --self-repair, restarting the member is enough)",
                        ExitStatus.NEEDS_REPAIR)
                : reason;
    }

    /// Stores a loss of data for the next round or the next process. Ignores other faults.
    public void noteFault(Throwable cause) {
        if (cause instanceof LostDataException lost) {
            // if a peer knows another directory, data from before this start may be the only good copy
            if (!lost.isOtherDirectory() || !(volume instanceof Volume.Intact)) {
                noteLoss(NoteStage.ROLLED_BACK);
            }
        } else if (RepairStartRules.isLoss(cause)) {
            hasFailedToOpen = true;
            noteLoss(NoteStage.DAMAGED);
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
