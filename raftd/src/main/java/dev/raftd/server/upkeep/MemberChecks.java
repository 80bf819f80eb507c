package dev.raftd.server.upkeep;

import static java.util.stream.Collectors.joining;

import dev.raftd.MemberIds;
import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.server.gate.WorkloadGate;
import dev.raftd.server.http.ClientServer;
import dev.raftd.server.inspect.HistoryFiles;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.membership.MemberView;
import dev.raftd.server.net.EventLoops;
import dev.raftd.server.process.HeapWarning;
import dev.raftd.server.process.LostDataException;
import dev.raftd.server.process.ProcessExit;
import dev.raftd.server.process.ServiceManager;
import dev.raftd.server.process.StateDiffersException;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.settings.Address;
import dev.raftd.server.settings.MemberConfig;
import dev.raftd.server.space.SpaceTracker;
import dev.raftd.server.statecheck.StateCheck;
import dev.raftd.server.tls.MemberTls;
import dev.raftd.server.tls.TlsSettings;
import dev.raftd.server.transport.HashClient;
import dev.raftd.server.transport.PeerDialer;
import dev.raftd.server.transport.ProcessNotice;
import dev.raftd.server.upkeep.Schedule.Lane;
import dev.raftd.why.CauseCode;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Schedules what a running member checks about itself.
public record MemberChecks(MemberConfig config, Replica replica, PeerDialer dialer, Schedule schedule) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberChecks.class);
    private static final Duration READY_CHECK = Duration.ofMillis(20);
    private static final Duration NOTICE_TIMEOUT = Duration.ofMillis(300);

    /// The first comparison runs soon after startup, because a member with a corrupt store serves wrong data until then.
    public void compareStores() {
        schedule.everySecond(Lane.HASH_CHECK, "keeping the verdict on the store", replica::keepVerdict);
        Duration period = config.timing().hashCheck();
        if (!period.isZero()) {
            StateCheck check = new StateCheck(replica.comparison(), new HashClient(dialer));
            schedule.every(period, Collections.min(List.of(Schedule.SECOND, period)), Lane.HASH_CHECK, "the store hash check", check::run);
        }
    }

    /// Ends the process if the store differs and may be replaced, or if the log lacks entries that the member has acknowledged. The
    /// next start then repairs the member.
    ///
    /// @param acknowledgedIndex asks the listed members, because anybody can send a message that claims a loss
    public void haltForRepair(LongSupplier acknowledgedIndex, ProcessExit exit) {
        StateCheck check = new StateCheck(replica.comparison(), new HashClient(dialer));
        schedule.everySecond(Lane.HASH_CHECK, "the check for a replacement", () -> {
            if (check.mayBeReplaced(replica.leader()) && replica.isVerdictStored() && !replica.view().removed()) {
                exit.halt(new StateDiffersException(config.id()));
            }
        });
        schedule.everySecond(Lane.HASH_CHECK, "the check of the log", () -> {
            long acknowledged = replica.mayHaveLostEntries() ? acknowledgedIndex.getAsLong() : 0;
            if (acknowledged > 0) {
                var _ = replica.onLoop(raft -> {
                    if (raft.logState().lastIndex() < acknowledged) {
                        exit.halt(LostDataException.entriesMissing(acknowledged, raft.logState().lastIndex()));
                    }
                });
            }
        });
    }

    public void watchPorts(ClientServer clients, MemberTls tls) {
        schedule.everySecond(Lane.TIMER, "the connection check",
                () -> clients.reportConnectionLimit(replica.instruments().alarms(), System.nanoTime()));
        schedule.everySecond(Lane.TIMER, "the check of the peer port", () -> {
            if (replica.view().store().auth().isEnabled()) {
                tls.usersEnabled(config.listeners().peers().stream().allMatch(Address::isSecure));
            }
        });
        if (!config.security().tls().equals(TlsSettings.BothPorts.NONE)) {
            schedule.every(Schedule.SECOND, Duration.ZERO, Lane.CERTIFICATES, "the check of the certificates",
                    () -> tls.check(replica.instruments().alarms(), config.id()));
        }
    }

    public void sampleSpace(SpaceTracker tracker, PrometheusRegistry registry) {
        SpaceSampler space = new SpaceSampler(replica, tracker, config.storage().size().raisesAlarm());
        space.exportTo(registry);
        schedule.every(Schedule.SECOND, Duration.ZERO, Lane.HASH_CHECK, "the check of the store's size", space);
    }

    /// Also notifies the other members of a memory or CPU shortage, because this member may be too slow to answer `raftctl why` itself.
    public void recordIncidents(WorkloadGate workload, HistoryFiles history, Supplier<Collection<String>> peerUrls) {
        BiConsumer<String, String> notify = (code, text) -> new ProcessNotice(null, code, text).send(dialer, config.id(), peerUrls.get(),
                NOTICE_TIMEOUT);
        schedule.everySecond(Lane.HASH_CHECK, "the incident check", () -> {
            replica.inspection().sample();
            Incident shortage = replica.inspection().shortage();
            if (shortage != null) {
                notify.accept(shortage.code(), shortage.detail());
            }
            replica.inspection().sampleClients(workload.sample(), WorkloadGate::withoutKeys);
            schedule.offer(Lane.HISTORY, "saving the history", history::saveDue);
        });
        HeapWarning.start(this::indexBytes, text -> notify.accept(CauseCode.MEMORY_SHORT.toString(), text));
    }

    public void warnAboutTheMachine() {
        long indexBytes = indexBytes();
        if (indexBytes > config.storage().size().indexBytesMax()) {
            LOG.warn(
                    "the index of the store has {} bytes, but the limit in this member's heap is {}, so puts are rejected; delete keys and "
                            + "compact, or set a larger heap with RAFTD_JAVA_OPTS=-Xmx..., and a larger --index-limit if it is set",
                    indexBytes, config.storage().size().indexBytesMax());
        }
        config.machineWarnings().forEach(warning -> LOG.warn("{}", warning));
        String notNative = EventLoops.whyNotNative();
        if (notNative != null) {
            LOG.warn("using Java's slower network transport, because Netty's epoll library cannot be loaded: {}", notNative);
        }
    }

    private long indexBytes() {
        try (StoreView store = replica.store()) {
            return store.usage().indexBytes();
        }
    }

    /// Keeps systemd's status line up to date.
    public void reportStatus() {
        schedule.every(Schedule.SECOND, Duration.ZERO, Lane.TIMER, "the report to systemd", () -> ServiceManager.status(status()));
    }

    private String status() {
        MemberView view = replica.view();
        String alarms = replica.instruments().alarms().list().stream().map(alarm -> "; alarm " + alarm.code()).collect(joining());
        int voters = view.conf().voters().size();
        if (view.leader() == 0) {
            String need = voters == 0 ? "" : ", which needs a quorum of " + MajorityConfig.quorum(voters) + " of " + voters + " voters";
            return "waiting for a leader" + need + "; see 'raftctl why'" + alarms;
        }
        if (view.leads()) {
            return "serving as the leader" + alarms;
        }
        return (view.isVoter(config.id()) ? "serving as a follower of " : "learning from ") + MemberIds.member(view.leader()) + alarms;
    }

    /// Logs once that this member can serve all requests. Programs that start members wait for this line.
    ///
    /// @param startNanos when the member began to serve clients
    public void reportReady(long startNanos) {
        long timeoutNanos = config.process().readyTimeout().toNanos();
        boolean timedOut = timeoutNanos > 0 && System.nanoTime() - startNanos > timeoutNanos;
        if (!replica.isReady() && !timedOut) {
            schedule.after(READY_CHECK, Lane.TIMER, () -> reportReady(startNanos));
            return;
        }
        if (!replica.isReady()) {
            // the text up to the semicolon is etcd's; test suites look for it
            LOG.warn("startEtcd: timed out waiting for the ready notification; until there is a leader, only serializable reads succeed");
        }
        LOG.info("ready to serve client requests");
        ServiceManager.status(status());
        ServiceManager.notify("READY=1");
    }
}
