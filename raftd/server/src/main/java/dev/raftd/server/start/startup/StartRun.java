package dev.raftd.server.start.startup;

import static java.util.Objects.requireNonNull;

import dev.raftd.Invariant;
import dev.raftd.raft.Storage;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.lifecycle.repair.RepairNote;
import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.startup.StartFacts.Progress;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.AddressFiles;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDirRewrite;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.Verdicts;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out one [StartPlan] after another, and collects the facts for the next. Confined to one thread.
public final class StartRun {
    private static final Logger LOG = LoggerFactory.getLogger(StartRun.class);

    private final StartHost host;
    private final Attempts attempts;
    private StartSettings settings;
    private Progress progress = Progress.CHECKING;
    private StartFacts.@Nullable Stage stage;
    private @Nullable MemberAnswers answers;
    private @Nullable ArchiveFinding archive;
    private @Nullable RepairStart repair;
    private StartHost.@Nullable Attempt attempt;
    private @Nullable Opened opened;

    public interface Attempts {
        StartHost.Attempt begin(ClusterConfig cluster, @Nullable RepairStart repair);
    }

    private record Opened(long clusterId, Storage log, boolean isRestored) {}

    public StartRun(StartSettings settings, StartHost host, Attempts attempts) {
        this.settings = settings;
        this.host = host;
        this.attempts = attempts;
    }

    /// Returns when the member serves clients, or throws the reason for which it must exit.
    public void run() throws Exception {
        StartPlan plan = new StartPlan.ReadDirectory();
        while (plan != null) {
            try {
                plan = carryOut(plan);
            } catch (Exception e) {
                if (plan instanceof StartPlan.Refuse) {
                    throw e;
                }
                plan = decide(new StartFacts.Failed(e));
            }
        }
    }

    /// Returns the next plan; null after the last.
    @Nullable
    StartPlan carryOut(StartPlan plan) throws Exception {
        return switch (plan) {
            case StartPlan.Continue(Identity identity) -> open(identity);
            case StartPlan.Found(Identity identity) -> open(identity);
            case StartPlan.Join(Identity identity) -> open(identity);
            case StartPlan.Import source -> {
                host.importSource(source, repair);
                yield repair == null ? readDirectory() : survey();
            }
            case StartPlan.Replace request -> decide(repair().answered(request, host.askLeader(request)));
            case StartPlan.ForceNewCluster(boolean hasBegun) -> {
                host.forceNewCluster(hasBegun);
                progress = hasBegun ? progress : Progress.FORCED;
                yield readDirectory();
            }
            case StartPlan.Wait wait -> {
                host.publish(wait, repair());
                progress = Progress.WAITING;
                host.pause();
                yield survey();
            }
            case StartPlan.WaitToFound wait -> {
                host.publish(wait);
                host.pause();
                yield wait.then();
            }
            case StartPlan.Refuse(Exception reason) -> {
                abort(reason);
                throw reason;
            }
            case StartPlan.ReadDirectory _ -> readDirectory();
            case StartPlan.CheckPorts(List<String> warnings) -> {
                warnings.forEach(warning -> LOG.warn("{}", warning));
                host.requireUsablePorts();
                progress = Progress.CHECKED;
                yield decide();
            }
            case StartPlan.AskMembers question -> {
                answers = MemberAnswers.of(host.members(question), settings.cluster(), progress == Progress.CHECKING);
                yield decide();
            }
            case StartPlan.AskArchive _ -> {
                archive = host.archiveOnce();
                // the members are asked afterwards, because founders that have just written the archive have a leader by then
                answers = null;
                yield decide();
            }
            case StartPlan.AskSuccessors question ->
                planFor(new StartFacts.Successors(question, host.states(settings.cluster().otherPeerUrls(), settings.id())));
            case StartPlan.Survey _ -> survey();
            case StartPlan.LookForTwin question -> {
                // without the lock, the answer could come from the previous process on this very directory
                try (DataDirRewrite _ = lock()) {
                    yield planFor(new StartFacts.Twin(question, host.occupant(question.url())));
                }
            }
            case StartPlan.Listen question -> planFor(new StartFacts.Called(question, host.listen(question.millis())));
            case StartPlan.MarkDuplicate(String evidence) ->
                new StartPlan.Refuse(new AddressFiles(host.directory()).markDuplicate(evidence));
            case StartPlan.DiscardImport _ -> {
                DataDirRewrite.discardUnfinished(host.directory());
                yield readDirectory();
            }
            case StartPlan.TakeId(ClusterConfig cluster) -> {
                settings = settings.with(cluster);
                yield decide();
            }
            case StartPlan.StoreNote(RepairNote note, StartPlan then) -> {
                repair().store(note);
                yield then;
            }
            case StartPlan.SetAside(RepairNote note, StartPlan then) -> {
                repair().setAside(note);
                yield then;
            }
            case StartPlan.Admit admit -> {
                settings = repair().admit(admit);
                progress = admit.kind() == StartPlan.Admit.Kind.JOIN ? Progress.REPLACED : Progress.ADMITTED;
                yield readDirectory();
            }
            case StartPlan.Retry(Exception cause) -> {
                abort(cause);
                progress = Progress.CHECKED;
                settings = repair().retry(cause);
                host.pause();
                yield survey();
            }
            case StartPlan.LoadStore(Bootstrap bootstrap) -> load(bootstrap, requireNonNull(opened));
            case StartPlan.Replay _ ->
                decide(new StartFacts.ReplayedStore(requireNonNull(opened).clusterId, requireNonNull(attempt).replay()));
            case StartPlan.Serve(List<String> warnings) -> {
                warnings.forEach(warning -> LOG.warn("{}", warning));
                requireNonNull(attempt).serve();
                yield null;
            }
        };
    }

    private StartPlan decide(StartFacts.Stage next) {
        stage = next;
        answers = null;
        return decide();
    }

    private StartPlan decide() {
        return planFor(requireNonNull(stage));
    }

    private StartPlan planFor(StartFacts.Stage facts) {
        return StartPlan.of(new StartFacts(settings, progress, facts, answers, archive));
    }

    private DataDirRewrite lock() throws UsageException {
        try {
            return DataDirRewrite.lock(host.directory());
        } catch (IOException e) {
            throw StorageException.of(e, "cannot open the data directory " + settings.dir());
        }
    }

    private StartPlan readDirectory() throws UsageException, RecoveryException {
        host.closePorts();
        return decide(DirectoryFacts.read(settings, host, progress.compareTo(Progress.CHECKED) >= 0));
    }

    private StartPlan survey() throws UsageException, InterruptedException {
        StartFacts.Round round = repair().survey(host);
        progress = Progress.CHECKED;
        return decide(round);
    }

    private RepairStart repair() throws UsageException {
        if (repair == null) {
            repair = new RepairStart(settings, host.directory());
        }
        return repair;
    }

    private StartPlan open(Identity identity) throws UsageException {
        Invariant.check(attempt == null && identity.memberId() == settings.id(), "member %d is opened twice, or for another id",
                settings.id());
        attempt = attempts.begin(settings.cluster(), repair);
        CrashRecovery.Recovered files = attempt.open(identity);
        if (stage instanceof DirectoryFacts before && before.has(DirectoryFacts.Mark.MAY_START_EMPTY)) {
            // the permission must not apply to a later loss
            var _ = KeptCopies.takePermission(host.directory());
        }
        Storage log = files.log();
        opened = new Opened(identity.clusterId(), log, stage instanceof DirectoryFacts found && found.has(DirectoryFacts.Mark.RESTORED));
        String rollback = files.verdicts().has(Verdicts.Kind.ROLLED_BACK) ? files.verdicts().describe(Verdicts.Kind.ROLLED_BACK) : null;
        return decide(new StartFacts.OpenLog(identity.clusterId(), log.lastIndex(), log.initialState().hardState(), rollback,
                repair == null ? 0 : repair.acknowledgedIndex(), opened.isRestored));
    }

    private StartPlan load(Bootstrap bootstrap, Opened files) {
        if (bootstrap.founders().isEmpty() && !settings.cluster().peers().isEmpty()) {
            LOG.info("--peers is ignored, because the log in {} already contains the members", settings.dir());
        }
        if (repair != null) {
            repair.opened();
        }
        StoreState store = requireNonNull(attempt).load(bootstrap);
        boolean wasAlwaysAlone = !files.isRestored && !settings.cluster().otherListedUrls().isEmpty()
                && ListRules.wasAlwaysAlone(settings.id(), store, files.log);
        return decide(new StartFacts.LoadedStore(files.clusterId, store.follow() != null, files.log.lastIndex(), wasAlwaysAlone));
    }

    private void abort(Exception cause) {
        host.closePorts();
        if (attempt == null) {
            host.report(settings.cluster(), cause);
        } else {
            attempt.abort(cause);
            attempt = null;
        }
    }
}
