package dev.raftd.ctl.client;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.time.Duration;
import okhttp3.Call;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/// A file that a member is sending. Only one thread may read; any thread may cancel.
public final class Download implements AutoCloseable {
    /// The part of a file that has been received.
    ///
    /// @param tag   entity tag that identifies the file
    /// @param bytes number of bytes from the start of the file
    public record DownloadedPart(String tag, long bytes) {}

    private final Endpoint endpoint;
    private final Response response;
    private final Runnable onClose;
    private final Call call;
    private final long fromBytes;
    private final long sizeBytes;
    private final Duration idleTimeout;
    private long readBytes;

    /// @param fromBytes   file offset at which this download starts
    /// @param sizeBytes   announced size of the whole file
    /// @param idleTimeout time without data after which the connection counts as broken
    Download(Endpoint endpoint, Response response, long fromBytes, long sizeBytes, Duration idleTimeout, Runnable onClose, Call call) {
        this.endpoint = endpoint;
        this.response = response;
        this.fromBytes = fromBytes;
        this.readBytes = fromBytes;
        this.sizeBytes = sizeBytes;
        this.idleTimeout = idleTimeout;
        this.onClose = onClose;
        this.call = call;
    }

    /// File offset at which this download starts.
    public long fromBytes() {
        return fromBytes;
    }

    /// The part received so far; null if the download cannot be resumed.
    public @Nullable DownloadedPart part() {
        String tag = response.header("ETag");
        return tag == null || tag.startsWith("W/") ? null : new DownloadedPart(tag, readBytes);
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    /// Reads the available bytes; returns -1 at the announced end.
    ///
    /// @throws RequestException if the connection breaks before the end, or the download is cancelled
    public int read(byte[] into) throws RequestException {
        return read(into, 0, into.length);
    }

    public int read(byte[] into, int at, int length) throws RequestException {
        int count;
        try {
            count = response.body().source().read(into, at, length);
        } catch (IOException e) {
            throw call.isCanceled() ? RequestException.interrupted(false) : broken(reason(e));
        }
        if (count < 0 && readBytes < sizeBytes) {
            throw broken("the member closed the connection");
        }
        readBytes += Math.max(0, count);
        return count;
    }

    /// Describes the failure. OkHttp reports a file that ends early as a protocol error.
    private String reason(IOException e) {
        return switch (e) {
            case ProtocolException _ -> "the member closed the connection";
            case InterruptedIOException _ -> "nothing arrived for " + idleTimeout.toMillis() + " ms";
            default -> FailureReasons.of(e, idleTimeout);
        };
    }

    private RequestException broken(String reason) {
        return RequestException.unreachable("the connection to " + endpoint + " broke after " + readBytes + " of " + sizeBytes + " bytes: "
                + reason);
    }

    public void cancel() {
        call.cancel();
    }

    @Override
    public void close() {
        call.cancel();
        response.close();
        onClose.run();
    }
}
