package dev.raftd.server.lifecycle.follow;

import dev.raftd.api.Advice;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.task.TaskFailure;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.SwitchAttempt;
import dev.raftd.server.store.kv.SwitchAttempt.SwitchStep;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the tasks of a [CopyDriver] share. They run only on a store that is or was a copy. Thread-safe.
record CopyContext(CopySettings settings, CopyHost host, SourceMember.Dialer dialer, CopyClock clock, SourceUsers users) {
    static final String AFTER_STOP = "the data stays readable with serializable reads; start a new copy in empty data directories, "
            + "with a new --backup-to, or run 'raftctl follow promote' if the source is lost";
    private static final Logger LOG = LoggerFactory.getLogger(CopyDriver.class);
    /// An election on either side ends sooner, and is no news.
    private static final long LASTING_MILLIS = 2_000;

    /// A command of the driver was not applied.
    static final class NotApplied extends Exception {
        private static final long serialVersionUID = 1L;

        private final @Nullable StoreRefusal refusal;
        private final transient Advice advice;

        private NotApplied(Failure failure, @Nullable StoreRefusal refusal) {
            this.refusal = refusal;
            String fault = refusal == StoreRefusal.INDEX_FULL
                    ? "the index has reached its limit in the heap of a member"
                    : failure.detail();
            advice = new Advice("the copy cannot store a change: " + fault, failure.code() == ErrorCode.BODY_TOO_LARGE
                    ? "delete that value on the source, compact it, and start a new copy"
                    : next(refusal));
        }

        @Override
        public String getMessage() {
            return advice.sentence();
        }

        /// The usual advice is to delete keys, which only the source can do.
        private static String next(@Nullable StoreRefusal refusal) {
            if (refusal == StoreRefusal.STORE_FULL || refusal == StoreRefusal.SPACE_ALARM) {
                return "restart each member of the copy with a larger --quota, before the source compacts the missing revisions";
            }
            return refusal == StoreRefusal.INDEX_FULL
                    ? "restart each member of the copy with a larger heap (RAFTD_JAVA_OPTS=-Xmx...), and a larger --index-limit if it is "
                            + "set, before the source compacts the missing revisions"
                    : "the leader retries; 'raftctl why' shows what delays the copy's log";
        }

        @Nullable
        StoreRefusal refusal() {
            return refusal;
        }
    }

    /// Null unless the task has a lasting failure.
    static @Nullable Advice advice(TaskFailure task) {
        String message = task.message();
        Advice ofCause = switch (task.cause()) {
            case SourceException e -> e.advice();
            case NotApplied e -> e.advice;
            case null, default -> null;
        };
        // after a crash of the task, the cause is that of an earlier failure
        return message == null ? null : ofCause != null && ofCause.sentence().equals(message) ? ofCause : new Advice(message, null);
    }

    TaskFailure failureOf(String task) {
        return new TaskFailure(task, clock::now, LASTING_MILLIS);
    }

    FollowState follow() {
        return Objects.requireNonNull(host.state().follow());
    }

    List<String> urls() {
        return settings.urls().isEmpty() ? follow().contact().urls() : settings.urls();
    }

    SourceMember connect(String url) throws SourceException {
        return dialer.connect(url, follow().contact().clusterId());
    }

    /// The term in which this member copies; 0 if it does not.
    long term() {
        return follow().isFollowing() ? host.leadingTerm() : 0;
    }

    void commit(FollowCommand command) throws NotApplied {
        require(host.await(host.propose(command)));
    }

    static void require(CopyHost.Outcome outcome) throws NotApplied {
        Failure failure = outcome.failure();
        if (failure != null) {
            throw new NotApplied(failure, outcome.refusal());
        }
    }

    /// Moves a switch to a step other than `DONE`.
    void advance(long term, SwitchAttempt attempt, SwitchStep step, String detail) throws NotApplied {
        commit(new FollowCommand.AdvanceSwitch(term, attempt.request(), step, detail, 0, 0));
    }

    /// Times are since 1970.
    void noteContact(long term, long timeMillis, long revision, long currentMillis) throws NotApplied {
        commit(new FollowCommand.NoteContact(term,
                new FollowState.Contact(follow().contact().clusterId(), urls(), timeMillis, revision, currentMillis)));
    }

    /// @param revision the copy's revision on which the finding rests
    void stop(long term, long revision, String finding) throws NotApplied {
        commit(new FollowCommand.StopCopying(term, revision, finding));
        logStop(finding);
    }

    static void logStop(String finding) {
        LOG.error("the copy has stopped: {}; {}", finding, AFTER_STOP);
    }

    /// Waits until the copy has a revision, no longer follows, or the time is up.
    ///
    /// @return whether it has the revision
    boolean awaitRevision(long revision, long timeoutMillis) {
        long start = clock.now();
        while (host.state().revision() < revision && follow().isFollowing() && clock.now() - start < timeoutMillis) {
            // the usual wait is a commit or two
            clock.sleep(1 + Math.min((clock.now() - start) / 10, 50));
        }
        return host.state().revision() >= revision;
    }
}
