package dev.raftd.server.base.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SpareStoreTest {
    private final SpareStore spare = new SpareStore(800, Duration.ofDays(1));

    @Test
    void viewsGetWhatAReplayLeaves() {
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

    @Test
    void viewsGetWhatTheLiveIndexLeavesOfTheSpareShare() {
        spare.recordLiveIndex(1_100);
        assertThat(spare.budget().used()).isEqualTo(300);
        assertThat(spare.recordViews(501, 1_100)).isFalse();
        assertThat(spare.recordViews(500, 1_100)).isTrue();
        spare.recordLiveIndex(1_700);
        assertThat(spare.recordViews(0, 1_700)).as("a view that shares all its data with the store").isTrue();
        spare.recordLiveIndex(100);
        assertThat(spare.recordViews(801, 100)).isFalse();
        assertThat(spare.recordViews(800, 100)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 1600", "100, 1500", "800, 800", "1400, 200", "1700, 0"})
    void aReplayGetsWhatTheLiveIndexLeavesOfBothShares(long liveBytes, long replayBytes) {
        spare.recordLiveIndex(liveBytes);
        assertThat(spare.tryResizeReplay(replayBytes + 1)).isFalse();
        assertThat(spare.tryResizeReplay(replayBytes)).isTrue();
        assertThat(spare.recordViews(1, 1)).isFalse();
        assertThat(spare.recordViews(0, 1)).isTrue();
    }

    @Test
    void anUnlimitedShareStaysUnlimited() {
        SpareStore unlimited = new SpareStore(Long.MAX_VALUE);
        unlimited.recordLiveIndex(1);
        assertThat(unlimited.replayBytesMax()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aReplayEndsWhenTheLiveIndexNeedsItsMemory() {
        spare.recordLiveIndex(100);
        assertThat(spare.tryResizeReplay(1_400)).isTrue();
        spare.recordLiveIndex(200);
        spare.checkReplay();
        spare.recordLiveIndex(201);
        assertThatThrownBy(spare::checkReplay).isInstanceOf(SpareStore.PreemptedException.class)
                .hasMessageStartingWith("this member's store has grown");
    }

    @Test
    void onlyASnapshotIsAssumedToBeAsLargeAsTheLiveIndex() {
        spare.recordLiveIndex(100);
        assertThat(spare.tryResizeReplay(500)).isTrue();
        assertThat(spare.recordViews(200, 200)).isTrue();
        assertThat(spare.heldBytes()).isEqualTo(700);
        spare.endReplay();
        assertThat(spare.recordViews(0, 0)).isTrue();
        spare.beginSnapshot();
        assertThat(spare.heldBytes()).isEqualTo(100);
    }
}
