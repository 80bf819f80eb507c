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
import java.time.Duration;
import java.util.StringJoiner;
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

    /// Writes one revision per tick, and returns each compaction as `TICK:REVISIONS KEPT`.
    private String compactions(ReplicaConfig.StoreLimits limits, long tickMillis, int ticks) {
        AutoCompaction compaction = new AutoCompaction(limits, tickMillis);
        StringJoiner all = new StringJoiner(" ");
        for (int tick = 0; tick <= ticks; tick++) {
            put(1);
            compaction.ticked(tick, store.publish().revision());
            long due = compaction.due(store.publish()).revision();
            if (due > 0) {
                all.add(tick + ":" + (store.publish().revision() - due));
                apply(new Command.Compact(due));
            }
        }
        return all.toString();
    }

    @ParameterizedTest
    @CsvSource({"PT10S, 100, 350, 100:100 200:110 300:110", "PT1H, 60000, 190, 60:60 120:66 180:66",
            "PT24H, 60000, 1570, 1440:1440 1500:1446 1560:1446", "PT1.9S, 100, 45, 20:20 40:22", "PT0.001S, 100, 3, 1:1 3:2"})
    void aRetentionByTimeCompactsOncePerPeriodAndAtLeastHourly(Duration retention, long tickMillis, int ticks, String expected) {
        assertThat(compactions(new ReplicaConfig.StoreLimits(retention.toMillis(), 0, 0), tickMillis, ticks)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"1, 300:1 600:1 900:1", "290, 300:290 600:290 900:290", "700, 900:700"})
    void aRetentionByRevisionCompactsEveryFiveMinutes(long revisions, String expected) {
        assertThat(compactions(new ReplicaConfig.StoreLimits(0, revisions, 0), 1_000, 1_000)).isEqualTo(expected);
    }

    @Test
    void theDefaultRetentionCompactsInSmallSteps() {
        assertThat(compactions(new ReplicaConfig.StoreLimits(600_000, 0, 128 << 20, 0, ReplicaConfig.FullStore.COMPACT), 1_000, 750))
                .isEqualTo("600:600 660:600 720:600");
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 0", "300000, 0, 2"})
    void aNewLeaderCatchesUpOnlyWithARetentionByTime(long millis, long revisions, long expected) {
        AutoCompaction compaction = new AutoCompaction(new ReplicaConfig.StoreLimits(millis, revisions, 0), 1_000);
        for (int tick = 0; tick < 400; tick++) {
            put(1);
            compaction.ticked(tick, store.publish().revision());
        }
        compaction.leads(2, store.publish());
        assertThat(compaction.due(store.publish()).revision()).isEqualTo(expected);
    }

    @Test
    void historyIsCompactedEarlierWhenItUsesAQuarterOfTheQuota() {
        AutoCompaction compaction = new AutoCompaction(ReplicaConfig.StoreLimits.ALL, TICK_MILLIS);
        quota(100_000);
        while (compaction.due(store.publish()).revision() == 0) {
            put(1_000);
        }
        assertThat(store.publish().usage().oldBytes()).isBetween(26_000L, 28_000L);
        long revision = store.publish().revision();
        assertThat(compaction.due(store.publish()).revision()).isEqualTo((revision + 1) / 2);
    }

    @Test
    void aFullStoreDropsItsHistoryToFreeSpace() {
        AutoCompaction compaction = new AutoCompaction(ReplicaConfig.StoreLimits.ALL, TICK_MILLIS);
        quota(100_000);
        while (!store.publish().isFull()) {
            put(1_000);
        }
        long due = compaction.due(store.publish()).revision();
        assertThat(due).isEqualTo(store.publish().revision());
        apply(new Command.Compact(due));
        assertThat(store.publish().isFull()).isFalse();
        assertThat(compaction.due(store.publish()).revision()).isZero();
    }

    @Test
    void historyIsCompactedEarlierWhenItExceedsItsSizeLimit() {
        AutoCompaction compaction = new AutoCompaction(
                new ReplicaConfig.StoreLimits(600_000, 0, 10_000, 0, ReplicaConfig.FullStore.COMPACT),
                TICK_MILLIS);
        quota(1_000_000);
        while (compaction.due(store.publish()).revision() == 0) {
            put(1_000);
        }
        assertThat(store.publish().usage().oldBytes()).isBetween(10_000L, 12_000L);
    }

    /// Runs a command for each of the keys, and compacts as a leader does.
    private void write(AutoCompaction compaction, int keys, IntFunction<Command> command) {
        for (int i = 0; i < keys; i++) {
            apply(command.apply(i));
            assertThat(store.publish().isFull()).isFalse();
            for (long due = compaction.due(store.publish()).revision(); due > 0; due = compaction.due(store.publish()).revision()) {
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
        while (tick < 10_000 && compaction.due(store.publish()).revision() == 0) {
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
