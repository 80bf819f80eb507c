package dev.raftd.tls;

import static dev.raftd.tls.Draft.sequence;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERBMPString;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERPrintableString;
import org.bouncycastle.asn1.DERT61String;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.PolicyQualifierInfo;

/// Changes of a valid chain. A scripted offer has one change and a known verdict. For a random offer, only etcd knows the verdict.
public final class OfferGenerator {
    private static final String UNTRUSTED = "is not signed by a trusted CA";
    private static final String CRITICAL = "has the critical extension";
    private static final String MALFORMED = "is malformed";
    private static final String PAST = "20210101000000Z";
    private static final ASN1ObjectIdentifier PRIVATE = new ASN1ObjectIdentifier("2.999.1");
    private static final List<ASN1ObjectIdentifier> POLICIES = List.of(new ASN1ObjectIdentifier("2.5.29.32.0"), PRIVATE,
            new ASN1ObjectIdentifier("2.999.2"));
    private static final List<String> NAMES = List.of("DNS:peers.test", "DNS:a.peers.test", "DNS:b.A.Peers.TEST", "DNS:*.peers.test",
            "DNS:xpeers.test", "DNS:etcd_1", "DNS:1.peers.test", "DNS:a.peers.test.", "DNS:.peers.test", "DNS:", "DNS:a b", "DNS:*",
            "DNS:10.0.0.1", "IP:10.0.0.1", "IP:10.200.0.1", "IP:127.0.0.1", "IP:::1", "IP:fd00::1", "IP:::ffff:10.0.0.1",
            "email:root@peers.test", "email:Root@peers.test", "email:root@A.peers.test", "email:root", "URI:spiffe://peers.test/ns/a",
            "URI:https://u@a.peers.test:1/a b", "URI:spiffe://etcd_1/a", "URI:urn:a:b", "URI:https://10.0.0.1/", "URI:https://[::1]:1/",
            "URI:relative", "dirName:O=other", "RID:2.999.1");
    private static final List<String> SUBTREES = List.of("DNS:peers.test", "DNS:.peers.test", "DNS:A.peers.test", "DNS:", "DNS:etcd_1",
            "DNS:*.peers.test", "IP:10.0.0.0/9", "IP:0.0.0.0/0", "IP:fd00::/8", "email:peers.test", "email:.peers.test",
            "email:root@PEERS.test", "URI:peers.test", "URI:.peers.test", "dirName:O=example");

    private final List<Offer.Change> changes = new ArrayList<>();

    public OfferGenerator() {
        add("nothing", null, _ -> {});
        names();
        constraints();
        usages();
        extensions();
        algorithms();
        paths();
    }

    private void add(String name, String reason, Consumer<Offer> action) {
        changes.add(new Offer.Change(name, reason, action));
    }

    /// The same change at each place of the chain.
    private void each(String name, String ofLeaf, String ofMiddle, String ofRoot, Consumer<Draft> action) {
        add("leaf: " + name, ofLeaf, o -> action.accept(o.leaf));
        add("middle: " + name, ofMiddle, o -> action.accept(o.middle));
        add("root: " + name, ofRoot, o -> action.accept(o.root));
    }

    private void each(String name, String reason, Consumer<Draft> action) {
        each(name, reason, reason, reason, action);
    }

    /// For a change that would keep etcd from starting if its CA file had it.
    private void sent(String name, String reason, Consumer<Draft> action) {
        add("leaf: " + name, reason, o -> action.accept(o.leaf));
        add("middle: " + name, reason, o -> action.accept(o.middle));
    }

    private void names() {
        each("no subject", null, d -> d.subject = sequence());
        add("only a SAN", null, o -> o.leaf.san(false, "DNS:a.peers.test").subject = sequence());
        add("only a SAN, expired", "certificate for a.test", o -> expired(o.leaf.san(false, "DNS:a.test")).subject = sequence());
        each("long name", null, d -> d.subject = Draft.commonName(new DERUTF8String("ä".repeat(70) + d.serial)));
        each("BMPString", null, d -> d.subject = Draft.commonName(new DERBMPString("ä" + d.serial)));
        each("T61String", null, d -> d.subject = Draft.commonName(new DERT61String("ä" + d.serial)));
        each("* in a PrintableString", null, d -> d.subject = Draft.commonName(new DERPrintableString("*&" + d.serial)));
        sent("issuer in upper case", UNTRUSTED, d -> d.issuerName = Draft.commonName(new DERUTF8String("C" + d.issuer.serial)));
        sent("issuer in another type", UNTRUSTED, d -> d.issuerName = Draft.commonName(new DERPrintableString("c" + d.issuer.serial)));
        each("unusual critical SAN", null, d -> d.san(true, String.join(",", NAMES)));
        each("critical SAN of unknown types", CRITICAL, d -> d.san(true, "RID:2.999.1"));
        each("empty SAN", null, d -> d.san(false, ""));
    }

    private void constraints() {
        add("CN=root below DNS constraints", null, o -> {
            o.middle.constrain(true, false, "DNS:peers.test");
            o.leaf.subject = Draft.commonName(new DERUTF8String("root"));
        });
        sent("a name outside the constraints", "do not allow 'other.test'",
                d -> d.san(false, "DNS:other.test").issuer.constrain(true, false, "DNS:peers.test"));
        sent("a wildcard for an excluded name", "do not allow '*.peers.test'",
                d -> d.san(false, "DNS:*.peers.test").issuer.constrain(true, true, "DNS:a.peers.test"));
        each("critical constraints on subjects", CRITICAL, d -> d.constrain(true, false, "dirName:O=example"));
        each("constraints on subjects", null, d -> d.constrain(false, false, "dirName:O=example"));
        for (String subtree : List.of("", "DNS:a.test.", "IP:10.0.0.0/255.0.255.0", "URI:10.0.0.1")) {
            sent("constraint " + subtree, MALFORMED, d -> d.constrain(false, false, subtree));
        }
        each("pathlen:0", null, null, "pathlen:0", d -> d.set(Extension.basicConstraints, true, new BasicConstraints(0)));
        each("pathlen:1", null, d -> d.set(Extension.basicConstraints, false, new BasicConstraints(1)));
        each("CA:FALSE", null, "is no CA", "is no CA", d -> d.set(Extension.basicConstraints, true, new BasicConstraints(false)));
        each("no basic constraints", null, "is no CA", "is no CA", d -> d.extensions.remove(Extension.basicConstraints));
        each("version 1", null, "is no CA", null, d -> d.version = 1);
        each("version 2", null, "is no CA", null, d -> d.version = 2);
        each("demands a policy", "policies", "policies", null,
                d -> d.set(Extension.policyConstraints, true, sequence(new DERTaggedObject(false, 0, new ASN1Integer(0)))));
    }

    private void usages() {
        each("cRLSign", null, "keyCertSign", "keyCertSign", d -> d.set(Extension.keyUsage, true, new KeyUsage(KeyUsage.cRLSign)));
        each("keyCertSign", null, d -> d.set(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign)));
        each("serverAuth", "usage clientAuth", d -> d.set(Extension.extendedKeyUsage, false, sequence(KeyPurposeId.id_kp_serverAuth)));
        each("private usage", "usage clientAuth", d -> d.set(Extension.extendedKeyUsage, false, sequence(PRIVATE)));
        each("clientAuth", null, d -> d.set(Extension.extendedKeyUsage, true, sequence(PRIVATE, KeyPurposeId.id_kp_clientAuth)));
        each("any usage", null, d -> d.set(Extension.extendedKeyUsage, false, sequence(KeyPurposeId.anyExtendedKeyUsage)));
        each("no extended usages", null, d -> d.set(Extension.extendedKeyUsage, true, sequence()));
    }

    private void extensions() {
        each("private extension", null, d -> d.set(PRIVATE, false, sequence()));
        each("critical private extension", CRITICAL, d -> d.set(PRIVATE, true, sequence()));
        each("critical issuer names", CRITICAL, d -> d.set(Extension.issuerAlternativeName, true, sequence(new GeneralName(2, "a"))));
        each("critical CRL points", null, d -> d.set(Extension.cRLDistributionPoints, true, sequence(sequence())));
        each("critical policy with a qualifier", null, d -> d.set(Extension.certificatePolicies, true,
                sequence(sequence(PRIVATE, sequence(new PolicyQualifierInfo("http://ca.test/"))))));
        sent("critical key identifier", CRITICAL, d -> d.set(Extension.subjectKeyIdentifier, true, new DEROctetString(new byte[8])));
        sent("wrong key identifier", null,
                d -> d.set(Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(new byte[4])).issuer
                        .set(Extension.subjectKeyIdentifier, false, new DEROctetString(new byte[8])));
        for (ASN1ObjectIdentifier id : List.of(Extension.subjectAlternativeName, Extension.nameConstraints, Extension.keyUsage,
                Extension.extendedKeyUsage, Extension.basicConstraints, Extension.certificatePolicies)) {
            sent("malformed " + id, MALFORMED, d -> d.set(id, false, DERNull.INSTANCE));
        }
        each("expired", "expired at", d -> d.notAfter = PAST);
        each("not yet valid", "is not valid before", d -> d.notBefore = "20800101000000Z");
        each("without an end", null, d -> d.notAfter = "99991231235959Z");
        each("long serial number", null, d -> d.serial = d.serial.shiftLeft(200));
    }

    private void algorithms() {
        for (String type : List.of("rsa1024", "rsa2048", "secp384r1", "secp521r1", "Ed25519")) {
            each(type, null, d -> d.key(type));
        }
        each("Ed448", "unsupported type", d -> d.key("Ed448"));
        add("middle: secp256k1", "unsupported type", o -> o.middle.key("secp256k1"));
        for (String hash : List.of("MD5", "SHA1", "SHA224", "SHA384", "SHA512", "SHA3-256")) {
            String reason = hash.equals("SHA384") || hash.equals("SHA512") ? null : "insecure or unsupported";
            each(hash, reason, reason, null, d -> d.hash = hash);
            sent(hash + " with RSA", reason, d -> {
                d.hash = hash;
                d.issuer.key("rsa2048");
            });
        }
        for (int bytes : List.of(20, 32)) {
            sent("PSS with a salt of " + bytes, bytes == 32 ? null : "a salt of 20 bytes", d -> {
                d.saltBytes = bytes;
                d.issuer.key("rsa2048");
            });
        }
        each("forged", UNTRUSTED, UNTRUSTED, null, d -> d.isForged = true);
    }

    private void paths() {
        add("middle not sent", UNTRUSTED, o -> o.sent.remove(o.middle));
        add("root not trusted", UNTRUSTED, o -> o.trusted.remove(o.root));
        add("root sent first", null, o -> o.sent.add(1, o.root));
        add("all sent twice", null, o -> o.sent.addAll(List.copyOf(o.sent)));
        add("an expired stranger sent", null, o -> o.sent.add(1, expired(Draft.ca(null))));
        add("a middle of version 1 with the root's name", "is no CA", o -> {
            o.middle.version = 1;
            o.middle.subject = o.root.subject;
        });
        add("an expired middle sent first", null, o -> o.sent.add(1, expired(o.middle.twin(o.root))));
        add("an expired root trusted first", null, o -> o.trusted.addFirst(expired(o.root.twin(null))));
        add("a namesake trusted first", null, o -> o.trusted.addFirst(o.root.twin(null).key("secp256r1")));
        add("a constrained middle sent first", null, o -> o.sent.add(1, o.middle.twin(o.root).constrain(true, true, "DNS:")));
        add("a cycle", null, o -> o.sent.add(o.root.twin(o.middle)));
        add("signed across", null, o -> {
            o.trusted.remove(o.root);
            o.trusted.add(Draft.ca(null));
            o.sent.add(o.root.twin(o.trusted.getLast()));
        });
        add("a new key for the middle", null, o -> o.lengthen().subject = o.middle.subject);
        for (int count : List.of(3, 12)) {
            add(count + " more CAs in reverse order", null, o -> {
                IntStream.range(0, count).forEach(_ -> o.lengthen());
                Collections.reverse(o.sent.subList(1, o.sent.size()));
            });
        }
    }

    private static Draft expired(Draft draft) {
        draft.notAfter = PAST;
        return draft;
    }

    /// These would put malformed certificates into the CA file if they were combined.
    private static Stream<Offer.Change> solitary() {
        return Stream.of(new Offer.Change("middle trusted", null, o -> o.trusted.set(0, o.middle)),
                new Offer.Change("leaf trusted", null, o -> o.trusted.set(0, o.leaf)),
                new Offer.Change("leaf with SHA-1 trusted", null, o -> {
                    o.leaf.hash = "SHA1";
                    o.trusted.set(0, o.leaf);
                }), new Offer.Change("unusable leaf trusted", CRITICAL, o -> o.trusted.set(0, o.leaf.set(PRIVATE, true, sequence()))));
    }

    /// Chains on both sides of the limits.
    public static List<Offer> large() {
        return Stream.of(new Offer.Change("100 signatures", null, o -> IntStream.range(0, 98).forEach(_ -> o.lengthen())),
                new Offer.Change("101 signatures", "within 100 signatures", o -> IntStream.range(0, 99).forEach(_ -> o.lengthen())),
                new Offer.Change("250 kB of names", null, o -> o.leaf.san(false, "DNS:member-1.etcd.test,".repeat(12_500))),
                new Offer.Change("270 kB of names", "exceeds the maximum",
                        o -> o.leaf.san(false, "DNS:member-1.etcd.test,".repeat(13_500))))
                .map(change -> new Offer(List.of(change))).toList();
    }

    public List<Offer> scripted() {
        return Stream.concat(changes.stream(), solitary()).map(change -> new Offer(List.of(change))).toList();
    }

    /// The cases that each program is tested with. All leaves are for 127.0.0.1, in a SAN that is not critical.
    public static List<Offer> essential() {
        List<String> names = List.of("nothing", "leaf: no subject", "root: no subject", "3 more CAs in reverse order", "root: version 1",
                "CN=root below DNS constraints", "leaf: Ed25519", "root: Ed25519", "leaf: rsa2048", "an expired root trusted first",
                "signed across", "leaf: SHA1", "middle: SHA1", "root: pathlen:0", "middle: cRLSign", "root: cRLSign", "root: expired",
                "middle: malformed 2.5.29.15");
        Map<String, Offer> all = new OfferGenerator().scripted().stream().collect(Collectors.toMap(Offer::toString, offer -> offer));
        names.forEach(name -> all.get(name).leaf.san(false, "IP:127.0.0.1"));
        return names.stream().map(all::get).toList();
    }

    public Offer random(Random random) {
        List<Offer.Change> harmless = changes.stream().filter(change -> change.reason() == null).toList();
        return new Offer(switch (random.nextInt(4)) {
            case 0 -> List.of(pick(random, changes), pick(random, harmless), pick(random, harmless));
            case 1 -> List.of(policies(random, o -> o.middle), policies(random, Offer::lengthen), policies(random, o -> o.leaf));
            default -> List.of(constrainedName(random), pick(random, harmless));
        });
    }

    private static Offer.Change constrainedName(Random random) {
        String name = pick(random, NAMES);
        List<String> related = SUBTREES.stream().filter(subtree -> subtree.charAt(0) == name.charAt(0)).toList();
        String subtrees = pick(random, related.isEmpty() ? SUBTREES : related) + "," + pick(random, SUBTREES);
        boolean excludes = random.nextBoolean();
        boolean isCritical = random.nextBoolean();
        boolean isAtRoot = random.nextBoolean();
        return new Offer.Change(name + (excludes ? " outside " : " inside ") + subtrees, null, o -> {
            o.leaf.san(isCritical, name);
            (isAtRoot ? o.root : o.middle).constrain(isCritical, excludes, subtrees);
        });
    }

    private static Offer.Change policies(Random random, Function<Offer, Draft> place) {
        Map<ASN1ObjectIdentifier, ASN1Encodable> values = new LinkedHashMap<>();
        // RFC 5280 forbids a mapping of anyPolicy
        List<ASN1ObjectIdentifier> named = POLICIES.subList(1, POLICIES.size());
        values.put(Extension.policyMappings, sequence(sequence(pick(random, named), pick(random, named))));
        values.put(Extension.inhibitAnyPolicy, new ASN1Integer(random.nextInt(2)));
        values.put(Extension.policyConstraints, sequence(new DERTaggedObject(false, 0, new ASN1Integer(random.nextInt(4))),
                new DERTaggedObject(false, 1, new ASN1Integer(random.nextInt(2)))));
        values.keySet().removeIf(_ -> random.nextBoolean());
        values.put(Extension.certificatePolicies,
                sequence(POLICIES.stream().filter(_ -> random.nextBoolean()).map(Draft::sequence).toArray(ASN1Encodable[]::new)));
        return new Offer.Change(values.toString(), null, o -> {
            Draft draft = place.apply(o);
            values.forEach((id, value) -> draft.set(id, true, value));
        });
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
