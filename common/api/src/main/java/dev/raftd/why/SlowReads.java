package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;
import dev.raftd.text.DurationText;
import java.util.List;
import java.util.Optional;

/// Detects that a member's reads of values wait for its disk.
///
/// A thread that loses its processor during a read also measures a slow read. That affects few of the reads, and never for much longer than
/// the pauses of the whole process.
final class SlowReads {
    /// One read must have been waiting this long, or the slow reads of ten seconds must have taken this long together.
    private static final long WAITED_MILLIS_MIN = 2_000;
    private static final int SLOW_COUNT_MIN = 3;
    /// At least one in this many reads must be slow.
    private static final int SLOW_DIVISOR = 10;

    private SlowReads() {}

    static Optional<Cause> of(Evidence e) {
        Evidence.ValueReads reads = e.valueReads();
        if (reads == null) {
            return Optional.empty();
        }
        long waitedMillisMin = WAITED_MILLIS_MIN + SLOW_COUNT_MIN * ProcessTrouble.longestPauseMillis(e);
        boolean isStuck = reads.oldestMillis() >= waitedMillisMin;
        boolean areManySlow = reads.slowCount() >= Math.max(SLOW_COUNT_MIN, Math.ceilDiv(reads.count(), SLOW_DIVISOR))
                && reads.slowMillis() >= waitedMillisMin && ProcessTrouble.starved(e).isEmpty();
        if (!isStuck && !areManySlow) {
            return Optional.empty();
        }
        String name = MemberIds.member(e.id());
        String sentence = isStuck
                ? name + " has been waiting for " + DurationText.of(reads.oldestMillis()) + " to read a value from its disk"
                : name + " reads values slowly: those from its disk take " + DurationText.of(reads.slowMillis() / reads.slowCount())
                        + " each";
        boolean isApplying = e.loop().applying() > 0 && e.loop().turnMillis() >= e.electionMillis();
        String applying = ", and has been applying entry " + e.loop().applying() + " for " + DurationText.of(e.loop().turnMillis());
        return Optional.of(Cause.of(CauseCode.SLOW_READS, e.id(), isApplying ? sentence + applying : sentence,
                List.of(name + " in the last 10 s: " + reads.slowCount() + " of " + reads.count() + " reads of values were slow and took "
                        + DurationText.of(reads.slowMillis()) + " in total; in progress: " + reads.running())));
    }
}
