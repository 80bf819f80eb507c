package dev.raftd.raft;

import dev.raftd.raftpb.HardState;

/// The basic state of a node. Creating it is cheap.
///
/// @param lead           the leader of the term, 0 if unknown
/// @param leadTransferee the target of an ongoing leadership transfer, 0 for none
public record BasicStatus(long id, HardState hardState, long lead, StateType state, long applied, long leadTransferee) {
    public long term() {
        return hardState.term();
    }

    public long vote() {
        return hardState.vote();
    }

    public long commit() {
        return hardState.commit();
    }
}
