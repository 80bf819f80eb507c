package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Alarm;
import dev.raftd.server.inspect.Alarms;
import dev.raftd.server.kv.Command;
import dev.raftd.server.kv.StoreAlarm;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.reply.Reply;
import org.junit.jupiter.api.Test;

class AlarmsTest {
    private final Alarms alarms = new Alarms();

    @Test
    void theLatestAlarmOfEachCodeIsKept() {
        Alarm first = new Alarm("b", "first", "look");
        Alarm second = new Alarm("b", "second", "look");
        Alarm other = new Alarm("a", "other", "look");
        alarms.raise(first);
        alarms.raise(other);
        alarms.raise(second);
        assertThat(alarms.list()).containsExactly(other, second);
        alarms.clear("b");
        alarms.clear("never raised");
        assertThat(alarms.list()).containsExactly(other);
    }

    @Test
    void statusContainsTheAlarms() {
        TestCluster cluster = TestCluster.of(1, 1);
        Alarm alarm = new Alarm("a", "something", "look");
        cluster.replica(1).instruments().alarms().raise(alarm);
        assertThat(cluster.status(1).alarms()).containsExactly(alarm);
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

    static void write(TestCluster cluster, Command command) {
        TestCluster.ok(cluster.ask((Reply<CommandResult> reply) -> cluster.replica(1).requests().write(command, null, reply)));
    }

    private static int leases(TestCluster cluster) {
        try (StoreView view = cluster.replica(1).store()) {
            return view.leases().size();
        }
    }
}
