package dev.raftd.server.replica.pending;

import dev.raftd.Invariant;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Outcome;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.ConfChangeI;
import dev.raftd.raftpb.Entry;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.insight.journey.JourneyRecorder;
import dev.raftd.server.replica.membership.ChangeRules;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Membership changes that are waiting to be applied. Only a leader proposes them, so each has an index. Confined to the raft loop.
public final class PendingChanges {
    private static final class PendingChange extends DeadlineQueue.Item {
        final Reply<MembersResponse> reply;
        final @Nullable String note;
        final long receivedNanos;
        long index;
        long term;

        PendingChange(Reply<MembersResponse> reply, @Nullable String note, long deadlineTick, long receivedNanos) {
            super(deadlineTick);
            this.reply = reply;
            this.note = note;
            this.receivedNanos = receivedNanos;
        }
    }

    private final DeadlineQueue<PendingChange> byDeadline = new DeadlineQueue<>();
    private final Map<Long, PendingChange> byIndex = new HashMap<>();
    private long lastChangeIndex;
    private final RawNode raft;
    private final Supplier<MembersResponse> members;
    private final JourneyRecorder journeys;

    /// @param members returns the members as of the applied index
    public PendingChanges(RawNode raft, Supplier<MembersResponse> members, JourneyRecorder journeys) {
        this.raft = raft;
        this.members = members;
        this.journeys = journeys;
    }

    public boolean isWaiting() {
        return !byIndex.isEmpty();
    }

    /// Describes the unapplied change that a new one must wait for; null if this member has proposed none.
    public @Nullable String pending(long appliedIndex) {
        return lastChangeIndex > appliedIndex ? "the previous change (entry " + lastChangeIndex + ") is not applied yet" : null;
    }

    /// Forgets the last proposed change, which may have been lost. The core still rejects a change while another one is pending.
    public void leaderChanged() {
        lastChangeIndex = 0;
    }

    /// @param note          included in the response
    /// @param receivedNanos when the request arrived, see [JourneyRecorder#now]; 0 for this member's own changes
    public void propose(ConfChangeI proposal, @Nullable String note, Reply<MembersResponse> reply, long deadlineTick, long receivedNanos) {
        long proposedNanos = journeys.now();
        PendingChange change = new PendingChange(reply, note, deadlineTick, receivedNanos);
        switch (raft.proposeConfChange(proposal)) {
            case StepResult.Appended a -> {
                journeys.proposed(a.index(), a.term(), change.receivedNanos, proposedNanos);
                if (a.confChangeRefused() != null) {
                    change.reply.failed(ChangeRules.inProgress(a.confChangeRefused()));
                    return;
                }
                Invariant.check(lastChangeIndex <= raft.basicStatus().applied(),
                        "the change %d is proposed before the change %d is applied",
                        a.index(), lastChangeIndex);
                lastChangeIndex = a.index();
                change.index = a.index();
                change.term = a.term();
                byIndex.put(change.index, change);
                byDeadline.add(change);
            }
            case StepResult.Refused r -> change.reply.failed(Failure.notApplied(ErrorCode.LEADER_CHANGED, r.reason()));
            case StepResult.Forwarded _,StepResult.Done _ -> change.reply.failed(unknown());
        }
    }

    private static Failure unknown() {
        return Failure.unknown(ErrorCode.CHANGE_OUTCOME_UNKNOWN, "the change was proposed and may still be applied");
    }

    /// Called for each applied entry. Answers the change that was proposed at its index.
    public void applied(Entry e) {
        PendingChange change = byIndex.remove(e.index());
        if (change == null || !change.claim()) {
            return;
        }
        if (change.term == e.term()) {
            change.reply.ok(members.get().withNote(change.note));
            journeys.answered(e.index());
        } else {
            change.reply.failed(Failure.notApplied(ErrorCode.LEADER_CHANGED, "the leader changed before it replicated the change"));
        }
    }

    /// Called when a snapshot replaced the store. The outcome of changes up to its index is unknown.
    public void storeReplaced(long index) {
        byIndex.values().stream().filter(change -> change.index <= index).toList()
                .forEach(change -> fail(change, unknown()));
    }

    public void ticked(long tick) {
        byDeadline.expire(tick, change -> fail(change, unknown()));
    }

    public void failAll(ErrorCode code, String detail) {
        byDeadline.drain(change -> fail(change, new Failure(code, detail, Outcome.UNKNOWN)));
    }

    private void fail(PendingChange change, Failure failure) {
        byIndex.remove(change.index, change);
        if (change.claim()) {
            change.reply.failed(failure);
        }
    }
}
