package dev.raftd.server.lifecycle.follow;

import dev.raftd.Invariant;
import java.util.ArrayDeque;

/// How far a copy is behind, from samples of the source's revision. Times are monotonic. Thread-safe.
final class CopyLag {
    /// Several polls, and an election of the source.
    private static final long SILENCE_MILLIS = 3_000;
    private static final int SAMPLES_MAX = 1_000;

    /// A revision that the copy lacks.
    ///
    /// @param askedMillis when the source had no later one
    /// @param sinceMillis since when the copy counts as behind
    record Missing(long revision, long askedMillis, long sinceMillis) {}

    /// @param currentMillis the last time at which the copy is known to have had all revisions
    record Reading(long sourceRevision, long contactMillis, long currentMillis, long lagMillis) {}

    private final ArrayDeque<Missing> missing = new ArrayDeque<>();
    private long sourceRevision;
    private long contactMillis;
    private long currentMillis;
    private boolean hasSample;

    /// Starts from what an earlier leader has stored.
    CopyLag(long sourceRevision, long contactMillis, long currentMillis) {
        this.sourceRevision = sourceRevision;
        this.contactMillis = contactMillis;
        this.currentMillis = currentMillis;
    }

    /// @param askedMillis when the call began
    synchronized void sampled(long revision, long askedMillis, long copyRevision) {
        forgetUpTo(copyRevision);
        Invariant.check(!hasSample || askedMillis >= contactMillis, "a sample of the time %d follows one of %d", askedMillis,
                contactMillis);
        long sinceMillis = isInContact(askedMillis) ? askedMillis : currentMillis;
        if (missing.size() == SAMPLES_MAX || (!missing.isEmpty() && missing.getLast().revision == revision)) {
            sinceMillis = missing.removeLast().sinceMillis;
        }
        missing.add(new Missing(revision, askedMillis, sinceMillis));
        sourceRevision = revision;
        contactMillis = askedMillis;
        hasSample = true;
    }

    /// A stored contact does not count, because the copy may have been behind at that time.
    private boolean isInContact(long nowMillis) {
        return hasSample && nowMillis - contactMillis <= SILENCE_MILLIS;
    }

    synchronized Reading read(long nowMillis, long copyRevision) {
        forgetUpTo(copyRevision);
        long sinceMillis = !isInContact(nowMillis)
                ? currentMillis
                : missing.isEmpty() ? nowMillis : missing.element().sinceMillis;
        return new Reading(sourceRevision, contactMillis, currentMillis, Math.max(0, nowMillis - sinceMillis));
    }

    /// The oldest sample that the copy has not reached; revision 0 for none.
    synchronized Missing oldest(long copyRevision) {
        forgetUpTo(copyRevision);
        return missing.isEmpty() ? new Missing(0, 0, 0) : missing.element();
    }

    private void forgetUpTo(long copyRevision) {
        while (!missing.isEmpty() && missing.element().revision <= copyRevision) {
            currentMillis = missing.remove().askedMillis;
        }
    }
}
