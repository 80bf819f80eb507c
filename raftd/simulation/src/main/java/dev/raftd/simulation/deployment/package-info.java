/// Runs members as an operator deploys them: with options, a service that restarts them, an archive and a source.
///
///     Deployment ── SimNode ── SimService: options ── FullDaemon: the daemon's StartRun and tasks ── SimHost, SimAddresses
///          ├── SimBackup ── SimTarget
///          ├── SimCopy ── SimSource
///          └── StartRules: the invariants of every step
///
/// Streams and snapshots use the world's links. The questions of a starting member travel on its paths, without frames. Those of a running
/// member about an address take no time, and stay unanswered across a partition or during a pause.
///
/// Threads: starts and the tasks of the archive and the copy run on fibers; one thread runs at a time.
@NullMarked
package dev.raftd.simulation.deployment;

import org.jspecify.annotations.NullMarked;
