package dev.raftd.server.startup;

import dev.raftd.MemberIds;
import dev.raftd.api.Outcome;
import dev.raftd.api.Problem;
import dev.raftd.server.archive.ArchiveFinding;
import dev.raftd.server.process.ExitReason;
import dev.raftd.server.process.ExitStatus;
import dev.raftd.server.process.LostDataException;
import dev.raftd.server.process.RemovedException;
import dev.raftd.server.process.ServiceManager;
import dev.raftd.server.process.UnavailableException;
import dev.raftd.server.process.UsageException;
import dev.raftd.server.recovery.PrintedCommand;
import dev.raftd.server.recovery.RecoveryException;
import dev.raftd.server.repair.MemberSite;
import dev.raftd.server.repair.PeerState;
import dev.raftd.server.repair.RepairAnswer;
import dev.raftd.server.repair.RepairIds;
import dev.raftd.server.repair.RepairPlan;
import dev.raftd.server.repair.SelfRepair;
import dev.raftd.server.repair.StartStep.AskLeader;
import dev.raftd.server.repair.StartStep.KeepWaiting;
import dev.raftd.server.repair.StartStep.RunMember;
import dev.raftd.server.repair.StartStep.StartKind;
import dev.raftd.server.repair.StartStep.StayRemoved;
import dev.raftd.server.repair.StartStep;
import dev.raftd.server.settings.Address;
import dev.raftd.server.settings.ClusterConfig;
import dev.raftd.server.settings.DerivedIds;
import dev.raftd.server.settings.MemberConfig;
import dev.raftd.server.storage.Disk;
import dev.raftd.server.storage.Identity;
import dev.raftd.server.storage.RealDisk;
import dev.raftd.server.storage.StorageException;
import dev.raftd.server.tls.MemberTls;
import dev.raftd.server.transport.PeerDialer;
import dev.raftd.server.transport.RepairClient;
import dev.raftd.server.transport.WaitingPorts;
import dev.raftd.why.CauseCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs [SelfRepair] with real sockets and time, until it is known with which id the member starts.
public final class SelfRepairStart {
    private static final Logger LOG = LoggerFactory.getLogger(SelfRepairStart.class);
    private static final ArchiveFinding NOT_PROBED = new ArchiveFinding.Unknown("this member has not looked at it yet", false);
    private static final Duration PAUSE = Duration.ofMillis(300);
    /// Running members reconnect every second, so by then one that is missing from the list has shown itself.
    private static final long QUIET_MILLIS = 2_000;
    private static final long QUIET_MILLIS_AFTER_STREAM = 10_000;
    /// The leader has just failed, and the others do not know the new member yet.
    private static final List<String> RETRIED_CODES = List.of("not_a_member", "no_member_answers");

    private final MemberConfig config;
    private final ClusterConfig.RepairSettings settings;
    private final PeerDialer dialer;
    private final CopyStart copy;
    private final ListenAddresses addresses;
    private final RepairPlan plan;
    private final SelfRepair repair;
    private final RepairSurvey survey;
    private final RecoveryAdvisor advisor;
    /// What the latest round has found.
    private Map<String, PeerState> peers = Map.of();
    private ArchiveFinding archive = NOT_PROBED;
    private @Nullable WaitingPorts ports;
    private @Nullable String leaderUrl;
    private String lastReport = "";
    private @Nullable String summary;
    private boolean isJoining;

    public SelfRepairStart(MemberConfig config, ClusterConfig.RepairSettings settings, MemberTls tls, PeerDialer dialer, CopyStart copy)
            throws UnavailableException, UsageException {
        this.config = config;
        this.settings = settings;
        this.dialer = dialer;
        this.copy = copy;
        addresses = new ListenAddresses(config, tls);
        addresses.requireUsable();
        ClusterConfig cluster = config.cluster();
        long founderId = cluster.peers().entrySet().stream().filter(e -> e.getValue().equals(settings.peerUrl())).map(Map.Entry::getKey)
                .findFirst().orElse(config.id());
        RepairPlan listed = new RepairPlan(config.name(), settings.peerUrl().url(),
                Stream.concat(cluster.peers().values().stream(), cluster.join().stream()).filter(url -> !url.equals(settings.peerUrl()))
                        .map(Address::url).toList(),
                cluster.token(), founderId, cluster.peers().isEmpty() ? 0 : DerivedIds.cluster(cluster.peers(), cluster.token()),
                settings.rejoins());
        plan = config.foundsCopy() ? listed.following() : listed;
        Disk disk = RealDisk.open(config.storage().dataDir());
        addresses.selfSign(disk);
        repair = new SelfRepair(plan, disk);
        survey = new RepairSurvey(dialer);
        advisor = new RecoveryAdvisor(config, dialer);
    }

    /// Waits until the member may run, and returns its configuration. Meanwhile, it serves the member's ports.
    public MemberConfig await() throws UsageException, UnavailableException, RemovedException, RecoveryException, InterruptedException {
        try {
            while (true) {
                switch (round()) {
                    case RunMember run -> {
                        return configFor(run);
                    }
                    case StartStep.ImportSource(long id) -> copy.importAs(id, plan.peerUrl(), this::publishImport);
                    case StayRemoved(long id) -> throw new RemovedException(id);
                    case KeepWaiting waiting -> report(waiting);
                    case AskLeader _ -> throw new IllegalStateException("the round has not sent its request");
                }
                Thread.sleep(PAUSE);
            }
        } finally {
            if (ports != null) {
                ports.close();
                ports = null;
            }
        }
    }

    /// The ports are open, because a founder first listens for other members.
    private void publishImport(Problem progress) {
        Objects.requireNonNull(ports).publish(repair.state().withSite(advisor.site(repair.condition())), progress, null);
    }

    private StartStep round() throws InterruptedException, UsageException {
        long id;
        try {
            id = repair.inspect();
        } catch (StorageException e) {
            // an exit would end the container in which an operator runs the restore
            if (ports != null
                    && (e.code() == StorageException.StorageFault.UNFINISHED || e.code() == StorageException.StorageFault.LOCKED)) {
                return new KeepWaiting(String.valueOf(e.getMessage()));
            }
            throw e;
        }
        if (plan.clusterId() == 0 && plan.others().isEmpty() && repair.state().phase() == PeerState.Phase.EMPTY) {
            throw new UsageException("--self-repair: the data directory " + config.storage().dataDir()
                    + " is empty, and no other member is listed; list all members of the cluster");
        }
        peers = survey.ask(plan.others(), id);
        archive = needsArchive() ? advisor.archive(PAUSE) : NOT_PROBED;
        StartStep step = repair.decide(peers, archive, objection());
        if (!(step instanceof AskLeader ask)) {
            return step;
        }
        leaderUrl = ask.leaderUrl();
        return repair.answered(ask, send(ask));
    }

    private RepairAnswer send(AskLeader ask) {
        try {
            return RepairClient.ask(dialer, ask.leaderUrl(), ask.request(), RepairSurvey.REQUEST_MILLIS);
        } catch (IOException e) {
            return RepairAnswer.waiting("the leader at " + ask.leaderUrl() + " does not answer: " + e.getMessage());
        }
    }

    /// Why a cluster may exist although all listed members are empty; null if nothing suggests that.
    private @Nullable String objection() {
        if (ports != null && ports.hasSeenStream() && ports.quietMillis() < QUIET_MILLIS_AFTER_STREAM) {
            return "a running member that is not listed connects to this one, so a cluster exists; list all its members, or stop it";
        }
        if (ports == null || ports.quietMillis() < QUIET_MILLIS) {
            return "it first listens for members of an existing cluster";
        }
        return null;
    }

    /// A member that starts at once, or that finds a leader, does not access the archive.
    private boolean needsArchive() {
        return !repair.isIntact() && peers.values().stream().allMatch(peer -> peer.leaderUrl() == null);
    }

    private void report(KeepWaiting waiting) throws UnavailableException {
        CauseCode code = waiting.isMajorityLost() ? CauseCode.MAJORITY_LOST : CauseCode.REPAIR_WAITING;
        String detail = "the data directory of " + plan.name() + " is " + repair.condition() + ", and " + waiting.detail();
        boolean areAllWaiting = peers.size() == plan.others().size()
                && peers.values().stream().noneMatch(peer -> peer.phase() == PeerState.Phase.RUNNING);
        boolean waitsForArchive = repair.condition().equals(MemberSite.EMPTY) && areAllWaiting && !repair.mayFound();
        if (waitsForArchive) {
            detail += "; once an archive can be read, 'raftctl why' prints the commands that restore it; only "
                    + "to give up any earlier data and start an empty cluster, run this on each waiting member, with its directory: "
                    + PrintedCommand.join("raftd", "recover", "start-empty", config.storage().dataDir().toString());
        }
        Problem problem = Problem.of(503, code.toString(), detail, Outcome.NOT_APPLIED, code.next());
        PeerState state = repair.state().withSite(advisor.site(repair.condition()));
        if (ports == null) {
            WaitingPorts opened = new WaitingPorts(state, problem);
            ports = opened;
            addresses.bind(opened::port);
        }
        boolean needsOperator = waitsForArchive || (waiting.isMajorityLost() && needsArchive());
        ports.publish(state, problem, needsOperator ? advisor.advice(advisor.script(plan.peerUrl(), state, peers), archive) : null);
        if (!detail.equals(lastReport)) {
            lastReport = detail;
            String silent = survey.failures();
            if (waiting.isMajorityLost()) {
                LOG.error("self-repair: {}: {}; {}{}", code, detail, code.next(), silent);
            } else {
                LOG.info("self-repair: {}{}", detail, silent);
            }
            ServiceManager.status(detail);
        }
    }

    private MemberConfig configFor(RunMember run) throws UsageException {
        isJoining = run.kind() == StartKind.JOIN;
        if (isJoining) {
            summary = "its data directory was " + repair.condition() + ", so it joined with a new id by self-repair";
            LOG.warn("self-repair: the data directory of {} was {}; joining as {}", plan.name(), repair.condition(),
                    MemberIds.member(run.id()));
        } else if (run.kind() == StartKind.FOUND) {
            LOG.info("self-repair: starting as a founder of a new cluster");
        } else if (run.id() != config.id() && run.id() != plan.founderId() && !RepairIds.isFor(plan.peerUrl(), run.id())
                && config.cluster().named() == null) {
            // the start then reports that the directory belongs to another member
            return config;
        }
        ClusterConfig cluster = config.cluster();
        if (run.id() == plan.founderId() && run.clusterId() == plan.clusterId()) {
            return config.withMember(run.id(), cluster.peers(), cluster.join());
        }
        // the leader comes first, because a follower may not know the new member yet
        List<Address> join = new ArrayList<>();
        for (String url : Stream.concat(Stream.ofNullable(leaderUrl), plan.others().stream()).distinct().toList()) {
            join.add(Address.parse("peer URL", url));
        }
        return config.withMember(run.id(), Collections.emptySortedMap(), join);
    }

    /// Call it when the member has opened its log, and before it contacts the others.
    void opened(long lastIndex) throws LostDataException {
        if (lastIndex < repair.acknowledgedIndex()) {
            throw LostDataException.entriesMissing(repair.acknowledgedIndex(), lastIndex);
        }
        repair.opened();
    }

    /// Whether a member that is removed while it runs must call [#waitAfterRemoval] instead of exiting.
    public boolean rejoins() {
        return settings.rejoins();
    }

    /// Serves the ports of a removed member until the process is stopped. Call it when the member has closed them and its directory.
    public void waitAfterRemoval() throws UnavailableException {
        PeerState lost = new PeerState(PeerState.Phase.LOST, 0, List.of(), null, 0);
        CauseCode code = CauseCode.REPAIR_WAITING;
        addresses.bind(new WaitingPorts(lost,
                Problem.of(503, code.toString(), SelfRepair.REMOVED_UNTIL_RESTART, Outcome.NOT_APPLIED, code.next()))::port);
        LOG.warn("self-repair: {}", SelfRepair.REMOVED_UNTIL_RESTART);
        ServiceManager.finalStatus(SelfRepair.REMOVED_UNTIL_RESTART);
    }

    /// What the member's history should say about this start.
    public String describeStart(String previousExit) {
        return summary == null ? previousExit : summary;
    }

    /// The last index that the listed members know this running member to have acknowledged; 0 if none of them reports one.
    public long acknowledgedIndex(Identity identity) {
        try {
            return SelfRepair.acknowledgedIndex(survey.ask(plan.others(), identity.memberId()), identity.clusterId());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 0;
        }
    }

    /// Whether [#await] can deal with the reason for which a start failed.
    public boolean isRepairable(Exception failure) throws InterruptedException {
        if (isLoss(failure)) {
            LOG.error("self-repair: {}", failure.getMessage());
            storeLoss(failure);
        } else if (isJoining && RETRIED_CODES.contains(ExitReason.of(failure).code())) {
            LOG.info("self-repair: no member confirms the new id yet");
        } else {
            return false;
        }
        Thread.sleep(PAUSE);
        return true;
    }

    /// The reason to report for a fault of the running member. If the next start repairs it, service managers should restart the member.
    public static ExitReason exitReason(Throwable cause) {
        ExitReason reason = ExitReason.of(cause);
        return isLoss(cause)
                ? new ExitReason(reason.code(), reason.message() + " (with --self-repair, restarting the member is enough)",
                        ExitStatus.NEEDS_REPAIR)
                : reason;
    }

    private static boolean isLoss(Throwable cause) {
        return cause instanceof LostDataException || ExitReason.of(cause).exitStatus() == ExitStatus.CORRUPT;
    }

    /// Stores a fault of the running member for the next start.
    public void noteFault(Throwable cause) {
        try {
            storeLoss(cause);
        } catch (StorageException e) {
            LOG.warn("self-repair: {}", e.getMessage());
        }
    }

    private void storeLoss(Throwable cause) {
        if (cause instanceof LostDataException lost && lost.isOtherDirectory()) {
            repair.otherDirectory();
        } else if (cause instanceof LostDataException) {
            repair.rolledBack();
        } else if (isLoss(cause)) {
            repair.damaged();
        }
    }
}
