package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.Evidence;
import dev.raftd.api.Paths;
import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Pem;
import dev.raftd.tls.Trust.Usage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// TLS with the distribution and other programs.
@Tag("full")
@Tag("soak-security")
final class TlsIT {
    private static final Duration YEAR = Duration.ofDays(365);
    private static final List<String> LOOPBACK = List.of("127.0.0.1");

    private final Path dir;
    private final Credentials ca = CertificateRequest.authority("ca", YEAR).issue(null);
    private final List<Integer> peerPorts = Dist.freePorts(3);
    private final List<Integer> clientPorts = Dist.freePorts(3);
    private final List<Member> started = new ArrayList<>();

    TlsIT(@TempDir Path dir) {
        this.dir = dir;
    }

    @AfterEach
    void stop() {
        started.forEach(Member::close);
    }

    private String peerUrl(String scheme, int i) {
        return scheme + "://127.0.0.1:" + peerPorts.get(i);
    }

    private String clientUrl(int i) {
        return "http://127.0.0.1:" + clientPorts.get(i);
    }

    private Member start(int i, List<String> flags) throws IOException {
        List<String> command = Dist.command("raftd", "etcd", "--name=m" + i, "--data-dir=" + dir.resolve("m" + i), "--log-format=console",
                "--listen-client-urls=" + clientUrl(i), "--listen-peer-urls=" + peerUrl("http", i));
        command.addAll(flags);
        Member member = new Member(i, clientUrl(i), dir.resolve(i + ".log"), command, Map.of());
        started.add(member);
        member.start();
        return member;
    }

    /// @param founding  the scheme of the peer URLs at the first start
    /// @param listening the schemes at which the member listens for peers
    private Member startOneOfThree(int i, String founding, String... listening) throws IOException {
        List<String> flags = new ArrayList<>(List.of("--election-timeout=4000",
                "--initial-cluster="
                        + IntStream.range(0, 3).mapToObj(n -> "m" + n + "=" + peerUrl(founding, n)).collect(Collectors.joining(",")),
                "--listen-peer-urls=" + Stream.of(listening).map(scheme -> peerUrl(scheme, i)).collect(Collectors.joining(","))));
        if (List.of(listening).contains("https")) {
            flags.addAll(List.of("--peer-cert-file=" + dir.resolve(i + ".pem"), "--peer-key-file=" + dir.resolve(i + ".pem"),
                    "--peer-trusted-ca-file=" + dir.resolve("ca.pem")));
        }
        return start(i, flags);
    }

    private void write(String name, byte[]... parts) throws IOException {
        Path temporary = Files.write(dir.resolve("new"), new byte[0]);
        for (byte[] part : parts) {
            Files.write(temporary, part, StandardOpenOption.APPEND);
        }
        Files.move(temporary, dir.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private void writePair(int i, Credentials pair) throws IOException {
        write(i + ".pem", Pem.encode(pair.key()), Pem.encode(pair.leaf()));
    }

    private void writeAll(Credentials issuer) throws IOException {
        for (int i = 0; i < 3; i++) {
            writePair(i, CertificateRequest.member("m" + i, LOOPBACK, YEAR).issue(issuer));
        }
    }

    private Dist.Result shell(String script) throws Exception {
        return Dist.run("", List.of("sh", "-ec", "cd '" + dir + "'; " + script));
    }

    private String succeed(String script) throws Exception {
        Dist.Result result = shell(script);
        assertThat(result.status()).as(script + ": " + result).isZero();
        return result.out();
    }

    private static void awaitConnected(List<Member> members, String scheme) {
        for (Member member : members) {
            member.awaitStartOrExit();
            RealCluster.await("the links of member " + member.id, () -> {
                Evidence evidence = member.get(Paths.WHY, Evidence.class);
                return evidence.lead() != 0
                        && evidence.links().stream().filter(l -> l.connected() && l.url().startsWith(scheme + ":")).count() == 2;
            }, member::output);
        }
    }

    @Test
    void keysOfAllToolsWorkOnBothSidesOfAConnection() throws Exception {
        String certify = "; openssl req -x509 -key key -subj /CN=format -addext subjectAltName=IP:127.0.0.1 -text -out cert";
        String url = "https://127.0.0.1:" + clientPorts.getFirst();
        List<String> flags = List.of("--listen-client-urls=" + url, "--cert-file=" + dir.resolve("cert"),
                "--key-file=" + dir.resolve("key"),
                "--trusted-ca-file=" + dir.resolve("cert"));
        succeed("openssl genrsa -out key 2048" + certify + "; openssl pkey -in key -aes128 -passout pass:secret -out locked");
        Member refused = start(0, Stream.concat(flags.stream(), Stream.of("--key-file=" + dir.resolve("locked"))).toList());
        assertThat(refused.awaitExit()).isNotZero();
        assertThat(refused.output().lines().filter(line -> line.contains("encrypted"))).singleElement().asString()
                .contains("--key-file", dir.resolve("locked").toString(), "openssl pkey");
        assertThat(dir.resolve("m0")).doesNotExist();

        start(0, flags).awaitStartOrExit();
        for (String generate : List.of("genrsa -out key 2048", "genrsa -traditional -out key 2048",
                "ecparam -genkey -name prime256v1 -out key",
                "ecparam -genkey -noout -name secp521r1 -out key", "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384 -out key",
                "genpkey -algorithm ed25519 -out key")) {
            assertThat(succeed("openssl " + generate + certify + "; etcdctl --command-timeout=60s --dial-timeout=60s --endpoints=" + url
                    + " --cacert cert --cert cert --key key put k v")).isEqualTo("OK\n");
        }
    }

    @Test
    void autoTlsServesEveryKindOfListener() throws Exception {
        String http = "https://127.0.0.1:" + clientPorts.get(1);
        String metrics = "https://127.0.0.1:" + clientPorts.get(2);
        String peer = "unixs://" + dir.resolve("peer.sock");
        Member member = start(0,
                List.of("--auto-tls", "--peer-auto-tls", "--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer,
                        "--listen-client-urls=" + clientUrl(0) + "," + clientUrl(0).replace("http", "https") + ",unixs://"
                                + dir.resolve("client.sock"),
                        "--listen-client-http-urls=" + http, "--listen-metrics-urls=" + metrics));
        member.awaitStartOrExit();
        assertThat(succeed(
                "etcdctl --command-timeout=60s --dial-timeout=60s --insecure-transport=false --insecure-skip-tls-verify --endpoints="
                        + clientUrl(0).replace("http", "https") + " put k v"))
                .isEqualTo("OK\n");
        assertThat(member.get("/v1/kv/k").statusCode()).isEqualTo(200);
        String curl = "curl -sS --cacert m0/fixtures/client/cert.pem -w ' %{http_version} %{http_code}' ";
        assertThat(succeed(curl + http + "/v3/kv/range -d '{\"key\":\"aw==\"}'")).contains("\"dg==\"").endsWith(" 2 200");
        assertThat(succeed(curl + "--unix-socket client.sock https://localhost/health")).endsWith(" 2 200");
        assertThat(succeed(curl + metrics + "/metrics")).contains("raftd_certificate_left_seconds{option=\"--cert-file\"}");
        assertThat(succeed(curl + metrics + "/v1/kv/k")).endsWith(" 2 404");
        assertThat(shell("curl -sS " + http + "/health").err()).contains("certificate");
        RealCluster.await("the refusal", () -> member.output().contains("TLS with"), member::output);
        assertThat(member.output()).contains("does not accept this member's certificate", "accepts peers without a certificate",
                "has no TLS");
    }

    @Test
    @Tag("gate")
    void aClusterMovesToHttpsAndThenToANewCaUnderWrites() throws Exception {
        write("ca.pem", Pem.encode(ca.leaf()));
        writeAll(ca);
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            members.add(startOneOfThree(i, "http", "http"));
        }
        awaitConnected(members, "http");
        AtomicBoolean stop = new AtomicBoolean();
        List<Member> endpoints = List.copyOf(members);
        try (ExecutorService background = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Integer> writes = background.submit(() -> writeUntil(stop, endpoints));
            try {
                restartEach(members, "http", "http", "https");
                for (int i = 0; i < 3; i++) {
                    succeed("etcdctl --dial-timeout=60s --command-timeout=60s --endpoints=" + clientUrl(i) + " member update "
                            + Long.toHexString(members.get(i).status().self().id()) + " --peer-urls=" + peerUrl("https", i));
                }
                awaitConnected(members, "https");
                restartEach(members, "https", "https");

                Credentials next = CertificateRequest.authority("next", YEAR).issue(null);
                write("ca.pem", Pem.encode(ca.leaf()), Pem.encode(next.leaf()));
                writeAll(next);
                write("ca.pem", Pem.encode(next.leaf()));
                // the other two keep running, and can connect to it only with the files that they have reloaded
                assertThat(members.getFirst().stop()).isZero();
                members.set(0, startOneOfThree(0, "http", "https"));
                awaitConnected(members, "https");
            } finally {
                stop.set(true);
            }
            assertThat(writes.get()).isPositive();
            assertThat(
                    succeed("etcdctl --dial-timeout=60s --command-timeout=60s --endpoints=" + clientUrl(0) + " get --prefix --keys-only k")
                            .lines()
                            .filter(line -> !line.isEmpty()).count())
                    .isEqualTo((long) writes.get());
        }
    }

    private void restartEach(List<Member> members, String linkScheme, String... listening) throws Exception {
        for (int i = 0; i < members.size(); i++) {
            assertThat(members.get(i).stop()).isZero();
            members.set(i, startOneOfThree(i, "http", listening));
            awaitConnected(members, linkScheme);
        }
    }

    /// Like a client with three endpoints, tries each of them once. Returns the number of keys.
    private static int writeUntil(AtomicBoolean stop, List<Member> endpoints) {
        int count = 0;
        while (!stop.get()) {
            String key = "k" + count++;
            assertThat(endpoints.stream().anyMatch(member -> put(member, key))).as(key).isTrue();
            LockSupport.parkNanos(20_000_000);
        }
        return count;
    }

    private static boolean put(Member member, String key) {
        try {
            return member.put(key, "v", key).statusCode() == 200;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void whyNamesTheCertificateTheMemberAndTheReason() throws Exception {
        Instant now = Instant.now();
        Set<Usage> both = Set.of(Usage.SERVER, Usage.CLIENT);
        write("ca.pem", Pem.encode(ca.leaf()));
        writeAll(ca);
        writePair(2, new CertificateRequest("bad", LOOPBACK, both, now.minus(YEAR), now.minusSeconds(60)).issue(ca));
        List<Member> members = List.of(startOneOfThree(0, "https", "https"), startOneOfThree(1, "https", "https"),
                startOneOfThree(2, "https", "https"));
        members.forEach(Member::awaitStartOrExit);
        long bad = members.getLast().status().self().id();
        awaitFirstCause(bad, "CN=bad", "expired at");
        writePair(2, new CertificateRequest("bad", LOOPBACK, both, now.plus(YEAR), now.plus(YEAR)).issue(ca));
        awaitFirstCause(bad, "CN=bad", "is not valid before");
        writePair(2, CertificateRequest.member("bad", LOOPBACK, YEAR).issue(CertificateRequest.authority("other", YEAR).issue(null)));
        awaitFirstCause(bad, "CN=bad", "not signed by a trusted CA", "CN=other");
        writePair(2, CertificateRequest.member("bad", List.of("127.0.0.2"), YEAR).issue(ca));
        awaitFirstCause(bad, "CN=bad", "is not for 127.0.0.1");
        writePair(2, new CertificateRequest("bad", LOOPBACK, Set.of(Usage.SERVER), now, now.plus(YEAR)).issue(ca));
        awaitFirstCause(bad, "CN=bad", "lacks the extended key usage clientAuth");

        members.getLast().kill();
        startOneOfThree(2, "https", "http").awaitStartOrExit();
        awaitFirstCause(bad, "answers in clear text");

        started.getLast().kill();
        writePair(2, CertificateRequest.member("short", LOOPBACK, Duration.ofDays(29).plusHours(1)).issue(ca));
        Member renewed = startOneOfThree(2, "https", "https");
        awaitConnected(List.of(members.get(0), members.get(1), renewed), "https");
        assertThat(why().path("causes")).filteredOn(cause -> cause.path("code").asText().equals("certificate_expiring")).singleElement()
                .satisfies(cause -> assertThat(cause.path("sentence").asText()).contains("CN=short", "2.pem", "expires in 29 days"));
    }

    private JsonNode why() throws IOException, InterruptedException {
        return Member.JSON
                .readTree(Dist.run("raftctl", "why", "-o", "json", "-e", String.join(",", clientUrl(0), clientUrl(1), clientUrl(2))).out());
    }

    /// The members notice a new certificate at their next attempt to connect.
    private void awaitFirstCause(long member, String... words) {
        RealCluster.await(List.of(words).toString(), () -> {
            JsonNode first = why().at("/causes/0");
            return first.path("code").asText().equals("tls_failed") && first.path("member").asLong() == member
                    && Stream.of(words).allMatch(first.path("sentence").asText()::contains);
        }, () -> why().toPrettyString());
    }
}
