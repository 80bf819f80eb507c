package dev.raftd.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.jspecify.annotations.Nullable;

/// The names in a certificate, read as etcd reads them.
public final class Certificates {
    private static final int NAME_CHARS_MAX = 100;
    private static final Pattern LABEL = Pattern.compile("\\w[-\\w]*");

    private Certificates() {}

    /// The subject's last common name; empty if it has none.
    public static String commonName(X509Certificate certificate) {
        String name = "";
        for (RDN part : X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded()).getRDNs()) {
            for (AttributeTypeAndValue attribute : part.getTypesAndValues()) {
                if (attribute.getType().equals(BCStyle.CN) && attribute.getValue() instanceof ASN1String text) {
                    name = text.getString();
                }
            }
        }
        return name;
    }

    /// The DNS names among the subject's alternative names (SAN), in lower case.
    public static List<String> dnsNames(X509Certificate certificate) {
        return alternativeNames(certificate, GeneralName.dNSName).map(name -> name.getName().toString().toLowerCase(Locale.ROOT)).toList();
    }

    /// The IP addresses among the subject's alternative names.
    public static List<InetAddress> addresses(X509Certificate certificate) {
        return alternativeNames(certificate, GeneralName.iPAddress).flatMap(Certificates::address).toList();
    }

    private static Stream<InetAddress> address(GeneralName name) {
        try {
            return name.getName() instanceof ASN1OctetString bytes
                    ? Stream.of(InetAddress.getByAddress(bytes.getOctets()))
                    : Stream.empty();
        } catch (UnknownHostException e) {
            return Stream.empty();
        }
    }

    /// Whether the extended key usages allow a server to use the certificate.
    public static boolean canServe(X509Certificate certificate) {
        return Trust.Usage.SERVER.isAllowedBy(certificate);
    }

    /// None if the SAN is malformed; [Trust] refuses such a certificate.
    private static Stream<GeneralName> alternativeNames(X509Certificate certificate, int type) {
        try {
            return alternativeNames(certificate).stream().filter(name -> name.getTagNo() == type);
        } catch (RuntimeException e) {
            return Stream.empty();
        }
    }

    /// Throws if the SAN is malformed. The JDK would drop a whole SAN if it dislikes one entry.
    static List<GeneralName> alternativeNames(X509Certificate certificate) {
        byte[] names = extension(certificate, Extension.subjectAlternativeName);
        return names == null ? List.of() : List.of(GeneralNames.getInstance(names).getNames());
    }

    /// The encoded value of an extension; null if the certificate lacks it.
    static byte @Nullable [] extension(X509Certificate certificate, ASN1ObjectIdentifier id) {
        byte[] wrapped = certificate.getExtensionValue(id.getId());
        return wrapped == null ? null : ASN1OctetString.getInstance(wrapped).getOctets();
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

    static String describe(GeneralName name) {
        return "'" + printable(address(name).map(InetAddress::getHostAddress).findAny().orElseGet(name.getName()::toString)) + "'";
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
