package dev.raftd.tls;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Boolean;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERGeneralizedTime;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// A certificate that can be changed until it is encoded. It is assembled field by field, because builders refuse most of the cases.
public final class Draft {
    private static final Provider BC = new BouncyCastleProvider();
    private static final AtomicInteger COUNT = new AtomicInteger();
    private static final Map<String, KeyPair> RSA_KEYS = new HashMap<>();

    Draft issuer;
    int version = 3;
    public BigInteger serial = BigInteger.valueOf(COUNT.incrementAndGet());
    ASN1Encodable subject = commonName(new DERUTF8String("c" + serial));
    /// Null for the issuer's subject.
    ASN1Encodable issuerName;
    String notBefore = "20200101000000Z";
    String notAfter = "20900101000000Z";
    KeyPair keys = generate("secp256r1");
    String hash = "SHA256";
    /// 0 for a signature without PSS.
    int saltBytes;
    boolean isForged;
    public final Map<ASN1ObjectIdentifier, ASN1Encodable> extensions = new LinkedHashMap<>();
    private byte[] encoded;

    /// @param issuer null for a certificate that signs itself
    public Draft(Draft issuer) {
        this.issuer = issuer == null ? this : issuer;
    }

    public static Draft ca(Draft issuer) {
        return new Draft(issuer).set(Extension.basicConstraints, true, new BasicConstraints(true));
    }

    /// Another certificate for the same name and key.
    Draft twin(Draft signer) {
        Draft twin = ca(signer);
        twin.subject = subject;
        twin.keys = keys;
        return twin;
    }

    static DERSequence sequence(ASN1Encodable... elements) {
        return new DERSequence(elements);
    }

    static ASN1Encodable commonName(ASN1Encodable value) {
        return sequence(new DERSet(sequence(new ASN1ObjectIdentifier("2.5.4.3"), value)));
    }

    /// Names as OpenSSL writes them, separated by commas.
    static Stream<ASN1Encodable> names(String list) {
        return Stream.of(list.split(",")).filter(name -> !name.isEmpty()).map(name -> name.split(":", 2)).map(name -> switch (name[0]) {
            case "IP" -> new GeneralName(GeneralName.iPAddress, name[1]);
            case "dirName" -> new GeneralName(GeneralName.directoryName, name[1]);
            case "wrapped" -> new DERTaggedObject(true, 2, new DEROctetString(name[1].getBytes(StandardCharsets.UTF_8)));
            case "RID" -> new GeneralName(GeneralName.registeredID, name[1]);
            default -> new DERTaggedObject(false, Map.of("email", 1, "DNS", 2, "URI", 6, "bytes", 7).get(name[0]),
                    new DEROctetString(name[1].getBytes(StandardCharsets.UTF_8)));
        });
    }

    Draft set(ASN1ObjectIdentifier id, boolean isCritical, ASN1Encodable value) {
        DEROctetString bytes = new DEROctetString(unchecked(() -> value.toASN1Primitive().getEncoded()));
        extensions.put(id, isCritical ? sequence(id, ASN1Boolean.TRUE, bytes) : sequence(id, bytes));
        return this;
    }

    public Draft san(boolean isCritical, String list) {
        return set(Extension.subjectAlternativeName, isCritical, sequence(names(list).toArray(ASN1Encodable[]::new)));
    }

    Draft constrain(boolean isCritical, boolean excludes, String list) {
        DERSequence subtrees = sequence(names(list).map(Draft::sequence).toArray(ASN1Encodable[]::new));
        return set(Extension.nameConstraints, isCritical, sequence(new DERTaggedObject(false, excludes ? 1 : 0, subtrees)));
    }

    /// @param type a curve, or `rsa` and a number of bits
    Draft key(String type) {
        keys = type.startsWith("rsa") ? RSA_KEYS.computeIfAbsent(type, Draft::generate) : generate(type);
        return this;
    }

    private static KeyPair generate(String type) {
        return unchecked(() -> {
            if (type.startsWith("Ed")) {
                return KeyPairGenerator.getInstance(type).generateKeyPair();
            }
            boolean isRsa = type.startsWith("rsa");
            KeyPairGenerator generator = KeyPairGenerator.getInstance(isRsa ? "RSA" : "EC", BC);
            generator.initialize(isRsa
                    ? new RSAKeyGenParameterSpec(Integer.parseInt(type.substring(3)), RSAKeyGenParameterSpec.F4)
                    : new ECGenParameterSpec(type));
            return generator.generateKeyPair();
        });
    }

    private ContentSigner signer() throws Exception {
        PrivateKey key = issuer.keys.getPrivate();
        JcaContentSignerBuilder builder = switch (key) {
            case EdECKey edwards -> new JcaContentSignerBuilder(edwards.getParams().getName());
            case RSAKey _ when saltBytes > 0 -> new JcaContentSignerBuilder("SHA256withRSAandMGF1",
                    new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, saltBytes, 1)).setProvider(BC);
            case RSAKey _ -> new JcaContentSignerBuilder(hash + "withRSA").setProvider(BC);
            default -> new JcaContentSignerBuilder(hash.replace("MD5", "SHA1") + "withECDSA").setProvider(BC);
        };
        return builder.build(key);
    }

    private byte[] encode() throws Exception {
        ContentSigner signer = signer();
        List<ASN1Encodable> fields = new ArrayList<>(List.of(new ASN1Integer(serial), signer.getAlgorithmIdentifier(),
                issuerName == null ? issuer.subject : issuerName,
                sequence(new DERGeneralizedTime(notBefore), new DERGeneralizedTime(notAfter)), subject,
                ASN1Primitive.fromByteArray(keys.getPublic().getEncoded())));
        if (version > 1) {
            fields.addFirst(new DERTaggedObject(0, new ASN1Integer(version - 1)));
        }
        if (version > 2 && !extensions.isEmpty()) {
            fields.add(new DERTaggedObject(3, sequence(extensions.values().toArray(ASN1Encodable[]::new))));
        }
        DERSequence signed = sequence(fields.toArray(ASN1Encodable[]::new));
        signer.getOutputStream().write(isForged ? new byte[1] : signed.getEncoded());
        return sequence(signed, signer.getAlgorithmIdentifier(), new DERBitString(signer.getSignature())).getEncoded();
    }

    public String pem() {
        if (encoded == null) {
            encoded = unchecked(this::encode);
        }
        return block("CERTIFICATE", encoded);
    }

    private static String block(String label, byte[] der) {
        String body = Base64.getMimeEncoder(64, new byte[]{'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }

    public static String pem(List<Draft> all) {
        return all.stream().map(draft -> draft.pem()).collect(Collectors.joining());
    }

    public String keyPem() {
        return new String(Pem.encode(keys.getPrivate()), StandardCharsets.US_ASCII);
    }

    /// An RSA key as PKCS#1 and an ECDSA key as SEC1, as kubeadm and cfssl write them.
    public String traditionalKeyPem() {
        PrivateKeyInfo info = PrivateKeyInfo.getInstance(keys.getPrivate().getEncoded());
        return keys.getPrivate() instanceof EdECKey
                ? keyPem()
                : block(keys.getPrivate().getAlgorithm() + " PRIVATE KEY", info.getPrivateKey().getOctets());
    }

    public static Credentials credentials(List<Draft> chain) {
        return new Credentials(unchecked(() -> Pem.certificates(pem(chain).getBytes(StandardCharsets.US_ASCII))),
                chain.getFirst().keys.getPrivate());
    }

    private static <T> T unchecked(Callable<T> step) {
        try {
            return step.call();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
