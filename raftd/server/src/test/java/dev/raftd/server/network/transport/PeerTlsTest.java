package dev.raftd.server.network.transport;

import static dev.raftd.server.network.tls.TestPki.FUTURE;
import static dev.raftd.server.network.tls.TestPki.PAST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Evidence;
import dev.raftd.api.TlsEvidence.FailedHandshake;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.network.net.ListenerTls;
import dev.raftd.server.network.net.Listeners;
import dev.raftd.server.network.tls.MemberTls;
import dev.raftd.server.network.tls.PortTls;
import dev.raftd.server.network.tls.TestPki;
import dev.raftd.server.network.tls.TlsProtocols;
import dev.raftd.server.network.tls.TlsSettings;
import dev.raftd.server.network.tls.TlsSettings.TlsPort;
import dev.raftd.server.replica.membership.PeerProbe;
import dev.raftd.server.start.process.ProcessExit;
import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Trust.Usage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Two transports with TLS or Unix domain sockets between them.
final class PeerTlsTest {
    private final Path dir;
    private final TestPki pki;
    private final List<Side> sides = new ArrayList<>();
    private TlsSettings clientPort = TlsSettings.none(TlsPort.CLIENT);

    private record Side(TestPeer peer, MemberTls tls, String url) {
        Evidence.Link awaitLink(String cause) {
            return TestPki.await(() -> peer.transport.links().stream().filter(link -> link.cause().equals(cause)).findFirst());
        }

        FailedHandshake awaitFailure(String code) {
            return TestPki.await(() -> tls.evidence().failures().stream().filter(failure -> failure.code().equals(code)).findFirst());
        }
    }

    PeerTlsTest(@TempDir Path dir) throws IOException {
        this.dir = dir;
        pki = new TestPki(dir, "ca");
    }

    @AfterEach
    void stop() {
        sides.forEach(side -> side.peer.close());
    }

    private TlsSettings settings(Credentials pair) throws IOException {
        return TestPki.settings(TlsPort.PEER, pki.write("m" + sides.size(), pair), pki.verification());
    }

    private Side start(Credentials pair) throws Exception {
        return start(settings(pair), "https");
    }

    private Side good() throws Exception {
        return start(pki.member("good", "127.0.0.1"));
    }

    private Side start(TlsSettings settings, String scheme) throws Exception {
        long id = sides.size() + 1L;
        MemberTls tls = new MemberTls(new TlsSettings.BothPorts(clientPort, settings));
        MemberTls.selfSign(tls.peer(), RealDisk.open(dir.resolve("data" + id)), List.of("0.0.0.0"));
        TestPeer peer = new TestPeer(id, tls.peer());
        boolean isUnix = scheme.startsWith("unix");
        String host = isUnix ? dir.resolve(id + ".sock").toString() : "127.0.0.1";
        int port = peer.transport.listen(host, isUnix ? Listeners.UNIX_PORT : 0,
                scheme.endsWith("s") ? new ListenerTls(tls.peer(), false, true) : null);
        sides.add(new Side(peer, tls, scheme + "://" + host + (isUnix ? "" : ":" + port)));
        return sides.getLast();
    }

    private void introduce() {
        sides.forEach(side -> side.peer.transport.members(Map.of(1L, sides.get(0).url, 2L, sides.get(1).url)));
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void echoRequestsPassThroughTls() throws Exception {
        Side one = good();
        good();
        assertConnected();
        Evidence.Link link = TestPki.await(() -> one.peer.transport.links().stream().filter(l -> l.path().echoMillis() >= 0).findFirst());
        assertThat(link.path().losesLargePackets()).isFalse();
    }

    private void assertConnected() {
        introduce();
        TestPeer.connect(sides.get(0).peer, sides.get(1).peer);
        TestPeer.connect(sides.get(1).peer, sides.get(0).peer);
    }

    @ParameterizedTest
    @CsvSource({"https,TLS1.3", "https,TLS1.2", "unixs,TLS1.3", "unix,TLS1.3"})
    @Tag("full")
    @Tag("gate")
    void everyKindOfExchangeWorks(String scheme, String version) throws Exception {
        for (int i = 0; i < 2; i++) {
            start(new TlsSettings(TlsPort.PEER, pki.write("m" + i, pki.member("m", "127.0.0.1", "localhost")), null, pki.verification(),
                    TlsProtocols.parse(version, version, List.of()), 0), scheme);
        }
        assertConnected();
        TestPeer from = sides.get(0).peer;
        TestPeer to = sides.get(1).peer;
        Random random = new Random(1);
        List<Message> messages = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            byte[] data = new byte[i % 50 == 0 ? 3 << 20 : random.nextInt(40_000)];
            random.nextBytes(data);
            messages.add(Message.builder(MessageType.MSG_APP).from(1).to(2).term(1)
                    .entries(List.of(new Entry(1, 1, EntryType.NORMAL, data))).build());
        }
        messages.forEach(from.transport::send);
        for (Message sent : messages) {
            assertThat(TestPeer.next(to.received).equals(sent)).isTrue();
        }
        byte[] file = messages.getFirst().entries().getFirst().data();
        from.file = file;
        from.transport.send(HttpTransportTest.snapshot(1, 2, 44));
        assertThat(Arrays.equals(TestPeer.next(to.stored), file)).isTrue();

        PeerDialer dialer = new PeerDialer(sides.get(0).tls.peer());
        String url = sides.get(1).url;
        assertThat(new UrlProbe(dialer, TestPeer.WAIT_SECONDS * 1_000).probe(url))
                .isEqualTo(new PeerProbe.ProbeResult.ClusterMember(TestPeer.CLUSTER, 2));
        new ConnectTimer(dialer, PeerUrl.get(url), _ -> {}).measure();
        new ProcessNotice(0, "stopped", "it was stopped").send(dialer, 1, List.of(url), Duration.ofSeconds(TestPeer.WAIT_SECONDS));
        assertThat(TestPki.await(() -> Optional.ofNullable(to.transport.links().getFirst().exit())).code()).isEqualTo("stopped");
        assertThat(sides).as("probes are no failed handshakes").allSatisfy(side -> assertThat(side.tls.evidence().failures()).isEmpty());
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aFailedStartWaitsForTheSlowHandshakeOfItsNotice() throws Exception {
        PeerDialer dialer = new PeerDialer(good().tls.peer());
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ProcessExit exit = new ProcessExit(1, dir, 0, List.of("https://127.0.0.1:" + silent.getLocalPort()), dialer);
            long startNanos = System.nanoTime();
            exit.reportStartFailure(new UsageException("a wrong option"));
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofSeconds(2));
        }
    }

    @Test
    void bothSidesNameAnExpiredCertificateAndRecoverWhenItIsReplaced() throws Exception {
        Side good = good();
        Side bad = start(pki.issue("old", PAST, PAST, Usage.SERVER, Usage.CLIENT));
        introduce();
        assertThat(good.awaitLink("tls_expired").detail()).contains("CN=old", "expired at 2020-01-01", "renew");
        assertThat(bad.awaitLink("tls_refused").detail()).contains("CN=old");
        pki.write("m1", pki.member("new", "127.0.0.1"));
        assertConnected();
    }

    @Test
    void onlyTheAcceptingSideKnowsThatClientAuthIsMissing() throws Exception {
        Side good = good();
        Side bad = start(pki.issue("web", PAST, FUTURE, Usage.SERVER));
        introduce();
        assertThat(good.awaitFailure("wrong_usage").certificate()).isEqualTo(bad.awaitFailure("refused").certificate());
    }

    @Test
    void aSeparatePairCanServeForDialling() throws Exception {
        TlsSettings settings = new TlsSettings(TlsPort.PEER, pki.write("in", pki.issue("in", PAST, FUTURE, Usage.SERVER)),
                pki.write("out", client("raftd certs")), pki.verification(), TlsProtocols.DEFAULT, 0);
        start(settings, "https");
        start(settings, "https");
        assertConnected();
    }

    private Credentials client(String kind) {
        return switch (kind) {
            case "raftd certs" -> CertificateRequest.client("app", TestPki.YEAR).issue(pki.ca);
            case "only clientAuth" -> pki.issue("app", PAST, FUTURE, Usage.CLIENT);
            case "no SAN" -> pki.member("app");
            default -> pki.member("app", "");
        };
    }

    private String askAs(Credentials pair, Side side) throws Exception {
        PortTls tls = new PortTls(TestPki.settings(TlsPort.PEER, pki.write("caller", pair), pki.verification()));
        return ClusterClient.members(new PeerDialer(tls), side.url, TestPeer.WAIT_SECONDS * 1_000).clusterId();
    }

    private void assertRefused(Credentials pair, Side side) {
        assertThatThrownBy(() -> askAs(pair, side)).isInstanceOf(IOException.class);
        FailedHandshake failure = side.awaitFailure("client_certificate");
        assertThat(failure.detail()).contains("CN=app", "is a client's");
        assertThat(failure.next()).contains("--peer-cert-allowed-cn");
    }

    private Side good(List<String> commonNames, List<String> hostNames, boolean skipsAddress) throws Exception {
        return start(TestPki.settings(TlsPort.PEER, pki.write("good", pki.member("good", "127.0.0.1")),
                new TlsSettings.Verification(pki.caFile, true, null, commonNames, hostNames, skipsAddress)), "https");
    }

    @ParameterizedTest
    @CsvSource({"raftd certs", "only clientAuth", "no SAN", "an empty name"})
    void aClientsCertificateIsRefused(String kind) throws Exception {
        assertRefused(client(kind), good());
        clientPort = settings(pki.member("server", "127.0.0.1"));
        assertRefused(client(kind), good(List.of(), List.of(), true));
    }

    @Test
    void aListOfNamesOrASecondCaDecidesInstead() throws Exception {
        assertThat(askAs(client("raftd certs"), good(List.of("app"), List.of(), false))).isEqualTo(TestPeer.CLUSTER);
        assertThat(askAs(client("only clientAuth"), good(List.of(), List.of("127.0.0.1"), false))).isEqualTo(TestPeer.CLUSTER);
        TestPki clients = new TestPki(dir, "clients");
        clientPort = TestPki.settings(TlsPort.CLIENT, clients.write("server", clients.member("server")), clients.verification());
        assertThat(askAs(client("raftd certs"), good())).isEqualTo(TestPeer.CLUSTER);
    }

    @Test
    void membersThatDialWithOnlyClientAuthStillDemandTheirSan() throws Exception {
        Side side = start(new TlsSettings(TlsPort.PEER, pki.write("in", pki.member("in", "127.0.0.1")),
                pki.write("out", client("only clientAuth")), pki.verification(), TlsProtocols.DEFAULT, 0), "https");
        assertThat(askAs(client("only clientAuth"), side)).isEqualTo(TestPeer.CLUSTER);
        assertRefused(client("raftd certs"), side);
    }

    @Test
    void aCertificateMustNameTheHostAndTheAddress() throws Exception {
        Side good = good();
        start(pki.member("127.0.0.1", "127.0.0.2"));
        introduce();
        assertThat(good.awaitLink("tls_name_missing").detail()).contains("is not for 127.0.0.1; its SAN has 127.0.0.2");
        TestPki.await(() -> good.tls.evidence().failures().stream().filter(f -> f.detail().contains("the address that it connects from"))
                .findFirst());
    }

    @ParameterizedTest
    @CsvSource({"localhost,false", "127.0.0.2,true"})
    void theAddressMayBeNamedByADnsNameOrNotBeChecked(String name, boolean skips) throws Exception {
        Side first = start(TestPki.settings(TlsPort.PEER, pki.write("first", pki.member("first", "127.0.0.1")),
                new TlsSettings.Verification(pki.caFile, true, null, List.of(), List.of(), skips)), "https");
        Side second = start(pki.member("second", name));
        assertThat(ClusterClient.members(new PeerDialer(second.tls.peer()), first.url, TestPeer.WAIT_SECONDS * 1_000).clusterId())
                .isEqualTo(TestPeer.CLUSTER);
    }

    @Test
    void aRevokedPeerIsRefusedInBothDirections() throws Exception {
        Credentials revoked = pki.member("revoked", "127.0.0.1");
        Side good = start(TestPki.settings(TlsPort.PEER, pki.write("good", pki.member("good", "127.0.0.1")),
                new TlsSettings.Verification(pki.caFile, true, pki.revoke(revoked), List.of(), List.of(), false)), "https");
        Side bad = start(revoked);
        introduce();
        good.awaitLink("tls_revoked");
        bad.awaitLink("tls_refused");
    }

    @Test
    void theWrongSchemeIsRecognisedBothWays() throws Exception {
        Side secure = good();
        Side plain = start(settings(pki.member("plain", "127.0.0.1")), "http");
        sides.forEach(side -> side.peer.transport
                .members(Map.of(1L, secure.url.replace("https", "http"), 2L, plain.url.replace("http", "https"))));
        assertThat(secure.awaitLink("tls_wrong_scheme").detail()).contains("answers in clear text");
        assertThat(plain.awaitLink("tls_wrong_scheme").detail()).contains("accepts only TLS");
    }

    @Test
    void selfSignedPeersVerifyNobodyAndSaySo() throws Exception {
        TlsSettings auto = new TlsSettings(TlsPort.PEER, null, null, pki.verification(), TlsProtocols.DEFAULT, 1);
        start(auto, "https");
        start(auto, "https");
        assertConnected();
        assertThat(auto.warning()).contains("--peer-auto-tls", "no caller is verified");
        Path key = dir.resolve("data1/fixtures/peer/key.pem");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key))).isEqualTo("rw-------");
        byte[] before = Files.readAllBytes(key);
        MemberTls.selfSign(sides.getFirst().tls.peer(), RealDisk.open(dir.resolve("data1")), List.of("0.0.0.0"));
        assertThat(key).hasBinaryContent(before);
    }
}
