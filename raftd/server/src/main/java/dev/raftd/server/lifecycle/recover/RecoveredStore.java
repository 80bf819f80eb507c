package dev.raftd.server.lifecycle.recover;

import dev.raftd.backup.BackupException;
import dev.raftd.backup.BackupReader;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.ConfState;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.recover.RecoveryException.RecoveryFault;
import dev.raftd.server.store.kv.ApplyResult;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.SnapshotDecoder;
import dev.raftd.server.store.kv.StateMachine;
import dev.raftd.server.store.log.SourceFile;
import dev.raftd.server.store.log.StoppedMember;
import dev.raftd.server.store.mvcc.KeyVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Reconstructs the store of a surviving member or a backup, as the member would. Large values stay in the source, which must be open while
/// they are read.
final class RecoveredStore {
    private RecoveredStore() {}

    /// Applies the snapshot and the log up to and including `upTo`, or to the log's end.
    static KvStore of(Survivor survivor, long upTo) throws RecoveryException {
        StoppedMember member = survivor.member();
        boolean hasSnapshot = member.snapshot().index() > 0;
        SourceValues values = hasSnapshot ? new SourceValues(member.snapshotSource()) : new SourceValues();
        KvStore store = (hasSnapshot ? ofSnapshot(survivor) : new KvStore()).attach(values);
        replay(store, member.snapshot().confState(), values, visitor -> member.placedEntries(store.appliedIndex() + 1, upTo, visitor));
        return store;
    }

    /// Applies the entries that `log` passes to its visitor, and returns the configuration after them.
    static ConfState replay(KvStore store, ConfState conf, SourceValues values, Consumer<StoppedMember.PlacedEntryVisitor> log)
            throws RecoveryException {
        StateMachine machine = new StateMachine(store, conf, null);
        List<RecoveryException> failures = new ArrayList<>();
        log.accept((entry, segment, dataOffset) -> {
            if (!failures.isEmpty()) {
                return;
            }
            values.nextEntryAt(segment, dataOffset);
            if (machine.apply(entry) instanceof ApplyResult.NewerFormat newer) {
                failures.add(new RecoveryException(RecoveryFault.NEWER_FORMAT,
                        "entry " + entry.index() + " has " + newer.description() + "; use the newer raftd that wrote it"));
            }
            // a long log can have many more versions than the store ever had
            store.compactAfterWrites();
        });
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
        return machine.conf();
    }

    private static KvStore ofSnapshot(Survivor survivor) throws RecoveryException {
        SnapshotDecoder decoder = decoder();
        try {
            survivor.member().snapshotContent(decoder::add);
            return decoder.finish();
        } catch (CodecException e) {
            throw unreadable("the snapshot of index " + survivor.member().snapshot().index() + " in " + survivor.directory(), e, decoder);
        }
    }

    private static SnapshotDecoder decoder() {
        return new SnapshotDecoder(SourceValues.FIRST, KeyVersion.INLINE_BYTES_MAX);
    }

    /// Reads a backup and verifies it completely.
    static KvStore of(BackupReader backup, SourceFile file) throws RecoveryException, IOException, BackupException {
        return load(backup, file).attach(new SourceValues(file));
    }

    /// Reads a snapshot that was verified before. The caller attaches its values.
    static KvStore load(SourceFile snapshot) throws RecoveryException {
        try {
            return load(new BackupReader(snapshot.file()::read, snapshot.file().size()), snapshot);
        } catch (BackupException e) {
            throw snapshot.changed(0, e.sentence());
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + snapshot.path());
        }
    }

    private static KvStore load(BackupReader backup, SourceFile file) throws RecoveryException, IOException, BackupException {
        SnapshotDecoder decoder = decoder();
        try {
            for (byte[] piece = backup.next(); piece != null; piece = backup.next()) {
                decoder.add(piece);
            }
            KvStore store = decoder.finish();
            if (store.appliedIndex() != backup.metadata().index()) {
                throw new CodecException(
                        "the store's index " + store.appliedIndex() + " differs from the snapshot's index " + backup.metadata().index());
            }
            return store;
        } catch (CodecException e) {
            throw unreadable(file.path(), e, decoder);
        }
    }

    private static RecoveryException unreadable(String what, CodecException e, SnapshotDecoder decoder) {
        return decoder.isNewerFormat()
                ? new RecoveryException(RecoveryFault.NEWER_FORMAT, what + " cannot be read: " + e.getMessage() + "; use a newer raftd")
                : new RecoveryException(RecoveryFault.CORRUPT,
                        what + " contains no readable store: " + e.getMessage() + "; use another one");
    }
}
