package dev.raftd.server.lifecycle.recover;

import dev.raftd.MemberIds;
import dev.raftd.raft.Describe;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.ConfChangeSingle;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.lifecycle.recover.Findings.EntryEffect;
import dev.raftd.server.lifecycle.recover.Findings.EntryFate;
import dev.raftd.server.lifecycle.recover.Findings.InspectedRange;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.CommandCodec.DecodedEntry;
import dev.raftd.server.store.kv.CommandText;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.Write;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Describes the effects of entries, without the values.
final class EntryEffects {
    private EntryEffects() {}

    /// @param entriesPerRangeMax maximum number of listed entries: the last ones if they are committed, otherwise the first ones
    static InspectedRange range(EntryFate fate, Survivor survivor, long first, long last, int entriesPerRangeMax) {
        long start = Math.max(first, survivor.member().firstIndex());
        boolean listsLast = fate == EntryFate.COMMITTED;
        ArrayDeque<EntryEffect> listed = new ArrayDeque<>();
        long from = listsLast ? Math.max(start, last - entriesPerRangeMax + 1) : start;
        long to = listsLast ? last : Math.min(last, start + entriesPerRangeMax - 1);
        survivor.member().entries(from, to, e -> listed.add(effect(e, survivor.skipsChangeAt(e.index()))));
        long compacted = Math.max(0, Math.min(start - 1, last) - first + 1);
        return new InspectedRange(fate, survivor.id(), first, last, compacted, new ArrayList<>(listed),
                Math.max(0, last - start + 1) - listed.size());
    }

    static EntryEffect effect(Entry e, boolean isSkipped) {
        if (e.type() != EntryType.NORMAL) {
            String suffix = isSkipped ? " (skipped)" : "";
            return new EntryEffect(e.index(), e.term(), "config", null, change(e) + suffix);
        }
        if (e.data().length == 0) {
            return new EntryEffect(e.index(), e.term(), "empty", null, null);
        }
        return switch (CommandCodec.decode(e.data())) {
            case DecodedEntry.UnknownFormat d -> new EntryEffect(e.index(), e.term(), "unreadable", null, "format " + d.format());
            case DecodedEntry.Malformed d -> new EntryEffect(e.index(), e.term(), "unreadable", null, d.reason());
            case DecodedEntry.DecodedCommand d -> effect(e, d.proposal().command());
        };
    }

    private static EntryEffect effect(Entry e, Command command) {
        KeyWrite simple = KeyWrite.of(command);
        if (simple != null) {
            return new EntryEffect(e.index(), e.term(), simple.isPut() ? "put" : "delete", simple.key(), null);
        }
        Command shown = command instanceof FollowCommand.CopyEvents part ? CommandText.asWrite(part) : command;
        String change = shown instanceof Write write
                ? CommandText.changes(write)
                : command instanceof Command.Announce a ? MemberIds.member(a.id()) : CommandText.of(command);
        return new EntryEffect(e.index(), e.term(), CommandText.kind(command), null, change);
    }

    private static String change(Entry e) {
        try {
            ConfChangeV2 change = Codec.decodeConfChange(e).asV2();
            return change.isLeaveJoint()
                    ? "leave the joint configuration"
                    : change.changes().stream().map(EntryEffects::change).collect(Collectors.joining(", "));
        } catch (CodecException malformed) {
            return "cannot be decoded: " + malformed.getMessage();
        }
    }

    private static String change(ConfChangeSingle single) {
        String what = switch (single.type()) {
            case ADD_NODE -> "add ";
            case ADD_LEARNER_NODE -> "add learner ";
            case REMOVE_NODE -> "remove ";
            case UPDATE_NODE -> "update ";
        };
        return what + Long.toUnsignedString(single.nodeId());
    }

    /// Such as `119  term 7  put "k"`.
    static String line(EntryEffect t) {
        String what = t.key() == null ? t.change() == null ? "" : " " + t.change() : " " + Describe.quoted(t.key().array());
        // the text of these operations already contains their name
        boolean includesOp = t.change() != null && switch (t.op()) {
            case "lease", "compact", "session", "alarm" -> true;
            default -> false;
        };
        return t.index() + "  term " + t.term() + "  " + (includesOp ? t.change() : t.op() + what);
    }

    static List<String> lines(InspectedRange range) {
        List<String> lines = new ArrayList<>();
        range.entries().forEach(t -> lines.add(line(t)));
        if (range.entriesMore() > 0 && range.fate() == EntryFate.COMMITTED) {
            lines.addFirst("(" + range.entriesMore() + " before)");
        } else if (range.entriesMore() > 0) {
            lines.add("(" + range.entriesMore() + " more)");
        }
        return lines;
    }
}
