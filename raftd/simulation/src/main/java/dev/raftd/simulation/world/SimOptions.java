package dev.raftd.simulation.world;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The options of a simulation. Together with the seed, they fully determine a run.
///
/// @param faultMillis duration of the fault phase, which precedes the recovery phase. It assumes an election timeout of one second and
///                    is scaled to the actual timeout
/// @param membersMax  maximum number of initial members
/// @param clientsMax  maximum number of clients
/// @param without     kinds of faults to disable; see [#kinds]
/// @param faults      the planned faults to inject, by position in the plan; null for all
/// @param focus       if not empty, every seed has exactly these kinds of faults, at a high rate
/// @param trace       whether to record the last events of each member, which slows down the run
public record SimOptions(long faultMillis, int membersMax, int clientsMax, Set<String> without, @Nullable Set<Integer> faults,
        Set<String> focus, boolean trace) {
    /// The options used by tests.
    public static final int MEMBERS_DEFAULT = 7;
    public static final int CLIENTS_DEFAULT = 8;
    public static final SimOptions DEFAULT = new SimOptions(15_000, MEMBERS_DEFAULT, CLIENTS_DEFAULT, Set.of(), null, Set.of(), false);

    public SimOptions {
        without = Set.copyOf(without);
        faults = faults == null ? null : Set.copyOf(faults);
        focus = Set.copyOf(focus);
        without.forEach(FaultKind::valueOf);
        focus.forEach(FaultKind::valueOf);
        if (faultMillis < 0 || membersMax < 1 || clientsMax < 1) {
            throw new IllegalArgumentException("faultMillis must not be negative; membersMax and clientsMax must be positive");
        }
    }

    /// All kinds of faults.
    public static Set<String> kinds() {
        return Stream.of(FaultKind.values()).map(Enum::name).collect(Collectors.toCollection(TreeSet::new));
    }

    boolean allows(FaultKind kind) {
        return !without.contains(kind.name());
    }

    boolean has(int fault) {
        return faults == null || faults.contains(fault);
    }

    public SimOptions withTrace(boolean on) {
        return new SimOptions(faultMillis, membersMax, clientsMax, without, faults, focus, on);
    }

    public SimOptions withFaultMillis(long millis) {
        return new SimOptions(millis, membersMax, clientsMax, without, faults, focus, trace);
    }

    public SimOptions withFaults(@Nullable Set<Integer> only) {
        return new SimOptions(faultMillis, membersMax, clientsMax, without, only, focus, trace);
    }

    /// Gives every seed exactly these kinds of faults, at a high rate. This helps find bugs that need several of them at once.
    public SimOptions withFocus(Set<String> kinds) {
        return new SimOptions(faultMillis, membersMax, clientsMax, without, faults, kinds, trace);
    }

    public SimOptions without(FaultKind kind) {
        Set<String> more = new TreeSet<>(without);
        more.add(kind.name());
        return new SimOptions(faultMillis, membersMax, clientsMax, more, faults, focus, trace);
    }

    public SimOptions withSizes(int members, int clients) {
        return new SimOptions(faultMillis, members, clients, without, faults, focus, trace);
    }
}
