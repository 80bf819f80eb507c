package dev.raftd.server.network.transport;

import dev.raftd.MemberIds;
import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.replica.guard.AddressKeeper;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the other members where they run and what they know, and keeps the detours. Thread-safe.
///
/// @param directory guarded by itself
/// @param changed   called with that lock after the URL of a peer has changed
record SenderAddresses(TransportConfig config, PeerDialer dialer, PeerDirectory directory,
        Runnable changed, ClusterView view, KnownPeers known) implements AddressKeeper.Network {
    private static final Logger LOG = LoggerFactory.getLogger(SenderAddresses.class);

    @Override
    public Occupant occupant(String url) {
        return OccupantProbe.ask(dialer, url);
    }

    /// Asks all at once, because the probes of a handshake must end before its timeout.
    @Override
    public Map<String, Occupant> occupants(List<String> urls) {
        Map<String, CompletableFuture<Occupant>> asked = urls.stream().collect(
                Collectors.toMap(url -> url, url -> CompletableFuture.supplyAsync(() -> occupant(url), Thread::startVirtualThread)));
        return asked.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, answer -> answer.getValue().join()));
    }

    @Override
    public long acknowledgedIndex(String url) {
        PeerState state = state(url, config.id(), dialer.timeouts().responseMillis());
        return state == null ? -1 : state.acknowledgedIndex();
    }

    @Override
    public @Nullable PeerState knowledge(long peer, long about) {
        // shorter than for other calls, because a handshake waits for this answer
        int timeoutMillis = dialer.timeouts().roundTripMillis();
        if (peer == config.id()) {
            CompletableFuture<Long> reply = new CompletableFuture<>();
            view.acknowledgedIndex(about, reply::complete);
            long index = reply.completeOnTimeout(0L, timeoutMillis, TimeUnit.MILLISECONDS).join();
            return new PeerState(PeerState.Phase.RUNNING, clusterId(), List.of(), known.of(about), index);
        }
        String url;
        synchronized (directory) {
            url = directory.urlOf(peer);
        }
        return state(url, about, timeoutMillis);
    }

    private @Nullable PeerState state(String url, long about, int timeoutMillis) {
        try {
            PeerState state = RepairClient.state(dialer, url, about, timeoutMillis);
            return state.clusterId() == clusterId() ? state : null;
        } catch (IOException e) {
            return null;
        }
    }

    private long clusterId() {
        return Long.parseUnsignedLong(config.clusterId(), 16);
    }

    @Override
    public Map<Long, String> detours() {
        synchronized (directory) {
            return directory.detours();
        }
    }

    @Override
    public void detour(long member, String url) {
        synchronized (directory) {
            if (directory.answerAt(member, url)) {
                LOG.info("found {} at {}", MemberIds.member(member), PeerUrl.parse(url));
                changed.run();
            }
        }
    }
}
