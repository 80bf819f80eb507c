package dev.raftd.ctl.lab;

import dev.raftd.api.StateName;
import dev.raftd.ctl.condition.Field;
import dev.raftd.lab.Lab.LabEvent.MessageEvent;
import dev.raftd.lab.Lab.LabEvent.MessageFate;
import dev.raftd.lab.Lab;
import dev.raftd.lab.NodeState.PendingWork;
import dev.raftd.lab.NodeState;
import dev.raftd.quorum.NodeIds;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.tracker.Progress;
import dev.raftd.tracker.ProgressState;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Fields for task conditions, such as `2.role`, `all.term`, `any.committed` or `group.messages`. `@` adds a log index, as in
/// `1.term@5`, or a peer, as in `1.match@3`.
final class LabFields {
    private static final Pattern NAME = Pattern.compile("(\\d{1,9}|all|any|group)\\.([a-zA-Z]+)(?:@(\\d{1,9}))?");
    private static final String DOWN = "Down";
    private static final List<String> ANY_WORD = List.of();

    private LabFields() {}

    /// A node and the lab it is in.
    private record LabSubject(NodeState node, Lab lab) {}

    static @Nullable Field<Lab> named(String name) {
        Matcher m = NAME.matcher(name);
        if (!m.matches()) {
            return null;
        }
        String subject = m.group(1);
        if (subject.equals("group")) {
            return ofGroup(m.group(2));
        }
        Field<LabSubject> field = m.group(3) == null ? ofNode(m.group(2)) : ofNodeAt(m.group(2), Long.parseLong(m.group(3)));
        return field == null
                ? null
                : new Field<>(ofNodes(subject, field.values()), subject.equals("all"), field.words(), ofNodes(subject, field.minimums()));
    }

    private static Function<Lab, List<?>> ofNodes(String subject, Function<LabSubject, List<?>> read) {
        return lab -> nodes(subject, lab).flatMap(s -> read.apply(s).stream()).toList();
    }

    private static Stream<LabSubject> nodes(String subject, Lab lab) {
        Stream<LabSubject> all = lab.nodes().stream().map(node -> new LabSubject(node, lab));
        return subject.matches("\\d+") ? all.filter(s -> s.node.id() == Long.parseLong(subject)) : all;
    }

    private static @Nullable Field<Lab> ofGroup(String attribute) {
        return switch (attribute) {
            case "messages" -> Field.number(lab -> (long) lab.messages().size());
            case "partitioned" -> Field.word(Field.BOOLEANS, lab -> Boolean.toString(!lab.partition().isEmpty()));
            default -> null;
        };
    }

    private static @Nullable Field<LabSubject> ofNode(String attribute) {
        return switch (attribute) {
            case "role" -> Field.word(Stream.concat(Arrays.stream(StateType.values()).map(LabFields::role), Stream.of(DOWN)).toList(),
                    s -> s.node.isUp() ? role(s.node.basic().state()) : DOWN);
            case "term" -> monotonic(s -> s.node.basic().term());
            case "committed" -> monotonic(s -> s.node.basic().commit());
            case "applied" -> monotonic(s -> s.node.basic().applied());
            case "vote" -> Field.number(s -> s.node.basic().vote());
            case "lead" -> Field.number(s -> s.node.basic().lead());
            case "lastIndex" -> Field.number(s -> s.node.log().lastIndex());
            case "stable" -> Field.number(s -> s.node.log().unstable().offset() - 1);
            case "snapshot" -> Field.number(s -> s.node.snapshotIndex());
            case "joint" -> Field.word(Field.BOOLEANS, s -> Boolean.toString(s.node.config().isJoint()));
            case "voters" -> Field.word(ANY_WORD, s -> ids(s.node.config().voters().incoming().ids()));
            case "votersOutgoing" -> Field.word(ANY_WORD, s -> ids(s.node.config().voters().outgoing().ids()));
            case "ready" -> Field.word(Field.BOOLEANS, s -> Boolean.toString(s.node.work().hasReady()));
            case "readsRequested" -> Field.number(s -> (long) s.node.readsRequested());
            case "reads" -> Field.number(s -> (long) s.node.reads().size());
            case "read" -> Field.number(s -> s.node.reads().isEmpty() ? null : s.node.reads().getLast().index());
            case "received" -> Field.word(Arrays.stream(MessageType.values()).map(MessageType::toString).toList(), LabFields::received);
            default -> null;
        };
    }

    private static @Nullable Field<LabSubject> ofNodeAt(String attribute, long at) {
        return switch (attribute) {
            case "term" -> Field.number(s -> s.node.entry(at) instanceof Entry e ? e.term() : null);
            case "type" -> Field.word(Arrays.stream(EntryType.values()).map(EntryType::toString).toList(),
                    s -> s.node.entry(at) instanceof Entry e ? e.type().toString() : null);
            case "match" -> Field.number(s -> s.node.progress().progress(at) instanceof Progress p ? p.match() : null);
            case "next" -> Field.number(s -> s.node.progress().progress(at) instanceof Progress p ? p.next() : null);
            case "state" -> Field.word(Arrays.stream(ProgressState.values()).map(LabFields::state).toList(),
                    s -> s.node.progress().progress(at) instanceof Progress p ? state(p.state()) : null);
            default -> null;
        };
    }

    /// A number that never decreases once it is durable. Until then, a crash can restore an older value, so the lower bound is 0.
    private static Field<LabSubject> monotonic(Field.ValueReader<LabSubject> read) {
        Function<LabSubject, List<?>> values = Field.number(read).values();
        return new Field<>(values, false, null, s -> s.node.work().equals(PendingWork.NONE) ? values.apply(s) : List.of(0L));
    }

    private static String role(StateType state) {
        return StateName.shortName(state.toString());
    }

    private static String state(ProgressState state) {
        return StateName.shortName(state.toString());
    }

    private static String ids(NodeIds ids) {
        return LongStream.range(0, ids.size()).mapToObj(i -> Long.toUnsignedString(ids.at((int) i))).collect(Collectors.joining(","));
    }

    /// Type of the last message delivered to the node since the group was last idle.
    private static @Nullable String received(LabSubject s) {
        return s.lab.events().stream()
                .map(event -> event instanceof MessageEvent(Message m, MessageFate fate) && fate == MessageFate.DELIVERED
                        && m.to() == s.node.id()
                                ? m.type().toString()
                                : null)
                .filter(Objects::nonNull).reduce((before, last) -> last).orElse(null);
    }
}
