package dev.raftd.server.replica.statecheck;

import java.util.List;
import java.util.SortedMap;

/// The local member, as the state check sees it. All methods are called on the thread that runs the check.
public interface LocalState {
    /// The members to compare.
    ///
    /// @param id             this member
    /// @param clusterId      16 hex digits
    /// @param voters         the current voters
    /// @param votersOutgoing the outgoing voters of a joint configuration; otherwise empty
    /// @param others         the other members' peer URLs, by id
    record ComparedGroup(long id, String clusterId, List<Long> voters, List<Long> votersOutgoing, SortedMap<Long, String> others) {}

    ComparedGroup group();

    HashRing hashes();

    /// Whether this member's store is known to be wrong. If so, it is not compared with the others.
    boolean isWrong();

    /// Called if all reachable members have equal stores up to at least this index.
    void storesAgree(long index);

    void storesDiffer(StateDifference difference);
}
