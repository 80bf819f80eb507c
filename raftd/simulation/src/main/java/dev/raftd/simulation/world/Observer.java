package dev.raftd.simulation.world;

import dev.raftd.raftpb.Message;
import java.util.function.BooleanSupplier;

/// Sees the steps of all processes. A scenario's rules implement it.
public interface Observer {
    Observer NONE = new Observer() {};

    /// A process has started.
    default void started(SimProcess process) {}

    /// Called within a turn, before the member acts on the commit.
    default void committed(SimProcess process, long index) {}

    /// Runs one turn of the raft loop, and returns its result.
    default boolean turn(SimProcess process, BooleanSupplier loop) {
        return loop.getAsBoolean();
    }

    /// Called after the first turn of a loop, and then regularly.
    default void inspected() {}

    default void afterLoop(SimProcess process) {}

    /// Called before each disk write, because one turn of the log writer may sync several times and report each sync to the loop.
    default void beforeWriting(SimProcess process) {}

    default void afterWriting(SimProcess process) {}

    default void sending(SimProcess process, Message m) {}

    default void received(SimProcess process, Message m) {}

    /// A process accepted a connection.
    default void connected(SimProcess from, SimProcess to) {}

    default void powerCut(SimNode node) {}
}
