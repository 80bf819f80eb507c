package dev.raftd.api;

import java.util.Arrays;

/// The prefix under which a key is counted. Slashes and colons separate the parts of a key.
///
///     /registry/pods/default/web-1                /registry/pods/default/
///     /registry/example.com/widgets/default/w-1   /registry/example.com/widgets/default/
///     /jobs/queue/2026/12/item-7                  /jobs/queue/
///     session:4711                                session:
///     counter-17                                  counter-
public final class KeyPrefixes {
    public static final int SIZE_MAX = 200;
    private static final Bytes REGISTRY = Bytes.utf8("/registry/");
    private static final int PARTS = 2;
    /// `registry`, an API group, a resource and a namespace.
    private static final int KUBERNETES_PARTS = 4;

    private KeyPrefixes() {}

    public static Bytes of(Bytes key) {
        int size = size(key);
        return size == key.size() ? key : Bytes.of(Arrays.copyOf(key.array(), size));
    }

    /// The size of [#of].
    public static int size(Bytes key) {
        byte[] bytes = key.array();
        int limit = Math.min(bytes.length, SIZE_MAX);
        int parts = key.startsWith(REGISTRY) ? KUBERNETES_PARTS : PARTS;
        int end = 0;
        for (int i = 1; i < limit && parts > 0; i++) {
            if (isSeparator(bytes[i])) {
                end = i + 1;
                parts--;
            }
        }
        return end > 0 ? end : sizeBeforeNumber(bytes, limit);
    }

    /// The start that two prefixes have in common, up to its last separator if it has one.
    public static Bytes shared(Bytes one, Bytes other) {
        int size = Arrays.mismatch(one.array(), other.array());
        if (size < 0) {
            return one;
        }
        int end = size;
        while (end > 0 && !isSeparator(one.array()[end - 1])) {
            end--;
        }
        return Bytes.of(Arrays.copyOf(one.array(), end > 0 ? end : size));
    }

    public static boolean isSeparator(byte character) {
        return character == '/' || character == ':';
    }

    private static int sizeBeforeNumber(byte[] key, int limit) {
        int end = 0;
        while (end < limit && (key[end] < '0' || key[end] > '9')) {
            end++;
        }
        return end;
    }
}
