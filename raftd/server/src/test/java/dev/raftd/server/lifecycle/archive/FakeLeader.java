package dev.raftd.server.lifecycle.archive;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.raftd.api.Bytes;
import dev.raftd.raft.MemoryStorage;
import dev.raftd.raft.Storage;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.lifecycle.restore.TestArchive;
import dev.raftd.server.store.kv.Ancestry;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.TimelineCommand;
import dev.raftd.server.store.kv.Write;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A member in the heap that commits a put when the test says so.
public final class FakeLeader implements ArchiveSource {
    long clusterId = TestArchive.CLUSTER;
    Set<Long> directoryIds = Set.of(1L);
    List<String> peerUrls = List.of();
    long leadingTerm = 2;
    boolean hasQuorum = true;
    long waitMillis;
    int openSnapshots;
    int takenSnapshots;
    /// Another member, which applies each entry of this one.
    FakeLeader peer;
    private long entryTerm = 2;
    private final Map<Long, Long> hashes = new HashMap<>();

    private final MemoryStorage log = new MemoryStorage();
    final CommitHistory times = new CommitHistory(log::firstIndex);
    Runnable onLogRead = () -> {};
    private final KvStore store = new KvStore();
    private final NavigableMap<Long, byte[]> snapshots = new TreeMap<>();
    private final InstantSource clock;

    FakeLeader(InstantSource clock) {
        this.clock = clock;
    }

    /// A member that has applied these entries, and whose data directory has the id 1.
    public static FakeLeader with(List<Entry> entries, InstantSource clock) {
        FakeLeader member = new FakeLeader(clock);
        entries.forEach(member::apply);
        return member;
    }

    /// A copy of this member's volume. The log must not be truncated.
    FakeLeader copy() {
        FakeLeader copy = with(log.entries(1, log.lastIndex() + 1, Long.MAX_VALUE), clock);
        copy.entryTerm = entryTerm;
        return copy;
    }

    FakeLeader elect() {
        leadingTerm = ++entryTerm;
        replicate(new Entry(entryTerm, log.lastIndex() + 1, EntryType.NORMAL, new byte[0]));
        return this;
    }

    FakeLeader put(String... keys) {
        for (String key : keys) {
            run(Write.put(Bytes.utf8(key), Bytes.utf8("v")));
        }
        return this;
    }

    void run(Command command) {
        long index = log.lastIndex() + 1;
        replicate(new Entry(entryTerm, index, EntryType.NORMAL,
                CommandCodec.encode(new Proposal(new ProposalOrigin(1, 7, index), null, command))));
    }

    private void replicate(Entry entry) {
        apply(entry);
        if (peer != null) {
            peer.leadingTerm = entryTerm > peer.entryTerm ? 0 : peer.leadingTerm;
            peer.entryTerm = entryTerm;
            peer.apply(entry);
        }
    }

    private void apply(Entry entry) {
        log.append(List.of(entry));
        times.committed(entry.index(), new CommitTime(clock.millis(), clock.millis()));
        if (entry.type() == EntryType.NORMAL) {
            store.apply(entry);
        } else {
            store.applyConfChange(entry, assertDoesNotThrow(() -> Codec.decodeConfChange(entry)));
        }
        store.compactAfterWrites();
        store.publish();
        hashes.put(entry.index(), store.hash());
        times.applied(applied());
    }

    /// Replaces the whole log with a snapshot.
    FakeLeader truncate() throws IOException {
        snapshots.clear();
        takeSnapshot().close();
        hashes.keySet().removeIf(index -> index < log.lastIndex());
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
    public long ledTerm() {
        return entryTerm;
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
    public long hashAt(long index) {
        return hashes.getOrDefault(index, 0L);
    }

    @Override
    public Ancestry ancestry() {
        return store.publish().ancestry();
    }

    @Override
    public void commit(TimelineCommand.BeginTenure command) {
        run(command);
    }

    @Override
    public void beginWait(long millis) {
        waitMillis = millis;
    }

    @Override
    public void limitWait(long millis) {
        waitMillis = waitMillis == 0 ? 0 : millis;
    }

    @Override
    public Storage log() {
        onLogRead.run();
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
        takenSnapshots++;
        byte[] file = TestArchive.snapshotFile(store, entryTerm);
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
