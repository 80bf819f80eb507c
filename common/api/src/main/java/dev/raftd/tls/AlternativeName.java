package dev.raftd.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.BERTags;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.jspecify.annotations.Nullable;

/// An entry of a SAN or of name constraints. The JDK drops a whole SAN if it dislikes one entry, so its parser is not used.
///
/// @param type  a constant of [GeneralName]
/// @param value one character for each byte; empty unless the type is known
record AlternativeName(int type, String value) {
    private static final Set<Integer> KNOWN = Set.of(GeneralName.dNSName, GeneralName.iPAddress, GeneralName.rfc822Name,
            GeneralName.uniformResourceIdentifier);
    private static final Pattern URI_HOST = Pattern.compile("(?:[a-zA-Z][-+.a-zA-Z0-9]*:)?//(?:[^/?#]*@)?([^/?#]*)");
    /// A control character, or an incomplete escape in the path.
    private static final Pattern NO_URI = Pattern.compile("\\p{Cntrl}|^[^?/]*+/[^?]*%(?!\\p{XDigit}{2})");

    static AlternativeName read(ASN1Encodable encoded) {
        // in a constructed entry, which etcd ignores, a further bit is set
        int type = (Der.encode(encoded)[0] & 0xff) ^ BERTags.CONTEXT_SPECIFIC;
        byte[] bytes = KNOWN.contains(type) ? ASN1OctetString.getInstance((ASN1TaggedObject) encoded, false).getOctets() : new byte[0];
        return new AlternativeName(type, new String(bytes, StandardCharsets.ISO_8859_1));
    }

    /// The names of the known types in a certificate's SAN.
    static List<AlternativeName> of(X509Certificate certificate) {
        return Der.elements(Der.extension(certificate, Extension.subjectAlternativeName)).stream().map(AlternativeName::read)
                .filter(AlternativeName::isKnown).toList();
    }

    boolean isKnown() {
        return KNOWN.contains(type);
    }

    boolean isAddress() {
        return type == GeneralName.iPAddress;
    }

    /// Whether a SAN may hold this name. Name constraints demand more.
    boolean isWellFormed() {
        if (isAddress()) {
            return address() != null;
        }
        return value.chars().allMatch(c -> c < 0x80) && (type != GeneralName.uniformResourceIdentifier || isUri());
    }

    private boolean isUri() {
        return isDomain(domain()) && (domain().startsWith("[") || !domain().contains(":")) && !NO_URI.matcher(value).find();
    }

    /// Whether a text is empty, or has only labels of visible characters.
    static boolean isDomain(String text) {
        return text.chars().allMatch(c -> c > ' ' && c <= '~') && !text.startsWith(".") && !text.endsWith(".") && !text.contains("..");
    }

    /// The DNS name, or the host of a URI or of a mail address, in lower case.
    String domain() {
        String text = value.toLowerCase(Locale.ROOT);
        if (type == GeneralName.uniformResourceIdentifier) {
            Matcher host = URI_HOST.matcher(text);
            return host.lookingAt() ? host.group(1).replaceFirst(":\\d*$", "") : "";
        }
        return type == GeneralName.rfc822Name ? text.substring(text.indexOf('@') + 1) : text;
    }

    byte[] bytes() {
        return value.getBytes(StandardCharsets.ISO_8859_1);
    }

    @Nullable
    InetAddress address() {
        try {
            return isAddress() ? InetAddress.getByAddress(bytes()) : null;
        } catch (UnknownHostException e) {
            return null;
        }
    }

    @Override
    public String toString() {
        InetAddress address = address();
        return "'" + Certificates.printable(address == null ? value : address.getHostAddress()) + "'";
    }
}
