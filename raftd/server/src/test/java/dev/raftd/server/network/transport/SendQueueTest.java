package dev.raftd.server.network.transport;

import static dev.raftd.server.network.transport.HttpTransportTest.emptyAppend;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import org.junit.jupiter.api.Test;

class SendQueueTest {
    private static final Message MESSAGE = emptyAppend(1, 2, 7);

    private final SendQueue queue = new SendQueue(100, 3L * Codec.sizeOf(MESSAGE));

    private int offerUntilFull() {
        int count = 0;
        while (queue.offer(MESSAGE)) {
            count++;
        }
        return count;
    }

    @Test
    void droppedMessagesDoNotCountAgainstTheLimitOfTheNextConnection() {
        assertThat(offerUntilFull()).isEqualTo(3);
        assertThat(queue.refuse()).isEqualTo(3);
        assertThat(queue.offer(MESSAGE)).as("while the peer is unreachable").isFalse();
        queue.accept();
        assertThat(offerUntilFull()).isEqualTo(3);
    }

    @Test
    void removedMessagesNoLongerCountAgainstTheLimit() {
        offerUntilFull();
        assertThat(queue.poll().message()).isEqualTo(MESSAGE);
        assertThat(offerUntilFull()).isEqualTo(1);
    }

    private static Message heartbeat(long commit) {
        return Message.builder(MessageType.MSG_HEARTBEAT).from(1).to(2).term(1).commit(commit).build();
    }

    @Test
    void theNewestHeartbeatTakesThePlaceOfTheQueuedOne() {
        queue.offer(heartbeat(1));
        queue.offer(MESSAGE);
        for (int commit = 2; commit <= 1_000; commit++) {
            assertThat(queue.offer(heartbeat(commit))).isTrue();
        }
        assertThat(queue.poll().message()).isEqualTo(heartbeat(1_000));
        queue.offer(heartbeat(1_001));
        assertThat(queue.poll().message()).isEqualTo(MESSAGE);
        assertThat(queue.poll().message()).isEqualTo(heartbeat(1_001));
        assertThat(queue.bytes()).isZero();

        queue.offer(heartbeat(1));
        queue.refuse();
        assertThat(queue.offer(heartbeat(2))).isFalse();
    }

    @Test
    void aQueueIsBusyLongBeforeItIsFull() {
        SendQueue large = new SendQueue(4, 64 << 20);
        large.offer(MESSAGE.toBuilder().context(new byte[1 << 20]).build());
        assertThat(large.isBusy()).isTrue();
        large.poll();
        large.offer(MESSAGE);
        assertThat(large.isBusy()).isFalse();
        large.offer(MESSAGE);
        assertThat(large.isBusy()).isTrue();
    }
}
