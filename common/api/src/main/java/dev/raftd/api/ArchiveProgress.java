package dev.raftd.api;

import java.util.Locale;

/// How far a step of a long job on a backup has come.
///
/// @param step       what is being done, such as `replaying`
/// @param totalBytes 0 if unknown
public record ArchiveProgress(String step, long bytes, long totalBytes) {
    /// A line for a terminal.
    public String text() {
        if (totalBytes == 0) {
            return bytes == 0 ? step : String.format(Locale.ROOT, "%s: %.1f MiB", step, mebibytes(bytes));
        }
        return String.format(Locale.ROOT, "%s: %.1f of %.1f MiB", step, mebibytes(Math.min(bytes, totalBytes)), mebibytes(totalBytes));
    }

    private static double mebibytes(long bytes) {
        return bytes / (double) (1 << 20);
    }
}
