package dev.raftd.server.sim;

import dev.raftd.server.kv.StoreState;
import dev.raftd.server.replica.CommandResult;
import org.jspecify.annotations.NullMarked;
import java.util.List;
import dev.raftd.server.kv.StoreAlarm;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.server.kv.Command;
import dev.raftd.why.HealthCheck;
import dev.raftd.server.reply.Result;

/// Checks that `why --check` is not OK while a member refuses writes.
@NullMarked
record HealthRules(World world) {
    private static final long FENCE = -1;

    /// Does not change the run.
    void check() {
        List<SimProcess> running = world.running();
        running.stream().filter(HealthRules::refusesWrites).findFirst().ifPresent(refusing -> {
            // without the members that are down, whose silence would explain any result
            ClusterEvidence evidence = new ClusterEvidence(running.stream().map(member -> member.turns().evidence()).toList(), List.of());
            world.check(HealthCheck.of(evidence).severity() != HealthCheck.Severity.OK, Rule.HEALTH,
                    "member %d refuses writes, but the health check is OK", refusing.id());
        });
    }

    private static boolean refusesWrites(SimProcess member) {
        return hasAlarm(member.turns().store()) || member.requests().notServingReason() != null || member.turns().status().lead() == 0;
    }

    static boolean hasAlarm(StoreState store) {
        return store.corruptAlarm() || store.spaceAlarm();
    }

    /// Raises an alarm in a healthy cluster. It ends the run, because the clients expect their writes to succeed.
    void raiseAlarm() {
        SimProcess leader = world.leader();
        if (leader == null) {
            return;
        }
        StoreAlarm alarm = new StoreAlarm(FENCE, world.random.fork("alarm").pick(List.of(StoreAlarm.AlarmCause.values())));
        leader.requests().write(world.users.root(), new Command.SetAlarm(alarm, true), null, (Result<CommandResult> _) -> {});
        leader.wakeLoop();
        world.events.run(world.events.nowNanos() + world.parameters.electionNanos(),
                () -> world.running().stream().noneMatch(member -> hasAlarm(member.turns().store())));
        check();
    }
}
