package dev.raftd.server.network.transport;

import java.time.Duration;

/// The timeouts between members. All follow from the election timeout, because no cluster works with a longer round trip than that.
///
/// @param roundTripMillis the longest round trip to wait for
public record PeerTimeouts(int roundTripMillis) {
    /// A short election timeout does not make a busy process answer sooner.
    private static final int ROUND_TRIP_MILLIS_MIN = 1_000;
    /// A longer election timeout keeps a member from leading, and says nothing about the network.
    private static final int ROUND_TRIP_MILLIS_MAX = 10_000;

    public static final PeerTimeouts DEFAULT = new PeerTimeouts(ROUND_TRIP_MILLIS_MIN);

    public static PeerTimeouts of(Duration election) {
        return new PeerTimeouts(Math.clamp(election.toMillis(), ROUND_TRIP_MILLIS_MIN, ROUND_TRIP_MILLIS_MAX));
    }

    /// For opening a TCP connection.
    public int connectMillis() {
        return roundTripMillis;
    }

    /// For the response to a small request on an open connection.
    public int responseMillis() {
        return 2 * roundTripMillis;
    }

    /// For a small request on a new connection, in total: TCP, TLS and the request take a round trip each.
    public int callMillis() {
        return 3 * roundTripMillis;
    }

    /// For the handshake of TLS or of a stream. The first one of a process is slow, and the receiver of a stream may call other members.
    public int handshakeMillis() {
        return 5 * roundTripMillis;
    }

    /// For a response whose absence decides how a member starts. A peer that has accepted the connection is running, however slow it is.
    public int patientMillis() {
        return 15 * roundTripMillis;
    }

    /// How long a stopping process waits for its notices to leave. That is three round trips if the election timeout is ten, as advised.
    public Duration notice() {
        return Duration.ofMillis(callMillis() / 10);
    }

    /// How long a peer may send nothing while this member is sending.
    int silenceMillis() {
        return 3 * roundTripMillis;
    }

    /// How long a peer may accept no data.
    int writeMillis() {
        return 5 * roundTripMillis;
    }
}
