package dev.raftd.server.access.gate;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.RevisionResponse;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.lifecycle.follow.CopyDriver;
import dev.raftd.server.network.transport.FanOut;
import dev.raftd.server.store.kv.CommandText;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.StoreView;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The commands for a cluster that is a copy. Thread-safe.
public final class FollowGate {
    /// Below the time for which clients wait by default.
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);
    private static final Set<String> STEADY = Set.of(FollowStatus.STANDBY, FollowStatus.FORWARDING);
    private static final String IN_PROGRESS = "a switch is in progress";

    private final Guard guard;

    FollowGate(Guard guard) {
        this.guard = guard;
    }

    /// The result appears in the status.
    public void verify(Caller caller, Reply<FollowStatus.VerifyRequested> reply) {
        FollowCommand command = new FollowCommand.RequestVerification();
        guard.administer(caller, Action.Administration.HASH, CommandText.of(command), reply,
                (_, audited) -> inState(STEADY, audited, _ -> guard.write(caller, command, null,
                        AuthGate.applied(audited, done -> new FollowStatus.VerifyRequested(done.index())))));
    }

    /// Call it on the leader, like the following methods. Answers with the copy's revision.
    public void forward(Caller caller, boolean isOn, Reply<RevisionResponse> reply) {
        FollowCommand command = new FollowCommand.SetForwarding(isOn);
        guard.administer(caller, Action.Administration.SWITCH_COPY, CommandText.of(command), reply,
                (_, audited) -> inState(STEADY, audited, _ -> write(caller, command, audited)));
    }

    /// The result appears in the status.
    public void requestSwitch(Caller caller, boolean isDryRun, boolean skipsClients, long pauseMillis,
            Reply<FollowStatus.SwitchRequested> reply) {
        FollowCommand command = new FollowCommand.RequestSwitch(ThreadLocalRandom.current().nextLong(1L << 61, 1L << 62), isDryRun,
                skipsClients, pauseMillis);
        guard.administer(caller, Action.Administration.SWITCH_COPY, CommandText.of(command), reply,
                (_, audited) -> inState(STEADY, audited, driver -> {
                    FollowStatus.SwitchStatus last = Objects.requireNonNull(driver.status()).lastSwitch();
                    if (last != null && last.inProgress()) {
                        audited.failed(Failure.notApplied(ErrorCode.NOT_FOLLOWING, IN_PROGRESS));
                    } else {
                        guard.write(caller, command, null,
                                AuthGate.applied(audited, done -> new FollowStatus.SwitchRequested(done.index())));
                    }
                }));
    }

    /// Answers with the current revision.
    public void finish(Caller caller, boolean isDryRun, boolean isForced, Reply<RevisionResponse> reply) {
        FollowCommand command = new FollowCommand.FinishSwitch();
        guard.administer(caller, Action.Administration.SWITCH_COPY, CommandText.of(command) + (isDryRun ? ", dry run" : ""), reply,
                (_, audited) -> inState(Set.of(FollowStatus.SWITCHED), audited,
                        driver -> withoutSource(driver, isForced, audited, () -> writeUnless(isDryRun, caller, command, audited))));
    }

    /// Answers with the revision after the promotion; for a dry run, with the current one. The leader may still reach a source that other
    /// members do not.
    public void promote(Caller caller, FollowCommand.Promote command, boolean isDryRun, boolean isForced, Reply<RevisionResponse> reply) {
        guard.administer(caller, Action.Administration.PROMOTE_COPY, isDryRun ? "dry run" : isForced ? "forced" : null, reply,
                (_, audited) -> inState(Set.of(FollowStatus.STANDBY, FollowStatus.FORWARDING, FollowStatus.STOPPED), audited,
                        driver -> withoutSource(driver, isForced, audited, () -> writeUnless(isDryRun, caller, command, audited))));
    }

    private void writeUnless(boolean isDryRun, Caller caller, FollowCommand command, Reply<RevisionResponse> reply) {
        if (isDryRun) {
            try (StoreView view = guard.store()) {
                reply.ok(new RevisionResponse(view.revision()));
            }
        } else {
            write(caller, command, reply);
        }
    }

    private void write(Caller caller, FollowCommand command, Reply<RevisionResponse> reply) {
        guard.write(caller, command, null, AuthGate.applied(reply, done -> new RevisionResponse(done.result().revision())));
    }

    private static void withoutSource(CopyDriver driver, boolean isForced, Reply<?> reply, Runnable action) {
        Thread.startVirtualThread(() -> objection(driver, isForced)
                .ifPresentOrElse(objection -> reply.failed(Failure.notApplied(ErrorCode.SOURCE_RUNNING, objection)), action));
    }

    private static Optional<String> objection(CopyDriver driver, boolean isForced) {
        try {
            return FanOut.ask(driver.urls(), PROBE_TIMEOUT, url -> driver.objectionToPromotion(url, isForced)).stream()
                    .flatMap(answer -> Stream.ofNullable(answer.value())).findFirst();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of("the check of the source was interrupted");
        }
    }

    /// Checked before the proposal too, because the store's refusal does not name the state.
    private void inState(Set<String> states, Reply<?> reply, Consumer<CopyDriver> action) {
        guard.onlyAfterCatchingUp(reply, () -> {
            CopyDriver driver = guard.copy();
            FollowStatus status = driver == null ? null : driver.status();
            if (driver == null || status == null) {
                reply.failed(Failure.notApplied(ErrorCode.NOT_FOLLOWING, "this cluster was not started with --follow"));
            } else if (states.contains(status.state())) {
                action.accept(driver);
            } else {
                reply.failed(Failure.notApplied(ErrorCode.NOT_FOLLOWING, switch (status.state()) {
                    case FollowStatus.PROMOTED -> "this cluster is already promoted";
                    case FollowStatus.STOPPED -> "this copy has stopped: " + status.problem();
                    case FollowStatus.SWITCHING -> IN_PROGRESS;
                    case FollowStatus.SWITCHED -> "this cluster has already switched, and only 'raftctl follow finish' remains";
                    default -> "this copy has not switched yet, so its source must keep running";
                }));
            }
        });
    }
}
