/// The membership as values: the state that a member publishes, and a requested change. `replica.membership` decides with them.
///
/// Threads: all types are immutable.
@NullMarked
package dev.raftd.server.store.members;

import org.jspecify.annotations.NullMarked;
