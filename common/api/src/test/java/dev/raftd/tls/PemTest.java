package dev.raftd.tls;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PemTest {
    private static final String MARK = "\uFEFF";

    private final Draft first = Draft.ca(null);
    private final Draft second = Draft.ca(null);

    @Test
    void readsFilesAsEditorsSaveThem() throws PemException {
        String both = first.pem() + second.pem();
        String joined = (MARK + first.pem() + MARK + second.pem()).replace("\n", "\r\n");
        for (byte[] file : List.of(both.strip().getBytes(UTF_8), both.replace("-----BEGIN", "subject: a\n\n-----BEGIN").getBytes(UTF_8),
                joined.getBytes(UTF_8), joined.getBytes(UTF_16LE))) {
            assertThat(Pem.authorities(file)).extracting(X509Certificate::getSerialNumber).containsExactly(first.serial, second.serial);
        }
    }

    @Test
    void reportsBlocksThatAreJoinedWithoutALineBreak() {
        assertThatThrownBy(() -> Pem.requireWellFormed((first.pem().strip() + second.pem()).getBytes(UTF_8)))
                .hasMessageContaining("damaged CERTIFICATE block at line 1");
    }

    @ParameterizedTest
    @CsvSource({"rsa2048, RSA PRIVATE KEY", "rsa2048, PRIVATE KEY", "secp256r1, EC PRIVATE KEY", "secp256r1, PRIVATE KEY",
            "Ed25519, PRIVATE KEY"})
    void readsEachEncodingOfAKeyUnderAnyLabel(String type, String label) throws PemException {
        first.key(type);
        for (String key : List.of(first.keyPem(), first.traditionalKeyPem())) {
            byte[] file = (first.pem() + key.replaceAll("(RSA |EC )?PRIVATE KEY", label)).getBytes(UTF_8);
            assertThat(new Credentials(Pem.certificates(file), Pem.privateKey(file)).matches()).isTrue();
        }
    }
}
