package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.LiveFrame.LiveMessage;
import dev.raftd.api.LiveFrame.MessageTotal;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TrafficTest {
    private final Traffic traffic = new Traffic();

    private static Message app(long to, long index, int entries) {
        List<Entry> all = IntStream.range(0, entries).mapToObj(i -> new Entry(3, index + 1 + i)).toList();
        return Message.builder(MessageType.MSG_APP).from(1).to(to).term(3).index(index).entries(all).build();
    }

    private static Message heartbeat(long to) {
        return Message.builder(MessageType.MSG_HEARTBEAT).from(1).to(to).term(3).build();
    }

    @Test
    void messagesAreNotCountedWhileNoClientWatches() {
        traffic.sent(app(2, 4, 1));
        traffic.received(app(1, 4, 1));
        assertThat(traffic.take()).isEqualTo(new Traffic.TrafficSample(List.of(), List.of(), 0));
        traffic.setCounting(true);
        traffic.sent(app(2, 4, 1));
        traffic.setCounting(false);
        assertThat(traffic.take().sent()).isEmpty();
    }

    @Test
    void messagesOfTheSameKindAreAddedUp() {
        traffic.setCounting(true);
        traffic.sent(app(2, 4, 1));
        traffic.sent(app(3, 4, 1));
        traffic.sent(app(2, 5, 3));
        traffic.received(heartbeat(1));
        Traffic.TrafficSample sample = traffic.take();
        assertThat(sample.sent()).containsExactly(new LiveMessage("MsgApp", 1, 2, 3, false, new MessageTotal(5, 4, 2)),
                new LiveMessage("MsgApp", 1, 3, 3, false, new MessageTotal(4, 1, 1)));
        assertThat(sample.received()).containsExactly(new LiveMessage("MsgHeartbeat", 1, 1, 3, false, new MessageTotal(0, 0, 1)));
        assertThat(traffic.take().sent()).isEmpty();
    }

    @Test
    void heartbeatsDoNotCountAsNews() {
        traffic.setCounting(true);
        traffic.sent(heartbeat(2));
        assertThat(traffic.hasNonHeartbeats()).isFalse();
        traffic.sent(app(2, 4, 1));
        assertThat(traffic.hasNonHeartbeats()).isTrue();
        traffic.take();
        assertThat(traffic.hasNonHeartbeats()).isFalse();
    }

    @Test
    void kindsBeyondTheLimitAreOnlyCounted() {
        traffic.setCounting(true);
        for (long to = 1; to <= 300; to++) {
            traffic.sent(heartbeat(to));
        }
        traffic.sent(heartbeat(1));
        Traffic.TrafficSample sample = traffic.take();
        assertThat(sample.sent()).hasSize(256);
        assertThat(sample.sent().getFirst().total().count()).isEqualTo(2);
        assertThat(sample.omitted()).isEqualTo(44);
    }
}
