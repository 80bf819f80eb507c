/// Checks the invariants of the main scenario after every step, and at the end of a run.
///
/// [Rules] observes the world, and calls one class for each group of invariants. They assume one history, in which each member has the id
/// of its machine. Clients add their own invariants as [ResponseRules].
///
/// Threads: confined to the thread of the simulation.
@NullMarked
package dev.raftd.simulation.rules;

import org.jspecify.annotations.NullMarked;
