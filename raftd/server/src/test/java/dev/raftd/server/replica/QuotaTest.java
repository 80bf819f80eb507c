package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.failure;
import static dev.raftd.server.replica.TestCluster.ok;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.raftd.api.Alarm;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.WriteResponse;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.insight.inspect.Alarms;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.StoreAlarm;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class QuotaTest {
    private static final long QUOTA_BYTES = 100_000;

    private final TestCluster cluster = new TestCluster(1);

    private void start(ReplicaConfig.FullStore fullStore) {
        start(new ReplicaConfig.StoreLimits(0, 0, false, QUOTA_BYTES, fullStore));
    }

    private void startWithTheDefaultRetention() {
        start(new ReplicaConfig.StoreLimits(600_000, 0, true, QUOTA_BYTES, ReplicaConfig.FullStore.REFUSE));
    }

    private void start(ReplicaConfig.StoreLimits limits) {
        cluster.history = limits;
        cluster.bootstrap(3);
        cluster.until("all quotas", () -> cluster.store(1).members().values().stream().allMatch(m -> m.quotaBytes() > 0));
    }

    private Result<WriteResponse> write(KeyWrite write) {
        return write(write, null);
    }

    private Result<WriteResponse> write(KeyWrite write, @Nullable RequestId requestId) {
        return cluster.ask(reply -> cluster.replica(1).requests().write(write, requestId, reply));
    }

    private Result<CommandResult> command(Command command) {
        return cluster.ask((Reply<CommandResult> reply) -> cluster.replica(1).requests().write(command, null, reply));
    }

    private static KeyWrite put(String key) {
        return put(key, 5_000);
    }

    private static KeyWrite put(String key, int bytes) {
        return KeyWrite.put(Bytes.utf8(key), Bytes.of(new byte[bytes]), KeyWrite.UNCONDITIONAL);
    }

    private boolean hasAlarm() {
        return cluster.nodes.values().stream().allMatch(node -> node.replica().conditions().alarms().stream()
                .map(Alarm::code).toList().contains("store_full"));
    }

    @Test
    void aFullStoreRejectsPutsUntilKeysAreDeleted() {
        startWithTheDefaultRetention();
        int puts = 0;
        Result<WriteResponse> last = write(put("0"));
        while (last instanceof Result.Ok<WriteResponse>) {
            puts++;
            last = write(put(String.valueOf(puts)));
        }
        assertThat(puts).isEqualTo(15);
        Failure rejected = failure(last);
        assertThat(rejected.code()).isEqualTo(ErrorCode.STORE_FULL);
        assertThat(rejected.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(cluster.get(2, "0")).hasSize(5_000);
        for (int i = 0; i < 5; i++) {
            assertThat(ok(write(KeyWrite.delete(Bytes.utf8(String.valueOf(i)), KeyWrite.UNCONDITIONAL))).existed()).isTrue();
        }
        cluster.until("a put succeeds again", () -> write(put("again")) instanceof Result.Ok<WriteResponse>);
        assertThat(hasAlarm()).isFalse();
    }

    @Test
    void theAlarmEndsAfterDeletingAndCompacting() {
        start(ReplicaConfig.FullStore.REFUSE);
        int puts = 0;
        while (write(put(String.valueOf(puts), 500)) instanceof Result.Ok<WriteResponse>) {
            puts++;
        }
        cluster.until("an alarm on each member", this::hasAlarm);
        Write all = Write.of(new Operation.Delete(KeyRange.ALL, false));
        ok(cluster.ask((Reply<CommandResult> reply) -> cluster.replica(1).requests().write(all, null, reply)));
        long revision = cluster.store(1).revision();
        cluster.ask((Reply<CommandResult> reply) -> cluster.replica(1).requests().write(new Command.Compact(revision), null, reply));
        cluster.until("no alarm", () -> cluster.nodes.values().stream()
                .allMatch(node -> node.replica().conditions().alarms().isEmpty()));
        ok(write(put("again", 500)));
    }

    /// A write that does not fit must not be the first sign of a full store.
    @Test
    void theAlarmIsActiveBeforeTheLargestRequestIsRejected() {
        start(ReplicaConfig.FullStore.REFUSE);
        int half = (int) QUOTA_BYTES / 2;
        ok(write(put("half", half)));
        ok(write(put("quarter", half / 2)));
        cluster.until("an alarm on each member", this::hasAlarm);
        assertThat(failure(write(put("more", half / 2))).code()).isEqualTo(ErrorCode.STORE_FULL);
    }

    @Test
    void leasesFillTheStore() {
        start(ReplicaConfig.FullStore.REFUSE);
        long leases = 0;
        while (command(new Command.GrantLease(leases + 1, 1_000)) instanceof Result.Ok<CommandResult>) {
            leases++;
        }
        assertThat(leases).isPositive();
        cluster.until("an alarm on each member", this::hasAlarm);
        ok(command(new Command.RevokeLease(1)));
        cluster.until("another lease can be granted", () -> command(new Command.GrantLease(1, 1_000)) instanceof Result.Ok<CommandResult>);
    }

    @Test
    void overwritingOneKeyNeverFillsTheStore() {
        startWithTheDefaultRetention();
        for (int i = 0; i < 200; i++) {
            ok(write(put("k")));
        }
        assertThat(cluster.store(1).usage().bytes()).isLessThan(QUOTA_BYTES);
        assertThat(cluster.store(1).revision()).isGreaterThan(200);
    }

    @Test
    void likeInEtcdAnAlarmStopsPutsUntilItIsCleared() {
        start(ReplicaConfig.FullStore.ALARM);
        int puts = 0;
        Result<WriteResponse> last = write(put("k"));
        while (last instanceof Result.Ok<WriteResponse>) {
            puts++;
            last = write(put("k"));
        }
        assertThat(puts).as("old versions are kept").isEqualTo(19);
        assertThat(failure(last).code()).isEqualTo(ErrorCode.STORE_FULL);
        StoreAlarm alarm = new StoreAlarm(1, StoreAlarm.AlarmCause.NO_SPACE);
        try (StoreView view = cluster.replica(1).store()) {
            assertThat(view.alarms()).as("active before the client receives the error").containsExactly(alarm);
        }
        ok(command(new Command.Compact(cluster.store(1).revision())));
        assertThat(failure(write(put("k", 1))).code()).as("there is space, but the alarm is active").isEqualTo(ErrorCode.STORE_FULL);
        cluster.until("an alarm on each member", this::hasAlarm);
        ok(command(new Command.SetAlarm(alarm, false)));
        ok(write(put("k", 1)));
        cluster.until("no alarm", () -> !hasAlarm());
    }

    @Test
    void anAlarmOnAStoreWithSpaceOnlyNeedsClearing() {
        start(ReplicaConfig.FullStore.ALARM);
        ok(command(new Command.SetAlarm(new StoreAlarm(1, StoreAlarm.AlarmCause.NO_SPACE), true)));
        cluster.until("the alarm", () -> !cluster.replica(1).conditions().alarms().isEmpty());
        assertThat(cluster.replica(1).conditions().alarms().getFirst().next())
                .isEqualTo("less than half of the quota is used, so clear the alarm: raftctl alarm disarm");
    }

    @Test
    void aRestartLogsOnlyAnAlarmThatIsStillActive() {
        cluster.bootstrap(1);
        cluster.leader();
        StoreAlarm alarm = new StoreAlarm(1, StoreAlarm.AlarmCause.NO_SPACE);
        for (boolean isActive : new boolean[]{true, false}) {
            ok(command(new Command.SetAlarm(alarm, isActive)));
            // the replay takes several batches
            for (int i = 0; i < 20; i++) {
                ok(command(Write.of(new Operation.Delete(KeyRange.of(Bytes.of(new byte[500_000])), false))));
            }
            cluster.kill(1);
            assertThat(alarmsLoggedByAStart()).isEqualTo(isActive ? 1 : 0);
        }
    }

    private long alarmsLoggedByAStart() {
        Thread test = Thread.currentThread();
        ListAppender<ILoggingEvent> log = new ListAppender<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (test.equals(Thread.currentThread())) {
                    super.append(event);
                }
            }
        };
        Logger logger = (Logger) LoggerFactory.getLogger(Alarms.class);
        // other tests in this process turn the log off
        Level before = logger.getLevel();
        logger.setLevel(Level.ERROR);
        log.start();
        logger.addAppender(log);
        try {
            cluster.start(1);
            cluster.leader();
            return log.list.size();
        } finally {
            logger.setLevel(before);
            logger.detachAppender(log);
        }
    }

    /// The put is rejected because of the alarm, and answered when the alarm is no longer active.
    @Test
    void aPutBeforeTheDisarmDoesNotRaiseTheAlarmAgain() {
        start(ReplicaConfig.FullStore.ALARM);
        StoreAlarm alarm = new StoreAlarm(1, StoreAlarm.AlarmCause.NO_SPACE);
        ok(command(new Command.SetAlarm(alarm, true)));
        TestCluster.PendingReply<WriteResponse> put = TestCluster
                .begin(reply -> cluster.replica(1).requests().write(put("k"), null, reply));
        ok(command(new Command.SetAlarm(alarm, false)));
        cluster.settle();
        assertThat(cluster.store(1).spaceAlarm()).isFalse();
        assertThat(failure(put.answer()).detail()).endsWith("raftctl alarm disarm");
    }

    @Test
    void aRepeatedRequestReturnsItsResultAlthoughTheStoreIsFull() {
        start(ReplicaConfig.FullStore.REFUSE);
        RequestId once = new RequestId.IdempotencyKey(Bytes.utf8("once"));
        WriteResponse first = ok(write(put("k"), once));
        int puts = 0;
        while (write(put(String.valueOf(puts))) instanceof Result.Ok<WriteResponse>) {
            puts++;
        }
        assertThat(ok(write(put("k"), once))).isEqualTo(first);
        RequestId other = new RequestId.IdempotencyKey(Bytes.utf8("other"));
        assertThat(failure(write(put("large", (int) QUOTA_BYTES / 2), other)).code()).isEqualTo(ErrorCode.STORE_FULL);
    }

    @Test
    void aRepeatedRequestDoesNotRaiseTheAlarmAgain() {
        start(ReplicaConfig.FullStore.ALARM);
        for (int i = 0; i < 19; i++) {
            ok(write(put("k")));
        }
        RequestId once = new RequestId.IdempotencyKey(Bytes.utf8("once"));
        assertThat(failure(write(put("k"), once)).code()).isEqualTo(ErrorCode.STORE_FULL);
        assertThat(cluster.store(1).spaceAlarm()).isTrue();
        ok(command(new Command.Compact(cluster.store(1).revision())));
        ok(command(new Command.SetAlarm(new StoreAlarm(1, StoreAlarm.AlarmCause.NO_SPACE), false)));
        assertThat(failure(write(put("k"), once)).code()).as("the result of the first request").isEqualTo(ErrorCode.STORE_FULL);
        ok(write(put("k")));
    }
}
