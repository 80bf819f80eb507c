package dev.raftd.server.network.transport;

import dev.raftd.server.network.transport.TransportConfig.TransportLimits;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Limits the number of connections. Thread-safe.
///
///     pending ── request received ──> unidentified ── handshake accepted ──> identified
///
/// Outsiders cannot lock out members: at the limit, a new connection evicts the oldest unidentified connection from the address that has
/// the most of them.
final class PeerAdmission {
    private enum AdmissionState {
        /// No request received yet.
        PENDING,
        /// The request is being answered or was rejected.
        UNIDENTIFIED,
        /// The connection of a member.
        IDENTIFIED
    }

    private final TransportLimits limits;
    /// In the order of their arrival.
    private final Map<Channel, AdmissionState> connections = new LinkedHashMap<>();

    PeerAdmission(TransportLimits limits) {
        this.limits = limits;
    }

    /// Admits a new connection.
    ///
    /// @return the connection to evict, or null if there is room. If all others belong to members, this is the new connection.
    synchronized @Nullable Channel admit(Channel channel) {
        connections.put(channel, AdmissionState.PENDING);
        Channel evicted = null;
        if (connections.size() > limits.admission().connectionsMax()) {
            evicted = chooseEviction(false);
        } else if (count(AdmissionState.PENDING) > limits.admission().pendingHandshakesMax()) {
            evicted = chooseEviction(true);
        }
        if (evicted != null) {
            connections.remove(evicted);
        }
        return evicted;
    }

    private long count(AdmissionState state) {
        return connections.values().stream().filter(s -> s == state).count();
    }

    private Channel chooseEviction(boolean pendingOnly) {
        Map<Object, List<Channel>> unidentified = new HashMap<>();
        connections.forEach((channel, state) -> {
            if (state == AdmissionState.PENDING || !pendingOnly && state == AdmissionState.UNIDENTIFIED) {
                unidentified.computeIfAbsent(address(channel), a -> new ArrayList<>()).add(channel);
            }
        });
        List<Channel> largestGroup = List.of();
        for (List<Channel> group : unidentified.values()) {
            largestGroup = group.size() > largestGroup.size() ? group : largestGroup;
        }
        return largestGroup.getFirst();
    }

    private static Object address(Channel channel) {
        InetAddress address = channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getAddress() : null;
        return address == null ? "none" : address;
    }

    synchronized void requestReceived(Channel channel) {
        connections.replace(channel, AdmissionState.PENDING, AdmissionState.UNIDENTIFIED);
    }

    /// Marks the connection as a member's.
    synchronized void identified(Channel channel) {
        connections.replace(channel, AdmissionState.IDENTIFIED);
    }

    synchronized void closed(Channel channel) {
        connections.remove(channel);
    }

    /// All open connections.
    synchronized List<Channel> all() {
        return List.copyOf(connections.keySet());
    }
}
