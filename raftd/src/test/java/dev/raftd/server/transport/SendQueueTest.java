package dev.raftd.server.transport;

import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.Message;
import static dev.raftd.server.transport.HttpTransportTest.heartbeat;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SendQueueTest {
    private static final Message MESSAGE = heartbeat(1, 2, 7);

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
}
