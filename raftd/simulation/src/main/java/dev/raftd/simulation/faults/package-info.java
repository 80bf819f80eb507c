/// Injects the faults of machines, disks, the network and the membership.
///
/// The main scenario gives the [Nemesis] a plan; the scripts of the others ask it for one strike at a time. Each fault has its own random
/// numbers, so omitting one from a plan does not change the others.
///
/// Threads: confined to the thread of the simulation.
@NullMarked
package dev.raftd.simulation.faults;

import org.jspecify.annotations.NullMarked;
