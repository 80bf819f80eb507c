package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.raftpb.ConfChange;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.kv.Command;
import dev.raftd.server.kv.CommandCodec;
import dev.raftd.server.kv.KvStore;
import dev.raftd.server.kv.Proposal;
import dev.raftd.server.kv.ProposalOrigin;
import dev.raftd.server.kv.Write;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AutoCompactionTest {
    private static final long TICK_MILLIS = 100;

    private final KvStore store = new KvStore();

    private void apply(Command command) {
        long index = store.appliedIndex() + 1;
        store.apply(
                new Entry(1, index, EntryType.NORMAL, CommandCodec.encode(new Proposal(new ProposalOrigin(1, 1, index), null, command))));
    }

    private void put(int bytes) {
        apply(Write.put(Bytes.utf8("k"), Bytes.of(new byte[bytes])));
    }

    private void quota(long bytes) {
        store.applyConfChange(new Entry(1, store.appliedIndex() + 1, EntryType.CONF_CHANGE, new byte[0]),
                new ConfChange(0, ConfChangeType.ADD_NODE, 1, Bytes.utf8("http://1").array()));
        apply(new Command.Announce(1, "name", "http://c", bytes));
    }

    @Test
    void versionsAreKeptForTheConfiguredTime() {
        AutoCompaction compaction = new AutoCompaction(new ReplicaConfig.StoreLimits(10_000, 0, 0), TICK_MILLIS);
        for (int tick = 1; tick <= 250; tick++) {
            put(1);
            compaction.ticked(tick, store.publish().revision());
            long due = compaction.due(store.publish());
            if (due > 0) {
                // tick 1 created revision 2
                assertThat(due).as("at tick %d", tick).isBetween(tick + 1 - 110L, tick + 1 - 100L);
                apply(new Command.Compact(due));
            }
        }
        assertThat(store.publish().position().compacted()).isBetween(140L, 151L);
    }

    @Test
    void theConfiguredNumberOfRevisionsIsKept() {
        AutoCompaction compaction = new AutoCompaction(new ReplicaConfig.StoreLimits(0, 50, 0), TICK_MILLIS);
        for (int i = 0; i < 55; i++) {
            assertThat(compaction.due(store.publish())).isZero();
            put(1);
        }
        put(1);
        assertThat(compaction.due(store.publish())).isEqualTo(store.publish().revision() - 50);
    }

    @Test
    void historyIsCompactedEarlierWhenItUsesAQuarterOfTheQuota() {
        AutoCompaction compaction = new AutoCompaction(ReplicaConfig.StoreLimits.ALL, TICK_MILLIS);
        quota(100_000);
        while (compaction.due(store.publish()) == 0) {
            put(1_000);
        }
        assertThat(store.publish().usage().oldBytes()).isBetween(26_000L, 28_000L);
        long revision = store.publish().revision();
        assertThat(compaction.due(store.publish())).isEqualTo((revision + 1) / 2);
    }

    @Test
    void aFullStoreDropsItsHistoryToFreeSpace() {
        AutoCompaction compaction = new AutoCompaction(ReplicaConfig.StoreLimits.ALL, TICK_MILLIS);
        quota(100_000);
        while (!store.publish().isFull()) {
            put(1_000);
        }
        long due = compaction.due(store.publish());
        assertThat(due).isEqualTo(store.publish().revision());
        apply(new Command.Compact(due));
        assertThat(store.publish().isFull()).isFalse();
        assertThat(compaction.due(store.publish())).isZero();
    }

    @Test
    void historyIsCompactedEarlierWhenItExceedsItsSizeLimit() {
        AutoCompaction compaction = new AutoCompaction(
                new ReplicaConfig.StoreLimits(600_000, 0, 10_000, 0, ReplicaConfig.FullStore.COMPACT),
                TICK_MILLIS);
        quota(1_000_000);
        while (compaction.due(store.publish()) == 0) {
            put(1_000);
        }
        assertThat(store.publish().usage().oldBytes()).isBetween(10_000L, 12_000L);
    }

    /// Runs a command for each of the keys, and compacts as a leader does.
    private void write(AutoCompaction compaction, int keys, IntFunction<Command> command) {
        for (int i = 0; i < keys; i++) {
            apply(command.apply(i));
            assertThat(store.publish().isFull()).isFalse();
            for (long due = compaction.due(store.publish()); due > 0; due = compaction.due(store.publish())) {
                apply(new Command.Compact(due));
            }
        }
    }

    private static Command putKey(int key) {
        return Write.put(Bytes.utf8("k" + key), Bytes.of(new byte[200]));
    }

    private static Command deleteKey(int key) {
        return Write.delete(Bytes.utf8("k" + key));
    }

    private AutoCompaction afterALargeDeletion(ReplicaConfig.StoreLimits limits, long quotaBytes) {
        AutoCompaction compaction = new AutoCompaction(limits, TICK_MILLIS);
        quota(quotaBytes);
        write(compaction, 90, AutoCompactionTest::putKey);
        write(compaction, 90, AutoCompactionTest::deleteKey);
        return compaction;
    }

    @ParameterizedTest
    @CsvSource({"600000, 100000, 0, 0", "600000, 0, 100000, 0", "600000, 0, 0, 10000", "0, 100000, 0, 0"})
    void deletedKeysStayForTenMinutesEvenDuringTheirRevert(long millis, long quotaBytes, long indexBytesMax, long oldBytesMax) {
        AutoCompaction compaction = afterALargeDeletion(new ReplicaConfig.StoreLimits(millis, 0, oldBytesMax, quotaBytes,
                ReplicaConfig.FullStore.COMPACT, ReplicaConfig.ValueSettings.of(indexBytesMax, 0)), quotaBytes);
        write(compaction, 90, AutoCompactionTest::putKey);
        assertThat(store.publish().position().compacted()).isZero();
        int tick = 0;
        while (tick < 10_000 && compaction.due(store.publish()) == 0) {
            compaction.ticked(++tick, store.publish().revision());
        }
        assertThat(tick).isBetween(6_000, 7_800);
    }

    @Test
    void deletedKeysMakeRoomBeforeTheStoreIsFull() {
        write(afterALargeDeletion(ReplicaConfig.StoreLimits.ALL, 100_000), 160, AutoCompactionTest::putKey);
        assertThat(store.publish().usage().oldBytes()).isLessThanOrEqualTo(25_000);
    }

    @Test
    void aNewLeaderSparesADeletionThatItHasNotSeen() {
        afterALargeDeletion(ReplicaConfig.StoreLimits.ALL, 100_000);
        AutoCompaction next = new AutoCompaction(ReplicaConfig.StoreLimits.ALL, TICK_MILLIS);
        next.leads(2, store.publish());
        write(next, 10, _ -> putKey(0));
        assertThat(store.publish().position().compacted()).isZero();
    }

    @Test
    void everyKeyCanBeOverwrittenOnce() {
        quota(100_000);
        write(new AutoCompaction(ReplicaConfig.StoreLimits.ALL, TICK_MILLIS), 200, i -> putKey(i % 100));
        assertThat(store.publish().position().compacted()).isZero();
    }

    @Test
    void neitherAQueueNorACompactedDeletionRaisesTheLimit() {
        AutoCompaction compaction = afterALargeDeletion(ReplicaConfig.StoreLimits.ALL, 100_000);
        apply(new Command.Compact(store.publish().revision()));
        write(compaction, 1_000, i -> {
            assertThat(store.publish().usage().oldBytes()).isLessThan(27_000);
            return i % 2 == 0 ? putKey(i) : deleteKey(i - 1);
        });
    }
}
