package dev.raftd.server.archive;

import dev.raftd.api.Bytes;
import dev.raftd.raft.MemoryStorage;
import dev.raftd.raft.Storage;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.kv.CommandCodec;
import dev.raftd.server.kv.KvStore;
import dev.raftd.server.kv.Proposal;
import dev.raftd.server.kv.ProposalOrigin;
import dev.raftd.server.kv.Write;
import dev.raftd.server.restore.TestArchive;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A member in the heap that commits a put when the test says so. Entry N creates revision N + 1.
final class FakeLeader implements ArchiveSource {
    long clusterId = TestArchive.CLUSTER;
    Set<Long> directoryIds = Set.of(1L);
    long leadingTerm = 2;
    boolean hasQuorum = true;
    int openSnapshots;

    private final MemoryStorage log = new MemoryStorage();
    final CommitHistory times = new CommitHistory(log::firstIndex);
    private final KvStore store = new KvStore();
    private final NavigableMap<Long, byte[]> snapshots = new TreeMap<>();
    private final InstantSource clock;

    FakeLeader(InstantSource clock) {
        this.clock = clock;
    }

    FakeLeader put(String... keys) {
        for (String key : keys) {
            long index = log.lastIndex() + 1;
            Entry entry = new Entry(2, index, EntryType.NORMAL,
                    CommandCodec.encode(new Proposal(new ProposalOrigin(1, 7, index), null, Write.put(Bytes.utf8(key), Bytes.utf8("v")))));
            log.append(List.of(entry));
            times.committed(index, new CommitTime(clock.millis(), clock.millis()));
            store.apply(entry);
            store.publish();
            times.applied(applied());
        }
        return this;
    }

    /// Replaces the whole log with a snapshot.
    FakeLeader truncate() throws IOException {
        takeSnapshot().close();
        var _ = log.compact(log.lastIndex());
        return this;
    }

    @Override
    public long clusterId() {
        return clusterId;
    }

    @Override
    public Set<Long> directoryIds() {
        return directoryIds;
    }

    @Override
    public long leadingTerm() {
        return leadingTerm;
    }

    @Override
    public boolean awaitCommitted() {
        return hasQuorum;
    }

    @Override
    public AppliedState applied() {
        return new AppliedState(store.appliedIndex(), store.revision(), store.hash());
    }

    @Override
    public Storage log() {
        return log;
    }

    @Override
    public long oldestSnapshotIndex() {
        Long index = snapshots.ceilingKey(log.firstIndex() - 1);
        return index == null ? 0 : index;
    }

    @Override
    public @Nullable LocalSnapshot openSnapshot(long index) {
        return snapshots.containsKey(index) ? new HeapSnapshot(snapshots.get(index)) : null;
    }

    @Override
    public LocalSnapshot takeSnapshot() throws IOException {
        byte[] file = TestArchive.snapshotFile(store, 2);
        snapshots.put(store.appliedIndex(), file);
        return new HeapSnapshot(file);
    }

    private final class HeapSnapshot implements LocalSnapshot {
        private final byte[] file;

        HeapSnapshot(byte[] file) {
            this.file = file;
            openSnapshots++;
        }

        @Override
        public long sizeBytes() {
            return file.length;
        }

        @Override
        public int read(ByteBuffer buffer, long offset) {
            if (offset >= file.length) {
                return -1;
            }
            int count = Math.min(buffer.remaining(), file.length - (int) offset);
            buffer.put(file, (int) offset, count);
            return count;
        }

        @Override
        public void close() {
            openSnapshots--;
        }
    }
}
