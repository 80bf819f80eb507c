package dev.raftd.server.insight.inspect;

import dev.raftd.InvariantError;
import dev.raftd.MemberIds;
import dev.raftd.api.BackupStatus;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.api.JourneyPart;
import dev.raftd.api.LiveFrame;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.LogResponse;
import dev.raftd.api.OverwrittenResponse;
import dev.raftd.api.ReadyResponse.EntryReadys;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.TlsEvidence;
import dev.raftd.api.Workload;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.Storage;
import dev.raftd.recording.FlightRecorder;
import dev.raftd.recording.SavedRing;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.insight.inspect.Inspection.EntrySelector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Implements [Inspection]. Thread-safe: reads the core on the raft loop and the disk in the background.
public final class Inspector implements Inspection {
    /// Values from the member's configuration.
    ///
    /// @param electionTicks       ticks without a leader after which the member campaigns
    /// @param uncommittedBytesMax size limit for uncommitted entries, above which a leader rejects writes
    /// @param inflightsMax        maximum number of unacknowledged appends per member
    public record MemberSettings(StatusResponse.MemberIdentity self, long tickMillis, int electionTicks, long uncommittedBytesMax,
            int inflightsMax) {}

    /// What other components add to the member's status and evidence. The suppliers must not block.
    public record Reports(Supplier<@Nullable BackupStatus> backup, Supplier<@Nullable FollowStatus> follow, Supplier<TlsEvidence> tls) {
        public static final Reports NONE = new Reports(() -> null, () -> null, () -> new TlsEvidence(List.of(), List.of()));
    }

    private static final String STARTED = "started";
    private static final long RECENT_STARTS_MILLIS = 60_000;

    private final StatusResponse.MemberIdentity self;
    private final ObservedMember member;
    private final Instruments instruments;
    private final LogReader log;
    private final StatusReporter statusReporter;
    private final DiagnosticsReporter diagnostics;
    private final LiveView live;
    private final Executor background;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final IncidentLog incidents = new IncidentLog();
    private final IncidentWatch watch;
    private final LocalDiagnosis diagnosis = new LocalDiagnosis(incidents);
    private final ClientIncidents clientIncidents = new ClientIncidents(incidents);
    private final LeaderChanges leaderChanges = new LeaderChanges();
    private final LogProgress progress = new LogProgress();
    private final WriteRates writeRates = new WriteRates();
    private final SampleLog samples;
    /// The status at the last sample, for metrics.
    private volatile @Nullable StatusResponse lastStatus;
    /// The evidence at the last sample; null if this member followed a leader.
    private volatile @Nullable Evidence lastEvidence;
    /// The evidence at the last sample, for the margin's metric; null unless this member was the leader.
    private volatile @Nullable Evidence lastLeaderEvidence;

    /// @param background runs tasks that may read from the disk
    /// @param clock      wall-clock time, for display only
    public Inspector(MemberSettings settings, ObservedMember member, Instruments instruments, Storage log, Executor background,
            LongSupplier nanoTime,
            InstantSource clock, Reports reports) {
        self = settings.self;
        this.member = member;
        this.instruments = instruments;
        this.log = new LogReader(log);
        this.background = background;
        this.clock = clock;
        this.nanoTime = nanoTime;
        watch = new IncidentWatch(settings, incidents);
        statusReporter = new StatusReporter(self, instruments, this.log, nanoTime, reports);
        diagnostics = new DiagnosticsReporter(settings, instruments.counters(), this.log, leaderChanges, progress, writeRates, nanoTime,
                this::recentStarts, reports.tls);
        samples = new SampleLog(progress, instruments.counters());
        live = new LiveView(instruments.traffic(), clock);
    }

    /// Adds the member's metrics to a registry.
    public void exportTo(PrometheusRegistry registry) {
        new ReplicaMetrics(registry, member::observe, instruments, nanoTime);
        new ProgressMetrics(registry, () -> lastStatus, member::observe, progress);
        MarginMetrics.register(registry, () -> lastLeaderEvidence);
        new IncidentMetrics(registry, incidents, watch, clientIncidents);
    }

    /// Records the start of this process as an incident.
    ///
    /// @param previousEnd how this member's previous process ended
    public void started(String previousEnd) {
        incidents.add(new Incident(clock.millis(), STARTED, self.id(), "this member started; " + previousEnd));
    }

    private int recentStarts() {
        return (int) incidents.since(clock.millis() - RECENT_STARTS_MILLIS).stream().filter(i -> i.code().equals(STARTED)).count();
    }

    /// Records incidents and samples, and refreshes the metrics. Call it once a second, on one thread.
    public void sample() {
        long nowNanos = nanoTime.getAsLong();
        long nowMillis = clock.millis();
        instruments.stalls().sample(nowNanos);
        Observation observed = member.observe();
        leaderChanges.sample(observed.view().leader(), observed.view().term(), nowMillis);
        long syncMillis = instruments.counters().syncs.recentMaxNanos(nowNanos) / 1_000_000;
        watch.sample(observed, instruments.conditions().alarms(), syncMillis, nowMillis);
        samples.sample(observed.peers().links(), lastStatus, syncMillis, nowMillis);
        diagnosis.sample(diagnostics.isLoopResponsive(observed) ? lastEvidence : diagnostics.evidence(observed), nowMillis);
        // if the mailbox is full, the metrics keep the previous status
        member.onLoop(raft -> {
            Observation now = member.observe();
            StatusResponse status = statusReporter.status(raft, now);
            progress.add(nowNanos, status.log().lastIndex(), now.disk().log().syncedBytes());
            Counters counters = instruments.counters();
            writeRates.add(
                    now.view().term(),
                    new WriteRates.WriteTotals(nanoTime.getAsLong(), counters.appended.sum(), now.disk().log().syncedBytes(),
                            counters.commits.count.sum(), counters.commits.totalNanos.sum()));
            lastStatus = status;
            lastEvidence = diagnostics.sampledEvidence(raft, now, status, member.waiting());
            lastLeaderEvidence = now.view().leads() ? diagnostics.evidenceWithoutSizes(raft, now, status, member.waiting()) : null;
        });
    }

    /// Records the trouble that clients cause. Call it once a second, on the thread that calls [#sample].
    public void sampleClients(Workload workload, UnaryOperator<Workload> withoutKeys) {
        clientIncidents.sample(workload, withoutKeys, clock.millis());
    }

    /// Builds the status and the evidence and diagnoses them, for the simulation. Call it between two turns of the raft loop, instead of
    /// [#sample]. It queues no work and reads no entries from the disk, so it does not change the run.
    ///
    /// @param index the entry to locate, 0 for none
    public void sampleNow(RawNode raft, long index) {
        Observation observed = member.observe();
        StatusResponse status = statusReporter.status(raft, observed);
        Supplier<Evidence> evidence = diagnostics.evidence(raft, observed, status, member.waiting(), index);
        // building a leader's complete evidence would read from the disk
        boolean leads = raft.diagnostics().leading() != null;
        diagnosis.sample(leads ? diagnostics.sampledEvidence(raft, observed, status, member.waiting()) : evidence.get(), clock.millis());
    }

    /// The part of [#sample] from which the evidence gets the age of missing entries, for the simulation.
    public void sampleProgressNow(RawNode raft) {
        progress.add(nanoTime.getAsLong(), raft.logState().lastIndex(), member.observe().disk().log().syncedBytes());
    }

    /// The evidence for the simulation, without the sizes of missing entries. Like [#sampleNow], it does not change the run.
    public Evidence evidenceNow(RawNode raft) {
        Observation observed = member.observe();
        return diagnostics.evidenceWithoutSizes(raft, observed, statusReporter.status(raft, observed), member.waiting());
    }

    /// The shortage of memory or processor time at the last sample, null if there was none. Call it on the thread that calls
    /// [#sample].
    public @Nullable Incident shortage() {
        return watch.shortage();
    }

    /// The records that must survive a restart, by name.
    public Map<String, SavedRecords<?>> savedRecords() {
        return Map.of("incidents", incidents.records(), "samples", samples.records(), "leaders", leaderChanges.records());
    }

    @Override
    public IncidentsResponse incidents(long sinceMillis) {
        List<Incident> all = Stream.concat(clientIncidents.ongoingSinceBefore(sinceMillis), incidents.since(sinceMillis).stream()).toList();
        return new IncidentsResponse(self.id(), all, samples.since(sinceMillis));
    }

    private void runOnLoop(Consumer<RawNode> read, Reply<?> reply) {
        if (!member.onLoop(read)) {
            instruments.counters().overloaded.increment();
            reply.failed(Failure.overloaded());
        }
    }

    private StatusResponse status(RawNode raft) {
        return statusReporter.status(raft, member.observe());
    }

    @Override
    public void status(Reply<StatusResponse> reply) {
        runOnLoop(raft -> reply.ok(status(raft)), reply);
    }

    @Override
    public void why(long index, Reply<Evidence> reply) {
        boolean queued = diagnostics.isLoopResponsive(member.observe()) && member.onLoop(raft -> {
            Observation observed = member.observe();
            Supplier<Evidence> evidence = diagnostics.evidence(raft, observed, statusReporter.status(raft, observed), member.waiting(),
                    index);
            background.execute(() -> reply.ok(evidence.get()));
        });
        if (!queued) {
            reply.ok(diagnostics.evidence(member.observe()));
        }
    }

    @Override
    public void live(boolean always, Reply<Optional<LiveFrame>> reply) {
        runOnLoop(raft -> reply.ok(live.frame(raft, status(raft), member.observe().view().members(), always)), reply);
    }

    @Override
    public void watch(boolean enabled) {
        instruments.traffic().setCounting(enabled);
    }

    @Override
    public void log(long from, long to, int limit, Reply<LogResponse> reply) {
        runOnLoop(raft -> {
            LogReader.LogRange range = log.range(raft, from, to, limit);
            background.execute(() -> reply.answer(read(range)));
        }, reply);
    }

    @Override
    public void overwritten(Reply<OverwrittenResponse> reply) {
        runOnLoop(raft -> reply.ok(instruments.overwritten().report(raft::term)), reply);
    }

    /// A read error only affects this request; the member halts when the raft loop needs the entry.
    private Result<LogResponse> read(LogReader.LogRange range) {
        List<LogEntry> entries;
        try {
            entries = log.read(range);
        } catch (StorageException | InvariantError e) {
            return new Result.Failed<>(Failure.notApplied(ErrorCode.INTERNAL, "cannot read the log: " + e.getMessage()));
        }
        return new Result.Ok<>(new LogResponse(self.id(), log.status(range.marks()), entries, range.next(entries)));
    }

    @Override
    public void journey(EntrySelector selector, Reply<JourneyPart> reply) {
        runOnLoop(raft -> {
            JourneyReporter reporter = new JourneyReporter(self.id(), member.observe().view(), instruments.journeys());
            switch (reporter.find(selector, clock)) {
                case Result.Failed<JourneyReporter.FoundJourney>(Failure failure) -> reply.failed(failure);
                case Result.Ok<JourneyReporter.FoundJourney>(JourneyReporter.FoundJourney found) -> {
                    LogReader.LogRange range = log.range(raft, found.index(), found.index(), 1);
                    background.execute(() -> reply.ok(found.with(read(range))));
                }
            }
        }, reply);
    }

    @Override
    public void recording(Reply<SavedRing> reply) {
        FlightRecorder recorder = instruments.recorder();
        if (recorder == null) {
            reply.failed(
                    Failure.notApplied(ErrorCode.RECORDING_OFF, MemberIds.member(self.id()) + " does not record events"));
        } else {
            runOnLoop(raft -> reply.ok(recorder.save()), reply);
        }
    }

    @Override
    public List<ReadyTrace> lastReadys(int count) {
        return instruments.readys().last(count);
    }

    @Override
    public EntryReadys readysOf(long index) {
        return instruments.readys().ofEntry(index);
    }

    @Override
    public AutoCloseable followReadys(Consumer<ReadyTrace> consumer) {
        return instruments.readys().follow(consumer);
    }
}
