/// Keeps the backlog of one connection from delaying the requests of the others. It refuses nothing, and does nothing while
/// requests are fast.
///
///     turns.submit(connection, sizeBytes, done -> propose(write, done));   // starts now, or when it is the connection's turn
///     out.pauseBy(share.pauses(connection));                               // slows down a large response
///
/// 1. The log is a queue, so a write waits for all that were proposed before it. [WriteTurns] therefore keeps a backlog in front of the log.
/// 2. The log is fast only with large batches, and their size depends on the disks and the network. [WriteWindow] therefore holds back
///    only those writes that would add more than some milliseconds to every other write.
/// 3. Large responses compete for the processors, not for the log. [ReadShare] limits their share.
///
/// Threads: thread-safe. Nothing blocks.
@NullMarked
package dev.raftd.server.access.fair;

import org.jspecify.annotations.NullMarked;
