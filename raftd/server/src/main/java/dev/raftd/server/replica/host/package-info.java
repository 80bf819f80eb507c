/// Defines what a replica needs from the process that runs it: its configuration, a transport, listeners, and a way to halt.
///
/// This package uses no other package of the replica, so all of them can use it.
///
/// Threads: the configuration is immutable. Each interface says which threads call it. A [WakeUpBatch] belongs to the thread that opens it.
@NullMarked
package dev.raftd.server.replica.host;

import org.jspecify.annotations.NullMarked;
