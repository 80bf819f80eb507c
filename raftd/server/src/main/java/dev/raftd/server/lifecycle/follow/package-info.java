/// Keeps a cluster a live copy of an etcd or another raftd: its source. The copy is an ordinary client of the source, and can replace it.
///
///     CopyDriver driver = new CopyDriver(settings, host, dialer, time);
///     driver.tasks().forEach(task -> thread(() -> { while (true) { pause(task.run().getAsLong()); } }));
///
///     source ── one watch on all keys ──────────> EventCopier ───┐
///            ── its revision, twice a second ───> SourceMonitor ─┼── FollowCommand ──> log ──> store
///            ── compaction, leases, users ──────> SourcePolls ───┤
///            ── its users, once per batch ──────> SourceUsers ───┤
///            ── HashKV, on request ─────────────> CopyVerifier ──┘
///            ── its revision, once per batch ───> SourceReads: linearizable reads, on every member
///            <─ the changes of clients ───────── CopyForwarder, on every member
///            <─ a CORRUPT alarm: the fence ───── SwitchRun, after SwitchChecks; SwitchWatchdog gives it up, and SourceFence clears it
///            ── the time left of its leases ────> InheritedLeases: after the switch
///
/// 1. At each of its revisions, the copy has the keys that the source had at that revision. It never skips one.
/// 2. A copy stops, for good, only on proof that no member of the source that answers continues its history. It retries after every other failure.
/// 3. A linearizable read returns nothing older than the source had when the read began, or it fails.
/// 4. Leases, users and compactions make no event, so they follow within a poll. Only events delete keys.
/// 5. The reported lag is 0 only while the source answers.
/// 6. A copy is promoted only by an operator, and not while its source answers. Any other answer needs a second decision.
/// 7. A forwarded write is sent at most once, and is acknowledged only when the copy has it.
/// 8. A switch commits only behind a proven fence, at the source's last revision. A fence is cleared only after its switch was given up in the log.
/// 9. After a switch, a lease expires only when no client can still rely on a renewal by the source.
/// 10. An event, a lease, a linearizable read and a forwarded call wait until the copy has the users that the source had after their
///     arrival, unless its authentication was disabled then. If the source cannot tell, they keep waiting or fail.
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
/// - *A switch is a row in the store, too, but belongs to the term of its request.* No later leader pauses the writes by surprise.
/// - *The source returns only the revision of a forwarded write.* The copy reads the result from its own history, which also proves that it has the write.
/// - *Keep-alives do not wait for a switch.* A fenced source still renews leases, and they must be alive there if the switch is undone.
/// - *The fences of one copy count up from a random number.* So one row identifies the late alarms of all earlier attempts.
/// - *A read with an invalid token shows that authentication is disabled.* Unlike `AuthStatus`, it adds no entry to etcd's log.
/// - *Only the last event of each key is compared after a reconnect.* A compaction at that revision drops the others.
/// - *Another cluster id stops the copy only if all of its stored URLs report it.* One replaced machine or a mistyped flag proves nothing
///   about the source, and a stop costs a new import and a new archive.
@NullMarked
package dev.raftd.server.lifecycle.follow;

import org.jspecify.annotations.NullMarked;
