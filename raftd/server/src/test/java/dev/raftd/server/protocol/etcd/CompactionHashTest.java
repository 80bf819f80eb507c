package dev.raftd.server.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.StoreObserver;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import org.junit.jupiter.api.Test;

final class CompactionHashTest {
    private final KvStore store = new KvStore();
    private final CompactionHash compactions = new CompactionHash();

    CompactionHashTest() {
        store.observe(new StoreObserver() {
            @Override
            public void compacting(StoreView before, long revision) {
                compactions.compacting(before, revision);
            }

            @Override
            public void leaseGranted(Lease lease) {}

            @Override
            public void leaseEnded(long lease) {}
        });
    }

    private void apply(Command command) {
        long index = store.appliedIndex() + 1;
        store.apply(
                new Entry(1, index, EntryType.NORMAL, CommandCodec.encode(new Proposal(new ProposalOrigin(1, 7, index), null, command))));
        store.publish();
    }

    private int hash(long revision) {
        try (StoreView view = store.view()) {
            return HashKv.of(view, revision);
        }
    }

    @Test
    void aCompactionDoesNotChangeTheHashOfItsRevision() {
        for (int i = 0; i < 10; i++) {
            apply(Write.put(Bytes.utf8("k"), Bytes.utf8("v" + i)));
        }
        int before = hash(5);
        apply(new Command.Compact(5));
        assertThat(hash(5)).as("of the remaining versions").isNotEqualTo(before);
        assertThat(compactions.at(5)).isEqualTo(new CompactionHash.RevisionHash(before, 5, 0));
        assertThat(compactions.at(6)).isNull();
        int next = hash(8);
        apply(new Command.Compact(8));
        assertThat(compactions.at(8)).isEqualTo(new CompactionHash.RevisionHash(next, 8, 5));
        assertThat(store.openViews()).isZero();
    }

    @Test
    void largeStoresAreNotHashed() {
        for (int i = 0; i < 17; i++) {
            apply(Write.put(Bytes.utf8("k"), Bytes.of(new byte[1 << 20])));
        }
        apply(new Command.Compact(5));
        assertThat(compactions.at(5)).isNull();
        assertThat(store.openViews()).isZero();
    }

    @Test
    void repeatedCompactionsKeepOneState() {
        for (int i = 0; i < 10; i++) {
            apply(Write.put(Bytes.utf8("k"), Bytes.utf8("v")));
            apply(new Command.Compact(store.publish().revision()));
        }
        assertThat(store.openViews()).isEqualTo(1);
    }

    /// The expected value is that of etcd 3.5.30.
    @Test
    void aTombstoneAtTheCompactedRevisionIsNotHashed() {
        apply(Write.put(Bytes.utf8("a"), Bytes.utf8("1")));
        apply(Write.delete(Bytes.utf8("a")));
        apply(new Command.Compact(3));
        apply(Write.put(Bytes.utf8("b"), Bytes.utf8("1")));
        apply(Write.delete(Bytes.utf8("b")));
        assertThat(Integer.toUnsignedLong(hash(5))).isEqualTo(789700534L);
    }
}
