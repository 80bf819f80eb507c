package dev.raftd.server.transport;

import dev.raftd.MemberIds;
import dev.raftd.server.incarnation.Occupant;
import dev.raftd.server.repair.PeerState;
import dev.raftd.server.replica.AddressKeeper;
import java.io.IOException;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the other members where they run, and keeps the detours. Thread-safe.
///
/// @param directory guarded by itself
/// @param changed   called with that lock after the URL of a peer has changed
record SenderAddresses(TransportConfig config, PeerDialer dialer, PeerDirectory directory,
        Runnable changed) implements AddressKeeper.Network {
    private static final Logger LOG = LoggerFactory.getLogger(SenderAddresses.class);
    private static final int REQUEST_MILLIS = 2_000;

    @Override
    public Occupant occupant(String url) {
        return OccupantProbe.ask(dialer, url);
    }

    @Override
    public long acknowledgedIndex(String url) {
        try {
            PeerState state = RepairClient.state(dialer, url, config.id(), REQUEST_MILLIS);
            return state.clusterId() == Long.parseUnsignedLong(config.clusterId(), 16) ? state.acknowledgedIndex() : -1;
        } catch (IOException e) {
            return -1;
        }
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
