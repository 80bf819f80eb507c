package dev.raftd.server.lifecycle.recover;

import dev.raftd.MemberIds;
import dev.raftd.raftpb.HardState;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.recover.Findings.EntryFate;
import dev.raftd.server.lifecycle.recover.Findings.InspectedRange;
import dev.raftd.server.lifecycle.recover.RecoveryException.RecoveryFault;
import dev.raftd.server.store.kv.KvStore;
import java.util.ArrayList;
import java.util.List;

/// Creates a new cluster from the remains of one that lost its quorum.
public final class ClusterRecovery {
    private static final int LISTED_MAX = 1_000;

    /// The risks that the operator accepts.
    ///
    /// @param committedOnly drop all entries that are not certainly committed
    /// @param losingWrites  use a directory even though another one has a more up-to-date log
    /// @param twoClusters   create a new cluster even though the old one can continue
    public record Consent(boolean committedOnly, boolean losingWrites, boolean twoClusters) {}

    private final SurvivorAnalysis analysis;
    private final Survivor from;
    private final long lastCommitted;
    private final long lastPossiblyCommitted;
    private final long lastKept;

    private ClusterRecovery(SurvivorAnalysis analysis, Survivor from, boolean committedOnly) {
        this.analysis = analysis;
        this.from = from;
        long shared = from.matched(analysis.best());
        lastCommitted = Math.min(analysis.committed(), shared);
        lastPossiblyCommitted = Math.min(analysis.possible(), shared);
        lastKept = committedOnly ? lastCommitted : from.lastIndex();
    }

    /// @param survivors all remaining directories, including `from`
    /// @return the report, which is also written to the new directory
    /// @throws StorageException  NO_SPACE, NOT_WRITABLE, LOCKED, IO
    /// @throws RecoveryException REFUSED, MIXED, CONTRADICTION, UNUSABLE, NEWER_FORMAT, CORRUPT
    public static List<String> run(List<Survivor> survivors, Survivor from, Consent consent, TargetDirectory target)
            throws RecoveryException {
        RecoveryPlan plan = plan(survivors, from, consent, target);
        NewCluster.make(target, plan.seed(), plan.origin(), plan.report(), _ -> {});
        return plan.report();
    }

    /// The contents of the new directory, and the report on them.
    record RecoveryPlan(ClusterSeed seed, FoundersOrigin origin, List<String> report) {}

    /// Does everything except write.
    static RecoveryPlan plan(List<Survivor> survivors, Survivor from, Consent consent, TargetDirectory target) throws RecoveryException {
        if (!from.isUsable()) {
            throw new RecoveryException(RecoveryFault.CORRUPT,
                    "--from: " + from.damage() + "; " + LogAssembly.advice(survivors));
        }
        SurvivorAnalysis analysis = new SurvivorAnalysis(survivors);
        requireConsent(analysis, from, consent);
        return new ClusterRecovery(analysis, from, consent.committedOnly).plan(target);
    }

    private static void requireConsent(SurvivorAnalysis analysis, Survivor from, Consent consent) throws RecoveryException {
        if (analysis.isQuorumPresent() && !consent.twoClusters) {
            throw new RecoveryException(RecoveryFault.REFUSED,
                    "these directories contain a quorum of the voters; start these members normally; "
                            + "--i-accept-two-clusters creates a second cluster from the same data");
        }
        if (analysis.best().isMoreUpToDateThan(from) && !consent.losingWrites) {
            throw new RecoveryException(RecoveryFault.REFUSED,
                    "--from: the log of " + from.directory() + " ends at index " + from.lastIndex() + " of term " + from.lastTerm()
                            + ", but that of " + analysis.best().directory() + " ends at index " + analysis.best().lastIndex()
                            + " of term "
                            + analysis.best().lastTerm()
                            + "; use that directory, or accept the loss of acknowledged writes with --i-accept-losing-writes");
        }
    }

    private RecoveryPlan plan(TargetDirectory given) throws RecoveryException {
        if (lastKept == 0) {
            throw new RecoveryException(RecoveryFault.UNUSABLE, "--from: nothing is stored in " + from.directory()
                    + (from.lastIndex() == 0 ? "" : " that is certainly committed") + "; use another directory, or restore a backup");
        }
        KvStore former = RecoveredStore.of(from, lastKept);
        TargetDirectory target = given.passing(former.revision());
        ClusterSeed seed = ClusterSeed.of(former, from.member().term(lastKept), target);
        HardState state = from.member().hardState();
        String what = MemberIds.member(from.id()) + "'s directory " + from.directory() + " (term " + state.term()
                + ", commit " + state.commit() + ", snapshot " + from.member().snapshot().index() + ", log up to index " + from.lastIndex()
                + " of term " + from.lastTerm() + ")";
        FoundersOrigin origin = target.founders().all().size() == 1 ? FoundersOrigin.SURVIVOR : FoundersOrigin.of(former, seed);
        List<String> details = describeFates();
        if (origin == FoundersOrigin.SURVIVOR) {
            details.add("with --self-repair, skip the next step: start all members with their usual options, and the empty ones join");
        }
        return new RecoveryPlan(seed, origin, target.report(what, from.identity().clusterId(), seed, details));
    }

    private List<String> describeFates() {
        List<String> lines = new ArrayList<>();
        add(lines, "certainly committed, kept", kept(EntryFate.COMMITTED, 1, lastCommitted), false);
        add(lines, "possibly committed, now treated as committed", kept(EntryFate.POSSIBLE, lastCommitted + 1, lastPossiblyCommitted),
                true);
        add(lines, "not committed by any quorum, now treated as committed",
                kept(EntryFate.NOT_COMMITTED, lastPossiblyCommitted + 1, from.lastIndex()), true);
        addDropped(lines);
        if (analysis.missingMayHoldMore()) {
            lines.add("unknown: entries that the missing " + MemberIds.members(analysis.missing())
                    + " may have acknowledged after the end of this log are lost; "
                    + "clients may have seen higher revisions than this store's");
        }
        return lines;
    }

    private List<InspectedRange> kept(EntryFate fate, long first, long end) {
        List<InspectedRange> ranges = new ArrayList<>();
        SurvivorInspection.add(ranges, fate, from, first, Math.min(end, lastKept), fate == EntryFate.COMMITTED ? 0 : LISTED_MAX);
        return ranges;
    }

    /// Lists the dropped entries: the rest of this log after the last kept entry, and entries that only other logs contain.
    private void addDropped(List<String> lines) {
        addDropped(lines, from, lastKept + 1);
        for (Survivor other : analysis.usable()) {
            if (other != from) {
                addDropped(lines, other, other.matched(from) + 1);
            }
        }
    }

    private void addDropped(List<String> lines, Survivor survivor, long first) {
        long shared = survivor.matched(analysis.best());
        long certainEnd = Math.min(analysis.committed(), shared);
        long possibleEnd = Math.min(analysis.possible(), shared);
        String source = " (log of " + MemberIds.member(survivor.id()) + ")";
        add(lines, "CERTAINLY COMMITTED, dropped" + source, ranges(EntryFate.COMMITTED, survivor, first, certainEnd), true);
        add(lines, "possibly committed, dropped" + source,
                ranges(EntryFate.POSSIBLE, survivor, Math.max(first, certainEnd + 1), possibleEnd), true);
        add(lines, "never committed, dropped" + source,
                ranges(EntryFate.DROPPED, survivor, Math.max(first, possibleEnd + 1), survivor.lastIndex()), true);
    }

    private static List<InspectedRange> ranges(EntryFate fate, Survivor survivor, long first, long end) {
        List<InspectedRange> ranges = new ArrayList<>();
        SurvivorInspection.add(ranges, fate, survivor, first, end, LISTED_MAX);
        return ranges;
    }

    private static void add(List<String> lines, String heading, List<InspectedRange> ranges, boolean listEntries) {
        for (InspectedRange range : ranges) {
            lines.add(heading + ": indexes " + range.first() + " to " + range.last());
            if (listEntries) {
                EntryEffects.lines(range).forEach(line -> lines.add("  " + line));
            }
        }
    }
}
