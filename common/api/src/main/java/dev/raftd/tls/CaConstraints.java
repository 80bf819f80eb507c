package dev.raftd.tls;

import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.jspecify.annotations.Nullable;

/// The name constraints of a CA. As in etcd, they apply to the SANs of all certificates below it, and never to a subject.
record CaConstraints(List<AlternativeName> permitted, List<AlternativeName> excluded) {
    static CaConstraints of(X509Certificate ca) {
        ASN1Primitive extension = Der.extension(ca, Extension.nameConstraints);
        CaConstraints constraints = new CaConstraints(subtrees(extension, 0), subtrees(extension, 1));
        if (extension != null && (constraints.isEmpty() || !constraints.all().allMatch(CaConstraints::isWellFormed))) {
            throw new IllegalArgumentException("its name constraints are empty, or are no domains or networks");
        }
        return constraints;
    }

    private static List<AlternativeName> subtrees(@Nullable ASN1Primitive extension, int tag) {
        return Der.field(extension, tag).stream().flatMap(field -> Der.elements(ASN1Sequence.getInstance(field, false)).stream())
                .map(subtree -> AlternativeName.read(Der.elements(subtree).getFirst())).toList();
    }

    private static boolean isWellFormed(AlternativeName constraint) {
        String value = constraint.value();
        if (constraint.isAddress()) {
            int bytes = value.length() / 2;
            BigInteger mask = new BigInteger(1, constraint.bytes(), bytes, bytes);
            return (value.length() == 8 || value.length() == 32)
                    && (mask.signum() == 0 || mask.getLowestSetBit() + mask.bitCount() == Byte.SIZE * bytes);
        }
        return AlternativeName.isDomain(value.replaceFirst("^\\.(?=.)", ""))
                && (constraint.type() != GeneralName.uniformResourceIdentifier || Certificates.literal(value) == null);
    }

    Stream<AlternativeName> all() {
        return Stream.concat(permitted.stream(), excluded.stream());
    }

    private boolean isEmpty() {
        return permitted.isEmpty() && excluded.isEmpty();
    }

    boolean allows(AlternativeName name) {
        List<AlternativeName> required = ofType(permitted, name).toList();
        return isEmpty() || (isComparable(name) && (required.isEmpty() || required.stream().anyMatch(subtree -> covers(subtree, name)))
                && ofType(excluded, name).noneMatch(subtree -> covers(subtree, name) || isReachedByWildcard(subtree, name)));
    }

    private static Stream<AlternativeName> ofType(List<AlternativeName> subtrees, AlternativeName name) {
        return subtrees.stream().filter(subtree -> subtree.type() == name.type());
    }

    /// A name that cannot be compared fails below constraints of any type.
    private static boolean isComparable(AlternativeName name) {
        return switch (name.type()) {
            case GeneralName.iPAddress -> true;
            case GeneralName.uniformResourceIdentifier -> !name.domain().isEmpty() && Certificates.literal(name.domain()) == null;
            case GeneralName.rfc822Name -> !mailbox(name).isEmpty() && AlternativeName.isDomain(mailbox(name))
                    && AlternativeName.isDomain(name.domain());
            default -> AlternativeName.isDomain(name.domain());
        };
    }

    /// The part before the `@`, without quoting.
    private static String mailbox(AlternativeName name) {
        return name.value().substring(0, Math.max(0, name.value().indexOf('@'))).replaceAll("[\"\\\\]", "");
    }

    private static boolean covers(AlternativeName subtree, AlternativeName name) {
        if (name.isAddress()) {
            byte[] address = name.bytes();
            byte[] networkAndMask = subtree.bytes();
            return networkAndMask.length == 2 * address.length && IntStream.range(0, address.length)
                    .allMatch(i -> ((address[i] ^ networkAndMask[i]) & networkAndMask[address.length + i]) == 0);
        }
        if (name.type() == GeneralName.rfc822Name && subtree.value().contains("@")) {
            return mailbox(subtree).equals(mailbox(name)) && subtree.domain().equals(name.domain());
        }
        String parent = subtree.value().toLowerCase(Locale.ROOT);
        return parent.isEmpty() || name.domain().equals(parent) || name.domain().endsWith(parent.startsWith(".") ? parent : "." + parent);
    }

    /// `*.example` would also be valid for the excluded `db.example`.
    private static boolean isReachedByWildcard(AlternativeName subtree, AlternativeName name) {
        return !name.isAddress() && name.domain().startsWith("*.")
                && subtree.value().replaceFirst("^[^.]*", "*").equalsIgnoreCase(name.domain());
    }
}
