package dev.raftd.server.lifecycle.follow;

import dev.raftd.server.base.task.TaskFailure;
import dev.raftd.server.lifecycle.follow.SourceException.SourceFault;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.StoreView;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides when a lease from before the switch may expire. A fenced source still renews leases, so a client that was forgotten there would
/// otherwise believe that it holds a lock which this cluster has given to another one. Confined to one thread, except for [#trouble].
final class InheritedLeases {
    private static final long TICK_MILLIS = 100;
    private static final long PROBE_MILLIS = 500;
    private static final long SURVEY_MILLIS = 10_000;

    private final CopyContext context;
    private final SourceLink link;
    private final TaskFailure trouble;
    /// Since when no member of the source has run; null if one may run.
    private @Nullable Long goneMillis;
    private long dueMillis;
    /// Whether this member has seen that the copy's URLs lead to all voters. Otherwise, their refusals prove nothing.
    private boolean knowsAllVoters;
    private long surveyDueMillis;

    InheritedLeases(CopyContext context) {
        this.context = context;
        link = new SourceLink(context);
        trouble = context.failureOf("expiring the source's leases");
        dueMillis = context.clock().now();
        surveyDueMillis = dueMillis;
    }

    TaskFailure trouble() {
        return trouble;
    }

    /// Returns the pause before the next call.
    long run() {
        if (context.follow().phase() != FollowState.Phase.SWITCHED || context.host().leadingTerm() == 0) {
            link.close();
            trouble.forget();
            goneMillis = null;
            return TICK_MILLIS;
        }
        List<Long> waiting = context.host().heldLeases();
        if (waiting.isEmpty() && context.clock().now() < dueMillis) {
            return TICK_MILLIS;
        }
        try {
            release(waiting);
            trouble.succeeded();
            return TICK_MILLIS;
        } catch (SourceException e) {
            trouble.failed(e);
            return PROBE_MILLIS;
        } finally {
            dueMillis = context.clock().now() + PROBE_MILLIS;
        }
    }

    private void release(List<Long> waiting) throws SourceException {
        SourceMember member;
        try {
            member = link.upToDate();
        } catch (SourceException e) {
            releaseWithoutSource(waiting, e);
            return;
        }
        goneMillis = null;
        if (!knowsAllVoters && context.clock().now() >= surveyDueMillis) {
            knowsAllVoters = reachesAllVoters();
            surveyDueMillis = context.clock().now() + SURVEY_MILLIS;
        }
        long renewed = 0;
        for (long id : waiting) {
            SourceMember.SourceLease lease = member.lease(id);
            if (lease.remainingSeconds() < 0) {
                context.host().releaseLease(id);
            } else if (lease.remainingSeconds() > 0) {
                renewed = id;
            }
        }
        if (renewed != 0) {
            throw SwitchChecks.obstacle("lease " + HexFormat.of().toHexDigits(renewed) + " is kept alive on the fenced source, by an "
                    + "election there or by a client that reads stale data", "move that client to this cluster, and stop the source");
        }
    }

    /// The check for other clients covers the URLs that the copy had at the switch.
    private boolean wereAllVotersChecked() {
        FollowState follow = context.follow();
        return !Objects.requireNonNull(follow.attempt()).options().skipsClients() && context.urls().containsAll(follow.contact().urls());
    }

    private boolean reachesAllVoters() {
        try (SourceMembers source = new SourceMembers(context)) {
            source.requireAllVoters();
            return true;
        } catch (SourceException e) {
            return false;
        }
    }

    /// A lease may have been renewed just before the source stopped, so it waits for its whole time to live.
    private void releaseWithoutSource(List<Long> waiting, SourceException failure) throws SourceException {
        if (!link.isGone() || !(knowsAllVoters || wereAllVotersChecked())) {
            goneMillis = null;
            if (waiting.isEmpty()) {
                return;
            }
            throw new SourceException(SourceFault.UNREACHABLE, "leases from before the switch cannot expire, because the source may still "
                    + "renew them (" + failure.advice().fault() + ")", "stop all its members, and run 'raftctl follow finish'");
        }
        long sinceMillis = goneMillis == null ? context.clock().now() : goneMillis;
        goneMillis = sinceMillis;
        try (StoreView view = context.host().store()) {
            for (long id : waiting) {
                Lease lease = view.lease(id);
                if (lease != null && context.clock().now() - sinceMillis > lease.ttlSeconds() * 1_000) {
                    context.host().releaseLease(id);
                }
            }
        }
    }
}
