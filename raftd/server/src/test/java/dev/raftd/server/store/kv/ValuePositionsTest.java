package dev.raftd.server.store.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Bytes;
import dev.raftd.raftpb.CodecException;
import dev.raftd.server.store.mvcc.ValueFiles;
import dev.raftd.server.store.mvcc.ValuePlace;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ValuePositionsTest {
    /// Every value is on disk, and consists of zeros.
    private static final class Zeros implements ValueFiles {
        @Override
        public void read(ValuePlace place, byte[] into, int at) {}

        @Override
        public int inlineBytesMax() {
            return 0;
        }

        @Override
        public EntryPlace placeOfEntry(long index) {
            return new EntryPlace(1, 0);
        }
    }

    private final StoreDriver driver = new StoreDriver(new KvStore().attach(new Zeros()));
    private final List<Long> written = new ArrayList<>();

    private void encode(OutputStream out) {
        try (StoreView view = driver.view()) {
            SnapshotEncoder.encode(view, out, written::add);
        }
    }

    @Test
    void theDecoderFindsTheValuesWhereTheEncoderWroteThem() throws CodecException {
        for (int i = 1; i < 200; i++) {
            driver.apply(Write.put(Bytes.utf8("k" + i % 70), Bytes.of(new byte[i * i])));
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        encode(out);
        byte[] bytes = out.toByteArray();
        for (int pieceBytes : List.of(7, 1_000, bytes.length)) {
            SnapshotDecoder decoder = new SnapshotDecoder(-1, 0);
            for (int at = 0; at < bytes.length; at += pieceBytes) {
                decoder.add(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + pieceBytes)));
            }
            List<Long> found = new ArrayList<>();
            try (StoreView view = decoder.finish().view()) {
                view.versions(KeyRange.ALL, version -> found.add(version.place().offset()));
            }
            assertThat(found).hasSize(199).isEqualTo(written);
        }
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void positionsDoNotOverflowInALargeSnapshot() {
        Bytes key = Bytes.utf8("k");
        driver.apply(Write.put(key, Bytes.of(new byte[1 << 20])));
        for (int i = 0; i < 2_100; i++) {
            driver.apply(Write.of(new Operation.Put(key, null, 0L, false)));
        }
        encode(OutputStream.nullOutputStream());
        assertThat(written).isSorted();
        assertThat(written.getLast()).isBetween(2_100L << 20, 2_101L << 20);
    }

    @Test
    void aSnapshotMustNotContainPlaces() {
        driver.apply(StoreDriver.put("k", "v"));
        ByteArrayOutputStream index = new ByteArrayOutputStream();
        try (StoreView view = driver.view()) {
            SnapshotEncoder.encodeIndex(view, index);
        }
        assertThatThrownBy(() -> StoreDriver.decode(index.toByteArray(), 100)).hasMessageContaining("unknown kind of snapshot record");
    }
}
