package dev.raftd.ctl.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Member;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.ChainCheck;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Draft;
import dev.raftd.tls.Offer;
import dev.raftd.tls.Pem;
import dev.raftd.tls.Trust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ClientTlsTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final Credentials CA = CertificateRequest.authority("test CA", DAY).issue(null);
    private static final Credentials OTHER_CA = CertificateRequest.authority("other CA", DAY).issue(null);
    private static final CertificateRequest MEMBER = CertificateRequest.member("m", List.of("127.0.0.1"), DAY);

    @TempDir
    static Path dir;

    private final List<FakeMember> members = new ArrayList<>();

    @BeforeAll
    static void writeFiles() throws IOException {
        write("ca", CA);
        write("alice", CertificateRequest.client("alice", DAY).issue(CA));
        write("stranger", CertificateRequest.client("stranger", DAY).issue(OTHER_CA));
        write("old", expired("old").issue(CA));
        write("server", new CertificateRequest("server", List.of(), Set.of(Trust.Usage.SERVER), MEMBER.notBefore(), MEMBER.notAfter())
                .issue(CA));
    }

    private static void write(String name, Credentials credentials) throws IOException {
        Files.write(dir.resolve(name + ".crt"), Pem.encode(credentials.leaf()));
        Files.write(dir.resolve(name + ".key"), Pem.encode(credentials.key()));
    }

    private static CertificateRequest expired(String name) {
        return new CertificateRequest(name, MEMBER.hosts(), MEMBER.usages(), Instant.EPOCH, Instant.EPOCH.plus(DAY));
    }

    @AfterEach
    void close() {
        members.forEach(FakeMember::close);
    }

    private FakeMember member(Credentials credentials) {
        members.add(new FakeMember(0,
                new ChainCheck((chain, usage, _) -> new Trust(CA.chain()).verify(chain, usage, Instant.now())).context(credentials)));
        return members.getLast().on("GET /v1/kv/k", Samples.got(Bytes.utf8("v")));
    }

    private static Map<String, String> as(String client) {
        return new HashMap<>(Map.of("ETCDCTL_CACERT", dir + "/ca.crt", "ETCDCTL_CERT", dir + "/" + client + ".crt", "ETCDCTL_KEY",
                dir + "/" + client + ".key"));
    }

    private static Run run(FakeMember member, String client, String line) {
        return Ctl.at(member.url()).environment(as(client)).run(line.replace("DIR", dir.toString()).split(" "));
    }

    @Test
    void flagsOverrideVariablesAndMakeAnEndpointHttps() {
        String endpoint = "127.0.0.1:" + member(MEMBER.issue(CA)).port();
        Map<String, String> environment = as("stranger");
        environment.put("RAFTCTL_ENDPOINTS", endpoint);
        assertThat(Ctl.alone().environment(environment).run("--key", dir + "/alice.key", "get", "k", "--cert", dir + "/alice.crt"))
                .isEqualTo(new Run(0, "v\n", ""));

        environment.putAll(Map.of("RAFTCTL_CERT", dir + "/alice.crt", "RAFTCTL_KEY_FILE", dir + "/alice.key"));
        assertThat(Ctl.alone().environment(environment).input("get k\n").run()).isEqualTo(new Run(0, "v\n", ""));
    }

    @Test
    void journeyKeepsItsOwnKeyOption() {
        FakeMember member = member(MEMBER.issue(CA));
        run(member, "stranger", "--cert DIR/alice.crt --key DIR/alice.key journey --key k");
        assertThat(member.requests().getFirst().getTarget()).isEqualTo("/v1/journey/cluster?key=k");
    }

    @ParameterizedTest
    @ValueSource(strings = {"get k", "put k v", "watch k", "status", "why", "top --once", "snapshot save DIR/s", "bundle DIR/b",
            "user add a:b",
            "bench put", "bench put --grpc"})
    void everyCommandExplainsAFailedHandshake(String line) {
        FakeMember member = member(expired("m").issue(CA));
        Run run = run(member, "alice", line);
        assertThat(run.status()).isEqualTo(3);
        assertThat(run.err()).startsWith("raftctl: tls_failed: " + member.url() + ": TLS failed: the member's certificate 'CN=m,O=raftd'")
                .contains("expired at 1970-01-02T00:00:00Z; renew the certificate").hasLineCount(1);
    }

    @Test
    void verifiesTheCaAndTheNameUnlessToldNotTo() {
        FakeMember foreign = member(MEMBER.issue(OTHER_CA));
        assertThat(run(foreign, "alice", "get k").err())
                .contains("not signed by a trusted CA; its issuer is 'CN=other CA,O=raftd'; check that ETCDCTL_CACERT " + dir + "/ca.crt");
        assertThat(run(foreign, "alice", "get k --cacert=").err()).endsWith("name the cluster's CA with --cacert\n");
        FakeMember misnamed = member(CertificateRequest.member("127.0.0.1", List.of("db1"), DAY).issue(CA));
        assertThat(run(misnamed, "alice", "get k").err()).contains("is not for 127.0.0.1; its SAN has db1");
        assertThat(misnamed.requests()).noneMatch(request -> request.getTarget().contains("/v1"));

        assertThat(run(foreign, "alice", "--insecure-skip-tls-verify get k").out()).isEqualTo("v\n");
    }

    @ParameterizedTest
    @MethodSource("dev.raftd.tls.OfferGenerator#essential")
    void judgesTheChainOfAMember(Offer offer) throws IOException {
        Files.writeString(dir.resolve("offer.crt"), Draft.pem(offer.sent));
        Files.writeString(dir.resolve("offer.key"), offer.leaf.traditionalKeyPem());
        Files.writeString(dir.resolve("trusted.crt"), Draft.pem(offer.trusted));
        members.add(new FakeMember(0, new ChainCheck((_, _, _) -> {}).context(Draft.credentials(offer.sent))));
        FakeMember member = members.getLast().on("GET /v1/kv/k", Samples.got(Bytes.utf8("v")));
        Run run = run(member, "offer", "--cacert DIR/trusted.crt get k");
        if (offer.reason() == null) {
            assertThat(run).isEqualTo(new Run(0, "v\n", ""));
        } else {
            assertThat(run.err()).startsWith("raftctl: tls_failed: ").contains(offer.reason());
        }
    }

    @Test
    void aCaThatIsCommentedOutIsNotTrusted() throws IOException {
        Files.writeString(dir.resolve("commented.crt"), Draft.ca(null).pem() + "# " + Files.readString(dir.resolve("ca.crt")));
        assertThat(run(member(MEMBER.issue(CA)), "alice", "--cacert DIR/commented.crt get k").err()).contains("not signed by a trusted CA");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            old      | get k                | expired at 1970-01-02T00:00:00Z
            stranger | get k                | is not signed by a trusted CA
            stranger | get k                | judged by this client
            server   | get k                | lacks the extended key usage clientAuth
            alice    | get k --cert= --key= | the member requires a client certificate; pass one with --cert and --key
            """)
    void explainsWhyTheMemberRejectsTheClient(String client, String line, String reason) {
        Run run = run(member(MEMBER.issue(CA)), client, line);
        assertThat(run.status()).isEqualTo(3);
        assertThat(run.err()).startsWith("raftctl: tls_failed: ").contains(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --cacert DIR/none      | 74 | --cacert DIR/none does not exist; check the path
            --cacert DIR           | 74 | --cacert DIR cannot be read
            --cacert DIR/ca.key    | 78 | --cacert DIR/ca.key holds a PRIVATE KEY; name a PEM file with a CERTIFICATE
            --key DIR/alice.crt    | 78 | --key DIR/alice.crt holds a CERTIFICATE; name a PEM file with a PRIVATE KEY
            --key DIR/old.key      | 78 | --key DIR/old.key is not the key of certificate 'CN=alice,O=raftd'
            --key=                 | 2  | ETCDCTL_CERT DIR/alice.crt needs its private key
            --key=-----BEGIN_KEY   | 2  | --key has the content of a PEM file
            """)
    void badFileGivesOneLine(String option, int status, String message) {
        Run run = run(member(MEMBER.issue(CA)), "alice", option + " get k");
        assertThat(run.status()).isEqualTo(status);
        assertThat(run.err()).contains(message.replace("DIR", dir.toString())).hasLineCount(1);
    }

    @Test
    void httpEndpointNeedsNoFiles() {
        members.add(new FakeMember().on("GET /v1/kv/k", Samples.got(Bytes.utf8("v"))));
        assertThat(run(members.getLast(), "missing", "get k")).isEqualTo(new Run(0, "v\n", ""));
    }

    @Test
    void shellReadsARenewedCertificate() throws IOException {
        FakeMember member = member(MEMBER.issue(CA));
        write("renewed", expired("renewed").issue(CA));
        try (FakeMember trigger = new FakeMember()) {
            trigger.on("GET /v1/kv/k", Samples.got(Bytes.utf8("renewed"))).when("/v1/kv/k", () -> {
                assertThatCode(() -> write("renewed", CertificateRequest.client("renewed", DAY).issue(CA))).doesNotThrowAnyException();
            });
            Run run = Ctl.at(member.url()).environment(as("renewed")).input("-e " + trigger.url() + " get k\nget k\nget k\n").run();
            assertThat(run.err()).contains("expired at").hasLineCount(1);
            assertThat(run.out()).isEqualTo("renewed\nv\n");
        }
    }

    @Test
    void statusAndWhyNameTheCertificateOfAMemberThatIsRunning() {
        FakeMember one = member(MEMBER.issue(CA));
        FakeMember two = member(expired("two").issue(CA));
        one.on("GET /v1/why?index=0",
                Samples.evidence(Samples.status(1, 1, 122, 122), Samples.member(1, one.url(), true), Samples.member(2, two.url(), false)));

        assertThat(run(one, "alice", "status").out())
                .contains("member 2: " + two.url() + ": TLS failed: the member's certificate 'CN=two,O=raftd'", "renew the certificate");
        assertThat(run(one, "alice", "why").out()).contains("'CN=two,O=raftd'", "renew the certificate").doesNotContain("firewall");
    }

    @Test
    void sendsNoPasswordToADiscoveredHttpUrl() {
        FakeMember one = member(MEMBER.issue(CA));
        FakeMember plain = new FakeMember().refuse("GET /v1/why", ErrorCode.UNAUTHENTICATED, null);
        members.add(plain);
        Member[] both = {Samples.member(1, one.url(), true), Samples.member(2, plain.url(), false)};
        one.on("GET /v1/why?index=0", Samples.evidence(Samples.status(1, 1, 122, 122), both));

        assertThat(run(one, "alice", "--user a:b status").out()).contains("the password was not sent, because this URL does not use TLS");
        assertThat(one.requests().getFirst().getHeaders().get("Authorization")).isEqualTo("Basic YTpi");
        assertThat(plain.requests()).singleElement().matches(request -> request.getHeaders().get("Authorization") == null);
    }
}
