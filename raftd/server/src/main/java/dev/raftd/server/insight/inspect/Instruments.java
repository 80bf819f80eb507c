package dev.raftd.server.insight.inspect;

import dev.raftd.condition.Conditions;
import dev.raftd.recording.FlightRecorder;
import dev.raftd.server.insight.journey.JourneyRecorder;
import org.jspecify.annotations.Nullable;

/// Measurements that a replica records and an [Inspector] reads.
///
/// @param stalls   stalls of the whole process
/// @param readys   the most recent Readys
/// @param recorder null if recording is disabled
public record Instruments(Counters counters, Conditions conditions, Traffic traffic, LoopMonitor loop, ProcessStalls stalls,
        ReadyRing readys,
        JourneyRecorder journeys, OverwrittenEntries overwritten,
        @Nullable FlightRecorder recorder) {}
