package dev.raftd.ctl.devcluster;

import dev.raftd.why.CauseCode;
import java.time.Duration;
import java.util.Set;

/// What a change of the faults has done, and how the members show that they have noticed it.
///
/// @param sentence what the command has done
/// @param causes   the members have noticed the fault when their evidence shows one of these; empty if there is nothing to notice
/// @param measuring how long the members need at least to measure the fault
public record FaultEffect(String sentence, Set<CauseCode> causes, Duration measuring) {
    public FaultEffect(String sentence, Set<CauseCode> causes) {
        this(sentence, causes, Duration.ZERO);
    }

    public FaultEffect measuredIn(Duration time) {
        return new FaultEffect(sentence, causes, time);
    }
}
