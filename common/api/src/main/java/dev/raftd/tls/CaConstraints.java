package dev.raftd.tls;

import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.jspecify.annotations.Nullable;

/// The name constraints of a CA. As in etcd, they apply to the SANs of all certificates below it, and never to a subject.
record CaConstraints(List<GeneralName> permitted, List<GeneralName> excluded) {
    private static final Set<Integer> KNOWN = Set.of(GeneralName.dNSName, GeneralName.iPAddress, GeneralName.rfc822Name,
            GeneralName.uniformResourceIdentifier);
    private static final Pattern URI_HOST = Pattern.compile("(?:[a-z][-+.a-z0-9]*:)?//(?:[^/?#]*@)?([^/?#]*)");

    /// Throws if they are malformed.
    static CaConstraints of(X509Certificate ca) {
        NameConstraints extension = NameConstraints.getInstance(Certificates.extension(ca, Extension.nameConstraints));
        if (extension == null) {
            return new CaConstraints(List.of(), List.of());
        }
        CaConstraints constraints = new CaConstraints(bases(extension.getPermittedSubtrees()), bases(extension.getExcludedSubtrees()));
        if (!constraints.all().filter(CaConstraints::isKnown).allMatch(CaConstraints::isWellFormed)) {
            throw new IllegalArgumentException("its name constraints are no domains or networks");
        }
        return constraints;
    }

    private static List<GeneralName> bases(GeneralSubtree @Nullable [] subtrees) {
        return subtrees == null ? List.of() : Stream.of(subtrees).map(GeneralSubtree::getBase).toList();
    }

    static boolean isKnown(GeneralName name) {
        return KNOWN.contains(name.getTagNo());
    }

    private static boolean isWellFormed(GeneralName subtree) {
        if (subtree.getName() instanceof ASN1OctetString network) {
            int bytes = network.getOctetsLength() / 2;
            BigInteger mask = new BigInteger(1, network.getOctets(), bytes, bytes);
            return (network.getOctetsLength() == 8 || network.getOctetsLength() == 32)
                    && (mask.signum() == 0 || mask.getLowestSetBit() + mask.bitCount() == Byte.SIZE * bytes);
        }
        return isDomain(text(subtree).replaceFirst("^\\.(?=.)", ""))
                && (subtree.getTagNo() != GeneralName.uniformResourceIdentifier || Certificates.literal(text(subtree)) == null);
    }

    Stream<GeneralName> all() {
        return Stream.concat(permitted.stream(), excluded.stream());
    }

    boolean allows(GeneralName name) {
        if (!isKnown(name) || (permitted.isEmpty() && excluded.isEmpty())) {
            return true;
        }
        List<GeneralName> required = ofType(permitted, name).toList();
        return isComparable(name) && (required.isEmpty() || required.stream().anyMatch(subtree -> covers(subtree, name)))
                && ofType(excluded, name).noneMatch(subtree -> covers(subtree, name) || isReachedByWildcard(subtree, name));
    }

    private static Stream<GeneralName> ofType(List<GeneralName> subtrees, GeneralName name) {
        return subtrees.stream().filter(subtree -> subtree.getTagNo() == name.getTagNo());
    }

    /// A name that cannot be compared fails below constraints of any type.
    private static boolean isComparable(GeneralName name) {
        return isDomain(domain(name)) && switch (name.getTagNo()) {
            case GeneralName.uniformResourceIdentifier -> !domain(name).isEmpty() && Certificates.literal(domain(name)) == null;
            case GeneralName.rfc822Name -> !mailbox(name).isEmpty() && isDomain(mailbox(name));
            default -> true;
        };
    }

    private static boolean covers(GeneralName subtree, GeneralName name) {
        if (name.getTagNo() == GeneralName.iPAddress) {
            byte[] address = ASN1OctetString.getInstance(name.getName()).getOctets();
            byte[] networkAndMask = ASN1OctetString.getInstance(subtree.getName()).getOctets();
            return networkAndMask.length == 2 * address.length && IntStream.range(0, address.length)
                    .allMatch(i -> ((address[i] ^ networkAndMask[i]) & networkAndMask[address.length + i]) == 0);
        }
        if (name.getTagNo() == GeneralName.rfc822Name && text(subtree).contains("@")) {
            return mailbox(subtree).equals(mailbox(name)) && domain(subtree).equals(domain(name));
        }
        String parent = text(subtree).toLowerCase(Locale.ROOT);
        return parent.isEmpty() || domain(name).equals(parent) || domain(name).endsWith(parent.startsWith(".") ? parent : "." + parent);
    }

    /// `*.example` would also be valid for the excluded `db.example`.
    private static boolean isReachedByWildcard(GeneralName subtree, GeneralName name) {
        return domain(name).startsWith("*.") && text(subtree).replaceFirst("^[^.]*", "*").equalsIgnoreCase(domain(name));
    }

    private static String text(GeneralName name) {
        return name.getName().toString();
    }

    /// The DNS name, or the host of a URI or of a mail address, in lower case; empty for an IP address.
    private static String domain(GeneralName name) {
        String text = text(name).toLowerCase(Locale.ROOT);
        return switch (name.getTagNo()) {
            case GeneralName.uniformResourceIdentifier -> {
                Matcher host = URI_HOST.matcher(text);
                yield host.lookingAt() ? host.group(1).replaceFirst(":\\d*$", "") : "";
            }
            case GeneralName.rfc822Name -> text.substring(text.indexOf('@') + 1);
            case GeneralName.dNSName -> text;
            default -> "";
        };
    }

    /// The part before the `@`, without quoting.
    private static String mailbox(GeneralName name) {
        return text(name).substring(0, Math.max(0, text(name).indexOf('@'))).replaceAll("[\"\\\\]", "");
    }

    /// Whether a text is empty, or has only labels of visible characters.
    private static boolean isDomain(String text) {
        return text.chars().allMatch(c -> c > ' ' && c <= '~') && !text.startsWith(".") && !text.endsWith(".") && !text.contains("..");
    }
}
