package dev.raftd.server.start.upkeep;

import static dev.raftd.server.base.task.Task.NEVER;
import static java.util.stream.Collectors.joining;

import dev.raftd.MemberIds;
import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.access.gate.WorkloadGate;
import dev.raftd.server.base.exit.LostDataException;
import dev.raftd.server.base.exit.StateDiffersException;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.base.task.Task;
import dev.raftd.server.insight.inspect.HistoryFiles;
import dev.raftd.server.insight.inspect.Inspector;
import dev.raftd.server.lifecycle.archive.Archiver;
import dev.raftd.server.lifecycle.follow.CopyDriver;
import dev.raftd.server.network.net.EventLoops;
import dev.raftd.server.network.tls.MemberTls;
import dev.raftd.server.network.tls.TlsSettings;
import dev.raftd.server.network.transport.HttpTransport;
import dev.raftd.server.network.transport.PeerDialer;
import dev.raftd.server.network.transport.ProcessNotice;
import dev.raftd.server.protocol.etcd.EtcdServices;
import dev.raftd.server.protocol.http.ClientServer;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.guard.AddressKeeper;
import dev.raftd.server.replica.guard.DirectoryWatch;
import dev.raftd.server.replica.host.FatalHandler;
import dev.raftd.server.replica.statecheck.StateCheck;
import dev.raftd.server.start.process.G1Collector;
import dev.raftd.server.start.process.HeapWarning;
import dev.raftd.server.start.process.ServiceManager;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.store.members.MemberView;
import dev.raftd.why.CauseCode;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The periodic tasks of a running member.
///
/// @param acknowledgedIndex asks the listed members, because any sender can claim a loss; null without self-repair
public record TaskTable(MemberConfig config, Tasks tasks, Subjects member, Ports ports, @Nullable LongSupplier acknowledgedIndex,
        FatalHandler fatal) implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TaskTable.class);
    private static final long SECOND = 1_000;
    private static final long READY_CHECK_MILLIS = 20;
    /// A target that does not answer must not keep the member from stopping.
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);
    /// The thread for tasks that never block.
    private static final String TIMER = "timer";
    /// The thread for tasks that wait for other members.
    private static final String CHECKS = "hash-check";
    private static final String OPENING = "the readiness check";
    private static final String SAVING = "saving the history";
    private static final String STARTING_COPY = "the start of the copy";

    public record Subjects(Replica replica, Gate gate, EtcdServices etcd, CopyDriver copy, @Nullable Archiver archiver,
            HistoryFiles history, DirectoryWatch directory, AddressKeeper addresses) {}

    public record Ports(ClientServer clients, HttpTransport peers, MemberTls tls, PeerDialer dialer) {}

    public void start(PrometheusRegistry registry) {
        warnAboutTheMachine();
        SpaceSampler space = new SpaceSampler(member.replica, member.gate.space().tracker());
        space.exportTo(registry);
        tasks.start(rows(space));
        AtomicBoolean isCopying = new AtomicBoolean();
        ports.clients.onTick(() -> {
            member.etcd.tick();
            member.gate.resizeClientMemory();
            if (member.copy.hasSource() && !isCopying.getAndSet(true)) {
                tasks.wake(STARTING_COPY);
            }
        });
    }

    /// The columns are the name, the thread, the first pause, the period and the work.
    private List<Task> rows(SpaceSampler space) {
        Conditions conditions = member.replica.conditions();
        List<Task> rows = new ArrayList<>(List.of(
                new Task(STARTING_COPY, TIMER, NEVER, this::startCopy),
                Task.of("the connection check", TIMER, SECOND, SECOND,
                        () -> ports.clients.reportConnectionLimit(conditions, System.nanoTime())),
                Task.of("the check of the peer port", TIMER, SECOND, SECOND, this::checkPeerPort),
                Task.of("keeping the verdict on the store", CHECKS, SECOND, SECOND, member.replica::keepVerdict),
                Task.of("the check of the store's size", CHECKS, 0, SECOND, space),
                member.directory.task(acknowledgedIndex != null),
                Task.of(SAVING, "history", NEVER, NEVER, member.history::saveDue),
                Task.of("the incident check", CHECKS, SECOND, SECOND, this::recordIncidents)));
        long hashMillis = config.timing().hashCheck().toMillis();
        if (!config.timing().hashCheck().isZero()) {
            // soon after the start, because a member with a corrupt store serves wrong data until then
            rows.add(Task.of("the store hash check", CHECKS, Math.min(SECOND, hashMillis), hashMillis, stateCheck()::run));
        }
        if (acknowledgedIndex != null) {
            StateCheck check = stateCheck();
            rows.add(Task.of("the check for a replacement", CHECKS, SECOND, SECOND, () -> haltIfReplaceable(check)));
            rows.add(Task.of("the check of the log", CHECKS, SECOND, SECOND, () -> haltIfEntriesAreLost(acknowledgedIndex)));
        }
        if (!config.security().tls().equals(TlsSettings.BothPorts.NONE)) {
            rows.add(Task.of("the check of the certificates", "certificates", 0, SECOND, () -> ports.tls.check(conditions)));
        }
        if (member.archiver != null) {
            rows.addAll(member.archiver.tasks());
        }
        HeapWarning.task(this::indexBytes, text -> notifyPeers(CauseCode.MEMORY_SHORT.toString(), text), tasks::wake).ifPresent(rows::add);
        rows.addAll(G1Collector.tasks(this::indexBytes));
        return rows;
    }

    /// Adds the tasks of a member that serves clients.
    public void startServing() {
        Readiness readiness = new Readiness(tasks.now(), config.process().readyTimeout().toMillis(), this::read);
        tasks.start(List.of(Task.of("the report to systemd", TIMER, 0, SECOND, this::reportStatus),
                member.addresses.task(), new Task(OPENING, TIMER, 0, () -> openToClients(readiness))));
    }

    /// Archives the last entries, if the target accepts them in time. Call it while the member still leads.
    @Override
    public void close() {
        // a late answer must neither halt the stopping member nor store a verdict
        tasks.interrupt(CHECKS);
        Archiver archiver = member.archiver;
        if (archiver != null) {
            tasks.finish(Archiver.CHUNK_THREAD, () -> archiver.writeChanges(true), FLUSH_TIMEOUT);
            archiver.close();
        }
        tasks.close();
    }

    /// A member of an ordinary cluster does without the threads of a copy.
    private long startCopy() {
        tasks.start(member.copy.tasks());
        return NEVER;
    }

    private StateCheck stateCheck() {
        return new StateCheck(member.replica.comparison(), ports.peers.hashes());
    }

    /// After either of these halts, the next start repairs the member.
    private void haltIfReplaceable(StateCheck check) {
        if (check.mayBeReplaced(member.replica.leader()) && member.replica.isVerdictStored()
                && !member.replica.conditions().has(Effects.REMOVED)) {
            fatal.halt(new StateDiffersException(config.id()));
        }
    }

    private void haltIfEntriesAreLost(LongSupplier survey) {
        long acknowledged = member.replica.conditions().has(Effects.ENTRIES_MISSING) ? survey.getAsLong() : 0;
        if (acknowledged > 0) {
            var _ = member.replica.onLoop(raft -> {
                if (raft.logState().lastIndex() < acknowledged) {
                    fatal.halt(LostDataException.entriesMissing(acknowledged, raft.logState().lastIndex()));
                }
            });
        }
    }

    private void checkPeerPort() {
        if (member.replica.view().store().auth().isEnabled()) {
            ports.tls.usersEnabled(config.listeners().peers().stream().allMatch(Address::isSecure));
        }
    }

    private void recordIncidents() {
        Inspector inspector = member.replica.inspection();
        inspector.sample();
        Incident shortage = inspector.shortage();
        if (shortage != null) {
            notifyPeers(shortage.code(), shortage.detail());
        }
        inspector.sampleClients(member.gate.workload().sample(), WorkloadGate::withoutKeys);
        tasks.wake(SAVING);
    }

    /// A member that is short of memory or CPU may be too slow to answer `raftctl why` itself.
    private void notifyPeers(String code, String text) {
        new ProcessNotice(null, code, text).send(ports.dialer, config.id(), ports.peers.peerUrls(), ports.dialer.timeouts().notice());
    }

    private void warnAboutTheMachine() {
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
        return member.replica.view().store().countedIndexBytes();
    }

    private void reportStatus() {
        ServiceManager.status(status());
        if (!ports.clients.takesCalls() && member.replica.leader() != 0) {
            // a restart would begin the transfer of a large snapshot again
            ServiceManager.extendStart();
        }
    }

    private String status() {
        MemberView view = member.replica.view();
        String alarms = member.replica.conditions().alarms().stream().map(alarm -> "; alarm " + alarm.code()).collect(joining());
        int voters = view.conf().voters().size();
        if (view.leader() == 0) {
            String need = voters == 0 ? "" : ", which needs a quorum of " + MajorityConfig.quorum(voters) + " of " + voters + " voters";
            return "waiting for a leader" + need + "; see 'raftctl why'" + alarms;
        }
        if (!ports.clients.takesCalls()) {
            return "catching up with the cluster" + alarms;
        }
        if (view.leads()) {
            return "serving as the leader" + alarms;
        }
        return (view.isVoter(config.id()) ? "serving as a follower of " : "learning from ") + MemberIds.member(view.leader()) + alarms;
    }

    private CompletableFuture<Result<?>> read() {
        CompletableFuture<Result<?>> answer = new CompletableFuture<>();
        member.replica.awaitCommitted(result -> {
            answer.complete(result);
            if (result instanceof Result.Ok<Long>) {
                tasks.wake(OPENING);
            }
        });
        return answer;
    }

    private long openToClients(Readiness readiness) {
        Replica replica = member.replica;
        long leader = replica.leader();
        boolean hasLeader = leader != 0 && ports.peers.links().stream().noneMatch(link -> link.peer() == leader && !link.connected());
        var facts = new Readiness.Facts(hasLeader, replica.isPublished(), replica.isReady(), replica.refusesRequests(),
                replica.view().store().appliedIndex() + ports.peers.snapshotBytesMax());
        for (Readiness.Milestone milestone : readiness.advance(tasks.now(), facts)) {
            switch (milestone) {
                case TAKES_CALLS -> {
                    ports.clients.takeCalls();
                    LOG.info("serving client traffic{}", readiness.hasCaughtUp() ? "" : " without having caught up; see 'raftctl why'");
                }
                case HEALTHY -> ports.clients.completeArrival();
                case READY -> reportReady(readiness.hasCaughtUp() && facts.isReady());
            }
        }
        return readiness.isOver() ? NEVER : READY_CHECK_MILLIS;
    }

    /// Programs that start members wait for this line.
    private void reportReady(boolean servesAll) {
        if (!servesAll) {
            // the text up to the semicolon is etcd's; test suites look for it
            LOG.warn("startEtcd: timed out waiting for the ready notification; until this member has caught up with a leader, "
                    + "only serializable reads succeed");
        }
        LOG.info("ready to serve client requests");
        ServiceManager.status(status());
        ServiceManager.notify("READY=1");
    }
}
