package dev.raftd.server.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.ConfState;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RemovalShutdownTest {
    private static final int ELECTION_TICKS = 10;

    private final RemovalShutdown shutdown = new RemovalShutdown(1, ELECTION_TICKS);

    @Test
    void aMemberThatAppliedItsRemovalWaitsForTheOthersWithoutATimeLimit() {
        ConfState remaining = ConfState.of(List.of(2L));
        shutdown.removed(0);
        assertThat(shutdown.isDue(remaining, true, 1_000 * ELECTION_TICKS)).isFalse();
        shutdown.confirmedBy(2);
        assertThat(shutdown.isDue(remaining, true, 1_000 * ELECTION_TICKS)).isTrue();
    }

    @Test
    void aMemberThatHasNotAppliedItsRemovalWaitsForTenElectionTimeouts() {
        ConfState outdated = ConfState.of(List.of(1L, 2L, 3L));
        shutdown.removed(0);
        assertThat(shutdown.isDue(outdated, false, 10 * ELECTION_TICKS - 1)).isFalse();
        assertThat(shutdown.isDue(outdated, false, 10 * ELECTION_TICKS)).isTrue();
    }
}
