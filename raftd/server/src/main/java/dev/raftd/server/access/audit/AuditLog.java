package dev.raftd.server.access.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.UsageException;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Queues events, and writes them on a thread of its own. Thread-safe.
public final class AuditLog implements AutoCloseable {
    public static final AuditLog NONE = new AuditLog(null, false, InstantSource.system());

    static final int QUEUED_BYTES_MAX = 4 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final int BATCH_BYTES = 32 << 10;
    private static final int POLL_MILLIS = 100;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
    /// With ASCII only, no tool can mistake a character such as U+2028 for the end of a line.
    private static final JsonFactory JSON = JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    private record Queued(Instant time, AuditEvent event, int bytes) {}

    private final @Nullable AuditFile file;
    private final boolean logsWrites;
    private final InstantSource clock;
    private final BlockingQueue<Queued> queue = new LinkedBlockingQueue<>();
    private final AtomicInteger queuedBytes = new AtomicInteger();
    private final AtomicLong dropped = new AtomicLong();
    private volatile @Nullable Thread writer;
    private volatile boolean closed;

    // confined to the writer
    private long reportedDropped;
    private boolean failing;

    private AuditLog(@Nullable AuditFile file, boolean logsWrites, InstantSource clock) {
        this.file = file;
        this.logsWrites = logsWrites;
        this.clock = clock;
    }

    /// @throws UsageException if the file cannot be written
    public static AuditLog open(AuditConfig config) throws UsageException {
        Path path = config.file();
        if (path == null) {
            return NONE;
        }
        Path parent = path.getParent();
        if (parent == null) {
            throw new UsageException("--audit-log: '" + path + "' is a directory; name a file");
        }
        try {
            return open(RealDisk.open(parent), path.getFileName().toString(), config, InstantSource.system());
        } catch (IOException | StorageException e) {
            throw new UsageException(
                    "--audit-log: cannot write '" + path + "': " + e.getMessage() + "; name a file in a writable directory");
        }
    }

    static AuditLog open(Disk directory, String name, AuditConfig config, InstantSource clock) throws IOException {
        AuditFile file = new AuditFile(directory, name, config.sizeBytes());
        file.open();
        AuditLog log = new AuditLog(file, config.writes(), clock);
        log.writer = Thread.ofPlatform().daemon().name("audit").start(() -> log.run(file));
        return log;
    }

    public boolean isEnabled() {
        return file != null;
    }

    public boolean logsWrites() {
        return logsWrites;
    }

    public void add(AuditEvent event) {
        if (file == null) {
            return;
        }
        int bytes = event.sizeBytes();
        if (queuedBytes.addAndGet(bytes) > QUEUED_BYTES_MAX) {
            queuedBytes.addAndGet(-bytes);
            dropped.incrementAndGet();
        } else {
            queue.add(new Queued(clock.instant(), event, bytes));
        }
    }

    long dropped() {
        return dropped.get();
    }

    public void exportTo(PrometheusRegistry registry) {
        CounterWithCallback.builder().name("raftd_audit_dropped_lines").help("Lines that are missing from the audit log")
                .callback(out -> out.call((double) dropped())).register(registry);
    }

    private void run(AuditFile to) {
        try {
            while (!closed || !queue.isEmpty()) {
                writeBatch(to, queue.poll(POLL_MILLIS, TimeUnit.MILLISECONDS));
            }
            writeBatch(to, null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        closeFile(to);
    }

    private void writeBatch(AuditFile to, @Nullable Queued first) {
        long lost = dropped.get() - reportedDropped;
        if (first == null && lost == 0) {
            return;
        }
        int events = 0;
        try {
            ByteArrayOutputStream lines = new ByteArrayOutputStream();
            if (lost > 0) {
                encode(clock.instant(), new AuditEvent(AuditEvent.Kind.DROPPED).with("lines", lost), lines);
            }
            for (Queued next = first; next != null; next = lines.size() < BATCH_BYTES ? queue.poll() : null) {
                events++;
                queuedBytes.addAndGet(-next.bytes);
                encode(next.time, next.event, lines);
            }
            to.append(lines.toByteArray());
            reportedDropped += lost;
            failing = false;
        } catch (IOException | RuntimeException e) {
            dropped.addAndGet(events);
            if (!failing) {
                LOG.warn("cannot write the audit log {}: {}; lines are dropped until it can be written again", to.path(), e.getMessage());
            }
            failing = true;
            closeFile(to);
        }
    }

    private static void encode(Instant time, AuditEvent event, ByteArrayOutputStream out) throws IOException {
        try (JsonGenerator json = JSON.createGenerator(out)) {
            json.writeStartObject();
            json.writeStringField("time", time.toString());
            event.writeFields(json);
            json.writeEndObject();
        }
        out.write('\n');
    }

    private static void closeFile(AuditFile file) {
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("cannot close the audit log {}: {}", file.path(), e.getMessage());
        }
    }

    /// Writes the queued events, but does not wait long for a stalled disk.
    @Override
    public void close() {
        closed = true;
        Thread running = writer;
        try {
            if (running != null && !running.join(CLOSE_TIMEOUT)) {
                LOG.warn("the disk is too slow; the audit log lacks its last {} lines", queue.size());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
