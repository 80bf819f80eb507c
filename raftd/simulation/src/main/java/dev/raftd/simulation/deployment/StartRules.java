package dev.raftd.simulation.deployment;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.MILLIS;
import static dev.raftd.simulation.world.RunParameters.SECOND;

import dev.raftd.quorum.MajorityConfig;
import dev.raftd.raftpb.Message;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.lifecycle.repair.RepairRules;
import dev.raftd.server.start.process.ExitReason;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.members.MemberView;
import dev.raftd.simulation.world.BrokenInvariant;
import dev.raftd.simulation.world.Observer;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.StateText;
import dev.raftd.simulation.world.World;
import java.time.Instant;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The invariants of a [Deployment] that hold at every step.
public final class StartRules implements Observer {
    /// When an id first appeared in a store.
    private record Admission(String peerUrl, long nanos, Instant time) {}

    private static final class Observed {
        /// How long the process has run. Its pauses do not count, because a pause can follow any check that the process makes.
        long runNanos;
        long lastTurnNanos;
        /// The value of [#runNanos] at the last message of each peer.
        final Map<Long, Long> heardNanos = new TreeMap<>();
        /// The view after the last turn.
        @Nullable
        MemberView view;
    }

    /// Machines with the data of an earlier history, to which the invariants of the present one do not apply.
    public final List<SimNode> leftovers = new ArrayList<>();
    /// Machines of a majority that has acknowledged writes. None of them may exit.
    public final List<SimNode> serving = new ArrayList<>();
    /// Peer URLs that must not get a new member.
    public final Set<String> strangers = new TreeSet<>();
    public int founderCount;
    private final World world;
    private final Set<Long> startedIds = new TreeSet<>();
    /// See [#allowStartUnlessAnnounced].
    private final Set<Long> unannouncedIds = new TreeSet<>();
    private final Map<Long, Admission> admissions = new TreeMap<>();
    private final Map<Long, Long> hashes = new TreeMap<>();
    private final IdentityHashMap<SimProcess, Observed> processes = new IdentityHashMap<>();
    private long clusterId;

    StartRules(World world, long clusterId) {
        this.world = world;
        this.clusterId = clusterId;
        founderCount = world.parameters.members();
    }

    /// The only cluster that may start.
    public long clusterId() {
        return clusterId;
    }

    /// Forgets what the members did, because all of them start again from other data.
    ///
    /// @param nextClusterId 0 if no cluster may start
    public void beginHistory(long nextClusterId) {
        clusterId = nextClusterId;
        startedIds.clear();
        unannouncedIds.clear();
        hashes.clear();
    }

    /// A start finds out from a member's announcement that it has run. Until a peer has applied that, the id starts once more, and the
    /// peers reject its handshake.
    public void allowStartUnlessAnnounced(long id) {
        if (world.running().stream().map(peer -> peer.turns().store().members().get(id))
                .allMatch(m -> m != null && m.clientUrls() == null)) {
            unannouncedIds.add(id);
        }
    }

    /// A second start of an id on a new directory would forget votes and entries. For a founder, it would also create a second cluster.
    void starting(SimProcess process, boolean isNewDirectory) {
        String start = "starts with the id " + process.id() + (isNewDirectory ? " on an empty volume" : "");
        process.node().trace(start);
        if (!startedIds.add(process.id()) && isNewDirectory) {
            check(unannouncedIds.remove(process.id()), "ID_REUSED", "a member " + start + ", but that id has run before");
            world.coverage.hit("unannounced id starts again");
        }
        check(clusterId != 0, "NO_FOUNDING", "a member " + start + ", although there is an archive");
        check(process.identity().clusterId() == clusterId, "SECOND_CLUSTER",
                "a member starts in the cluster " + process.identity().clusterId());
    }

    void exiting(SimNode machine, ExitReason reason) {
        check(!serving.contains(machine), "MAJORITY_SERVES", machine.name() + " exits with " + reason.code());
    }

    @Override
    public void received(SimProcess process, Message m) {
        Observed observed = observe(process);
        observed.heardNanos.put(m.from(), observed.runNanos);
    }

    /// A loop takes a turn at each tick, so a longer gap is a pause.
    private Observed observe(SimProcess process) {
        Observed observed = processes.computeIfAbsent(process, _ -> new Observed());
        observed.runNanos += Math.min(world.events.nowNanos() - observed.lastTurnNanos, world.parameters.tickMillis() * MILLIS);
        observed.lastTurnNanos = world.events.nowNanos();
        return observed;
    }

    void answered(SimProcess leader, RepairAnswer answer) {
        world.coverage.hit("answer: " + answer.verdict());
        if (answer.verdict() == RepairAnswer.Verdict.OFFERED) {
            Observed observed = observe(leader);
            // an election timeout, and the two ticks by which the member's view of time may differ
            long sinceNanos = observed.runNanos - world.parameters.electionNanos() - 2 * world.parameters.tickMillis() * MILLIS;
            Map<Long, Long> heard = observed.heardNanos;
            List<Long> voters = leader.turns().conf().voters();
            long healthy = voters.stream().filter(id -> id == leader.id() || heard.getOrDefault(id, Long.MIN_VALUE) >= sinceNanos).count();
            check(healthy >= MajorityConfig.quorum(voters.size()), "HEALTHY_QUORUM",
                    "the leader begins a repair with " + healthy + " healthy voters of " + voters.size());
        }
    }

    @Override
    public void afterLoop(SimProcess member) {
        MemberView view = member.replica().view();
        Observed observed = observe(member);
        MemberView before = observed.view;
        observed.view = view;
        if (before == null || view.leader() != before.leader() || view.state() != before.state()) {
            member.node().trace("becomes " + StateText.of(member.turns().status()));
        }
        if (before != null && !view.conf().equals(before.conf())) {
            member.node().trace("has " + StateText.of(view.conf()));
        }
        if (leftovers.contains(member.node())) {
            return;
        }
        boolean hasApplied = before == null || before.store().appliedIndex() != view.store().appliedIndex();
        FullDaemon.of(member).checkArchiveAndSource(hasApplied);
        if (hasApplied) {
            checkStore(view.store());
        }
    }

    private void checkStore(StoreState store) {
        world.events.note(store.hash());
        if (hashes.computeIfAbsent(store.appliedIndex(), _ -> store.hash()) != store.hash()) {
            throw new BrokenInvariant("SAME_STORE", "two members have different stores at index " + store.appliedIndex());
        }
        for (MemberInfo info : store.members().values()) {
            if (info.id() > founderCount && !admissions.containsKey(info.id())) {
                admitted(info, store);
            }
        }
    }

    private void admitted(MemberInfo added, StoreState store) {
        check(!strangers.contains(added.peerUrl()), "NO_STRANGER", added.peerUrl() + " joins a cluster with users on its own request");
        for (MemberInfo other : store.members().values()) {
            Admission earlier = admissions.get(other.id());
            if (earlier != null && other.plannedRole().willBePromoted()) {
                check(world.events.nowNanos() - earlier.nanos >= RepairRules.ABANDONED_MILLIS * MILLIS - SECOND, "ONE_AT_A_TIME",
                        added.peerUrl() + " is admitted while " + other.peerUrl() + " is catching up");
                world.coverage.hit("silent learner ignored");
            }
        }
        admissions.put(added.id(), new Admission(added.peerUrl(), world.events.nowNanos(), world.wallClock()));
    }

    /// Number of new ids that a machine has received since a time of the wall clock.
    public long admissionsSince(SimNode machine, Instant time) {
        return admissions.values().stream().filter(a -> a.peerUrl.equals(machine.url()) && !a.time.isBefore(time)).count();
    }
}
