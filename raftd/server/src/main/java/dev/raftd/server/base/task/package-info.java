/// What all repeated work has in common: its row in the table of tasks, its back-off, and the record of its failure.
///
/// Threads: none, and no clock. `upkeep.Tasks` runs the rows in the daemon, and the simulation runs those of a backup and a copy.
@NullMarked
package dev.raftd.server.base.task;

import org.jspecify.annotations.NullMarked;
