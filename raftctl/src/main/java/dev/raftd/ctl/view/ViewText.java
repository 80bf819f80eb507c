package dev.raftd.ctl.view;

import dev.raftd.api.StatusResponse.RaftLogStatus;

/// Formatting shared by several views.
final class ViewText {
    private ViewText() {}

    /// A size in KiB, MiB or GiB.
    static String bytes(long bytes) {
        if (bytes < 1 << 20) {
            return Math.ceilDiv(bytes, 1 << 10) + " KiB";
        }
        return bytes < 1 << 30 ? Math.round(bytes / (double) (1 << 20)) + " MiB" : Math.round(bytes / (double) (1 << 29)) / 2.0 + " GiB";
    }

    static String yesOrNo(boolean value) {
        return value ? "yes" : "no";
    }

    /// The range of entries that are not durable yet, or `-`.
    static String unstable(RaftLogStatus log) {
        if (log.stable().unstableLength() == 0) {
            return "-";
        }
        long last = log.stable().unstableOffset() + log.stable().unstableLength() - 1;
        return last == log.stable().unstableOffset() ? Long.toString(last) : log.stable().unstableOffset() + ".." + last;
    }

    static String logPositions(RaftLogStatus log) {
        return "first " + log.firstIndex() + "  snapshot " + log.snapshot().snapshotIndex() + " (term " + log.snapshot().snapshotTerm()
                + ")  committed "
                + log.committed() + "  applying " + log.applying() + "  applied " + log.applied() + "  stable " + log.stable().stableIndex()
                + "  unstable " + unstable(log);
    }
}
