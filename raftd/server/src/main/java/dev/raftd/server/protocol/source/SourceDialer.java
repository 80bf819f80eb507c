package dev.raftd.server.protocol.source;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.lifecycle.follow.SourceException;
import dev.raftd.server.lifecycle.follow.SourceMember;
import dev.raftd.server.network.tls.PortTls;
import java.util.function.Supplier;

/// Connects to members of the source. Thread-safe.
///
/// @param scratch opens the directory for a downloaded snapshot
public record SourceDialer(SourceAccess access, PortTls tls, Supplier<Disk> scratch) implements SourceMember.Dialer {
    @Override
    public EtcdSource connect(String url, long clusterId) throws SourceException {
        SourceChannel channel = new SourceChannel(url, tls, access.login() != null);
        try {
            return new EtcdSource(channel, access.login(), clusterId, scratch);
        } catch (SourceException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }
}
