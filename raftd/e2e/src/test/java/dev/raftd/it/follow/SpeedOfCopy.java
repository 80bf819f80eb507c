package dev.raftd.it.follow;

import static dev.raftd.it.follow.StoreProcess.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.RealCluster;
import dev.raftd.it.grpc.EtcdClient.Answer;
import dev.raftd.it.grpc.Method;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Measures the import of a large etcd that is being written, the copy's rate, and its lag. Needs a quiet machine, and free disk space of
/// four times the source's size.
///
///     mvn verify -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false -Dit.test=SpeedOfCopy
///
/// The properties `copy.mebibytes` and `copy.heap` size the import, and `copy.seconds` is the length of the other two parts.
@Timeout(7_200)
final class SpeedOfCopy extends CopySiteFixture {
    private static final int MEBIBYTES = Integer.getInteger("copy.mebibytes", 2_048);
    private static final String HEAP = System.getProperty("copy.heap", "512m");
    private static final Duration LENGTH = Duration.ofSeconds(Integer.getInteger("copy.seconds", 30));
    private static final int STEADY_RATE = 1_000;
    private static final int CLIENTS = 256;
    private static final int KEYS = 100_000;
    private static final String VALUE = "v".repeat(256);
    /// With its key, a value fills two of etcd's pages.
    private static final int STORED_BYTES = 8_000;
    private static final int STORED_PER_MEBIBYTE = 128;
    private static final long POLL_MILLIS = 20;

    /// Writes on other threads until it is closed.
    private static final class Writers implements AutoCloseable {
        /// The time at which each revision was acknowledged.
        final Map<Long, Long> ackNanos = new ConcurrentHashMap<>();
        private final StoreProcess etcd;
        private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        private final AtomicLong sent = new AtomicLong();
        private final AtomicLong failed = new AtomicLong();
        private volatile boolean isClosed;

        Writers(StoreProcess etcd) {
            this.etcd = etcd;
        }

        /// Does not wait for the answers, so a slow etcd does not lower the rate.
        void startSteady() {
            threads.execute(() -> {
                long startNanos = System.nanoTime();
                for (long i = 0; !isClosed; i++) {
                    LockSupport.parkNanos(startNanos + TimeUnit.SECONDS.toNanos(i) / STEADY_RATE - System.nanoTime());
                    write(() -> {});
                }
            });
        }

        void startFlood() {
            for (int i = 0; i < CLIENTS; i++) {
                writeUntilClosed();
            }
        }

        private void writeUntilClosed() {
            write(this::writeUntilClosed);
        }

        private synchronized void write(Runnable then) {
            if (isClosed) {
                return;
            }
            threads.execute(() -> {
                try {
                    Answer answer = etcd.send(Method.PUT, putOf("load/" + sent.incrementAndGet() % KEYS, VALUE));
                    if (answer instanceof Answer.Response(EtcdApi.PutResponse put)) {
                        ackNanos.put(put.getHeader().getRevision(), System.nanoTime());
                    } else {
                        failed.incrementAndGet();
                    }
                    then.run();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
        }

        @Override
        public void close() {
            synchronized (this) {
                isClosed = true;
            }
            threads.close();
            if (failed.get() > 0) {
                System.out.println("etcd has failed " + failed + " of " + sent + " writes");
            }
        }
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /// Only the timeout of the test limits this wait.
    private static void await(StoreProcess copy, RealCluster.Condition condition) throws IOException, InterruptedException {
        while (!condition.holds()) {
            assertThat(copy.isRunning()).as(copy.member().output()).isTrue();
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static void catchUp(StoreProcess copy, long revision) throws IOException, InterruptedException {
        await(copy, () -> copy.revision() >= revision);
    }

    @Test
    void importWhileTheSourceIsWritten() throws Exception {
        StoreProcess etcd = site.etcd("--quota-backend-bytes=" + ((2L * MEBIBYTES + 2_048) << 20));
        String value = "s".repeat(STORED_BYTES);
        for (int i = 0; i < MEBIBYTES; i++) {
            etcd.putAll(IntStream.range(i * STORED_PER_MEBIBYTE, (i + 1) * STORED_PER_MEBIBYTE)
                    .mapToObj(n -> putOf(String.format(Locale.ROOT, "stored/%09d", n), value)));
        }
        long fileBytes = etcd.client().call(Method.STATUS, EtcdApi.StatusRequest.getDefaultInstance(), EtcdApi.StatusResponse.class)
                .getDbSize();
        StoreProcess copy = site.create(CopySite.Launcher.RAFTD_START, 1);
        copy.javaOptions("-Xmx" + HEAP);
        try (Writers writers = new Writers(etcd)) {
            writers.startSteady();
            long startNanos = System.nanoTime();
            copy.launch(CopySite.follow(etcd), "--quota=" + (2L * MEBIBYTES + 2_048) + "MiB");
            await(copy, copy::isReady);
            double importSeconds = secondsSince(startNanos);
            long behind = etcd.revision() - copy.revision();
            // a tenth of a second's writes
            await(copy, () -> etcd.revision() - copy.revision() <= STEADY_RATE / 10);
            System.out.printf(Locale.ROOT, "import: %d keys, a file of %d MiB, heap %s, %.0f writes/s: ready after %.1f s and %d revisions "
                    + "behind; caught up %.1f s later%n", MEBIBYTES * STORED_PER_MEBIBYTE, fileBytes >> 20, HEAP,
                    writers.ackNanos.size() / secondsSince(startNanos), importSeconds, behind, secondsSince(startNanos) - importSeconds);
        }
        assertThat(copy.verify().verdict()).isEqualTo("equal");
    }

    @Test
    void rateWhileTheSourceIsWrittenAtItsHighestRate() throws Exception {
        StoreProcess etcd = site.etcd();
        StoreProcess copy = warmCopyOf(etcd);
        long first = etcd.revision();
        long startNanos = System.nanoTime();
        try (Writers writers = new Writers(etcd)) {
            writers.startFlood();
            Thread.sleep(LENGTH);
        }
        double seconds = secondsSince(startNanos);
        long copied = copy.revision();
        long last = etcd.revision();
        catchUp(copy, last);
        System.out.printf(Locale.ROOT, "rate: %d clients for %.0f s: etcd %.0f writes/s, the copy %.0f revisions/s; %d revisions behind at "
                + "the end, caught up %.2f s later%n", CLIENTS, seconds, (last - first) / seconds, (copied - first) / seconds,
                last - copied, secondsSince(startNanos) - seconds);
        assertThat(copy.verify().verdict()).isEqualTo("equal");
    }

    @Test
    void lagAtASteadyRate() throws Exception {
        StoreProcess etcd = site.etcd();
        StoreProcess copy = warmCopyOf(etcd);
        Map<Long, Long> eventNanos = new ConcurrentHashMap<>();
        Writers writers = new Writers(etcd);
        try (var _ = new EventLog(copy.client(), 0,
                response -> response.getEventsList().forEach(event -> eventNanos.put(event.getKv().getModRevision(), System.nanoTime())))) {
            try (writers) {
                writers.startSteady();
                Thread.sleep(LENGTH);
            }
            await(copy, () -> eventNanos.keySet().containsAll(writers.ackNanos.keySet()));
        }
        // an event can overtake the acknowledgement
        double[] millis = writers.ackNanos.entrySet().stream()
                .mapToDouble(ack -> Math.max(0, eventNanos.get(ack.getKey()) - ack.getValue()) / 1e6).sorted().toArray();
        System.out.printf(Locale.ROOT, "lag: %d writes/s: %.1f ms (p50), %.1f ms (p99), %.1f ms (max); the target is under 100 ms%n",
                millis.length / LENGTH.toSeconds(), millis[millis.length / 2], millis[millis.length * 99 / 100], millis[millis.length - 1]);
    }

    /// Gives the compilers of the copy and of this JVM their time.
    private StoreProcess warmCopyOf(StoreProcess etcd) throws IOException, InterruptedException {
        StoreProcess copy = site.copyOf(etcd);
        try (var _ = new EventLog(copy.client(), 0, _ -> {}); Writers writers = new Writers(etcd)) {
            writers.startFlood();
            Thread.sleep(LENGTH);
        }
        catchUp(copy, etcd.revision());
        return copy;
    }
}
