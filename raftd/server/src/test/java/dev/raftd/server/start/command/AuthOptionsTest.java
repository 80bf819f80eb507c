package dev.raftd.server.start.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.access.audit.AuditConfig;
import dev.raftd.server.access.auth.AuthConfig;
import dev.raftd.server.access.auth.Jwt;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.network.tls.TlsSettings;
import dev.raftd.server.start.settings.MemberConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateKey;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class AuthOptionsTest {
    @TempDir
    private static Path dir;

    /// Writes `NAME.pkcs8`, `NAME.pub`, and `NAME.old` in the older encoding: PKCS#1 or SEC1.
    private static void writeKeys(String name, String algorithm, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        KeyPair keys = generator.generateKeyPair();
        PrivateKeyInfo info = PrivateKeyInfo.getInstance(keys.getPrivate().getEncoded());
        writePem(name + ".pkcs8", "PRIVATE KEY", info.getEncoded());
        writePem(name + ".pub", "PUBLIC KEY", keys.getPublic().getEncoded());
        writePem(name + ".old", algorithm + " PRIVATE KEY", switch (keys.getPrivate()) {
            case ECPrivateKey ec ->
                new org.bouncycastle.asn1.sec.ECPrivateKey(bits, ec.getS(), info.getPrivateKeyAlgorithm().getParameters()).getEncoded();
            case RSAPrivateKey _ -> info.parsePrivateKey().toASN1Primitive().getEncoded();
            default -> info.getEncoded();
        });
    }

    private static void writePem(String name, String label, byte[] der) throws IOException {
        Files.writeString(dir.resolve(name),
                "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label + "-----\n");
    }

    @BeforeAll
    static void createKeys() throws Exception {
        writeKeys("rsa", "RSA", 2048);
        writeKeys("p256", "EC", 256);
        writeKeys("p384", "EC", 384);
        writeKeys("p521", "EC", 521);
        writeKeys("ed", "Ed25519", 255);
        Files.createFile(dir.resolve("empty"));
    }

    private static MemberConfig.SecurityOptions options(Map<String, String> environment, String... args) throws Exception {
        EtcdCommand command = new EtcdCommand(environment);
        new CommandLine(command).parseArgs(args);
        return command.config().security();
    }

    private static AuthConfig.TokenKind tokens(String text) throws Exception {
        return options(Map.of(), "--auth-token=" + text.replace("key=", "key=" + dir + "/")).auth().tokens();
    }

    @Test
    void flagsVariablesAndTheFileSetTheSameOptions() throws Exception {
        Path log = dir.resolve("audit");
        MemberConfig.SecurityOptions expected = new MemberConfig.SecurityOptions(TlsSettings.BothPorts.NONE,
                new AuthConfig(new AuthConfig.Simple(Duration.ofSeconds(7)), 5),
                new AuditConfig(log, 2 << 20, true));
        List<String> flags = List.of("--auth-token-ttl=7", "--bcrypt-cost=5", "--audit-log=" + log, "--audit-log-size=2MiB",
                "--audit-writes");
        Path file = Files.writeString(dir.resolve("etcd.yml"),
                "auth-token: simple\nauth-token-ttl: 7\nbcrypt-cost: 5\naudit-log-size: 2MiB\naudit-writes: true\naudit-log: " + log);
        StartCommand start = new StartCommand();
        new CommandLine(start).parseArgs(Stream.concat(Stream.of("--id=1"), flags.stream()).toArray(String[]::new));

        assertThat(List.of(options(Map.of(), flags.toArray(String[]::new)), options(Map.of(), "--config-file=" + file),
                start.config().security(),
                options(Map.of("ETCD_AUTH_TOKEN_TTL", "7", "ETCD_BCRYPT_COST", "5", "ETCD_AUDIT_LOG", log.toString(), "ETCD_AUDIT_LOG_SIZE",
                        "2MiB",
                        "ETCD_AUDIT_WRITES", "1"))))
                .containsOnly(expected);
    }

    @Test
    void theDefaultsAreThoseOfEtcd() throws Exception {
        assertThat(options(Map.of()))
                .isEqualTo(new MemberConfig.SecurityOptions(TlsSettings.BothPorts.NONE, AuthConfig.DEFAULT, AuditConfig.NONE));
        assertThat(options(Map.of(), "--bcrypt-cost=32", "--auth-token-ttl=0").auth()).isEqualTo(AuthConfig.DEFAULT);
        assertThat(tokens("")).isEqualTo(new AuthConfig.NoTokens());
    }

    @ParameterizedTest
    @CsvSource({"RS256,rsa", "RS384,rsa", "RS512,rsa", "PS256,rsa", "PS384,rsa", "PS512,rsa", "ES256,p256", "ES384,p384", "ES512,p521",
            "EdDSA,ed"})
    @Tag("full")
    @Tag("gate")
    void aPrivateKeyInEitherEncodingSignsWhatItsPublicKeyVerifies(String method, String key) throws Exception {
        Jwt verifier = (Jwt) tokens("jwt,sign-method=" + method + ",pub-key=" + key + ".pub");
        assertThat(verifier.canSign()).isFalse();

        for (String files : List.of(".pkcs8", ".old", ".old,pub-key=" + key + ".pub")) {
            Jwt signer = (Jwt) tokens("jwt,sign-method=" + method + ",ttl=1m30s,other=1,priv-key=" + key + files);
            String token = signer.sign("älice", 4, 1_000);
            assertThat(Arrays.asList(signer.verify(token), verifier.verify(token))).containsOnly(new Jwt.Claims("älice", 4, 0, 1_090));
        }
    }

    @Test
    void aPublicKeyIsNoSecretForAnotherMethod() throws Exception {
        for (String method : List.of("HS256", "HS384", "HS512")) {
            Jwt symmetric = (Jwt) tokens("jwt,sign-method=" + method + ",priv-key=rsa.pub");
            String token = symmetric.sign("root", 4, 0);

            assertThat(symmetric.verify(token)).isEqualTo(new Jwt.Claims("root", 4, 0, 300));
            assertThat(((Jwt) tokens("jwt,sign-method=RS256,pub-key=rsa.pub")).verify(token)).isNull();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            opaque                                                     | 'opaque' is not simple or jwt
            jwt                                                        | sign-method is missing
            jwt,sign-method=none                                       | sign-method is 'none'
            jwt,sign-method                                            | 'sign-method' is not of the form NAME=VALUE
            jwt,ttl=1s,ttl=2s                                          | ttl occurs twice
            jwt,sign-method=RS256,ttl=5                                | '5' is not a duration
            jwt,sign-method=RS256                                      | no key is given
            jwt,sign-method=RS256,priv-key=missing                     | missing': it does not exist
            jwt,sign-method=RS256,priv-key=rsa.pub                     | holds a PUBLIC KEY
            jwt,sign-method=RS256,priv-key=p256.old                    | does not suit the EC key; use ES256
            jwt,sign-method=ES256,pub-key=p521.pub                     | use ES512
            jwt,sign-method=ES256,priv-key=p256.old,pub-key=p384.pub   | does not belong to priv-key
            jwt,sign-method=HS256,priv-key=empty                       | HS256 needs a secret
            """)
    void aWrongTokenOptionStopsTheStart(String text, String message) {
        assertThatThrownBy(() -> tokens(text)).isInstanceOf(UsageException.class).hasMessageStartingWith("--auth-token: ")
                .hasMessageContaining(message);
    }
}
