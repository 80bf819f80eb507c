/// An event loop around a RawNode: inputs from all threads go through one mailbox, and the resulting Readys are handled one at a time.
///
///     any thread ── offer(Event), bounded ──────┐
///     storage ───── post(Event), never rejected ┴> Mailbox ──> Node.runOnce(now) ──> RawNode ──> Ready ──> ReadyHandler
///                                                                  └── ticks due by `now`                       │
///                                                        steps them immediately <── responses ──────────────────┘
///
/// 1. A turn (one call of `runOnce`) steps the queued events first, then ticks, then handles Readys. After a pause, messages from the
///    leader are therefore handled before the election timeout expires.
/// 2. Every accepted event is stepped exactly once.
/// 3. The handler proposes once per turn, so all proposals of a turn can be batched.
/// 4. A turn is finite: it handles the events queued at its start, and a limited number of ticks and Readys.
///
/// This package starts no threads, reads no clock, does no IO and never waits.
///
/// Threads: [Node#offer] and [Node#post] are thread-safe. Everything else, including event actions and handlers, runs on the
/// thread that calls [Node#runOnce] and must not block it.
@NullMarked
package dev.raftd.node;

import org.jspecify.annotations.NullMarked;
