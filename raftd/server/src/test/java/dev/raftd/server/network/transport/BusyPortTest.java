package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A cluster in which other programs hold hundreds of idle connections to the peer ports.
class BusyPortTest {
    @Test
    void aMemberRestartsWhileIdleConnectionsFillEveryPeerPort() throws Exception {
        try (RealMembers members = new RealMembers()) {
            long leader = members.leader();
            long restarted = leader % 3 + 1;
            long other = 6 - leader - restarted;
            members.nodes.get(restarted).stop();
            List<Socket> idle = new ArrayList<>();
            for (int i = 0; i < 1_500; i++) {
                idle.add(new Socket("127.0.0.1", members.nodes.get(i % 2 == 0 ? leader : other).port));
            }
            members.start(restarted);
            members.put(restarted, "key", "restarted");
            members.nodes.get(other).stop();
            members.put(restarted, "key", "quorum");
            for (Socket socket : idle) {
                socket.close();
            }
            assertThat(members.failures).isEmpty();
        }
    }
}
