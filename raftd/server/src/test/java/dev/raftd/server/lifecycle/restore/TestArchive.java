package dev.raftd.server.lifecycle.restore;

import dev.raftd.api.Bytes;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.ConfChange;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.lifecycle.archive.ArchiveOwner;
import dev.raftd.server.lifecycle.archive.ArchivedEntry;
import dev.raftd.server.lifecycle.archive.ArchivedSnapshot;
import dev.raftd.server.lifecycle.archive.ChunkFormat;
import dev.raftd.server.lifecycle.archive.CommitTime;
import dev.raftd.server.lifecycle.archive.DirectoryTarget;
import dev.raftd.server.lifecycle.archive.FakeLeader;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.SnapshotEncoder;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.server.store.log.SnapshotWriter;
import dev.raftd.simulation.disk.SimDisk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/// Applies entries to a store in the heap, and writes them to an archive when the test says so. Entry N is committed at second N.
public final class TestArchive {
    public static final long CLUSTER = 42;

    final DirectoryTarget target;
    final KvStore store = new KvStore();
    private final Path root;
    private final List<ArchivedEntry> entries = new ArrayList<>();
    private final List<ClusterPosition> positions = new ArrayList<>();
    private int archived;

    TestArchive(Path root) throws IOException {
        this.root = root;
        target = new DirectoryTarget(root);
        new ArchiveOwner(CLUSTER, 7).create(target);
        target.create("members/0000000000000007-0000000000000001", new byte[0]);
        ConfChange change = new ConfChange(0, ConfChangeType.ADD_NODE, 1, Bytes.utf8("http://peer1").array());
        Entry first = new Entry(1, 1, EntryType.CONF_CHANGE, Codec.encode(change));
        store.applyConfChange(first, change);
        applied(first);
    }

    private void applied(Entry entry) {
        entries.add(new ArchivedEntry(entry, new CommitTime(1_000 * entry.index(), 1_000 * entry.index())));
        positions.add(new ClusterPosition(entry.index(), store.publish().revision(), store.hash(), 0));
    }

    TestArchive run(Command command) {
        long index = entries.size() + 1L;
        Entry entry = new Entry(2, index, EntryType.NORMAL,
                CommandCodec.encode(new Proposal(new ProposalOrigin(1, 7, index), null, command)));
        store.apply(entry);
        applied(entry);
        return this;
    }

    TestArchive put(String key, String value) {
        return run(Write.put(Bytes.utf8(key), Bytes.utf8(value)));
    }

    /// Adds the removal of the only voter, which every member skips.
    TestArchive impossibleChange() {
        Entry entry = new Entry(2, entries.size() + 1L, EntryType.CONF_CHANGE,
                Codec.encode(new ConfChange(0, ConfChangeType.REMOVE_NODE, 1, new byte[0])));
        store.skip(entry);
        applied(entry);
        return this;
    }

    /// Makes the time of the last entry uncertain.
    TestArchive committedBetween(long earliestMillis, long latestMillis) {
        entries.add(new ArchivedEntry(entries.removeLast().entry(), new CommitTime(earliestMillis, latestMillis)));
        return this;
    }

    FakeLeader member() {
        return FakeLeader.with(entries.stream().map(ArchivedEntry::entry).toList(), InstantSource.system());
    }

    ClusterPosition position() {
        return positions.getLast();
    }

    List<ClusterPosition> positions() {
        return positions;
    }

    /// Writes the entries that are not archived yet.
    Path chunk() throws IOException {
        return chunk(0, store.hash());
    }

    /// @param repeated the number of archived entries to write again, as a new leader may
    Path chunk(int repeated, long hash) throws IOException {
        List<ArchivedEntry> written = entries.subList(Math.max(0, archived - repeated), entries.size());
        archived = entries.size();
        return root.resolve(ChunkFormat.write(target, CLUSTER, written, hash == 0 ? 1 : store.revision(), hash).name());
    }

    Path snapshot() throws IOException {
        String name = new ArchivedSnapshot(entries.size(), 2, store.revision(), store.hash(), entries.getLast().time(), 0).name();
        target.create(name, snapshotFile(store, 2));
        return root.resolve(name);
    }

    /// The bytes of a snapshot of a published store.
    public static byte[] snapshotFile(KvStore store, long term) throws IOException {
        SnapshotMetadata metadata = new SnapshotMetadata(ConfState.of(List.of(1L)), store.appliedIndex(), term);
        SimDisk disk = new SimDisk();
        try (DataDir dir = DataDir.open(disk, new Identity(1, CLUSTER))) {
            CrashRecovery.Recovered fresh = CrashRecovery.open(dir, new LogConfig(4096, 0, 0));
            try (SnapshotWriter writer = fresh.snapshots().begin(metadata)) {
                writer.write(content(store));
                writer.commit();
            }
            fresh.log().close();
        }
        return disk.subdirectory("snap").contents().values().iterator().next();
    }

    /// Everything in a store: keys with their history, leases, users, members and request ids.
    static byte[] content(KvStore store) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StoreView view = store.view()) {
            SnapshotEncoder.encode(view, bytes);
        }
        return bytes.toByteArray();
    }
}
