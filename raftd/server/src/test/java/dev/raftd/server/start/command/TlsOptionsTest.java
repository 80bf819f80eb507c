package dev.raftd.server.start.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.access.audit.AuditConfig;
import dev.raftd.server.access.auth.AuthConfig;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.network.tls.TestPki;
import dev.raftd.server.network.tls.TlsSettings;
import dev.raftd.server.start.settings.MemberConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class TlsOptionsTest {
    private static TlsSettings.BothPorts settings(Map<String, String> environment, String... args) throws Exception {
        EtcdCommand command = new EtcdCommand(environment);
        new CommandLine(command).parseArgs(args);
        return command.config().security().tls();
    }

    private static TlsSettings.BothPorts flags(String line) throws Exception {
        return settings(Map.of(), line.split(" "));
    }

    @Test
    void flagsVariablesAndAFileGiveTheSameSettings(@TempDir Path dir) throws Exception {
        String line = "--cert-file=c --key-file=k --trusted-ca-file=a --client-cert-auth=true --client-crl-file=r --client-cert-allowed-hostname=h,i "
                + "--peer-cert-file=pc --peer-key-file=pk --peer-client-cert-file=dc --peer-client-key-file=dk --peer-trusted-ca-file=pa "
                + "--peer-client-cert-auth=true --peer-crl-file=pr --peer-cert-allowed-cn=x,y --peer-skip-client-san-verification=true "
                + "--auto-tls=true --peer-auto-tls=true --self-signed-cert-validity=3 --tls-max-version=TLS1.2 "
                + "--cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
        TlsSettings.BothPorts expected = flags(line);
        assertThat(expected.peer().verification())
                .isEqualTo(new TlsSettings.Verification(Path.of("pa"), true, Path.of("pr"), List.of("x", "y"), List.of(), true));
        assertThat(expected.client().isSelfSigned()).as("a pair wins").isFalse();
        assertThat(flags(line.replace("--peer-skip", "--experimental-peer-skip"))).isEqualTo(expected);
        assertThat(settings(Stream.of(line.split(" ")).map(flag -> flag.substring(2).split("=")).collect(
                Collectors.toMap(flag -> "ETCD_" + flag[0].replace('-', '_').toUpperCase(Locale.ROOT), flag -> flag[1]))))
                .isEqualTo(expected);
        assertThat(flags("--config-file=" + Files.writeString(dir.resolve("etcd.yml"), """
                client-transport-security:
                  {cert-file: c, key-file: k, trusted-ca-file: a, client-cert-auth: true, allowed-hostname: [h, i], auto-tls: yes}
                peer-transport-security:
                  {cert-file: pc, key-file: pk, client-cert-file: dc, client-key-file: dk, trusted-ca-file: pa, client-cert-auth: true,
                   crl-file: pr, allowed-cn: [x, y], skip-client-san-verification: true, auto-tls: true}
                client-crl-file: r
                cert-file: ignored outside its section
                self-signed-cert-validity: 3
                tls-max-version: TLS1.2
                cipher-suites: [TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]
                """))).isEqualTo(expected);
        StartCommand start = new StartCommand();
        new CommandLine(start).parseArgs(("--id=1 " + line).split(" ", -1));
        assertThat(start.config().security().tls()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --key-file=k                                                   | k needs its certificate; add --cert-file
            --peer-client-cert-file=c                                      | add --peer-client-key-file
            --peer-cert-allowed-cn=a --peer-cert-allowed-hostname=b        | mutually exclusive
            --tls-min-version=TLS1.1                                       | use TLS1.2 or TLS1.3
            --tls-min-version=TLS1.3 --tls-max-version=TLS1.2              | is above
            --tls-min-version=TLS1.3 --cipher-suites=TLS_AES_128_GCM_SHA256 | cannot be chosen
            --cipher-suites=ECDHE-RSA-AES128-GCM-SHA256                    | is unknown
            --cipher-suites=TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384          | HTTP/2 needs
            --auto-tls --self-signed-cert-validity=0                       | 0 is out of range
            """)
    void badOptionsAreRejected(String line, String error) {
        assertThatThrownBy(() -> flags(line)).isInstanceOf(UsageException.class).hasMessageContaining(error);
    }

    @Test
    void allowedNamesWithoutACaGiveAWarning() throws Exception {
        assertThat(flags("--peer-cert-allowed-cn=a").peer().warning()).contains("no caller is verified", "--peer-trusted-ca-file");
        assertThat(flags("--peer-cert-allowed-cn=a --peer-trusted-ca-file=ca").peer().warning()).isNull();
    }

    @Test
    void aBadFileGivesOneLineWithTheFileTheReasonAndTheNextStep(@TempDir Path dir) throws Exception {
        TestPki pki = new TestPki(dir, "ca");
        TlsSettings.KeyFiles good = pki.write("good", pki.member("good"));
        Path other = pki.write("other", pki.member("other")).key();
        Path empty = Files.createFile(dir.resolve("empty"));
        Path binary = Files.write(dir.resolve("binary"), good.certificate().toString().getBytes(StandardCharsets.UTF_16));
        for (String flag : List.of("--cert-file", "--key-file", "--trusted-ca-file", "--client-crl-file")) {
            for (Path bad : List.of(other, empty, binary, dir, dir.resolve("missing"))) {
                TlsSettings.BothPorts settings = flags(
                        "--cert-file=" + good.certificate() + " --key-file=" + good.key() + " " + flag + "=" + bad);
                assertThatThrownBy(() -> new MemberConfig.SecurityOptions(settings, AuthConfig.DEFAULT, AuditConfig.NONE).openTls())
                        .isInstanceOf(UsageException.class)
                        .hasMessageStartingWith(flag + ": " + bad + " ").hasMessageContaining("; ").hasMessageNotContaining("\n");
            }
        }
    }

    @Test
    void onlyClearTextNeedsConsent() throws Exception {
        StartCommand start = new StartCommand();
        new CommandLine(start).parseArgs("--id=1", "--listen-client=https://0.0.0.0:1", "--listen-peer=https://0.0.0.0:2,http://0.0.0.0:2");
        assertThatThrownBy(start::config).hasMessageContainingAll("--listen-peer: http://0.0.0.0:2", "--i-accept-plaintext");
    }
}
