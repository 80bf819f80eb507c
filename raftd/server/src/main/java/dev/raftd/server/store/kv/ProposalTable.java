package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.Versions;
import dev.raftd.server.store.mvcc.View;
import java.nio.ByteBuffer;
import java.util.TreeMap;
import java.util.TreeSet;

/// The last proposals of each member, to recognise a proposal that arrives twice.
///
///     PROPOSALS   member(8)   [incarnation(8) sequence(8)]*, oldest incarnation first
///
/// The table changes with every entry, so its rows are written only once per batch, and this class maintains their hash.
final class ProposalTable {
    private final TreeMap<Long, ProposalHistory> members = new TreeMap<>(Long::compareUnsigned);
    private final TreeSet<Long> changed = new TreeSet<>(Long::compareUnsigned);
    private long hash;

    ProposalTable(View view) {
        view.rows(SystemTable.PROPOSALS, Bytes.EMPTY, row -> {
            long member = Contents.number(row.id());
            ProposalHistory history = ProposalHistory.NONE;
            for (ByteBuffer in = ByteBuffer.wrap(row.row().array()); in.hasRemaining();) {
                history = history.with(new ProposalOrigin(member, in.getLong(), in.getLong()));
            }
            members.put(member, history);
            hash += StateHash.of(member, history);
            return true;
        });
    }

    /// The sum of the hashes of all members' proposals.
    long hash() {
        return hash;
    }

    /// Whether no proposal was ever applied.
    boolean isEmpty() {
        return members.isEmpty();
    }

    /// The sequence number of the last proposal from this incarnation of the member, 0 if there is none.
    long lastSequence(long member, long incarnation) {
        return members.getOrDefault(member, ProposalHistory.NONE).sequence(incarnation);
    }

    /// @return false if the proposal was applied before, or arrived after a later one from the same incarnation
    boolean add(ProposalOrigin origin) {
        ProposalHistory before = members.getOrDefault(origin.member(), ProposalHistory.NONE);
        if (origin.sequence() <= before.sequence(origin.incarnation())) {
            return false;
        }
        ProposalHistory after = before.with(origin);
        hash += StateHash.of(origin.member(), after) - StateHash.of(origin.member(), before);
        members.put(origin.member(), after);
        changed.add(origin.member());
        return true;
    }

    void save(Versions versions) {
        for (long member : changed) {
            ProposalHistory history = members.get(member);
            ByteBuffer row = ByteBuffer.allocate(2 * Long.BYTES * history.last().size());
            history.last().forEach(origin -> row.putLong(origin.incarnation()).putLong(origin.sequence()));
            versions.set(SystemTable.PROPOSALS, Contents.id(member), Bytes.of(row.array()));
        }
        changed.clear();
    }
}
