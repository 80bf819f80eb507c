package dev.raftd.server.protocol.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.access.gate.WatchGate;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.protocol.grpc.AuthStatuses;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcHandler;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.replica.watch.LargeRevision;
import dev.raftd.server.replica.watch.Watch;
import dev.raftd.server.replica.watch.WatchEvent;
import dev.raftd.server.replica.watch.WatchReceiver;
import dev.raftd.server.replica.watch.WatchRequest;
import dev.raftd.server.replica.watch.Watches;
import dev.raftd.server.store.kv.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One `Watch` call, which carries any number of watches.
///
/// Requests are handled by [Watches#execute], never while events are being delivered. Responses are therefore sent in the order of the
/// requests, and a watch's events are never sent before its `created` response.
final class WatchStream implements GrpcHandler {
    /// Limit on event bytes that the client has not received yet. Above this limit, watches pause and later catch up from the store.
    private static final int PENDING_BYTES_MAX = 1 << 20;
    /// etcd sends a long history in few responses, and its tests of fragments rely on that.
    private static final int FRAGMENTED_BATCH_BYTES = 16 << 20;
    /// While this many requests of a stream wait for the watch thread, further ones wait in the client.
    static final int QUEUED_REQUESTS_MAX = 16;
    /// After OK, jetcd would tell the listener of a closed watch a second time that it has completed.
    private static final GrpcStatus CANCELLED = new GrpcStatus(GrpcStatus.GrpcCode.CANCELLED, "etcdserver: watch canceled");
    private static final int REFUSED_ID = -1;
    /// The id that represents all watches of the stream.
    private static final int ALL_WATCHES_ID = -1;

    private final GrpcCall call;
    private final WatchGate watches;
    private final Headers headers;
    private final EventMessages messages;
    private final Consumer<WatchStream> onEnded;
    private final AtomicInteger queuedRequests = new AtomicInteger();
    private final AtomicBoolean requestsPaused = new AtomicBoolean();
    private volatile boolean ended;
    /// One instance, so that the stream is resumed once even if many of its watches wait for memory.
    private final Runnable resume = this::resumePaused;
    private final AtomicInteger pendingBytes = new AtomicInteger();
    /// The part of `pendingBytes` that has already been written to the call. Confined to the call's event loop.
    private int unreceivedBytes;
    /// The writes that wait for the end of a large revision; null unless one is being sent. Confined to the call's event loop.
    private @Nullable List<Runnable> heldWrites;

    // confined to tasks run by [Watches#execute]
    private final Map<Long, RunningWatch> running = new HashMap<>();
    private long nextId;
    private boolean isHalfClosed;
    private GrpcStatus finalStatus = GrpcStatus.OK;
    /// The watches in `running` that a compaction has ended.
    private int compactedCount;
    /// The watches that wait for the client or for memory, oldest first.
    private final SequencedSet<RunningWatch> paused = new LinkedHashSet<>();
    /// Whether the last reservation failed. If so, the call runs [#resume] later.
    private boolean lacksMemory;

    /// @param messages          shared by all streams
    /// @param onEnded           called once when the call has ended
    WatchStream(GrpcCall call, WatchGate watches, Headers headers, EventMessages messages, Consumer<WatchStream> onEnded) {
        this.call = call;
        this.watches = watches;
        this.headers = headers;
        this.messages = messages;
        this.onEnded = onEnded;
    }

    // requests

    @Override
    public void message(byte[] message) throws InvalidProtocolBufferException {
        if (ended) {
            return;
        }
        EtcdApi.WatchRequest request = EtcdApi.WatchRequest.parseFrom(message);
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> reserveAndCreate(request.getCreateRequest());
            case CANCEL_REQUEST -> {
                long id = request.getCancelRequest().getWatchId();
                enqueue(() -> cancel(id));
            }
            case PROGRESS_REQUEST -> enqueue(this::answerProgressRequest);
            case REQUESTUNION_NOT_SET -> {
                // ignored, as in etcd
            }
        }
    }

    /// The task must not refer to the request message, whose size is not counted.
    private void enqueue(Runnable task) {
        if (queuedRequests.incrementAndGet() >= QUEUED_REQUESTS_MAX) {
            requestsPaused.set(true);
            call.pauseRequests(true);
        }
        watches.execute(() -> {
            task.run();
            if (queuedRequests.decrementAndGet() == 0 && requestsPaused.getAndSet(false)) {
                inOrder(() -> call.pauseRequests(false));
            }
        });
    }

    private void answerProgressRequest() {
        if (!ended) {
            watches.progressNow(active(), revision -> send(response(ALL_WATCHES_ID, revision)));
        }
    }

    /// Reserves the memory first, so that the limit includes the keys of queued requests.
    private void reserveAndCreate(EtcdApi.WatchCreateRequest request) {
        if (request.getStartRevision() < 0) {
            enqueue(() -> refuse(EtcdErrors.COMPACTED.message()));
            return;
        }
        KeyRange keys = keys(request.getKey(), request.getRangeEnd());
        if (!keys.to().isEmpty() && keys.from().compareTo(keys.to()) >= 0) {
            enqueue(() -> refuse("mvcc: watcher range is empty"));
            return;
        }
        Result<WatchGate.Permit> admitted = watches.admit(call.caller(), keys);
        if (!(admitted instanceof Result.Ok<WatchGate.Permit>(WatchGate.Permit reservation))) {
            String reason = reason(((Result.Failed<WatchGate.Permit>) admitted).failure());
            enqueue(() -> refuse(reason));
            return;
        }
        WatchRequest changes = new WatchRequest(keys, request.getStartRevision(), request.getPrevKv(),
                !request.getFiltersList().contains(EtcdApi.WatchCreateRequest.FilterType.NOPUT),
                !request.getFiltersList().contains(EtcdApi.WatchCreateRequest.FilterType.NODELETE));
        RunningWatch watch = new RunningWatch(request.getWatchId(), request.getFragment(), request.getProgressNotify(), reservation);
        enqueue(() -> create(watch, changes));
    }

    private void create(RunningWatch watch, WatchRequest changes) {
        if (watch.id == 0) {
            while (running.containsKey(nextId)) {
                nextId++;
            }
            watch.id = nextId++;
        } else if (running.containsKey(watch.id)) {
            watch.reservation.release();
            refuse("mvcc: duplicate watch ID provided on the WatchStream");
            return;
        }
        running.put(watch.id, watch);
        watch.reservation.onRevoked(refusal -> {
            running.remove(watch.id);
            watch.cancel();
            send(response(watch.id, headers.revision().getAsLong()).setCanceled(true).setCancelReason(reason(refusal)));
            endIfFinished();
        });
        watch.watch = watches.start(watch.reservation, changes, watch);
    }

    private static String reason(Failure failure) {
        GrpcStatus status = EtcdErrors.of(failure);
        if (failure.code() == ErrorCode.RATE_LIMITED || failure.code() == ErrorCode.TOO_MANY_WATCHES) {
            return status.message() + "; " + failure.detail() + "; " + failure.code().next();
        }
        return AuthStatuses.isRefusal(status) ? AuthStatuses.text(status) : "raftd: " + failure.detail();
    }

    private void refuse(String reason) {
        send(response(REFUSED_ID, headers.revision().getAsLong()).setCreated(true).setCanceled(true).setCancelReason(reason));
    }

    /// An empty key means the lowest possible key.
    private static KeyRange keys(ByteString key, ByteString end) {
        Bytes from = key.isEmpty() ? Bytes.of(new byte[1]) : Messages.bytes(key);
        if (end.isEmpty()) {
            return KeyRange.of(from);
        }
        return end.size() == 1 && end.byteAt(0) == 0 ? KeyRange.from(from) : new KeyRange(from, Messages.bytes(end));
    }

    private void cancel(long id) {
        RunningWatch watch = running.remove(id);
        if (watch != null) {
            finalStatus = CANCELLED;
            watch.cancel();
            send(response(id, headers.revision().getAsLong()).setCanceled(true));
        }
    }

    private List<Watch> active() {
        List<Watch> active = new ArrayList<>();
        running.values().stream().filter(r -> !r.compacted).forEach(r -> active.add(r.requireStarted()));
        return active;
    }

    // timing

    /// Sends the current revision for each idle watch that asked for progress notifications.
    void reportProgress() {
        watches.execute(() -> running.values().forEach(RunningWatch::reportProgress));
    }

    // end of the call

    @Override
    public void halfClosed() {
        enqueue(() -> {
            isHalfClosed = true;
            endIfFinished();
        });
    }

    /// Ends a call that can never carry another response. jetcd 0.8.5 leaves one behind for each watch that it closes.
    private void endIfFinished() {
        if (isHalfClosed && running.size() == compactedCount) {
            GrpcStatus status = finalStatus;
            inOrder(() -> end(status));
        }
    }

    private void end(GrpcStatus status) {
        if (!ended) {
            cancelled();
            call.end(status);
        }
    }

    @Override
    public void cancelled() {
        ended = true;
        onEnded.accept(this);
        watches.execute(() -> {
            running.values().forEach(RunningWatch::cancel);
            running.clear();
        });
    }

    // responses

    private EtcdApi.WatchResponse.Builder response(long id, long revision) {
        return EtcdApi.WatchResponse.newBuilder().setHeader(headers.at(revision)).setWatchId(id);
    }

    private void send(EtcdApi.WatchResponse.Builder response) {
        EtcdApi.WatchResponse message = response.build();
        send(message.getSerializedSize(), () -> call.send(message));
    }

    private void send(int size, Runnable write) {
        pendingBytes.addAndGet(size);
        inOrder(() -> {
            write.run();
            written(size);
        });
    }

    private void written(int size) {
        unreceivedBytes += size;
        if (call.isWritable()) {
            writable();
        }
    }

    /// Runs a task on the event loop, after all earlier responses were written.
    private void inOrder(Runnable task) {
        call.execute(() -> {
            if (heldWrites == null) {
                task.run();
            } else {
                heldWrites.add(task);
            }
        });
    }

    /// Meanwhile, the stream counts as full, and takes no requests whose responses would pile up.
    private void sendLarge(StreamedResponse.Body body) {
        pendingBytes.addAndGet(PENDING_BYTES_MAX);
        call.execute(() -> {
            List<Runnable> held = new ArrayList<>();
            heldWrites = held;
            call.pauseRequests(true);
            call.stream(body, status -> {
                heldWrites = null;
                if (!status.equals(GrpcStatus.OK)) {
                    end(status);
                }
                held.forEach(Runnable::run);
                written(PENDING_BYTES_MAX);
                call.pauseRequests(false);
            });
        });
    }

    @Override
    public void writable() {
        int received = unreceivedBytes;
        unreceivedBytes = 0;
        int before = pendingBytes.getAndAdd(-received);
        if (before >= PENDING_BYTES_MAX && before - received < PENDING_BYTES_MAX) {
            resumePaused();
        }
    }

    private void resumePaused() {
        watches.execute(() -> {
            lacksMemory = false;
            resumeNext();
        });
    }

    /// Resumes one watch at a time and stops when the stream is full, because further watches could not send their changes.
    private void resumeNext() {
        if (!paused.isEmpty() && !lacksMemory && hasRoom()) {
            paused.removeFirst().requireStarted().resume();
            watches.execute(this::resumeNext);
        }
    }

    private boolean hasRoom() {
        return pendingBytes.get() < PENDING_BYTES_MAX;
    }

    /// One watch of the stream.
    private final class RunningWatch implements WatchReceiver {
        /// If the client requested 0, the id is assigned when the watch is created.
        private long id;
        private final WatchGate.Permit reservation;
        private final boolean acceptsFragments;
        private final boolean wantsProgress;
        private @Nullable Watch watch;
        private boolean idle = true;
        /// Whether a compaction ended the watch. As in etcd, it keeps its id until the client cancels it.
        private boolean compacted;

        RunningWatch(long id, boolean acceptsFragments, boolean wantsProgress, WatchGate.Permit reservation) {
            this.reservation = reservation;
            this.id = id;
            this.acceptsFragments = acceptsFragments;
            this.wantsProgress = wantsProgress;
        }

        Watch requireStarted() {
            Watch started = watch;
            if (started == null) {
                throw new IllegalStateException("the watch has not started yet");
            }
            return started;
        }

        void cancel() {
            watches.end(requireStarted());
            paused.remove(this);
            compactedCount -= compacted ? 1 : 0;
            reservation.release();
        }

        void reportProgress() {
            if (wantsProgress && idle) {
                watches.progress(List.of(requireStarted()), revision -> send(response(id, revision)));
            }
            idle = true;
        }

        @Override
        public void started(long revision) {
            send(response(id, revision).setCreated(true));
        }

        @Override
        public boolean isReady() {
            return pauseUnless(hasRoom());
        }

        @Override
        public int historyBatchBytes() {
            return acceptsFragments ? FRAGMENTED_BATCH_BYTES : Watches.MESSAGE_BYTES_MAX;
        }

        @Override
        public boolean reserve(List<WatchEvent> events) {
            lacksMemory = !call.reserve(WatchEvent.sizeBytes(events), resume);
            return pauseUnless(!lacksMemory);
        }

        private boolean pauseUnless(boolean ready) {
            if (!ready) {
                paused.add(this);
            }
            return ready;
        }

        @Override
        public boolean changed(LargeRevision large) {
            idle = false;
            EtcdApi.WatchResponse empty = response(id, large.revision()).build();
            StreamedResponse.Body writer = acceptsFragments
                    ? out -> EventMessages.sendFragments(empty, large, out, call.messages(out))
                    : out -> EventMessages.sendWhole(empty, large, call.messages(out));
            sendLarge(watches.body(large, writer));
            return true;
        }

        @Override
        public void changed(long revision, List<WatchEvent> events) {
            idle = false;
            List<EtcdApi.WatchResponse> fragments = messages.responses(response(id, revision), events, acceptsFragments);
            int size = 0;
            for (EtcdApi.WatchResponse fragment : fragments) {
                size += fragment.getSerializedSize();
            }
            long reservedBytes = WatchEvent.sizeBytes(events);
            send(size, () -> call.sendReserved(fragments, reservedBytes));
        }

        @Override
        public void compacted(long revision) {
            compacted = true;
            // as in etcd, the header has no revision
            send(response(id, 0).setCanceled(true).setCompactRevision(revision));
            compactedCount++;
            endIfFinished();
        }
    }
}
