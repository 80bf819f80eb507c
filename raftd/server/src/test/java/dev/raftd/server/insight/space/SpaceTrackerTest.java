package dev.raftd.server.insight.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.raftd.api.Bytes;
import dev.raftd.api.Capacity;
import dev.raftd.api.Capacity.LimitUse;
import dev.raftd.api.EarlyCompaction;
import dev.raftd.api.SpaceResponse.SpaceNode;
import dev.raftd.api.SpaceTrend;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class SpaceTrackerTest {
    /// What a version takes in addition to its key and its value.
    private static final int OVERHEAD = 88;

    private final KvStore store = new KvStore();
    private final SpaceTracker tracker = new SpaceTracker(1);

    private void apply(Command command) {
        long index = store.appliedIndex() + 1;
        store.apply(new Entry(1, index, EntryType.NORMAL,
                CommandCodec.encode(new Proposal(new ProposalOrigin(1, 1, index), Requester.ANONYMOUS, null, command), FormatLevel.BASE)));
    }

    /// Adds a version of exactly this size.
    private void put(String key, int bytes) {
        apply(Write.put(Bytes.utf8(key), Bytes.of(new byte[bytes - OVERHEAD - key.length()])));
    }

    /// @param pattern `#` stands for the key's number
    private void put(String pattern, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            put(pattern.replace("#", Integer.toString(i)), bytes);
        }
    }

    private SpaceNode du(String prefix, int depth, KeyRange... readable) {
        store.publish();
        try (StoreView view = store.view()) {
            return tracker.report(view, new SpaceQuery(Bytes.utf8(prefix), depth, 10),
                    readable.length == 0 ? List.of(KeyRange.ALL) : List.of(readable)).root();
        }
    }

    private SpaceTrend sample(long seconds) {
        store.publish();
        try (StoreView view = store.view()) {
            Capacity capacity = Capacity.of(new LimitUse(view.usage().bytes(), 1L << 30), new LimitUse(0, 0), new LimitUse(0, 0));
            tracker.sample(seconds * 1_000, view, new SpaceTracker.MemberState(capacity, null, false, true, 0, new ExpiryCounter().take()));
        }
        return Objects.requireNonNull(tracker.trend());
    }

    private static List<String> names(SpaceNode parent) {
        return parent.children().stream().map(child -> child.prefix().toString()).toList();
    }

    private static KeyRange under(String prefix) {
        return KeyRange.prefix(Bytes.utf8(prefix));
    }

    @Test
    void slashesColonsAndNumbersSeparateTheLevels() {
        put("/jobs/queue/#", 30, 200);
        put("/jobs/done/#", 10, 200);
        put("session:#", 25, 200);
        put("counter-#", 20, 200);
        put("counter-/sum", 200);
        put("k1", 300);
        SpaceNode root = du("", 2);
        assertThat(names(root)).containsExactly("/jobs/", "session:", "counter-", "k1");
        assertThat(root.children()).extracting(SpaceNode::keys, SpaceNode::liveBytes).containsExactly(tuple(40L, 8_000L),
                tuple(25L, 5_000L), tuple(21L, 4_200L), tuple(1L, 300L));
        assertThat(names(root.children().getFirst())).containsExactly("/jobs/queue/", "/jobs/done/");
        assertThat(root.children().getFirst().children().getFirst().children()).isEmpty();
        assertThat(names(du("/jobs", 1))).containsExactly("/jobs/");
        assertThat(du("/none/", 2)).isEqualTo(new SpaceNode(Bytes.utf8("/none/"), 0, 0, 0, 0, 0, List.of()));
    }

    @Test
    void oldVersionsCountUntilTheyAreCompacted() {
        put("/a/x", 5, 200);
        put("/b/x", 200);
        apply(Write.delete(Bytes.utf8("/b/x")));
        assertThat(du("", 1).children()).extracting(SpaceNode::keys, SpaceNode::oldVersions, SpaceNode::oldBytes)
                .containsExactly(tuple(1L, 4L, 800L), tuple(0L, 2L, 200L + OVERHEAD + 4));
        apply(new Command.Compact(store.revision()));
        SpaceNode compacted = du("", 1);
        assertThat(compacted.children()).containsExactly(new SpaceNode(Bytes.utf8("/a/"), 1, 200, 0, 0, 0, List.of()));
        store.continueCompaction(100);
        assertThat(du("", 1)).isEqualTo(compacted);
    }

    @Test
    void theLargestOfManyPrefixesAreFound() {
        put("/tenants/#/key", 20_000, 120);
        put("/tenants/7777/big/#", 100, 200);
        put("/tenants/z/#", 50, 200);
        SpaceNode tenants = du("/tenants/", 1);
        assertThat(tenants.keys()).isEqualTo(20_150);
        assertThat(names(tenants)).hasSize(10).startsWith("/tenants/7777/", "/tenants/z/");
        assertThat(tenants.children().getFirst().liveBytes()).isEqualTo(20_120);
    }

    @Test
    void onlyLargeKeysAreListed() {
        put("/flat/#", 5_000, 120);
        put("/flat/blob", 50_000);
        assertThat(names(du("/flat/", 1))).containsExactly("/flat/blob");
    }

    @Test
    void keysAtTheEndsOfTheKeySpaceAndLongKeysAreCounted() {
        apply(Write.put(Bytes.of(new byte[]{0}), Bytes.EMPTY));
        apply(Write.put(Bytes.of(new byte[]{-1, -1, '/', -1}), Bytes.EMPTY));
        put("x".repeat(5_000), 5_100);
        assertThat(du("", 8).children()).extracting(child -> child.prefix().size()).containsExactly(200, 3, 1);
    }

    @Test
    void onlyReadableKeysCountAndShow() {
        put("/app/mine/#", 3, 200);
        put("/app/secret/#", 50, 200);
        put("/app/shared/#", 2, 200);
        put("/other/#", 50, 200);
        SpaceNode root = du("", 2, under("/app/mine/"), KeyRange.of(Bytes.utf8("/app/shared/1")));
        assertThat(root.liveBytes()).isEqualTo(800);
        assertThat(names(root)).containsExactly("/app/");
        assertThat(root.children().getFirst().children()).extracting(child -> child.prefix().toString(), SpaceNode::keys)
                .containsExactly(tuple("/app/mine/", 3L), tuple("/app/shared/", 1L));
    }

    @Test
    void growthIsMeasuredOverTheLastHour() {
        put("/a/#", 10, 200);
        put("/c/x", 10, 200);
        sample(0);
        put("/a/new#", 5, 200);
        put("/b/#", 3, 200);
        apply(new Command.Compact(store.revision()));
        sample(60);
        assertThat(du("", 1).children()).extracting(SpaceNode::growthBytes).containsExactly(1_000L, 600L, -1_800L);
        assertThat(du("", 0, under("/a/")).growthBytes()).isEqualTo(1_000);
        for (int seconds = 70; seconds < 3_700; seconds += 10) {
            sample(seconds);
        }
        assertThat(du("", 1).children()).extracting(SpaceNode::growthBytes).containsOnly(0L);
        assertThat(sample(3_700).growth().periodMillis()).isBetween(3_300_000L, 3_600_000L);
    }

    @Test
    void aSmallPrefixThatDidNotChangeShowsNoGrowth() {
        put("/tenants/#/key", 5_000, 120);
        sample(0);
        sample(10);
        assertThat(du("/tenants/4321/", 0)).extracting(SpaceNode::keys, SpaceNode::growthBytes).containsExactly(1L, 0L);
    }

    @Test
    void theTrendTellsTheLargestPrefixFromTheOneThatGrows() {
        put("/registry/pods/web/#", 100, 1_000);
        put("/registry/events/a/old", 200);
        sample(0);
        put("/registry/events/a/#", 20, 1_000);
        put("/registry/events/b/#", 20, 1_000);
        SpaceTrend trend = sample(10);
        assertThat(trend.largest()).extracting(row -> row.prefix().toString()).containsExactly("/registry/pods/web/", "/registry/events/");
        assertThat(trend.growth()).isEqualTo(new SpaceTrend.Growth(10_000, 40_000,
                List.of(new SpaceTrend.PrefixSpace(Bytes.utf8("/registry/events/"), 41, 40_200, 0, 40_000))));
    }

    @Test
    void theNewestEarlyCompactionIsReportedForTenMinutes() {
        EarlyCompaction newest = new EarlyCompaction(9, Capacity.INDEX, 1_000, false);
        tracker.sampleCompaction(1_000, new EarlyCompaction(5, Capacity.QUOTA, 1_000, false));
        tracker.sampleCompaction(300_000, newest);
        tracker.sampleCompaction(899_999, null);
        assertThat(tracker.earlyCompaction()).isEqualTo(newest);
        tracker.sampleCompaction(900_000, null);
        assertThat(tracker.earlyCompaction()).isNull();
    }

    @Test
    void aStoreWithManyPrefixesIsProfiledLessOften() {
        put("/first/#/key", 90, 200);
        sample(0);
        put("/second/key", 100_000);
        assertThat(sample(1).largest().getFirst().prefix()).hasToString("/first/");
        assertThat(sample(10).largest().getFirst().prefix()).hasToString("/second/");
    }
}
