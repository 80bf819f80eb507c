package dev.raftd.raftpb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Decoding random bytes returns a value or throws a [CodecException], and allocates memory only in proportion to the input.
class CodecFuzzTest {
    private static final int CASES = Boolean.getBoolean("full") ? 200_000 : 10_000;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    static List<WireType<?, ?>> types() {
        return WireType.ALL;
    }

    @ParameterizedTest
    @MethodSource("types")
    @Tag("random")
    <T> void randomBytesThrowOnlyCodecExceptions(WireType<T, ?> type) throws Exception {
        byte[][] valid = new byte[499][];
        for (int i = 0; i < valid.length; i++) {
            valid[i] = type.encode().apply(type.random().apply(new RandomValues(i)));
        }
        // a new thread has a short stack, which makes the many exceptions cheaper
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            thread.submit(() -> fuzz(type, valid)).get();
        }
    }

    private static <T> void fuzz(WireType<T, ?> type, byte[][] valid) {
        for (long seed = 0; seed < CASES; seed++) {
            Mutator mutator = new Mutator(seed);
            byte[] bytes = seed % 2 == 0 ? mutator.noise() : mutator.mutate(valid[(int) (seed % valid.length)]);
            try {
                type.decode().from(bytes);
            } catch (CodecException expected) {
                if (expected.getMessage().contains("\n")) {
                    throw new AssertionError("seed " + seed + ": more than one line", expected);
                }
            } catch (RuntimeException | Error e) {
                throw new AssertionError("seed " + seed + ": " + e, e);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("types")
    <T> void everyTruncatedInputIsDecodedOrRefused(WireType<T, ?> type) {
        byte[] bytes = type.encode().apply(type.random().apply(new RandomValues(7)));
        for (int length = 0; length < bytes.length; length++) {
            try {
                type.decode().from(Arrays.copyOf(bytes, length));
            } catch (CodecException expected) {
                assertThat(expected).hasMessageContaining("of " + length + ":");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("types")
    <T> void deepGroupsOfUnknownFieldsDoNotOverflowTheStack(WireType<T, ?> type) {
        byte[] startGroups = new byte[4_000_000];
        Arrays.fill(startGroups, (byte) 0x7b); // field 15, start of a group
        assertThatThrownBy(() -> type.decode().from(startGroups)).isInstanceOf(CodecException.class);
    }

    @Test
    void deepResponsesDoNotOverflowTheStack() {
        // built without the encoder, which is recursive and would overflow the stack itself
        ByteString nested = ByteString.EMPTY;
        for (int depth = 0; depth < 2_000; depth++) {
            UnknownFieldSet.Field response = UnknownFieldSet.Field.newBuilder().addLengthDelimited(nested).build();
            nested = UnknownFieldSet.newBuilder().addField(14, response).build().toByteString();
        }
        byte[] bytes = nested.toByteArray();
        assertThatThrownBy(() -> Codec.decodeMessage(bytes)).isInstanceOf(CodecException.class).hasMessageContaining("nested more than");
    }

    @ParameterizedTest
    @MethodSource("types")
    <T> void aWrongLengthAllocatesNoMemory(WireType<T, ?> type) {
        for (int field = 1; field <= 14; field++) {
            byte[] claim = {(byte) (field << 3 | 2), -1, -1, -1, -1, 7, 0}; // a length of 2^31-1 bytes, followed by one byte
            long before = THREADS.getCurrentThreadAllocatedBytes();
            assertThatThrownBy(() -> type.decode().from(claim)).isInstanceOf(CodecException.class);
            assertThat(THREADS.getCurrentThreadAllocatedBytes() - before).as("field %d", field).isLessThan(1 << 20);
        }
    }

    /// Lists with two bytes for each element need the most memory: empty responses take about 60 bytes of heap for each input byte.
    @ParameterizedTest
    @MethodSource("types")
    <T> void listsAllocateAtMostAFixedMultipleOfTheirBytes(WireType<T, ?> type) throws CodecException {
        byte[] bytes = new byte[1 << 20];
        for (int field = 1; field <= 14; field++) {
            for (int i = 0; i < bytes.length; i += 2) {
                bytes[i] = (byte) (field << 3 | 2);
                bytes[i + 1] = 0;
            }
            long before = THREADS.getCurrentThreadAllocatedBytes();
            try {
                type.decode().from(bytes);
            } catch (CodecException notOfThisType) {
                continue;
            }
            assertThat(THREADS.getCurrentThreadAllocatedBytes() - before).as("field %d", field).isLessThan(100L * bytes.length);
        }
    }

    @Test
    void computingTheSizeOfAnEntryAllocatesNoMemory() {
        Entry e = new Entry(1L << 40, 1L << 50, EntryType.NORMAL, new byte[300]);
        int sizes = Codec.sizeOf(e);
        THREADS.getCurrentThreadAllocatedBytes();
        long before = THREADS.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 1_000; i++) {
            sizes += Codec.sizeOf(e);
        }
        long after = THREADS.getCurrentThreadAllocatedBytes();
        assertThat(after - before).as("less than an object for each call").isLessThan(1_000 * 16);
        assertThat(sizes).isEqualTo(1_001 * (2 + 7 + 9 + 303));
    }
}
