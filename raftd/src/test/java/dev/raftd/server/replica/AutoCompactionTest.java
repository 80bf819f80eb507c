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
import org.junit.jupiter.api.Test;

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
        assertThat(store.publish().usage().oldBytes()).isBetween(25_000L, 27_000L);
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
}
