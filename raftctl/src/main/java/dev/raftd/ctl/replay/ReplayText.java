package dev.raftd.ctl.replay;

import dev.raftd.MemberIds;
import dev.raftd.api.AuthEntries;
import dev.raftd.api.StateName;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.output.TextTable;
import dev.raftd.ctl.view.MessageLabel;
import dev.raftd.ctl.view.ReadContexts;
import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.Describe;
import dev.raftd.raft.LogState;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.Status;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.recording.RecordedInput;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/// Formats events and members for the terminal.
final class ReplayText {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSSSSS").withZone(ZoneOffset.UTC);
    private static final int DATA_LENGTH_MAX = 40;
    private static final int ENTRIES_MAX = 20;

    private ReplayText() {}

    /// Prints an event on one line: number, time, member, input, and the member's state afterwards.
    static void event(Player.ReplayedStep replayed, Player player, LineOutput out) {
        long micros = replayed.step().event().timeMicros();
        String time = TIME.format(Instant.ofEpochSecond(micros / 1_000_000, micros % 1_000_000 * 1_000));
        String member = player.members() > 1 ? "  member " + player.name(replayed.member()) : "";
        String sent = replayed.sentAt() == 0 ? "" : "  (sent at " + replayed.sentAt() + ")";
        out.line(Printable.line(replayed.number() + "  " + time + member + "  " + input(replayed.step().event().input()) + sent + "  | "
                + brief(player.node(replayed.member()))));
        if (replayed.step().difference() != null) {
            out.line(Style.BAD, Printable.line("difference at event " + replayed.number() + ": " + replayed.step().difference()));
        }
    }

    static String input(RecordedInput input) {
        return switch (input) {
            case RecordedInput.Tick t -> "tick";
            case RecordedInput.MessageInput s -> "step " + message(s.message());
            case RecordedInput.ApplyResponse a -> "applied";
            case RecordedInput.LocalRequest o ->
                "request " + o.message().type() + (o.message().from() == 0 ? "" : " " + node(o.message().from()));
            case RecordedInput.Propose p -> "propose " + count(p.entries().size(), "entry", "entries");
            case RecordedInput.ApplyConfChange a -> "conf " + Describe.confChanges(a.change().changes());
            case RecordedInput.SetTimeout s -> "timeout " + s.ticks();
            case RecordedInput.TakeReady r -> "ready";
            case RecordedInput.Advance a -> "advance";
        };
    }

    /// Label of a message. For messages from a storage thread, only the type and the index are meaningful.
    private static String message(Message m) {
        String label = LocalNodes.isStorageThread(m.from()) ? m.type() + " " + m.logTerm() + "/" + m.index() : MessageLabel.of(m);
        return node(m.from()) + "->" + node(m.to()) + " " + label;
    }

    private static String node(long id) {
        return LocalNodes.isStorageThread(id) ? Describe.node(id) : MemberIds.text(id);
    }

    private static String count(int n, String one, String many) {
        return n + " " + (n == 1 ? one : many);
    }

    private static String brief(RawNode node) {
        BasicStatus s = node.basicStatus();
        LogState log = node.logState();
        return ReplayFields.role(s.state()) + " term " + s.term() + ", last " + log.lastIndex() + ", committed " + log.committed()
                + ", applied "
                + log.applied();
    }

    /// A member's state as named values.
    static Map<String, String> state(RawNode node) {
        Status status = node.status();
        BasicStatus s = status.basic();
        LogState log = status.log();
        Map<String, String> state = new LinkedHashMap<>();
        state.put("role", ReplayFields.role(s.state()));
        state.put("term", Long.toString(s.term()));
        state.put("vote", Long.toUnsignedString(s.vote()));
        state.put("lead", Long.toUnsignedString(s.lead()));
        state.put("leadTransferee", Long.toUnsignedString(s.leadTransferee()));
        state.put("firstIndex", Long.toString(log.firstIndex()));
        state.put("applied", Long.toString(log.applied()));
        state.put("applying", Long.toString(log.applying()));
        state.put("committed", Long.toString(log.committed()));
        state.put("unstable", log.unstable().length() == 0
                ? "none"
                : log.unstable().offset() + " to " + (log.unstable().offset() + log.unstable().length() - 1) + ", being written up to "
                        + (log.unstable().offsetInProgress() - 1));
        state.put("lastIndex", Long.toString(log.lastIndex()));
        state.put("snapshot to install", log.unstable().snapshotIndex() == 0 ? "none" : Long.toString(log.unstable().snapshotIndex()));
        state.put("electionElapsed", node.image().electionElapsed() + " of " + node.image().randomizedElectionTimeout() + " ticks");
        state.put("configuration", status.config().toString());
        status.progress().visit((id, pr) -> state.put("progress " + Long.toUnsignedString(id), pr.toString()));
        return state;
    }

    static void state(Player player, int member, LineOutput out) {
        if (player.members() > 1) {
            out.line(Style.HEADING, "member " + player.name(member));
        }
        state(player.node(member)).forEach((name, value) -> out.line(String.format(Locale.ROOT, "%-20s %s", name, value)));
    }

    /// Prints the last log entries, if the recording contains them.
    static void log(Player player, int member, LineOutput out) {
        RawNode node = player.node(member);
        LogState log = node.logState();
        if (player.members() > 1) {
            out.line(Style.HEADING, "member " + player.name(member));
        }
        out.line("entries " + log.firstIndex() + " to " + log.lastIndex() + ", applied " + log.applied() + ", committed " + log.committed()
                + ", unstable from " + log.unstable().offset());
        long from = Math.max(log.firstIndex(), log.lastIndex() - ENTRIES_MAX + 1);
        List<Entry> entries = null;
        while (from <= log.lastIndex() && entries == null) {
            entries = node.entries(from, log.lastIndex() + 1, Long.MAX_VALUE);
            from += entries == null ? 1 : 0;
        }
        if (entries == null || entries.isEmpty()) {
            out.line(Style.FAINT, "the recording does not contain the last entries of the log");
            return;
        }
        TextTable table = new TextTable("INDEX", "TERM", "TYPE", "DATA", "");
        for (Entry e : entries) {
            table.row(e.index(), e.term(), e.type().toString().substring("Entry".length()), data(e), marks(e.index(), log));
        }
        out.table(table);
    }

    private static String data(Entry e) {
        String text = Describe.entry(e, bytes -> bytes.length == 0 ? "" : quoted(bytes));
        String prefix = e.term() + "/" + e.index() + " " + e.type();
        String data = text.substring(Math.min(text.length(), prefix.length())).strip();
        return data.length() <= DATA_LENGTH_MAX ? data : data.substring(0, DATA_LENGTH_MAX) + "... " + e.data().length + " bytes";
    }

    private static String quoted(byte[] data) {
        return Objects.requireNonNullElseGet(AuthEntries.placeholder(data), () -> Describe.quoted(data));
    }

    private static String marks(long index, LogState log) {
        return (index == log.applied() ? "applied " : "") + (index == log.committed() ? "committed " : "")
                + (index >= log.unstable().offset() ? "unstable" : "");
    }

    static void progress(Player player, int member, LineOutput out) {
        Status status = player.node(member).status();
        if (player.members() > 1) {
            out.line(Style.HEADING, "member " + player.name(member));
        }
        if (status.progress().size() == 0) {
            out.line(Style.FAINT,
                    "only a leader tracks the progress of members; this member is a " + ReplayFields.role(status.basic().state()));
            return;
        }
        TextTable table = new TextTable("MEMBER", "STATE", "MATCH", "NEXT", "INFLIGHT", "PAUSED", "ACTIVE", "LEARNER");
        status.progress().visit((id, pr) -> table.row(id, StateName.shortName(pr.state().toString()), pr.match(), pr.next(),
                pr.inflights().count(), yesOrBlank(pr.isPaused()), yesOrBlank(pr.recentActive()), yesOrBlank(pr.isLearner())));
        out.table(table);
    }

    private static String yesOrBlank(boolean value) {
        return value ? "yes" : "";
    }

    static void ready(Player.ReplayedStep replayed, boolean isTerminal, LineOutput out) {
        if (replayed.step().ready() == null) {
            out.line(Style.FAINT,
                    "event " + replayed.number() + " is not a Ready; it is: " + Printable.line(input(replayed.step().event().input())));
            return;
        }
        String text = Describe.ready(replayed.step().ready(), ReplayText::quoted);
        (isTerminal ? ReadContexts.describe(text) : text).lines().forEach(line -> out.line(Printable.line(line)));
        if (replayed.step().difference() == null) {
            out.line(Style.GOOD, "matches the recording byte for byte");
        } else {
            out.line(Style.BAD, Printable.line("differs from the recording: " + replayed.step().difference()));
        }
    }
}
