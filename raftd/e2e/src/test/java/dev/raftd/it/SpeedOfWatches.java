package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Measures the time from the start of a put until each of 1,000 connections that watch its prefix has the event. Needs a quiet machine.
///
///     mvn verify -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false -Dit.test=SpeedOfWatches
final class SpeedOfWatches {
    private static final int WATCHES = 1_000;
    private static final int WARMUP_PUTS = 200;
    private static final int PUTS = 200;
    private static final int TIMEOUT_MILLIS = 10_000;

    private final byte[] buffer = new byte[4_096];

    @Test
    void measure(@TempDir Path dir) throws Exception {
        List<Socket> watches = new ArrayList<>();
        try (RealCluster cluster = new RealCluster(dir, 3)) {
            Member leader = cluster.awaitLeader();
            while (watches.size() < WATCHES) {
                watches.add(watch(URI.create(leader.clientUrl)));
            }
            double[] millis = new double[WARMUP_PUTS + PUTS];
            for (int i = 0; i < millis.length; i++) {
                String key = String.format(Locale.ROOT, "config/%05d", i);
                long startNanos = System.nanoTime();
                assertThat(leader.put(key, "v".repeat(256), key).statusCode()).isEqualTo(200);
                for (Socket watch : watches) {
                    readUntil(watch.getInputStream(), key);
                }
                millis[i] = (System.nanoTime() - startNanos) / 1e6;
            }
            double[] sorted = Arrays.stream(millis).skip(WARMUP_PUTS).sorted().toArray();
            System.out.printf(Locale.ROOT, "%d watches had the event after %.1f ms (p50), %.1f ms (p99)%n", WATCHES, sorted[PUTS / 2],
                    sorted[PUTS * 99 / 100]);
        } finally {
            for (Socket watch : watches) {
                watch.close();
            }
        }
    }

    private Socket watch(URI url) throws IOException {
        Socket socket = new Socket(url.getHost(), url.getPort());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        String request = "GET /v1/watch?prefix=config/&after=1 HTTP/1.1\r\nHost: " + url.getAuthority() + "\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        readUntil(socket.getInputStream(), "200 OK");
        return socket;
    }

    private void readUntil(InputStream in, String text) throws IOException {
        StringBuilder received = new StringBuilder();
        while (received.indexOf(text) < 0) {
            int count = in.read(buffer);
            if (count < 0) {
                throw new IOException("the watch ended before '" + text + "': " + received);
            }
            received.append(new String(buffer, 0, count, StandardCharsets.US_ASCII));
        }
    }
}
