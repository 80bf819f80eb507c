package dev.raftd.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.recording.FlightRecorder;
import dev.raftd.recording.RecorderConfig;
import dev.raftd.recording.Recording;
import dev.raftd.recording.RecordingException;
import dev.raftd.recording.Replay;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Recordings of fuzz runs replay to exactly the same Readys. `-Drecord.seed=N` repeats a seed, and `-Drecord.events=1000000` sets the
/// total number of replayed events.
@Tag("random")
final class RecordedFuzzTest {
    private static final boolean FULL = Boolean.getBoolean("full");
    private static final int STEPS = 6_000;
    private static long nanos;
    private static long backNanosMax;
    private static final InstantSource CLOCK = InstantSource.fixed(Instant.ofEpochSecond(1_700_000_000));

    @Test
    void recordingsOfAllNodesReplayToTheSameBytes() {
        Long only = Long.getLong("record.seed");
        if (only != null) {
            replayed(only, 64 << 20, 1_600);
            return;
        }
        long wanted = Long.getLong("record.events", FULL ? 100_000 : 10_000);
        long events = 0;
        for (long seed = 0; events < wanted; seed++) {
            events += replayed(seed, 16 << 20, 100_000);
        }
        System.out.printf(Locale.ROOT, "replayed %d events, %d events/s, the slowest step back took %d us%n", events,
                events * 1_000_000_000L / nanos, backNanosMax / 1_000);
    }

    @Test
    void aRecordingThatLostItsBeginningReplaysToTheSameBytes() {
        LongStream.range(0, FULL ? 20 : 3).forEach(seed -> assertThat(replayed(seed, 1 << 20, 160)).isPositive());
    }

    private static long replayed(long seed, long memoryBytes, int eventsMax) {
        List<FlightRecorder> recorders = new ArrayList<>();
        long[] nanos = new long[1];
        new FuzzRun(seed, id -> {
            RecorderConfig.Origin origin = new RecorderConfig.Origin(id, "00", "test");
            FlightRecorder recorder = new FlightRecorder(new RecorderConfig(origin, memoryBytes, eventsMax, CLOCK, () -> nanos[0] += 1_000),
                    null);
            recorders.add(recorder);
            return recorder;
        }).run(STEPS);
        long events = 0;
        for (FlightRecorder recorder : recorders) {
            assertThat(recorder.lostEvents()).isZero();
            events += replay(recorder, "seed " + seed);
        }
        return events;
    }

    /// CPU time does not depend on other processes.
    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /// Jumps from the last event to other events and back.
    private static void measureGoingBack(Replay replay) throws RecordingException {
        long first = replay.recording().firstSeq();
        long last = replay.recording().lastSeq();
        for (int i = 1; i < 4 && first <= last; i++) {
            long begun = cpuNanos();
            replay.goTo(first + (last - first) * i / 4);
            backNanosMax = Math.max(backNanosMax, cpuNanos() - begun);
            replay.goTo(last);
        }
    }

    private static long replay(FlightRecorder recorder, String what) {
        try {
            Recording recording = Recording.parse(recorder.save().toBytes());
            Replay replay = new Replay(recording);
            long begun = cpuNanos();
            for (Replay.ReplayStep step = replay.next(); step != null; step = replay.next()) {
                if (step.difference() != null) {
                    throw new AssertionError(what + ", node " + recording.origin().node() + ", event " + step.event().seq() + " "
                            + step.event().input() + ": " + step.difference());
                }
            }
            nanos += cpuNanos() - begun;
            measureGoingBack(replay);
            assertThat(recording.isComplete()).isTrue();
            return recording.eventCount();
        } catch (RecordingException e) {
            throw new AssertionError(what, e);
        }
    }
}
