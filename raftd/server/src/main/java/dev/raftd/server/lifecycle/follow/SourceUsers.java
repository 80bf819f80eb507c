package dev.raftd.server.lifecycle.follow;

import dev.raftd.api.Advice;
import dev.raftd.server.base.task.TaskFailure;
import dev.raftd.server.lifecycle.follow.SourceException.SourceFault;
import dev.raftd.server.lifecycle.follow.SourceMember.AuthVersion;
import dev.raftd.server.store.kv.AuthState;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Holds a task back until the copy has the users that the source has. [UserDownload] fetches them. Thread-safe.
final class SourceUsers {
    /// What the source had at some time during a call.
    ///
    /// @param revision may be newer than the users
    /// @param users    null if authentication was disabled, so that the source itself showed everything to any client
    record UserSample(long revision, @Nullable AuthVersion users) {}

    private final CopyHost host;
    private final CopyClock clock;
    private final Runnable wakeDownload;
    private final TaskFailure downloading;
    private final AtomicBoolean isWanted = new AtomicBoolean();

    SourceUsers(CopyHost host, CopyClock clock, Runnable wakeDownload) {
        this.host = host;
        this.clock = clock;
        this.wakeDownload = wakeDownload;
        downloading = new TaskFailure("downloading the users", clock::now, 0);
    }

    /// Without authentication, this is one read. With it, it also adds an entry to etcd's log.
    ///
    /// @throws SourceException if the member cannot tell which users are current
    UserSample ask(SourceMember member) throws SourceException {
        AuthState known = host.state().auth();
        OptionalLong open = known.isEnabled() ? OptionalLong.empty() : member.revisionIfOpen();
        if (open.isPresent()) {
            return new UserSample(open.getAsLong(), null);
        }
        long revision = member.revision();
        AuthVersion reported = member.requireAuthVersionUnlessOpen();
        if (reported != null) {
            requireNotOlder(reported.revision(), known);
        }
        return new UserSample(revision, reported);
    }

    /// Does not stop the copy, because the members of one etcd cluster can differ in this revision.
    static void requireNotOlder(long revision, AuthState known) throws SourceException {
        if (revision < known.revision()) {
            throw new SourceException(SourceFault.REFUSED, "the source's auth revision is " + revision + ", but the copy has "
                    + known.revision(),
                    "compare 'etcdctl auth status' on the source's members; if the source was restored, "
                            + "start a new copy");
        }
    }

    /// Returns once the copy's users are at least as new as those of the sample.
    void await(UserSample sample, long timeoutMillis) throws SourceException {
        AuthVersion users = sample.users;
        long startMillis = clock.now();
        while (users != null && users.isNewerThan(host.state().auth())) {
            long waitedMillis = clock.now() - startMillis;
            if (waitedMillis >= timeoutMillis) {
                Advice failure = CopyContext.advice(downloading);
                String held = "the source's users or roles have changed, and the copy holds back everything newer until it has them";
                throw failure == null
                        ? new SourceException(SourceFault.REFUSED, held, "wait until it has downloaded a snapshot of the source")
                        : new SourceException(SourceFault.REFUSED, new Advice(held + ", but " + failure.fault(), failure.next()));
            }
            if (!isWanted.getAndSet(true)) {
                wakeDownload.run();
            }
            clock.sleep(1 + Math.min(waitedMillis / 10, 50));
        }
    }

    /// Whether a task has waited for newer users since the last call.
    boolean takeDemand() {
        return isWanted.getAndSet(false);
    }

    TaskFailure downloading() {
        return downloading;
    }
}
