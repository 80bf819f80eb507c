package dev.raftd.server.replica.loop;

import dev.raftd.server.store.members.MemberView;
import java.util.function.LongSupplier;

/// The published view and the time, which all parts of the raft loop share. Only the loop changes them; any thread may read them, unless a
/// method says otherwise.
final class LoopState {
    private final LongSupplier appliedTerm;
    private volatile MemberView view;
    private volatile long tick;
    private volatile boolean hasLed;

    LoopState(MemberView view, LongSupplier appliedTerm) {
        this.view = view;
        this.appliedTerm = appliedTerm;
    }

    MemberView view() {
        return view;
    }

    void publish(MemberView next) {
        view = next;
    }

    /// Ticks since startup.
    long tick() {
        return tick;
    }

    /// Counts a tick, and returns the new time.
    long advance() {
        long now = tick + 1;
        tick = now;
        return now;
    }

    /// The term of the last applied entry. Only on the loop.
    long appliedTerm() {
        return appliedTerm.getAsLong();
    }

    /// Whether this member leads and has applied an entry of its term, and thus all entries of its predecessors. Only on the loop.
    boolean isEstablishedLeader() {
        return view.leads() && appliedTerm() == view.term();
    }

    /// Call it after entries were applied, and before their clients get an answer.
    void applied() {
        if (!hasLed && isEstablishedLeader()) {
            hasLed = true;
        }
    }

    /// Whether the store has reached an entry that this process appended as the leader.
    boolean hasLed() {
        return hasLed;
    }
}
