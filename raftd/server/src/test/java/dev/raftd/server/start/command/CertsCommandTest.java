package dev.raftd.server.start.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.Certificates;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Pem;
import dev.raftd.tls.Trust;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CertsCommandTest {
    private Path dir;

    private record Result(int status, String out, String err) {}

    @BeforeEach
    void chooseDirectory(@TempDir Path parent) {
        dir = parent.resolve("my certs");
    }

    private Result certs(String arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = Main.commandLine().setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true))
                .execute(
                        Stream.concat(Stream.of("certs", "--dir", dir.toString()), Stream.of(arguments.split(" "))).toArray(String[]::new));
        return new Result(status, out.toString(), err.toString());
    }

    private Credentials read(String name) throws Exception {
        return new Credentials(Pem.certificates(Files.readAllBytes(dir.resolve(name + ".crt"))),
                Pem.privateKey(Files.readAllBytes(dir.resolve(name + ".key"))));
    }

    @Test
    void createsCertificatesThatTheCaVerifies() throws Exception {
        Result result = certs("--member m1=DB1.example.com,10.0.0.1,[fd00::1] --client alice --anonymous-client gateway");

        assertThat(result.err).isEmpty();
        assertThat(result.out).contains("--peer-cert-file '" + dir + "/m1.crt'",
                "--cacert '" + dir + "/ca.crt' --cert '" + dir + "/alice.crt' --key '" + dir + "/alice.key'");
        Trust trust = new Trust(read("ca").chain());
        trust.verify(read("m1").chain(), Trust.Usage.SERVER, Instant.now());
        assertThat(List.of("db1.example.com", "10.0.0.1", "fd00::1", "localhost", "127.0.0.1", "::1"))
                .allSatisfy(host -> Trust.requireHost(read("m1").leaf(), host));
        for (String name : List.of("m1", "alice", "gateway")) {
            trust.verify(read(name).chain(), Trust.Usage.CLIENT, Instant.now());
            assertThat(read(name).matches()).isTrue();
            assertThat(Certificates.commonName(read(name).leaf())).isEqualTo(name.equals("gateway") ? "" : name);
        }
        assertThatThrownBy(() -> trust.verify(read("alice").chain(), Trust.Usage.SERVER, Instant.now())).hasMessageContaining("serverAuth");
        try (Stream<Path> files = Files.list(dir)) {
            assertThat(files.toList()).hasSize(8).allSatisfy(
                    file -> assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------")));
        }
    }

    @Test
    void reusesTheCaAndReplacesACertificateOnlyOnRequest() throws Exception {
        certs("--member m1=one");
        Credentials authority = read("ca");
        Credentials first = read("m1");

        Result refused = certs("--client bob --member m1=two");
        assertThat(refused.status).isEqualTo(64);
        assertThat(refused.err).contains("m1.crt or its key already exists", "--renew m1");
        assertThat(read("m1")).isEqualTo(first);
        assertThat(dir.resolve("bob.crt")).doesNotExist();

        assertThat(certs("--client bob --member m1=two --replace").out).contains("replaced " + dir + "/m1.crt");
        assertThat(read("ca")).isEqualTo(authority);
        assertThat(Certificates.dnsNames(read("m1").leaf())).containsExactly("two", "localhost");
        new Trust(authority.chain()).verify(read("bob").chain(), Trust.Usage.CLIENT, Instant.now());
    }

    @Test
    void renewalKeepsNamesAndUsages() throws Exception {
        certs("--member m1=one,10.0.0.1 --anonymous-client gateway --days 1");
        List<Credentials> before = List.of(read("m1"), read("gateway"));

        assertThat(certs("--renew m1 --renew gateway --days 30").status).isZero();

        List<Credentials> after = List.of(read("m1"), read("gateway"));
        for (int i = 0; i < before.size(); i++) {
            new Trust(read("ca").chain()).verify(after.get(i).chain(), Trust.Usage.CLIENT, Instant.now().plus(Duration.ofDays(29)));
            assertThat(after.get(i).matches()).isTrue();
            assertThat(after.get(i).leaf().getSubjectX500Principal()).isEqualTo(before.get(i).leaf().getSubjectX500Principal());
            assertThat(after.get(i).leaf().getExtendedKeyUsage()).isEqualTo(before.get(i).leaf().getExtendedKeyUsage());
            assertThat(Certificates.describeNames(after.get(i).leaf())).isEqualTo(Certificates.describeNames(before.get(i).leaf()));
        }
    }

    @Test
    void neverReplacesAnUnusableCa() throws Exception {
        Instant now = Instant.now();
        new CertificateDirectory(dir).write("ca",
                new CertificateRequest("old", List.of(), Set.of(), now.minusSeconds(100), now.minusSeconds(50)).issue(null));
        assertThat(certs("--client bob --replace").err).contains("ca.crt: certificate 'CN=old,O=raftd'", "expired at");

        Files.write(dir.resolve("ca.key"), Pem.encode(CertificateRequest.authority("other", Duration.ofDays(1)).issue(null).key()));
        assertThat(certs("--client bob --replace").err).contains("ca.key is not the key of a CA in ca.crt");

        Files.delete(dir.resolve("ca.key"));
        assertThat(certs("--client bob --replace").err).contains("ca.key: it does not exist");
        assertThat(dir.toFile().list()).containsExactly("ca.crt");
    }

    @Test
    void warnsIfTheCaExpiresFirst() {
        new CertificateDirectory(dir).createAuthority(Duration.ofDays(10));

        assertThat(certs("--client bob --days 5").err).isEmpty();
        assertThat(certs("--client eve --days 20").err).startsWith("raftd: warning: the CA expires on ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            --client ../x                  | '../x' is not a valid name
            --member /tmp/x=a              | '/tmp/x' is not a valid name
            --renew ../x                   | '../x' is not a valid name
            --client CA --replace          | belongs to the CA
            --member root=a                | would act as the user root
            --member m=https://a           | 'https://a' is not the name or address of a host
            --member m=10.0.0.1:2379       | '10.0.0.1:2379' is not the name or address
            --member m=10.0.0.300          | '10.0.0.300' is not the name or address
            --member m=0.0.0.0             | '0.0.0.0' is not the name or address
            --member m=a,                  | '' is not the name or address
            --member a=b --client a        | the name a is used twice
            --client a --days 0            | --days: 0 is out of range
            --renew a                      | a.crt: it does not exist
            --days 3                       | no certificate was requested
            """)
    void rejectsBadArgumentsBeforeItWritesAFile(String arguments, String message) {
        Result result = certs(arguments);

        assertThat(result.status).isEqualTo(64);
        assertThat(result.err).contains(message).hasLineCount(1);
        assertThat(dir.getParent()).isEmptyDirectory();
    }
}
