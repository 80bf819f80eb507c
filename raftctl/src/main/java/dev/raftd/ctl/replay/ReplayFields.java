package dev.raftd.ctl.replay;

import dev.raftd.api.StateName;
import dev.raftd.ctl.condition.Field;
import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.LogState;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.recording.RecordedInput;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Fields for `break when`: the state of a member after an event, and the event itself.
final class ReplayFields {
    private static final Map<String, String> ALIASES = Map.of("from", "message.from", "to", "message.to", "type", "message.type", "commit",
            "committed", "kind", "event.kind");
    private static final Map<String, Field<ReplaySubject>> FIELDS = fields();

    private ReplayFields() {}

    /// The subject of a condition: a member after an event.
    record ReplaySubject(long member, RawNode node, RecordedInput input, long number) {
        @Nullable
        Message message() {
            return switch (input) {
                case RecordedInput.MessageInput s -> s.message();
                case RecordedInput.LocalRequest o -> o.message();
                case RecordedInput.Tick _,RecordedInput.ApplyResponse _,RecordedInput.Propose _,RecordedInput.ApplyConfChange _ -> null;
                case RecordedInput.SetTimeout _,RecordedInput.TakeReady _,RecordedInput.Advance _ -> null;
            };
        }
    }

    private interface MessageValue {
        Object of(Message m);
    }

    static @Nullable Field<ReplaySubject> named(String name) {
        return FIELDS.get(ALIASES.getOrDefault(name, name));
    }

    /// Whether the field describes the event rather than the member.
    static boolean isEventField(String name) {
        String full = ALIASES.getOrDefault(name, name);
        return full.startsWith("event.") || full.startsWith("message.");
    }

    /// Field names and possible values, for completion.
    static List<String> words() {
        List<String> words = new ArrayList<>(FIELDS.keySet());
        FIELDS.values().forEach(f -> words.addAll(f.words() == null ? List.of() : f.words()));
        return words;
    }

    static String names() {
        return String.join(", ", FIELDS.keySet());
    }

    private static Map<String, Field<ReplaySubject>> fields() {
        Map<String, Field<ReplaySubject>> fields = new LinkedHashMap<>();
        List<String> roles = Arrays.stream(StateType.values()).map(ReplayFields::role).toList();
        fields.put("role", Field.word(roles, s -> role(s.node().basicStatus().state())));
        number(fields, "member", ReplaySubject::member);
        number(fields, "term", s -> status(s).term());
        number(fields, "vote", s -> status(s).vote());
        number(fields, "lead", s -> status(s).lead());
        number(fields, "committed", s -> log(s).committed());
        number(fields, "applied", s -> log(s).applied());
        number(fields, "firstIndex", s -> log(s).firstIndex());
        number(fields, "lastIndex", s -> log(s).lastIndex());
        List<String> kinds = List.of("tick", "step", "applied", "request", "propose", "conf", "timeout", "ready", "advance");
        fields.put("event.kind", Field.word(kinds, s -> s.input().kindName()));
        fields.put("event.number", Field.number(ReplaySubject::number));
        List<String> types = Arrays.stream(MessageType.values()).map(MessageType::toString).toList();
        message(fields, "message.type", types, m -> m.type().toString());
        message(fields, "message.from", null, Message::from);
        message(fields, "message.to", null, Message::to);
        message(fields, "message.term", null, Message::term);
        message(fields, "message.logTerm", null, Message::logTerm);
        message(fields, "message.index", null, Message::index);
        message(fields, "message.commit", null, Message::commit);
        message(fields, "message.entries", null, m -> (long) m.entries().size());
        message(fields, "message.reject", Field.BOOLEANS, m -> Boolean.toString(m.reject()));
        return fields;
    }

    private static void number(Map<String, Field<ReplaySubject>> fields, String name, Field.ValueReader<ReplaySubject> read) {
        fields.put(name, Field.number(read));
    }

    private static void message(Map<String, Field<ReplaySubject>> fields, String name, @Nullable List<String> words, MessageValue read) {
        Field.ValueReader<ReplaySubject> ofEvent = s -> {
            Message m = s.message();
            return m == null ? null : read.of(m);
        };
        fields.put(name, words == null ? Field.number(ofEvent) : Field.word(words, ofEvent));
    }

    private static BasicStatus status(ReplaySubject s) {
        return s.node().basicStatus();
    }

    private static LogState log(ReplaySubject s) {
        return s.node().logState();
    }

    /// The name of a role, such as `Leader`.
    static String role(StateType state) {
        return StateName.shortName(state.toString());
    }
}
