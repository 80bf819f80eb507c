package dev.raftd.server.network.transport;

import java.util.regex.Pattern;

/// The configuration of the peer port and of connections to peers.
///
/// @param id         this member's id
/// @param clusterId  created at the cluster's bootstrap; letters, digits and hyphens
/// @param listenHost a host name that requests may use
public record TransportConfig(long id, String clusterId, String listenHost, TransportLimits limits) {
    private static final Pattern CLUSTER_ID = Pattern.compile("[A-Za-z0-9-]{1,64}");

    public TransportConfig {
        if (id == 0) {
            throw new IllegalArgumentException("the member id must not be 0");
        }
        if (!CLUSTER_ID.matcher(clusterId).matches()) {
            throw new IllegalArgumentException("the cluster id must consist of 1 to 64 letters, digits and hyphens");
        }
    }

    /// With the default limits.
    public TransportConfig(long id, String clusterId, String listenHost) {
        this(id, clusterId, listenHost, TransportLimits.DEFAULT);
    }

    /// The limits of the peer port and of connections to peers.
    ///
    /// @param frameBytesMax maximum size of a message; must be sufficient for the core's largest append
    public record TransportLimits(int frameBytesMax, QueueLimits queue, AdmissionLimits admission, LinkLimits link,
            SnapshotLimits snapshots) {
        /// Each peer's [LossProbe] opens ten connections per second, and a proxy keeps each of them pending for half a round trip.
        private static final int PENDING_HANDSHAKES_MAX = 128;
        private static final int SNAPSHOT_DISK_MILLIS = 55_000;

        public static final TransportLimits DEFAULT = of(PeerTimeouts.DEFAULT);

        public TransportLimits {
            requirePositive(frameBytesMax);
            if (frameBytesMax > FrameReader.PAYLOAD_BYTES_MAX) {
                throw new IllegalArgumentException("frameBytesMax must fit in three bytes");
            }
            if (snapshots.chunkBytes > frameBytesMax) {
                throw new IllegalArgumentException("a snapshot chunk must not exceed frameBytesMax");
            }
        }

        /// The default limits with these timeouts.
        public static TransportLimits of(PeerTimeouts timeouts) {
            // the receiver of a snapshot syncs and verifies gigabytes before it responds
            int snapshotMillis = SNAPSHOT_DISK_MILLIS + timeouts.writeMillis();
            return new TransportLimits(FrameReader.PAYLOAD_BYTES_MAX, new QueueLimits(4_096, 64L << 20),
                    new AdmissionLimits(timeouts.connectMillis(), timeouts.handshakeMillis(), PENDING_HANDSHAKES_MAX, 256),
                    new LinkLimits(timeouts.writeMillis(), timeouts.silenceMillis(), 50, 1_000),
                    new SnapshotLimits(8L << 30, 120 << 10, Long.MAX_VALUE, snapshotMillis, 600_000));
        }

        /// @param bytesPerSecond 0 for no limit
        public TransportLimits withSnapshotRate(long bytesPerSecond) {
            return new TransportLimits(frameBytesMax, queue, admission, link, new SnapshotLimits(snapshots.bytesMax, snapshots.chunkBytes,
                    bytesPerSecond == 0 ? Long.MAX_VALUE : bytesPerSecond, snapshots.timeoutMillis, snapshots.resumeMillis));
        }

        /// Accepts the snapshot of a store with this quota.
        public TransportLimits withRoomFor(long quotaBytes) {
            long bytesMax = Math.max(snapshots.bytesMax, 2 * Math.min(quotaBytes, Long.MAX_VALUE / 2));
            return new TransportLimits(frameBytesMax, queue, admission, link, new SnapshotLimits(bytesMax, snapshots.chunkBytes,
                    snapshots.bytesPerSecond, snapshots.timeoutMillis, snapshots.resumeMillis));
        }
    }

    /// Maximum number and size of queued messages per peer.
    public record QueueLimits(int messagesMax, long bytesMax) {
        public QueueLimits {
            requirePositive(messagesMax, bytesMax);
        }
    }

    /// Limits for opening connections.
    ///
    /// @param connectTimeoutMillis   timeout for connecting to a peer
    /// @param handshakeTimeoutMillis timeout for receiving a handshake, and for its response
    /// @param pendingHandshakesMax   maximum number of connections without a completed handshake
    /// @param connectionsMax         maximum number of accepted connections
    public record AdmissionLimits(int connectTimeoutMillis, int handshakeTimeoutMillis, int pendingHandshakesMax, int connectionsMax) {
        public AdmissionLimits {
            requirePositive(connectTimeoutMillis, handshakeTimeoutMillis, pendingHandshakesMax, connectionsMax);
        }
    }

    /// Timeouts that end the connection to a peer, and the backoff before reconnecting.
    ///
    /// @param writeTimeoutMillis timeout for a write
    /// @param silenceMillis      how long the peer may stay silent while this member is sending
    /// @param backoffMillisMin   pause after the first failed attempt; doubles each time
    /// @param backoffMillisMax   maximum pause
    public record LinkLimits(int writeTimeoutMillis, int silenceMillis, int backoffMillisMin, int backoffMillisMax) {
        public LinkLimits {
            requirePositive(writeTimeoutMillis, silenceMillis, backoffMillisMin);
            if (backoffMillisMax < backoffMillisMin) {
                throw new IllegalArgumentException("backoffMillisMax must not be less than backoffMillisMin");
            }
        }

        /// How long a stream may carry nothing before its express stream is ignored. A follower then waits for another election timeout,
        /// so its leader is replaced before the silence ends the connection and a new one starts this time again.
        int stallMillis() {
            return silenceMillis / 3;
        }
    }

    /// Limits for snapshot transfers.
    ///
    /// @param bytesMax       maximum size of a received file
    /// @param chunkBytes     chunk size for sending a file; [FrameReader] reuses its buffer only for small frames
    /// @param bytesPerSecond maximum rate for sending a file
    /// @param timeoutMillis  timeout for the next chunk, and for the receiver to make the snapshot durable
    /// @param resumeMillis   how long to keep a partially received snapshot for its sender to resume
    public record SnapshotLimits(long bytesMax, int chunkBytes, long bytesPerSecond, int timeoutMillis, int resumeMillis) {
        public SnapshotLimits {
            requirePositive(bytesMax, chunkBytes, bytesPerSecond, timeoutMillis, resumeMillis);
        }
    }

    private static void requirePositive(long... values) {
        for (long v : values) {
            if (v <= 0) {
                throw new IllegalArgumentException("limits must be positive");
            }
        }
    }
}
