package dev.raftd.server.start.startup;

import dev.raftd.api.Outcome;
import dev.raftd.api.Problem;
import dev.raftd.api.RecoveryAdvice;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UnavailableException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.repair.MemberSite;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.network.transport.CallingMember;
import dev.raftd.server.network.transport.PeerDialer;
import dev.raftd.server.network.transport.WaitingPorts;
import dev.raftd.server.start.process.ServiceManager;
import dev.raftd.server.start.settings.Address;
import dev.raftd.text.PrintedCommand;
import dev.raftd.why.CauseCode;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells clients, peers and the log why the member does not run yet. The ports open with the first reason.
///
/// The member has no store, so it cannot know whether its cluster has users. Its client port therefore shows no paths, no archive and no
/// commands, except to root's certificate. The log has all of them.
final class WaitingMember {
    private static final Logger LOG = LoggerFactory.getLogger(WaitingMember.class);
    private static final Logger ADVICE_LOG = LoggerFactory.getLogger("recovery");
    /// An empty member that does not count towards the founding of a cluster.
    private static final PeerState ALONE = new PeerState(PeerState.Phase.LOST, 0, List.of(), null, 0);

    private final ListenAddresses addresses;
    private final PeerDialer dialer;
    private final Path dir;
    private @Nullable RecoveryAdvisor advisor;
    private @Nullable WaitingPorts ports;
    private String lastReport = "";
    private @Nullable RecoveryAdvice lastAdvice;

    WaitingMember(ListenAddresses addresses, PeerDialer dialer) {
        this.addresses = addresses;
        this.dialer = dialer;
        dir = addresses.config().storage().dataDir();
    }

    /// Needs the data directory.
    RecoveryAdvisor advisor() {
        if (advisor == null) {
            advisor = new RecoveryAdvisor(addresses.config(), dialer);
        }
        return advisor;
    }

    StartHost.Quiet quiet() {
        return ports == null ? new StartHost.Quiet(0, false) : new StartHost.Quiet(ports.quietMillis(), ports.hasSeenStream());
    }

    /// @param silent why members did not answer
    void waits(StartPlan.Wait wait, RepairStart repair, String silent) throws UsageException, UnavailableException {
        StartFacts.Round round = repair.round();
        CauseCode code = wait.isMajorityLost() ? CauseCode.MAJORITY_LOST : CauseCode.REPAIR_WAITING;
        String subject = "the data directory of " + round.plan().name() + " is " + repair.condition() + ", and ";
        String detail = subject + wait.detail();
        boolean areAllWaiting = round.peers().size() == round.plan().others().size()
                && round.peers().values().stream().noneMatch(peer -> peer.phase() == PeerState.Phase.RUNNING);
        boolean waitsForArchive = repair.condition().equals(MemberSite.EMPTY) && areAllWaiting && !round.mayFound();
        if (waitsForArchive && !addresses.config().follow().urls().isEmpty()) {
            detail += "; this member asks the source, and logs the commands for a new copy or, after a switch, for a restore";
        } else if (waitsForArchive) {
            detail += "; once an archive can be read, this member logs the commands that restore it; only "
                    + "to give up any earlier data and start an empty cluster, run this on each waiting member, with its directory: "
                    + PrintedCommand.join("raftd", "recover", "start-empty", dir.toString());
        }
        PeerState state = stateOf(repair);
        boolean needsOperator = waitsForArchive || (wait.isMajorityLost() && repair.needsArchive(round.peers()));
        RecoveryAdvice advice = needsOperator
                ? advisor().advice(advisor().script(round.plan().peerUrl(), state, round.peers()), round.archive())
                : null;
        // the ports refer to the advice in the log, and a script that has read the reason expects open ports
        if (advice != null && !advice.equals(lastAdvice)) {
            log(advice);
        }
        lastAdvice = advice;
        String shown = subject + wait.publicDetail();
        serve(state, code, shown + (shown.equals(detail) ? "" : "; its log has the details") + silent, advice);
        if (!detail.equals(lastReport)) {
            lastReport = detail;
            if (wait.isMajorityLost()) {
                LOG.error("self-repair: {}: {}; {}{}", code, detail, code.next(), silent);
            } else {
                LOG.info("self-repair: {}{}", detail, silent);
            }
            ServiceManager.status(detail);
        }
    }

    /// Each line is an event of its own, so that a command can be copied from any format of the log.
    private static void log(RecoveryAdvice advice) {
        ADVICE_LOG.error("# This advice replaces any earlier one: {}", advice.sentence());
        advice.evidence().forEach(line -> ADVICE_LOG.error("# {}", line));
        advice.script().forEach(line -> ADVICE_LOG.error("{}", line));
    }

    private RecoveryAdvice withoutSecrets(RecoveryAdvice advice) {
        String place = "the commands are in the log of member " + addresses.config().cluster().launch().key()
                + ", after the last line with 'This advice replaces'; a waiting member cannot check a login";
        return new RecoveryAdvice(advice.source(), advice.sentence(), advice.script().isEmpty() ? List.of() : List.of(place), List.of());
    }

    void waits(StartPlan.WaitToFound wait) throws UsageException, UnavailableException {
        serve(wait.state(), CauseCode.REPAIR_WAITING, wait.detail(), null);
        if (!wait.detail().equals(lastReport)) {
            lastReport = wait.detail();
            LOG.warn("{}", lastReport);
            ServiceManager.status(lastReport);
        }
    }

    void importing(String detail, @Nullable RepairStart repair) {
        try {
            serve(repair == null ? ALONE : stateOf(repair), CauseCode.IMPORTING, detail, null);
        } catch (UsageException | UnavailableException e) {
            // the start reports it again after the import, which is then not repeated
            LOG.warn("{}", e.getMessage());
        }
    }

    /// Leaves the client ports closed, because programs take an open one for a started member.
    @Nullable
    CallingMember listen(long millis) throws UsageException, UnavailableException {
        if (addresses.config().listeners().peers().stream().anyMatch(Address::isSecure)) {
            addresses.selfSign(RealDisk.open(dir));
        }
        // to self-repair, this is a member with other settings, and not one that has lost data
        try (WaitingPorts peerPorts = new WaitingPorts(new PeerState(PeerState.Phase.EMPTY, 0, List.of(), null, 0),
                Problem.of(503, CauseCode.REPAIR_WAITING.toString(), "the member is starting", null, "retry"))) {
            addresses.bindPeers(peerPorts.port(ListenerRole.PEERS));
            return peerPorts.awaitCaller(millis, Math.max(millis, dialer.timeouts().responseMillis()));
        }
    }

    void removed() throws UsageException, UnavailableException {
        serve(ALONE, CauseCode.REPAIR_WAITING, RepairStartRules.REMOVED_UNTIL_RESTART, null);
        LOG.warn("self-repair: {}", RepairStartRules.REMOVED_UNTIL_RESTART);
        ServiceManager.finalStatus(RepairStartRules.REMOVED_UNTIL_RESTART);
    }

    private PeerState stateOf(RepairStart repair) {
        return repair.state().withSite(advisor().site(repair.condition()));
    }

    private void serve(PeerState state, CauseCode code, String detail, @Nullable RecoveryAdvice advice)
            throws UsageException, UnavailableException {
        Problem problem = Problem.of(503, code.toString(), detail, Outcome.NOT_APPLIED, code.next());
        if (ports == null) {
            ports = new WaitingPorts(state, problem);
            addresses.selfSign(RealDisk.open(dir));
            addresses.bind(ports::port);
        }
        ports.publish(state, problem, advice == null ? null : new WaitingPorts.Advice(advice, withoutSecrets(advice)));
    }

    void close() {
        if (ports != null) {
            ports.close();
            ports = null;
        }
    }
}
