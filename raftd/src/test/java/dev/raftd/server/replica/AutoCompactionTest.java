package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.Capacity;
import dev.raftd.api.EarlyCompaction;
import dev.raftd.raftpb.ConfChange;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.kv.Command;
import dev.raftd.server.kv.CommandCodec;
import dev.raftd.server.kv.FormatLevel;
import dev.raftd.server.kv.KeyRange;
import dev.raftd.server.kv.KvStore;
import dev.raftd.server.kv.Operation;
import dev.raftd.server.kv.Proposal;
import dev.raftd.server.kv.ProposalOrigin;
import dev.raftd.server.kv.StoreState;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.kv.Write;
import dev.raftd.server.replica.AutoCompaction.ApiServer;
import java.time.Duration;
import java.util.StringJoiner;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class AutoCompactionTest {
    private static final long TICK_MILLIS = 100;

    private final KvStore store = new KvStore();
    private int level = FormatLevel.BASE;

    private void apply(Command command) {
        long index = store.appliedIndex() + 1;
        store.apply(
                new Entry(1, index, EntryType.NORMAL,
                        CommandCodec.encode(new Proposal(new ProposalOrigin(1, 1, index), null, command), level)));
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

    private static ReplicaConfig.StoreLimits limits(long millis, long oldBytesMax, long quotaBytes, long indexBytesMax) {
        return new ReplicaConfig.StoreLimits(millis, 0, oldBytesMax, quotaBytes, ReplicaConfig.FullStore.COMPACT,
                ReplicaConfig.ValueSettings.of(indexBytesMax, 0));
    }

    private ApiServer apiServer() {
        store.publish();
        try (StoreView view = store.view()) {
            return ApiServer.of(view);
        }
    }

    @Test
    void anApiServerIsRecognizedByItsKeys() {
        apply(Write.put(Bytes.utf8("/registry/other"), Bytes.EMPTY));
        assertThat(apiServer()).isEqualTo(ApiServer.NONE);
        apply(Write.put(Bytes.utf8("/registry/namespaces/kube-system"), Bytes.EMPTY));
        assertThat(apiServer()).isEqualTo(ApiServer.STARTED);
        apply(Write.put(Bytes.utf8("compact_rev_key"), Bytes.EMPTY));
        assertThat(apiServer()).isEqualTo(ApiServer.COMPACTS);
    }

    /// A version takes 200 bytes. A limit of 100,000 bytes counts as full at 75,000, and 90 % of that is 67,500.
    @ParameterizedTest
    @CsvSource({"NONE, 100000, 0, 0, quota, 25400", "NONE, 0, 100000, 0, index, 25400", "NONE, 100000, 0, 10000, default_size, 10200",
            "STARTED, 100000, 0, 10000, quota, 67400", "STARTED, 0, 100000, 10000, index, 67400",
            "COMPACTS, 100000, 0, 10000, quota, 67400", "COMPACTS, 0, 100000, 10000, index, 67400"})
    void anEarlyCompactionNamesItsLimitAndKubernetesKeepsAllThatFits(ApiServer server, long quotaBytes, long indexBytesMax,
            long oldBytesMax, String limit, long oldBytes) {
        AutoCompaction compaction = new AutoCompaction(limits(600_000, oldBytesMax, quotaBytes, indexBytesMax), TICK_MILLIS);
        compaction.observe(server, false);
        quota(quotaBytes);
        for (int i = 0; i < 400 && compaction.due(store.publish()).revision() == 0; i++) {
            put(111);
        }
        long half = (store.publish().revision() + 1) / 2;
        assertThat(compaction.due(store.publish()))
                .isEqualTo(new AutoCompaction.Due(half, new EarlyCompaction(half, limit, oldBytes, server != ApiServer.NONE)));
    }

    @ParameterizedTest
    @EnumSource(ApiServer.class)
    void aFullIndexLosesItsWholeHistory(ApiServer server) {
        AutoCompaction compaction = new AutoCompaction(limits(0, 0, 0, 100_000), TICK_MILLIS);
        compaction.observe(server, false);
        for (int i = 0; i < 375; i++) {
            put(111);
        }
        assertThat(compaction.due(store.publish()).early())
                .isEqualTo(new EarlyCompaction(376, Capacity.INDEX, 74_800, server != ApiServer.NONE));
    }

    /// Only the default retention has a limit on the size of old versions.
    @ParameterizedTest
    @CsvSource({"NONE, 1000000, 2", "STARTED, 1000000, 2", "COMPACTS, 1000000, 0", "NONE, 0, 2", "STARTED, 0, 2", "COMPACTS, 0, 2"})
    void anExpiredRevisionIsNoEarlyCompactionAndOnlyTheDefaultRetentionYieldsToKubernetes(ApiServer server, long oldBytesMax,
            long expected) {
        AutoCompaction compaction = new AutoCompaction(limits(10_000, oldBytesMax, 0, 0), TICK_MILLIS);
        compaction.observe(server, false);
        for (int tick = 0; tick <= 100; tick++) {
            put(1);
            compaction.ticked(tick, store.publish().revision());
        }
        assertThat(compaction.due(store.publish())).isEqualTo(new AutoCompaction.Due(expected, null));
    }

    /// Adds keys without values, whose versions and tombstones take 100 bytes each.
    private void putSmallKeys(int keys) {
        for (int i = 0; i < keys; i++) {
            apply(Write.put(Bytes.utf8("%012d".formatted(i)), Bytes.EMPTY));
        }
    }

    @ParameterizedTest
    @CsvSource({"674, false, false", "675, false, true", "625, true, false", "626, true, true"})
    void tombstonesMayExceedTheIndexLimitButLessDuringASnapshotTransfer(int keys, boolean sendsSnapshot, boolean compacts) {
        level = FormatLevel.FREE_TOMBSTONES;
        AutoCompaction compaction = new AutoCompaction(limits(0, 0, 0, 100_000), TICK_MILLIS);
        compaction.observe(ApiServer.NONE, sendsSnapshot);
        putSmallKeys(keys);
        assertThat(compaction.due(store.publish()).revision()).isZero();
        apply(Write.of(new Operation.Delete(KeyRange.ALL, false)));
        assertThat(store.publish().usage().indexBytes()).isEqualTo(200L * keys);
        long half = (store.publish().revision() + 1) / 2;
        assertThat(compaction.due(store.publish()).early())
                .isEqualTo(compacts ? new EarlyCompaction(half, Capacity.INDEX, 200L * keys, false) : null);
    }

    /// Only a large limit counts as full so late that the tombstones can double it.
    @Test
    void allKeysOfALargeStoreJustBelowNinetyPercentCanBeDeleted() {
        level = FormatLevel.FREE_TOMBSTONES;
        long limit = 32 << 20;
        AutoCompaction compaction = new AutoCompaction(limits(0, 0, 0, limit), TICK_MILLIS);
        for (int i = 0; store.publish().usage().indexBytes() < 0.89 * StoreState.fullBytes(limit); i++) {
            apply(Write.put(Bytes.utf8(i + "k".repeat(50_000)), Bytes.EMPTY));
        }
        assertThat(compaction.due(store.publish()).revision()).isZero();
        apply(Write.of(new Operation.Delete(KeyRange.ALL, false)));
        assertThat(compaction.due(store.publish()).revision()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"100000, 0, 337, false", "100000, 0, 338, true", "0, 100000, 337, false", "0, 100000, 338, true", "0, 0, 338, false"})
    void tombstonesMustBeFreeIfDeletingAllKeysWouldNearlyFillTheStore(long quotaBytes, long indexBytesMax, int keys, boolean expected) {
        quota(quotaBytes);
        putSmallKeys(keys);
        assertThat(new AutoCompaction(limits(0, 0, quotaBytes, indexBytesMax), TICK_MILLIS).needsFreeTombstones(store.publish()))
                .isEqualTo(expected);
    }
}
