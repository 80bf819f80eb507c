package dev.raftd.server.base.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TaskFailureTest {
    private long nowMillis = -5_000;
    private final TaskFailure failure = new TaskFailure("test", () -> nowMillis, 1_000);

    @Test
    void onlyALastingFailureOrABugIsReported() {
        failure.failed(new IOException("first"));
        assertThat(failure.message()).isNull();
        nowMillis += 1_000;
        failure.failed(new IOException("second"));
        assertThat(failure.message()).isEqualTo("second");
        failure.succeeded();
        failure.failed(new IOException("third"));
        assertThat(failure.message()).isNull();
        failure.failed(new IllegalStateException("thrown by the test"));
        assertThat(failure.message()).contains("IllegalStateException");
    }

    @Test
    void thePauseDoublesUpToALimitUntilTheTaskSucceeds() {
        assertThat(Stream.generate(this::secondsAfterFailure).limit(7)).containsExactly(2, 4, 8, 16, 32, 60, 60);
        failure.succeeded();
        assertThat(failure.isDue(false)).isFalse();
        assertThat(secondsAfterFailure()).isEqualTo(2);
    }

    private int secondsAfterFailure() {
        failure.failed(new IOException("down"));
        int seconds = 0;
        for (; !failure.isDue(true); seconds++) {
            nowMillis += 1_000;
        }
        return seconds;
    }
}
