package dev.raftd.raft.paper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raft.Config;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/// Members with a simulated network, which delivers messages in order and loses those that a test selects. Time advances only by ticks.
final class PaperGroup {
    /// More deliveries than any test needs. More indicate an endless exchange of messages.
    private static final int DELIVERIES_MAX = 10_000;

    private final Map<Long, Member> members = new TreeMap<>();
    private final Deque<Message> wire = new ArrayDeque<>();
    private final List<Message> delivered = new ArrayList<>();
    private Predicate<Message> lost = m -> false;

    private PaperGroup(Collection<Member> members) {
        members.forEach(this::add);
    }

    /// Voters 1 to n with empty logs.
    static PaperGroup of(int voters) {
        return of(voters, c -> c);
    }

    static PaperGroup of(int voters, UnaryOperator<Config.ConfigBuilder> settings) {
        long[] ids = LongStream.rangeClosed(1, voters).toArray();
        return new PaperGroup(Arrays.stream(ids).mapToObj(id -> Member.of(id, StoredState.voters(ids), settings)).toList());
    }

    static PaperGroup of(Member... members) {
        return new PaperGroup(List.of(members));
    }

    /// Adds a node to the network. It need not be a member of the group.
    void add(Member m) {
        members.put(m.id(), m);
    }

    Member member(long id) {
        Member m = members.get(id);
        assertThat(m).as("member %d", id).isNotNull();
        return m;
    }

    Collection<Member> members() {
        return members.values();
    }

    /// Delivers messages until there are none.
    void settle() {
        members.values().forEach(m -> wire.addAll(m.settle()));
        for (int count = 0; !wire.isEmpty(); count++) {
            assertThat(count).as("deliveries until the group is idle").isLessThan(DELIVERIES_MAX);
            deliver(wire.remove());
        }
    }

    private void deliver(Message m) {
        Member to = members.get(m.to());
        if (to != null && !lost.test(m)) {
            delivered.add(m);
            wire.addAll(to.step(m));
        }
    }

    void campaign(long id) {
        member(id).node().campaign();
        settle();
    }

    void elect(long id) {
        campaign(id);
        assertThat(member(id).state()).isEqualTo(StateType.LEADER);
    }

    void propose(long id, String data) {
        wire.addAll(member(id).propose(data));
        settle();
    }

    /// Sends messages that a test created or delayed.
    void send(List<Message> messages) {
        wire.addAll(messages);
        settle();
    }

    /// Advances the time of one member.
    void tick(long id, int times) {
        for (int i = 0; i < times; i++) {
            wire.addAll(member(id).tick(1));
            settle();
        }
    }

    /// Advances the time of all members.
    void tickAll(int times) {
        for (int i = 0; i < times; i++) {
            members.keySet().forEach(id -> tick(id, 1));
        }
    }

    /// Makes this leader send a heartbeat.
    void heartbeat(long id) {
        tick(id, Member.HEARTBEAT_TICK);
    }

    /// Isolates these members from all others, in addition to earlier losses.
    void cut(long... ids) {
        List<Long> isolated = Arrays.stream(ids).boxed().toList();
        lose(m -> isolated.contains(m.from()) != isolated.contains(m.to()));
    }

    void lose(Predicate<Message> condition) {
        lost = lost.or(condition);
    }

    void heal() {
        lost = m -> false;
    }

    /// The messages of a type that were delivered since the last call of [#forget].
    List<Message> delivered(MessageType type) {
        return Messages.ofType(type, delivered);
    }

    void forget() {
        delivered.clear();
    }

    List<Long> leaders() {
        return members.values().stream().filter(m -> m.state() == StateType.LEADER).map(Member::id).toList();
    }
}
