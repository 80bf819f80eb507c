package dev.raftd.server.network.transport;

import dev.raftd.api.Evidence;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import dev.raftd.server.network.net.ListenerTls;
import dev.raftd.server.network.transport.PeerServer.LocalReplica;
import dev.raftd.server.network.transport.PeerServer.PeerServerContext;
import dev.raftd.server.network.transport.PeerServer.PeerStreams;
import dev.raftd.server.network.transport.PeerServer.SenderChecks;
import dev.raftd.server.replica.guard.AddressKeeper;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.replica.statecheck.StateCheck.PeerHashes;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exchanges messages with the other members over HTTP. Thread-safe; only [#listen] and [#close] block.
public final class HttpTransport implements Transport, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpTransport.class);

    private final TransportConfig config;
    private final PeerDialer dialer;
    private final MessageReceiver receiver;
    private final Snapshots snapshots;
    private final ClusterView view;
    private final KnownPeers knownPeers;
    private final PeerMetrics metrics;
    private final PeerServer server;
    private final SenderAddresses addresses;
    private final ActiveStreams streams = new ActiveStreams();
    private final ActiveStreams expressStreams = new ActiveStreams();
    private final ActiveStreams snapshotStreams = new ActiveStreams();
    private final PartialSnapshots partials = new PartialSnapshots();
    private final PeerNotices notices = new PeerNotices();
    private final AtomicLong handshakes = new AtomicLong();
    /// Guarded by itself. The event loop takes this lock, so its holder must not wait for that loop.
    private final PeerDirectory directory;
    /// Replaced as a whole; only [#updateLinks] writes it.
    private volatile Map<Long, PeerLink> links = Map.of();
    private volatile PeerUrls peers;
    private boolean closed;

    public HttpTransport(TransportConfig config, PeerDialer dialer, MessageReceiver receiver, Snapshots snapshots, ClusterView view,
            KnownPeers knownPeers,
            PrometheusRegistry registry) {
        this.config = config;
        this.dialer = dialer;
        this.receiver = receiver;
        this.snapshots = snapshots;
        this.view = view;
        this.knownPeers = knownPeers;
        metrics = new PeerMetrics(registry);
        directory = new PeerDirectory(config.id(), view::isRemoved);
        peers = directory.peers();
        addresses = new SenderAddresses(config, dialer, directory, this::updateLinks, view, knownPeers);
        SenderAdmission admission = new SenderAdmission(config, knownPeers, view, directory, addresses::admit, streams::isOpen,
                this::addGuest);
        server = new PeerServer(
                new PeerServerContext(config, () -> peers, new LocalReplica(receiver, snapshots, view), metrics,
                        new PeerStreams(streams, expressStreams, snapshotStreams, partials),
                        new SenderChecks(admission, notices, this::accepted, this::heard, peer -> links.get(peer))));
    }

    /// Listens for peers on an address; see [SecurablePort#bind]. Messages can be sent before that.
    public synchronized int listen(String host, int port, @Nullable ListenerTls tls) throws IOException {
        return server.listen(host, port, tls);
    }

    /// Serves requests that followers forward to this member. Call it before [#listen].
    public void serve(ForwardedConnections connections) {
        server.serve(connections);
    }

    @Override
    public void members(Map<Long, String> peerUrls) {
        synchronized (directory) {
            directory.configure(peerUrls);
            updateLinks();
        }
    }

    private void addGuest(long id, String url) {
        synchronized (directory) {
            if (directory.addGuest(id, url)) {
                LOG.info("accepting member {} at {}, which this member's log does not list yet", Long.toUnsignedString(id),
                        PeerUrl.parse(url));
                updateLinks();
            }
        }
    }

    /// Creates missing links and closes those of former members. A URL from the log may be invalid; then this member continues without that
    /// peer.
    private void updateLinks() {
        if (closed) {
            return;
        }
        peers = directory.peers();
        Map<Long, PeerLink> next = new HashMap<>();
        peers.urls().forEach((id, text) -> {
            PeerUrl url = PeerUrl.parse(text);
            if (id != config.id() && url != null) {
                next.put(id, link(id, url));
            } else if (id != config.id()) {
                LOG.warn("cannot connect to peer {}: '{}' is not a valid URL", Long.toUnsignedString(id), text);
            }
        });
        Map<Long, PeerLink> before = links;
        links = Map.copyOf(next);
        before.forEach((id, link) -> {
            if (next.get(id) != link) {
                link.close();
            }
        });
        // only now, so that no message is dropped once the peer sees the connection
        next.forEach((id, link) -> {
            if (before.get(id) != link) {
                link.start();
                link.startTimer();
            }
        });
        streams.retain(peers::isMember);
        expressStreams.retain(peers::isMember);
        snapshotStreams.retain(peers::isMember);
    }

    private PeerLink link(long id, PeerUrl url) {
        PeerLink current = links.get(id);
        if (current != null && current.url().equals(url.toString())) {
            return current;
        }
        return new PeerLink(
                new PeerLinkContext(id, url, dialer, config.limits(), this::handshake, receiver, snapshots, view, metrics,
                        () -> peers.isConfigured(id)));
    }

    private Handshake handshake(long peer) {
        return new Handshake(Handshake.VERSION, config.clusterId(), config.id(), peer, knownPeers.self(), handshakes.incrementAndGet(),
                knownPeers.of(peer), receiver.supportedLevel(), view.address().announced(peers.ownUrl()), view.lastIndexAtStart());
    }

    @Override
    public void send(Message message) {
        PeerLink link = links.get(message.to());
        boolean snapshot = message.type() == MessageType.MSG_SNAP;
        if (link != null && snapshot) {
            link.sendSnapshot(message);
        } else if (link != null) {
            link.send(message);
        } else {
            metrics.droppedOut(message.to(), 1);
            receiver.unreachable(message.to());
            if (snapshot) {
                receiver.snapshotSent(message.to(), false);
            }
        }
    }

    @Override
    public boolean isBusy(long peer) {
        PeerLink link = links.get(peer);
        return link != null && link.isBusy();
    }

    @Override
    public void probe(long peer, Runnable refused) {
        PeerLink link = links.get(peer);
        if (link != null) {
            link.probe(refused);
        }
    }

    @Override
    public void restartSilenceTimers() {
        links.values().forEach(PeerLink::restartSilenceTimer);
    }

    @Override
    public long roundTripMillis(long peer) {
        PeerLink link = links.get(peer);
        return link == null ? -1 : link.roundTripMillis();
    }

    @Override
    public void announce() {
        links.values().forEach(PeerLink::announce);
    }

    @Override
    public List<Evidence.Link> links() {
        return new TreeMap<>(links).entrySet().stream().filter(e -> !peers.guests().contains(e.getKey()))
                .map(e -> e.getValue().evidence(notices.exit(e.getKey()), notices.shortage(e.getKey()),
                        notices.exits(e.getKey(), System.nanoTime())))
                .toList();
    }

    private void accepted(long peer) {
        PeerLink link = links.get(peer);
        if (link != null) {
            link.peerConnected();
        }
    }

    private void heard(long peer) {
        PeerLink link = links.get(peer);
        if (link != null) {
            long nowNanos = System.nanoTime();
            link.heard(nowNanos);
            notices.heard(peer, nowNanos);
        }
    }

    /// Asks only peers that have accepted this member. A second cluster with the same id must not outvote its store.
    public PeerHashes hashes() {
        HashClient client = new HashClient(dialer);
        return (url, request) -> {
            String dialed = String.valueOf(PeerUrl.parse(url));
            if (links.values().stream().anyMatch(link -> link.url().equals(dialed) && !link.isConnected())) {
                throw new IOException("no connection to " + url + " is open");
            }
            return client.request(url, request);
        };
    }

    public AddressKeeper.Network addresses() {
        return addresses;
    }

    /// The most that this process has received of one snapshot.
    public long snapshotBytesMax() {
        return metrics.snapshotBytesMax.get();
    }

    /// The URLs of the other members.
    public List<String> peerUrls() {
        return links.values().stream().map(PeerLink::url).toList();
    }

    /// Closes all outgoing connections without waiting. Queued messages are dropped.
    public void disconnect() {
        synchronized (directory) {
            closed = true;
            links.values().forEach(PeerLink::close);
        }
    }

    /// Closes all connections. Queued messages are dropped.
    @Override
    public synchronized void close() {
        disconnect();
        links = Map.of();
        server.close();
        partials.close();
    }
}
