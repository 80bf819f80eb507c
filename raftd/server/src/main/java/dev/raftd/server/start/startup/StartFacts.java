package dev.raftd.server.start.startup;

import dev.raftd.raftpb.HardState;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.lifecycle.repair.RepairNote;
import dev.raftd.server.lifecycle.repair.Volume;
import dev.raftd.server.network.transport.CallingMember;
import dev.raftd.server.store.kv.StoreState;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// All that [StartPlan#of] knows. The facts come in stages, so that an ordinary restart asks no member and reads its log once.
///
/// @param answers null unless the plan has asked the members in this stage
/// @param archive null unless the plan has asked the archive
public record StartFacts(StartSettings settings, Progress progress, Stage stage, @Nullable MemberAnswers answers,
        @Nullable ArchiveFinding archive) {
    /// What this process has done so far, in this order.
    enum Progress {
        CHECKING,
        /// It has carried out `--force-new-cluster`.
        FORCED,
        /// The directory fits the settings, and the ports are free.
        CHECKED,
        /// It serves its ports, and collects the facts for another round of self-repair.
        WAITING,
        /// Self-repair lets it continue or found.
        ADMITTED,
        /// Self-repair lets it join with a new id.
        REPLACED
    }

    sealed interface Stage
            permits DirectoryFacts, Twin, Called, Successors, Round, LeaderAnswer, OpenLog, LoadedStore, ReplayedStore, Failed {}

    record Twin(StartPlan.LookForTwin asked, Occupant occupant) implements Stage {}

    /// @param caller null if no running member has connected
    record Called(StartPlan.Listen asked, @Nullable CallingMember caller) implements Stage {}

    /// @param peers the answers by peer URL; a member that did not answer is missing
    record Successors(StartPlan.AskSuccessors asked, Map<String, PeerState> peers) implements Stage {}

    /// A round of self-repair.
    ///
    /// @param peers           the answers by peer URL; a member that did not answer is missing
    /// @param isOverridden    whether an operator has asked for an empty cluster, whatever the archive holds
    /// @param hasFailedToOpen whether this process has found the data damaged
    record Round(RepairPlan plan, Volume volume, Map<String, PeerState> peers, ArchiveFinding archive, StartHost.Quiet quiet,
            boolean isOverridden, boolean hasFailedToOpen) implements Stage {
        /// Whether the archive permits a new cluster. A target that fails or hangs does not.
        boolean mayFound() {
            return isOverridden || archive instanceof ArchiveFinding.Absent;
        }
    }

    /// @param wasMember whether the leader has known this process as a member, so that a removal is newer than the start
    record LeaderAnswer(RepairPlan plan, RepairNote note, StartPlan.Replace asked, RepairAnswer answer,
            boolean wasMember) implements Stage {}

    /// @param rollback          describes a stored verdict that the directory was rolled back; null for none
    /// @param acknowledgedIndex the last entry that the leader knows this member to have; 0 without self-repair
    record OpenLog(long clusterId, long lastIndex, HardState state, @Nullable String rollback, long acknowledgedIndex,
            boolean isRestored) implements Stage {}

    /// @param wasAlwaysAlone false if no other member is listed, and for restored data, because etcd's does not tell its former members
    record LoadedStore(long clusterId, boolean isCopy, long lastIndex, boolean wasAlwaysAlone) implements Stage {}

    record ReplayedStore(long clusterId, StoreState store) implements Stage {}

    /// The last step has failed.
    record Failed(Exception cause) implements Stage {}
}
