package dev.raftd.server.protocol.admin;

import dev.raftd.api.AcceptedArchive;
import dev.raftd.api.ApiJson;
import dev.raftd.api.ArchiveFrame;
import dev.raftd.api.ArchiveTakeover;
import dev.raftd.api.Bytes;
import dev.raftd.api.ClearedAlarm;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.KeyValue;
import dev.raftd.api.PastChange.MissingRevisions;
import dev.raftd.api.PastChange;
import dev.raftd.api.Paths;
import dev.raftd.api.Problem;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.memory.SpareStore;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.restore.ArchivedChanges;
import dev.raftd.server.lifecycle.restore.ClusterPosition;
import dev.raftd.server.lifecycle.restore.MemberArchive;
import dev.raftd.server.lifecycle.restore.RevisionTimes;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.LeaderProxy;
import dev.raftd.server.protocol.http.Query;
import dev.raftd.server.protocol.http.Route;
import dev.raftd.server.store.kv.ChangeQuery;
import dev.raftd.server.store.kv.StoreView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the routes that read the member's archive. Each request runs on a thread of its own, because it can take minutes.
public final class ArchiveEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveEndpoint.class);
    private static final int JOBS_MAX = 4;
    private static final int FRAME_BYTES = 128 << 10;
    private static final long FRAME_NANOS = 500_000_000L;

    private interface ArchiveJob {
        /// Returns the last frame before `done`.
        ArchiveFrame run(MemberArchive archive, ClusterPosition now, ArchiveStream out) throws RecoveryException, InterruptedException;
    }

    private interface ArchiveChange<T> {
        T run(MemberArchive archive) throws RecoveryException;
    }

    private final Gate gate;
    private final @Nullable MemberArchive archive;
    private final RevisionTimes times;
    private final Budget jobs;

    private ArchiveEndpoint(Gate gate, @Nullable MemberArchive archive, RevisionTimes times) {
        this.gate = gate;
        this.archive = archive;
        this.times = times;
        jobs = gate.budgets().count("archive_reads", JOBS_MAX);
    }

    /// @param archive null if the member has none
    /// @param times   consulted before the archive, which may be unreachable or behind
    public static List<Route> routes(Gate gate, @Nullable MemberArchive archive, RevisionTimes times) {
        ArchiveEndpoint endpoint = new ArchiveEndpoint(gate, archive, times);
        return List.of(Route.get(Paths.BACKUP, "backup", Access.ROOT, endpoint::list),
                Route.get(Paths.BACKUP_VERIFY, "backup_verify", Access.ROOT, endpoint::verify),
                Route.delete(Paths.BACKUP_ALARM, "backup_clear_alarm", Access.ROOT, endpoint::clearAlarm).alsoFor(ListenerRole.PEERS),
                Route.post(Paths.BACKUP_ACCEPT, "backup_accept", Access.ROOT, false, endpoint::accept),
                Route.post(Paths.BACKUP_TAKE_OVER, "backup_take_over", Access.ROOT, false, endpoint::takeOver),
                Route.get(Paths.BACKUP_REVISION, "backup_revision", Access.ROOT, endpoint::revision),
                Route.get(Paths.BACKUP_KEYS, "backup_keys", Access.ROOT, endpoint::keys),
                Route.get(Paths.BACKUP_CHANGES, "backup_changes", Access.ROOT, endpoint::changes),
                Route.get(Paths.CHANGES, "changes", Access.KEYS, new ChangesEndpoint(gate, times)::list));
    }

    /// Works without a quorum, when it is needed most.
    private void list(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        start(exchange, true, (files, now, out) -> ArchiveFrame.of(files.list(now, out::report)));
    }

    private void clearAlarm(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        Reply<ClearedAlarm> reply = exchange.reply(ApiJson.strict().writerFor(ClearedAlarm.class));
        Runnable clear = () -> gate.maintenance().clearRollbackAlarm(exchange.caller(), reply);
        if (gate.maintenance().clearingRaisesLevel()) {
            gate.maintenance().ifLeaderAcceptsRollbacks(exchange.caller(), reply,
                    () -> LeaderProxy.atLeaderWithRetry(gate, request, exchange, clear));
        } else {
            clear.run();
        }
    }

    private void accept(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        gate.maintenance().acceptArchive(exchange.caller(), reply -> startChange(MemberArchive::accept, reply),
                exchange.reply(ApiJson.strict().writerFor(AcceptedArchive.class)));
    }

    private void takeOver(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        gate.maintenance().takeOverArchive(exchange.caller(), reply -> startChange(MemberArchive::takeOver, reply),
                exchange.reply(ApiJson.strict().writerFor(ArchiveTakeover.class)));
    }

    private <T> void startChange(ArchiveChange<T> change, Reply<T> reply) {
        admit((code, detail) -> reply.failed(Failure.notApplied(code, detail)), files -> () -> {
            try {
                reply.ok(change.run(files));
            } catch (RecoveryException | RuntimeException e) {
                reply.failed(Failure.notApplied(ErrorCode.ARCHIVE_UNREADABLE, String.valueOf(e.getMessage())));
            } finally {
                jobs.release(1);
            }
        });
    }

    private void verify(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        start(exchange, false, (files, now, out) -> ArchiveFrame.of(files.verify(now, out::report)));
    }

    private void revision(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("time", "tolerance");
        long millis = required(query, "time", 0);
        long toleranceMillis = query.number("tolerance", -1, 0);
        long nowMillis = System.currentTimeMillis();
        if (millis > nowMillis) {
            throw BadRequestException.invalid("the time " + Instant.ofEpochMilli(millis) + " is in the future; the member's clock shows "
                    + Instant.ofEpochMilli(nowMillis));
        }
        // a request with a tolerance never waits for the archive
        boolean hasTolerance = toleranceMillis >= 0;
        readPosition(exchange, false, position -> {
            Long revision = archive == null && !hasTolerance
                    ? times.revisionAt(millis, position.revision())
                    : times.revisionAt(millis, position.revision(), Math.max(0, toleranceMillis));
            if (revision != null) {
                exchange.ok(Paths.NDJSON, ArchiveStream.completeResponse(ArchiveFrame.ofRevision(revision)));
            } else if (hasTolerance) {
                exchange.problem(ErrorCode.NOT_FOUND, "this member does not remember that time to within " + toleranceMillis + " ms");
            } else if (archive == null) {
                exchange.problem(ErrorCode.NO_ARCHIVE, "this member does not remember that time, and it runs without --backup-to");
            } else {
                startAt(position, exchange, (files, now, out) -> ArchiveFrame.ofRevision(files.revisionAt(millis, now, out::report)));
            }
        });
    }

    private void keys(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("prefix", "revision");
        Bytes prefix = Objects.requireNonNullElse(query.bytes("prefix"), Bytes.EMPTY);
        long revision = required(query, "revision", 1);
        start(exchange, false, (files, now, out) -> {
            ListFrames<KeyValue> frames = new ListFrames<>(out, ArchiveFrame::ofKeys);
            files.keys(prefix, revision, now, out::report, kv -> frames.add(kv, PastChange.sizeBytes(kv)));
            return frames.take();
        });
    }

    private void changes(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("key", "prefix", "since", "until", "only", "previous");
        ChangeQuery selection = ChangesEndpoint.selection(query);
        long since = query.number("since", 0, 0);
        long until = query.number("until", Long.MAX_VALUE, 1);
        start(exchange, false, (files, now, out) -> {
            ListFrames<PastChange> frames = new ListFrames<>(out, ArchiveFrame::ofChanges);
            ArchivedChanges.ChangeSink sink = new ArchivedChanges.ChangeSink() {
                @Override
                public void add(PastChange change) {
                    frames.add(change, change.sizeBytes());
                }

                @Override
                public void lack(MissingRevisions missing) {
                    frames.flush();
                    out.send(ArchiveFrame.of(missing));
                }
            };
            try {
                files.changes(new ArchivedChanges(selection, since, Math.min(until, now.revision()), sink), now, progress -> {
                    out.report(progress);
                    frames.flushIfOld();
                });
            } catch (RecoveryException e) {
                frames.flush();
                throw e;
            }
            return frames.take();
        });
    }

    private static long required(Query query, String name, long min) throws BadRequestException {
        long value = query.number(name, -1, min);
        if (value < 0) {
            throw query.invalidValue(name, "a number");
        }
        return value;
    }

    private void start(Exchange exchange, boolean serializable, ArchiveJob job) {
        readPosition(exchange, serializable, now -> startAt(now, exchange, job));
    }

    private void startAt(ClusterPosition now, Exchange exchange, ArchiveJob job) {
        admit(exchange::problem, files -> {
            ArchiveStream out = new ArchiveStream(exchange.stream());
            out.start();
            return () -> run(job, files, now, out);
        });
    }

    /// @param prepare returns the work for a new thread, which must release its share of `jobs`
    private void admit(BiConsumer<ErrorCode, String> reject, Function<MemberArchive, Runnable> prepare) {
        MemberArchive files = archive;
        if (files == null) {
            reject.accept(ErrorCode.NO_ARCHIVE, "this member has no archive, because it runs without --backup-to");
        } else if (!jobs.tryAcquire(1)) {
            reject.accept(ErrorCode.OVERLOADED, jobs.max() + " requests are already reading the archive, which is the limit");
        } else {
            Thread.ofPlatform().daemon().name("archive-read").start(prepare.apply(files));
        }
    }

    private void readPosition(Exchange exchange, boolean serializable, Consumer<ClusterPosition> onRead) {
        Reply<ClusterPosition> reply = exchange.reply(onRead);
        gate.maintenance().storeForArchive(exchange.caller(), serializable, reply.after(view -> reply.ok(position(view))));
    }

    private static ClusterPosition position(StoreView view) {
        try (view) {
            return new ClusterPosition(view.appliedIndex(), view.revision(), view.hash(), view.usage().bytes());
        }
    }

    private void run(ArchiveJob job, MemberArchive files, ClusterPosition now, ArchiveStream out) {
        try {
            ArchiveFrame result = result(job, files, now, out);
            if (result.problem() == null) {
                out.send(result);
            }
            out.end(result.problem() == null ? ArchiveFrame.DONE : result);
        } catch (CancellationException | InterruptedException e) {
            out.abort();
        } catch (RuntimeException | Error e) {
            // even a broken invariant concerns only the store that was replayed, and an archive must not stop the member
            LOG.error("cannot read the archive", e);
            out.abort();
        }
    }

    private ArchiveFrame result(ArchiveJob job, MemberArchive files, ClusterPosition now, ArchiveStream out) throws InterruptedException {
        try {
            return job.run(files, now, out);
        } catch (RecoveryException e) {
            boolean isOutside = e.code() == RecoveryException.RecoveryFault.NOT_IN_ARCHIVE
                    || e.code() == RecoveryException.RecoveryFault.GAP;
            return problem(isOutside ? ErrorCode.NOT_IN_ARCHIVE : ErrorCode.ARCHIVE_UNREADABLE, e);
        } catch (SpareStore.PreemptedException e) {
            return problem(ErrorCode.OVERLOADED, e);
        } catch (StorageException e) {
            return problem(ErrorCode.ARCHIVE_UNREADABLE, e);
        } finally {
            jobs.release(1);
        }
    }

    /// The text after the message's last semicolon is the next step.
    private static ArchiveFrame problem(ErrorCode code, Exception e) {
        String message = String.valueOf(e.getMessage());
        int split = message.lastIndexOf("; ");
        return ArchiveFrame.of(Problem.of(code.httpStatus(), code.toString(), split < 0 ? message : message.substring(0, split), null,
                split < 0 ? code.next() : message.substring(split + 2)));
    }

    /// Collects the items of a list, and sends a frame whenever one is full.
    private final class ListFrames<T> {
        private final ArchiveStream out;
        private final Function<List<T>, ArchiveFrame> toFrame;
        private final List<T> items = new ArrayList<>();
        private long bytes;
        private long takenNanos = System.nanoTime();

        ListFrames(ArchiveStream out, Function<List<T>, ArchiveFrame> toFrame) {
            this.out = out;
            this.toFrame = toFrame;
        }

        void add(T item, long sizeBytes) {
            items.add(item);
            bytes += sizeBytes;
            if (bytes >= FRAME_BYTES) {
                flush();
            }
        }

        /// A few items must not wait for the end of a long replay.
        void flushIfOld() {
            if (System.nanoTime() - takenNanos >= FRAME_NANOS) {
                flush();
            }
        }

        void flush() {
            if (!items.isEmpty()) {
                out.send(take(), gate.budgets().spareStore()::checkReplay);
            }
        }

        ArchiveFrame take() {
            ArchiveFrame frame = toFrame.apply(items);
            items.clear();
            bytes = 0;
            takenNanos = System.nanoTime();
            return frame;
        }
    }
}
