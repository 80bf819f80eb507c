package dev.raftd.it;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Supplier;

/// Copies copies of arrays until the optimizing compiler has compiled that, and prints each way of copying that changed the bytes
/// (JDK-8380060).
public final class CopyProbe {
    static final String PASSED = "all copies are intact";
    private static final int CALLS = 300_000;
    private static final byte[] DIGITS = "123456789012345678901234".getBytes(StandardCharsets.ISO_8859_1);

    @SuppressWarnings("ArrayRecordComponent") // the bug needs an object around the first copy
    private record Box(byte[] content) {}

    private CopyProbe() {}

    public static void main(String[] args) {
        boolean isIntact = holds("a prefix", () -> Arrays.copyOf(new Box(Arrays.copyOf(DIGITS, 24)).content(), 20));
        isIntact &= holds("a range", () -> Arrays.copyOfRange(new Box(Arrays.copyOfRange(DIGITS, 0, 16)).content(), 0, 12));
        isIntact &= holds("a clone", () -> Arrays.copyOf(new Box(DIGITS.clone()).content(), 20));
        if (isIntact) {
            System.out.println(PASSED);
        }
    }

    private static boolean holds(String way, Supplier<byte[]> copier) {
        for (int call = 0; call < CALLS; call++) {
            byte[] copy = copier.get();
            if (!Arrays.equals(copy, 0, copy.length, DIGITS, 0, copy.length)) {
                System.out.println("damaged: " + way + " became " + Arrays.toString(copy));
                return false;
            }
        }
        return true;
    }
}
