package dev.raftd.server.lifecycle.follow;

import dev.raftd.Invariant;
import dev.raftd.api.KeyValue;
import dev.raftd.server.base.task.TaskFailure;
import dev.raftd.server.lifecycle.follow.CopyContext.NotApplied;
import dev.raftd.server.store.kv.CommandText;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.FollowState.Phase;
import dev.raftd.server.store.kv.SwitchAttempt;
import dev.raftd.server.store.kv.SwitchAttempt.SwitchStep;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's care of the source's alarms: clears the fences of undone switches, and keeps that of a finished one standing. Confined to
/// one thread, except for [#trouble].
final class SourceFence {
    private static final Logger LOG = LoggerFactory.getLogger(CopyDriver.class);
    private static final long IDLE_MILLIS = 100;
    private static final long TICK_MILLIS = 20;
    private static final long POLL_MILLIS = 500;
    private static final int KEYS_MAX = 10;

    private final CopyContext context;
    private final SourceLink link;
    private final TaskFailure trouble;
    private long dueMillis;
    private boolean hadSpaceAlarm;

    SourceFence(CopyContext context) {
        this.context = context;
        link = new SourceLink(context);
        trouble = context.failureOf("checking the source's fence");
        dueMillis = context.clock().now();
    }

    TaskFailure trouble() {
        return trouble;
    }

    /// Returns the pause before the next call.
    long run() {
        long term = context.host().leadingTerm();
        FollowState follow = context.follow();
        SwitchAttempt attempt = follow.attempt();
        if (term == 0 || attempt == null || follow.phase() == Phase.PROMOTED) {
            link.close();
            trouble.forget();
            return IDLE_MILLIS;
        }
        try {
            if (attempt.step() == SwitchStep.UNDOING) {
                undo(term, attempt);
            } else if (context.clock().now() >= dueMillis) {
                dueMillis = context.clock().now() + POLL_MILLIS;
                poll(term, attempt);
            }
            return attempt.isOpen() ? TICK_MILLIS : IDLE_MILLIS;
        } catch (SourceException | NotApplied e) {
            link.close();
            if (attempt.step() == SwitchStep.DONE && e instanceof SourceException failure && failure.fault().isSilence()) {
                reportSilence(failure);
            } else {
                trouble.failed(e);
            }
            return IDLE_MILLIS;
        }
    }

    /// A stopped source is what an operator wants after a switch, but one behind a broken network may have lost its fence.
    private void reportSilence(SourceException failure) {
        if (failure.fault() == SourceException.SourceFault.CLOSED) {
            trouble.forget();
        } else {
            trouble.failed(SwitchChecks.obstacle("the source does not answer, so its fence cannot be checked, and its leases cannot "
                    + "expire", "make sure that all its members are stopped, and run 'raftctl follow finish'"));
        }
    }

    private void undo(long term, SwitchAttempt attempt) throws SourceException, NotApplied {
        Invariant.check(attempt.hasAbandoned(attempt.fence()), "the fence of switch %d is cleared before it is given up",
                attempt.request());
        var _ = link.call(member -> {
            member.changes().setFence(attempt.fence(), false);
            return member;
        });
        context.advance(term, attempt, SwitchStep.UNDONE, "");
        LOG.warn("the switch is undone: {}", attempt.detail());
        trouble.succeeded();
    }

    private void poll(long term, SwitchAttempt attempt) throws SourceException, NotApplied {
        SourceMember member = link.upToDate();
        SourceMember.Facts facts = member.refresh();
        // the call that raises a fence can arrive after the one that clears it
        for (long id : facts.corruptIds()) {
            if (attempt.hasAbandoned(id)) {
                member.changes().setFence(id, false);
            }
        }
        if (attempt.step() == SwitchStep.DONE) {
            boolean hasMoved = member.revision() > Math.max(attempt.takeover().revision(), attempt.takeover().strayRevision());
            boolean isDoubtful = hadSpaceAlarm || facts.hasSpaceAlarm();
            if (hasMoved || !facts.corruptIds().contains(attempt.fence()) || (isDoubtful && !member.changes().isFenced(attempt.fence()))) {
                raiseAgain(member.changes(), attempt.fence());
            }
            hadSpaceAlarm = facts.hasSpaceAlarm();
            if (hasMoved) {
                noteStrayWrites(term, member, attempt.takeover().revision());
            }
        }
        trouble.succeeded();
    }

    private static void raiseAgain(SourceChanges source, long fence) throws SourceException {
        source.setFence(fence, true);
        // etcd 3.4 and 3.5 still list the alarm after a NOSPACE alarm has disabled it
        if (!source.isFenced(fence)) {
            source.setFence(fence, false);
            source.setFence(fence, true);
        }
        if (!source.isFenced(fence)) {
            throw SwitchChecks.obstacle("the source accepts writes, and cannot be fenced again", "stop all its members now");
        }
        LOG.warn("the source's fence was lifted, and stands again; stop all members of the source");
    }

    private void noteStrayWrites(long term, SourceMember member, long last) throws SourceException, NotApplied {
        long revision = member.revision();
        String keys = member.firstEvents(last + 1).stream().map(KeyValue::key).distinct().limit(KEYS_MAX).map(CommandText::quoted)
                .collect(Collectors.joining(", "));
        context.commit(new FollowCommand.NoteStrayWrites(term, revision, keys));
        LOG.error("the source has accepted writes after the switch, up to revision {}; see 'raftctl follow status'", revision);
    }
}
