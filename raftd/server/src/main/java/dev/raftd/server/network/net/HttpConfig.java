package dev.raftd.server.network.net;

import dev.raftd.api.LogResponse;
import dev.raftd.api.RangeResponse;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// The configuration of the client port.
///
/// @param id         this member's id
/// @param listenHost a host name that requests may use
/// @param hosts      advertised host names to accept in the Host header, in addition to loopback names and the local address
/// @param origins    origins of the web pages that may use etcd's API
/// @param streamsMax maximum number of concurrent gRPC calls on one connection
public record HttpConfig(long id, String listenHost, Set<String> hosts, Set<String> origins, long streamsMax,
        HttpLimits limits) {
    /// Stands for every host or origin.
    public static final String ANY = "*";
    public static final int STREAMS_DEFAULT = 10_000;

    public HttpConfig {
        if (id == 0) {
            throw new IllegalArgumentException("the member id must not be 0");
        }
        hosts = hosts.stream().map(h -> h.toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "")).collect(Collectors.toUnmodifiableSet());
    }

    /// Rejects all web pages.
    public HttpConfig(long id, String listenHost, Set<String> hosts, HttpLimits limits) {
        this(id, listenHost, hosts, Set.of(), STREAMS_DEFAULT, limits);
    }

    /// Uses the default limits.
    public HttpConfig(long id, String listenHost, Set<String> hosts) {
        this(id, listenHost, hosts, HttpLimits.DEFAULT);
    }

    /// The limits of the client port.
    ///
    /// @param sizes  size limits
    /// @param times  timeouts
    /// @param counts maximum numbers of items
    public record HttpLimits(Connections connections, RequestSizes sizes, Times times, RequestCounts counts) {
        public static final HttpLimits DEFAULT = new HttpLimits(Connections.DEFAULT, RequestSizes.DEFAULT, Times.DEFAULT,
                RequestCounts.DEFAULT);
    }

    /// Maximum numbers of concurrent client connections.
    ///
    /// @param max           in total
    /// @param perAddressMax from one client address
    public record Connections(int max, int perAddressMax, Keepalive keepalive) {
        public static final Connections DEFAULT = new Connections(8_192, 4_096);
        private static final int RESERVED_FILES = 512;

        public Connections {
            requirePositive(max, perAddressMax);
        }

        public Connections(int max, int perAddressMax) {
            this(max, perAddressMax, Keepalive.DEFAULT);
        }

        /// One address leaves an eighth of a large limit to the others.
        public static int defaultPerAddress(int max) {
            return Math.max(DEFAULT.perAddressMax, max - max / 8);
        }

        /// Lowers the total to fit the process's open file limit. Reserves some file descriptors for the log, snapshots and peers.
        public Connections within(long openFilesMax) {
            long available = Math.max(openFilesMax - RESERVED_FILES, openFilesMax / 2);
            int total = (int) Math.min(available, max);
            return new Connections(total, perAddressMax == defaultPerAddress(max) ? defaultPerAddress(total) : perAddressMax, keepalive);
        }
    }

    /// The pings on HTTP/2 connections. As in etcd, there are none if either duration is zero.
    ///
    /// @param interval a client that has been silent for this long receives a ping
    /// @param timeout  for its answer
    public record Keepalive(Duration interval, Duration timeout) {
        public static final Keepalive DEFAULT = new Keepalive(Duration.ofHours(2), Duration.ofSeconds(20));

        public boolean isEnabled() {
            return interval.isPositive() && timeout.isPositive();
        }
    }

    /// Maximum sizes of a request's head.
    ///
    /// @param requestLineBytesMax method, path and version; also limits the keys in a path
    /// @param headersBytesMax     all headers
    /// @param headerBytesMax      a single header
    public record HeadSizes(int requestLineBytesMax, int headersBytesMax, int headerBytesMax) {
        public HeadSizes {
            requirePositive(requestLineBytesMax, headersBytesMax, headerBytesMax);
        }
    }

    /// Maximum sizes of requests and their parts.
    ///
    /// @param bodyBytesMax     a request's body
    /// @param rangeBytesMax    the keys and values of one page; a page always has at least one key
    /// @param bufferedBytesMax all large responses that clients have not read yet (one is always allowed);
    ///                         incomplete and waiting requests may take twice as much
    public record RequestSizes(HeadSizes head, int bodyBytesMax, int rangeBytesMax, int bufferedBytesMax) {
        public static final RequestSizes DEFAULT = new RequestSizes(new HeadSizes(16 << 10, 32 << 10, 8 << 10), 3 << 19, 4 << 20,
                64 << 20);

        public RequestSizes withBodyBytes(int max) {
            return new RequestSizes(head, max, rangeBytesMax, bufferedBytesMax);
        }

        public RequestSizes {
            requirePositive(bodyBytesMax, rangeBytesMax, bufferedBytesMax);
        }
    }

    /// How long the server waits for a client, in milliseconds.
    ///
    /// @param headMillis     from a request's first byte to the end of its headers
    /// @param bodyMillis     from the end of its headers to the end of its body
    /// @param responseMillis for the client to read a response, or more of a stream
    /// @param idleMillis     between requests; longer than the pools of clients and proxies keep a connection
    public record ClientTimeouts(int headMillis, int bodyMillis, int responseMillis, int idleMillis) {
        public ClientTimeouts {
            requirePositive(headMillis, bodyMillis, responseMillis, idleMillis);
        }

        /// A request waits for the member's memory as long as the member would wait for its body.
        public Duration queueTimeout() {
            return Duration.ofMillis(bodyMillis);
        }
    }

    /// Timeouts in milliseconds.
    ///
    /// @param proxyMillis   for the leader to answer a forwarded request
    /// @param journeyMillis for another member to return its part of a journey
    /// @param drainMillis   for in-flight requests to finish during shutdown
    /// @param slowMicros    threshold in microseconds for logging a slow request to etcd's KV service; 0 to log none
    public record Times(ClientTimeouts client, int proxyMillis, int journeyMillis, int drainMillis, int slowMicros) {
        public static final Times DEFAULT = new Times(new ClientTimeouts(5_000, 30_000, 30_000, 7_200_000), 10_000, 1_000, 5_000);

        public Times {
            requirePositive(proxyMillis, journeyMillis, drainMillis);
        }

        /// Disables slow request logging.
        public Times(ClientTimeouts client, int proxyMillis, int journeyMillis, int drainMillis) {
            this(client, proxyMillis, journeyMillis, drainMillis, 0);
        }

        public Times withJourneyMillis(int millis) {
            return new Times(client, proxyMillis, millis, drainMillis, slowMicros);
        }

        public Times withSlowRequest(Duration slow) {
            return new Times(client, proxyMillis, journeyMillis, drainMillis,
                    (int) Math.min(slow.toNanos() / 1_000, Integer.MAX_VALUE));
        }

        /// How long a member that sends its gRPC clients away waits for a silent one: 1 s by default.
        public int warningMillis() {
            return drainMillis / 5;
        }

        /// Interval at which an idle stream sends a keep-alive; much shorter than the client's and the server's timeouts.
        public int progressMillis() {
            return Math.max(1, client.responseMillis / 3);
        }

        /// Interval at which a connection checks its timeouts.
        public int tickMillis() {
            int shortest = Math.min(Math.min(client.headMillis, client.bodyMillis), Math.min(client.responseMillis, client.idleMillis));
            return Math.clamp(shortest / 4, 1, 1_000);
        }
    }

    /// Maximum numbers of items in one response.
    public record ItemCounts(int rangeKeysMax, int logEntriesMax, int readysMax) {
        public ItemCounts {
            requirePositive(rangeKeysMax, logEntriesMax, readysMax);
        }
    }

    /// Stream limits.
    ///
    /// @param max      concurrent Ready streams; the same limit applies separately to live views
    /// @param queueMax queued Readys per slow stream; further ones are skipped
    public record StreamCounts(int max, int queueMax) {
        public StreamCounts {
            requirePositive(max, queueMax);
        }
    }

    /// Maximum numbers of items, streams and concurrent requests.
    ///
    /// @param headersMax       headers per request
    /// @param snapshotsMax     concurrent snapshot and recording downloads
    /// @param proxiedMax       concurrent HTTP/1.1 requests to other members, each of which needs a connection
    /// @param eventLoopThreads threads that serve the connections
    public record RequestCounts(int headersMax, ItemCounts items, StreamCounts streams, int snapshotsMax, int proxiedMax,
            int eventLoopThreads) {
        /// A single raft loop serves all requests, so more event loops would not add throughput.
        private static final int EVENT_LOOPS_MAX = 16;
        public static final RequestCounts DEFAULT = new RequestCounts(64,
                new ItemCounts(RangeResponse.KEYS_MAX, LogResponse.ENTRIES_MAX, 1_000),
                new StreamCounts(16, 1_024), 2, 128, Math.min(Runtime.getRuntime().availableProcessors(), EVENT_LOOPS_MAX));

        public RequestCounts {
            requirePositive(headersMax, snapshotsMax, proxiedMax, eventLoopThreads);
        }
    }

    private static void requirePositive(int... values) {
        for (int v : values) {
            if (v <= 0) {
                throw new IllegalArgumentException("limits must be positive");
            }
        }
    }
}
