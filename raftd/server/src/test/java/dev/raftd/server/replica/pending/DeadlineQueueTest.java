package dev.raftd.server.replica.pending;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeadlineQueueTest {
    private static final class Request extends DeadlineQueue.Item {
        Request(long deadlineTick) {
            super(deadlineTick);
        }
    }

    private final DeadlineQueue<Request> queue = new DeadlineQueue<>();

    private Request add(long deadlineTick) {
        Request request = new Request(deadlineTick);
        queue.add(request);
        return request;
    }

    @Test
    void answeredRequestsAreRemovedEvenIfAnEarlierOneIsWaiting() {
        Request stuck = add(5);
        for (int i = 0; i < 1_000; i++) {
            assertThat(add(5).claim()).isTrue();
        }
        assertThat(queue.size()).isEqualTo(1);
        assertThat(stuck.claim()).isTrue();
        assertThat(stuck.claim()).isFalse();
        assertThat(queue.size()).isZero();
    }

    @Test
    void requestsExpireInOrder() {
        List<Request> requests = List.of(add(1), add(2), add(2), add(3));
        requests.get(1).claim();
        List<Request> expired = new ArrayList<>();
        queue.expire(2, expired::add);
        assertThat(expired).containsExactly(requests.get(0), requests.get(2));
        queue.drain(expired::add);
        assertThat(expired).last().isEqualTo(requests.get(3));
    }
}
