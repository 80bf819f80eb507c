package dev.raftd.server.network.net;

import dev.raftd.Invariant;
import dev.raftd.server.base.memory.FairQueue;
import io.netty.util.AttributeKey;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Makes the requests of one connection wait while the member's memory is in use. Confined to the connection's event loop.
///
///     first bytes ─> wait for room ─> the rest arrives ─> wait for the start ─> served
///                    in the client    outside the heap    outside the heap      in the heap
///
/// A request keeps its room until it starts, so a backlog reaches the client. One that arrives in one piece needs no room, so slow senders
/// cannot delay it.
public final class RequestIntake {
    /// The intake of an HTTP/2 connection, which its streams share.
    public static final AttributeKey<RequestIntake> SHARED = AttributeKey.valueOf("intake");
    /// A request may send less than this without room.
    public static final int FREE_BYTES = 512;
    /// While others wait, a request that sends less in this time loses its room. It may continue, but is no longer waited for.
    private static final int PROGRESS_BYTES_MIN = 16 << 10;
    private static final int PROGRESS_MILLIS = 2_000;

    /// A protocol's side of a request that has waited.
    public interface Listener {
        void mayArrive();

        /// @param ticket must be released when the request is answered
        void mayStart(FairQueue.Ticket ticket);

        /// @param budget the name of the budget that stayed full
        void waitedTooLong(String budget);
    }

    private enum Phase {
        IDLE,
        AWAITS_ROOM,
        ARRIVES,
        AWAITS_START
    }

    private final ConnectionLimits limits;
    private final FairQueue.Line arriving;
    private final FairQueue.Line starting;
    private final ScheduledExecutorService loop;
    private long waitingBytes;
    private int arrivingCount;

    /// @param later runs a listener in a later task of the event loop
    public RequestIntake(ConnectionLimits limits, FairQueue starts, ScheduledExecutorService loop, Executor later) {
        this.limits = limits;
        this.loop = loop;
        arriving = limits.arriving().line(later);
        starting = starts.line(later);
    }

    /// @return null if a complete request must wait: see [Upload#awaitStart]
    public FairQueue.@Nullable Ticket tryStart(int bytes) {
        return starting.tryTake(bytes);
    }

    /// The full size of the requests that wait.
    public long waitingBytes() {
        return waitingBytes;
    }

    /// Whether the buffers of all connections hold more than was invited.
    public boolean isCrowded() {
        return limits.bodyBytes().used() > limits.bodyBytes().max() / 3;
    }

    /// Whether further input should stay in the socket. That ends at the latest when a listener is called. It also delays pings and lease
    /// renewals, so it is the last resort, for when the default windows of hundreds of connections have filled the buffers.
    public boolean shouldPause() {
        return waitingBytes > 0 && arrivingCount == 0 && limits.bodyBytes().used() > limits.bodyBytes().max() / 4 * 3;
    }

    public Upload upload(Listener listener) {
        return new Upload(listener);
    }

    /// The progress of one request at a time.
    public final class Upload {
        private final Listener listener;
        private Phase phase = Phase.IDLE;
        private int sizeBytes;
        private long recentBytes;
        private FairQueue.@Nullable Ticket room;
        private FairQueue.@Nullable Ticket start;
        private @Nullable Future<?> progressCheck;

        private Upload(Listener listener) {
            this.listener = listener;
        }

        public boolean isWaiting() {
            return phase == Phase.AWAITS_ROOM || phase == Phase.AWAITS_START;
        }

        /// Asks for room at the first call for an incomplete request.
        ///
        /// @return whether the client may send the rest now; if not, the listener is called later
        public boolean mayArrive(int bytes) {
            if (phase == Phase.IDLE) {
                room = arriving.tryTake(bytes);
                enter(room == null ? Phase.AWAITS_ROOM : Phase.ARRIVES, bytes);
                if (room == null) {
                    room = arriving.await(bytes, this::roomDecided);
                }
            }
            return phase == Phase.ARRIVES;
        }

        private void roomDecided(boolean isGranted) {
            if (isGranted) {
                enter(Phase.ARRIVES, sizeBytes);
                listener.mayArrive();
            } else {
                reset();
                listener.waitedTooLong("arriving_requests");
            }
        }

        public void received(int bytes) {
            recentBytes += bytes;
        }

        private void checkProgress() {
            if (recentBytes < PROGRESS_BYTES_MIN && limits.arriving().hasWaiting()) {
                releaseRoom();
            }
            recentBytes = 0;
        }

        /// The protocol keeps the complete request outside the heap until the listener is called.
        public void awaitStart(int bytes) {
            if (phase == Phase.AWAITS_ROOM) {
                releaseRoom();
            }
            enter(Phase.AWAITS_START, bytes);
            start = starting.await(bytes, isGranted -> {
                FairQueue.Ticket ticket = Objects.requireNonNull(start);
                start = null;
                reset();
                if (isGranted) {
                    listener.mayStart(ticket);
                } else {
                    listener.waitedTooLong("requests");
                }
            });
        }

        /// The request has started or ended.
        public void reset() {
            enter(Phase.IDLE, 0);
            releaseRoom();
            if (start != null) {
                start.release();
                start = null;
            }
        }

        private void releaseRoom() {
            if (room != null) {
                room.release();
                room = null;
            }
        }

        private void enter(Phase next, int bytes) {
            count(-1);
            phase = next;
            sizeBytes = bytes;
            count(1);
            if (progressCheck != null) {
                progressCheck.cancel(false);
            }
            recentBytes = 0;
            progressCheck = next == Phase.ARRIVES
                    ? loop.scheduleWithFixedDelay(this::checkProgress, PROGRESS_MILLIS, PROGRESS_MILLIS, TimeUnit.MILLISECONDS)
                    : null;
        }

        private void count(int sign) {
            waitingBytes += isWaiting() ? (long) sign * sizeBytes : 0;
            arrivingCount += phase == Phase.ARRIVES ? sign : 0;
            Invariant.check(waitingBytes >= 0 && arrivingCount >= 0, "%d bytes wait, and %d requests arrive", waitingBytes, arrivingCount);
        }
    }
}
