package dev.raftd.server.access.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UsageException;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class AuditLogTest {
    private static final int SIZE_BYTES = 1 << 20;

    @TempDir
    private Path dir;

    private static AuditEvent event(long number) {
        return new AuditEvent(AuditEvent.Kind.WRITE).with("number", number).with("key", "k".repeat(100_000));
    }

    private AuditLog open(Disk disk, long sizeBytes) throws IOException {
        return AuditLog.open(disk, "audit", new AuditConfig(dir.resolve("audit"), sizeBytes, true), InstantSource.fixed(Instant.EPOCH));
    }

    private void awaitText(String text) throws Exception {
        while (!Files.readString(dir.resolve("audit")).contains(text)) {
            Thread.sleep(10);
        }
    }

    private interface BeforeWrite {
        void run() throws IOException;
    }

    /// The directory, with a step before each write to a file.
    private Disk disk(BeforeWrite step) {
        Disk real = RealDisk.open(dir);
        return proxy(Disk.class, (_, method, arguments) -> {
            Object result = method.invoke(real, arguments);
            return !(result instanceof DiskFile file) ? result : proxy(DiskFile.class, (_, fileMethod, fileArguments) -> {
                if (fileMethod.getName().equals("write")) {
                    step.run();
                }
                return fileMethod.invoke(file, fileArguments);
            });
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, handler));
    }

    @Test
    void theFilesKeepTheNewestLinesWithinTheirSize() throws IOException {
        AuditFile file = new AuditFile(RealDisk.open(dir), "audit", 50);
        for (int i = 10; i < 40; i++) {
            file.append((i + "\n").getBytes(StandardCharsets.US_ASCII));
        }
        file.close();

        assertThat(RealDisk.names(dir)).containsExactlyInAnyOrder("audit", "audit.1", "audit.2", "audit.3", "audit.4");
        assertThat(dir.resolve("audit")).hasContent("37\n38\n39\n");
        assertThat(dir.resolve("audit.4")).hasContent("25\n26\n27\n");
    }

    @Test
    void aRestartAppendsAfterAnIncompleteLineAndLongTextsAreCut() throws Exception {
        Files.writeString(dir.resolve("audit"), "{\"time\":");
        try (AuditLog log = open(RealDisk.open(dir), SIZE_BYTES)) {
            log.add(event(1));
            awaitText("}\n");
        }

        assertThat(Files.readAllLines(dir.resolve("audit"))).containsExactly("{\"time\":",
                "{\"time\":\"1970-01-01T00:00:00Z\",\"event\":\"write\",\"number\":1,\"key\":\"" + "k".repeat(AuditEvent.TEXT_CHARS_MAX)
                        + "\",\"truncated\":true}");
    }

    @Test
    void aStalledDiskBlocksNoCallerAndTheLostLinesAreCounted() throws Exception {
        Semaphore writing = new Semaphore(0);
        Semaphore mayWrite = new Semaphore(0);
        int fitting = AuditLog.QUEUED_BYTES_MAX / event(0).sizeBytes();
        try (AuditLog log = open(disk(() -> {
            writing.release();
            mayWrite.acquireUninterruptibly();
        }), 100 * SIZE_BYTES)) {
            log.add(event(0));
            writing.acquire();
            for (int i = 1; i <= fitting + 7; i++) {
                log.add(event(i));
            }
            assertThat(log.dropped()).isEqualTo(7);

            mayWrite.release(Integer.MAX_VALUE / 2);
            awaitText("\"number\":" + fitting + ",");
        }
        assertThat(Files.readAllLines(dir.resolve("audit"))).hasSize(fitting + 2).element(1).asString()
                .endsWith("\"event\":\"dropped\",\"lines\":7}");
    }

    @Test
    void theLogContinuesAfterAFullDisk() throws Exception {
        AtomicBoolean isFull = new AtomicBoolean(true);
        try (AuditLog log = open(disk(() -> {
            if (isFull.getAndSet(false)) {
                throw new IOException("No space left on device");
            }
        }), SIZE_BYTES)) {
            log.add(event(1));
            awaitText("\"event\":\"dropped\",\"lines\":1}");
            log.add(event(2));
            awaitText("\"number\":2");
        }
        assertThat(Files.readAllLines(dir.resolve("audit"))).hasSize(2);
    }

    @Test
    void aFileThatCannotBeWrittenStopsTheStart() throws IOException {
        Path directory = Files.createDirectory(dir.resolve("audit"));

        assertThatThrownBy(() -> AuditLog.open(new AuditConfig(directory, SIZE_BYTES, false))).isInstanceOf(UsageException.class)
                .hasMessageStartingWith("--audit-log: cannot write '" + directory + "'");
    }
}
