package dev.raftd.server.network.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.memory.Budgets;
import dev.raftd.server.base.memory.MemoryPlan;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class StreamedResponseTest implements StreamedResponse.Sink {
    private final Budgets budgets = new Budgets(MemoryPlan.of(1 << 30));
    private final UnreadResponses unread = new UnreadResponses(new LargeResponses(budgets, 1 << 20), () -> {});
    private final BlockingQueue<Consumer<Boolean>> chunks = new LinkedBlockingQueue<>();
    private final CompletableFuture<Optional<Throwable>> end = new CompletableFuture<>();
    private final AtomicInteger items = new AtomicInteger();
    private final AtomicInteger closings = new AtomicInteger();
    private final AtomicInteger closingsBeforeLastChunk = new AtomicInteger();

    @Override
    public void write(ByteBuf chunk, boolean last, Consumer<Boolean> written) {
        chunk.release();
        if (last) {
            closingsBeforeLastChunk.set(closings.get());
        }
        chunks.add(written);
    }

    @Override
    public void ended(Throwable failure) {
        end.complete(Optional.ofNullable(failure));
    }

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    /// Starts an endless response, in which each item fills a chunk.
    private StreamedResponse start(ReadPool pool, Duration timeout, Runnable afterItem) {
        StreamedResponse response = new StreamedResponse(pool, unread, this, timeout);
        response.start(new StreamedResponse.Body() {
            @Override
            public void write(StreamedResponse out) {
                while (true) {
                    out.pace();
                    out.write(new byte[StreamedResponse.CHUNK_BYTES]);
                    items.incrementAndGet();
                    afterItem.run();
                }
            }

            @Override
            public void close() {
                closings.incrementAndGet();
            }
        });
        return response;
    }

    private StreamedResponse start(Duration timeout) {
        return start(new ReadPool(), timeout, () -> {});
    }

    private void assertAborted(StreamedResponse.AbortReason reason) {
        assertThat(end.join()).get().isInstanceOfSatisfying(StreamedResponse.AbortedException.class,
                e -> assertThat(e.reason()).isEqualTo(reason));
        assertThat(closings).hasValue(1);
    }

    @Test
    void theBodyAdvancesOnlyAsTheClientReads() throws InterruptedException {
        start(Duration.ofHours(1));
        chunks.take().accept(true);
        chunks.take().accept(true);
        chunks.take().accept(false);
        assertAborted(StreamedResponse.AbortReason.CLIENT_GONE);
        assertThat(items).hasValue(3);
        assertThat(budgets.named("responses").used()).isZero();
    }

    @Test
    void theBodyIsClosedBeforeTheClientHasTheWholeResponse() {
        new StreamedResponse(new ReadPool(), unread, this).start(new StreamedResponse.Body() {
            @Override
            public void write(StreamedResponse out) {
                out.write(1);
            }

            @Override
            public void close() {
                closings.incrementAndGet();
            }
        });
        assertThat(end.join()).isEmpty();
        assertThat(closingsBeforeLastChunk).hasValue(1);
        assertThat(closings).hasValue(1);
    }

    @Test
    void aClientThatStopsReadingLosesItsResponse() {
        start(Duration.ofMillis(1));
        assertAborted(StreamedResponse.AbortReason.CLIENT_STALLED);
    }

    @Test
    void aWaitingResponseCanBeAborted() throws InterruptedException {
        StreamedResponse response = start(Duration.ofHours(1));
        chunks.take();
        response.abort(StreamedResponse.AbortReason.VIEW_REVOKED);
        assertAborted(StreamedResponse.AbortReason.VIEW_REVOKED);
    }

    @Test
    void anAbortIsRecognisedIfTheBodyWrapsIt() {
        new StreamedResponse(new ReadPool(), unread, this).start(out -> {
            out.abort(StreamedResponse.AbortReason.CLIENT_GONE);
            try {
                out.pace();
            } catch (StreamedResponse.AbortedException e) {
                throw new IllegalStateException(e);
            }
        });
        assertThat(end.join()).containsInstanceOf(StreamedResponse.AbortedException.class);
    }

    @Test
    void aFailedBodyEndsTheResponseAndReturnsItsMemory() {
        IllegalStateException bug = new IllegalStateException("a bug");
        start(new ReadPool(), Duration.ofHours(1), () -> {
            throw bug;
        });
        assertThat(end.join()).containsSame(bug);
        assertThat(closings).hasValue(1);
        assertThat(budgets.named("responses").used()).isZero();
    }

    @Test
    void waitingResponsesDoNotOccupyThePool() throws InterruptedException {
        ReadPool pool = new ReadPool();
        List<StreamedResponse> waiting = new ArrayList<>();
        for (int i = 0; i < Runtime.getRuntime().availableProcessors() + 2; i++) {
            waiting.add(start(pool, Duration.ofHours(1), () -> {}));
        }
        chunks.take();
        assertThat(CompletableFuture.supplyAsync(() -> "served", pool).join()).isEqualTo("served");
        waiting.forEach(response -> response.abort(StreamedResponse.AbortReason.CLIENT_GONE));
    }
}
