package dev.raftd.ctl.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.output.LineOutput;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ProgressLineTest {
    private final AtomicLong nanos = new AtomicLong();
    private final CompletableFuture<Void> drawn = new CompletableFuture<>();
    private final ByteArrayOutputStream screen = new ByteArrayOutputStream() {
        @Override
        public void flush() {
            drawn.complete(null);
        }
    };
    private final LineOutput out = new LineOutput(new PrintStream(screen, false, StandardCharsets.UTF_8), false);
    private final Invocation invocation = new Invocation(new Session(InputStream.nullInputStream(), out, out, true, Map.of(), nanos::get),
            new GlobalOptions(), null);

    @Test
    void blockedWorkShowsItsDurationAndClearsTheLine() {
        try (ProgressLine _ = ProgressLine.during(invocation, "compacting")) {
            nanos.set(TimeUnit.SECONDS.toNanos(3));
            drawn.join();
        }
        assertThat(screen.toString(StandardCharsets.UTF_8)).startsWith("\r\u001b[Kcompacting: 3 s").endsWith("\r\u001b[K");
    }

    @Test
    void shortWorkShowsNothing() {
        ProgressLine.during(invocation, "compacting").close();
        assertThat(screen.size()).isZero();
    }
}
