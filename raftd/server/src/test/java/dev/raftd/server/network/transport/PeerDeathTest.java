package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// The signs of a peer's death that the transport reports.
final class PeerDeathTest {
    @Test
    void aPeerThatClosesEndsItsStreamAndRefusesProbes() throws Exception {
        try (TestPeer a = new TestPeer(1)) {
            PeerUrl url;
            try (TestPeer b = new TestPeer(2)) {
                TestPeer.introduce(a, b);
                url = Objects.requireNonNull(PeerUrl.parse(b.url()));
                assertThat(TestPeer.next(a.signs)).isEqualTo("opened 2");
                assertThat(PortProbe.isRefused(new PeerDialer(), url)).isFalse();
            }
            assertThat(TestPeer.next(a.signs)).isEqualTo("ended 2");
            a.transport.probe(2, () -> a.signs.add("refused 2"));
            assertThat(TestPeer.next(a.signs)).isEqualTo("refused 2");
        }
    }

    @Test
    void anExitNoticeIsReportedButAShortageIsNot() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            TestPeer.introduce(a, b);
            Duration timeout = Duration.ofSeconds(TestPeer.WAIT_SECONDS);
            new ProcessNotice(null, "cpu", "short of CPU").send(new PeerDialer(), 2, List.of(a.url()), timeout);
            new ProcessNotice(70, "bug", "a bug").send(new PeerDialer(), 2, List.of(a.url()), timeout);
            assertThat(List.of(TestPeer.next(a.signs), TestPeer.next(a.signs))).containsExactly("opened 2", "exit 2");
            b.transport.disconnect();
            assertThat(TestPeer.next(a.signs)).isEqualTo("ended 2");
        }
    }
}
