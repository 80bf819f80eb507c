package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.network.transport.FanOut.PeerAnswer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class FanOutTest {
    private static final Duration UNLIMITED = Duration.ofHours(1);

    private final CompletableFuture<String> response = new CompletableFuture<>();

    @AfterEach
    void endRequests() {
        response.complete("late");
    }

    @Test
    void membersAreAskedAtOnceAndAnswerInTheirOrder() throws InterruptedException {
        IOException refused = new IOException("connection refused");
        List<PeerAnswer<Integer, String>> answers = FanOut.ask(List.of(1, 2), UNLIMITED, member -> {
            if (member == 1) {
                return response.join();
            }
            response.complete("one");
            throw refused;
        });
        assertThat(answers).containsExactly(new PeerAnswer<>(1, "one", null), new PeerAnswer<>(2, null, refused));
    }

    @Test
    void aSilentMemberHasTheDeadlineAsItsReason() throws InterruptedException {
        assertThat(FanOut.ask(List.of(1), Duration.ofMillis(1), _ -> response.join()).getFirst().failure())
                .hasMessage("no answer within 1 ms");
    }

    @Test
    void anInterruptEndsTheWait() {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> FanOut.ask(List.of(1), UNLIMITED, _ -> response.join())).isInstanceOf(InterruptedException.class);
    }

    @Test
    void aBugDoesNotCountAsASilentMember() {
        assertThatThrownBy(() -> FanOut.ask(List.of("x"), UNLIMITED, Integer::parseInt)).hasCauseInstanceOf(NumberFormatException.class);
    }
}
