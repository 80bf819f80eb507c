package dev.raftd.server.lifecycle.recover;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.store.log.LogRecord;
import dev.raftd.server.store.log.LogSalvage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Derives from fragments of several logs which term the cluster's log has at each index. No IO. Confined to one thread.
///
/// A damaged log also contains entries that were replaced, and the damage may hide their replacement. So an entry counts only if these
/// rules of Raft (sections 5.3 and 5.4 of the paper) place it:
///
/// 1. The entries of a term are consecutive, and every log that has one of them has the same entries before it.
/// 2. A commit index holds for the log of the leader whose entry was the member's last at that time.
/// 3. All committed entries belong to one log. After them, the newest term that continues this log has every acknowledged write.
@NullMarked
final class LogProof {
    /// The proven parts of the log.
    ///
    /// @param terms     the term from each index on; 0 where it is unknown
    /// @param committed the highest index that is known to be committed
    /// @param end       the highest index that may have been acknowledged, as far as the fragments show
    record ProvenLog(NavigableMap<Long, Long> terms, long committed, long end) {
        long term(long index) {
            return Objects.requireNonNull(terms.floorEntry(index)).getValue();
        }
    }

    /// What is known about the log of one term's leader.
    private static final class LeaderLog {
        final long term;
        /// The lowest and the highest index that were seen with this term.
        long first = Long.MAX_VALUE;
        long last;
        /// The commit index of this log; it may be below [#first].
        long committed;
        /// The owner of the entry before the term's first one; null if no fragment shows both.
        @Nullable
        LeaderLog previous;
        long previousIndex;

        LeaderLog(long term) {
            this.term = term;
        }
    }

    private final TreeMap<Long, LeaderLog> leaders = new TreeMap<>();
    private final List<MemberLog> members = new ArrayList<>();
    private long conflictIndex;

    /// Adds the position of a snapshot.
    void committed(SnapshotMetadata snapshot) {
        LeaderLog log = seen(snapshot.index(), snapshot.term());
        log.committed = Math.max(log.committed, snapshot.index());
    }

    /// Records that the fragments disagree about an entry.
    void conflict(long index) {
        conflictIndex = conflictIndex == 0 ? index : conflictIndex;
    }

    /// The receiver of one member's records.
    ///
    /// @param receivedIndexes where a snapshot may have replaced its log
    LogSalvage.SalvageVisitor member(List<Long> receivedIndexes) {
        members.add(new MemberLog(receivedIndexes));
        return members.getLast();
    }

    private LeaderLog seen(long index, long term) {
        LeaderLog log = leaders.computeIfAbsent(term, LeaderLog::new);
        log.first = Math.min(log.first, index);
        log.last = Math.max(log.last, index);
        return log;
    }

    /// @throws RecoveryException CONTRADICTION
    ProvenLog prove() throws RecoveryException {
        leaders.descendingMap().values().forEach(this::commitPrevious);
        TreeMap<Long, Long> terms = new TreeMap<>(Map.of(0L, 0L));
        long committed = 0;
        for (LeaderLog log : leaders.values()) {
            if (log.committed >= log.first) {
                if (log.first < terms.lastKey()) {
                    conflict(log.first);
                }
                terms.put(log.first, log.term);
                terms.put(log.committed + 1, 0L);
            }
            committed = Math.max(committed, log.committed);
        }
        if (conflictIndex != 0) {
            throw new RecoveryException(RecoveryException.RecoveryFault.CONTRADICTION, "the sources disagree about entry " + conflictIndex
                    + ", so they have different histories, as after a rollback; omit the outdated ones");
        }
        terms.putAll(uncommittedTail(committed));
        long highestCommit = members.stream().mapToLong(member -> member.highestCommit).reduce(committed, Math::max);
        return new ProvenLog(terms, highestCommit, Math.max(highestCommit, endOfNewestTerm()));
    }

    private void commitPrevious(LeaderLog log) {
        if (log.previous != null) {
            if (log.first != log.previousIndex + 1) {
                conflict(log.first);
            }
            log.previous.committed = Math.max(log.previous.committed, Math.min(log.committed, log.previousIndex));
        }
    }

    /// The terms after the commit index. If the newest term cannot be placed, an older one counts up to where that term has replaced it.
    private Map<Long, Long> uncommittedTail(long committed) {
        long limit = Long.MAX_VALUE;
        for (LeaderLog newest : leaders.descendingMap().values()) {
            long last = Math.min(newest.last, limit);
            if (last < Math.max(newest.first, committed + 1)) {
                continue;
            }
            Map<Long, Long> tail = new TreeMap<>(Map.of(last + 1, 0L));
            for (LeaderLog log = newest; log != null; log = log.first > committed ? log.previous : null) {
                tail.putIfAbsent(Math.max(log.first, committed + 1), log.term);
                if (log.first <= committed + 1 && log.committed == committed) {
                    return Map.copyOf(tail);
                }
            }
            limit = newest.first > committed ? newest.first - 1 : limit;
        }
        return Map.of();
    }

    private long endOfNewestTerm() {
        LeaderLog newest = leaders.isEmpty() ? new LeaderLog(0) : leaders.lastEntry().getValue();
        return members.stream().filter(member -> member.term >= newest.term).mapToLong(member -> member.unreadEnd).reduce(newest.last,
                Math::max);
    }

    /// Follows the end of one member's log through its records.
    private final class MemberLog implements LogSalvage.SalvageVisitor {
        private final List<Long> receivedIndexes;
        /// The owner of the last entry that was read in this segment.
        private @Nullable LeaderLog tip;
        private long tipIndex;
        private long unreadableBytes;
        private long commit;
        private long highestCommit;
        private long term;
        /// The least end of the log if its last entries are unreadable, otherwise 0.
        private long unreadEnd;

        MemberLog(List<Long> receivedIndexes) {
            this.receivedIndexes = receivedIndexes;
        }

        @Override
        public void segment() {
            tip = null;
            commit = 0;
        }

        @Override
        public void batch(long lastIndex) {
            unreadEnd = lastIndex == tipIndex ? 0 : lastIndex;
        }

        @Override
        public void unreadable(long bytes) {
            unreadableBytes += bytes;
        }

        @Override
        public void endIsLost() {
            unreadEnd = Math.max(unreadEnd, tipIndex + 1);
        }

        @Override
        public void record(LogRecord record) {
            switch (record) {
                case LogRecord.AppendedEntry(Entry entry) -> append(entry);
                case LogRecord.Truncated(long index, long lastTerm) -> endAt(index, lastTerm);
                case LogRecord.SnapshotTaken(SnapshotMetadata snapshot) -> committed(snapshot);
                case LogRecord.SnapshotInstalled(SnapshotMetadata snapshot) -> {
                    committed(snapshot);
                    endAt(snapshot.index(), snapshot.term());
                }
                case LogRecord.HardStateSet(HardState state) -> {
                    commit = state.commit();
                    highestCommit = Math.max(highestCommit, commit);
                    term = Math.max(term, state.term());
                }
            }
            if (tip != null && unreadableBytes == 0) {
                tip.committed = Math.max(tip.committed, Math.min(commit, tipIndex));
            }
        }

        private void append(Entry entry) {
            boolean isTipKept = unreadableBytes == 0
                    || (unreadableBytes < LogSalvage.REPLACEMENT_BYTES_MIN && !receivedIndexes.contains(tipIndex));
            if (tip != null && isTipKept && entry.index() == tipIndex + 1 && entry.term() > tip.term) {
                LeaderLog log = seen(entry.index(), entry.term());
                if (log.previous != null && (log.previous.term != tip.term || log.previousIndex != tipIndex)) {
                    conflict(entry.index());
                }
                log.previous = tip;
                log.previousIndex = tipIndex;
            }
            endAt(entry.index(), entry.term());
        }

        private void endAt(long index, long lastTerm) {
            tip = seen(index, lastTerm);
            tipIndex = index;
            term = Math.max(term, lastTerm);
            unreadableBytes = 0;
            unreadEnd = 0;
        }
    }
}
