package dev.raftd.server.network.net;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A port that can listen at TCP addresses and Unix domain sockets, with or without TLS.
public interface SecurablePort {
    /// @param port 0 for any free port, [Listeners#UNIX_PORT] if `host` is the path of a socket
    /// @param tls  null for clear text
    /// @return the bound port
    int bind(String host, int port, @Nullable ListenerTls tls) throws IOException;
}
