package dev.raftd.server.lifecycle.recover;

import dev.raftd.MemberIds;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.lifecycle.recover.RecoveryException.RecoveryFault;
import dev.raftd.server.lifecycle.repair.MemberSite;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.LogSalvage;
import dev.raftd.server.store.log.LogSalvage.ValidSnapshot;
import dev.raftd.server.store.log.SourceFile;
import dev.raftd.server.store.log.StoppedMember;
import dev.raftd.server.store.mvcc.ValuePlace;
import dev.raftd.text.PrintedCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Combines the newest valid snapshot and the valid entries of several data directories into the longest log that [LogProof] proves.
/// Changes no directory. Confined to one thread.
@NullMarked
public final class LogAssembly implements AutoCloseable {
    private static final int LISTED_MAX = 1_000;

    /// The store after the last entry of the assembled log. It is readable until the assembly is closed.
    ///
    /// @param loss describes the later entries; empty if the directories show none
    public record AssembledStore(KvStore store, SnapshotMetadata metadata, List<String> report, List<String> loss) {}

    private record LogSlot(long index, long term) {}

    private record StoredEntry(EntryType type, SourceFile segment, long offset, int sizeBytes, int checksum) {}

    private final List<LogSalvage> directories = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Map<LogSlot, StoredEntry> entries = new HashMap<>();
    private final Map<Long, Long> directoryIds = new HashMap<>();
    private final Set<Long> membersWithLog = new HashSet<>();
    private final LogProof proof = new LogProof();
    private @Nullable ValidSnapshot base;

    /// The advice for directories of which some are damaged.
    public static String advice(List<Survivor> survivors) {
        return "a damaged directory may hold the newest writes, so combine all directories into a backup file for 'raftd restore': "
                + "raftd recover assemble --to FILE " + PrintedCommand.join(survivors.stream().map(Survivor::directory).toList())
                + " ; add the other members' directories, and --backup-to if the cluster has an archive";
    }

    /// Reads a directory, whose member must not run.
    ///
    /// @throws RecoveryException MIXED; UNREADABLE, because a file that cannot be read may hold the newest writes
    public void add(Disk root) throws RecoveryException {
        try {
            LogSalvage directory = new LogSalvage(root);
            directories.add(directory);

            Map<Long, Long> known = ArchiveComparison.peerDirectories(root, clusterId());
            // a cluster that was founded again with the same options has the same ids, but other directories
            boolean isFoundedAgain = !Collections.disjoint(known.keySet(), directoryIds.keySet())
                    && Collections.disjoint(known.values(), directoryIds.values());
            if (directory.identity().clusterId() != clusterId() || isFoundedAgain) {
                throw new RecoveryException(RecoveryFault.MIXED,
                        root.path("") + " belongs to another cluster than the directories before it; use directories of one "
                                + "cluster; for a member that is already restored, pass its subdirectory set-aside-N");
            }
            directoryIds.putAll(known);
            int before = entries.size();
            directory.read(proof.member(directory.receivedIndexes()), (entry, segment, offset) -> {
                membersWithLog.add(directory.identity().memberId());
                addEntry(entry, segment, offset);
            });
            notes.add(MemberIds.member(directory.identity().memberId()) + "  " + root.path("") + "  entries added: "
                    + (entries.size() - before));
            ValidSnapshot snapshot = directory.newestSnapshot(note -> notes.add("  note: " + note));
            if (snapshot != null) {
                addSnapshot(snapshot);
            }
        } catch (IOException e) {
            throw new RecoveryException(RecoveryFault.UNREADABLE, "cannot read " + root.path("") + ": " + e.getMessage()
                    + "; check its permissions; if the disk has bad sectors, pass a copy that has zeros in their place");
        }
    }

    private void addEntry(Entry entry, SourceFile segment, long offset) {
        StoredEntry found = new StoredEntry(entry.type(), segment, offset, entry.data().length, checksum(entry.data()));
        StoredEntry first = entries.putIfAbsent(new LogSlot(entry.index(), entry.term()), found);
        if (first != null && (first.checksum != found.checksum || first.type != found.type)) {
            proof.conflict(entry.index());
        }
    }

    private static int checksum(byte[] data) {
        return ValuePlace.checksum(data, 0, data.length);
    }

    /// Adds a snapshot of this cluster's history. The caller keeps its file open.
    public void addSnapshot(ValidSnapshot snapshot) {
        proof.committed(snapshot.metadata());
        if (snapshot.metadata().index() > start().index()) {
            base = snapshot;
        }
    }

    private SnapshotMetadata start() {
        return base == null ? SnapshotMetadata.EMPTY : base.metadata();
    }

    public long clusterId() {
        return directories.getFirst().identity().clusterId();
    }

    /// The end of the assembled log.
    ///
    /// @throws RecoveryException CONTRADICTION
    public MemberSite.LogEnd end() throws RecoveryException {
        LogProof.ProvenLog log = proof.prove();
        long index = start().index();
        while (entries.containsKey(new LogSlot(index + 1, log.term(index + 1)))) {
            index++;
        }
        return new MemberSite.LogEnd(clusterId(), index, log.term(index), Set.copyOf(directoryIds.values()));
    }

    /// Applies the assembled log.
    ///
    /// @throws RecoveryException CONTRADICTION, CORRUPT, NEWER_FORMAT
    public AssembledStore replay() throws RecoveryException {
        LogProof.ProvenLog log = proof.prove();
        long last = end().index();
        SourceValues values = base == null ? new SourceValues() : new SourceValues(base.file());
        KvStore store = (base == null ? new KvStore() : RecoveredStore.load(base.file())).attach(values);
        ConfState conf = RecoveredStore.replay(store, start().confState(), values,
                visitor -> visit(log, start().index() + 1, last, visitor));
        SnapshotMetadata metadata = new SnapshotMetadata(conf, last, log.term(last));
        return new AssembledStore(store, metadata, report(log, metadata, store.publish()), loss(log, last));
    }

    private void visit(LogProof.ProvenLog log, long first, long last, StoppedMember.PlacedEntryVisitor visitor) {
        for (long index = first; index <= last; index++) {
            StoredEntry stored = entries.get(new LogSlot(index, log.term(index)));
            if (stored != null) {
                byte[] data = new byte[stored.sizeBytes];
                stored.segment.read(stored.offset, data, 0, data.length);
                if (checksum(data) != stored.checksum) {
                    throw stored.segment.changed(stored.offset, "entry " + index + " does not match its checksum");
                }
                visitor.entry(new Entry(log.term(index), index, stored.type, data), stored.segment, stored.offset);
            }
        }
    }

    private List<String> report(LogProof.ProvenLog log, SnapshotMetadata end, StoreState store) {
        List<String> lines = new ArrayList<>(notes);
        if (base != null) {
            lines.add("entries up to " + start().index() + ": from " + base.file().path());
        }
        lines.add("assembled: up to " + ArchiveComparison.entry(end.index(), end.term()) + ", revision " + store.revision() + ", "
                + store.usage().keys() + " keys");
        if (end.index() > log.committed()) {
            lines.add("possibly committed, now treated as committed: indexes " + (log.committed() + 1) + " to " + end.index());
        }
        List<Long> missing = store.members().keySet().stream().filter(id -> !membersWithLog.contains(id)).toList();
        if (!missing.isEmpty()) {
            lines.add("unknown: no log of " + MemberIds.members(missing) + " was found; writes that only such logs had are lost");
        }
        return lines;
    }

    private List<String> loss(LogProof.ProvenLog log, long last) {
        if (log.end() <= last) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        lines.add("lost: indexes " + (last + 1) + " to " + log.end() + " at least, because no directory has a provable copy of entry "
                + (last + 1)
                + "; " + (log.committed() > last ? "they were committed up to " + log.committed() : "they may have been committed"));
        long listedEnd = Math.min(log.end(), last + LISTED_MAX);
        visit(log, last + 1, listedEnd, (entry, _, _) -> lines.add("  " + EntryEffects.line(EntryEffects.effect(entry, false))));
        if (listedEnd < log.end()) {
            lines.add("  (" + (log.end() - listedEnd)
                    + " more; the --bump-revision of 'raftd restore' must exceed the number of lost entries)");
        }
        return List.copyOf(lines);
    }

    @Override
    public void close() throws IOException {
        for (LogSalvage directory : directories) {
            directory.close();
        }
    }
}
