package dev.raftd.simulation.world;

import dev.raftd.api.Evidence;
import dev.raftd.api.Placement;
import dev.raftd.api.Ranking;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.network.transport.MemoryPort;
import dev.raftd.server.network.transport.PeerDirectory;
import dev.raftd.server.network.transport.TransportConfig;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.replica.storage.SnapshotFiles;
import dev.raftd.server.store.log.Identity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A process's transport: real frames, checks and handshakes over simulated connections.
public final class SimTransport implements Transport {
    private final World world;
    private final SimProcess process;
    private final Replica replica;
    private final SnapshotFiles files;
    private final PeerDirectory directory;
    private final MemoryPort port;
    private final TreeMap<Long, SimLink> links = new TreeMap<>();
    private final List<SimConnection> accepted = new ArrayList<>();
    /// The process of each peer whose stream was accepted last.
    private final Map<Long, SimProcess> senders = new HashMap<>();
    private final MessageReceiver inbox = new SimInbox();
    private final Set<Long> snapshotReceivers = new HashSet<>();
    private @Nullable SimConnection feeding;
    private final ArrayDeque<Runnable> blockingCalls = new ArrayDeque<>();
    private boolean isBlocked;
    private boolean isStarted;
    private boolean silent;
    private boolean receivedSnapshot;

    SimTransport(World world, SimProcess process, Replica replica, SnapshotFiles files) {
        this.world = world;
        this.process = process;
        this.replica = replica;
        this.files = files;
        directory = new PeerDirectory(process.id(), replica::isRemoved);
        SimDaemon daemon = process.daemon();
        port = new MemoryPort(new TransportConfig(process.id(), Identity.hex(process.identity().clusterId()), "sim"), process.knownPeers(),
                inbox, files, daemon, directory, daemon::admit);
    }

    /// Begins to connect to the peers.
    void start() {
        isStarted = true;
        connect();
    }

    /// Where a peer is answered; empty if it is unknown.
    public String urlOf(long peer) {
        return directory.urlOf(peer);
    }

    public Map<Long, String> detours() {
        return directory.detours();
    }

    /// Sets where a member is answered.
    public void detour(long member, String url) {
        if (directory.answerAt(member, url)) {
            process.node().trace("answers " + member + " at " + url);
            connect();
        }
    }

    /// The members that this process dials at a URL.
    public List<Long> membersAt(String url) {
        return links.keySet().stream().filter(peer -> port.isConfigured(peer) && urlOf(peer).equals(url)).toList();
    }

    // sending

    @Override
    public void members(Map<Long, String> peerUrls) {
        port.members(peerUrls);
        connect();
    }

    private void connect() {
        if (!isStarted) {
            return;
        }
        Set<Long> all = port.peerIds();
        links.entrySet().removeIf(e -> {
            if (!all.contains(e.getKey()) || !e.getValue().url().equals(urlOf(e.getKey()))) {
                e.getValue().close();
                return true;
            }
            return false;
        });
        for (long id : all) {
            if (id != process.id() && !links.containsKey(id)) {
                SimLink link = new SimLink(world, process, port, id, urlOf(id));
                links.put(id, link);
                link.connect();
            }
        }
    }

    @Override
    public void send(Message m) {
        if (m.type() == MessageType.MSG_TIMEOUT_NOW && Ranking.isMuchNearer(replica.placements().of(m.to()), replica.placement())) {
            world.nearerLeaderTerm = m.term() + 1;
        }
        world.observer.sending(process, m);
        SimLink link = links.get(m.to());
        boolean snapshot = m.type() == MessageType.MSG_SNAP;
        if (link == null) {
            unreachable(m.to());
            if (snapshot) {
                replica.snapshotSent(m.to(), false);
            }
        } else if (snapshot) {
            sendSnapshot(m);
        } else {
            link.send(m);
        }
    }

    /// One at a time for each peer, as in the daemon. A second one would end the first at the receiver, whose failure would start a third.
    private void sendSnapshot(Message m) {
        if (snapshotReceivers.add(m.to())) {
            new SnapshotTransfer(world, process, port, files, m).begin();
        } else {
            replica.snapshotSent(m.to(), false);
        }
    }

    @Override
    public boolean isBusy(long peer) {
        SimLink link = links.get(peer);
        return link != null && link.isBusy();
    }

    @Override
    public void probe(long peer, Runnable refused) {
        String url = urlOf(peer);
        if (url.isEmpty()) {
            return;
        }
        SimNet.Path path = world.net.pathTo(process.node(), url);
        path.travel(() -> {
            if (path.findsPortClosed()) {
                world.coverage.hit("probe refused");
                path.back().travel(() -> process.run(refused));
            }
        });
    }

    @Override
    public void restartSilenceTimers() {
        links.values().forEach(SimLink::received);
    }

    void notifyPeers(Consumer<SimProcess> arrival) {
        for (SimLink link : links.values()) {
            world.net.pathTo(process.node(), link.url()).travel(() -> {
                SimProcess to = world.memberAt(link.url());
                if (to != null) {
                    to.run(() -> arrival.accept(to));
                }
            });
        }
    }

    @Override
    public long roundTripMillis(long peer) {
        SimLink link = links.get(peer);
        return link == null ? -1 : link.echoes.roundTripMillis();
    }

    @Override
    public void announce() {
        links.values().forEach(link -> link.echoes.hurry());
    }

    @Override
    public List<Evidence.Link> links() {
        return links.values().stream().filter(link -> port.isConfigured(link.peer())).map(SimLink::evidence).toList();
    }

    void unreachable(long peer) {
        replica.unreachable(peer);
        process.wakeLoop();
    }

    void snapshotSent(long peer, boolean ok) {
        snapshotReceivers.remove(peer);
        if (process.isAlive()) {
            replica.snapshotSent(peer, ok);
            process.wakeLoop();
        }
    }

    /// Whether a snapshot may have replaced the store, so that earlier changes are no longer available.
    public boolean hasReceivedSnapshot() {
        return receivedSnapshot;
    }

    public @Nullable SimLink link(long peer) {
        return links.get(peer);
    }

    /// The link to whichever member is expected on a machine.
    public @Nullable SimLink linkTo(SimNode machine) {
        return links.values().stream().filter(link -> link.url().equals(machine.url())).findFirst().orElse(null);
    }

    // receiving

    /// Handles incoming connections, one at a time, because the sender's incarnation must be stored before a connection is accepted.
    public void open(MemoryPort.Hello hello, long snapshotBytes, Runnable disconnect, Consumer<MemoryPort.OpenedConnection> opened) {
        serially(() -> {
            MemoryPort.OpenedConnection result = port.open(hello, snapshotBytes, disconnect);
            if (result.inbound() != null && !port.isConfigured(hello.from())) {
                world.coverage.hit("unknown member admitted");
                connect();
            }
            opened.accept(result);
        });
    }

    /// Runs a call after the earlier ones, one of which may wait for a sync. In the daemon, locks keep such calls apart.
    public void serially(Runnable call) {
        blockingCalls.add(call);
        if (!isBlocked) {
            isBlocked = true;
            for (Runnable next = blockingCalls.poll(); next != null; next = blockingCalls.poll()) {
                var _ = process.call(next);
            }
            isBlocked = false;
        }
    }

    void accepted(SimProcess sender, SimConnection connection) {
        senders.put(sender.id(), sender);
        accepted.removeIf(SimConnection::isBroken);
        accepted.add(connection);
    }

    /// Ignores a process that another one has replaced.
    void announced(SimProcess sender, Placement placement) {
        if (senders.get(placement.id()) == sender) {
            boolean isNews = !replica.placements().all().contains(placement);
            replica.peerAnnounced(placement);
            if (isNews) {
                process.nudgeLoop();
            }
        }
    }

    /// Handles a message that has overtaken its stream.
    void receiveCopy(Message m) {
        world.coverage.hit("message overtook data");
        heard(m.from());
        var _ = inbox.received(m);
    }

    private void heard(long peer) {
        SimLink link = links.get(peer);
        if (link != null) {
            link.received();
        }
    }

    /// Handles received data.
    ///
    /// @return the reason to close the connection, null if it stays open
    @Nullable
    String feed(SimConnection connection, MemoryPort.Inbound inbound, byte[] bytes) {
        heard(inbound.peer());
        feeding = connection;
        String error = inbound.feed(bytes);
        feeding = null;
        return error;
    }

    private final class SimInbox implements MessageReceiver {
        @Override
        public boolean received(Message m) {
            SimConnection from = feeding;
            world.check(from == null || !from.isCorrupted(), Rule.BYTES, "member %d accepted corrupted data as %s", process.id(), m);
            world.events.note(m.type().ordinal() * 31L + m.from() << 32 ^ m.term() << 16 ^ m.index());
            world.observer.received(process, m);
            receivedSnapshot |= m.type() == MessageType.MSG_SNAP;
            boolean accepted = replica.received(m);
            process.wakeLoop();
            return accepted;
        }

        @Override
        public void streamOpened(long peer) {
            replica.streamOpened(peer);
        }

        @Override
        public void streamEnded(long peer) {
            replica.streamEnded(peer);
        }

        @Override
        public void unreachable(long peer) {
            SimTransport.this.unreachable(peer);
        }

        @Override
        public void snapshotSent(long peer, boolean ok) {
            SimTransport.this.snapshotSent(peer, ok);
        }
    }

    // shutdown

    /// Called on a power failure, so that the peers are not notified that their connections have ended.
    void silence() {
        silent = true;
    }

    void ended() {
        if (!silent) {
            accepted.forEach(SimConnection::fail);
            links.values().forEach(SimLink::finishConnection);
        }
        accepted.clear();
    }
}
