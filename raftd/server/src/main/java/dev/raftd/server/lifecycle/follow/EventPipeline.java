package dev.raftd.server.lifecycle.follow;

import dev.raftd.Invariant;
import dev.raftd.api.KeyValue;
import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.lifecycle.follow.CopyContext.NotApplied;
import dev.raftd.server.store.kv.FollowCommand;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Turns the events of one watch into entries, and proposes them without waiting for each. Confined to one thread.
final class EventPipeline {
    private static final int ENTRIES_MAX = 4_000;
    private static final long BYTES_MAX = 4 << 20;
    /// An upper estimate for the numbers and lengths of an event.
    private static final int EVENT_BYTES = 32;

    private record ProposedPart(CompletableFuture<CopyHost.Outcome> outcome, long revision, long bytes) {}

    private final CopyContext context;
    private final long term;
    private final Runnable onFailure;
    private final ArrayDeque<ProposedPart> proposed = new ArrayDeque<>();
    private long proposedBytes;
    private long confirmedCount;
    private long awaitedRevision;
    private long lastRevision;
    /// The events that are not proposed yet; all have the same revision.
    private final List<KeyValue> part = new ArrayList<>();
    private long partBytes;
    private int offset;

    /// @param onFailure called on any thread if an entry fails
    EventPipeline(CopyContext context, long term, Runnable onFailure) {
        this.context = context;
        this.term = term;
        this.onFailure = onFailure;
    }

    /// Adds the next event of the current revision.
    void add(KeyValue event) throws NotApplied {
        long bytes = (long) EVENT_BYTES + event.key().size() + event.value().size();
        if (!part.isEmpty() && partBytes + bytes > context.settings().partBytes()) {
            propose(false);
        }
        part.add(event);
        partBytes += bytes;
    }

    /// Ends the current revision, if there is one.
    void endRevision() throws NotApplied {
        if (!part.isEmpty()) {
            propose(true);
        }
    }

    private void propose(boolean isLast) throws NotApplied {
        // starts with one entry, so that the retries of a full copy do not fill its log and its archive
        while (!proposed.isEmpty() && (proposed.element().outcome.isDone() || proposedBytes + partBytes > BYTES_MAX
                || proposed.size() > Math.min(confirmedCount, ENTRIES_MAX))) {
            confirmOldest();
        }
        long revision = part.getFirst().modRevision();
        // a source may repeat a revision, which the store ignores
        boolean follows = lastRevision == 0 || revision == lastRevision || (revision == lastRevision + 1 && offset == 0);
        Invariant.check(follows && part.getLast().modRevision() == revision, "revision %d is copied after revision %d", revision,
                lastRevision);
        lastRevision = revision;
        CompletableFuture<CopyHost.Outcome> outcome = context.host()
                .propose(new FollowCommand.CopyEvents(term, revision, offset, isLast, part));
        Uncaught.watch(outcome.thenAccept(end -> {
            if (end.failure() != null) {
                onFailure.run();
            }
        }));
        proposed.add(new ProposedPart(outcome, revision, partBytes));
        proposedBytes += partBytes;
        offset = isLast ? 0 : offset + part.size();
        part.clear();
        partBytes = 0;
    }

    private void confirmOldest() throws NotApplied {
        ProposedPart oldest = proposed.remove();
        proposedBytes -= oldest.bytes;
        awaitedRevision = oldest.revision;
        CopyContext.require(context.host().await(oldest.outcome));
        confirmedCount++;
    }

    /// Waits for all proposed entries.
    void drain() throws NotApplied {
        while (!proposed.isEmpty()) {
            confirmOldest();
        }
    }

    /// The revision of the entry that has failed, after a method has thrown.
    long failedRevision() {
        return awaitedRevision;
    }
}
