package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Alarm;
import dev.raftd.condition.MemberCondition;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.StoreAlarm;
import dev.raftd.server.store.kv.StoreView;
import org.junit.jupiter.api.Test;

public class AlarmsTest {
    @Test
    void statusContainsTheAlarms() {
        TestCluster cluster = TestCluster.of(1, 1);
        cluster.replica(1).conditions().raise(new MemberCondition.SecondCluster(9));
        assertThat(cluster.status(1).alarms()).extracting(Alarm::code).containsExactly("second_cluster");
    }

    @Test
    void expiredLeasesDoNotFillTheLogDuringACorruptAlarm() {
        TestCluster cluster = TestCluster.of(1, 1);
        StoreAlarm corrupt = new StoreAlarm(1, StoreAlarm.AlarmCause.CORRUPT);
        write(cluster, new Command.GrantLease(5, 1));
        write(cluster, new Command.SetAlarm(corrupt, true));
        // the member first announces its URLs
        cluster.tick(20);
        long index = cluster.store(1).appliedIndex();
        cluster.tick(200);
        assertThat(cluster.store(1).appliedIndex()).isEqualTo(index);
        write(cluster, new Command.SetAlarm(corrupt, false));
        cluster.until("the lease has expired", () -> leases(cluster) == 0);
    }

    public static void write(TestCluster cluster, Command command) {
        TestCluster.ok(cluster.ask((Reply<CommandResult> reply) -> cluster.replica(1).requests().write(command, null, reply)));
    }

    private static int leases(TestCluster cluster) {
        try (StoreView view = cluster.replica(1).store()) {
            return view.leases().size();
        }
    }
}
