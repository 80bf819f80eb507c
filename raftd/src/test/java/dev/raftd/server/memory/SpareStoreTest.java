package dev.raftd.server.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SpareStoreTest {
    private final SpareStore spare = new SpareStore(800, Duration.ofDays(1));

    @Test
    void viewsAndWatchesGetWhatAReplayLeaves() {
        assertThat(spare.tryResizeReplay(801)).isFalse();
        assertThat(spare.tryResizeReplay(400)).isTrue();
        assertThat(spare.recordViews(401, 900)).isFalse();
        assertThat(spare.recordViews(400, 900)).isTrue();
        assertThat(spare.budget().used()).isEqualTo(800);
        spare.endReplay();
        assertThat(spare.recordViews(900, 900)).as("one whole store").isTrue();
    }

    @Test
    void aSnapshotWaitsUntilTheReplayHasFreedItsStore() throws InterruptedException {
        assertThat(spare.tryResizeReplay(1)).isTrue();
        Thread logWriter = Thread.ofPlatform().daemon().start(spare::beginSnapshot);
        while (logWriter.getState() != Thread.State.TIMED_WAITING) {
            assertThat(logWriter.isAlive()).isTrue();
            Thread.onSpinWait();
        }
        assertThatThrownBy(() -> spare.tryResizeReplay(2)).isInstanceOf(SpareStore.PreemptedException.class);
        spare.endReplay();
        logWriter.join();
        assertThat(spare.budget().used()).isEqualTo(800);
    }

    @Test
    void aStalledReplayDoesNotPreventASnapshot() {
        SpareStore impatient = new SpareStore(800, Duration.ofMillis(1));
        assertThat(impatient.tryResizeReplay(1)).isTrue();
        impatient.beginSnapshot();
        assertThatThrownBy(impatient::checkReplay).isInstanceOf(SpareStore.PreemptedException.class);
    }

    @Test
    void theShareIsFreeAfterTheLastOfTwoSnapshots() {
        spare.beginSnapshot();
        spare.beginSnapshot();
        spare.endSnapshot();
        assertThat(spare.budget().used()).isEqualTo(800);
        spare.endSnapshot();
        assertThat(spare.budget().used()).isZero();
    }
}
