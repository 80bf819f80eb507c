package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Measures `/health` while 100 connections pipeline requests for pages of 4 MB and never read the responses.
///
///     mvn verify -Dit.test=SpeedOfHealth
final class SpeedOfHealth {
    private static final int ROUNDS = 5;
    private static final int CONNECTIONS = 100;
    private static final Duration ROUND = Duration.ofSeconds(5);
    private static final byte[] REQUESTS = "GET /v1/kv HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(20).getBytes(StandardCharsets.US_ASCII);

    @Test
    void measure(@TempDir Path dir) throws Exception {
        try (Member member = Member.alone(dir, Map.of())) {
            member.start();
            member.awaitStartOrExit();
            for (int i = 0; i < 4; i++) {
                assertThat(member.put("k" + i, "x".repeat(1_000_000), "put" + i).statusCode()).isEqualTo(200);
            }
            System.out.println("idle: " + latencies(member));
            for (int round = 0; round < ROUNDS; round++) {
                List<Socket> readers = new ArrayList<>();
                for (int i = 0; i < CONNECTIONS; i++) {
                    readers.add(new Socket(InetAddress.getLoopbackAddress(), member.clientPort()));
                }
                for (Socket reader : readers) {
                    reader.getOutputStream().write(REQUESTS);
                }
                System.out.println("with stalled readers: " + latencies(member));
                for (Socket reader : readers) {
                    reader.close();
                }
            }
        }
    }

    private static String latencies(Member member) throws IOException, InterruptedException {
        List<Double> millis = new ArrayList<>();
        for (long startNanos = System.nanoTime(); System.nanoTime() - startNanos < ROUND.toNanos();) {
            long sentNanos = System.nanoTime();
            assertThat(member.get("/health").statusCode()).isEqualTo(200);
            millis.add((System.nanoTime() - sentNanos) / 1e6);
            Thread.sleep(5);
        }
        Collections.sort(millis);
        return String.format(Locale.ROOT, "median %.1f ms, maximum %.1f ms", millis.get(millis.size() / 2), millis.getLast());
    }
}
