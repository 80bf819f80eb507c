package dev.raftd.server.network.transport;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketAddress;

/// Finds out whether a peer's port is closed.
final class PortProbe {
    private PortProbe() {}

    /// Whether every address of the URL refuses a connection. A timeout or any other error proves nothing. Blocks.
    static boolean isRefused(PeerDialer dialer, PeerUrl url) {
        try {
            for (SocketAddress address : dialer.resolve(url)) {
                if (!isRefused(dialer, address)) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isRefused(PeerDialer dialer, SocketAddress address) throws IOException {
        try {
            dialer.knock(address, dialer.timeouts().connectMillis());
            return false;
        } catch (ConnectException refused) {
            return true;
        }
    }
}
