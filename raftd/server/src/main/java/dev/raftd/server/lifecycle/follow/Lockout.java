package dev.raftd.server.lifecycle.follow;

import dev.raftd.server.base.task.TaskFailure;
import dev.raftd.server.lifecycle.follow.SourceException.SourceFault;
import dev.raftd.server.lifecycle.follow.SourceUsers.UserSample;
import dev.raftd.server.store.kv.FollowState;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Notices that the source has authentication while the copy has none yet. Each member finds that out itself, because each one serves old
/// keys, and stores it, because the source may be down at its next start. Confined to one thread, except for [#refusal].
final class Lockout {
    private static final long PERIOD_MILLIS = 2_000;
    private static final String NEEDS_DOWNLOAD = "the source has enabled authentication, and the copy must download its users";

    private final CopyContext context;
    private final SourceLink link;
    private final TaskFailure storing;
    private volatile @Nullable String reason;
    private boolean isStored;

    Lockout(CopyContext context) {
        this.context = context;
        link = new SourceLink(context);
        storing = context.failureOf("storing whether the source has authentication");
        reason = context.host().storedLockout();
        isStored = reason != null;
    }

    /// Returns the pause before the next call.
    long run() {
        if (!isOpenCopy()) {
            reason = null;
            link.close();
        } else if (context.follow().isFollowing()) {
            askSource();
        }
        if ((reason != null) != isStored || storing.cause() != null) {
            try {
                context.host().storeLockout(reason);
                isStored = reason != null;
                storing.succeeded();
            } catch (RuntimeException e) {
                storing.failed(e);
            }
        }
        return PERIOD_MILLIS;
    }

    private void askSource() {
        try {
            link.call(this::sampleUnlessOpen).ifPresent(this::awaitUsers);
        } catch (SourceException e) {
            // a source that does not answer neither begins nor ends a lockout
            if (e.fault() == SourceFault.UNAUTHORIZED) {
                reason = e.detail();
            }
        }
    }

    private Optional<UserSample> sampleUnlessOpen(SourceMember member) throws SourceException {
        if (member.revisionIfOpen().isPresent()) {
            reason = null;
            return Optional.empty();
        }
        // this holds even if the next call fails
        reason = Objects.requireNonNullElse(reason, NEEDS_DOWNLOAD);
        return Optional.of(context.users().ask(member));
    }

    private void awaitUsers(UserSample sample) {
        try {
            context.users().await(sample, PERIOD_MILLIS);
        } catch (SourceException e) {
            reason = e.detail();
        }
    }

    private boolean isOpenCopy() {
        return context.follow().isReadOnly() && !context.host().state().auth().isEnabled();
    }

    /// Null unless this member must refuse its data.
    @Nullable
    String refusal() {
        String known = reason;
        if (known == null || context.host().state().auth().isEnabled()) {
            return null;
        }
        String opening = "delete " + context.host().lockoutFile() + " on each member and restart it, which opens the copy to every client";
        FollowState follow = context.host().state().follow();
        return follow != null && follow.phase() == FollowState.Phase.STOPPED
                ? follow.stopReason() + "; this member refuses all clients, because it can no longer get the source's users; "
                        + "start a new copy, or " + opening
                : known + "; this member refuses all clients until it has the source's users; "
                        + "if the source is lost and nothing answers at its URLs, " + opening;
    }
}
