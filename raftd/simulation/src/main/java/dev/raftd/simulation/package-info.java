/// Simulates whole clusters in one thread and in virtual time: runs the production code with simulated disks, networks, clocks, faults and
/// clients, and checks invariants after every step. This package runs many seeds, shrinks a failing one, and reports it.
///
///     scenarios     the scripts: the main one, and those of starts, self-repair, the backup and a copy
///     deployment    members that decide how to start, with their archive and their source
///     clients       the clients of the main scenario
///     rules         its invariants, with `check` for the clients' histories
///     faults        what can strike in any scenario
///     world         machines, processes, disks, the network and the time
///
/// Each package uses only those below it.
///
/// 1. A run is fully determined by its seed and its options, on every machine and in every JVM.
/// 2. The simulation draws random numbers only from its seed, and never iterates over a hash map. Only [SimulationRunner] reads a real
///    clock.
///
/// Threads: one thread of a simulation runs at a time. [SeedRun] runs many simulations in parallel.
///
/// ## Decisions
///
/// - *Mutants test the simulation.* `raftd/simulation/src/test/resources/sim/mutants.txt` lists small changes to the sources, each a mistake that a
///   Raft implementation could contain. `MutantTest` compiles them in memory and expects a violation. If two checks protect against the
///   same mistake, the mutant removes both. `-Dmutants.search=all` writes the seeds and the rules that found each mutant to
///   `mutants-found.txt`.
@NullMarked
package dev.raftd.simulation;

import org.jspecify.annotations.NullMarked;
