package dev.raftd.ctl.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RelayTest {
    private final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), TestPorts.reserve());
    private ServerSocket target;
    private Relay relay;

    @BeforeEach
    void listen() throws IOException {
        target = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        relay = new Relay(address, (InetSocketAddress) target.getLocalSocketAddress());
        relay.listen();
    }

    @AfterEach
    void close() throws IOException {
        relay.refuse();
        target.close();
    }

    private Socket connect() throws IOException {
        return new Socket(address.getAddress(), address.getPort());
    }

    @Test
    void theEndOfADelayReleasesTheDataInOrder() throws IOException {
        relay.set(false, Duration.ofDays(1));
        try (Socket caller = connect(); Socket callee = target.accept()) {
            caller.getOutputStream().write(1);
            callee.setSoTimeout(100);
            assertThatThrownBy(callee.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
            callee.setSoTimeout(0);
            relay.set(false, Duration.ZERO);
            caller.getOutputStream().write(2);
            caller.shutdownOutput();
            assertThat(callee.getInputStream().readAllBytes()).containsExactly(1, 2);
            callee.getOutputStream().write(3);
            assertThat(caller.getInputStream().read()).isEqualTo(3);
        }
    }

    @Test
    void aCutBreaksOldConnectionsAndHoldsNewOnes() throws IOException {
        try (Socket caller = connect(); Socket callee = target.accept()) {
            relay.set(true, Duration.ZERO);
            assertThat(List.of(caller.getInputStream().read(), callee.getInputStream().read())).containsOnly(-1);
        }
        try (Socket caller = connect()) {
            caller.getOutputStream().write(1);
            target.setSoTimeout(100);
            assertThatThrownBy(target::accept).isInstanceOf(SocketTimeoutException.class);
            target.setSoTimeout(0);
            relay.set(false, Duration.ZERO);
            try (Socket callee = target.accept()) {
                assertThat(callee.getInputStream().read()).isEqualTo(1);
            }
        }
    }
}
