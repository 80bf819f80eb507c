package dev.raftd.simulation.deployment;

import dev.raftd.api.Member;
import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.lifecycle.repair.JoinRules;
import dev.raftd.server.lifecycle.repair.RepairRules;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.DerivedIds;
import dev.raftd.server.start.startup.StartPlan;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.simulation.faults.Nemesis;
import dev.raftd.simulation.world.FaultKind;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimOptions;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Machines whose members decide how to start, as real ones do, with their archive and their source.
public final class Deployment {
    public static final RepairRules.RepairPolicy POLICY = new RepairRules.RepairPolicy("token", 3, new JoinRules(false, false, List.of()));
    /// The scripts choose which volumes to harm and which members to change, and their waits need equal clocks.
    private static final SimOptions OPTIONS = SimOptions.DEFAULT.withTrace(true).without(FaultKind.DATA_LOST).without(FaultKind.DAMAGE)
            .without(FaultKind.MEMBERS).without(FaultKind.CLOCK_RATES);
    private static final long START_EPOCH_SECONDS = 1_800_000_000;
    private static final long CLONE_NUMBERS_FROM = 100;

    public final World world;
    public final StartRules rules;
    public final Nemesis nemesis;
    /// Without the clones.
    public final List<SimNode> machines = new ArrayList<>();
    /// Whether the members check their directories and addresses. Other scenarios change the files of running members.
    public boolean checksPlaces;
    /// What a question finds at an address that no machine has.
    public Occupant.Presence unusedAddresses = Occupant.Presence.NO_MEMBER;
    /// Null if the members have no `--backup-to`.
    public @Nullable SimBackup backup;
    /// Null if the members have no `--follow`.
    public @Nullable SimCopy copy;
    /// The highest format level of the members that start from now on.
    public int levelMax = FormatLevel.NEWEST;
    private long clones;

    /// @param sizes         the possible numbers of founders
    /// @param smallLogBytes the size at which half of the runs truncate the log
    public Deployment(long seed, List<Integer> sizes, long smallLogBytes) {
        SeededRandom random = new SeededRandom(seed);
        int founders = random.fork("size").pick(sizes);
        world = new World(seed, OPTIONS, RunParameters.drawWithDefaults(random, OPTIONS, founders, smallLogBytes));
        world.skipSeconds(START_EPOCH_SECONDS);
        rules = new StartRules(world, foundedBy(founders));
        world.observer = rules;
        nemesis = new Nemesis(world);
        nemesis.healAll();
        for (int i = 0; i < founders; i++) {
            var _ = addMachine(founders);
        }
    }

    /// @param listed number of members in the machine's options
    public SimNode addMachine(int listed) {
        int number = machines.size() + 1;
        machines.add(add(number, "m" + number, url(number), new SimService(this, number, listed)));
        return machines.getLast();
    }

    /// Another machine with the options of the original, and with a copy of its volume.
    public SimNode addClone(SimNode original, String url) {
        clones++;
        SimNode clone = add(CLONE_NUMBERS_FROM + clones, "clone" + clones, url, SimService.of(original).copy());
        clone.replaceVolume(original.disk().copy());
        return clone;
    }

    private SimNode add(long number, String name, String url, SimService service) {
        SimNode machine = new SimNode(world, number, name, url, service);
        world.nodes.put(number, machine);
        return machine;
    }

    /// Lists all machines in the options of each, as an operator must after the cluster has grown.
    public void updateLists() {
        machines.forEach(machine -> SimService.of(machine).listed = machines.size());
    }

    public static String url(long number) {
        return address(number).url();
    }

    private static Address address(long number) {
        return new Address("peer" + number, 2380);
    }

    static Address addressOf(SimNode machine) {
        URI url = URI.create(machine.url());
        return new Address(url.getHost(), url.getPort());
    }

    static SortedMap<Long, Address> list(int members) {
        SortedMap<Long, Address> list = new TreeMap<>();
        LongStream.rangeClosed(1, members).forEach(id -> list.put(id, address(id)));
        return list;
    }

    /// The id of the cluster that so many members would found.
    public static long foundedBy(int members) {
        return DerivedIds.cluster(list(members), POLICY.token());
    }

    /// Without the clones.
    public List<SimProcess> running() {
        return machines.stream().map(SimNode::member).filter(Objects::nonNull).toList();
    }

    /// Whether every machine is a voter that knows all others.
    public boolean isWhole() {
        List<SimProcess> running = running();
        List<Long> ids = running.stream().map(SimProcess::id).sorted().toList();
        return running.size() == machines.size() && running.stream().allMatch(member -> member.replica().isReady()
                && member.turns().conf().votersOutgoing().isEmpty()
                && member.replica().membersNow().members().stream().map(Member::id).sorted().toList().equals(ids)
                && running.stream().allMatch(other -> other.equals(member) || member.knows(other)));
    }

    /// Advances the wall clock, so that earlier repairs no longer count for the limit.
    public void skipAnHour() {
        world.skipSeconds(RepairRules.LIMIT_PERIOD_SECONDS);
    }

    /// A machine that has had all its ids of this hour must wait, even after the faults. It must recover when the hour is over.
    public void outwaitRepairLimit() {
        Instant hourAgo = world.wallClock().minusSeconds(RepairRules.LIMIT_PERIOD_SECONDS);
        for (SimNode machine : machines) {
            StartPlan.Wait waiting = SimHost.waiting(machine);
            if (waiting != null && waiting.detail().contains("repairs per hour")
                    && rules.admissionsSince(machine, hourAgo) >= POLICY.limit()) {
                world.coverage.hit("limit of repairs outwaited");
                skipAnHour();
                return;
            }
        }
    }
}
