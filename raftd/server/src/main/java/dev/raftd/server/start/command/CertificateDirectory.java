package dev.raftd.server.start.command;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Pem;
import dev.raftd.tls.PemException;
import dev.raftd.tls.TlsFault;
import dev.raftd.tls.Trust;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The files of `raftd certs`: `NAME.crt` and `NAME.key` for the CA and for each certificate.
record CertificateDirectory(Path path) {
    static final String AUTHORITY = "ca";

    private interface Decoder<T> {
        T decode(byte[] content) throws PemException;
    }

    /// Whether the certificate or its key exists.
    boolean has(String name) {
        return RealDisk.exists(path.resolve(name + ".crt")) || RealDisk.exists(path.resolve(name + ".key"));
    }

    /// Null if the directory has no CA yet. While a cluster moves to a new CA, `ca.crt` lists both, and the key selects one.
    @Nullable
    Credentials authority() throws UsageException {
        if (!has(AUTHORITY)) {
            return null;
        }
        String next = "copy ca.crt and ca.key from the machine that created them, or use another directory for a new CA";
        List<X509Certificate> certificates = read(AUTHORITY + ".crt", Pem::certificates, next);
        PrivateKey key = read(AUTHORITY + ".key", Pem::privateKey, next);
        X509Certificate certificate = certificates.stream()
                .filter(each -> each.getBasicConstraints() >= 0 && Credentials.matches(key, each.getPublicKey())).findFirst()
                .orElseThrow(() -> new UsageException(path.resolve(AUTHORITY + ".key") + " is not the key of a CA in ca.crt; " + next));
        try {
            Trust.requireValid(certificate, Instant.now());
        } catch (TlsFault.Refusal e) {
            throw new UsageException(
                    path.resolve(AUTHORITY + ".crt") + ": " + e.getMessage() + "; check the clock, or use another directory for a new CA");
        }
        return new Credentials(List.of(certificate), key);
    }

    /// The name has a random part, so that messages can tell two CAs apart.
    Credentials createAuthority(Duration validity) {
        Credentials authority = CertificateRequest
                .authority("raftd CA " + HexFormat.of().toHexDigits(new SecureRandom().nextInt()), validity)
                .issue(null);
        write(AUTHORITY, authority);
        return authority;
    }

    /// Requires the CA, because a cluster would not trust a certificate that a new CA has renewed.
    X509Certificate certificateToRenew(String name) throws UsageException {
        X509Certificate certificate = read(name + ".crt", Pem::certificates, "check --dir, or create it with --member or --client")
                .getFirst();
        if (!has(AUTHORITY)) {
            throw new UsageException(path + " has no CA; renew the certificate in the directory with ca.crt and ca.key");
        }
        return certificate;
    }

    private <T> T read(String name, Decoder<T> decoder, String next) throws UsageException {
        Path file = path.resolve(name);
        try {
            return decoder.decode(RealDisk.readSmallFile(file));
        } catch (IOException e) {
            throw new UsageException("cannot read " + file + ": " + e.getMessage() + "; " + next);
        } catch (PemException e) {
            throw new UsageException(file + " " + e.getMessage());
        }
    }

    /// Writes both files before it renames them, so a full disk leaves the old pair, and a running member never reads half a file.
    void write(String name, Credentials credentials) {
        Disk disk = RealDisk.open(path);
        try {
            String key = writeTemporary(disk, name + ".key", Pem.encode(credentials.key()));
            String certificate = writeTemporary(disk, name + ".crt", Pem.encode(credentials.leaf()));
            disk.rename(key, name + ".key");
            disk.rename(certificate, name + ".crt");
            disk.sync();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot write " + path.resolve(name + ".crt") + " and its key");
        }
    }

    private String writeTemporary(Disk disk, String name, byte[] content) throws IOException {
        String temporary = "." + name + ".new";
        // an existing file would keep its permissions
        if (RealDisk.exists(path.resolve(temporary))) {
            disk.delete(temporary);
        }
        try (DiskFile file = disk.open(temporary, Disk.OpenMode.CREATE)) {
            for (ByteBuffer buffer = ByteBuffer.wrap(content); buffer.hasRemaining();) {
                file.write(buffer, buffer.position());
            }
            file.sync();
        }
        return temporary;
    }
}
