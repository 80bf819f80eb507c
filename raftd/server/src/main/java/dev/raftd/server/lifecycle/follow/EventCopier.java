package dev.raftd.server.lifecycle.follow;

import dev.raftd.api.KeyValue;
import dev.raftd.server.base.task.Backoff;
import dev.raftd.server.base.task.TaskFailure;
import dev.raftd.server.lifecycle.follow.CopyContext.NotApplied;
import dev.raftd.server.lifecycle.follow.SourceException.SourceFault;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.StoreView;
import org.jspecify.annotations.Nullable;

/// Copies the source's revisions from one watch on all keys. Confined to one thread, except for [#supervise] and [#trouble].
final class EventCopier {
    private static final long IDLE_MILLIS = 50;
    private static final long PAUSE_MILLIS_MAX = 1_000;
    /// Each attempt makes the source read all missing revisions.
    private static final long FULL_PAUSE_MILLIS = 3_000;
    private static final long SILENCE_MILLIS_MIN = 5_000;
    private static final long SILENCE_MILLIS_MAX = 300_000;
    private static final long USERS_REPORT_MILLIS = 1_000;
    /// Then the watch begins again, because a source that was restored meanwhile never delivers these users.
    private static final long USERS_MILLIS_MAX = 60_000;

    /// A call of [SourceMember.EventStream#next] that has not returned.
    ///
    /// @param received the last revision that the watch has delivered
    private record Wait(SourceMember.EventStream stream, long term, long received, long sinceMillis) {}

    /// Why a member's history does not continue after a revision of the copy.
    private record Finding(long revision, String text) {}

    private final CopyContext context;
    private final SourceLink link;
    private final TaskFailure trouble;
    private final Backoff pauseMillis = new Backoff(IDLE_MILLIS, PAUSE_MILLIS_MAX);
    /// The copy's revision at the last failure. A new watch alone does not end the trouble, because it may fail at the same event.
    private long failedRevision;
    private @Nullable Finding finding;
    /// The highest revision of a member with a finding.
    private long sourceRevision;
    private volatile @Nullable Wait wait;
    private volatile long watchedMember;
    /// Doubles after each silent watch, because etcd reads a long backlog before it sends the first event.
    private final Backoff silenceMillisMax = new Backoff(SILENCE_MILLIS_MIN, SILENCE_MILLIS_MAX);

    EventCopier(CopyContext context) {
        this.context = context;
        link = new SourceLink(context);
        trouble = context.failureOf("copying the keys");
    }

    TaskFailure trouble() {
        return trouble;
    }

    /// The id of the source's member that has served the last watch. Any thread.
    long watchedMember() {
        return watchedMember;
    }

    /// Blocks while a watch lasts. Returns the pause before the next call.
    long run() {
        long term = context.term();
        if (term == 0) {
            link.close();
            trouble.forget();
            return IDLE_MILLIS;
        }
        boolean isRefused = false;
        try {
            copy(term);
        } catch (SourceException e) {
            link.close();
            trouble.failed(e);
        } catch (NotApplied e) {
            trouble.failed(e);
            isRefused = e.refusal() != null && e.refusal() != StoreRefusal.NOT_FOLLOWING;
        }
        failedRevision = context.host().state().revision();
        long pause = pauseMillis.next();
        return isRefused ? FULL_PAUSE_MILLIS : pause;
    }

    private void works() {
        pauseMillis.reset();
        trouble.succeeded();
    }

    /// Ends a watch that belongs to an earlier term, or that stays silent although the source has more. Any thread.
    ///
    /// @param missing     a revision that the source has and the copy lacks; 0 if none is known
    /// @param knownMillis since when that is known
    void supervise(long missing, long knownMillis) {
        Wait current = wait;
        if (current == null) {
            return;
        }
        boolean isSilent = missing > current.received
                && context.clock().now() - Math.max(current.sinceMillis, knownMillis) > silenceMillisMax.peek();
        if (isSilent) {
            silenceMillisMax.next();
        }
        if (isSilent || current.term != context.term()) {
            current.stream.cancel();
        } else if (missing == 0) {
            works();
        }
    }

    /// Stops the copy only if no member that answers continues its history, because the members of one etcd can differ.
    private void copy(long term) throws SourceException, NotApplied {
        Exception end;
        try {
            end = link.call(member -> watch(term, member));
        } catch (SourceException e) {
            Finding found = finding;
            if (e.fault() == SourceFault.OTHER_HISTORY && found != null) {
                // a promotion reports the loss from this revision, and advances beyond it
                context.noteContact(term, context.clock().wall(), sourceRevision, context.follow().contact().currentMillis());
                context.stop(term, found.revision, found.text);
                return;
            }
            throw e;
        }
        if (end instanceof NotApplied failed) {
            throw failed;
        }
        throw (SourceException) end;
    }

    /// Returns the failure that has ended the watch.
    ///
    /// @throws SourceException if the member does not answer, or has another history
    private Exception watch(long term, SourceMember member) throws SourceException {
        var _ = member.revision();
        watchedMember = member.facts().memberId();
        Finding found;
        try (OneWatch watch = open(term, member)) {
            found = watch.read(member);
        } catch (SourceException | NotApplied e) {
            return e;
        }
        sourceRevision = Math.max(sourceRevision, member.revision());
        finding = found;
        throw new SourceException(SourceFault.OTHER_HISTORY, found.text);
    }

    private OneWatch open(long term, SourceMember member) throws SourceException {
        try (StoreView view = context.host().store()) {
            return new OneWatch(term, view, member.watch(view.revision()));
        }
    }

    /// The progress of one watch.
    private final class OneWatch implements AutoCloseable {
        private final long term;
        private final SourceMember.EventStream stream;
        private final long first;
        private final EventPipeline pipeline;
        /// Null once it is compared.
        private @Nullable RevisionOverlap overlap;
        private long received;
        /// The copy's users are at least as new as the events up to this revision.
        private long confirmed;
        /// The source's revision in the last sample of its users. The next sample is certainly newer than that revision.
        private long sampled;

        OneWatch(long term, StoreView copy, SourceMember.EventStream stream) {
            this.term = term;
            this.stream = stream;
            first = copy.revision();
            overlap = new RevisionOverlap(copy);
            pipeline = new EventPipeline(context, term, stream::cancel);
            received = first;
        }

        Finding read(SourceMember member) throws SourceException, NotApplied {
            try {
                return readResponses(member);
            } catch (NotApplied e) {
                if (e.refusal() != StoreRefusal.OTHER_HISTORY) {
                    throw e;
                }
                return new Finding(pipeline.failedRevision() - 1, "revision " + pipeline.failedRevision()
                        + " of the source does not follow from the copy's keys, so the source was restored or its members differ");
            }
        }

        private Finding readResponses(SourceMember member) throws SourceException, NotApplied {
            long complete = first;
            while (true) {
                SourceMember.Response response = next(complete);
                if (response.compacted() != 0) {
                    pipeline.drain();
                    return compaction(member, complete);
                }
                String text = add(member, response);
                if (text != null) {
                    pipeline.drain();
                    return new Finding(received, text);
                }
                complete = response.isFragment() ? Math.max(first, received - 1) : received;
                noteProgress();
            }
        }

        /// Asks again, because raftd also ends a watch in this way if one revision is too large for its memory.
        private static Finding compaction(SourceMember member, long copied) throws SourceException {
            long compacted = member.compactedAbove(copied);
            if (compacted == 0) {
                throw new SourceException(SourceFault.REFUSED, "the source ends the watch after revision " + copied
                        + ", although it has not compacted it", "check the source's log and memory");
            }
            return new Finding(copied, "the source has compacted its history up to revision " + compacted + ", but the copy is at " + copied
                    + ", so the copy was behind for too long or the source was restored");
        }

        private SourceMember.Response next(long complete) throws SourceException, NotApplied {
            wait = new Wait(stream, term, complete, context.clock().now());
            try {
                return stream.next();
            } catch (SourceException e) {
                // an entry that has failed is the better explanation, because it cancels the watch
                pipeline.drain();
                throw e;
            } finally {
                wait = null;
            }
        }

        /// Returns the proof that the source has another history; null if the response has none.
        private @Nullable String add(SourceMember member, SourceMember.Response response) throws SourceException, NotApplied {
            for (KeyValue event : response.events()) {
                if (event.modRevision() != received) {
                    if (!endRevision()) {
                        return otherEvents();
                    }
                    if (event.modRevision() != received + 1) {
                        return "the source has sent revision " + event.modRevision() + " after " + received + ", so it was restored";
                    }
                    received++;
                }
                if (overlap != null) {
                    overlap.add(event);
                } else {
                    if (received > confirmed) {
                        confirmUsers(member, response.events().getLast().modRevision());
                    }
                    pipeline.add(event);
                }
            }
            return response.isFragment() || response.events().isEmpty() || endRevision() ? null : otherEvents();
        }

        /// One sample covers all revisions that the source is known to have had before it, so a busy source gets few calls.
        ///
        /// @param arrived the last revision that the watch has delivered
        private void confirmUsers(SourceMember member, long arrived) throws SourceException, NotApplied {
            try {
                SourceUsers.UserSample sample = context.users().ask(member);
                awaitUsers(sample);
                confirmed = Math.max(arrived, sampled);
                sampled = sample.revision();
            } catch (SourceException e) {
                pipeline.drain();
                throw e;
            }
        }

        private void awaitUsers(SourceUsers.UserSample sample) throws SourceException {
            long startMillis = context.clock().now();
            while (true) {
                try {
                    context.users().await(sample, USERS_REPORT_MILLIS);
                    return;
                } catch (SourceException e) {
                    if (term != context.term() || context.clock().now() - startMillis >= USERS_MILLIS_MAX) {
                        throw e;
                    }
                    trouble.failed(e);
                }
            }
        }

        /// Returns false if the source's events differ from those that the copy has.
        private boolean endRevision() throws NotApplied {
            RevisionOverlap compared = overlap;
            overlap = null;
            pipeline.endRevision();
            return compared == null || compared.agrees();
        }

        private String otherEvents() {
            return "the source has other events at revision " + first + " than the copy, so it was restored or its members differ";
        }

        @Override
        public void close() {
            stream.close();
        }

        private void noteProgress() {
            if (received > first) {
                silenceMillisMax.reset();
            }
            if (context.host().state().revision() > failedRevision) {
                works();
            }
        }
    }
}
