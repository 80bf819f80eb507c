package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.network.transport.TransportConfig.AdmissionLimits;
import dev.raftd.server.network.transport.TransportConfig.TransportLimits;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.junit.jupiter.api.Test;

class PeerAdmissionTest {
    private static final int CONNECTIONS_MAX = 6;

    private final PeerAdmission admission = new PeerAdmission(limits());

    private static TransportLimits limits() {
        TransportLimits d = TestPeer.LIMITS;
        AdmissionLimits admission = new AdmissionLimits(d.admission().connectTimeoutMillis(), d.admission().handshakeTimeoutMillis(),
                CONNECTIONS_MAX, CONNECTIONS_MAX);
        return new TransportLimits(d.frameBytesMax(), d.queue(), admission, d.link(), d.snapshots());
    }

    private static Channel from(int host) {
        return new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress("10.0.0." + host, 1);
            }
        };
    }

    @Test
    void aNewConnectionReplacesTheOldestUnidentifiedOneOfTheBusiestAddress() {
        for (int host = 1; host <= 4; host++) {
            assertThat(admission.admit(from(host))).isNull();
        }
        Channel first = from(5);
        assertThat(admission.admit(first)).isNull();
        assertThat(admission.admit(from(5))).isNull();
        assertThat(admission.admit(from(6))).isSameAs(first);
    }

    @Test
    void unidentifiedConnectionsNeverReplaceMembers() {
        for (int i = 0; i < CONNECTIONS_MAX; i++) {
            Channel member = from(1);
            admission.admit(member);
            admission.identified(member);
        }
        Channel unidentified = from(2);
        assertThat(admission.admit(unidentified)).isSameAs(unidentified);
    }
}
