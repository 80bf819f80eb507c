package dev.raftd.server.lifecycle.recover;

import dev.raftd.api.Bytes;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.ConfChange;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.SnapshotEncoder;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.server.store.log.SnapshotWriter;
import dev.raftd.simulation.disk.SimDisk;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Builds the data directory of a stopped member, using the daemon's own classes.
final class TestDirectory {
    static final long CLUSTER = 42;

    final long id;
    final SimDisk disk = new SimDisk();
    private final List<Entry> entries = new ArrayList<>();
    private SnapshotMetadata snapshot = SnapshotMetadata.EMPTY;
    private KvStore store = new KvStore();

    TestDirectory(long id) {
        this.id = id;
    }

    /// Starts a log like that of a new cluster's member.
    static TestDirectory of(long id, long... voters) {
        TestDirectory directory = new TestDirectory(id);
        for (long voter : voters) {
            directory.change(1, new ConfChange(0, ConfChangeType.ADD_NODE, voter, url(voter)));
        }
        return directory;
    }

    /// Starts a log after a snapshot of an empty store.
    static TestDirectory afterSnapshot(long id, ConfState conf, long index, long term) {
        TestDirectory directory = new TestDirectory(id);
        KvStore store = new KvStore();
        for (long i = 1; i <= index; i++) {
            store.apply(new Entry(1, i, EntryType.NORMAL, new byte[0]));
        }
        directory.snapshot = new SnapshotMetadata(conf, index, term);
        directory.store = store;
        return directory;
    }

    static byte[] url(long id) {
        return ("http://peer" + id).getBytes(StandardCharsets.UTF_8);
    }

    long last() {
        return snapshot.index() + entries.size();
    }

    TestDirectory change(long term, ConfChange change) {
        entries.add(new Entry(term, last() + 1, EntryType.CONF_CHANGE, Codec.encode(change)));
        return this;
    }

    TestDirectory add(long term, long voter) {
        return change(term, new ConfChange(0, ConfChangeType.ADD_NODE, voter, url(voter)));
    }

    TestDirectory remove(long term, long voter) {
        return change(term, new ConfChange(0, ConfChangeType.REMOVE_NODE, voter, new byte[0]));
    }

    TestDirectory put(long term, String... keys) {
        for (String key : keys) {
            KeyWrite put = KeyWrite.put(Bytes.utf8(key), Bytes.utf8("value of " + key), KeyWrite.UNCONDITIONAL);
            Proposal proposal = new Proposal(new ProposalOrigin(1, 7, last() + 1),
                    new RequestId.IdempotencyKey(Bytes.utf8("idempotent " + key)),
                    put.command());
            entries.add(new Entry(term, last() + 1, EntryType.NORMAL, CommandCodec.encode(proposal)));
        }
        return this;
    }

    TestDirectory commands(long term, Command... commands) {
        for (Command command : commands) {
            Proposal proposal = new Proposal(new ProposalOrigin(1, 7, last() + 1), null, command);
            entries.add(new Entry(term, last() + 1, EntryType.NORMAL, CommandCodec.encode(proposal)));
        }
        return this;
    }

    /// Writes the log and the snapshot to the disk.
    TestDirectory write(long term, long commit) {
        try (DataDir dir = DataDir.open(disk, new Identity(id, CLUSTER))) {
            CrashRecovery.Recovered fresh = CrashRecovery.open(dir, new LogConfig(4096, 0, 0));
            if (snapshot.index() > 0) {
                try (SnapshotWriter writer = fresh.snapshots().begin(snapshot)) {
                    store.publish();
                    SnapshotEncoder.encode(store.view(), writer);
                    writer.commit();
                }
                fresh.log().installSnapshot(snapshot);
            }
            fresh.log().append(new HardState(term, 0, commit), entries);
            fresh.log().sync();
            fresh.log().close();
        }
        return this;
    }

    /// Forgets the entries after an index, so that the next [#writeEach] replaces them.
    TestDirectory truncate(long index) {
        entries.removeIf(entry -> entry.index() > index);
        return this;
    }

    /// Writes each entry that the disk lacks in its own batch, which commits the previous entry up to a limit.
    TestDirectory writeEach(long commitMax) {
        try (DataDir dir = DataDir.open(disk, new Identity(id, CLUSTER));
                var log = CrashRecovery.open(dir, new LogConfig(4096, 0, 0)).log()) {
            for (Entry entry : entries) {
                if (log.term(entry.index()) != entry.term()) {
                    log.append(new HardState(entry.term(), 0, Math.min(commitMax, entry.index() - 1)), List.of(entry));
                    log.sync();
                }
            }
        }
        return this;
    }

    /// Overwrites the sector of the log that has the put of a key with zeros.
    TestDirectory erase(String key) {
        disk.subdirectory("wal").contents().forEach((name, bytes) -> {
            int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("value of " + key);
            if (at >= 0) {
                Arrays.fill(bytes, at / 512 * 512, at / 512 * 512 + 512, (byte) 0);
                disk.subdirectory("wal").replace(name, bytes);
            }
        });
        return this;
    }

    /// Flips a bit in a file.
    TestDirectory flip(String below, String name, int offset) {
        byte[] bytes = disk.subdirectory(below).contents().get(name);
        bytes[offset] ^= 1;
        disk.subdirectory(below).replace(name, bytes);
        return this;
    }

    Survivor survivor() throws RecoveryException {
        return Survivor.open("/data/" + id, disk);
    }
}
