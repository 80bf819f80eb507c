package dev.raftd.simulation.rules;

import dev.raftd.raftpb.Entry;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.simulation.world.SimProcess;

/// The invariants of one kind of client.
public interface ResponseRules {
    /// Called when a leader appends an entry.
    default void proposed(SimProcess leader, Entry e) {}

    /// Called when a committed command is applied.
    default void committed(Entry e, Command command) {}

    void check(SimProcess process, StoreView store);
}
