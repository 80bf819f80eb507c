/// Keeps a cluster a live copy of an etcd or another raftd: its source. The copy is an ordinary client of the source, and only reads.
///
///     CopyDriver driver = new CopyDriver(settings, host, dialer, time);
///     driver.tasks().forEach(task -> thread(() -> { while (true) { pause(task.run().getAsLong()); } }));
///
///     source ── one watch on all keys ──────────> EventCopier ───┐
///            ── its revision, twice a second ───> SourceMonitor ─┼── FollowCommand ──> log ──> store
///            ── compaction, leases, users ──────> SourcePolls ───┤
///            ── HashKV, on request ─────────────> CopyVerifier ──┘
///            ── its revision, once per batch ───> SourceReads: linearizable reads, on every member
///
/// 1. At each of its revisions, the copy has the keys that the source had at that revision. It never skips one.
/// 2. A copy stops, for good, only on proof that no member of the source that answers continues its history. It retries after every other failure.
/// 3. A linearizable read returns nothing older than the source had when the read began, or it fails.
/// 4. Leases, users and compactions make no event, so they follow within a poll. Only events delete keys.
/// 5. The reported lag is 0 only while the source answers.
/// 6. A copy is promoted only by an operator, and not while its source answers. Any other answer needs a second decision.
///
/// This package has no sockets, files, threads or clocks of its own, so the simulation runs it unchanged.
///
/// Threads: each task is confined to one thread, and has its own connection. [CopyDriver]'s other methods are thread-safe.
///
/// ## Decisions
///
/// - *The tasks block.* Each is a short loop of calls, and a download or a hash in one of them cannot delay the events.
/// - *A request for a verification is a row in the store.* Any member accepts it, it survives an election, and no HTTP request has to last
///   as long as a hash of the whole store.
/// - *Only the last event of each key is compared after a reconnect.* A compaction at that revision drops the others.
/// - *Another cluster id stops the copy only if all of its stored URLs report it.* One replaced machine or a mistyped flag proves nothing
///   about the source, and a stop costs a new import and a new archive.
@NullMarked
package dev.raftd.server.follow;

import org.jspecify.annotations.NullMarked;
