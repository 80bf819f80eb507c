package dev.raftd.ctl.files;

import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Download;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.SnapshotClient;
import java.io.IOException;
import java.io.InputStream;

/// A snapshot download for a reader that cannot start again. It resumes after a broken connection if the same snapshot still exists.
public final class DownloadStream extends InputStream {
    private final SnapshotClient snapshots;
    private final boolean serializable;
    private Download download;
    private long offset;

    public DownloadStream(Cluster cluster, boolean serializable) throws RequestException {
        this.serializable = serializable;
        snapshots = new SnapshotClient(cluster);
        download = snapshots.download(serializable, null);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    /// @throws IOException with the [RequestException] as its cause
    @Override
    public int read(byte[] into, int at, int length) throws IOException {
        for (int attempt = 1;; attempt++) {
            try {
                int count = download.read(into, at, length);
                offset += Math.max(0, count);
                return count;
            } catch (RequestException e) {
                if (e.kind() != RequestException.RequestFailure.UNREACHABLE || attempt == FileDownload.ATTEMPTS || !resume()) {
                    throw new IOException(e);
                }
            }
        }
    }

    private boolean resume() throws IOException {
        try {
            Download rest = snapshots.download(serializable, download.part());
            download.close();
            download = rest;
            return rest.fromBytes() == offset;
        } catch (RequestException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        download.close();
    }
}
