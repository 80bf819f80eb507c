/// A disk in memory that crashes, fails, fills up and damages data on demand. The simulation and the daemon's tests use it.
///
/// Threads: none of its own.
@NullMarked
package dev.raftd.simulation.disk;

import org.jspecify.annotations.NullMarked;
