package dev.raftd.server.insight.recording;

import dev.raftd.recording.RecordingSink;
import dev.raftd.server.base.disk.Disk;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Queues the recorder's data and writes it on a separate thread. Thread-safe.
public final class RecordingWriter implements RecordingSink, AutoCloseable {
    private static final long QUEUED_BYTES_MAX = 16 << 20;
    private static final long WAIT_MILLIS_MAX = 500;

    private final RotatingFile file;
    private final Thread thread = Thread.ofPlatform().name("recorder").daemon().unstarted(this::write);
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Deque<Piece> queue = new ArrayDeque<>();
    private long queuedBytes;
    private @Nullable Piece writing;
    private boolean closed;

    /// @param directory    directory for the recording files; other files in it are left alone
    /// @param sizeBytesMax maximum total size of this member's files
    public RecordingWriter(Disk directory, long member, long sizeBytesMax) {
        file = new RotatingFile(directory, member, sizeBytesMax);
    }

    public void start() {
        thread.start();
    }

    @Override
    public long lostEvents() {
        return file.lostEvents();
    }

    @Override
    public boolean offer(Piece piece) {
        lock.lock();
        try {
            if (closed || queuedBytes > 0 && queuedBytes + piece.body().length > QUEUED_BYTES_MAX) {
                return false;
            }
            queue.addLast(piece);
            queuedBytes += piece.body().length;
            changed.signalAll();
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void write() {
        try {
            for (Piece piece = take(); piece != null; piece = take()) {
                file.write(piece);
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        } finally {
            file.close();
        }
    }

    /// The next piece; null when the writer is closed.
    private @Nullable Piece take() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            writing = null;
            changed.signalAll();
            while (queue.isEmpty() && !closed) {
                changed.await();
            }
            Piece piece = queue.pollFirst();
            writing = piece;
            queuedBytes -= piece == null ? 0 : piece.body().length;
            return piece;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void crashed() {
        awaitWritten();
    }

    /// Waits for a short time until all queued pieces are written.
    private void awaitWritten() {
        lock.lock();
        try {
            long nanos = TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS_MAX);
            while ((!queue.isEmpty() || writing != null) && nanos > 0) {
                nanos = changed.awaitNanos(nanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        try {
            // the thread writes the queued pieces and the end frame, and the process does not wait for it
            thread.join(2 * WAIT_MILLIS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
