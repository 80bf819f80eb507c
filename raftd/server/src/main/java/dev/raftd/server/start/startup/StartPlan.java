package dev.raftd.server.start.startup;

import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.LostDataException;
import dev.raftd.server.base.exit.RemovedException;
import dev.raftd.server.base.exit.UnavailableException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.RepairNote;
import dev.raftd.server.lifecycle.repair.RepairRequest;
import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.startup.StartFacts.Progress;
import dev.raftd.server.store.log.Identity;
import java.util.List;

/// What a starting member does next. [#of] decides it, and [StartRun] carries it out.
public sealed interface StartPlan {
    /// Opens the data of a member.
    record Continue(Identity identity) implements StartPlan {}

    /// Creates the directory of a founder of the listed cluster.
    record Found(Identity identity) implements StartPlan {}

    /// Creates the directory of a member that a cluster has added.
    record Join(Identity identity) implements StartPlan {}

    /// Creates the directory of a copy's first member from a snapshot of the source.
    record Import(long id, String peerUrl) implements StartPlan {}

    /// Asks the leader for a new id, in place of any that the member had.
    record Replace(String leaderUrl, long clusterId, RepairRequest request) implements StartPlan {}

    /// Turns the data into a cluster of one, and keeps the former data.
    record ForceNewCluster(boolean hasBegun) implements StartPlan {}

    /// Serves the reason and the next step on the member's ports, and surveys again after a pause.
    ///
    /// @param detail       for the log
    /// @param publicDetail for the ports, on which no caller can log in; it names no paths and no archive
    record Wait(String detail, boolean isMajorityLost, String publicDetail) implements StartPlan {
        public Wait(String detail, boolean isMajorityLost) {
            this(detail, isMajorityLost, detail);
        }

        Wait(String detail) {
            this(detail, false);
        }
    }

    /// Serves the reason on the member's ports, and asks again after a pause.
    ///
    /// @param state what it tells the other founders
    record WaitToFound(String detail, PeerState state, AskSuccessors then) implements StartPlan {}

    /// Exits. [ExitReason] derives the status, the message and the notice for `raftctl why` from the reason.
    record Refuse(Exception reason) implements StartPlan {}

    // steps that collect further facts

    record ReadDirectory() implements StartPlan {}

    /// Ends the checks of the directory, and logs their warnings.
    record CheckPorts(List<String> warnings) implements StartPlan {}

    /// @param isFirstEnough whether the members are asked in turn, until one answers
    record AskMembers(List<String> urls, boolean isFirstEnough) implements StartPlan {}

    /// Looks once at the target of `--backup-to`.
    record AskArchive() implements StartPlan {}

    /// Asks the listed members whether they still run the cluster that has another member at this one's URL, or replace it, too.
    ///
    /// @param formerId      that member
    /// @param hasOtherToken whether a member of that cluster has reported another token than this one's
    record AskSuccessors(long oldClusterId, long formerId, boolean hasOtherToken) implements StartPlan {}

    /// A round of self-repair: inspects the directory, and asks the listed members and the archive.
    record Survey() implements StartPlan {}

    /// Locks the directory, and asks who answers where its member last ran.
    record LookForTwin(Identity owner, String url, StartPlan then) implements StartPlan {}

    /// Opens the peer port for a moment, because a member that lists no others has nobody to ask whether it belongs to a cluster.
    record Listen(long millis, StartPlan then) implements StartPlan {}

    // steps before the directory is opened

    /// Marks the directory as a copy of a running member's, and exits.
    record MarkDuplicate(String evidence) implements StartPlan {}

    record DiscardImport() implements StartPlan {}

    /// Gives a member without `--id` its stored or assigned id.
    record TakeId(ClusterConfig cluster) implements StartPlan {}

    /// Stores the progress of a founding or a repair.
    record StoreNote(RepairNote note, StartPlan then) implements StartPlan {}

    record SetAside(RepairNote note, StartPlan then) implements StartPlan {}

    /// Ends the rounds of self-repair. The member then starts with this id as any other does.
    record Admit(long id, long clusterId, Admit.Kind kind) implements StartPlan {
        public enum Kind {
            CONTINUE,
            FOUND,
            JOIN
        }
    }

    /// Returns to the rounds of self-repair after a failure, and records a loss of data.
    record Retry(Exception cause) implements StartPlan {}

    // steps afterwards

    record LoadStore(Bootstrap bootstrap) implements StartPlan {}

    /// Opens the ports, starts the threads, and applies the committed entries.
    record Replay() implements StartPlan {}

    record Serve(List<String> warnings) implements StartPlan {}

    /// Uses no file, socket or clock. The rules throw the reason for a refusal, so that it takes the same path as a failed step.
    static StartPlan of(StartFacts facts) {
        StartSettings settings = facts.settings();
        OpenDataRules open = new OpenDataRules(settings, facts.answers());
        try {
            return switch (facts.stage()) {
                case DirectoryFacts directory when facts.progress().compareTo(Progress.CHECKED) < 0 ->
                    new DirectoryRules(settings, directory, facts.answers()).check(facts.progress());
                case DirectoryFacts directory ->
                    new EntryRules(settings, directory, facts.answers(), facts.archive()).enter(facts.progress());
                case StartFacts.Twin twin -> EntryRules.unlessTwin(twin);
                case StartFacts.Called called -> EntryRules.unlessCalled(settings, called);
                case StartFacts.Successors successors -> new SuccessorRules(settings, successors.asked(), successors.peers()).decide();
                case StartFacts.Round round -> new RepairStartRules(round).decide(settings);
                case StartFacts.LeaderAnswer answer -> RepairStartRules.answered(answer);
                case StartFacts.OpenLog log -> open.load(log);
                case StartFacts.LoadedStore store -> open.replay(store);
                case StartFacts.ReplayedStore store -> open.serve(store);
                case StartFacts.Failed failed -> RepairStartRules.afterFailure(failed.cause(), facts.progress());
            };
        } catch (UsageException | UnavailableException | RecoveryException | RemovedException | LostDataException | StorageException e) {
            return RepairStartRules.afterFailure(e, facts.progress());
        }
    }
}
