/// Keeps the backlog of one connection from delaying the requests of the others. It refuses nothing, and does nothing while no other
/// connection would gain.
///
///     turns.submit(connection, sizeBytes, done -> propose(write, done));   // starts now, or when it is the connection's turn
///     out.pauseBy(share.pauses(connection));                               // slows down a large response
///
/// 1. The log is a queue, so a write waits for all that were proposed before it. [WriteTurns] therefore keeps a backlog in front of the log.
/// 2. How many writes the log can take without getting slower depends on the disks and the network. [WriteWindow] measures it.
/// 3. Large responses compete for the processors, not for the log. [ReadShare] limits their share.
///
/// Threads: thread-safe. Nothing blocks.
@NullMarked
package dev.raftd.server.fair;

import org.jspecify.annotations.NullMarked;
