package dev.raftd.server.insight.inspect;

import dev.raftd.InvariantError;
import dev.raftd.api.Evidence;
import dev.raftd.api.Evidence.Ballot;
import dev.raftd.api.Evidence.Election;
import dev.raftd.api.Evidence.EntryPlace;
import dev.raftd.api.Evidence.Lag;
import dev.raftd.api.Evidence.LeaderEvidence;
import dev.raftd.api.Evidence.RefusedVote;
import dev.raftd.api.Evidence.Rejection;
import dev.raftd.api.Evidence.UncommittedData;
import dev.raftd.api.Evidence.WaitingRequests;
import dev.raftd.api.Evidence.Writer;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.StatusResponse.PeerStatus;
import dev.raftd.api.TlsEvidence;
import dev.raftd.quorum.Vote;
import dev.raftd.raft.Diagnostics;
import dev.raftd.raft.LogState;
import dev.raftd.raft.RawNode;
import dev.raftd.server.base.disk.StorageException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Collects a member's [Evidence]. Omits the raft loop's part if the loop does not answer.
final class DiagnosticsReporter {
    /// Maximum number of missing entries whose sizes are summed.
    private static final int LAG_ENTRIES_MAX = 1_000;

    /// The part that requires the raft loop.
    private record LoopEvidence(@Nullable StatusResponse status, @Nullable Election election, @Nullable LeaderEvidence leading,
            @Nullable WaitingRequests waiting, @Nullable EntryPlace entry) {
        static final LoopEvidence UNKNOWN = new LoopEvidence(null, null, null, null, null);
    }

    private final Inspector.MemberSettings settings;
    private final long tickMillis;
    private final Counters counters;
    private final Supplier<TlsEvidence> tls;
    private final LogReader log;
    private final LeaderChanges leaderChanges;
    private final LogProgress progress;
    private final WriteRates writeRates;
    private final GrowthSamples growth = new GrowthSamples();
    private final LongSupplier nanoTime;
    private final IntSupplier recentStarts;

    DiagnosticsReporter(Inspector.MemberSettings settings, Counters counters, LogReader log, LeaderChanges leaderChanges,
            LogProgress progress, WriteRates writeRates, LongSupplier nanoTime, IntSupplier recentStarts, Supplier<TlsEvidence> tls) {
        this.tls = tls;
        this.settings = settings;
        tickMillis = settings.tickMillis();
        this.counters = counters;
        this.log = log;
        this.leaderChanges = leaderChanges;
        this.progress = progress;
        this.writeRates = writeRates;
        this.nanoTime = nanoTime;
        this.recentStarts = recentStarts;
    }

    /// Whether the raft loop will answer soon, that is, it is not in a long turn and its mailbox is not full.
    boolean isLoopResponsive(Observation observed) {
        return observed.loop().turnMillis() < settings.electionTicks() * tickMillis && !observed.loop().full();
    }

    /// Called on the raft loop.
    ///
    /// @param index the requested entry, 0 for none
    /// @return a supplier of the evidence; call it on another thread, because it may read from disk
    Supplier<Evidence> evidence(RawNode raft, Observation observed, StatusResponse status, WaitingRequests waiting, long index) {
        Diagnostics diagnostics = raft.diagnostics();
        LogState logMarks = raft.logState();
        EntryPlace entry = index == 0 ? null : place(raft, logMarks, index);
        Election election = election(diagnostics, raft.term(logMarks.lastIndex()));
        if (diagnostics.leading() == null) {
            return () -> evidence(observed, new LoopEvidence(status, election, null, waiting, entry));
        }
        LogReader.LogRange range = log.range(raft, lowestMatch(status) + 1, 0, LAG_ENTRIES_MAX);
        return () -> evidence(observed,
                new LoopEvidence(status, election, leading(diagnostics, diagnostics.leading(), lags(status, entries(range)), observed),
                        waiting,
                        entry));
    }

    /// The evidence for [LocalDiagnosis], or null if this member follows a leader. Omits the sizes of missing entries, which would require
    /// a disk read. Called once a second on the raft loop.
    @Nullable
    Evidence sampledEvidence(RawNode raft, Observation observed, StatusResponse status, WaitingRequests waiting) {
        growth.add(logEnd(observed, status));
        boolean follows = raft.diagnostics().leading() == null && observed.view().leader() != 0;
        return follows ? null : evidenceWithLags(raft, observed, status, waiting, List.of());
    }

    /// Has the number and the age of the entries that each member lacks, but not their size, which would require a disk read.
    Evidence evidenceWithoutSizes(RawNode raft, Observation observed, StatusResponse status, WaitingRequests waiting) {
        return evidenceWithLags(raft, observed, status, waiting, lags(status, List.of()));
    }

    private Evidence evidenceWithLags(RawNode raft, Observation observed, StatusResponse status, WaitingRequests waiting, List<Lag> lags) {
        Diagnostics diagnostics = raft.diagnostics();
        Election election = election(diagnostics, raft.term(status.log().lastIndex()));
        LeaderEvidence leading = diagnostics.leading() == null ? null : leading(diagnostics, diagnostics.leading(), lags, observed);
        return evidence(observed, new LoopEvidence(status, election, leading, waiting, null));
    }

    /// The evidence without the raft loop's part.
    Evidence evidence(Observation observed) {
        return evidence(observed, LoopEvidence.UNKNOWN);
    }

    private Evidence evidence(Observation observed, LoopEvidence loopPart) {
        StatusResponse.MemberIdentity self = settings.self();
        return new Evidence(self.id(), self.clusterId(), tickMillis, settings.electionTicks(),
                observed.notServingReason() == null ? null : observed.notServingReason().toString(), observed.view().state().toString(),
                observed.view().term(), observed.view().leader(), leaderChanges.count(), recentStarts.getAsInt(),
                observed.view().members(), loopPart.status, loopPart.election, loopPart.leading, loopPart.waiting, loopPart.entry,
                observed.loop(), observed.cpu(), writer(observed, loopPart.status), observed.peers().heard(), observed.peers().links(),
                tls.get(),
                counters.valueReads.evidence(nanoTime.getAsLong()), null);
    }

    private GrowthSamples.LogEnd logEnd(Observation observed, StatusResponse status) {
        return new GrowthSamples.LogEnd(nanoTime.getAsLong(), status.log().stable().stableIndex(), observed.disk().log().syncedBytes());
    }

    private Writer writer(Observation observed, @Nullable StatusResponse status) {
        Observation.DiskView disk = observed.disk();
        SyncTimes syncs = counters.syncs;
        long nowNanos = nanoTime.getAsLong();
        return new Writer(disk.status().full(), disk.status().freeBytes(), disk.queued(), disk.writeMillis(),
                new Evidence.RecentSyncs(syncs.lastNanos() / 1_000_000, syncs.repeatedNanos(nowNanos) / 1_000_000,
                        syncs.recentMinNanos(nowNanos) / 1_000_000),
                status == null ? null : growth.until(logEnd(observed, status)));
    }

    private static EntryPlace place(RawNode raft, LogState logMarks, long index) {
        if (index > logMarks.lastIndex()) {
            return new EntryPlace(index, 0, "absent");
        }
        if (index < logMarks.firstIndex()) {
            return new EntryPlace(index, Math.max(0, raft.term(index)), "compacted");
        }
        return new EntryPlace(index, raft.term(index), LogReader.place(index, logMarks));
    }

    private Election election(Diagnostics d, long lastTerm) {
        List<Ballot> votes = d.votes().entrySet().stream().map(e -> new Ballot(e.getKey(), e.getValue() == Vote.GRANTED)).toList();
        List<RefusedVote> refusals = d.refusals().stream().map(r -> new RefusedVote(r.candidate(), r.pre(), r.term(),
                r.reason().name().toLowerCase(Locale.ROOT), r.logTerm(), r.index(), millisAgo(d, r.tick()))).toList();
        return new Election(d.electionElapsed() * tickMillis, d.electionTimeout() * tickMillis, d.inLease(), d.promotable(),
                d.changeUnapplied(), lastTerm, votes, refusals);
    }

    private LeaderEvidence leading(Diagnostics d, Diagnostics.LeaderDiagnostics l, List<Lag> lags, Observation observed) {
        List<Rejection> rejections = l.rejections().stream().map(r -> new Rejection(r.peer(), r.index(), r.hint(), millisAgo(d, r.tick())))
                .toList();
        return new LeaderEvidence(new UncommittedData(l.uncommittedBytes(), settings.uncommittedBytesMax(), millisAgo(d, l.limitHitTick())),
                settings.inflightsMax(),
                l.pendingConfIndex(), l.firstIndexOfTerm(), l.readsUnconfirmed(), l.readsEarly(), millisAgo(d, l.transferTick()),
                rejections, lags, writeRates.recent(), observed.view().unusedId());
    }

    private long millisAgo(Diagnostics diagnostics, long tick) {
        return tick < 0 ? -1 : (diagnostics.tick() - tick) * tickMillis;
    }

    private static long lowestMatch(StatusResponse status) {
        return status.peers().stream().mapToLong(PeerStatus::match).min().orElse(status.log().lastIndex());
    }

    /// An unreadable log is ignored here; the member halts when the raft loop needs the entry.
    private List<LogEntry> entries(LogReader.LogRange range) {
        try {
            return log.read(range);
        } catch (StorageException | InvariantError e) {
            return List.of();
        }
    }

    private List<Lag> lags(StatusResponse status, List<LogEntry> missing) {
        Map<Long, Integer> sizes = new TreeMap<>();
        missing.forEach(e -> sizes.put(e.index(), e.sizeBytes()));
        long last = status.log().lastIndex();
        return status.peers().stream().filter(p -> p.match() < last).map(p -> {
            List<Integer> missingSizes = sizes.entrySet().stream().filter(e -> e.getKey() > p.match()).map(Map.Entry::getValue).toList();
            return new Lag(p.id(), last - p.match(), missingSizes.stream().mapToLong(Integer::longValue).sum(),
                    missingSizes.size() < last - p.match(), progress.millisBehind(p.match()));
        }).toList();
    }
}
