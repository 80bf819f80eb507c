package dev.raftd.server.protocol.admin;

import dev.raftd.server.replica.storage.Backup;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The rest of a partially downloaded snapshot. A snapshot's file is identical on all members, so its index and term identify it.
///
/// @param from offset at which the rest starts
record SnapshotPart(long index, long term, long from) {
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d{1,18})-");
    private static final Pattern TAG = Pattern.compile("\"(\\d{1,18})-(\\d{1,18})\"");

    /// The requested part; null if the whole file was requested, or if the request does not identify the snapshot.
    static @Nullable SnapshotPart parse(HttpHeaders headers) {
        Matcher range = RANGE.matcher(headers.get(HttpHeaderNames.RANGE, ""));
        Matcher tag = TAG.matcher(headers.get(HttpHeaderNames.IF_RANGE, ""));
        return range.matches() && tag.matches()
                ? new SnapshotPart(Long.parseLong(tag.group(1)), Long.parseLong(tag.group(2)), Long.parseLong(range.group(1)))
                : null;
    }

    /// The offset at which to continue in this file, or 0 if the file is a different snapshot.
    long offsetIn(Backup backup) {
        boolean same = backup.metadata().index() == index && backup.metadata().term() == term;
        return same && from < backup.file().sizeBytes() ? from : 0;
    }

    static String tag(Backup backup) {
        return "\"" + backup.metadata().index() + "-" + backup.metadata().term() + "\"";
    }
}
