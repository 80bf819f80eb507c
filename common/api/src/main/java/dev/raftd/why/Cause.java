package dev.raftd.why;

import java.util.Comparator;
import java.util.List;

/// A reason why an entry, an election or a read is waiting.
///
/// @param member      the affected member, 0 for the whole cluster
/// @param sentence    what is wrong in this case
/// @param next        the next safe step
/// @param evidence    the observations behind it, one line each
/// @param delayMillis how long it delays an entry, 0 if unknown
public record Cause(CauseCode code, long member, String sentence, String next, List<String> evidence, long delayMillis) {
    public Cause {
        evidence = List.copyOf(evidence);
    }

    static Cause of(CauseCode code, long member, String sentence, String... evidence) {
        return new Cause(code, member, sentence, code.next(), List.of(evidence), 0);
    }

    static Cause of(CauseCode code, long member, String sentence, List<String> evidence) {
        return new Cause(code, member, sentence, code.next(), evidence, 0);
    }

    /// Sorts causes by code, but those with a known delay by delay: a disk that adds 900 ms comes before a network that adds 100 ms.
    static final class CauseOrder {
        static final Comparator<Cause> BY_URGENCY = Comparator
                .comparing(CauseOrder::rank)
                .thenComparing(Comparator.comparingLong(Cause::delayMillis).reversed()).thenComparing(Cause::code)
                .thenComparing(Cause::member, Long::compareUnsigned);

        /// A disk that stalls this long is an outage, not just a delay.
        private static final long OUTAGE_MILLIS = 1_000;

        private CauseOrder() {}

        private static CauseCode rank(Cause cause) {
            boolean isOutage = cause.code == CauseCode.DISK_STALLED && cause.delayMillis >= OUTAGE_MILLIS;
            return cause.delayMillis > 0 && !isOutage ? CauseCode.SLOW_NETWORK : cause.code;
        }
    }

    Cause withDelay(long millis) {
        return new Cause(code, member, sentence, next, evidence, millis);
    }
}
