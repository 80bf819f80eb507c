package dev.raftd.server.replica.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.Capacity;
import dev.raftd.api.EarlyCompaction;
import dev.raftd.raftpb.ConfChange;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.loop.AutoCompaction.ApiServer;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import java.time.Duration;
import java.util.StringJoiner;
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
        assertThat(compactions(new ReplicaConfig.StoreLimits(600_000, 0, true, 0, ReplicaConfig.FullStore.REFUSE), 1_000, 750))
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
        compaction.leads(2);
        assertThat(compaction.due(store.publish()).revision()).isEqualTo(expected);
    }

    private static ReplicaConfig.StoreLimits limits(long millis, boolean isDefault, long quotaBytes, long indexBytesMax) {
        return new ReplicaConfig.StoreLimits(millis, 0, isDefault, quotaBytes, ReplicaConfig.FullStore.REFUSE,
                ReplicaConfig.ValueSettings.of(indexBytesMax, 0));
    }

    @ParameterizedTest
    @CsvSource({"0, 100000, 0", "0, 0, 100000", "600000, 100000, 0", "600000, 0, 100000"})
    void aHistoryThatWasAskedForStaysInAFullStore(long millis, long quotaBytes, long indexBytesMax) {
        AutoCompaction compaction = new AutoCompaction(limits(millis, false, quotaBytes, indexBytesMax), TICK_MILLIS);
        quota(quotaBytes);

        for (int i = 0; i < 400; i++) {
            put(111);
            assertThat(compaction.due(store.publish()).revision()).isZero();
        }

        assertThat(store.publish().usage().oldBytes()).isGreaterThan(74_000);
        assertThat(compaction.isMakingRoom(store.publish())).isFalse();
    }

    @Test
    void theDefaultHistoryStaysIfItsCompactionWouldNotHelp() {
        AutoCompaction compaction = new AutoCompaction(limits(600_000, true, 100_000, 0), TICK_MILLIS);
        quota(100_000);
        put(1);
        put(1);

        putSmallKeys(750);

        assertThat(store.publish().isFull()).isTrue();
        assertThat(compaction.due(store.publish()).revision()).isZero();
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

    /// A version takes 200 bytes. A limit of 100,000 bytes counts as full at 75,000, and 95 % of that is 71,250.
    @ParameterizedTest
    @CsvSource({"NONE, true, 100000, 0, quota", "NONE, true, 0, 100000, index", "STARTED, false, 100000, 0, quota",
            "STARTED, true, 0, 100000, index", "COMPACTS, true, 100000, 0, quota", "COMPACTS, false, 0, 100000, index"})
    void theDefaultHistoryAndThatOfKubernetesGiveWayJustBeforeALimit(ApiServer server, boolean isDefault, long quotaBytes,
            long indexBytesMax, String limit) {
        AutoCompaction compaction = new AutoCompaction(limits(600_000, isDefault, quotaBytes, indexBytesMax), TICK_MILLIS);
        compaction.observe(server);
        quota(quotaBytes);
        for (int i = 0; i < 400 && compaction.due(store.publish()).revision() == 0; i++) {
            put(111);
        }
        long half = (store.publish().revision() + 1) / 2;
        assertThat(compaction.due(store.publish()))
                .isEqualTo(new AutoCompaction.Due(half, new EarlyCompaction(half, limit, 71_200, server != ApiServer.NONE)));
    }

    @ParameterizedTest
    @EnumSource(ApiServer.class)
    void aFullIndexLosesItsWholeHistory(ApiServer server) {
        AutoCompaction compaction = new AutoCompaction(limits(600_000, true, 0, 100_000), TICK_MILLIS);
        compaction.observe(server);
        for (int i = 0; i < 375; i++) {
            put(111);
        }
        assertThat(compaction.due(store.publish()).early())
                .isEqualTo(new EarlyCompaction(376, Capacity.INDEX, 74_800, server != ApiServer.NONE));
    }

    @ParameterizedTest
    @CsvSource({"NONE, true, 2", "STARTED, true, 2", "COMPACTS, true, 0", "NONE, false, 2", "STARTED, false, 2", "COMPACTS, false, 2"})
    void anExpiredRevisionIsNoEarlyCompactionAndOnlyTheDefaultRetentionYieldsToKubernetes(ApiServer server, boolean isDefault,
            long expected) {
        AutoCompaction compaction = new AutoCompaction(limits(10_000, isDefault, 0, 0), TICK_MILLIS);
        compaction.observe(server);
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

    @Test
    void theDeletionOfAllKeysCompactsNothing() {
        level = FormatLevel.FREE_TOMBSTONES;
        AutoCompaction compaction = new AutoCompaction(limits(600_000, true, 0, 100_000), TICK_MILLIS);
        putSmallKeys(700);

        apply(Write.of(new Operation.Delete(KeyRange.ALL, false)));

        assertThat(store.publish().usage().indexBytes()).isEqualTo(140_000);
        assertThat(compaction.due(store.publish()).revision()).isZero();
    }
}
