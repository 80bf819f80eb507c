package dev.raftd.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class UnknownPeerLookupTest {
    /// A server that responds like a member whose member list contains member 9.
    private static HttpServer member(String cluster, String urlOf9) throws IOException {
        byte[] members = ("{\"clusterId\":\"" + cluster + "\",\"index\":1,\"members\":[{\"id\":9,\"peerUrl\":\"" + urlOf9 + "\"}]}")
                .getBytes(StandardCharsets.UTF_8);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(PeerPaths.CLUSTER, exchange -> {
            exchange.sendResponseHeaders(200, members.length);
            try (var body = exchange.getResponseBody()) {
                body.write(members);
            }
        });
        server.start();
        return server;
    }

    private static String url(HttpServer server) {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Test
    void responsesOfOtherClustersAreIgnored() throws Exception {
        HttpServer other = member("other", "http://wrong");
        HttpServer known = member(TestPeer.CLUSTER, "http://right");
        try {
            BlockingQueue<String> found = new LinkedBlockingQueue<>();
            Map<Long, String> members = new LinkedHashMap<>();
            members.put(2L, url(other));
            members.put(3L, url(known));
            new UnknownPeerLookup(new TransportConfig(1, TestPeer.CLUSTER, "127.0.0.1"), new PeerDialer(),
                    (id, url) -> found.add(id + " " + url))
                    .unknown(9, members);
            assertThat(TestPeer.next(found)).isEqualTo("9 http://right");
        } finally {
            other.stop(0);
            known.stop(0);
        }
    }
}
