package dev.raftd.server.network.tls;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Pem;
import dev.raftd.tls.PemException;
import dev.raftd.tls.Trust;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the certificate of `--auto-tls` and `--peer-auto-tls`, where etcd keeps it: `fixtures/PORT/cert.pem` and `key.pem`.
final class SelfSignedPair {
    private static final Logger LOG = LoggerFactory.getLogger(SelfSignedPair.class);
    private static final String CERTIFICATE = "cert.pem";
    private static final String KEY = "key.pem";
    private static final int YEAR_DAYS = 365;
    private static final Duration RENEWAL = Duration.ofDays(30);

    private SelfSignedPair() {}

    /// Keeps an existing pair, unless it is damaged or about to expire.
    static TlsSettings.KeyFiles provide(Disk dataDir, TlsSettings settings, List<String> hosts) throws TlsSetupException {
        try {
            Disk dir = dataDir.directory("fixtures").directory(settings.port().toString());
            TlsSettings.KeyFiles files = new TlsSettings.KeyFiles(Path.of(dir.path(CERTIFICATE)), Path.of(dir.path(KEY)));
            if (!isUsable(files)) {
                Credentials pair = CertificateRequest.member("", hosts, Duration.ofDays((long) YEAR_DAYS * settings.selfSignedYears()))
                        .issue(null);
                write(dir, KEY, Pem.encode(pair.key()));
                write(dir, CERTIFICATE, Pem.encode(pair.leaf()));
                LOG.info("created the self-signed certificate {}", files.certificate());
            }
            return files;
        } catch (IOException e) {
            throw new TlsSetupException(
                    settings.port().flag("auto-tls") + ": cannot write a certificate to " + dataDir.path("fixtures") + ": "
                            + e.getMessage() + "; check the free space and the permissions");
        }
    }

    private static boolean isUsable(TlsSettings.KeyFiles files) {
        try {
            Credentials pair = new Credentials(Pem.certificates(RealDisk.readSmallFile(files.certificate())),
                    Pem.privateKey(RealDisk.readSmallFile(files.key())));
            return pair.matches() && Trust.expiry(pair.leaf()).isAfter(Instant.now().plus(RENEWAL));
        } catch (IOException | PemException e) {
            return false;
        }
    }

    /// Needs no sync: a pair that a crash has damaged is replaced at the next start.
    private static void write(Disk dir, String name, byte[] content) throws IOException {
        try (DiskFile file = dir.open(name, Disk.OpenMode.CREATE)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                file.write(bytes, bytes.position());
            }
        }
    }
}
