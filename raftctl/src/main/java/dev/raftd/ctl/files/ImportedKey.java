package dev.raftd.ctl.files;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.output.Printable;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A key that an import has read.
///
/// @param line       where its record starts
/// @param lease      0 for none
/// @param ttlSeconds the TTL of the lease; null if the input has none
public record ImportedKey(int line, Bytes key, Bytes value, long lease, @Nullable Long ttlSeconds) {
    private static final int SHOWN_BYTES_MAX = 100;

    /// A key for a message, which must stay short even if the key is not.
    public static String name(Bytes key) {
        return key.size() <= SHOWN_BYTES_MAX
                ? Printable.word(key)
                : Printable.word(Bytes.of(Arrays.copyOf(key.array(), SHOWN_BYTES_MAX))) + "…";
    }
}
