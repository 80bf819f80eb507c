package dev.raftd.server.insight.inspect;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.JourneyPart;
import dev.raftd.api.LogResponse;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.insight.inspect.Inspection.EntrySelector;
import dev.raftd.server.insight.journey.EntryTimes;
import dev.raftd.server.insight.journey.JourneyRecorder;
import dev.raftd.server.store.members.MemberView;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates this member's part of a journey for the API. Called on the raft loop.
final class JourneyReporter {
    private static final int CLOCK_READINGS = 5;
    /// The error from rounding a timestamp to microseconds.
    private static final long ROUNDING_ERROR_NANOS = 1_000;

    private final long self;
    private final MemberView view;
    private final JourneyRecorder journeys;

    JourneyReporter(long self, MemberView view, JourneyRecorder journeys) {
        this.self = self;
        this.view = view;
        this.journeys = journeys;
    }

    /// A journey part that still lacks its entry's text. The text comes from the log, unless the entry has been compacted.
    record FoundJourney(JourneyPart part, boolean empty) {
        long index() {
            return part.index();
        }

        JourneyPart with(Result<LogResponse> log) {
            List<LogEntry> entries = log instanceof Result.Ok<LogResponse>(LogResponse seen) ? seen.entries() : List.of();
            String text = entries.stream().filter(e -> e.index() == part.index() && e.term() == part.term()).map(LogEntry::text).findFirst()
                    .orElse(null);
            return withText(empty ? "" : text);
        }

        private JourneyPart withText(@Nullable String text) {
            return new JourneyPart(part.member(), part.role(), part.index(), part.term(), part.type(), text, part.voters(),
                    part.votersOutgoing(), part.originMicros(), part.stages(), part.exchanges(), part.originErrorNanos());
        }
    }

    Result<FoundJourney> find(EntrySelector selector, InstantSource clock) {
        if (!journeys.isEnabled()) {
            return failed("this member was started with --journey-entries 0, so it records no journeys");
        }
        long index = switch (selector) {
            case EntrySelector.At at -> at.index();
            case EntrySelector.OfKey of -> journeys.lastWriteOf(of.key());
            case EntrySelector.OfRevision of -> journeys.writeOf(of.revision());
            case EntrySelector.LastCommand last -> journeys.lastCommand();
        };
        EntryTimes times = index == 0 ? null : journeys.entryTimes(index);
        return times == null ? failed(whyNotRecorded(selector)) : new Result.Ok<>(found(times, clock));
    }

    private static Result<FoundJourney> failed(String detail) {
        return new Result.Failed<>(Failure.notApplied(ErrorCode.JOURNEY_NOT_RECORDED, detail));
    }

    private String whyNotRecorded(EntrySelector selector) {
        String member = MemberIds.member(self);
        return switch (selector) {
            case EntrySelector.At at when at.index() > journeys.newest() ->
                "entry " + at.index() + " has not been appended to the log of " + member + " since it was started";
            case EntrySelector.At at -> "entry " + at.index() + " is not recorded on " + member + ", which keeps the last "
                    + journeys.capacity() + " entries appended since it started, up to index " + journeys.newest();
            case EntrySelector.OfKey of ->
                "there is no write of this key among the last " + journeys.capacity() + " entries that " + member
                        + " appended since it started";
            case EntrySelector.OfRevision of when of.revision() > view.store().revision() ->
                member + " has not reached revision " + of.revision() + ", but only " + view.store().revision();
            case EntrySelector.OfRevision of -> "revision " + of.revision() + " was not created by one of the last " + journeys.capacity()
                    + " entries that " + member + " appended since it started";
            case EntrySelector.LastCommand last -> member + " has not appended a write since it started";
        };
    }

    private FoundJourney found(EntryTimes times, InstantSource clock) {
        long origin = times.origin();
        ClockOrigin start = clockOrigin(clock);
        long originMicros = (start.nanos + origin) / 1_000;
        String role = JourneyPart.roleName(view.leads(), view.isLearner(self));
        JourneyPart part = new JourneyPart(self, role, times.index(), times.term(), times.type(), null, view.conf().voters(),
                view.conf().votersOutgoing(), originMicros, times.stages(origin, journeys.reportedNanos(times.index())),
                journeys.exchanges(times.index(), origin),
                start.errorNanos + ROUNDING_ERROR_NANOS);
        return new FoundJourney(part, times.isEmpty());
    }

    /// The origin of the recorded times.
    ///
    /// @param nanos      since the Unix epoch
    /// @param errorNanos error bound
    private record ClockOrigin(long nanos, long errorNanos) {}

    /// Reads both clocks several times and uses the reading with the smallest error.
    private ClockOrigin clockOrigin(InstantSource clock) {
        ClockOrigin best = new ClockOrigin(0, Long.MAX_VALUE);
        for (int i = 0; i < CLOCK_READINGS; i++) {
            long before = journeys.now();
            Instant wall = clock.instant();
            long errorNanos = Math.ceilDiv(journeys.now() - before, 2);
            if (errorNanos < best.errorNanos) {
                best = new ClockOrigin(wall.getEpochSecond() * 1_000_000_000L + wall.getNano() - before - errorNanos, errorNanos);
            }
        }
        return best;
    }
}
