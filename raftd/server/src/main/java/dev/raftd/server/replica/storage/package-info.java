/// Keeps a replica's state on its disk: writes the log, takes and loads snapshots, and reads large values from both.
///
/// 1. The responses of a MsgStorageAppend are sent only after its sync.
/// 2. Data that is damaged or cannot be read stops the member.
///
/// Threads: the `log-writer` runs [LogWriter]. The raft loop decides when to take a snapshot, and a background executor writes it.
///
/// ## Decisions
///
/// - *Snapshots are offered only where they help.* A follower ignores a snapshot whose configuration does not contain it. So the replica
///   withholds a snapshot taken before the member was added, and takes a new one.
@NullMarked
package dev.raftd.server.replica.storage;

import org.jspecify.annotations.NullMarked;
