package dev.raftd.server.lifecycle.bolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Writes files and reads them back. Integration tests check that etcd can read them, too.
class BoltFileTest {
    private record Numbers(int count, int valueBytes, int keyBytes) implements BoltWriter.BucketEntries {
        Numbers(int count, int valueBytes) {
            this(count, valueBytes, 8);
        }

        @Override
        public byte[] key(int index) {
            return String.format(Locale.ROOT, "%0" + keyBytes + "d", index).getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public int valueSize(int index) {
            return index % 7 == 0 ? valueBytes : 3;
        }

        @Override
        public byte[] value(int index) {
            byte[] value = new byte[valueSize(index)];
            value[value.length - 1] = (byte) index;
            return value;
        }
    }

    private static byte[] write(Numbers a, Numbers b) {
        BoltWriter writer = new BoltWriter();
        writer.add("a", a);
        writer.add("b", b);
        writer.finish();
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        for (byte[] page = writer.next(); page != null; page = writer.next()) {
            file.writeBytes(page);
        }
        assertThat(file.size()).isEqualTo(writer.sizeBytes());
        return file.toByteArray();
    }

    private record Subtree(ByteBuffer firstKey, int height) {}

    /// Checks what bbolt assumes about a tree, and marks its pages.
    private static Subtree checkTree(ByteBuffer file, int id, BitSet used) {
        int pages = 1 + file.getInt(id * 4096 + 12);
        ByteBuffer page = file.slice(id * 4096, pages * 4096).order(ByteOrder.LITTLE_ENDIAN);
        assertThat(page.getLong(0)).isEqualTo(id);
        assertThat(used.get(id, id + pages).isEmpty()).isTrue();
        used.set(id, id + pages);
        int count = page.getShort(10);
        boolean isLeaf = page.getShort(8) == BoltFormat.LEAF;
        assertThat(count).as("elements of page %d", id).isGreaterThanOrEqualTo(isLeaf ? 1 : 2);
        List<Subtree> children = new ArrayList<>();
        for (int at = 16; at <= 16 * count; at += 16) {
            if (!isLeaf) {
                children.add(checkTree(file, page.getInt(at + 8), used));
                assertThat(children.getLast())
                        .isEqualTo(new Subtree(page.slice(at + page.getInt(at), page.getInt(at + 4)), children.getFirst().height));
            } else if (page.getInt(at) == BoltFormat.IS_BUCKET) {
                checkTree(file, page.getInt(at + page.getInt(at + 4) + page.getInt(at + 8)), used);
            }
        }
        return isLeaf
                ? new Subtree(page.slice(16 + page.getInt(20), page.getInt(24)), 0)
                : new Subtree(children.getFirst().firstKey, children.getFirst().height + 1);
    }

    /// Long keys give several levels with few entries.
    @ParameterizedTest
    @CsvSource({"17, 425, 440", "1004, 1, 70", "1344, 1, 60", "2024, 1, 20", "2025, 1, 20", "5000, 1, 20"})
    void treesOfAllShapesAreBalancedAndUseEachPageOnce(int keyBytes, int countMin, int countMax) throws IOException {
        for (int count = countMin; count <= countMax; count++) {
            Numbers numbers = new Numbers(count, 5_000, keyBytes);
            ByteBuffer file = ByteBuffer.wrap(write(numbers, new Numbers(1, 3))).order(ByteOrder.LITTLE_ENDIAN);
            BitSet used = new BitSet();
            used.set(0, 3);
            checkTree(file, file.getInt(32), used);
            assertThat(used.cardinality()).isEqualTo(file.capacity() / 4096).isEqualTo(file.getInt(56));
            assertHolds(reader(file.array()), "a", numbers);
        }
    }

    @ParameterizedTest
    @CsvSource({"b, a", "a, a", "'', a"})
    void keysThatBboltCouldNotFindAreRefused(String first, String second) {
        BoltWriter writer = new BoltWriter();
        writer.add(first, new Numbers(1, 3));
        writer.add(second, new Numbers(1, 3));
        assertThatThrownBy(writer::finish).hasMessageContaining("empty, repeated or out of order");
    }

    private static BoltReader reader(byte[] file) throws IOException {
        return new BoltReader((buffer, offset) -> {
            if (offset >= file.length) {
                return -1;
            }
            int bytes = (int) Math.min(buffer.remaining(), file.length - offset);
            buffer.put(file, (int) offset, bytes);
            return bytes;
        }, file.length);
    }

    private static void assertHolds(BoltReader reader, String bucket, Numbers expected) throws IOException {
        List<ByteBuffer> keys = new ArrayList<>();
        reader.visit(bucket, (key, value) -> {
            assertThat(value).isEqualTo(expected.value(keys.size()));
            assertThat(key).isEqualTo(expected.key(keys.size()));
            keys.add(ByteBuffer.wrap(key));
        });
        assertThat(keys).hasSize(expected.count());
    }

    @Test
    void entriesOfAllSizesAreReadBack() throws IOException {
        for (Numbers numbers : List.of(new Numbers(0, 3), new Numbers(1, 10_000), new Numbers(30_000, 200), new Numbers(50, 1 << 20),
                new Numbers(9, 3, 3_000), new Numbers(9, 3, 10_000))) {
            Numbers others = new Numbers(100, 3);
            BoltReader reader = reader(write(numbers, others));
            assertHolds(reader, "a", numbers);
            assertHolds(reader, "b", others);
            assertHolds(reader, "none", new Numbers(0, 3));
        }
    }

    @Test
    void damageIsReported() {
        byte[] file = write(new Numbers(1_000, 100), new Numbers(1, 3));
        assertThatThrownBy(() -> reader(new byte[20_000])).isInstanceOf(BoltException.class).hasMessageContaining("not a database file");
        byte[] cut = Arrays.copyOf(file, file.length - 4096);
        assertThatThrownBy(() -> reader(cut).visit("a", (key, value) -> {})).isInstanceOf(BoltException.class).hasMessageContaining("page");
        byte[] damaged = file.clone();
        Arrays.fill(damaged, 3 * 4096 + 16, 3 * 4096 + 32, (byte) 0x7f);
        assertThatThrownBy(() -> reader(damaged).visit("a", (key, value) -> {})).isInstanceOf(BoltException.class)
                .hasMessageContaining("beyond its end");
    }
}
