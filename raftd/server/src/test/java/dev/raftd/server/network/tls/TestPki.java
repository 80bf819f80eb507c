package dev.raftd.server.network.tls;

import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.ChainCheck;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Pem;
import dev.raftd.tls.Trust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// A CA that writes its certificates into a directory.
public final class TestPki {
    public static final Duration YEAR = Duration.ofDays(365);
    public static final Instant PAST = Instant.parse("2020-01-01T00:00:00Z");
    public static final Instant FUTURE = Instant.parse("2090-01-01T00:00:00Z");

    public final Credentials ca;
    public final Path caFile;
    private final Path dir;

    public TestPki(Path dir, String name) throws IOException {
        this.dir = dir;
        ca = CertificateRequest.authority(name, YEAR).issue(null);
        caFile = Files.write(dir.resolve(name + ".crt"), Pem.encode(ca.leaf()));
    }

    public Credentials member(String name, String... hosts) {
        return CertificateRequest.member(name, List.of(hosts), YEAR).issue(ca);
    }

    /// A certificate for 127.0.0.1.
    public Credentials issue(String name, Instant from, Instant until, Trust.Usage... usages) {
        return new CertificateRequest(name, List.of("127.0.0.1"), Set.of(usages), from, until).issue(ca);
    }

    public TlsSettings.KeyFiles write(String name, Credentials pair) throws IOException {
        return new TlsSettings.KeyFiles(Files.write(dir.resolve(name + ".crt"), Pem.encode(pair.leaf())),
                Files.write(dir.resolve(name + ".key"), Pem.encode(pair.key())));
    }

    /// Writes a revocation list in DER format whose next update is long overdue.
    @SuppressWarnings("JavaUtilDate") // Bouncy Castle's API
    public Path revoke(Credentials... revoked) throws Exception {
        X509v2CRLBuilder list = new JcaX509v2CRLBuilder(ca.leaf(), Date.from(PAST)).setNextUpdate(Date.from(PAST.plus(YEAR)));
        Stream.of(revoked).forEach(pair -> list.addCRLEntry(pair.leaf().getSerialNumber(), Date.from(PAST), 0));
        return Files.write(dir.resolve("revoked.crl"),
                list.build(new JcaContentSignerBuilder("SHA256withECDSA").build(ca.key())).getEncoded());
    }

    /// Demands a certificate from this CA.
    public TlsSettings.Verification verification() {
        return new TlsSettings.Verification(caFile, true, null, List.of(), List.of(), false);
    }

    public static TlsSettings settings(TlsSettings.TlsPort port, TlsSettings.KeyFiles pair, TlsSettings.Verification verification) {
        return new TlsSettings(port, pair, null, verification, TlsProtocols.DEFAULT, 0);
    }

    /// A client's context that accepts servers of this CA.
    public SSLContext context(Credentials client) {
        return new ChainCheck((chain, usage, _) -> new Trust(List.of(ca.leaf())).verify(chain, usage, Instant.now())).context(client);
    }

    /// Polls, because the other side of a connection learns of a failure in its own time.
    public static <T> T await(Supplier<Optional<T>> value) {
        long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (System.nanoTime() - endNanos < 0) {
            Optional<T> now = value.get();
            if (now.isPresent()) {
                return now.get();
            }
            LockSupport.parkNanos(5_000_000);
        }
        throw new AssertionError("the value did not appear");
    }
}
