package dev.raftd.server.lifecycle.recover;

import dev.raftd.api.StatusResponse.ConfigStatus;
import dev.raftd.raftpb.ConfState;
import dev.raftd.server.lifecycle.recover.Findings.EntryFate;
import dev.raftd.server.lifecycle.recover.Findings.InspectedLog;
import dev.raftd.server.lifecycle.recover.Findings.InspectedMember;
import dev.raftd.server.lifecycle.recover.Findings.InspectedRange;
import dev.raftd.server.lifecycle.recover.Findings.PendingConfig;
import dev.raftd.server.store.log.Identity;
import dev.raftd.text.PrintedCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Inspects the surviving members and recommends the next step.
public final class SurvivorInspection {
    private SurvivorInspection() {}

    /// @param survivors at least one
    /// @param entriesPerRangeMax maximum number of entries listed per range
    /// @throws RecoveryException MIXED, CONTRADICTION
    public static Findings of(List<Survivor> survivors, int entriesPerRangeMax) throws RecoveryException {
        String cluster = Identity.hex(survivors.getFirst().identity().clusterId());
        List<InspectedMember> members = survivors.stream().map(s -> s.isUsable() ? usable(s) : damaged(s)).toList();
        if (survivors.stream().noneMatch(Survivor::isUsable)) {
            return new Findings(cluster, members, 0, false, List.of(), true, List.of(),
                    "every directory is damaged: " + LogAssembly.advice(survivors));
        }
        SurvivorAnalysis analysis = new SurvivorAnalysis(survivors);
        return new Findings(cluster, members, analysis.best().id(), analysis.isQuorumPresent(), analysis.missing(),
                analysis.missingMayHoldMore(), ranges(analysis, entriesPerRangeMax), next(analysis, survivors));
    }

    private static InspectedMember damaged(Survivor s) {
        return new InspectedMember(s.directory(), s.id(), 0, 0, InspectedLog.NONE, config(ConfState.EMPTY), List.of(), s.damage(),
                List.of());
    }

    private static InspectedMember usable(Survivor s) {
        IndexedConfiguration committed = s.configurations().getFirst();
        List<PendingConfig> pending = new ArrayList<>();
        for (IndexedConfiguration c : s.configurations()) {
            if (c.index() <= s.commit()) {
                committed = c;
            } else {
                pending.add(new PendingConfig(c.index(), config(c.state())));
            }
        }
        return new InspectedMember(s.directory(), s.id(), s.member().hardState().term(), s.member().hardState().vote(),
                new InspectedLog(s.commit(), s.member().snapshot().index(), s.member().firstIndex(), s.lastIndex(), s.lastTerm()),
                config(committed.state()), pending, null, s.member().notes());
    }

    private static ConfigStatus config(ConfState c) {
        return new ConfigStatus(c.voters(), c.votersOutgoing(), c.learners(), c.learnersNext(), c.autoLeave());
    }

    private static List<InspectedRange> ranges(SurvivorAnalysis analysis, int entriesPerRangeMax) {
        List<InspectedRange> ranges = new ArrayList<>();
        add(ranges, EntryFate.COMMITTED, analysis.best(), 1, analysis.committed(), entriesPerRangeMax);
        add(ranges, EntryFate.POSSIBLE, analysis.best(), analysis.committed() + 1, analysis.possible(), entriesPerRangeMax);
        add(ranges, EntryFate.NOT_COMMITTED, analysis.best(), analysis.possible() + 1, analysis.best().lastIndex(), entriesPerRangeMax);
        ranges.addAll(dropped(analysis, entriesPerRangeMax));
        return ranges;
    }

    /// Entries that only other survivors have.
    static List<InspectedRange> dropped(SurvivorAnalysis analysis, int entriesPerRangeMax) {
        List<InspectedRange> ranges = new ArrayList<>();
        for (Survivor s : analysis.usable()) {
            add(ranges, EntryFate.DROPPED, s, s.matched(analysis.best()) + 1, s.lastIndex(), entriesPerRangeMax);
        }
        return ranges;
    }

    static void add(List<InspectedRange> ranges, EntryFate fate, Survivor survivor, long first, long last, int entriesPerRangeMax) {
        if (first <= last) {
            ranges.add(EntryEffects.range(fate, survivor, first, last, entriesPerRangeMax));
        }
    }

    private static String next(SurvivorAnalysis analysis, List<Survivor> survivors) {
        if (analysis.isQuorumPresent()) {
            return "these directories contain a quorum of the voters: start these members normally; no recovery is needed, and nothing is "
                    + "lost";
        }
        if (analysis.usable().size() < survivors.size()) {
            return LogAssembly.advice(survivors);
        }
        if (analysis.best().lastIndex() == 0) {
            return "these directories contain no entries: find the other members' directories, or restore a backup with 'raftd restore'";
        }
        String missing = analysis.missing().stream().map(Long::toUnsignedString).collect(Collectors.joining(", "));
        return "find the data " + (analysis.missing().size() == 1 ? "directory of member " : "directories of members ") + missing
                + " and include them in another inspection; if they are permanently lost: raftd recover apply --as-new-cluster --from "
                + PrintedCommand.join(analysis.best().directory()) + " --data-dir NEW --id ID";
    }
}
