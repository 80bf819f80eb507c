package dev.raftd.server.lifecycle.restore;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.lifecycle.archive.ArchivedChunk;
import dev.raftd.server.lifecycle.archive.ArchivedEntry;
import dev.raftd.server.lifecycle.archive.ArchivedSnapshot;
import dev.raftd.server.lifecycle.archive.ArchivedTimeline;
import dev.raftd.server.lifecycle.archive.ChunkCursor;
import dev.raftd.server.lifecycle.archive.CommitTime;
import dev.raftd.server.lifecycle.recover.RecoveryException.RecoveryFault;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.store.kv.ApplyResult;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.StateMachine;
import dev.raftd.server.store.log.Identity;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// A store that starts at a snapshot of an archive, and applies the entries after it. The store is readable until this is closed.
public final class ArchiveReplay implements AutoCloseable {
    private final ArchiveFiles files;
    private final ScratchValues values;
    private final ArchivedSnapshot base;
    private final KvStore store;
    private final StateMachine machine;
    private long term;
    private CommitTime time;
    private Consumer<Entry> observer = _ -> {};

    ArchiveReplay(ArchiveFiles files, ScratchSpace space, ArchivedSnapshot base) throws RecoveryException {
        this.files = files;
        this.base = base;
        term = base.term();
        time = base.time();
        values = new ScratchValues(space);
        try {
            ArchiveFiles.LoadedSnapshot loaded = files.load(base, values);
            store = loaded.store();
            machine = new StateMachine(store, loaded.configuration(), null);
        } catch (RecoveryException | RuntimeException e) {
            values.close();
            throw e;
        }
    }

    /// The store, with all applied entries published.
    public KvStore store() {
        store.publish();
        return store;
    }

    /// The position and the configuration of the store.
    public SnapshotMetadata metadata() {
        return new SnapshotMetadata(machine.conf(), index(), term);
    }

    ArchivedTimeline timeline() {
        return files.timeline();
    }

    ArchivedSnapshot base() {
        return base;
    }

    long index() {
        return store.appliedIndex();
    }

    long revision() {
        return store.revision();
    }

    long hash() {
        return store.hash();
    }

    /// The term of the last applied entry.
    long term() {
        return term;
    }

    /// When the last applied entry was committed.
    CommitTime time() {
        return time;
    }

    /// @param applied receives each entry after it was applied
    void observe(Consumer<Entry> applied) {
        observer = applied;
    }

    /// Applies the entries of a chunk that are not applied yet, and stops as soon as the condition holds.
    void apply(ChunkCursor.ChunkContent content, BooleanSupplier isDone) throws RecoveryException {
        ArchivedChunk chunk = content.chunk();
        List<ArchivedEntry> entries = content.entries();
        for (int i = Math.toIntExact(index() + 1 - chunk.firstIndex()); i < entries.size() && !isDone.getAsBoolean(); i++) {
            apply(chunk, entries.get(i).entry());
            time = entries.get(i).time().notBefore(time);
            observer.accept(entries.get(i).entry());
        }
        if (index() == chunk.lastIndex()) {
            requireHash(chunk.name(), chunk.hash());
        }
        values.requireRoom(store.publish().usage().indexBytes());
    }

    /// Compares the store with the hash in the name of a file; 0 stands for an unknown hash.
    void requireHash(String name, long expected) throws RecoveryException {
        if (expected != 0 && expected != hash()) {
            throw new RecoveryException(RecoveryFault.HASH_DIFFERS,
                    files.path(name) + " has the hash " + Identity.hex(expected) + " at index " + index() + ", but the replay from index "
                            + base.index() + " gives " + Identity.hex(hash())
                            + "; keep the archive, and restore a moment before this file or after the next snapshot");
        }
    }

    private void apply(ArchivedChunk chunk, Entry entry) throws RecoveryException {
        values.nextEntry(entry.data());
        if (machine.apply(entry) instanceof ApplyResult.NewerFormat newer) {
            throw new RecoveryException(RecoveryFault.NEWER_FORMAT, "entry " + entry.index() + " in " + files.path(chunk.name()) + " has "
                    + newer.description() + "; use the newer raftd that wrote it");
        }
        store.compactAfterWrites();
        term = entry.term();
    }

    @Override
    public void close() {
        values.close();
    }
}
