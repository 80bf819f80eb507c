package dev.raftd.ctl.client.service;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Paths;
import dev.raftd.api.WatchFrame;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.JsonLines;
import dev.raftd.ctl.client.RequestException.RequestFailure;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.RequestTarget;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Streams key changes in order and without gaps. If the connected member fails, the watch resumes on another member, or on the same one
/// after it restarts. Only one thread may read; [Cluster#cancel] ends the watch.
public final class KeyWatch implements AutoCloseable {
    private static final long RETRY_MILLIS = 250;

    /// Selects the keys to watch.
    ///
    /// @param prefix   whether to watch all keys that start with `name`
    /// @param previous whether changes include the previous value
    /// @param end      the first key after a range that starts at `name`; null for a key or a prefix
    public record Keys(Bytes name, boolean prefix, boolean previous, @Nullable Bytes end) {
        public Keys(Bytes name, boolean prefix, boolean previous) {
            this(name, prefix, previous, null);
        }

        public static Keys one(Bytes key) {
            return new Keys(key, false, false);
        }
    }

    private static final int SERVER_ERROR = 500;

    private final Cluster cluster;
    private final Keys keys;
    private final Consumer<RequestException> onDisconnect;
    private @Nullable Long lastRevision;
    private @Nullable JsonLines<WatchFrame> stream;

    /// @param after        revision after which to start; null for new changes only
    /// @param onDisconnect called when a connection was lost, before the watch continues
    public KeyWatch(Cluster cluster, Keys keys, @Nullable Long after, Consumer<RequestException> onDisconnect) {
        this.cluster = cluster;
        this.keys = keys;
        this.onDisconnect = onDisconnect;
        lastRevision = after;
    }

    /// Waits for the next changes. Returns null after the watch is cancelled. The first message shows where the watch begins.
    public @Nullable WatchFrame next() throws RequestException {
        while (true) {
            try {
                WatchFrame frame = open().next();
                if (frame != null) {
                    lastRevision = Math.max(frame.revision(), lastRevision == null ? 0 : lastRevision);
                }
                return frame;
            } catch (RequestException e) {
                if (e.kind() == RequestFailure.INTERRUPTED) {
                    return null;
                }
                boolean wasOpen = stream != null;
                close();
                if (!wasOpen || lastRevision == null || !isTemporary(e)) {
                    throw e;
                }
                onDisconnect.accept(e);
                if (!reconnect()) {
                    return null;
                }
            }
        }
    }

    private JsonLines<WatchFrame> open() throws RequestException {
        JsonLines<WatchFrame> open = stream;
        if (open == null) {
            open = cluster.stream(target(), WatchFrame.class);
            stream = open;
        }
        return open;
    }

    private String target() {
        RequestTarget target = new RequestTarget(Paths.WATCH).parameter(keys.prefix() ? "prefix" : "key", keys.name());
        if (keys.end() != null) {
            target.parameter("end", keys.end());
        }
        if (lastRevision != null) {
            target.parameter("after", lastRevision);
        }
        if (keys.previous()) {
            target.parameter("previous", true);
        }
        return target.toString();
    }

    /// Retries until a member serves the watch again.
    ///
    /// @return false if the watch was cancelled
    private boolean reconnect() throws RequestException {
        while (true) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
            try {
                open();
                return true;
            } catch (RequestException e) {
                if (e.kind() == RequestFailure.INTERRUPTED) {
                    return false;
                }
                if (!isTemporary(e)) {
                    throw e;
                }
            }
        }
    }

    private static boolean isTemporary(RequestException e) {
        boolean needsOperator = e.is(ErrorCode.ROLLED_BACK) || e.is(ErrorCode.COPY_STOPPED);
        return e.kind() == RequestFailure.UNREACHABLE || (e.problem().status() >= SERVER_ERROR && !needsOperator);
    }

    @Override
    public void close() {
        if (stream != null) {
            stream.close();
            stream = null;
        }
    }
}
