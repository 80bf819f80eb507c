package dev.raftd.it.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.Dist;
import dev.raftd.it.RealCluster;
import dev.raftd.tls.ChainCheck;
import dev.raftd.tls.Draft;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/// raftd and etcd with the same flags. They serve `server.pem` and `server.key` of a directory on the client port and on the peer port.
final class ServerPair implements AutoCloseable {
    private static final int WAIT_MILLIS = 120_000;

    final Side raftd;
    final Side etcd;

    record Side(Process process, Path log, int plainPort, int clientPort, int peerPort) {
        String get(String path) throws IOException {
            try (InputStream in = URI.create("http://127.0.0.1:" + plainPort + path).toURL().openStream()) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
        }

        boolean isHealthy() {
            try {
                return get("/health").contains("true");
            } catch (IOException e) {
                return false;
            }
        }

        String output() throws IOException {
            return Files.readString(log);
        }

        boolean serves(List<Draft> chain, String version) throws IOException {
            return ServerPair.serves(new Socket(InetAddress.getLoopbackAddress(), clientPort), chain, version);
        }
    }

    /// @param prefix a command that runs the servers, such as `env`
    ServerPair(Path dir, List<String> prefix, String... flags) throws IOException {
        Draft server = new Draft(null).san(false, "IP:127.0.0.1");
        Files.writeString(dir.resolve("server.pem"), server.pem());
        Files.writeString(dir.resolve("server.key"), server.keyPem());
        raftd = start(dir, prefix, Dist.command("raftd", "etcd"), flags);
        etcd = start(dir, prefix, List.of("etcd"), flags);
        try {
            for (Side side : both()) {
                RealCluster.await("the start", () -> !side.process.isAlive() || side.isHealthy(), side::output);
                assertThat(side.process.isAlive()).as(side.output()).isTrue();
            }
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    private static Side start(Path dir, List<String> prefix, List<String> program, String... flags) throws IOException {
        List<Integer> ports = Dist.freePorts(3);
        String clients = "http://127.0.0.1:" + ports.get(0) + ",https://127.0.0.1:" + ports.get(1);
        String peer = "https://127.0.0.1:" + ports.get(2);
        List<String> common = List.of("--name=m", "--data-dir=data" + ports.get(0), "--listen-client-urls=" + clients,
                "--advertise-client-urls=" + clients, "--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=m=" + peer, "--cert-file=server.pem", "--key-file=server.key", "--peer-cert-file=server.pem",
                "--peer-key-file=server.key", "--enable-grpc-gateway=false");
        Path log = dir.resolve(ports.get(0) + ".log");
        Process process = new ProcessBuilder(Stream.of(prefix, program, common, List.of(flags)).flatMap(List::stream).toList())
                .directory(dir.toFile()).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        return new Side(process, log, ports.get(0), ports.get(1), ports.get(2));
    }

    List<Side> both() {
        return List.of(raftd, etcd);
    }

    /// Whether a request gets an answer. In TLS 1.3, the client's handshake ends before the server has judged it.
    static boolean serves(Socket plain, List<Draft> chain, String version) throws IOException {
        SSLContext context = new ChainCheck((_, _, _) -> {}).context(Draft.credentials(chain));
        try (plain; SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, "127.0.0.1", plain.getPort(), true)) {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(WAIT_MILLIS);
            socket.setEnabledProtocols(new String[]{version});
            socket.getOutputStream().write("GET /version HTTP/1.0\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().read() == 'H';
        } catch (SSLException | SocketException e) {
            return false;
        }
    }

    @Override
    public void close() {
        both().forEach(side -> side.process.destroyForcibly().onExit().join());
    }
}
