package dev.raftd.server.store.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Bytes;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.ConfChange;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StoreSnapshotTest {
    private static final Bytes USED_KEY = Bytes.utf8("used");

    /// A store with values of many sizes, current and removed members, leases, a session and remembered responses.
    private static KvStore filled(int keys) {
        KvStore store = new KvStore();
        long index = 0;
        for (long id = 1; id <= 3; id++) {
            index++;
            ConfChange change = new ConfChange(0, ConfChangeType.ADD_NODE, id, Bytes.utf8("http://" + id).array());
            store.applyConfChange(new Entry(1, index, EntryType.CONF_CHANGE, new byte[0]), change);
        }
        store.applyConfChange(new Entry(1, ++index, EntryType.CONF_CHANGE, new byte[0]),
                new ConfChange(0, ConfChangeType.REMOVE_NODE, 3, new byte[0]));
        store.applyConfChange(new Entry(1, ++index, EntryType.CONF_CHANGE, new byte[0]),
                new ConfChange(0, ConfChangeType.ADD_LEARNER_NODE, 4, new MemberContext("http://4", PlannedRole.replaces(2)).encode()));
        store.apply(entry(++index, null, new Command.Announce(2, "name", "http://two:client", 1 << 20)));
        for (int i = 0; i < keys; i++) {
            Command put = Write.put(Bytes.utf8("key" + i), Bytes.of(new byte[i * 7 % 1000]));
            store.apply(entry(++index, i % 3 == 0 ? Bytes.utf8("idem" + i) : null, put));
        }
        ProposalOrigin earlierRun = new ProposalOrigin(1, 9, 4);
        store.apply(new Entry(2, ++index, EntryType.NORMAL,
                CommandCodec.encode(new Proposal(earlierRun, null, Write.delete(Bytes.utf8("no key"))))));
        store.apply(entry(++index, null, new Command.GrantLease(7, 60)));
        store.apply(entry(++index, null, Write.of(new Operation.Put(Bytes.utf8("leased"), Bytes.EMPTY, 7L, false))));
        store.apply(entry(++index, null, Write.delete(Bytes.utf8("key1"))));
        store.apply(entry(++index, null, new Command.OpenSession()));
        store.apply(entry(++index, null, new Command.Compact(5)));
        store.apply(entry(++index, USED_KEY, KeyWrite.put(Bytes.utf8("key0"), Bytes.EMPTY, 1_000_000).command()));
        return store;
    }

    private static Entry entry(long index, @Nullable Bytes idempotencyKey, Command command) {
        byte[] data = CommandCodec.encode(new Proposal(new ProposalOrigin(1, 1, index),
                idempotencyKey == null ? null : new RequestId.IdempotencyKey(idempotencyKey), command));
        return new Entry(2, index, EntryType.NORMAL, data);
    }

    @Test
    void aSnapshotCanBeDecodedInChunksOfAnySize() throws CodecException {
        KvStore store = filled(300);
        byte[] bytes = StoreDriver.snapshot(store);
        for (int chunkBytes : new int[]{1, 7, 1000, 1 << 16, bytes.length}) {
            KvStore restored = StoreDriver.decode(bytes, chunkBytes);
            assertThat(restored.publish()).usingRecursiveComparison().isEqualTo(store.publish());
            assertThat(restored.view().range(Bytes.EMPTY, null, 1_000)).isEqualTo(store.view().range(Bytes.EMPTY, null, 1_000));
            assertThat(restored.view().leaseKeys(7)).containsExactly(Bytes.utf8("leased"));
            assertThat(StoreDriver.snapshot(restored)).isEqualTo(bytes);
        }
    }

    @Test
    void anEmptyStoreHasASnapshot() throws CodecException {
        assertThat(StoreDriver.decode(StoreDriver.snapshot(new KvStore()), 3).appliedIndex()).isZero();
    }

    @Test
    void aRestoredStoreContinuesLikeTheOriginal() throws CodecException {
        KvStore original = filled(20);
        KvStore restored = StoreDriver.decode(StoreDriver.snapshot(original), 100);
        long next = original.appliedIndex() + 1;
        Entry repeated = entry(next, USED_KEY, KeyWrite.put(Bytes.utf8("key0"), Bytes.EMPTY, 1_000_000).command());
        assertThat(restored.apply(repeated)).isEqualTo(original.apply(repeated));
        Entry put = entry(next + 1, null, Write.put(Bytes.utf8("key1"), Bytes.utf8("x")));
        assertThat(restored.apply(put)).isEqualTo(original.apply(put));
        assertThat(StoreDriver.snapshot(restored)).isEqualTo(StoreDriver.snapshot(original));
    }

    @Test
    void snapshotsAreEncodedInSmallChunks() {
        List<Integer> sizes = new ArrayList<>();
        KvStore store = filled(2000);
        store.publish();
        SnapshotEncoder.encode(store.view(), new ByteArrayOutputStream() {
            @Override
            public void write(byte[] chunk, int offset, int length) {
                sizes.add(length);
            }
        });
        assertThat(sizes).hasSizeGreaterThan(10).allMatch(size -> size > 0 && size < 70 << 10);
    }

    @Test
    void truncatedSnapshotsAreRejected() {
        byte[] bytes = StoreDriver.snapshot(filled(10));
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> StoreDriver.decode(cut, 1 << 16)).isInstanceOf(CodecException.class);
        }
        assertThatThrownBy(() -> StoreDriver.decode(Arrays.copyOf(bytes, bytes.length + 1), 1 << 16)).isInstanceOf(CodecException.class);
    }

    @Test
    void damagedSnapshotsCauseOnlyCodecExceptions() {
        byte[] bytes = StoreDriver.snapshot(filled(10));
        Random random = new Random(7);
        for (int i = 0; i < 5_000; i++) {
            byte[] damaged = bytes.clone();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            damaged[random.nextInt(40)] = (byte) random.nextInt();
            try {
                assertThat(StoreDriver.decode(damaged, 1 << 16)).isNotNull();
            } catch (CodecException e) {
                assertThat(e).hasMessageMatching("(?s).+");
            }
        }
    }
}
