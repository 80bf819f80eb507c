package dev.raftd.server.lifecycle.recover;

import dev.raftd.raftpb.EntryType;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.repair.MemberSite;
import dev.raftd.server.store.kv.StateMachine;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.StoppedMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The data directory of a surviving member: the member's log and configurations, or the damage that makes it unusable.
public final class Survivor implements AutoCloseable {
    private final String directory;
    private final Identity identity;
    private final @Nullable StoppedMember member;
    private final String damage;
    private final List<IndexedConfiguration> configurations = new ArrayList<>();

    private Survivor(String directory, Identity identity, @Nullable StoppedMember member, String damage) {
        this.directory = directory;
        this.identity = identity;
        this.member = member;
        this.damage = damage;
    }

    /// Opens a directory. A damaged one is returned as an unusable survivor.
    ///
    /// @param directory the directory's name, for messages
    /// @throws StorageException LOCKED, MISSING, NOT_WRITABLE
    /// @throws RecoveryException CORRUPT: the owner cannot be determined
    public static Survivor open(String directory, Disk root) throws RecoveryException {
        Identity identity = identity(root);
        StoppedMember member;
        try {
            member = StoppedMember.open(root);
        } catch (StorageException e) {
            if (e.code() == StorageException.StorageFault.LOCKED || identity == null) {
                throw e;
            }
            return new Survivor(directory, identity, null, String.valueOf(e.getMessage()));
        }
        Survivor survivor = new Survivor(directory, member.identity(), member, "");
        try {
            survivor.readConfigurations(member);
            return survivor;
        } catch (RuntimeException e) {
            member.close();
            throw e;
        }
    }

    private static @Nullable Identity identity(Disk root) throws RecoveryException {
        try {
            return DataDir.identityOf(root);
        } catch (StorageException e) {
            if (e.code() != StorageException.StorageFault.CORRUPT) {
                throw e;
            }
            throw new RecoveryException(RecoveryException.RecoveryFault.CORRUPT,
                    e.getMessage() + "; its owner cannot be determined, so omit this directory, or use 'raftd recover assemble'");
        }
    }

    private void readConfigurations(StoppedMember from) {
        configurations.add(new IndexedConfiguration(from.snapshot().index(), from.snapshot().confState()));
        from.entries(from.snapshot().index() + 1, from.lastIndex(), e -> {
            if (e.type() != EntryType.NORMAL) {
                StateMachine.Transition next = StateMachine.transition(configurations.getLast().state(), e);
                if (next != null) {
                    configurations.add(new IndexedConfiguration(e.index(), next.after()));
                }
            }
        });
    }

    /// Whether members skip the configuration change at this index. False for a change that the snapshot covers.
    boolean skipsChangeAt(long index) {
        return index > configurations.getFirst().index() && configurations.stream().noneMatch(c -> c.index() == index);
    }

    public String directory() {
        return directory;
    }

    public Identity identity() {
        return identity;
    }

    long id() {
        return identity.memberId();
    }

    /// Why the directory is unusable; empty if it is usable.
    String damage() {
        return damage;
    }

    public boolean isUsable() {
        return member != null;
    }

    StoppedMember member() {
        if (member == null) {
            throw new IllegalStateException(directory + " is damaged");
        }
        return member;
    }

    /// The snapshot's configuration, followed by the configuration after each valid change in the log, in index order.
    List<IndexedConfiguration> configurations() {
        return configurations;
    }

    long commit() {
        return member().hardState().commit();
    }

    long lastIndex() {
        return member().lastIndex();
    }

    long lastTerm() {
        return member().term(lastIndex());
    }

    /// The end of the log, or of the part that the member knows to be committed.
    public MemberSite.LogEnd logEnd(boolean committedOnly, Set<Long> directoryIds) {
        long index = committedOnly ? Math.max(commit(), member().snapshot().index()) : lastIndex();
        return new MemberSite.LogEnd(identity.clusterId(), index, member().term(index), directoryIds);
    }

    /// Replays the entries that the member knows to be committed.
    public StoreState committedStore() throws RecoveryException {
        return RecoveredStore.of(this, commit()).publish();
    }

    /// Whether Raft considers this log more up to date than the other's.
    boolean isMoreUpToDateThan(Survivor other) {
        return lastTerm() != other.lastTerm() ? lastTerm() > other.lastTerm() : lastIndex() > other.lastIndex();
    }

    /// The highest index up to which both logs are known to have the same entries. Compacted entries were committed, so both logs contain
    /// them.
    long matched(Survivor other) {
        long base = Math.max(member().firstIndex(), other.member().firstIndex()) - 1;
        long index = Math.min(lastIndex(), other.lastIndex());
        while (index > base && member().term(index) != other.member().term(index)) {
            index--;
        }
        boolean differsAtBase = index == base && member().term(base) > 0 && other.member().term(base) > 0
                && member().term(base) != other.member().term(base);
        return differsAtBase ? Math.min(base, Math.min(commit(), other.commit())) : index;
    }

    @Override
    public void close() {
        if (member != null) {
            member.close();
        }
    }
}
