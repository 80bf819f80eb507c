package dev.raftd.tls;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.jspecify.annotations.Nullable;

/// Reads the parts of a certificate without judging them. Malformed input throws a [RuntimeException], as in Bouncy Castle.
final class Der {
    private Der() {}

    static ASN1Primitive parse(byte[] bytes) {
        try {
            return Objects.requireNonNull(ASN1Primitive.fromByteArray(bytes), "no content");
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    static byte[] encode(ASN1Encodable value) {
        try {
            return value.toASN1Primitive().getEncoded();
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /// The value of an extension; null if the certificate lacks it.
    static @Nullable ASN1Primitive extension(X509Certificate certificate, ASN1ObjectIdentifier id) {
        byte[] wrapped = certificate.getExtensionValue(id.getId());
        return wrapped == null ? null : parse(ASN1OctetString.getInstance(wrapped).getOctets());
    }

    /// The elements of a sequence; none for null.
    static List<ASN1Encodable> elements(@Nullable ASN1Encodable sequence) {
        return sequence == null ? List.of() : List.of(ASN1Sequence.getInstance(sequence).toArray());
    }

    /// The optional field of a sequence that has this tag.
    static Optional<ASN1TaggedObject> field(@Nullable ASN1Encodable sequence, int tag) {
        return elements(sequence).stream().filter(element -> element instanceof ASN1TaggedObject field && field.hasContextTag(tag))
                .map(ASN1TaggedObject.class::cast).findFirst();
    }

    static String oid(ASN1Encodable value) {
        return ASN1ObjectIdentifier.getInstance(value).getId();
    }
}
