package dev.raftd.server.access.gate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import org.junit.jupiter.api.Test;

final class UnusedLeasesTest {
    private final KvStore store = new KvStore();

    private void apply(Command command) {
        long index = store.appliedIndex() + 1;
        store.apply(
                new Entry(1, index, EntryType.NORMAL, CommandCodec.encode(new Proposal(new ProposalOrigin(1, 1, index), null, command))));
    }

    @Test
    void manyKeysOnAFewLeasesDoNotHideTheOthers() {
        for (long lease = 1; lease <= 2_000; lease++) {
            apply(new Command.GrantLease(lease, 60));
        }
        for (int i = 0; i < 5_000; i++) {
            apply(Write.of(new Operation.Put(Bytes.utf8("k" + i), Bytes.EMPTY, (long) (i % 4), false)));
        }
        long leases = store.publish().leaseCount();
        UnusedLeases unused = new UnusedLeases();
        try (StoreView view = store.view()) {
            unused.update(view, leases);
        }
        assertThat(unused.count()).isEqualTo(1_997);
    }
}
