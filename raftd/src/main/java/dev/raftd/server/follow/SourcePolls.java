package dev.raftd.server.follow;

import dev.raftd.server.follow.CopyContext.NotApplied;
import dev.raftd.server.kv.FollowState;
import java.util.List;
import java.util.stream.Stream;

/// The leader's periodic calls of the source, and its verifications. Confined to one thread, except for [#troubles] and [#warnings].
final class SourcePolls {
    private static final long TICK_MILLIS = 100;
    private static final long FAST_MILLIS = 1_000;
    /// Each poll of the users adds an entry to etcd's log.
    private static final long SLOW_MILLIS = 5_000;
    /// A poll takes at most about 1/REST_FACTOR of the time, however many leases or bytes the source has.
    private static final int REST_FACTOR = 10;
    /// A poll that was slow because of an election must not delay the next one for long. Only a download may need a longer rest.
    private static final long REST_MILLIS_MAX = 10_000;
    private static final long DOWNLOAD_REST_MILLIS_MAX = 600_000;

    @FunctionalInterface
    private interface PollBody {
        void run(UnwatchedState state) throws SourceException, NotApplied;
    }

    private final class Poll {
        private final TaskTrouble trouble;
        private final long periodMillis;
        private final long restMillisMax;
        private final PollBody body;
        private long dueMillis;

        Poll(String task, long periodMillis, long restMillisMax, PollBody body) {
            this.restMillisMax = restMillisMax;
            this.periodMillis = periodMillis;
            this.body = body;
            trouble = new TaskTrouble(task, context.clock());
            dueMillis = context.clock().now();
        }

        void runIfDue(long term) {
            if (context.clock().now() < dueMillis) {
                return;
            }
            SourceMember member;
            try {
                member = link.upToDate();
            } catch (SourceException e) {
                // the monitor reports this
                dueMillis = context.clock().now() + periodMillis;
                return;
            }
            long startMillis = context.clock().now();
            try {
                body.run(new UnwatchedState(context, term, member));
                trouble.succeeded();
            } catch (SourceException | NotApplied e) {
                link.close();
                trouble.failed(e);
            }
            long endMillis = context.clock().now();
            dueMillis = endMillis + Math.clamp(REST_FACTOR * (endMillis - startMillis), periodMillis, restMillisMax);
        }
    }

    private final CopyContext context;
    private final SourceLink link;
    private final List<Poll> polls;
    private final TaskTrouble verifying;
    private volatile List<String> warnings = List.of();

    SourcePolls(CopyContext context) {
        this.context = context;
        link = new SourceLink(context);
        verifying = new TaskTrouble("the verification", context.clock());
        polls = List.of(new Poll("checking the source", SLOW_MILLIS, REST_MILLIS_MAX, state -> check(state.member())),
                new Poll("copying the compactions", FAST_MILLIS, REST_MILLIS_MAX, UnwatchedState::copyCompaction),
                new Poll("copying the leases", FAST_MILLIS, REST_MILLIS_MAX, state -> state.copyLeases(false)),
                new Poll("copying the users", SLOW_MILLIS, DOWNLOAD_REST_MILLIS_MAX, state -> state.copyUsers(false)));
    }

    Stream<TaskTrouble> troubles() {
        return Stream.concat(polls.stream().map(poll -> poll.trouble), Stream.of(verifying));
    }

    /// What the source's facts say about a switch.
    List<String> warnings() {
        return warnings;
    }

    /// Returns the pause before the next call.
    long run() {
        long term = context.term();
        if (term == 0) {
            link.close();
            troubles().forEach(TaskTrouble::forget);
            return TICK_MILLIS;
        }
        FollowState follow = context.follow();
        if (follow.isVerifying()) {
            try {
                new CopyVerifier(context, term, follow.verifyRequested()).run();
                verifying.succeeded();
            } catch (NotApplied e) {
                verifying.failed(e);
                return SLOW_MILLIS;
            }
        }
        polls.forEach(poll -> poll.runIfDue(term));
        return TICK_MILLIS;
    }

    private void check(SourceMember member) throws SourceException {
        warnings = SwitchWarnings.ofSource(member.refresh(), member.voters(), context);
    }
}
