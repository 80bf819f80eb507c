package dev.raftd.ctl.top;

import dev.raftd.MemberIds;
import dev.raftd.api.Alarm;
import dev.raftd.api.Capacity;
import dev.raftd.api.StatusResponse.ActivityStatus;
import dev.raftd.api.StatusResponse.ConfigStatus;
import dev.raftd.api.StatusResponse.DiskStatus;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.api.StatusResponse.StoreSize;
import dev.raftd.api.StatusResponse.StoreStatus;
import dev.raftd.api.StatusResponse.WatchStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.output.Numbers;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.top.Frame.MemberRow;
import dev.raftd.ctl.top.TextStyle.Tone;
import dev.raftd.text.DurationText;
import java.util.ArrayList;
import java.util.List;
import org.jline.utils.AttributedString;
import org.jspecify.annotations.Nullable;

/// Details of one member.
final class DetailsPanel {
    private static final int LABEL_COLUMNS = 10;

    private final Frame frame;
    private final TextStyle style;
    private final int width;
    private final List<AttributedString> lines = new ArrayList<>();

    private DetailsPanel(Frame frame, TextStyle style, int width) {
        this.frame = frame;
        this.style = style;
        this.width = width;
    }

    static List<AttributedString> lines(Frame frame, long id, TextStyle style, int width) {
        DetailsPanel panel = new DetailsPanel(frame, style, width);
        MemberRow row = frame.row(id).orElse(null);
        if (row == null) {
            panel.line("", MemberIds.member(id) + " is no longer part of the cluster");
        } else if (row.status() == null) {
            panel.line(Tone.BAD, "state", CellText.unreachable(row));
        } else {
            panel.member(row.status(), row.rates());
        }
        return panel.lines;
    }

    private void member(StatusResponse member, @Nullable Rates rates) {
        member.alarms().forEach(this::alarm);
        line("role",
                CellText.role(member) + ", term " + member.raft().term() + ", vote " + CellText.id(frame, member.raft().vote())
                        + ", leader "
                        + CellText.id(frame, member.raft().lead())
                        + (member.raft().leadTransferee() == 0
                                ? ""
                                : ", transferring leadership to " + CellText.id(frame, member.raft().leadTransferee())));
        line("serves", "clients at " + member.self().clientUrl() + ", members at " + member.self().peerUrl());
        line("raftd", member.self().version() + ", up " + DurationText.of(member.uptimeMillis()) + ", data in "
                + member.self().dataDir());
        config(member.config());
        log(member.log());
        store(member.store(), member.capacity());
        activity(member.activity(), rates);
        disk(member.disk());
        if (!member.peers().isEmpty()) {
            lines.add(AttributedString.EMPTY);
            lines.addAll(PeersPanel.lines(member, frame, style, width));
        }
    }

    private void alarm(Alarm alarm) {
        line(Tone.BAD, "ALARM", alarm.code() + ": " + frame.names().apply(alarm.detail() + "; " + alarm.next()));
    }

    private void config(ConfigStatus config) {
        boolean joint = !config.votersOutgoing().isEmpty();
        line("voters",
                CellText.ids(frame, config.voters())
                        + (joint ? " and, until the change completes, " + CellText.ids(frame, config.votersOutgoing()) : "")
                        + "; learners " + CellText.ids(frame, config.learners())
                        + (config.learnersNext().isEmpty() ? "" : ", then also " + CellText.ids(frame, config.learnersNext())));
    }

    private void log(RaftLogStatus log) {
        line("log",
                "first " + log.firstIndex() + ", snapshot " + log.snapshot().snapshotIndex() + " of term " + log.snapshot().snapshotTerm()
                        + ", applied "
                        + log.applied() + ", applying " + log.applying());
        line("", "committed " + log.committed() + ", stable " + log.stable().stableIndex() + ", last " + log.lastIndex() + ", unstable "
                + log.stable().unstableLength());
    }

    private void store(StoreStatus store, @Nullable Capacity capacity) {
        line("store", store.keys() + " keys, revision " + store.revision() + ", hash " + store.hash() + " at " + store.index() + ", agreed "
                + store.agreedIndex());
        StoreSize size = store.size();
        line("size", Numbers.bytes(size.bytes()) + (size.quotaBytes() == 0 ? "" : " of " + Numbers.bytes(size.quotaBytes())) + ", "
                + size.oldVersions() + " old versions since revision " + size.compactedRevision());
        if (capacity != null) {
            line("", "index " + Numbers.bytes(capacity.index().usedBytes()) + ", files " + Numbers.bytes(capacity.disk().usedBytes())
                    + "; closest limit: " + capacity.closest() + ", " + capacity.closestUse().percent() + " % used");
        }
        WatchStatus watches = store.watches();
        line("watches",
                watches.count() + (watches.behind() == 0 ? "" : ", " + watches.behind() + " behind") + "; leases " + store.leases());
    }

    private void activity(ActivityStatus activity, @Nullable Rates rates) {
        if (rates != null) {
            line("rates/s", Numbers.count(rates.applied()) + " entries applied, " + Numbers.count(rates.appended()) + " appended, "
                    + Numbers.count(rates.writes()) + " writes, " + Numbers.count(rates.reads()) + " reads");
            line("", Numbers.count(rates.messages().sent()) + " messages sent, " + Numbers.count(rates.messages().received())
                    + " received, "
                    + Numbers.count(rates.disk().syncs()) + " fsyncs"
                    + (rates.disk().syncMillis() < 0 ? "" : " of " + Numbers.millis(rates.disk().syncMillis()))
                    + ", " + Numbers.count(rates.disk().entriesPerBatch()) + " entries per batch");
        }
        line("waiting", activity.queues().writesWaiting() + " writes, " + activity.queues().readsWaiting() + " reads, mailbox "
                + activity.queues().mailboxQueued()
                + ", log writer " + activity.queues().logWriterQueued() + ", uncommitted " + Numbers.bytes(activity.uncommittedBytes()));
        line("fsync", "longest " + Numbers.millis(activity.disk().syncNanosMaxRecent() / 1e6) + " in 10 s, "
                + Numbers.millis(activity.disk().syncNanosMax() / 1e6) + " since start");
        line("total",
                activity.totals().entriesApplied() + " entries applied, " + activity.totals().writes() + " writes, "
                        + activity.totals().reads()
                        + " reads, leader changes "
                        + activity.totals().elections());
    }

    private void disk(DiskStatus disk) {
        line("disk",
                (disk.full() ? "FULL, " : "") + (disk.freeBytes() < 0 ? "?" : Numbers.bytes(disk.freeBytes())) + " free, reserve "
                        + Numbers.bytes(disk.reserveBytes())
                        + ", scrubbed " + disk.scrub().passes() + " times");
    }

    private void line(String label, String text) {
        line(Tone.PLAIN, label, text);
    }

    private void line(Tone tone, String label, String text) {
        String rest = Printable.line(text);
        String heading = " " + label;
        do {
            String part = rest.substring(0, lineBreak(rest, Math.max(1, width - LABEL_COLUMNS)));
            lines.add(style.line().put(Tone.HEADING, heading).padTo(LABEL_COLUMNS).put(tone, part).end());
            rest = rest.substring(part.length()).stripLeading();
            heading = "";
        } while (!rest.isEmpty());
    }

    /// Returns the position at which to wrap the text, preferably at a space.
    private static int lineBreak(String text, int columnsMax) {
        if (text.length() <= columnsMax) {
            return text.length();
        }
        int space = text.lastIndexOf(' ', columnsMax);
        return space > 0 ? space : columnsMax;
    }
}
