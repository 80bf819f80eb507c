package dev.raftd.ctl.client.service;

import dev.raftd.api.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The keys that an operation applies to, in the form of etcd's API.
///
/// @param end    the first key after the span; empty for a single key, and one zero byte for no upper bound
/// @param prefix whether the span holds exactly the keys that start with `key`
public record KeySpan(Bytes key, Bytes end, boolean prefix) {
    private static final Bytes ZERO = Bytes.of(new byte[1]);

    /// The keys from `key` up to but excluding `end`, or only `key` if `end` is empty.
    public static KeySpan between(Bytes key, Bytes end) {
        return new KeySpan(key, end, false);
    }

    public static KeySpan from(Bytes key) {
        return new KeySpan(key, ZERO, false);
    }

    public static KeySpan withPrefix(Bytes key) {
        for (int i = key.size() - 1; i >= 0; i--) {
            if (key.array()[i] != (byte) 0xff) {
                byte[] end = Arrays.copyOf(key.array(), i + 1);
                end[i]++;
                return new KeySpan(key, Bytes.of(end), true);
            }
        }
        return new KeySpan(key, ZERO, true);
    }

    /// @param end empty if there is none
    /// @throws IllegalArgumentException if the arguments contradict each other or select no key
    public static KeySpan of(Bytes key, Bytes end, boolean prefix, boolean fromKey) {
        if (prefix && fromKey) {
            throw new IllegalArgumentException("--prefix and --from-key cannot be combined");
        }
        if ((prefix || fromKey) && !end.isEmpty()) {
            throw new IllegalArgumentException((prefix ? "--prefix" : "--from-key") + " and END cannot be combined");
        }
        KeySpan span = prefix ? withPrefix(key) : fromKey ? from(key) : between(key, end);
        if (key.isEmpty() && span.isSingleKey()) {
            throw new IllegalArgumentException("the key is empty");
        }
        return span;
    }

    public boolean isSingleKey() {
        return end.isEmpty();
    }

    /// The end for a step of a transaction; null for a single key or a prefix.
    @Nullable
    Bytes stepEnd() {
        return prefix || isSingleKey() ? null : end;
    }

    /// The end for a list, which is empty for no upper bound.
    @Nullable
    Bytes rangeEnd() {
        return !prefix && end.equals(ZERO) ? Bytes.EMPTY : stepEnd();
    }

    /// The first key of the span. No key is empty.
    Bytes start() {
        return key.isEmpty() ? ZERO : key;
    }
}
