/// The clients of the main scenario, which write, read, watch, hold leases and change users, and check their answers.
///
/// [SimClients] joins them with the rules. Each client has its own random numbers.
///
/// Threads: confined to the thread of the simulation.
@NullMarked
package dev.raftd.simulation.clients;

import org.jspecify.annotations.NullMarked;
