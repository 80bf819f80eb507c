package dev.raftd.tls;

import static dev.raftd.tls.Draft.sequence;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class TrustTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private static List<Offer> offers() {
        return new OfferGenerator().scripted();
    }

    private static Offer offer(String reason, Consumer<Offer> action) {
        return new Offer(List.of(new Offer.Change("", reason, action)));
    }

    private static List<X509Certificate> read(List<Draft> drafts) throws PemException {
        return drafts.isEmpty() ? List.of() : Pem.certificates(Draft.pem(drafts).getBytes(StandardCharsets.US_ASCII));
    }

    private static void verify(Offer offer) throws Exception {
        new Trust(read(offer.trusted)).verify(read(offer.sent), Trust.Usage.CLIENT, NOW);
    }

    @ParameterizedTest
    @MethodSource("offers")
    void givesTheVerdictAndTheTrueReason(Offer offer) {
        if (offer.reason() == null) {
            assertThatCode(() -> verify(offer)).doesNotThrowAnyException();
        } else {
            assertThatThrownBy(() -> verify(offer)).isInstanceOf(TlsFault.Refusal.class).hasMessageContaining(offer.reason());
        }
    }

    @ParameterizedTest
    @CsvSource({"DNS:a.test, DNS:", "DNS:*.peers.test, DNS:a.peers.test", "DNS:a.peers.test., DNS:peers.test",
            "IP:10.0.0.1, IP:10.0.0.0/8"})
    void aTrustedCaCanExcludeNames(String name, String excluded) {
        givesTheVerdictAndTheTrueReason(offer("name constraints do not allow", o -> {
            o.root.constrain(true, true, excluded);
            o.leaf.san(false, name);
        }));
    }

    @Test
    void refusesCasThatEtcdAccepts() {
        givesTheVerdictAndTheTrueReason(offer("unsupported type", o -> o.middle.key("secp224r1")));
        givesTheVerdictAndTheTrueReason(offer("keyCertSign", o -> o.middle.set(Extension.keyUsage, true, new KeyUsage(0))));
    }

    @Test
    void limitsTheSearchAmongCasThatSignEachOther() {
        givesTheVerdictAndTheTrueReason(offer("within 100 signatures", o -> {
            o.trusted.clear();
            IntStream.range(0, 30).forEach(_ -> o.sent.add(o.root.twin(null)));
        }));
    }

    /// Each CA would double the tree of policies.
    @Test
    void limitsPolicyMappings() {
        List<ASN1ObjectIdentifier> ids = List.of(new ASN1ObjectIdentifier("2.999.1"), new ASN1ObjectIdentifier("2.999.2"));
        ASN1Encodable[] mappings = ids.stream().flatMap(from -> ids.stream().map(to -> sequence(from, to))).toArray(ASN1Encodable[]::new);
        givesTheVerdictAndTheTrueReason(offer("too many policy mappings",
                o -> IntStream.range(0, 10).forEach(_ -> o.lengthen().set(Extension.policyMappings, true, sequence(mappings))
                        .set(Extension.certificatePolicies, true, sequence(sequence(ids.getFirst()), sequence(ids.getLast()))))));
    }

    @Test
    void aCertificateRemembersOnlyItsTrueSigner() throws Exception {
        Offer offer = offer(null, _ -> {});
        LenientCertificate middle = LenientCertificate.of(read(List.of(offer.middle)).getFirst());
        assertThat(middle.isSignedBy(offer.root.keys.getPublic())).isTrue();
        assertThat(middle.isSignedBy(offer.leaf.keys.getPublic())).isFalse();
        assertThat(middle.isSignedBy(offer.leaf.keys.getPublic())).isFalse();
    }
}
