package dev.raftd.simulation.rules;

import dev.raftd.api.Evidence;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreAlarm;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.HealthCheck;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Checks that `why --check` is not OK while a member refuses writes.
@NullMarked
public record HealthRules(World world) {
    private static final long FENCE = -1;

    /// Does not change the run, unless a member reads damaged data for its evidence.
    void check() {
        // without the members that are down, whose silence would explain any result
        List<SimProcess> running = world.running();
        running.stream().filter(HealthRules::refusesWrites).findFirst().ifPresent(refusing -> {
            List<Evidence> answers = new ArrayList<>();
            running.forEach(member -> ask(member, answers));
            if (answers.size() == running.size()) {
                world.check(HealthCheck.of(new ClusterEvidence(answers, List.of())).severity() != HealthCheck.Severity.OK, Rule.HEALTH,
                        "member %d refuses writes, but the health check is OK", refusing.id());
            }
        });
    }

    /// The check runs in the turn of any member, which must not end because of another member's disk.
    private static void ask(SimProcess member, List<Evidence> answers) {
        try {
            member.observe(() -> answers.add(member.turns().evidence()));
        } catch (StorageException e) {
            member.failed(e);
        }
    }

    /// Requests go by the published leader, which can be one turn behind the core's.
    static boolean refusesWrites(SimProcess member) {
        return hasAlarm(member.turns().store()) || member.requests().notServingReason() != null || member.requests().leader() == 0;
    }

    static boolean hasAlarm(StoreState store) {
        return store.corruptAlarm() || store.spaceAlarm();
    }

    /// Raises an alarm in a healthy cluster. It ends the run, because the clients expect their writes to succeed.
    public void raiseAlarm(Requester root) {
        SimProcess leader = world.leader();
        if (leader == null) {
            return;
        }
        StoreAlarm alarm = new StoreAlarm(FENCE, world.random.fork("alarm").pick(List.of(StoreAlarm.AlarmCause.values())));
        leader.requests().write(root, new Command.SetAlarm(alarm, true), null, (Result<CommandResult> _) -> {});
        leader.wakeLoop();
        world.events.run(world.events.nowNanos() + world.parameters.electionNanos(),
                () -> world.running().stream().noneMatch(member -> hasAlarm(member.turns().store())));
        check();
    }
}
