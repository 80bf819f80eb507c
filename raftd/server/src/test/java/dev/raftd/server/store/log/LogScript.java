package dev.raftd.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Performs random storage operations like a node, and remembers what must be durable.
final class LogScript {
    private final SplittableRandom random;
    private final LogConfig config;
    private final int dataBytesMax;
    /// The synced state, and the state including unsynced operations.
    Oracle synced = new Oracle();
    Oracle written = new Oracle();
    private StorageNode node;

    LogScript(long seed, LogConfig config, int dataBytesMax) {
        this.random = new SplittableRandom(seed);
        this.config = config;
        this.dataBytesMax = dataBytesMax;
    }

    LogScript open(Disk disk) {
        return continueOn(StorageNode.open(disk, config));
    }

    /// Continues on a reopened node.
    LogScript continueOn(StorageNode opened) {
        node = opened;
        return this;
    }

    StorageNode node() {
        return node;
    }

    void run(int actions) {
        for (int i = 0; i < actions; i++) {
            act();
        }
    }

    void act() {
        int choice = random.nextInt(100);
        if (choice < 45) {
            append();
        } else if (choice < 75) {
            sync();
        } else if (choice < 84) {
            takeSnapshot();
        } else if (choice < 87) {
            receiveSnapshot();
        } else if (choice < 93) {
            compact();
        } else if (choice < 97) {
            sync();
            node.log().writeSyncMark();
        } else {
            node.log().prepareSpare(() -> {});
            if (node.log().needsReserve()) {
                node.log().prepareReserve();
            }
        }
    }

    private void append() {
        HardState old = written.hardState;
        long term = Math.max(1, old.term() + (random.nextInt(4) == 0 ? 1 : 0));
        long lowest = Math.max(old.commit(), node.log().firstIndex() - 1) + 1;
        boolean overwrites = random.nextInt(4) == 0 && lowest <= written.last();
        long from = overwrites ? random.nextLong(lowest, written.last() + 1) : written.last() + 1;
        List<Entry> entries = new ArrayList<>();
        for (int i = random.nextInt(5); i >= 0; i--) {
            entries.add(StorageNode.random(random, term, from + entries.size(), dataBytesMax));
        }
        HardState state = new HardState(term, term == old.term() ? old.vote() : random.nextInt(4), old.commit());
        long last = entries.getLast().index();
        state = new HardState(term, state.vote(), random.nextLong(old.commit(), last + 1));
        written.append(state, entries);
        node.log().append(state, entries);
    }

    void sync() {
        node.log().sync();
        synced = written.copy();
    }

    private void takeSnapshot() {
        sync();
        long index = synced.hardState.commit();
        if (index <= synced.snapshot || index < node.log().firstIndex()) {
            return;
        }
        SnapshotMetadata metadata = new SnapshotMetadata(Oracle.CONF, index, node.log().term(index));
        try (SnapshotWriter writer = node.snapshots().begin(metadata)) {
            byte[] content = Oracle.content(index);
            writer.write(content, 0, content.length);
            writer.commit();
        }
        written.snapshot = index;
        node.log().markSnapshot(metadata);
        sync();
        node.snapshots().retain(2, index, Pacer.none());
    }

    private void receiveSnapshot() {
        sync();
        long index = synced.last() + random.nextInt(1, 20);
        long term = synced.hardState.term() + 1;
        SnapshotMetadata metadata = new SnapshotMetadata(Oracle.CONF, index, term);
        try (IncomingSnapshot receiver = node.snapshots().receive()) {
            receiver.write(ByteBuffer.wrap(file(metadata)));
            assertThat(receiver.commit()).isEqualTo(metadata);
        }
        HardState state = new HardState(term, 0, index);
        written.install(metadata);
        written.append(state, List.of());
        node.log().installSnapshot(metadata);
        node.log().append(state, List.of());
        sync();
        node.snapshots().retain(2, index, Pacer.none());
    }

    /// The content of a snapshot file that another node wrote.
    static byte[] file(SnapshotMetadata metadata) {
        try {
            SnapshotStore store = SnapshotStore.open(new SimDisk(), StorageNode.IDENTITY.clusterId());
            try (SnapshotWriter writer = store.begin(metadata)) {
                byte[] content = Oracle.content(metadata.index());
                writer.write(content, 0, content.length);
                writer.commit();
            }
            try (RawSnapshot raw = store.openRaw(metadata)) {
                ByteBuffer bytes = ByteBuffer.allocate((int) raw.sizeBytes());
                raw.read(bytes, 0);
                return bytes.array();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void compact() {
        long index = synced.snapshot == 0 ? 0 : random.nextLong(synced.snapshot + 1);
        written.compacted = Math.max(written.compacted, index);
        synced.compacted = Math.max(synced.compacted, index);
        node.log().compact(index);
    }

    /// Checks a node reopened after a crash: it must contain the synced state or the written one, which counts as synced from now on.
    void check(StorageNode opened) {
        Oracle.checkConsistent(opened);
        String differsFromWritten = written.difference(opened);
        String differsFromSynced = differsFromWritten == null ? null : synced.difference(opened);
        assertThat(differsFromWritten == null || differsFromSynced == null)
                .as("written: %s; synced: %s", differsFromWritten, differsFromSynced).isTrue();
        synced = (differsFromWritten == null ? written : synced).copy();
        HardState state = opened.log().initialState().hardState();
        synced.hardState = state;
        synced.snapshot = opened.recovered().snapshot().index();
        written = synced.copy();
    }
}
