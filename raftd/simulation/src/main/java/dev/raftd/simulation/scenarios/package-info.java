/// The scripts of the simulation; each `run` plays one seed.
///
/// [Simulation] is the main scenario: random clients under a plan of faults, then a [RecoveryPhase]. [SitesSimulation] puts its members
/// into several sites. The others play episodes on a deployment, and let the nemesis strike in between. Each lists its own invariants.
///
/// Threads: confined to the thread of the simulation.
@NullMarked
package dev.raftd.simulation.scenarios;

import org.jspecify.annotations.NullMarked;
