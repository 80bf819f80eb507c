package dev.raftd.server.network.transport;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Identifies a snapshot file during a transfer. Another connection may resume the transfer only if all values are equal.
///
/// @param checksum the checksum of the whole file, verified by the sender
record SnapshotName(long index, long term, long sizeBytes, int checksum) {
    private static final Pattern TEXT = Pattern.compile("(\\d{1,18})/(\\d{1,18})/(\\d{1,18})/([0-9a-f]{8})");

    /// Returns null if the text is invalid.
    static @Nullable SnapshotName of(@Nullable String text) {
        Matcher parts = TEXT.matcher(text == null ? "" : text);
        return parts.matches()
                ? new SnapshotName(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3)),
                        Integer.parseUnsignedInt(parts.group(4), 16))
                : null;
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%d/%d/%d/%08x", index, term, sizeBytes, checksum);
    }
}
