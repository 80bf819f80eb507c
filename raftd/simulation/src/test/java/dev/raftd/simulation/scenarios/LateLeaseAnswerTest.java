package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.scenarios.CopyScene.status;
import static dev.raftd.simulation.world.RunParameters.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.FollowStatus;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.simulation.deployment.SimSource;
import dev.raftd.simulation.deployment.SimSource.MemberCondition;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.SimulationResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A forwarded call takes so long that its lease has run out on the source.
final class LateLeaseAnswerTest {
    private static final long LEASE = 7;
    private static final long TTL_SECONDS = 4;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withoutASwitchTheLeaseHasEnded(boolean renews) {
        Result<LeaseTime> answer = lateAnswer(renews, scene -> {
            scene.pass(TTL_SECONDS * SECOND + SECOND / 4);
            scene.source.rules.expire();
        });
        assertThat(answer).isEqualTo(new Result.Ok<LeaseTime>(null));
    }

    @Test
    void afterASwitchTheCopyAnswers() {
        for (boolean renews : List.of(true, false)) {
            Result<LeaseTime> answer = lateAnswer(renews, scene -> {
                switchOver(scene);
                keepAlive(scene);
            });
            LeaseTime time = ((Result.Ok<LeaseTime>) answer).value();
            assertThat(time).isNotNull();
            assertThat(time.remainingSeconds()).isPositive();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMemberThatMissedTheTakeoverDoesNotReportTheEnd(boolean renews) {
        Result<LeaseTime> answer = lateAnswer(renews, scene -> {
            SimProcess deposed = leader(scene);
            scene.world.net.isolate(deposed.node());
            scene.await("SWITCHES", () -> !status(deposed).leading() && scene.leaders().count() == 1);
            promote(scene);
            assertThat(status(deposed).state()).isEqualTo(FollowStatus.FORWARDING);
        });
        assertThat(((Result.Failed<LeaseTime>) answer).failure().code()).isEqualTo(ErrorCode.NO_LEADER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRefusalOfTheSourceCountsUnlessTheCopyWasPromoted(boolean promotes) {
        Write put = Write.of(new Operation.Put(Bytes.utf8("lock"), Bytes.EMPTY, LEASE, false));
        Result<CommandResult> answer = lateAnswer((member, reply) -> CopyScene.propose(member, put, reply), scene -> {
            if (promotes) {
                promote(scene);
                keepAlive(scene);
            }
            scene.source.rules.apply(new Command.RevokeLease(LEASE));
        });
        assertThat(((Result.Ok<CommandResult>) answer).value().result())
                .isInstanceOf(promotes ? WriteResult.Applied.class : WriteResult.WriteRefused.class);
    }

    private static Result<LeaseTime> lateAnswer(boolean renews, Consumer<CopyScene> meanwhile) {
        return lateAnswer((member, reply) -> member.replica().requests().lease(LEASE, renews, reply), meanwhile);
    }

    private static <T> Result<T> lateAnswer(BiConsumer<SimProcess, Reply<T>> call, Consumer<CopyScene> meanwhile) {
        List<Result<T>> answers = new ArrayList<>();
        SimulationResult result = CopyScene.run(1, scene -> () -> {
            scene.healCopy();
            SimProcess member = leader(scene);
            scene.request(member, new FollowCommand.SetForwarding(true), "SWITCHES", () -> isIn(member, FollowStatus.FORWARDING));
            scene.request(member, new Command.GrantLease(LEASE, TTL_SECONDS), "SWITCHES", () -> member.turns().store().leaseCount() == 1);

            // a call that begins during the stall is answered five seconds later
            SimSource.URLS.forEach(url -> scene.source.set(url, MemberCondition.STALLED));
            call.accept(member, answers::add);
            member.wakeLoop();
            // its linearizable read comes first
            scene.pass(90 * RunParameters.MILLIS);
            scene.healSource();

            meanwhile.accept(scene);
            assertThat(answers).isEmpty();
            scene.await("SWITCHES", () -> !answers.isEmpty());
        });
        assertThat(result.violation()).isNull();
        assertThat(answers).hasSize(1);
        return answers.getFirst();
    }

    private static void switchOver(CopyScene scene) {
        SimProcess leader = leader(scene);
        scene.request(leader, new FollowCommand.RequestSwitch(1L << 40, false, true, 3_000), "SWITCHES",
                () -> isIn(leader, FollowStatus.SWITCHED));
    }

    private static void promote(CopyScene scene) {
        SimProcess leader = leader(scene);
        scene.request(leader, new FollowCommand.Promote(1_000), "SWITCHES", () -> isIn(leader, FollowStatus.PROMOTED));
    }

    private static void keepAlive(CopyScene scene) {
        SimProcess leader = leader(scene);
        leader.replica().requests().lease(LEASE, true, _ -> {});
        leader.wakeLoop();
        scene.world.events.after(SECOND, () -> keepAlive(scene));
    }

    private static SimProcess leader(CopyScene scene) {
        return scene.leaders().findFirst().orElseThrow();
    }

    private static boolean isIn(SimProcess member, String state) {
        return status(member).state().equals(state);
    }
}
