package dev.raftd.it.follow;

import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A CA and its certificates in files, for an etcd that also listens with TLS.
final class SourceCertificates {
    private static final Duration DAY = Duration.ofDays(1);

    private final Path dir;
    private final Credentials authority = CertificateRequest.authority("ca", DAY).issue(null);
    private final Path caFile;

    SourceCertificates(Path newDir) throws IOException {
        dir = Files.createDirectory(newDir);
        caFile = Files.write(dir.resolve("ca.pem"), Pem.encode(authority.leaf()));
    }

    /// Starts an etcd whose second URL requires a client certificate.
    StoreProcess startEtcd(CopySite site, String tlsUrl, String... flags) throws IOException {
        StoreProcess etcd = site.create(CopySite.Launcher.ETCD, 1);
        List<String> all = new ArrayList<>(List.of("--listen-client-urls=" + etcd.url() + "," + tlsUrl, "--client-cert-auth"));
        all.addAll(server("--", true));
        all.addAll(List.of(flags));
        etcd.start(all.toArray(String[]::new));
        etcd.await("the URL with TLS", () -> etcd.member().output().contains("serving client traffic securely"));
        return etcd;
    }

    /// The flags with which a port serves TLS.
    ///
    /// @param prefix `--` or `--peer-`
    List<String> server(String prefix, boolean demandsCertificates) throws IOException {
        List<String> flags = new ArrayList<>(pair(prefix, "server", CertificateRequest.member("server", List.of("127.0.0.1"), DAY)));
        flags.addAll(demandsCertificates ? List.of(prefix + "trusted-ca-file=" + caFile) : List.of());
        return flags;
    }

    /// The flag with which a copy trusts this CA.
    String trust() {
        return "--follow-trusted-ca-file=" + caFile;
    }

    /// The flags with which a copy presents a certificate of this CA.
    List<String> client(String commonName) throws IOException {
        return pair("--follow-", commonName, CertificateRequest.client(commonName, DAY));
    }

    private List<String> pair(String prefix, String name, CertificateRequest request) throws IOException {
        Credentials issued = request.issue(authority);
        return List.of(prefix + "cert-file=" + Files.write(Files.createTempFile(dir, name, ".pem"), Pem.encode(issued.leaf())),
                prefix + "key-file=" + Files.write(Files.createTempFile(dir, name, ".key"), Pem.encode(issued.key())));
    }
}
