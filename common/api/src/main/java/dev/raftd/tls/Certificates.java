package dev.raftd.tls;

import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1BMPString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.ASN1NumericString;
import org.bouncycastle.asn1.ASN1PrintableString;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.ASN1T61String;
import org.bouncycastle.asn1.ASN1UTF8String;
import org.bouncycastle.asn1.x509.GeneralName;
import org.jspecify.annotations.Nullable;

/// The names in a certificate, read as etcd reads them.
public final class Certificates {
    private static final int NAME_CHARS_MAX = 100;
    private static final String COMMON_NAME = "2.5.4.3";
    private static final Pattern LABEL = Pattern.compile("\\w[-\\w]*");

    private Certificates() {}

    /// The subject's last common name; empty if it has none.
    public static String commonName(X509Certificate certificate) {
        String name = "";
        for (List<ASN1Encodable> attribute : attributes(certificate.getSubjectX500Principal())) {
            if (Der.oid(attribute.getFirst()).equals(COMMON_NAME) && attribute.getLast() instanceof ASN1String text) {
                name = text.getString();
            }
        }
        return name;
    }

    /// Pairs of a type and a value.
    private static List<List<ASN1Encodable>> attributes(X500Principal name) {
        return Der.elements(Der.parse(name.getEncoded())).stream().flatMap(part -> Stream.of(ASN1Set.getInstance(part).toArray()))
                .map(Der::elements).toList();
    }

    /// Whether all values of a name are texts whose characters suit their types.
    static boolean isWellFormed(X500Principal name) {
        try {
            return attributes(name).stream().allMatch(attribute -> switch (attribute.getLast()) {
                case ASN1PrintableString text ->
                    ASN1PrintableString.isPrintableString(text.getString().replace('*', ' ').replace('&', ' '));
                case ASN1IA5String text -> ASN1IA5String.isIA5String(text.getString());
                case ASN1NumericString text -> ASN1NumericString.isNumericString(text.getString());
                case ASN1UTF8String text -> text.getString() != null; // throws unless it is UTF-8
                case ASN1T61String _,ASN1BMPString _ -> true;
                default -> false;
            });
        } catch (RuntimeException e) {
            return false;
        }
    }

    /// The DNS names among the subject's alternative names (SAN), in lower case.
    public static List<String> dnsNames(X509Certificate certificate) {
        return alternativeNames(certificate).filter(name -> name.type() == GeneralName.dNSName).map(AlternativeName::domain).toList();
    }

    /// The IP addresses among the subject's alternative names.
    public static List<InetAddress> addresses(X509Certificate certificate) {
        return alternativeNames(certificate).flatMap(name -> Stream.ofNullable(name.address())).toList();
    }

    /// Whether the extended key usages allow a server to use the certificate; false if its extensions are malformed.
    public static boolean canServe(X509Certificate certificate) {
        try {
            return CertificateRights.read(certificate).allows(Trust.Usage.SERVER);
        } catch (RuntimeException e) {
            return false;
        }
    }

    /// None if the SAN is malformed; [Trust] refuses such a certificate.
    private static Stream<AlternativeName> alternativeNames(X509Certificate certificate) {
        try {
            return AlternativeName.of(certificate).stream();
        } catch (RuntimeException e) {
            return Stream.empty();
        }
    }

    /// The address that a text spells; null for a name.
    static @Nullable InetAddress literal(String host) {
        try {
            // Java also takes "1" and "1.2" for addresses
            return host.contains(":") || host.chars().filter(c -> c == '.').count() == 3 ? InetAddress.ofLiteral(host) : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /// Whether an alternative name matches a host name or an address. The common name never counts, and `*` stands for one label.
    public static boolean isFor(X509Certificate certificate, String host) {
        InetAddress address = literal(host);
        if (address != null) {
            return addresses(certificate).contains(address);
        }
        String exact = host.toLowerCase(Locale.ROOT);
        String name = exact.replaceFirst("\\.$", "");
        List<String> names = dnsNames(certificate);
        if (!name.isEmpty() && names.contains(exact)) {
            return true;
        }
        return Stream.of(name.split("\\.", -1)).allMatch(LABEL.asMatchPredicate())
                && (names.contains(name) || (name.contains(".") && names.contains("*" + name.substring(name.indexOf('.')))));
    }

    /// All alternative names, for a message.
    public static String describeNames(X509Certificate certificate) {
        List<String> names = Stream.concat(dnsNames(certificate).stream(), addresses(certificate).stream().map(InetAddress::getHostAddress))
                .toList();
        return names.isEmpty() ? "no names" : printable(String.join(", ", names));
    }

    /// The subject, or else the SAN, and the serial number, for a message.
    public static String describe(X509Certificate certificate) {
        X500Principal subject = certificate.getSubjectX500Principal();
        return "certificate " + (subject.getName().isEmpty() ? "for " + describeNames(certificate) : describe(subject)) + " (serial "
                + printable(certificate.getSerialNumber().toString(16)) + ")";
    }

    static String describe(X500Principal name) {
        return "'" + printable(name.getName()) + "'";
    }

    /// The innermost message of a parser's failure.
    static String reason(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause != null ? reason(cause) : printable(String.valueOf(failure.getMessage()).replaceAll("[\\w.]+Exception: ", ""));
    }

    /// Anybody can send a certificate, so its text must not break a log line.
    static String printable(String text) {
        String line = text.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
        return line.length() > NAME_CHARS_MAX ? line.substring(0, NAME_CHARS_MAX) + "..." : line;
    }
}
