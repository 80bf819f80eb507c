/// A replicated map that shows how to run the Raft library with a disk and a network. common/README.md explains how to start it.
///
/// [FileStore] and [SocketTransport] use neither each other nor [ReplicatedMap], so each can be copied alone.
///
/// Threads: the main thread owns the node, the store and the map. The transport and the console pass work to it through a queue.
@NullMarked
package dev.raftd.example;

import org.jspecify.annotations.NullMarked;
