package dev.raftd.server.protocol.http;

import static dev.raftd.server.network.tls.TestPki.FUTURE;
import static dev.raftd.server.network.tls.TestPki.PAST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.TlsEvidence.FailedHandshake;
import dev.raftd.condition.Conditions;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.network.net.ListenerTls;
import dev.raftd.server.network.tls.MemberTls;
import dev.raftd.server.network.tls.TestPki;
import dev.raftd.server.network.tls.TlsProtocols;
import dev.raftd.server.network.tls.TlsSettings;
import dev.raftd.server.network.tls.TlsSettings.KeyFiles;
import dev.raftd.server.network.tls.TlsSettings.TlsPort;
import dev.raftd.server.network.tls.TlsSettings.Verification;
import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Draft;
import dev.raftd.tls.Offer;
import dev.raftd.tls.Pem;
import dev.raftd.tls.Trust.Usage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The client port with TLS.
final class TlsPortTest extends ServerTest {
    private static final byte[] REQUEST = "GET /version HTTP/1.1\r\nHost: any.example\r\nConnection: close\r\n\r\n"
            .getBytes(StandardCharsets.US_ASCII);

    private final Path dir;
    private final TestPki pki;
    private final Credentials client;
    private final Credentials own;
    private final KeyFiles files;
    private final Conditions conditions = new Conditions(2);
    private MemberTls tls;
    private int securePort;

    TlsPortTest(@TempDir Path dir) throws IOException {
        this.dir = dir;
        pki = new TestPki(dir, "ca");
        client = pki.member("alice", "alice.example");
        own = pki.member("server", "127.0.0.1");
        files = pki.write("server", own);
    }

    private void listen(Verification verification) throws Exception {
        listen(TestPki.settings(TlsPort.CLIENT, files, verification), ListenerRole.CLIENTS, false);
    }

    private void listen(TlsSettings settings, ListenerRole role, boolean allowsClearText) throws Exception {
        tls = new MemberTls(new TlsSettings.BothPorts(settings, TlsSettings.none(TlsPort.PEER)));
        securePort = server.port(role).bind("127.0.0.1", 0, new ListenerTls(tls.client(), allowsClearText, role != ListenerRole.CLIENTS));
        server.accept();
    }

    private SSLSocket connect(Credentials as) throws IOException {
        SSLSocket socket = (SSLSocket) pki.context(as).getSocketFactory().createSocket("127.0.0.1", securePort);
        socket.setSoTimeout(RawClient.WAIT_MILLIS);
        return socket;
    }

    private static String answer(Socket socket) throws IOException {
        try (socket) {
            socket.getOutputStream().write(REQUEST);
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    private void assertServed(Credentials as) throws IOException {
        assertThat(answer(connect(as))).startsWith("HTTP/1.1 200");
    }

    private FailedHandshake assertRefused(Credentials as, String code) throws IOException {
        assertNotServed(as);
        return failure(code);
    }

    private void assertNotServed(Credentials as) throws IOException {
        String text;
        try {
            text = answer(connect(as));
        } catch (SSLException | SocketException e) {
            text = "";
        }
        assertThat(text).isEmpty();
    }

    private FailedHandshake failure(String code) {
        return TestPki.await(() -> tls.evidence().failures().stream().filter(failure -> failure.code().equals(code)).findFirst());
    }

    private Certificate presented() throws IOException {
        try (SSLSocket socket = connect(client)) {
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    @Tag("full")
    @Tag("gate")
    void bothVersionsOfHttpCarryLargeBodiesAndErrors(HttpClient.Version version) throws Exception {
        listen(pki.verification());
        String value = "x".repeat(1_000_000);
        HttpRequest.Builder key = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + securePort + "/v1/kv/k"));
        try (HttpClient http = HttpClient.newBuilder().version(version).sslContext(pki.context(client)).build()) {
            HttpResponse<String> put = http.send(key.copy().header("Content-Type", "application/octet-stream")
                    .PUT(HttpRequest.BodyPublishers.fromPublisher(HttpRequest.BodyPublishers.ofString(value))).build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(put.statusCode()).as(put.body()).isEqualTo(200);
            assertThat(put.version()).isEqualTo(version);
            assertThat(Stream.generate(() -> http.sendAsync(key.build(), HttpResponse.BodyHandlers.ofString())).limit(8).toList())
                    .allSatisfy(get -> assertThat(get.join().body().contains(value)).isTrue());
            assertThat(http.send(key.copy().header("Origin", "https://other.example").build(), HttpResponse.BodyHandlers.ofString()).body())
                    .contains("origin_refused");
        }
        TestPki.await(() -> Optional.of(budget("connections").used()).filter(used -> used == 0));
    }

    @Test
    void aBadCertificateIsRefusedAndNamed() throws Exception {
        listen(pki.verification());
        assertThat(assertRefused(pki.issue("old", PAST, PAST.plusSeconds(1), Usage.CLIENT), "expired").detail()).contains("CN=old",
                "2020-01-01");
        assertThat(assertRefused(pki.issue("new", FUTURE, FUTURE, Usage.CLIENT), "not_yet_valid").detail()).contains("CN=new", "2090");
        assertThat(assertRefused(pki.issue("web", PAST, FUTURE, Usage.SERVER), "wrong_usage").detail()).contains("clientAuth");
        assertThat(assertRefused(new TestPki(dir, "other").member("a\nb"), "unknown_ca").detail()).contains("CN=other")
                .doesNotContain("\n");
        assertRefused(null, "no_certificate");
        assertServed(client);
    }

    @Test
    void aCertificateThatIsNoCaCannotIssueOthers() throws Exception {
        listen(pki.verification());
        Credentials forged = CertificateRequest.client("root", TestPki.YEAR).issue(client);
        assertRefused(new Credentials(List.of(forged.leaf(), client.leaf()), forged.key()), "wrong_usage");
    }

    @Test
    void theNameConstraintsOfATrustedCaApply() throws Exception {
        X509Certificate plain = pki.ca.leaf();
        GeneralSubtree[] permitted = {new GeneralSubtree(new GeneralName(GeneralName.dNSName, "alice.example"))};
        X509CertificateHolder constrained = new X509v3CertificateBuilder(new X509CertificateHolder(plain.getEncoded()))
                .addExtension(Extension.nameConstraints, true, new NameConstraints(permitted, null))
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pki.ca.key()));
        Files.write(pki.caFile, Pem.encode(new JcaX509CertificateConverter().getCertificate(constrained)));
        listen(pki.verification());
        assertServed(client);
        assertThat(assertRefused(pki.member("bob", "bob.example"), "not_allowed").detail()).contains("do not allow 'bob.example'");
    }

    @Test
    void anIntermediateCaMayBeSentOrTrusted() throws Exception {
        Credentials middle = CertificateRequest.authority("middle", TestPki.YEAR).issue(pki.ca);
        Credentials leaf = CertificateRequest.client("bob", TestPki.YEAR).issue(middle);
        listen(pki.verification());
        assertServed(new Credentials(List.of(leaf.leaf(), middle.leaf()), leaf.key()));
        assertRefused(leaf, "unknown_ca");
        Files.write(pki.caFile, Pem.encode(middle.leaf()));
        assertServed(leaf);
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENTS", "METRICS"})
    void aRevokedCertificateIsRefusedEvenByAnOutdatedList(ListenerRole role) throws Exception {
        listen(TestPki.settings(TlsPort.CLIENT, files, new Verification(pki.caFile, false, pki.revoke(), List.of(), List.of(), false)),
                role, false);
        assertThat(answer(connect(own))).startsWith("HTTP/1.1");
        pki.revoke(own);
        assertRefused(own, "revoked");
    }

    @Test
    void allowedNamesAreComparedWithTheirOwnField() throws Exception {
        listen(new Verification(pki.caFile, true, null, List.of("bob", "alice"), List.of(), false));
        assertServed(client);
        assertRefused(pki.member("alice2", "alice"), "not_allowed");
        listen(new Verification(pki.caFile, true, null, List.of(), List.of("alice.example"), false));
        assertServed(client);
        assertServed(pki.member("any", "*.example"));
        assertRefused(pki.member("alice.example"), "not_allowed");
    }

    @ParameterizedTest
    @MethodSource("dev.raftd.tls.OfferGenerator#essential")
    void judgesTheChainOfAClient(Offer offer) throws Exception {
        Files.writeString(pki.caFile, Draft.pem(offer.trusted));
        listen(pki.verification());
        Credentials as = new Credentials(Draft.credentials(offer.sent).chain(),
                Pem.privateKey(offer.leaf.traditionalKeyPem().getBytes(StandardCharsets.US_ASCII)));
        if (offer.reason() == null) {
            assertServed(as);
        } else {
            assertNotServed(as);
            assertThat(TestPki.await(() -> tls.evidence().failures().stream().findFirst()).detail()).contains(offer.reason());
        }
    }

    @Test
    void aCaThatIsCommentedOutIsNotTrusted() throws Exception {
        Files.writeString(pki.caFile, Draft.ca(null).pem() + "# " + Files.readString(pki.caFile));
        listen(pki.verification());
        assertRefused(client, "unknown_ca");
    }

    /// The client connects to an address, so it sends no server name.
    @Test
    void aNewPairIsUsedOnlyWhenBothFilesAreComplete() throws Exception {
        listen(pki.verification());
        Credentials next = pki.member("next", "127.0.0.1");
        byte[] key = Pem.encode(next.key());
        Files.write(files.certificate(), Pem.encode(next.leaf()));
        assertOldPairAndAlarm("is not the key of");
        Files.write(files.key(), Arrays.copyOf(key, key.length / 2));
        assertOldPairAndAlarm("ends within");
        Files.delete(files.key());
        assertOldPairAndAlarm("does not exist");
        pki.write("server", pki.issue("old", PAST, PAST, Usage.SERVER));
        assertOldPairAndAlarm("expired");
        pki.write("server", next);
        assertThat(presented()).isEqualTo(next.leaf());
        tls.check(conditions);
        assertThat(conditions.alarms()).isEmpty();
    }

    private void assertOldPairAndAlarm(String reason) throws IOException {
        assertThat(presented()).isEqualTo(own.leaf());
        tls.check(conditions);
        assertThat(conditions.alarms()).singleElement()
                .satisfies(alarm -> assertThat(alarm.detail()).contains("member 2", dir.toString(), reason));
    }

    /// Kubernetes replaces a link to the directory that holds all files of a secret.
    @Test
    void filesAreReloadedThroughSwappedLinks() throws Exception {
        Credentials next = pki.member("next", "127.0.0.1");
        for (Map.Entry<String, Credentials> version : Map.of("..1", own, "..2", next).entrySet()) {
            Files.createDirectory(dir.resolve(version.getKey()));
            pki.write(version.getKey() + "/tls", version.getValue());
        }
        Path data = Files.createSymbolicLink(dir.resolve("..data"), Path.of("..1"));
        KeyFiles links = new KeyFiles(Files.createSymbolicLink(dir.resolve("tls.crt"), Path.of("..data/tls.crt")),
                Files.createSymbolicLink(dir.resolve("tls.key"), Path.of("..data/tls.key")));
        listen(TestPki.settings(TlsPort.CLIENT, links, pki.verification()), ListenerRole.CLIENTS, false);
        assertThat(presented()).isEqualTo(own.leaf());
        Files.move(Files.createSymbolicLink(dir.resolve("..tmp"), Path.of("..2")), data, StandardCopyOption.ATOMIC_MOVE);
        assertThat(presented()).isEqualTo(next.leaf());
    }

    @Test
    void aCaFileCanGainAndLoseACaAndNoSessionOutlivesThat() throws Exception {
        listen(pki.verification());
        TestPki other = new TestPki(dir, "other");
        Credentials bob = other.member("bob");
        SSLSocketFactory resuming = pki.context(client).getSocketFactory();
        Files.write(pki.caFile, Pem.encode(other.ca.leaf()), StandardOpenOption.APPEND);
        assertServed(bob);
        assertThat(answer(resuming.createSocket("127.0.0.1", securePort))).startsWith("HTTP/1.1 200");
        Files.write(pki.caFile, new byte[0]);
        assertServed(client);
        Files.write(pki.caFile, Pem.encode(other.ca.leaf()));
        assertServed(bob);
        assertThatThrownBy(() -> assertThat(answer(resuming.createSocket("127.0.0.1", securePort))).isNotEmpty());
        assertThat(failure("unknown_ca").detail()).contains("CN=alice");
    }

    @Test
    void clearTextIsServedOnlyWhereItIsListed() throws Exception {
        listen(pki.verification());
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), securePort)) {
            assertThat(answer(plain)).isEmpty();
        }
        failure("wrong_scheme");
        listen(tls.client().settings(), ListenerRole.CLIENTS, true);
        assertThat(RawClient.ask(securePort, RawClient.request("GET /version", "")).status()).isEqualTo(200);
        assertServed(client);
    }

    @Test
    void versionsAndSuitesCanBeRestricted() throws Exception {
        TlsProtocols old = TlsProtocols.parse("TLS1.2", "TLS1.2",
                List.of("TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
                        "TLS_RSA_WITH_AES_128_GCM_SHA256"));
        assertThat(old.skipped()).containsExactly("TLS_RSA_WITH_AES_128_GCM_SHA256");
        listen(new TlsSettings(TlsPort.CLIENT, files, null, pki.verification(), old, 0), ListenerRole.CLIENTS, false);
        try (SSLSocket socket = connect(client)) {
            assertThat(socket.getSession().getCipherSuite()).isEqualTo("TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256");
        }
        listen(new TlsSettings(TlsPort.CLIENT, files, null, pki.verification(), TlsProtocols.parse("TLS1.3", null, List.of()), 0),
                ListenerRole.CLIENTS, false);
        try (SSLSocket socket = connect(client)) {
            socket.setEnabledProtocols(new String[]{"TLSv1.2"});
            assertThatThrownBy(socket::startHandshake).hasMessageContaining("protocol_version");
        }
        assertServed(client);
    }

    /// A member that closes a connection before it has read everything resets it, which ends the answer, too.
    private static byte[] answerToEnd(Socket socket) throws IOException {
        socket.setSoTimeout(RawClient.WAIT_MILLIS);
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        try {
            socket.shutdownOutput();
            socket.getInputStream().transferTo(answer);
            return answer.toByteArray();
        } catch (SocketException reset) {
            return answer.toByteArray();
        }
    }

    @Test
    void garbageIsRefusedAndAProbeWithoutDataIsNoFailure() throws Exception {
        listen(pki.verification());
        new Socket(InetAddress.getLoopbackAddress(), securePort).close();
        assertServed(client);
        assertThat(tls.evidence().failures()).isEmpty();
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            byte[] record = new byte[205];
            random.nextBytes(record);
            // half of them get as far as the parser of a ClientHello
            ByteBuffer.wrap(record).put(i % 2 == 0 ? new byte[]{0x16} : new byte[]{0x16, 3, 3, 0, (byte) 200, 1, 0, 0, (byte) 196});
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), securePort)) {
                socket.getOutputStream().write(record);
                if (i % 2 == 1) {
                    // the member does not parse the hello of a client that has closed its side already
                    socket.setSoTimeout(RawClient.WAIT_MILLIS);
                    assertThat(socket.getInputStream().read()).as("the type of an alert").isEqualTo(0x15);
                }
                assertThat(answerToEnd(socket)).as("at most an alert").hasSizeLessThanOrEqualTo(7);
            }
        }
        assertThat(failure("handshake").detail()).matches("[ -~]+");
        assertThat(tls.evidence().failures()).hasSizeLessThanOrEqualTo(32);
        assertServed(client);
    }
}
