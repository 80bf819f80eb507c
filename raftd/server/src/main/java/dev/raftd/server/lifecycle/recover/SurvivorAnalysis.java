package dev.raftd.server.lifecycle.recover;

import dev.raftd.MemberIds;
import dev.raftd.quorum.AckedIndexer;
import dev.raftd.quorum.JointConfig;
import dev.raftd.server.store.log.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Determines which entries were committed, from the logs of the surviving members.
///
///     best log    | … certainly committed … | … possibly committed … | … not committed … | only missing members may have more
///                 1                 committed()              possible()             lastIndex()
///
/// The best log is the most up-to-date one, as Raft compares them. By leader completeness, it contains every committed entry that any
/// survivor has; entries that only other logs contain were never committed.
///
/// A leader counts acknowledgements against its applied configuration, and the logs do not show which configuration that was. An entry is
/// therefore certainly committed only if it has a quorum in every configuration that may have been in force, and possibly committed if it
/// may have reached a quorum in any of them.
final class SurvivorAnalysis {
    private final List<Survivor> usable;
    private final Survivor best;
    private final long committed;
    private final long possible;
    private final boolean missingMayHoldMore;

    /// @param survivors at least one must be usable
    /// @throws RecoveryException MIXED, CONTRADICTION
    SurvivorAnalysis(List<Survivor> survivors) throws RecoveryException {
        requireOneCluster(survivors);
        usable = survivors.stream().filter(Survivor::isUsable).toList();
        best = mostUpToDate(usable);
        requireConsistent();
        long knownCommit = usable.stream().mapToLong(Survivor::commit).max().orElse(0);
        committed = Math.max(knownCommit, provenByPresentLogs(knownCommit));
        long highestPossible = highestPossiblyCommitted();
        possible = Math.max(committed, Math.min(best.lastIndex(), highestPossible));
        missingMayHoldMore = highestPossible == Long.MAX_VALUE;
    }

    private static void requireOneCluster(List<Survivor> survivors) throws RecoveryException {
        TreeSet<Long> ids = new TreeSet<>();
        for (Survivor survivor : survivors) {
            long cluster = survivor.identity().clusterId();
            if (cluster != survivors.getFirst().identity().clusterId()) {
                throw new RecoveryException(RecoveryException.RecoveryFault.MIXED,
                        survivors.getFirst().directory() + " belongs to cluster "
                                + Identity.hex(survivors.getFirst().identity().clusterId())
                                + ", " + survivor.directory() + " to " + Identity.hex(cluster) + "; use directories of one cluster");
            }
            if (!ids.add(survivor.id())) {
                throw new RecoveryException(RecoveryException.RecoveryFault.MIXED,
                        "two of the directories belong to " + MemberIds.member(survivor.id()) + "; use the one that the member used last");
            }
        }
    }

    private static Survivor mostUpToDate(List<Survivor> usable) {
        Survivor best = usable.getFirst();
        for (Survivor survivor : usable) {
            best = survivor.isMoreUpToDateThan(best) ? survivor : best;
        }
        return best;
    }

    /// An entry that one member knew to be committed must be in the best log, unless a directory is an old copy.
    private void requireConsistent() throws RecoveryException {
        for (Survivor survivor : usable) {
            if (survivor.matched(best) < survivor.commit()) {
                throw new RecoveryException(RecoveryException.RecoveryFault.CONTRADICTION,
                        "entry " + survivor.commit() + " is committed in "
                                + survivor.directory() + ", but missing in the more up-to-date log of " + best.directory()
                                + "; one of them is an outdated copy or was modified: omit it");
            }
        }
    }

    /// An entry of the last term is committed if a quorum of voters has it and none of them has moved to a later term: every later leader
    /// then has the entry, too.
    private long provenByPresentLogs(long knownCommit) {
        long term = best.lastTerm();
        long proven = Long.MAX_VALUE;
        for (IndexedConfiguration configuration : candidateConfigurations(knownCommit)) {
            proven = Math.min(proven, configuration.voters().committedIndex(id -> ackedIn(term, id)));
        }
        return proven > knownCommit && proven <= best.lastIndex() && best.member().term(proven) == term ? proven : knownCommit;
    }

    private long ackedIn(long term, long id) {
        Survivor voter = find(id);
        return voter == null || voter.member().hardState().term() != term ? AckedIndexer.UNKNOWN : voter.matched(best);
    }

    /// The highest index that may have reached a quorum, assuming that the missing members had all entries; `Long.MAX_VALUE` if the missing
    /// members form a quorum by themselves.
    private long highestPossiblyCommitted() {
        List<IndexedConfiguration> inForce = candidateConfigurations(committed);
        long highest = inForce.isEmpty() ? Long.MAX_VALUE : 0;
        for (IndexedConfiguration configuration : inForce) {
            long index = configuration.voters().committedIndex(this::highestPossibleAck);
            highest = index > configuration.index() ? Math.max(highest, index) : highest;
        }
        return highest;
    }

    private long highestPossibleAck(long id) {
        Survivor voter = find(id);
        return voter == null ? Long.MAX_VALUE : voter.matched(best);
    }

    /// The configurations that a leader may have used to count acknowledgements: the committed one, its predecessor (in force until the
    /// leader applied the change), and those that result from uncommitted changes in the log.
    private List<IndexedConfiguration> candidateConfigurations(long upTo) {
        List<IndexedConfiguration> all = best.configurations();
        int at = configurationPosition(upTo);
        return all.subList(Math.max(0, at - 1), all.size()).stream().filter(IndexedConfiguration::hasVoters).toList();
    }

    private int configurationPosition(long index) {
        List<IndexedConfiguration> all = best.configurations();
        int at = 0;
        while (at + 1 < all.size() && all.get(at + 1).index() <= index) {
            at++;
        }
        return at;
    }

    private @Nullable Survivor find(long id) {
        return usable.stream().filter(s -> s.id() == id).findFirst().orElse(null);
    }

    Survivor best() {
        return best;
    }

    List<Survivor> usable() {
        return usable;
    }

    /// The last index that is certainly committed.
    long committed() {
        return committed;
    }

    /// The last index that may be committed.
    long possible() {
        return possible;
    }

    /// Whether the missing members may have acknowledged entries that no survivor has.
    boolean missingMayHoldMore() {
        return missingMayHoldMore;
    }

    /// The committed configuration.
    IndexedConfiguration configuration() {
        return best.configurations().get(configurationPosition(committed));
    }

    /// The configurations after changes in the best log that are not certainly committed.
    List<IndexedConfiguration> pending() {
        return best.configurations().stream().filter(c -> c.index() > committed).toList();
    }

    /// Whether the present members form a quorum, now and after the changes in the log.
    boolean isQuorumPresent() {
        List<IndexedConfiguration> all = new ArrayList<>(pending());
        all.add(configuration());
        return all.stream().allMatch(c -> c.hasVoters() && c.isQuorum(id -> find(id) != null));
    }

    /// The voters whose logs are missing, from the committed configuration and all later ones.
    List<Long> missing() {
        TreeSet<Long> missing = new TreeSet<>(Long::compareUnsigned);
        JointConfig voters = configuration().voters();
        missing.addAll(voters.ids().toList());
        pending().forEach(c -> missing.addAll(c.voters().ids().toList()));
        usable.forEach(s -> missing.remove(s.id()));
        return List.copyOf(missing);
    }
}
