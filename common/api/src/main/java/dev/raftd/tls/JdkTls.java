package dev.raftd.tls;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertPath;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateFactorySpi;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Lets the JDK's handshakes accept what etcd's accept. These settings exist only for the whole process, so the programs apply them, and
/// the other classes of this package never do.
public final class JdkTls {
    /// The largest message of a handshake, which limits a chain of certificates.
    public static final int MESSAGE_BYTES_MAX = 256 << 10;

    private JdkTls() {}

    /// Must be called before the first use of TLS. A value on the command line wins.
    public static void setProperties() {
        Properties properties = System.getProperties();
        // no certificate depends on the server's name, and the JDK would refuse names such as etcd_1 and ::1; etcd ignores the other
        properties.putIfAbsent("jdk.tls.server.disableExtensions", "server_name,max_fragment_length");
        properties.putIfAbsent("jdk.tls.maxHandshakeMessageSize", Integer.toString(MESSAGE_BYTES_MAX));
        properties.putIfAbsent("jdk.tls.maxCertificateChainLength", "1024");
    }

    /// Makes handshakes read certificates as [Pem] does. Loads all security providers, so it is not called without need.
    public static void readCertificatesLeniently() {
        Security.insertProviderAt(new LenientProvider(), 1);
    }

    private static final class LenientProvider extends Provider {
        private static final long serialVersionUID = 1;

        LenientProvider() {
            super("raftd", "1", "reads certificates as etcd does");
            putService(new Service(this, "CertificateFactory", "X.509", LenientFactory.class.getName(), null, null) {
                @Override
                public Object newInstance(@Nullable Object parameter) {
                    return new LenientFactory();
                }
            });
        }
    }

    private static final class LenientFactory extends CertificateFactorySpi {
        /// Lets the thousands of connections of one client share its certificates. Each handshake still validates the path.
        private static final AtomicReferenceArray<@Nullable LenientCertificate> RECENT = new AtomicReferenceArray<>(31);

        private final CertificateFactory strict = LenientCertificate.strictFactory();

        /// A handshake passes each certificate in DER format, in a stream of its own. So does the runtime's store of CAs.
        @Override
        public Certificate engineGenerateCertificate(InputStream in) throws CertificateException {
            if (!(in instanceof ByteArrayInputStream one)) {
                return strict.generateCertificate(in);
            }
            byte[] encoded = one.readAllBytes();
            int slot = Math.floorMod(Arrays.hashCode(encoded), RECENT.length());
            LenientCertificate certificate = RECENT.get(slot);
            if (certificate == null || !Arrays.equals(certificate.getEncoded(), encoded)) {
                certificate = new LenientCertificate(encoded);
                RECENT.set(slot, certificate);
            }
            return certificate;
        }

        @Override
        public Collection<? extends Certificate> engineGenerateCertificates(InputStream in) throws CertificateException {
            return strict.generateCertificates(in);
        }

        @Override
        public CertPath engineGenerateCertPath(List<? extends Certificate> certificates) throws CertificateException {
            return strict.generateCertPath(certificates);
        }

        @Override
        public CRL engineGenerateCRL(InputStream in) throws CRLException {
            return strict.generateCRL(in);
        }

        @Override
        public Collection<? extends CRL> engineGenerateCRLs(InputStream in) throws CRLException {
            return strict.generateCRLs(in);
        }
    }
}
