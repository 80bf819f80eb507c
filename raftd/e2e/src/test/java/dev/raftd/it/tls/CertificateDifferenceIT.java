package dev.raftd.it.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.Paths;
import dev.raftd.it.Dist;
import dev.raftd.it.RealCluster;
import dev.raftd.tls.ChainCheck;
import dev.raftd.tls.Draft;
import dev.raftd.tls.Offer;
import dev.raftd.tls.OfferGenerator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Offers the same chains, files and hellos to raftd and etcd. Each case in which they disagree has a row in docs/reference/tls.md.
@Tag("full")
@Tag("soak-security")
final class CertificateDifferenceIT {
    private static final long SEED = Long.getLong("difference.seed", 1);
    private static final int ROUNDS = Integer.getInteger("difference.rounds", 1);
    /// The names of their CAs must fit into etcd's request for a certificate.
    private static final int OFFERS_PER_ROUND = 800;
    private static final String TLS13 = "TLSv1.3";
    private static final String CA_FILE = "--trusted-ca-file=ca.pem";

    private final Path dir;
    private final Draft ca = Draft.ca(null);
    private final List<Draft> client = List.of(new Draft(ca));
    private final List<String> wrong = new ArrayList<>();

    private interface Attempt {
        boolean isServedBy(ServerPair.Side side) throws Exception;
    }

    CertificateDifferenceIT(@TempDir Path dir) throws IOException {
        this.dir = dir;
        write("ca.pem", ca.pem());
        write("client.pem", Draft.pem(client) + client.getFirst().keyPem());
    }

    @BeforeAll
    static void assumeEtcd() {
        assumeTrue(Stream.of(System.getenv("PATH").split(":")).anyMatch(d -> Files.isExecutable(Path.of(d, "etcd"))),
                "etcd is not installed; run .ci/install-tools");
    }

    @AfterEach
    void allVerdictsWereRight() {
        assertThat(String.join("\n", wrong)).as("seed " + SEED).isEmpty();
    }

    private void write(String name, String content) throws IOException {
        Files.writeString(dir.resolve(name), content);
    }

    private Dist.Result shell(String script) throws Exception {
        return Dist.run("", List.of("sh", "-ec", "cd '" + dir + "'; " + script));
    }

    /// Returns etcd's verdict.
    private boolean compare(ServerPair pair, Object name, Attempt attempt) throws Exception {
        boolean isServed = attempt.isServedBy(pair.etcd);
        if (attempt.isServedBy(pair.raftd) != isServed) {
            wrong.add(name + ": only " + (isServed ? "etcd serves; " + lastFailure(pair) : "raftd serves"));
        }
        return isServed;
    }

    private void expect(boolean isServed, ServerPair pair, Object name, Attempt attempt) throws Exception {
        if (compare(pair, name, attempt) != isServed) {
            wrong.add(name + ": unexpectedly, etcd " + (isServed ? "refuses" : "serves"));
        }
    }

    private void onlyRaftdServes(ServerPair pair, Object name, Attempt attempt) throws Exception {
        assertThat(List.of(attempt.isServedBy(pair.raftd), attempt.isServedBy(pair.etcd))).as("%s", name).containsExactly(true, false);
    }

    private static String lastFailure(ServerPair pair) throws IOException {
        return new ObjectMapper().readTree(pair.raftd.get(Paths.WHY)).at("/tls/failures/0/detail").asText();
    }

    private ServerPair trusting(List<Offer> offers) throws IOException {
        write("ca.pem", Draft.pem(offers.stream().flatMap(offer -> offer.trusted.stream()).toList()));
        return new ServerPair(dir, List.of(), CA_FILE);
    }

    @Test
    void eachChangeOfAChainGetsTheSameVerdictAndTheTrueReason() throws Exception {
        List<Offer> offers = new OfferGenerator().scripted();
        try (ServerPair pair = trusting(offers)) {
            for (Offer offer : offers) {
                String reason = offer.reason();
                String before = lastFailure(pair);
                int faults = wrong.size();
                expect(reason == null, pair, offer, side -> side.serves(offer.sent, TLS13));
                if (reason != null && wrong.size() == faults) {
                    RealCluster.await(reason + " for " + offer,
                            () -> !lastFailure(pair).equals(before) && lastFailure(pair).contains(reason), () -> lastFailure(pair));
                }
                expect(reason == null, pair, offer + " in TLS 1.2", side -> side.serves(offer.sent, "TLSv1.2"));
            }
        }
    }

    /// Uses etcdctl, which asks for no session ticket. etcd would put the chain into the ticket, where it does not fit.
    @Test
    void chainsHaveTheSameLimits() throws Exception {
        List<Offer> offers = OfferGenerator.large();
        try (ServerPair pair = trusting(offers)) {
            for (Offer offer : offers) {
                String reason = offer.reason();
                write("client.pem", Draft.pem(offer.sent) + offer.leaf.keyPem());
                String put = "etcdctl put k v --cacert server.pem --cert client.pem --key client.pem --command-timeout "
                        + (reason == null ? "60s" : "2s") + " --endpoints https://127.0.0.1:";
                expect(reason == null, pair, offer, side -> shell(put + side.clientPort()).status() == 0);
                if (reason != null) {
                    assertThat(pair.raftd.serves(offer.sent, TLS13)).isFalse();
                    RealCluster.await(reason, () -> pair.raftd.get(Paths.WHY).contains(reason), () -> lastFailure(pair));
                }
            }
        }
    }

    @Test
    @Timeout(3_600)
    void randomChainsGetTheSameVerdict() throws Exception {
        Random random = new Random(SEED);
        OfferGenerator generator = new OfferGenerator();
        for (int round = 0; round < ROUNDS; round++) {
            List<Offer> offers = Stream.generate(() -> generator.random(random)).limit(OFFERS_PER_ROUND).toList();
            int served = 0;
            try (ServerPair pair = trusting(offers)) {
                for (Offer offer : offers) {
                    served += compare(pair, offer, side -> side.serves(offer.sent, TLS13)) ? 1 : 0;
                }
            }
            assertThat(served).isBetween(OFFERS_PER_ROUND / 4, OFFERS_PER_ROUND * 3 / 4);
        }
    }

    /// Parsed, each of these chains would take several megabytes for as long as its connection is open.
    @Test
    void idleConnectionsWithLargeChainsDoNotFillTheHeap() throws Exception {
        List<Socket> open = new ArrayList<>();
        try (ServerPair pair = new ServerPair(dir, List.of("env", "RAFTD_JAVA_OPTS=-Xmx200m"), CA_FILE)) {
            Map<ASN1ObjectIdentifier, ASN1Encodable> names = new Draft(ca).san(false, "DNS:a,".repeat(80_000)).extensions;
            for (int i = 0; i < 40; i++) {
                Draft large = new Draft(ca);
                large.extensions.putAll(names);
                Socket socket = new ChainCheck((_, _, _) -> {}).context(Draft.credentials(List.of(client.getFirst(), large)))
                        .getSocketFactory().createSocket("127.0.0.1", pair.raftd.clientPort());
                open.add(socket);
                socket.getOutputStream().write("GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                assertThat(socket.getInputStream().read()).isEqualTo('H');
            }
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
    }

    /// What editors, templates and operators do to a block: a pattern, and its replacement.
    private static List<List<String>> edits() {
        return List.of(List.of("^", ""), List.of("^", "#"), List.of("^", "# "), List.of("^", " "), List.of("(?m)^", "# "),
                List.of("(?m)^", "  "), List.of("(?m)^(?=[^-])", "#"), List.of("(?m)^(?=[^-])", " \t"), List.of("-----END", "#$0"),
                List.of("-----END", " $0"), List.of("\n", "\r\n"), List.of("\n", " \t\n"), List.of("\n", "\n\n"), List.of("\n(?=.)", "\r"),
                List.of("\n(?=.)", " "), List.of("(?<=[^-])\n(?=[^-])", ""), List.of("\n\\z", ""), List.of("\n\\z", " # old\n"),
                List.of("^.*", "$0 # old"), List.of("^.*\n", "$0Comment: a\n\n"), List.of("^", "Bag Attributes: ä\n"),
                List.of("^", "-----BEGIN CERTIFICATE-----\n"), List.of("-----END.*\n", ""), List.of("END ", "END OTHER "),
                List.of("(BEGIN|END) ", "$0X509 "), List.of("(BEGIN|END) ", "$0TRUSTED "), List.of("BEGIN ", "begin "),
                List.of("=", ""), List.of("\nM", "\n!"), List.of("^-", ""));
    }

    @Test
    void aCaFileTrustsTheSameCas() throws Exception {
        Draft first = Draft.ca(null);
        Map<Object, Draft> cases = new LinkedHashMap<>();
        StringBuilder file = new StringBuilder("\uFEFF" + first.pem() + ca.pem());
        for (List<String> edit : edits()) {
            file.append(cases.computeIfAbsent(edit, _ -> Draft.ca(null)).pem().replaceAll(edit.getFirst(), edit.getLast()));
            file.append(cases.computeIfAbsent("after " + edit, _ -> Draft.ca(null)).pem());
        }
        write("ca.pem", file + cases.computeIfAbsent("cut off", _ -> Draft.ca(null)).pem().substring(0, 200));
        try (ServerPair pair = new ServerPair(dir, List.of(), CA_FILE)) {
            expect(true, pair, "unchanged", side -> side.serves(client, TLS13));
            for (Map.Entry<Object, Draft> each : cases.entrySet()) {
                compare(pair, each.getKey(), side -> side.serves(List.of(new Draft(each.getValue())), TLS13));
            }
            onlyRaftdServes(pair, "byte order mark", side -> side.serves(List.of(new Draft(first)), TLS13));
            assertThat(pair.raftd.output())
                    .containsPattern("skipping a block: --trusted-ca-file: .*damaged CERTIFICATE block at line \\d+");
        }
    }

    /// Both servers read their pair again for each connection. raftd keeps the previous pair if it cannot use the new one.
    private Attempt presents(String certificate) {
        return side -> hello(side, "").contains(certificate);
    }

    @Test
    void theSameFilesServeAsTheOwnCertificate() throws Exception {
        try (ServerPair pair = new ServerPair(dir, List.of(), CA_FILE)) {
            for (List<String> edit : edits()) {
                for (boolean isOfKey : List.of(false, true)) {
                    Draft own = new Draft(ca);
                    write("server.pem", isOfKey ? own.pem() : own.pem().replaceAll(edit.getFirst(), edit.getLast()));
                    write("server.key", isOfKey ? own.keyPem().replaceAll(edit.getFirst(), edit.getLast()) : own.keyPem());
                    compare(pair, edit + (isOfKey ? " in the key" : ""), presents(own.pem()));
                }
            }
            String curve = "ec -pkeyopt ec_paramgen_curve:";
            List<String> usable = List.of("rsa:2048", "rsa:2048 -pkeyopt rsa_keygen_primes:3", "rsa:2048 -pkeyopt rsa_keygen_pubexp:3",
                    "rsa:1024 -sha1", "ed25519", curve + "P-384", curve + "P-521 -set_serial 0");
            List<String> unusable = List.of("ed448", "rsa-pss", curve + "secp256k1", curve + "P-224", curve + "brainpoolP256r1",
                    curve + "P-256 -pkeyopt ec_param_enc:explicit");
            for (String key : Stream.concat(usable.stream(), unusable.stream()).toList()) {
                assertThat(shell("openssl req -x509 -nodes -subj / -keyout server.key -out server.pem -newkey " + key).status()).isZero();
                String own = Files.readString(dir.resolve("server.pem"));
                expect(usable.contains(key), pair, key, presents(own));
                expect(usable.contains(key), pair, key + " in TLS 1.2", side -> hello(side, "-tls1_2").contains(own));
            }
        }
    }

    @Test
    void bothCommandLinesAcceptTheSameServers() throws Exception {
        List<String> names = List.of("leaf: no subject", "root: no subject", "leaf: SHA1", "root: pathlen:0",
                "12 more CAs in reverse order");
        try (ServerPair pair = new ServerPair(dir, List.of())) {
            for (Offer offer : new OfferGenerator().scripted().stream().filter(o -> names.contains(o.toString())).toList()) {
                offer.leaf.san(false, "DNS:member-1.etcd.test,".repeat(2_500) + "URI:relative,IP:127.0.0.1");
                write("server.pem", Draft.pem(offer.sent));
                write("server.key", offer.leaf.keyPem());
                write("ca.pem", Draft.pem(offer.trusted));
                String reason = offer.reason();
                String rest = " --endpoints https://127.0.0.1:" + pair.raftd.clientPort() + " put k v";
                Dist.Result ours = shell("SSL_CERT_FILE=ca.pem '" + Dist.HOME.resolve("bin/raftctl") + "' --timeout 60s" + rest);
                // etcdctl retries a refused handshake until its timeout
                Dist.Result theirs = shell("SSL_CERT_FILE=ca.pem etcdctl --command-timeout " + (reason == null ? "60s" : "1s") + rest);
                assertThat(List.of(ours.status() == 0, theirs.status() == 0)).as("%s: %s %s", offer, ours, theirs)
                        .containsOnly(reason == null);
                assertThat(ours.err()).contains(Objects.toString(reason, ""));
            }
        }
    }

    /// What OpenSSL prints about a connection; nothing if the request gets no answer.
    private String hello(ServerPair.Side side, String options) throws Exception {
        String out = shell("printf 'GET /version HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n' | openssl s_client -ign_eof -auth_level 0"
                + " -cert client.pem -connect 127.0.0.1:" + side.clientPort() + " " + options + " | tr -cd '\\n -~'").out();
        return out.contains("etcdserver") ? out : "";
    }

    @Test
    void theSameHellosAreAnswered() throws Exception {
        String large = "-alpn " + ("x".repeat(200) + ",").repeat(200) + "http/1.1";
        String suite = "-cipher ECDHE-ECDSA-";
        try (ServerPair pair = new ServerPair(dir, List.of(), CA_FILE)) {
            for (String version : List.of("-tls1_2 ", "-tls1_3 ")) {
                for (String name : List.of("etcd_1", "::1", "[::1]", "127.0.0.1", "a:2379", "-a", "a..b", "*.a", "a b", "x".repeat(200))) {
                    expect(true, pair, version + name, side -> !hello(side, version + "-servername '" + name + "'").isEmpty());
                }
                for (String options : List.of("-noservername", "-alpn http/1.1", "-alpn imap", "-alpn imap,http/1.1", large, "-status",
                        "-maxfraglen 512", "-max_send_frag 512", "-no_ticket", "-no_middlebox", "-enable_pha", "-ct", "-serverinfo 4000",
                        "-record_padding 4096", "-requestCAfile ca.pem", "-fallback_scsv", "-groups P-256", "-groups X448:P-256",
                        "-groups X448", "-groups ffdhe2048", "-groups P-521:P-256", "-sigalgs ECDSA+SHA256",
                        "-sigalgs ECDSA+SHA224", "-sigalgs ed25519", "-client_sigalgs ECDSA+SHA384", suite + "AES128-SHA",
                        suite + "AES128-SHA256", suite + "AES256-SHA384", suite + "AES256-GCM-SHA384", suite + "CHACHA20-POLY1305",
                        "-ciphersuites TLS_CHACHA20_POLY1305_SHA256", "-ciphersuites TLS_AES_128_CCM_SHA256")) {
                    compare(pair, "%.60s".formatted(version + options), side -> !hello(side, version + options).isEmpty());
                }
                expect(true, pair, version + "names the CA",
                        side -> hello(side, version).replace(" ", "").contains("certificateCAnames\nCN=c" + ca.serial + "\n"));
                onlyRaftdServes(pair, "final dot", side -> !hello(side, version + "-servername a.test.").isEmpty());
                onlyRaftdServes(pair, "HTTP/1.0", side -> !hello(side, version + "-alpn http/1.0").isEmpty());
            }
            // otherwise, a client on a JDK after 25 withholds a certificate that an RSA key has signed
            expect(true, pair, "names the signatures of certificates",
                    side -> hello(side, "-tls1_3 -trace").contains("extension_type=signature_algorithms_cert"));
            String otherHash = "-tls1_2 -sigalgs ECDSA+SHA512";
            assertThat(hello(pair.etcd, otherHash)).isNotEmpty();
            assertThat(hello(pair.raftd, otherHash)).isEmpty();
            RealCluster.await("the reason", () -> lastFailure(pair).contains("No supported signature algorithm"), () -> lastFailure(pair));
            expect(false, pair, "TLS 1.1", side -> !hello(side, "-tls1_1 -cipher ALL:@SECLEVEL=0").isEmpty());
        }
    }

    @Test
    void theSameNamesMatchAHost() throws Exception {
        String hosts = "--client-cert-allowed-hostname=A.peers.test,etcd_1,b.dot.test.,-a.odd.test,10.0.0.1,[fd00::1]";
        try (ServerPair pair = new ServerPair(dir, List.of(), CA_FILE, hosts)) {
            for (boolean matches : List.of(true, false)) {
                for (String names : matches
                        ? List.of("DNS:a.PEERS.test", "DNS:*.peers.test", "DNS:etcd_1", "DNS:b.dot.test", "DNS:b.dot.test.",
                                "DNS:-a.odd.test", "IP:::ffff:10.0.0.1", "IP:fd00::1", "URI:relative,DNS:,IP:10.0.0.1")
                        : List.of("", "DNS:*.test", "DNS:a*.peers.test", "DNS:a.*.test", "DNS:*", "DNS:a.peers.test.", "DNS:*.odd.test",
                                "DNS:10.0.0.1", "wrapped:a.peers.test", "URI:https://a.peers.test")) {
                    expect(matches, pair, names, side -> side.serves(List.of(new Draft(ca).san(false, names)), TLS13));
                }
            }
        }
    }

    @Test
    void onlyEtcdServesAClientOnThePeerPort() throws Exception {
        List<Draft> member = List.of(new Draft(ca).san(false, "IP:127.0.0.1"));
        try (ServerPair pair = new ServerPair(dir, List.of(), CA_FILE, "--peer-trusted-ca-file=ca.pem")) {
            expect(true, pair, "a member",
                    side -> ServerPair.serves(new Socket(InetAddress.getLoopbackAddress(), side.peerPort()), member, TLS13));
            assertThat(ServerPair.serves(new Socket(InetAddress.getLoopbackAddress(), pair.etcd.peerPort()), client, TLS13)).isTrue();
            assertThat(ServerPair.serves(new Socket(InetAddress.getLoopbackAddress(), pair.raftd.peerPort()), client, TLS13)).isFalse();
        }
    }

    @Test
    void theSystemHasTheSameCas() throws Exception {
        Files.createDirectories(dir.resolve("one/below"));
        Files.createDirectories(dir.resolve("two"));
        Map<String, Draft> cases = new LinkedHashMap<>();
        for (String file : List.of("bundle", "one/ca.pem", "two/any name", "linked", "one/below/ca.pem")) {
            write(file, "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
                    + cases.computeIfAbsent(file, _ -> Draft.ca(null)).pem());
        }
        Files.createSymbolicLink(dir.resolve("one/link"), dir.resolve("linked"));
        Files.createSymbolicLink(dir.resolve("one/broken"), dir.resolve("missing"));
        List<String> environment = List.of("env", "SSL_CERT_FILE=bundle", "SSL_CERT_DIR=missing:one::two");
        try (ServerPair pair = new ServerPair(dir, environment, "--client-cert-auth")) {
            for (String file : cases.keySet()) {
                expect(!file.contains("below"), pair, file, side -> side.serves(List.of(new Draft(cases.get(file))), TLS13));
            }
            expect(false, pair, "in the working directory", side -> side.serves(client, TLS13));
        }
    }

    /// The servers get a private view of `/etc`, in which the CA is a file of its own.
    @Test
    void anyReverseNameOfAPeerMayMatch() throws Exception {
        assumeTrue(shell("unshare -m true").status() == 0, "a mount namespace needs root");
        int unique = Dist.freePorts(1).getFirst();
        String nameServer = "127.53." + unique / 256 + "." + unique % 256;
        write("resolv.conf", "nameserver " + nameServer + "\n");
        write("nsswitch.conf", "hosts: files dns\n");
        write("hosts", """
                127.0.0.1 localhost
                127.0.0.2 a.clients.test a.peers.test
                127.0.0.3 b.clients.test
                127.0.0.3\tb.x.peers.test
                127.0.0.5 d.clients.test # d.peers.test
                """);
        Files.copy(dir.resolve("ca.pem"), Files.createDirectory(dir.resolve("certs")).resolve("own.pem"));
        write("certs/ca-certificates.crt", Draft.ca(null).pem());
        List<String> privateEtc = List.of("unshare", "-m", "sh", "-ec", "for f in hosts resolv.conf nsswitch.conf ssl/certs; do"
                + " mount --bind ${f#*/} /etc/$f; done; unset SSL_CERT_FILE SSL_CERT_DIR; exec \"$@\"", "sh");
        Map<String, List<String>> pointers = Map.of("4.0.0.127.in-addr.arpa", List.of("c.clients.test", "c.peers.test", "c.web.test"),
                "6.0.0.127.in-addr.arpa", List.of("e.clients.test", "xpeers.test"));
        List<Draft> peer = List.of(new Draft(ca).san(false, "DNS:*.peers.test"));
        try (PointerServer _ = new PointerServer(nameServer, pointers);
                ServerPair pair = new ServerPair(dir, privateEtc, "--peer-client-cert-auth")) {
            for (int host = 2; host <= 7; host++) {
                InetAddress from = InetAddress.ofLiteral("127.0.0." + host);
                expect(host <= 4, pair, from,
                        side -> ServerPair.serves(new Socket("127.0.0.1", side.peerPort(), from, 0), peer, TLS13));
            }
        }
    }
}
