package dev.raftd.server.network.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.network.tls.PortTls;
import dev.raftd.server.network.tls.TestPki;
import dev.raftd.server.network.tls.TlsSettings;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class TlsHandshakeTest {
    private static final int WAIT_MILLIS = 120_000;

    private final EventLoopGroup loops = EventLoops.create("test", 1);
    private final BlockingQueue<String> users = new LinkedBlockingQueue<>();
    private final TestPki pki;
    private final TlsSettings.KeyFiles files;

    TlsHandshakeTest(@TempDir Path dir) throws IOException {
        pki = new TestPki(dir, "ca");
        files = pki.write("server", pki.member("server", "127.0.0.1"));
    }

    @AfterEach
    void stop() {
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private int listen(Listeners listeners, TlsSettings.Verification verification) throws Exception {
        PortTls tls = new PortTls(TestPki.settings(TlsSettings.TlsPort.CLIENT, files, verification));
        int port = listeners.bind("127.0.0.1", 0,
                listeners.secured(new ListenerTls(tls, false, false), channel -> users.add(String.valueOf(CertificateUser.of(channel)))));
        listeners.accept();
        return port;
    }

    private String userOf(String commonName, int port) throws Exception {
        try (SSLSocket socket = (SSLSocket) pki.context(pki.member(commonName)).getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.startHandshake();
            return users.poll(WAIT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private static Socket stalled(int port, byte... start) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(WAIT_MILLIS);
        socket.getOutputStream().write(start);
        return socket;
    }

    @Test
    void aCommonNameIsAUserOnlyWithCertAuth() throws Exception {
        try (Listeners listeners = new Listeners(loops)) {
            int port = listen(listeners, pki.verification());
            assertThat(userOf("alice", port)).isEqualTo("alice");
            assertThat(userOf("", port)).isEmpty();
            assertThat(
                    userOf("alice", listen(listeners, new TlsSettings.Verification(pki.caFile, false, null, List.of(), List.of(), false))))
                    .isEqualTo("null");
        }
    }

    @Test
    void aStalledHandshakeIsClosedAtItsDeadline() throws Exception {
        try (Listeners listeners = new Listeners(loops, new byte[0], 100)) {
            int port = listen(listeners, pki.verification());
            try (Socket silent = stalled(port); Socket started = stalled(port, new byte[]{0x16, 3, 3, 1, 0, 1})) {
                assertThat(silent.getInputStream().readAllBytes()).isEmpty();
                assertThat(started.getInputStream().readAllBytes().length).as("at most two alerts").isLessThanOrEqualTo(14);
            }
            assertThat(users).isEmpty();
        }
    }

    /// The data exceeds the socket buffers, so the write only succeeds if the member reads it.
    @Test
    @Tag("full")
    @Tag("gate")
    void aRejectedClientCanSendItsRequestAndThenReadsTheAlert() throws Exception {
        try (Listeners listeners = new Listeners(loops, new byte[0], WAIT_MILLIS);
                SSLSocket socket = withoutCertificate(stalled(listen(listeners, pki.verification())))) {
            socket.startHandshake();
            socket.getOutputStream().write(new byte[16 << 20]);
            assertThatThrownBy(() -> socket.getInputStream().read()).hasMessageContaining("certificate_required");
            assertThat(users).isEmpty();
        }
    }

    @Test
    @Timeout(300)
    void aRejectedClientThatKeepsSendingIsClosedAtTheDeadline() throws Exception {
        try (Listeners listeners = new Listeners(loops, new byte[0], 100); Socket socket = stalled(listen(listeners, pki.verification()))) {
            assertThatIOException().isThrownBy(() -> {
                while (true) {
                    socket.getOutputStream().write(new byte[1 << 10]);
                }
            });
        }
    }

    private SSLSocket withoutCertificate(Socket plain) throws Exception {
        return (SSLSocket) pki.context(null).getSocketFactory().createSocket(plain, "127.0.0.1", plain.getPort(), true);
    }

    @Test
    void aHelloInTooManyRecordsIsClosedAtOnce() throws Exception {
        ByteBuffer hello = ByteBuffer.allocate(9 + 6 * BoundedSslHandler.RECORDS_MAX).put(new byte[]{0x16, 3, 3, 0, 4, 1, 0, 0x7f, 0});
        while (hello.hasRemaining()) {
            hello.put(new byte[]{0x16, 3, 3, 0, 1, 0});
        }
        try (Listeners listeners = new Listeners(loops, new byte[0], 2 * WAIT_MILLIS);
                Socket socket = stalled(listen(listeners, pki.verification()), hello.array())) {
            assertThat(socket.getInputStream().readAllBytes().length).as("at most two alerts").isLessThanOrEqualTo(14);
        }
    }

    /// Short records make a small hello large, so that the test does not depend on the JDK's limit in this process.
    @Test
    @Tag("full")
    @Tag("gate")
    void onlyAFewLargeHandshakesMayStall() throws Exception {
        ByteBuffer hello = ByteBuffer.allocate(BoundedSslHandler.USUAL_BYTES + 4_096).put(new byte[]{0x16, 3, 3, 0, 4, 1, 0, 0x7f, 0});
        while (hello.remaining() > 25) {
            hello.put(new byte[]{0x16, 3, 3, 0, 20}).put(new byte[20]);
        }
        List<Socket> sockets = new ArrayList<>();
        try (ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor();
                Listeners listeners = new Listeners(loops, new byte[0], 2 * WAIT_MILLIS)) {
            int port = listen(listeners, pki.verification());
            CompletionService<byte[]> closed = new ExecutorCompletionService<>(readers);
            for (int i = 0; i <= PendingHandshakes.LARGE_COUNT_MAX; i++) {
                sockets.add(stalled(port, Arrays.copyOf(hello.array(), hello.position())));
                closed.submit(sockets.getLast().getInputStream()::readAllBytes);
            }
            assertThat(closed.poll(WAIT_MILLIS / 2, TimeUnit.MILLISECONDS)).isNotNull();
            assertThat(userOf("alice", port)).isEqualTo("alice");
            assertThat(closed.poll()).isNull();
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void aBurstBeyondTheLimitWaitsInsteadOfEvictingHandshakes() {
        AtomicInteger changes = new AtomicInteger();
        PendingHandshakes pending = new PendingHandshakes(changes::incrementAndGet);
        List<EmbeddedChannel> burst = Stream.generate(EmbeddedChannel::new).limit(PendingHandshakes.COUNT_MAX + 10).toList();
        for (EmbeddedChannel channel : burst) {
            pending.progressed();
            pending.add("10.0.0.1", channel);
        }
        assertThat(pending.isPaused()).isTrue();
        assertThat(burst).allMatch(EmbeddedChannel::isOpen);
        burst.subList(0, 11).forEach(channel -> pending.remove("10.0.0.1", channel));
        assertThat(pending.isPaused()).isFalse();
        assertThat(changes).hasValue(2);
    }

    @Test
    void stalledHandshakesMakeRoomForANewClient() throws Exception {
        List<Socket> sockets = new ArrayList<>();
        try (Listeners listeners = new Listeners(loops, new byte[0], 2 * WAIT_MILLIS)) {
            int port = listen(listeners, pki.verification());
            for (int i = 0; i < PendingHandshakes.COUNT_MAX; i++) {
                sockets.add(stalled(port));
            }
            assertThat(userOf("alice", port)).isEqualTo("alice");
            assertThat(sockets.getFirst().getInputStream().read()).isEqualTo(-1);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }
}
