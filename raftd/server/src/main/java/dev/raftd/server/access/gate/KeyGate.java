package dev.raftd.server.access.gate;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.ProposeResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.raft.EntryId;
import dev.raftd.server.access.gate.Meter.MeteredCall;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.network.net.LargeResponses;
import dev.raftd.server.network.net.ReadPool;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.pending.KeyWriteReply;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.LargeResult;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.StoreAlarm;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.server.store.mvcc.KeyVersion;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads and writes of keys. Thread-safe.
public final class KeyGate {
    private static final Logger LOG = LoggerFactory.getLogger(KeyGate.class);
    private static final int DISK_READS_MAX = 16;

    private final Guard guard;
    private final RequestLimits limits;
    private final ReadPool pool;
    /// Runs the small reads that may wait for the disk.
    private final DiskReads diskReads = new DiskReads(diskReadPool(), DISK_READS_MAX, System::nanoTime);
    private final HeldViews views;
    private final Budget sorts;

    KeyGate(Guard guard, RequestLimits limits, ReadPool pool, HeldViews views, Budget sorts) {
        this.guard = guard;
        this.limits = limits;
        this.pool = pool;
        this.views = views;
        this.sorts = sorts;
    }

    void tick() {
        diskReads.tick();
    }

    /// Starts a thread only if none is idle, and lets them end when they are not needed.
    private static Executor diskReadPool() {
        return new ForkJoinPool(DISK_READS_MAX, owner -> {
            ForkJoinWorkerThread thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(owner);
            thread.setName("value-read");
            return thread;
        }, null, true);
    }

    /// Like [#read(Caller, KeyRange, boolean, Reply)], but first brings the small values of a query into the cache, so that the receiver need
    /// not wait for the disk.
    ///
    /// @param wanted selects one of the keys
    public void read(Caller caller, KeyRange keys, RangeQuery wanted, boolean serializable, Reply<KeyView> unmetered) {
        MeteredCall call = guard.meter().read(caller, keys.from());
        Reply<KeyView> reply = call.untilFailure(unmetered);
        guard.read(caller, new Action.ReadKeys(keys), serializable, reply, view -> {
            KeyView result = new KeyView(view, List.of(keys), views, call);
            if (!mayNeedDisk(view, wanted)) {
                reply.ok(result);
                return;
            }
            diskReads.execute(() -> finish(view, reply, () -> {
                result.scan(wanted).forEach(version -> {
                    if (version.valueSize() < LargeResponses.LARGE_BYTES) {
                        version.remembered();
                    }
                });
                return result;
            }));
        });
    }

    private static boolean mayNeedDisk(StoreView view, RangeQuery query) {
        if (!view.hasValuesOnDisk() || view.check(query.revision()) != null) {
            return false;
        }
        if (!query.keys().isSingle()) {
            return true;
        }
        KeyVersion version = version(view, query);
        return version != null && version.needsDisk();
    }

    /// The version that a query for a single key finds.
    private static @Nullable KeyVersion version(StoreView view, RangeQuery query) {
        return view.version(query.keys().from(), query.revision() == 0 ? view.revision() : query.revision());
    }

    /// A view of a range: linearizable or, if `serializable`, as of this member's applied index.
    public void read(Caller caller, KeyRange keys, boolean serializable, Reply<KeyView> unmetered) {
        MeteredCall call = guard.meter().read(caller, keys.from());
        Reply<KeyView> reply = call.untilFailure(unmetered);
        guard.read(caller, new Action.ReadKeys(keys), serializable, reply, view -> reply.ok(new KeyView(view, List.of(keys), views, call)));
    }

    /// Like [#read(Caller, KeyRange, boolean, Reply)], but for those parts of the range that the caller may read; see [KeyView#partsOf].
    public void readPermitted(Caller caller, KeyRange keys, boolean serializable, Reply<KeyView> unmetered) {
        MeteredCall call = guard.meter().read(caller, keys.from());
        Reply<KeyView> reply = call.untilFailure(unmetered);
        List<KeyRange> parts = keys.partsIn(Policy.readable(caller, guard.auth()));
        // the permissions may change before the view is taken, so the guard checks each part again
        Write reads = new Write(List.of(), parts.stream().<Operation>map(RangeQuery::of).toList(), List.of());
        guard.read(caller, new Action.Run(reads), serializable, reply, view -> reply.ok(new KeyView(view, parts, views, call)));
    }

    /// Runs a read-only transaction without the log.
    ///
    /// @param loop runs the read if it is small, and the reply; the raft loop, on which a read is confirmed, should do neither
    public void read(Caller caller, Write transaction, boolean serializable, ResponseLoop loop, Reply<Answer> unmetered) {
        MeteredCall call = guard.meter().read(caller, transaction);
        Reply<Answer> reply = call.until(unmetered, KeyGate::endIfSmall);
        if (isRefused(limits.check(transaction), reply)) {
            return;
        }
        guard.read(caller, new Action.Run(transaction), serializable, reply, view -> {
            if (getsSmallValueFromDisk(view, transaction)) {
                diskReads.execute(() -> finish(view, reply,
                        () -> {
                            CommandResult done = new CommandResult(view.appliedIndex(), 0, view.read(transaction));
                            return open(view, call, SmallResults.keepOrDefer(done, transaction, loop));
                        }));
            } else {
                answer(view, transaction, loop, call, reply,
                        () -> new CommandResult(view.appliedIndex(), 0, view.readIfSmall(transaction)));
            }
        });
    }

    /// This is the most frequent read of a large store. It skips the event loop, which would only find out that it needs the disk.
    private static boolean getsSmallValueFromDisk(StoreView view, Write transaction) {
        if (!view.hasValuesOnDisk() || !transaction.compares().isEmpty() || transaction.operations().size() != 1
                || !(transaction.operations().getFirst() instanceof RangeQuery query)) {
            return false;
        }
        if (!query.keys().isSingle() || query.detail() != RangeQuery.Detail.KEYS_AND_VALUES || view.check(query.revision()) != null) {
            return false;
        }
        KeyVersion version = version(view, query);
        return version != null && version.size() < LargeResponses.LARGE_BYTES && version.needsDisk();
    }

    /// Runs a transaction through the log.
    ///
    /// @param requestId a write repeated with the same id takes effect once; null if the caller does not repeat it
    /// @param loop      opens a large result
    public void write(Caller caller, Write write, @Nullable RequestId requestId, ResponseLoop loop, Reply<Answer> unmetered) {
        if (write.isReadOnly() && (guard.isCopy() || guard.withholdsData() != null)) {
            // the log of a copy, or of an outdated store, does not make a read linearizable
            read(caller, write, false, loop, unmetered);
            return;
        }
        MeteredCall call = guard.meter().write(caller, write);
        Reply<Answer> reply = call.until(unmetered, KeyGate::endIfSmall);
        if (isRefused(limits.checkForLog(write), reply)) {
            return;
        }
        guard.writeInTurn(caller, write, requestId, null, reply.after((CommandResult applied) -> {
            CommandResult done = SmallResults.keepOrDefer(applied, write, loop);
            if (done.result() instanceof WriteResult.DeferredRead) {
                // taken before the next entries are applied, because one of them may compact the data
                answer(guard.store(), write, loop, call, reply, () -> done);
            } else {
                reply.ok(new Answer.Small(done));
            }
        }));
    }

    /// A large answer is booked when it has been sent.
    private static void endIfSmall(MeteredCall call, Answer answer) {
        if (answer instanceof Answer.Small(CommandResult done)) {
            call.end(done.result());
        }
    }

    /// Like [#write(Caller, Write, RequestId, ResponseLoop, Reply)], for a transaction that returns only a few keys.
    public void writeAndCollect(Caller caller, Write write, @Nullable RequestId requestId, Reply<CommandResult> reply) {
        write(caller, write, requestId, pool::execute, reply.after((Answer answer) -> reply.ok(switch (answer) {
            case Answer.Small(CommandResult done) -> done;
            case Answer.Large large -> new CommandResult(0, 0, large.collect());
        })));
    }

    /// Deletes the key with which a call waits for a lock or an election, even if its caller has lost the permission since it queued.
    /// Otherwise, the key would become the owner and block the queue until its lease ends.
    ///
    /// @param createRevision from the caller's own permitted write of the key; a key with another one is kept
    /// @param afterwards     also runs if the deletion fails
    public void leaveQueue(Caller caller, Bytes key, long createRevision, Runnable afterwards) {
        KeyRange keys = KeyRange.of(key);
        Compare sameKey = new Compare(keys, Compare.Relation.EQUAL, new Compare.CreateRevision(createRevision));
        guard.writeAsMember(caller, new Write(List.of(sameKey), List.of(new Operation.Delete(keys, false)), List.of()), afterwards);
    }

    /// Answers with a result, and closes the view unless the result is large.
    private void answer(StoreView view, Write write, ResponseLoop loop, MeteredCall call, Reply<Answer> reply,
            Supplier<CommandResult> result) {
        Executor first = write.comparesRanges() ? pool : view.hasValuesOnDisk() && write.comparesValues() ? diskReads : loop;
        first.execute(() -> finish(view, reply.after((CommandResult done) -> {
            if (done.result() instanceof WriteResult.DeferredRead deferred && deferred.isSmall()) {
                diskReads.execute(() -> finish(view, reply, () -> {
                    CommandResult read = new CommandResult(done.index(), done.term(), view.read(deferred));
                    return open(view, call, SmallResults.keepOrDefer(read, write, loop));
                }));
            } else {
                finish(view, reply, () -> open(view, call, SmallResults.keepOrDefer(done, write, loop)));
            }
        }), result));
    }

    /// Replies with what is read from a view. If that fails, closes the view.
    private static <T> void finish(StoreView view, Reply<T> reply, Supplier<T> read) {
        T value;
        try {
            value = read.get();
        } catch (RuntimeException e) {
            LOG.error("cannot read the result of a transaction", e);
            view.close();
            reply.failed(Failure.unknown(ErrorCode.INTERNAL, "an internal error occurred; see the member's log"));
            return;
        }
        if (value instanceof Answer.Small) {
            view.close();
        }
        reply.ok(value);
    }

    private Answer open(StoreView view, MeteredCall call, CommandResult done) {
        if (!(done.result() instanceof WriteResult.DeferredRead deferred)) {
            return new Answer.Small(done);
        }
        LargeResult large = view.open(deferred);
        call.compared(large == null || large.succeeded());
        if (large != null) {
            call.scanned(view.keysToScan(large.succeeded() ? deferred.write().operations() : deferred.write().otherwise()));
        }
        if (deferred.revision() > deferred.before()) {
            call.changed(deferred.revision());
        }
        return large == null
                ? new Answer.Small(new CommandResult(done.index(), done.term(), new WriteResult.AppliedBefore(deferred.revision())))
                : new Answer.Large(large, view, views, sorts, call);
    }

    /// Writes a single key. Fails if the write's condition does not hold.
    public void write(Caller caller, KeyWrite write, @Nullable RequestId requestId, Reply<WriteResponse> reply) {
        writeKey(caller, write, requestId, null, reply);
    }

    /// Writes a single key, but answers as soon as its entry is in this member's log. Limits, accounts and the audit log follow the write
    /// to its end.
    public void propose(Caller caller, KeyWrite write, Reply<ProposeResponse> reply) {
        AtomicBoolean isAnswered = new AtomicBoolean();
        Reply<ProposeResponse> first = result -> {
            if (!isAnswered.getAndSet(true)) {
                reply.answer(result);
            }
        };
        writeKey(caller, write, null, entry -> first.ok(new ProposeResponse(entry.index(), entry.term())),
                first.after((WriteResponse done) -> first.ok(new ProposeResponse(done.index(), done.term()))));
    }

    private void writeKey(Caller caller, KeyWrite write, @Nullable RequestId requestId, @Nullable Consumer<EntryId> appended,
            Reply<WriteResponse> reply) {
        Write command = write.command();
        Reply<CommandResult> converted = guard.meter().write(caller, command).until(new KeyWriteReply(reply), KeyGate::end);
        if (!isRefused(limits.checkForLog(write), converted)) {
            guard.writeInTurn(caller, command, requestId, appended,
                    converted.after((CommandResult done) -> converted.ok(done.complete(guard::store))));
        }
    }

    static void end(MeteredCall call, CommandResult done) {
        call.end(done.result());
    }

    /// Opens a client session, whose id is the index in the result.
    public void openSession(Caller caller, Reply<CommandResult> reply) {
        guard.write(caller, new Command.OpenSession(), null, guard.meter().write(caller).until(reply, KeyGate::end));
    }

    /// Drops the versions that were superseded before a revision. Revision 0 succeeds until the first compaction, as in etcd.
    public void compact(Caller caller, long revision, Reply<CommandResult> unmetered) {
        Reply<CommandResult> reply = guard.meter().write(caller).until(unmetered, KeyGate::end);
        guard.read(caller, Action.Administration.COMPACT, true, reply, view -> {
            WriteResult known;
            try (view) {
                known = resultWithoutLog(view, revision);
            }
            if (known == null) {
                guard.write(caller, new Command.Compact(revision), null, reply);
            } else {
                reply.ok(new CommandResult(0, 0, known));
            }
        });
    }

    private static @Nullable WriteResult resultWithoutLog(StoreView view, long revision) {
        // the store does not check this alarm for compactions, because automatic compaction must continue
        if (view.alarms().stream().anyMatch(alarm -> alarm.cause() == StoreAlarm.AlarmCause.CORRUPT)) {
            return new WriteResult.WriteRefused(view.revision(), StoreRefusal.CORRUPT);
        }
        return revision == 0 && view.compactedRevision() == 0 ? new WriteResult.Applied(view.revision(), true, List.of()) : null;
    }

    private static boolean isRefused(@Nullable Failure failure, Reply<?> reply) {
        if (failure != null) {
            reply.failed(failure);
        }
        return failure != null;
    }
}
