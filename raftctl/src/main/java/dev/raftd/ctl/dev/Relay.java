package dev.raftd.ctl.dev;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Carries the connections that one member opens to another, and can cut or delay them.
final class Relay {
    private static final int CHUNK_BYTES = 16 << 10;
    /// Limits the delayed data of one direction.
    private static final int CHUNKS_MAX = 1_024;
    private static final int POLL_MILLIS = 20;

    private final InetSocketAddress address;
    private final InetSocketAddress target;
    /// Guarded by this, like the next field.
    private final Set<Socket> sockets = new HashSet<>();
    private @Nullable ServerSocket listener;
    private volatile boolean isCut;
    private volatile long delayNanos;

    Relay(InetSocketAddress address, InetSocketAddress target) {
        this.address = address;
        this.target = target;
    }

    InetSocketAddress address() {
        return address;
    }

    synchronized void listen() throws IOException {
        if (listener == null) {
            ServerSocket opened = new ServerSocket(address.getPort(), 0, address.getAddress());
            listener = opened;
            Thread.startVirtualThread(() -> accept(opened));
        }
    }

    /// Open connections end when one of their members closes them.
    synchronized void refuse() {
        if (listener != null) {
            close(listener);
            listener = null;
        }
    }

    /// A cut breaks the open connections, so that both members notice it at once. New connections get no answer until it ends.
    synchronized void set(boolean cut, Duration delay) {
        isCut = cut;
        delayNanos = delay.toNanos();
        if (cut) {
            sockets.forEach(Relay::close);
        }
        notifyAll();
    }

    private void accept(ServerSocket opened) {
        while (!opened.isClosed()) {
            try {
                Socket caller = opened.accept();
                Thread.startVirtualThread(() -> serve(caller));
            } catch (IOException e) {
                // unless the listener was closed, this process lacks a file descriptor for now
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
            }
        }
    }

    private void serve(Socket caller) {
        Socket callee = new Socket();
        try (caller; callee) {
            byte[] early = awaitLink(caller, callee);
            caller.setTcpNoDelay(true);
            callee.setTcpNoDelay(true);
            callee.connect(target);
            callee.getOutputStream().write(early);
            Thread back = Thread.startVirtualThread(() -> copy(callee, caller));
            copy(caller, callee);
            back.join();
        } catch (IOException | InterruptedException e) {
            // the member sees a closed connection, and opens another one
        } finally {
            synchronized (this) {
                sockets.removeAll(List.of(caller, callee));
            }
        }
    }

    /// Waits while the link is cut, and returns what the caller has sent meanwhile. Only reading shows that the caller has given up.
    private byte[] awaitLink(Socket caller, Socket callee) throws IOException {
        ByteArrayOutputStream early = new ByteArrayOutputStream();
        byte[] chunk = new byte[CHUNK_BYTES];
        caller.setSoTimeout(POLL_MILLIS);
        while (!admit(caller, callee)) {
            try {
                int count = caller.getInputStream().read(chunk);
                if (count < 0 || early.size() > CHUNK_BYTES) {
                    throw new EOFException();
                }
                early.write(chunk, 0, count);
            } catch (SocketTimeoutException e) {
                // check the link again
            }
        }
        caller.setSoTimeout(0);
        return early.toByteArray();
    }

    private synchronized boolean admit(Socket caller, Socket callee) {
        return !isCut && sockets.addAll(List.of(caller, callee));
    }

    /// A second thread writes the delayed chunks, so that the delay does not limit the bandwidth.
    private void copy(Socket from, Socket to) {
        Semaphore room = new Semaphore(CHUNKS_MAX);
        byte[] buffer = new byte[CHUNK_BYTES];
        try {
            try (ExecutorService later = Executors.newSingleThreadExecutor(Thread.ofVirtual().factory())) {
                for (int count = from.getInputStream().read(buffer); count >= 0; count = from.getInputStream().read(buffer)) {
                    if (to.isClosed() || (delayNanos == 0 && room.availablePermits() == CHUNKS_MAX)) {
                        to.getOutputStream().write(buffer, 0, count);
                        continue;
                    }
                    byte[] chunk = Arrays.copyOf(buffer, count);
                    long arrivedNanos = System.nanoTime();
                    room.acquireUninterruptibly();
                    later.execute(() -> {
                        writeWhenDue(chunk, arrivedNanos, to);
                        room.release();
                    });
                }
            }
            to.shutdownOutput();
        } catch (IOException e) {
            close(from);
            close(to);
        }
    }

    private void writeWhenDue(byte[] chunk, long arrivedNanos, Socket to) {
        try {
            synchronized (this) {
                while (System.nanoTime() - arrivedNanos < delayNanos) {
                    TimeUnit.NANOSECONDS.timedWait(this, arrivedNanos + delayNanos - System.nanoTime());
                }
            }
            to.getOutputStream().write(chunk);
        } catch (IOException | InterruptedException e) {
            close(to);
        }
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // the socket is unusable in any case
        }
    }
}
