package dev.raftd.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.MemoryVersions;
import dev.raftd.server.store.mvcc.Position;
import dev.raftd.server.store.mvcc.SnapshotLoader;
import dev.raftd.server.store.mvcc.VersionMetadata;
import dev.raftd.server.store.mvcc.Versions;
import dev.raftd.server.store.mvcc.View;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/// Operations of the storage engine, with random keys of 20 bytes and values of 256 bytes.
///
/// Writes are published in batches of 16. The store is compacted while it is overwritten, so that there is about one old version for every
/// ten keys.
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(value = 1, jvmArgsAppend = "-Xmx4g")
@State(Scope.Thread)
public class VersionsBenchmark {
    private static final int VISITED = 1000;
    private static final int BATCH = 16;
    private static final int COMPACTION_INTERVAL = 200;

    @Param({"10000", "1000000"})
    int keys;

    private final Random random = new Random(1);
    private Versions versions = new MemoryVersions();
    private long revision;
    private long compacted;
    private long visited;

    /// Each iteration starts from the same keys, without old versions.
    @Setup(Level.Iteration)
    public void fill() {
        versions = new MemoryVersions();
        revision = 1;
        compacted = 0;
        for (int i = 0; i < keys; i++) {
            put(key(i));
        }
        publish();
    }

    private static Bytes key(long number) {
        return Bytes
                .of(ByteBuffer.allocate(20).put("key/".getBytes(US_ASCII)).putLong(number * 0x9E3779B97F4A7C15L).putLong(number).array());
    }

    private Bytes anyKey() {
        return key(random.nextInt(keys));
    }

    private void put(Bytes key) {
        VersionMetadata before = versions.newest(key);
        revision++;
        VersionMetadata head = before == null
                ? new VersionMetadata(revision, 0, revision, 1, 0, revision)
                : new VersionMetadata(revision, 0, before.createRevision(), before.version() + 1, 0, revision);
        versions.add(KeyVersion.put(key, Bytes.of(new byte[256]), head));
        if (revision % BATCH == 0) {
            publish();
        }
    }

    private void publish() {
        versions.publish(new Position(revision, 1, revision, 0, compacted)).close();
    }

    @Benchmark
    public long insert() {
        put(key(revision));
        return revision;
    }

    @Benchmark
    public long overwrite() {
        put(anyKey());
        if (revision % COMPACTION_INTERVAL == 0) {
            compacted = Math.max(compacted, revision - keys / 10);
            versions.compact(compacted, COMPACTION_INTERVAL);
            publish();
        }
        return revision;
    }

    @Benchmark
    public int get() {
        try (View view = versions.published()) {
            KeyVersion found = view.get(anyKey(), View.NEWEST);
            return found == null ? 0 : found.valueSize();
        }
    }

    @Benchmark
    public long rangeOf1000() {
        visited = 0;
        try (View view = versions.published()) {
            view.range(anyKey(), Bytes.EMPTY, View.NEWEST, this::visit);
        }
        return visited;
    }

    @Benchmark
    public long replayOf1000() {
        visited = 0;
        try (View view = versions.published()) {
            view.events(2 + random.nextInt(keys - VISITED), this::visit);
        }
        return visited;
    }

    private boolean visit(KeyVersion version) {
        return ++visited < VISITED && version.modRevision() > 0;
    }

    /// Builds a second store from the versions of the first, as a member does when it loads a snapshot, but without reading a file.
    @Benchmark
    public Versions load() {
        try (View view = versions.published()) {
            SnapshotLoader loader = new SnapshotLoader(view.position());
            view.versions(Bytes.EMPTY, Bytes.EMPTY, version -> {
                loader.add(KeyVersion.put(version.key(), version.value(), version.metadata()));
                return true;
            });
            return loader.finish();
        }
    }
}
