/// Records the journey of recent entries, that is, when each entry reached each stage on this member. Uses a fixed amount of memory.
///
///     replica: proposed, appended, sent, stored, stepped, applied, answered ──> JourneyRecorder ── entryTimes(index) ──> EntryTimes
///                                                                             (chunks of primitive arrays, a slot for index % capacity)
///
/// 1. A slot belongs to one entry, identified by index and term. It is cleared before another entry uses it.
/// 2. Each stage is recorded only the first time, not for retransmissions. A message is therefore always received after its recorded
///    send time.
/// 3. No decision depends on the recorded data.
///
/// Recording an entry allocates no memory once the chunks exist. The only clock is the configured one.
///
/// Threads: confined to the raft loop, except for [JourneyRecorder#now] and [JourneyRecorder#reported]. Other threads attach their times to
/// the message or event that they pass to the loop, so neither side blocks.
@NullMarked
package dev.raftd.server.insight.journey;

import org.jspecify.annotations.NullMarked;
