package dev.raftd.server.lifecycle.follow;

import dev.raftd.server.lifecycle.follow.SourceUsers.UserSample;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Asks the source for its users once for all forwarded calls that wait. Thread-safe.
final class SharedSample {
    /// Has a sample or a failure.
    private record Round(long number, @Nullable UserSample sample, @Nullable SourceException failure) {}

    private final CopyContext context;
    private final SharedLink link;
    private final AtomicBoolean isAsking = new AtomicBoolean();
    /// The number of the last round that has begun. Written only while `isAsking` is held.
    private volatile long begun;
    private volatile Round last = new Round(0, null, null);

    SharedSample(CopyContext context, SharedLink link) {
        this.context = context;
        this.link = link;
    }

    /// The result of a round that has begun after this call.
    UserSample next(long timeoutMillis) throws SourceException {
        long tooOld = begun;
        long startMillis = context.clock().now();
        while (last.number <= tooOld) {
            long waitedMillis = context.clock().now() - startMillis;
            if (waitedMillis >= timeoutMillis) {
                throw SwitchChecks.obstacle("the source's answer takes too long", "check the source");
            }
            if (isAsking.compareAndSet(false, true)) {
                ask();
            } else {
                context.clock().sleep(1 + Math.min(waitedMillis / 10, 50));
            }
        }
        Round round = last;
        if (round.failure != null) {
            throw round.failure;
        }
        return Objects.requireNonNull(round.sample);
    }

    private void ask() {
        long number = begun + 1;
        begun = number;
        try {
            last = new Round(number, link.call(context.users()::ask), null);
        } catch (SourceException e) {
            last = new Round(number, null, e);
        } finally {
            isAsking.set(false);
        }
    }
}
