package dev.raftd.server.lifecycle.follow;

import dev.raftd.api.Advice;
import dev.raftd.server.base.task.TaskFailure;
import dev.raftd.server.lifecycle.follow.CopyContext.NotApplied;
import dev.raftd.server.lifecycle.follow.SourcePoll.Rest;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.SwitchAttempt;
import dev.raftd.server.store.kv.SwitchAttempt.SwitchStep;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The leader's polls, verifications and switches. [#run] and [#runUsers] are each confined to one thread.
final class SourcePolls {
    private static final long TICK_MILLIS = 100;
    private static final long QUOTA_MILLIS = 60_000;
    /// A poll that was slow because of an election must not delay the next one for long.
    private static final Rest FAST = new Rest(1_000, 10_000);
    private static final Rest SLOW = new Rest(5_000, 10_000);
    /// Each poll of the users adds an entry to etcd's log, and a change needs a download.
    private static final Rest USERS = new Rest(5_000, 600_000);

    private final CopyContext context;
    private final List<SourcePoll> polls;
    private final SourcePoll users;
    private final UserDownload download;
    private final TaskFailure verifying;
    private final LongSupplier watchedMember;
    /// The last switch that this member has begun. None is begun twice.
    private long begunRequest;
    /// Kept, so that a failed commit does not hash the source again.
    private FollowState.@Nullable Verification last;
    private volatile List<String> warnings = List.of();
    private volatile List<Advice> sourceAlarms = List.of();
    private long quotaBytes;
    /// The connection on which the quota was read.
    private @Nullable SourceMember quotaMember;
    private long quotaDueMillis;

    SourcePolls(CopyContext context, LongSupplier watchedMember) {
        this.context = context;
        this.watchedMember = watchedMember;
        SourceLink link = new SourceLink(context);
        polls = List.of(new SourcePoll(context, link, "checking the source", SLOW, state -> check(state.member())),
                new SourcePoll(context, link, "copying the compactions", FAST, UnwatchedState::copyCompaction),
                new SourcePoll(context, link, "copying the leases", FAST, state -> state.copyLeases(false)));
        users = new SourcePoll(context, new SourceLink(context), "copying the users", USERS, state -> state.copyUsers(false));
        download = new UserDownload(context);
        verifying = context.failureOf("the verification");
    }

    Stream<TaskFailure> troubles() {
        return Stream.concat(polls.stream().map(SourcePoll::trouble), Stream.of(users.trouble(), verifying));
    }

    /// What the source's facts say about a switch.
    List<String> warnings() {
        return warnings;
    }

    List<Advice> sourceAlarms() {
        return sourceAlarms;
    }

    /// Returns the pause before the next call.
    long run() {
        polls.forEach(SourcePoll::runIfDue);
        long term = context.term();
        FollowState follow = context.follow();
        try {
            if (term != 0 && follow.isVerifying()) {
                verify(term, follow.verifyRequested());
            }
            verifying.succeeded();
            switchIfRequested(term, follow.attempt());
            return TICK_MILLIS;
        } catch (NotApplied e) {
            verifying.failed(e);
            return FAST.millisMin();
        }
    }

    /// Returns the pause before the next call.
    long runUsers() {
        download.runIfWanted();
        users.runIfDue();
        return TICK_MILLIS;
    }

    /// No poll runs beside a switch, so none can commit an older list of leases after it.
    private void switchIfRequested(long term, @Nullable SwitchAttempt attempt) throws NotApplied {
        if (attempt == null || attempt.step() != SwitchStep.CHECKING || attempt.term() != term) {
            return;
        }
        if (attempt.request() == begunRequest) {
            context.advance(term, attempt, SwitchStep.REFUSED, "the checks did not end; see the leader's log, and repeat the switch");
            return;
        }
        begunRequest = attempt.request();
        new SwitchRun(context, attempt).run(new SwitchChecks(context, attempt, watchedMember, () -> verify(term, attempt.request())));
    }

    private FollowState.Verification verify(long term, long request) throws NotApplied {
        FollowState.Verification result = last;
        if (result == null || result.request() != request) {
            // stands if the comparison throws
            last = new FollowState.Verification(request, context.clock().wall(), FollowState.Verdict.UNKNOWN, 0, TaskFailure.CRASHED);
            result = new CopyVerifier(context, term, request, watchedMember.getAsLong()).run();
            last = result;
        }
        context.commit(new FollowCommand.NoteVerification(term, result));
        if (result.verdict() == FollowState.Verdict.DIFFERENT) {
            CopyContext.logStop(result.detail());
        }
        return result;
    }

    private void check(SourceMember member) throws SourceException {
        SourceMember.Facts facts = member.refresh();
        // the metrics are large, and only a restart changes the quota
        if (!member.equals(quotaMember) || context.clock().now() >= quotaDueMillis) {
            quotaBytes = SwitchChecks.quotaBytes(member);
            quotaMember = member;
            quotaDueMillis = context.clock().now() + QUOTA_MILLIS;
        }
        sourceAlarms = SwitchWarnings.sourceAlarms(facts, context.follow().attempt());
        warnings = SwitchWarnings.ofSource(facts, quotaBytes, member.voters().size(), context);
    }
}
