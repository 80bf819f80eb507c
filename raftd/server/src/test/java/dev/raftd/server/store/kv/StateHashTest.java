package dev.raftd.server.store.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.ConfChange;
import dev.raftd.raftpb.ConfChangeI;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StateHashTest {
    private static final String LONG_VALUE = "0123456789abcdefghijklmnopqrstuvwxyz0123456789abcdefghijklmnopqrstuvwxyz";

    /// A random log with commands of all kinds, repeated writes, late proposals, membership changes and invalid entries.
    private static List<Entry> log(long seed, int size) {
        Random random = new Random(seed);
        List<Entry> log = new ArrayList<>();
        for (int index = 1; index <= size; index++) {
            log.add(switch (random.nextInt(19)) {
                case 0 -> new Entry(1, index, EntryType.NORMAL, new byte[0]);
                case 1 -> new Entry(1, index, EntryType.NORMAL, new byte[]{2, 1});
                case 2 -> change(index, ConfChangeType.values()[random.nextInt(4)], 1 + random.nextInt(3), "http://p" + index);
                case 3 -> command(index, null, new Command.Announce(1 + random.nextInt(3), "name", "http://c" + index, index % 3));
                case 4 -> command(index, null, KeyWrite.delete(key(random), random.nextInt(3) - 1).command());
                case 5, 6 -> command(index, "once" + random.nextInt(4), put(key(random), "same", -1));
                case 7 -> command(index - random.nextInt(3), index, null, put(key(random), "late", -1));
                case 8 -> command(index, null, new Command.GrantLease(1 + random.nextInt(3), 10));
                case 9 -> command(index, null, new Command.RevokeLease(1 + random.nextInt(3)));
                case 10 ->
                    command(index, null, Write.of(new Operation.Put(key(random), Bytes.utf8("leased"), 1L + random.nextInt(3), false)));
                case 11 -> command(index, null, new Command.Compact(1 + random.nextInt(index)));
                case 12, 13 -> command(index, null, transaction(random));
                case 14 -> command(index, null, expiry(log));
                default -> command(index, null, put(key(random), LONG_VALUE.substring(random.nextInt(LONG_VALUE.length())),
                        random.nextInt(4) == 0 ? random.nextInt(5) : -1));
            });
        }
        return log;
    }

    /// Several operations in each branch, and a nested transaction. Each branch changes a key at most once.
    private static Write transaction(Random random) {
        Operation put = new Operation.Put(key(random), Bytes.utf8("outer"));
        Operation leased = new Operation.Put(Bytes.utf8("set/" + random.nextInt(3)), Bytes.utf8("inner"), 1L + random.nextInt(3), false);
        Operation delete = new Operation.Delete(KeyRange.prefix(Bytes.utf8("set/")), false);
        Write nested = new Write(List.of(Compare.modRevision(key(random), 0)), List.of(delete), List.of(leased));
        return new Write(List.of(Compare.modRevision(key(random), 0)), List.of(put, delete), List.of(nested, put));
    }

    /// Expires the lease of the last grant in a log. It has no effect if that grant was rejected or the lease has ended.
    private static Command expiry(List<Entry> log) {
        for (Entry e : log.reversed()) {
            if (e.type() == EntryType.NORMAL && e.data().length > 0
                    && CommandCodec.decode(e.data()) instanceof CommandCodec.DecodedEntry.DecodedCommand decoded
                    && decoded.proposal().command() instanceof Command.GrantLease grant) {
                return new Command.ExpireLease(grant.id(), e.index(), e.term());
            }
        }
        return new Command.ExpireLease(1, 1, 1);
    }

    private static Bytes key(Random random) {
        return Bytes.utf8("key" + random.nextInt(6));
    }

    private static Write put(Bytes key, String value, long ifRevision) {
        return KeyWrite.put(key, Bytes.utf8(value), ifRevision).command();
    }

    private static Entry command(int index, @Nullable String once, Command command) {
        return command(index, index, once, command);
    }

    private static Entry command(long sequence, int index, @Nullable String once, Command command) {
        RequestId id = once == null ? null : new RequestId.IdempotencyKey(Bytes.utf8(once));
        byte[] data = CommandCodec.encode(new Proposal(new ProposalOrigin(1, 7 + index % 2, sequence), id, command));
        return new Entry(1, index, EntryType.NORMAL, data);
    }

    private static Entry change(int index, ConfChangeType type, long id, String url) {
        return new Entry(1, index, EntryType.CONF_CHANGE, Codec.encode(new ConfChange(0, type, id, Bytes.utf8(url).array())));
    }

    private static void apply(KvStore store, Entry e) {
        if (e.type() == EntryType.NORMAL) {
            store.apply(e);
        } else {
            store.applyConfChange(e, decoded(e));
        }
    }

    private static ConfChangeI decoded(Entry e) {
        try {
            return Codec.decodeConfChange(e);
        } catch (CodecException broken) {
            throw new AssertionError(broken);
        }
    }

    /// The hash at every index, starting with the empty store.
    private static long[] hashes(List<Entry> log) {
        KvStore store = new KvStore();
        long[] hashes = new long[log.size() + 1];
        for (Entry e : log) {
            apply(store, e);
            hashes[(int) e.index()] = store.hash();
        }
        return hashes;
    }

    @Test
    void equalLogsHaveEqualHashesAndEveryEntryChangesTheHash() {
        List<Entry> log = log(1, 500);
        long[] hashes = hashes(log);
        assertThat(hashes(log)).isEqualTo(hashes);
        assertThat(Arrays.stream(hashes).distinct().count()).isEqualTo(501);
    }

    @Test
    void aStoreRestoredFromASnapshotHasTheSameHashes() throws CodecException {
        List<Entry> log = log(2, 120);
        long[] hashes = hashes(log);
        KvStore original = new KvStore();
        for (int snapshotIndex = 1; snapshotIndex <= log.size(); snapshotIndex++) {
            apply(original, log.get(snapshotIndex - 1));
            KvStore store = StoreDriver.decode(StoreDriver.snapshot(original), 1 << 16);
            assertThat(store.hash()).isEqualTo(hashes[snapshotIndex]);
            for (Entry e : log.subList(snapshotIndex, log.size())) {
                apply(store, e);
                assertThat(store.hash()).isEqualTo(hashes[(int) e.index()]);
            }
        }
    }

    @Test
    void theIncrementallyUpdatedHashMatchesTheContent() throws CodecException {
        for (long seed = 1; seed <= 20; seed++) {
            KvStore store = new KvStore();
            for (Entry e : log(seed, 300)) {
                apply(store, e);
            }
            assertThat(StoreDriver.decode(StoreDriver.snapshot(store), 1 << 16).content()).as("seed %d", seed).isEqualTo(store.content());
        }
    }

    /// If any part of an entry differs, the hashes are equal before it and different from there on.
    @Test
    void anyDifferenceInAnEntryChangesAllLaterHashes() {
        Write put = put(Bytes.utf8("key1"), LONG_VALUE, -1);
        Entry plain = command(50, null, put);
        Entry once = command(50, "fresh", put);
        Entry added = change(50, ConfChangeType.ADD_NODE, 9, "http://p");
        Entry announced = command(50, null, new Command.Announce(1, "name", "http://c", 0));
        assertHashesDiffer(plain, command(50, null, put(Bytes.utf8("key2"), LONG_VALUE, -1)));
        assertHashesDiffer(plain, command(50, null, put(Bytes.utf8("key1"), LONG_VALUE.replace('7', '8'), -1)));
        assertHashesDiffer(plain, command(50, null, put(Bytes.utf8("key1"), LONG_VALUE, 1_000)));
        assertHashesDiffer(plain, command(50, null, Write.delete(Bytes.utf8("key1"))));
        assertHashesDiffer(plain, command(51, 50, null, put));
        assertHashesDiffer(plain, new Entry(1, 50, EntryType.NORMAL, new byte[0]));
        assertHashesDiffer(plain, once);
        assertHashesDiffer(once, command(50, "other", put));
        assertHashesDiffer(once, command(50, "fresh", put(Bytes.utf8("key1"), LONG_VALUE, 1_000)));
        assertHashesDiffer(added, change(50, ConfChangeType.ADD_NODE, 8, "http://p"));
        assertHashesDiffer(added, change(50, ConfChangeType.ADD_NODE, 9, "http://q"));
        assertHashesDiffer(change(50, ConfChangeType.ADD_LEARNER_NODE, 9, "http://p"),
                change(50, ConfChangeType.ADD_LEARNER_NODE, 9, "http://p becomes-voter"));
        assertHashesDiffer(added, change(50, ConfChangeType.ADD_LEARNER_NODE, 9, "http://p"));
        assertHashesDiffer(change(50, ConfChangeType.REMOVE_NODE, 1, ""), change(50, ConfChangeType.REMOVE_NODE, 2, ""));
        assertHashesDiffer(announced, command(50, null, new Command.Announce(1, "name", "http://d", 0)));
    }

    private static Entry nestedPut(String value) {
        Write nested = Write.put(Bytes.utf8("inner"), Bytes.utf8(value));
        return command(50, null, new Write(List.of(), List.of(new Operation.Put(Bytes.utf8("outer"), Bytes.EMPTY), nested), List.of()));
    }

    @Test
    void aDifferenceInANestedTransactionChangesAllLaterHashes() {
        assertHashesDiffer(nestedPut("1"), nestedPut("2"));
    }

    @Test
    void anExpiryChangesTheHashOfTheContent() throws CodecException {
        StoreDriver driver = new StoreDriver();
        driver.apply(new Command.GrantLease(7, 10));
        driver.apply(Write.of(new Operation.Put(Bytes.utf8("key"), Bytes.EMPTY, 7L, false)));
        long before = driver.store.content();
        assertThat(driver.applied(new Command.ExpireLease(7, 1, StoreDriver.TERM)).revision()).isEqualTo(3);
        assertThat(driver.store.content()).isNotEqualTo(before)
                .isEqualTo(StoreDriver.decode(StoreDriver.snapshot(driver.store), 1 << 16).content());
    }

    private static void assertHashesDiffer(Entry one, Entry other) {
        List<Entry> log = log(3, 80);
        log.set(47, change(48, ConfChangeType.ADD_NODE, 1, "http://one"));
        log.set(48, change(49, ConfChangeType.ADD_NODE, 2, "http://two"));
        List<Entry> first = new ArrayList<>(log);
        List<Entry> second = new ArrayList<>(log);
        first.set(49, one);
        second.set(49, other);
        long[] a = hashes(first);
        long[] b = hashes(second);
        for (int index = 0; index < a.length; index++) {
            assertThat(a[index] == b[index]).as("%s and %s at %d", one, other, index).isEqualTo(index < 50);
        }
    }

    @Test
    void everyBitOfAValueChangesTheHash() {
        for (int size = 0; size < 100; size++) {
            Set<Long> seen = new HashSet<>();
            for (int bit = -1; bit < 8 * size; bit++) {
                byte[] value = new byte[size];
                if (bit >= 0) {
                    value[bit / 8] = (byte) (1 << bit % 8);
                }
                assertThat(seen.add(StateHash.of(new KeyValue(Bytes.EMPTY, Bytes.of(value), 1, 1, 1, 0)))).as("%d/%d", bit, size).isTrue();
            }
        }
    }

    @Test
    void theBoundaryBetweenKeyAndValueChangesTheHash() {
        assertThat(StateHash.of(new KeyValue(Bytes.utf8("ab"), Bytes.utf8("c"), 1, 1, 1, 0)))
                .isNotEqualTo(StateHash.of(new KeyValue(Bytes.utf8("a"), Bytes.utf8("bc"), 1, 1, 1, 0)));
    }

    @Test
    void aSnapshotWithAWrongHashIsRejected() {
        KvStore store = new KvStore();
        for (int i = 1; i <= 20; i++) {
            store.apply(command(i, "once" + i, put(Bytes.utf8("key" + i), "value", -1)));
        }
        byte[] bytes = StoreDriver.snapshot(store);
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        bytes[text.indexOf("value")] ^= 1;
        assertThatThrownBy(() -> StoreDriver.decode(bytes, 1 << 16)).isInstanceOf(CodecException.class)
                .hasMessageContaining("do not match the snapshot's hash");
    }

    @Test
    void aSnapshotOfAnOlderFormatIsRejected() {
        byte[] bytes = StoreDriver.snapshot(new KvStore());
        bytes[2] = 1;
        assertThatThrownBy(() -> StoreDriver.decode(bytes, 1 << 16)).isInstanceOf(CodecException.class)
                .hasMessageContaining("unsupported snapshot format 1");
    }
}
