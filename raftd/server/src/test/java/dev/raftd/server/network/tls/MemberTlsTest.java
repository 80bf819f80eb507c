package dev.raftd.server.network.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.raftd.api.TlsEvidence.CertificateInUse;
import dev.raftd.server.network.tls.TlsSettings.TlsPort;
import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.Pem;
import dev.raftd.tls.TlsFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MemberTlsTest {
    private final Path dir;
    private final TestPki pki;
    private final TlsSettings.KeyFiles pair;

    MemberTlsTest(@TempDir Path dir) throws IOException {
        this.dir = dir;
        pki = new TestPki(dir, "ca");
        pair = pki.write("m", CertificateRequest.client("m", Duration.ofDays(29)).issue(pki.ca));
    }

    private MemberTls tls(TlsSettings.Verification peers) throws TlsSetupException {
        return new MemberTls(new TlsSettings.BothPorts(TestPki.settings(TlsPort.CLIENT, pair, pki.verification()),
                TestPki.settings(TlsPort.PEER, pair, peers)));
    }

    @Test
    void clientsPassAsPeersWithASharedCaAndNoAllowedNames() throws Exception {
        assertThat(tls(pki.verification()).whyClientsPassAsPeers(true)).contains("share a CA");
        assertThat(tls(TlsSettings.Verification.NONE).whyClientsPassAsPeers(true)).contains("checks no certificates");
        assertThat(tls(new TestPki(dir, "peers").verification()).whyClientsPassAsPeers(false)).contains("checks no certificates");
        assertThat(tls(new TestPki(dir, "peers").verification()).whyClientsPassAsPeers(true)).isNull();
        assertThat(tls(new TlsSettings.Verification(pki.caFile, true, null, List.of("m"), List.of(), false)).whyClientsPassAsPeers(true))
                .isNull();
    }

    @Test
    void anExpiredCaInABundleIsNoReasonToWarn() throws Exception {
        Files.write(pki.caFile,
                Pem.encode(new CertificateRequest("old", List.of(), Set.of(), TestPki.PAST, TestPki.PAST).issue(null).leaf()),
                StandardOpenOption.APPEND);
        assertThat(tls(pki.verification()).certificates()).extracting(CertificateInUse::flag, CertificateInUse::needsRenewal)
                .containsExactly(
                        tuple("--cert-file", true), tuple("--trusted-ca-file", false), tuple("--peer-cert-file", true),
                        tuple("--peer-trusted-ca-file", false));
    }

    @Test
    void manyFailuresTakeLittleMemoryAndAreAllCounted() throws Exception {
        MemberTls tls = tls(pki.verification());
        for (int i = 0; i < 1_000; i++) {
            assertThat(tls.client().failures().wrongScheme("10.0.0." + i / 2, "clear text").code()).isEqualTo("tls_wrong_scheme");
        }
        assertThat(tls.evidence().failures()).hasSize(32).first().extracting("remote", "count").containsExactly("10.0.0.499", 2L);
        assertThat(tls.client().failures().total(TlsFault.WRONG_SCHEME)).isEqualTo(1_000);
    }

    @Test
    void aSharedCaIsNoReasonToWarnIfMembersLookLikeMembers() throws Exception {
        assertThat(pki.write("m", pki.member("m", "127.0.0.1"))).isEqualTo(pair);
        assertThat(tls(pki.verification()).whyClientsPassAsPeers(true)).isNull();
    }
}
