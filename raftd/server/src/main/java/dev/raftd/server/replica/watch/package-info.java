/// Reports changes of keys, in order and without gaps.
///
///          raft loop: publish ─> Watches.changed() ─┐
///                                                   v
///     watcher <─ WatchReceiver <─ Watches: new changes ─> RangeIndex ─> watches that are up to date
///                                     └─> a watch that is behind reads the store's changes by itself
///
/// `watches.watch(new WatchRequest(keys, fromRevision), receiver)` starts a watch from any revision that is not compacted.
///
/// 1. A watch is a position in the store's changes and a filter. It has no buffer, so a slow watcher costs nothing and delays no others.
/// 2. A watcher receives every change of its keys once, in the order of revisions, and all changes of one revision together.
/// 3. Progress to a revision is reported only after all changes up to that revision have been reported.
/// 4. Matching a change takes one lookup in the watched ranges, not a scan of all watches.
/// 5. A batch of events fits into a gRPC message of 4 MiB, unless the receiver asks for more. A larger revision is a [LargeRevision].
/// 6. Catching up costs time for the watch's own changes, not for those of other keys: see [HistoryReader].
///
/// This package never waits for a watcher, keeps no view of the store open between tasks, and reads no clock.
///
/// Threads: everything runs on one sequential executor, receivers included. The methods of [Watches] and [Watch] may be called on any
/// thread, except for [Watches#start] and [Watches#end].
@NullMarked
package dev.raftd.server.replica.watch;

import org.jspecify.annotations.NullMarked;
