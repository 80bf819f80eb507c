package dev.raftd.server.replica;

import dev.raftd.api.Evidence;
import dev.raftd.raftpb.Message;
import dev.raftd.server.insight.inspect.Traffic;
import dev.raftd.server.replica.host.Transport;
import java.util.List;
import java.util.Map;

/// Counts the sent messages for the live view. As thread-safe as the wrapped transport.
final class CountingTransport implements Transport {
    private final Transport transport;
    private final Traffic traffic;

    CountingTransport(Transport transport, Traffic traffic) {
        this.transport = transport;
        this.traffic = traffic;
    }

    @Override
    public void members(Map<Long, String> peerUrls) {
        transport.members(peerUrls);
    }

    @Override
    public void send(Message message) {
        traffic.sent(message);
        transport.send(message);
    }

    @Override
    public boolean isBusy(long peer) {
        return transport.isBusy(peer);
    }

    @Override
    public void probe(long peer, Runnable refused) {
        transport.probe(peer, refused);
    }

    @Override
    public void restartSilenceTimers() {
        transport.restartSilenceTimers();
    }

    @Override
    public long roundTripMillis(long peer) {
        return transport.roundTripMillis(peer);
    }

    @Override
    public void announce() {
        transport.announce();
    }

    @Override
    public List<Evidence.Link> links() {
        return transport.links();
    }
}
