package dev.raftd.server.lifecycle.follow;

import dev.raftd.server.base.task.TaskFailure;
import dev.raftd.server.lifecycle.follow.CopyContext.NotApplied;
import dev.raftd.server.store.kv.FollowState.Contact;
import org.jspecify.annotations.Nullable;

/// Polls the source's revision. The leader derives the lag from it, and notices a source that has gone back. Other members only find out
/// whether they could take over. Confined to one thread, except for the methods that only report.
final class SourceMonitor {
    private static final long POLL_MILLIS = 500;
    private static final long STORE_MILLIS = 10_000;
    private static final long FOLLOWER_POLL_MILLIS = 10_000;

    private record TermLag(long term, CopyLag lag) {}

    private final CopyContext context;
    private final EventCopier copier;
    private final SourceLink link;
    private final TaskFailure trouble;
    private volatile @Nullable TermLag measured;
    private long polledMillis;
    private long storedMillis;
    /// Whether the store lacks a contact that this member has had.
    private boolean hasNews;

    SourceMonitor(CopyContext context, EventCopier copier) {
        this.context = context;
        this.copier = copier;
        link = new SourceLink(context);
        trouble = context.failureOf("the connection to the source");
        polledMillis = context.clock().now() - FOLLOWER_POLL_MILLIS;
    }

    TaskFailure trouble() {
        return trouble;
    }

    @Nullable
    String version() {
        return link.version();
    }

    /// The measurements of this member's term, or else what the store says.
    CopyLag lag() {
        TermLag own = measured;
        return own != null && own.term == context.host().leadingTerm() ? own.lag : stored();
    }

    /// The time of the last contact, since 1970.
    long contactMillis() {
        TermLag own = measured;
        long stored = context.follow().contact().timeMillis();
        long now = context.clock().now();
        return own == null ? stored : Math.max(stored, context.clock().wall() - now + own.lag.read(now, 0).contactMillis());
    }

    private CopyLag stored() {
        Contact contact = context.follow().contact();
        long offset = context.clock().now() - context.clock().wall();
        return new CopyLag(contact.revision(), contact.timeMillis() + offset, contact.currentMillis() + offset);
    }

    /// Returns the pause before the next call.
    long run() {
        long term = context.term();
        CopyLag.Missing missing = lag().oldest(context.host().state().revision());
        copier.supervise(missing.revision(), missing.sinceMillis());
        if (!context.follow().isFollowing()) {
            link.close();
            trouble.forget();
        } else if (term != 0 || trouble.cause() != null || context.clock().now() - polledMillis >= FOLLOWER_POLL_MILLIS) {
            try {
                poll(term);
                trouble.succeeded();
            } catch (SourceException | NotApplied e) {
                trouble.failed(e);
            }
        }
        return POLL_MILLIS;
    }

    private void poll(long term) throws SourceException, NotApplied {
        long copied = context.host().state().revision();
        polledMillis = context.clock().now();
        long revision;
        try {
            revision = link.revision(copied);
        } catch (SourceException e) {
            if (term != 0) {
                lostContact(term, copied, e);
            }
            throw e;
        }
        if (term == 0) {
            return;
        }
        TermLag own = measured;
        if (own == null || own.term != term) {
            own = new TermLag(term, stored());
            storedMillis = polledMillis - STORE_MILLIS;
        }
        own.lag.sampled(revision, polledMillis, copied);
        measured = own;
        hasNews = true;
        if (polledMillis - storedMillis >= STORE_MILLIS) {
            store(term);
        }
    }

    private void lostContact(long term, long copied, SourceException failure) throws NotApplied {
        if (hasNews) {
            store(term);
        }
        if (failure.fault() == SourceException.SourceFault.OTHER_HISTORY) {
            context.stop(term, copied, failure.detail());
        }
        boolean areUrlsProven = context.urls().equals(context.follow().contact().urls());
        if (failure.fault() == SourceException.SourceFault.OTHER_CLUSTER && areUrlsProven) {
            context.stop(term, copied, "the source's URLs belong to another cluster, so it was restored or created again");
        }
    }

    private void store(long term) throws NotApplied {
        CopyLag.Reading reading = lag().read(context.clock().now(), context.host().state().revision());
        long offset = context.clock().wall() - context.clock().now();
        context.noteContact(term, reading.contactMillis() + offset, reading.sourceRevision(), reading.currentMillis() + offset);
        storedMillis = polledMillis;
        hasNews = false;
    }
}
