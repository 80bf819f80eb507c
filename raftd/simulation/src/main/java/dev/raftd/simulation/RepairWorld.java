package dev.raftd.simulation;

import dev.raftd.api.Member;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.lifecycle.repair.JoinRules;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.lifecycle.repair.RepairRules;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.DerivedIds;
import dev.raftd.server.start.startup.StartPlan;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.simulation.SimulationResult.Violation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The machines, network and clock of the scenarios in which members decide how to start, and the invariants that hold at every step.
final class RepairWorld {
    static final long TICK_MILLIS = 100;
    static final int ELECTION_TICKS = 10;
    static final long SECOND = 1_000 * RunParameters.MILLIS;
    static final long DELAY_NANOS_MAX = 30 * RunParameters.MILLIS;
    static final LogConfig LOG = new LogConfig(32 << 10, 1 << 20, 0, 0, 0);
    static final RepairRules.RepairPolicy POLICY = new RepairRules.RepairPolicy("token", 3, new JoinRules(false, false, List.of()));
    /// An election timeout, and the two ticks by which the member's view of time may differ.
    private static final long HEALTHY_NANOS = (ELECTION_TICKS + 2) * TICK_MILLIS * RunParameters.MILLIS;

    /// Ends a run.
    static final class BrokenInvariant extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final String invariant;

        BrokenInvariant(String invariant, String detail) {
            super(detail);
            this.invariant = invariant;
        }
    }

    /// When an id first appeared in a store.
    private record Admission(String peerUrl, long nanos, Instant time) {}

    final EventQueue events = new EventQueue();
    final Coverage coverage = new Coverage();
    final EventTrace trace = new EventTrace(true, events);
    /// The threads that start the members.
    final SimFibers starts = new SimFibers();
    final SeededRandom random;
    final ReplicaConfig.ReplicaLimits limits;
    final List<RepairMachine> machines = new ArrayList<>();
    /// Machines that run on a copy of another one's volume.
    final List<RepairMachine> clones = new ArrayList<>();
    /// Machines with the data of an earlier history, to which the invariants of the present one do not apply.
    final List<RepairMachine> leftovers = new ArrayList<>();
    /// Machines of a majority that has acknowledged writes. None of them may exit.
    final List<RepairMachine> serving = new ArrayList<>();
    /// Whether the members check their directories and addresses. Other scenarios change the files of running members.
    boolean checksPlaces;
    /// What a connection finds at an address that no machine has.
    Occupant.Presence unusedAddresses = Occupant.Presence.NO_MEMBER;
    /// Peer URLs of the machines on one side of a partition.
    final Set<String> separated = new TreeSet<>();
    /// Peer URLs that must not get a new member.
    final Set<String> strangers = new TreeSet<>();
    /// Null if the members have no `--backup-to`.
    @Nullable
    SimBackup backup;
    /// Null if the members have no `--follow`.
    @Nullable
    SimCopy copy;
    /// The highest format level of the members that start from now on.
    int levelMax = FormatLevel.NEWEST;
    int founderCount;
    private final long seed;
    private long clusterId;
    private final Set<Long> startedIds = new TreeSet<>();
    /// See [#allowStartUnlessAnnounced].
    private final Set<Long> unannouncedIds = new TreeSet<>();
    private final Map<Long, Admission> admissions = new TreeMap<>();
    private final Map<Long, Long> hashes = new TreeMap<>();
    private int lossPercent;
    /// Names the machine in whose step the run has failed, if any.
    private String failurePlace = "";
    private long skippedSeconds = 1_800_000_000;

    /// @param sizes         the possible numbers of founders
    /// @param smallLogBytes the size at which half of the runs truncate the log
    RepairWorld(long seed, List<Integer> sizes, long smallLogBytes) {
        this.seed = seed;
        random = new SeededRandom(seed);
        founderCount = random.pick(sizes);
        clusterId = foundedBy(founderCount);
        ReplicaConfig.ReplicaLimits usual = ReplicaConfig.ReplicaLimits.DEFAULT;
        limits = new ReplicaConfig.ReplicaLimits(usual.requestTimeoutTicks(), usual.waitingMax(),
                random.percent(50) ? usual.compaction() : new ReplicaConfig.Compaction(smallLogBytes, 5), usual.promoteLagMax(),
                new ReplicaConfig.KeptReadys(1, 0), usual.flow(), usual.stalledMillis());
        for (int i = 0; i < founderCount; i++) {
            var _ = addMachine(founderCount);
        }
    }

    SimulationResult run(Runnable play) {
        Violation violation = null;
        try (starts) {
            play.run();
        } catch (BrokenInvariant e) {
            violation = violation(e.invariant, String.valueOf(e.getMessage()));
        } catch (RuntimeException | Error e) {
            violation = violation("NO_BUG",
                    ErrorText.withStackTrace(e instanceof AssertionError && e.getCause() != null ? e.getCause() : e));
        }
        return new SimulationResult(seed, violation, events.steps(), events.nowNanos(), events.hash(), coverage.counts());
    }

    void failsOn(RepairMachine machine) {
        failurePlace = failurePlace.isEmpty() ? "on " + machine.name + ": " : failurePlace;
    }

    private Violation violation(String invariant, String detail) {
        LongFunction<RepairMachine> machine = number -> machines.get((int) number - 1);
        return new Violation(invariant, failurePlace + detail, events.nowNanos(), List.of(),
                trace.lastSteps(number -> machine.apply(number).name, number -> machine.apply(number).describe()));
    }

    /// Forgets what the members did, because all of them start again from other data.
    ///
    /// @param nextClusterId 0 if no cluster may start
    void beginHistory(long nextClusterId) {
        clusterId = nextClusterId;
        startedIds.clear();
        unannouncedIds.clear();
        hashes.clear();
    }

    /// A start finds out from a member's announcement that it has run. Until a peer has applied that, the id starts once more, and the
    /// peers reject its handshake.
    void allowStartUnlessAnnounced(long id) {
        if (running().stream().map(peer -> peer.turns.store().members().get(id)).allMatch(m -> m != null && m.clientUrls() == null)) {
            unannouncedIds.add(id);
        }
    }

    /// Whether every machine is a voter that knows all others.
    boolean isWhole() {
        List<RepairMember> running = running();
        List<Long> ids = running.stream().map(member -> member.id).sorted().toList();
        return running.size() == machines.size() && running.stream().allMatch(member -> member.replica.isReady()
                && member.turns.conf().votersOutgoing().isEmpty()
                && member.replica.membersNow().members().stream().map(Member::id).sorted().toList().equals(ids)
                && running.stream().allMatch(other -> other.equals(member) || member.knows(other)));
    }

    /// @param listed number of members in the machine's options
    RepairMachine addMachine(int listed) {
        machines.add(new RepairMachine(this, machines.size() + 1, listed));
        return machines.getLast();
    }

    /// Lists all machines in the options of each, as an operator must after the cluster has grown.
    void updateLists() {
        machines.forEach(machine -> machine.listed = machines.size());
    }

    static Address address(long number) {
        return new Address("peer" + number, 2380);
    }

    static SortedMap<Long, Address> list(int members) {
        SortedMap<Long, Address> list = new TreeMap<>();
        LongStream.rangeClosed(1, members).forEach(id -> list.put(id, address(id)));
        return list;
    }

    /// The id of the cluster that so many members would found.
    static long foundedBy(int members) {
        return DerivedIds.cluster(list(members), POLICY.token());
    }

    /// The only cluster that may start.
    long clusterId() {
        return clusterId;
    }

    List<RepairMember> running() {
        return machines.stream().map(RepairMachine::member).filter(Objects::nonNull).toList();
    }

    Instant wallClock() {
        return Instant.ofEpochSecond(skippedSeconds, events.nowNanos());
    }

    /// Advances the wall clock, so that earlier repairs no longer count for the limit.
    void skipAnHour() {
        skippedSeconds += RepairRules.LIMIT_PERIOD_SECONDS;
    }

    /// A machine that has had all its ids of this hour must wait, even after the faults. It must recover when the hour is over.
    void outwaitRepairLimit() {
        Instant hourAgo = wallClock().minusSeconds(RepairRules.LIMIT_PERIOD_SECONDS);
        for (RepairMachine machine : machines) {
            StartPlan.Wait waiting = machine.waiting();
            if (waiting != null && waiting.detail().contains("repairs per hour") && admissionsSince(machine, hourAgo) >= POLICY.limit()) {
                coverage.hit("limit of repairs outwaited");
                skipAnHour();
                return;
            }
        }
    }

    void loseMessages(int percent) {
        if (percent != lossPercent) {
            trace.line(0, "the network loses " + percent + " % of the messages");
        }
        lossPercent = percent;
    }

    /// Moves a machine to the smaller side of the partition.
    void separate(RepairMachine machine) {
        trace.line(0, machine.name + " is cut off");
        separated.add(machine.url);
    }

    boolean isConnected(RepairMachine a, RepairMachine b) {
        return separated.contains(a.url) == separated.contains(b.url);
    }

    /// Runs `arrival` on the machine at a URL after a delay, unless the message is lost.
    void send(RepairMachine from, String url, Consumer<RepairMachine> arrival) {
        RepairMachine to = at(url);
        if (to != null && isConnected(from, to) && !random.percent(lossPercent)) {
            to.after(random.scaled(100_000, DELAY_NANOS_MAX), () -> arrival.accept(to));
        }
    }

    @Nullable
    RepairMachine at(String url) {
        return Stream.concat(machines.stream(), clones.stream()).filter(machine -> machine.url.equals(url)).findFirst().orElse(null);
    }

    Occupant occupant(RepairMachine asker, String url) {
        RepairMachine machine = at(url);
        if (machine == null || !isConnected(asker, machine)) {
            return Occupant.none(machine == null ? unusedAddresses : Occupant.Presence.SILENT);
        }
        RepairMember member = machine.member();
        return member == null ? Occupant.none(Occupant.Presence.NO_MEMBER) : member.asOccupant();
    }

    static void check(boolean holds, String invariant, String detail) {
        if (!holds) {
            throw new BrokenInvariant(invariant, detail);
        }
    }

    /// A second start of an id on a new directory would forget votes and entries. For a founder, it would also create a second cluster.
    void started(RepairMachine machine, Identity run, boolean isNewDirectory) {
        machine.trace("starts with the id " + run.memberId() + (isNewDirectory ? " on an empty volume" : ""));
        if (!startedIds.add(run.memberId()) && isNewDirectory) {
            check(unannouncedIds.remove(run.memberId()), "ID_REUSED",
                    machine.name + " starts with the id " + run.memberId() + " on an empty volume, but that id has run before");
            coverage.hit("unannounced id starts again");
        }
        check(clusterId != 0, "NO_FOUNDING", machine.name + " starts with the id " + run.memberId() + ", although there is an archive");
        check(run.clusterId() == clusterId, "SECOND_CLUSTER", machine.name + " starts in the cluster " + run.clusterId());
    }

    void answered(RepairMember leader, RepairAnswer answer) {
        coverage.hit("answer: " + answer.verdict());
        if (answer.verdict() == RepairAnswer.Verdict.OFFERED) {
            List<Long> voters = leader.turns.conf().voters();
            long healthy = voters.stream().filter(id -> leader.hasHeardSince(id, events.nowNanos() - HEALTHY_NANOS)).count();
            check(healthy >= MajorityConfig.quorum(voters.size()), "HEALTHY_QUORUM",
                    "the leader begins a repair with " + healthy + " healthy voters of " + voters.size());
        }
    }

    void observe(RepairMember member) {
        if (leftovers.contains(member.machine)) {
            return;
        }
        StoreState store = member.turns.store();
        events.note(store.hash());
        if (backup != null) {
            backup.observe(member.backup().source());
        }
        if (copy != null) {
            copy.observe(member);
        }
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
                check(events.nowNanos() - earlier.nanos >= RepairRules.ABANDONED_MILLIS * RunParameters.MILLIS - SECOND, "ONE_AT_A_TIME",
                        added.peerUrl() + " is admitted while " + other.peerUrl() + " is catching up");
                coverage.hit("silent learner ignored");
            }
        }
        admissions.put(added.id(), new Admission(added.peerUrl(), events.nowNanos(), wallClock()));
    }

    /// Number of new ids that a machine has received since a time of the wall clock.
    long admissionsSince(RepairMachine machine, Instant time) {
        return admissions.values().stream().filter(a -> a.peerUrl.equals(machine.url) && !a.time.isBefore(time)).count();
    }
}
