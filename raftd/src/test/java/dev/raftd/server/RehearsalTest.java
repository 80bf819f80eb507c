package dev.raftd.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class RehearsalTest {
    @Test
    void allWritesReachTheTemporaryStore() throws Exception {
        // each of two rounds puts, creates, updates and deletes
        assertThat(Rehearsal.play()).isEqualTo(1 + 2 * 4);
    }
}
