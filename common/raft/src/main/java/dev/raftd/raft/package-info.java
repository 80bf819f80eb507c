/// The Raft state machine: handles messages, ticks and proposals of one node, and returns the resulting work.
///
///     tick, propose, step(Message) ─> RawNode ─> Raft ─> Role (Follower | Candidate | Leader)
///                                        │         └─> RaftLog = Storage (stable) + Unstable
///     Ready{state, entries, messages} <──┘
///
/// 1. A run is fully determined by its inputs. The core has no clock, threads, IO or randomness; election timeouts come from [Config].
/// 2. `snapshot <= applied <= applying <= committed <= last`, and `first <= unstable.offset <= last + 1`.
/// 3. Term and commit index never decrease. A node votes at most once per term.
/// 4. [Ready] contains a message only together with, or after, the state that the message depends on.
///
/// The core never blocks, never iterates over a hash map and never throws for an expected outcome.
///
/// Threads: a [RawNode] and everything it owns are confined to one thread at a time.
@NullMarked
package dev.raftd.raft;

import org.jspecify.annotations.NullMarked;
