package dev.raftd.server.protocol.source;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.raftd.server.lifecycle.follow.SourceMember;
import dev.raftd.server.network.tls.PortTls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SourceMetricsTest {
    /// Two streams have used another listen URL.
    private static final byte[] METRICS = """
            etcd_server_client_requests_total{client_api_version="raftd-follow",type="stream"} 2
            etcd_server_client_requests_total{client_api_version="raftd-follow",type="unary"} 9
            etcd_server_client_requests_total{client_api_version="3.6",type="stream"} 2
            etcd_server_quota_backend_bytes 2.147483648e+09
            grpc_server_started_total{grpc_method="Range",grpc_service="etcdserverpb.KV",grpc_type="unary"} 9
            grpc_server_started_total{grpc_method="Snapshot",grpc_service="etcdserverpb.Maintenance",grpc_type="server_stream"} 1
            grpc_server_started_total{grpc_method="Watch",grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"} 1
            """.getBytes(StandardCharsets.US_ASCII);

    @ParameterizedTest
    @CsvSource({"3.5.30, 0", "3.6.0, 2", "3.6.5, 2", "3.6.6, 0", "3.6.14, 0"})
    void streamsOnAnotherListenUrlAreNoticed(String version, long uncounted) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/metrics", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, METRICS.length);
                exchange.getResponseBody().write(METRICS);
            }
        });
        server.start();
        try (SourceChannel channel = new SourceChannel("http://127.0.0.1:" + server.getAddress().getPort(), PortTls.withoutOptions(),
                false)) {
            assertThat(SourceMetrics.read(channel, version)).isEqualTo(new SourceMember.SourceUse(2, 1, 0, 2L << 30, uncounted));
        } finally {
            server.stop(0);
        }
    }
}
