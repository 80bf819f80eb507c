package dev.raftd.server.gate;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.RevisionResponse;
import dev.raftd.server.follow.CopyDriver;
import dev.raftd.server.kv.CommandText;
import dev.raftd.server.kv.FollowCommand;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.reply.Failure;
import dev.raftd.server.reply.Reply;
import dev.raftd.server.transport.FanOut;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The commands for a cluster that is a copy. Thread-safe.
public final class FollowGate {
    /// Below the time for which clients wait by default.
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    private final Guard guard;

    FollowGate(Guard guard) {
        this.guard = guard;
    }

    /// Must be called before clients are served.
    public void attach(CopyDriver driver) {
        guard.attach(driver);
    }

    /// The result appears in the status.
    public void verify(Caller caller, Reply<FollowStatus.VerifyRequested> reply) {
        FollowCommand command = new FollowCommand.RequestVerification();
        guard.administer(caller, Action.Administration.HASH, CommandText.of(command), reply,
                (_, audited) -> ifCopy(audited, false, _ -> guard.write(caller, command, null,
                        AuthGate.applied(audited, done -> new FollowStatus.VerifyRequested(done.index())))));
    }

    /// Answers with the revision after the promotion; for a dry run, with the current one. Call it on the leader, which may still reach
    /// a source that other members do not.
    public void promote(Caller caller, FollowCommand.Promote command, boolean isDryRun, boolean isForced, Reply<RevisionResponse> reply) {
        guard.administer(caller, Action.Administration.PROMOTE_COPY, isDryRun ? "dry run" : isForced ? "forced" : null, reply,
                (_, audited) -> ifCopy(audited, true, driver -> Thread.startVirtualThread(() -> {
                    Optional<String> objection = objection(driver, isForced);
                    if (objection.isPresent()) {
                        audited.failed(Failure.notApplied(ErrorCode.SOURCE_RUNNING, objection.get()));
                    } else if (isDryRun) {
                        try (StoreView view = guard.store()) {
                            audited.ok(new RevisionResponse(view.revision()));
                        }
                    } else {
                        guard.write(caller, command, null,
                                AuthGate.applied(audited, done -> new RevisionResponse(done.result().revision())));
                    }
                })));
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

    /// Checked before the proposal too, because the command would raise the format level of an ordinary cluster.
    private void ifCopy(Reply<?> reply, boolean mayBeStopped, Consumer<CopyDriver> action) {
        guard.onlyAfterCatchingUp(reply, () -> {
            CopyDriver driver = guard.copy();
            FollowStatus status = driver == null ? null : driver.status();
            if (driver == null || status == null) {
                reply.failed(Failure.notApplied(ErrorCode.NOT_FOLLOWING, "this cluster was not started with --follow"));
            } else if (status.state().equals(FollowStatus.PROMOTED)) {
                reply.failed(Failure.notApplied(ErrorCode.NOT_FOLLOWING, "this cluster is already promoted"));
            } else if (status.state().equals(FollowStatus.STOPPED) && !mayBeStopped) {
                reply.failed(Failure.notApplied(ErrorCode.NOT_FOLLOWING, "this copy has stopped: " + status.problem()));
            } else {
                action.accept(driver);
            }
        });
    }
}
