/// Simulates a whole cluster in one thread and in virtual time: runs the production code with simulated disks, networks, clocks, faults and
/// clients, and checks invariants after every step.
///
///     seed ──> SeededRandom ──forks──> RunParameters            plan of PlannedFaults     the clients' operations
///                                 │                             │                         │
///     EventQueue (virtual time) <─┴── Nemesis: kill, cut, damage … ── SimClient ──────────┤ Requests
///        │ one event at a time                                                            v
///        ├── SimProcess ── ReplicaTurns: loop turn, log writer's turn ── Replica, SegmentedLog, Recovery, SnapshotStore: as in raftd
///        │       └── SimTransport ── MemoryPort: frames, handshakes, checks: as in raftd ── SimLink ── SimConnection ── SimNet
///        └── SimNode ── SimDisk: crash copies, failed syncs, full disk, damage
///     Rules: LogRules, DurabilityRules, StoreRules, ElectionRules, ClientRecords ──> Violation
///     end of the run: RecoveryPhase (heals a quorum, then all; FailoverCheck; MemberFault) ── FinalChecks (histories, reopened disks)
///
/// 1. A run is fully determined by its seed and its `SimOptions`, on every machine and in every JVM.
/// 2. A sync blocks its caller in virtual time; meanwhile all other events continue, including other threads of the same process
///    (`EventQueue.sleep`).
/// 3. Faults are planned before the run, and each has its own random numbers. Omitting one does not change the others: see [Shrinker].
/// 4. Messages that a process has sent can arrive after it has ended; unsynced data can be lost in a power failure.
/// 5. A process may stop only because of its own injected faults; anything else is a violation. Any read of a value can stop it, so clients
///    read through `SimProcess.readValues`, and checks through `SimProcess.observe`.
/// 6. No part of a fault takes effect after the fault phase (`World.faultAfter`), so that the recovery phase is undisturbed.
///
/// `RepairSimulation` is a separate, simpler scenario for `--self-repair`, in which machines outlive their volumes and member ids.
///
/// The simulation reads no real clock, draws random numbers only from `SeededRandom`, and never iterates over a hash map. Only [SeedRun]
/// starts threads.
///
/// Threads: a simulation is confined to one thread. [SeedRun] runs many simulations in parallel.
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
