package dev.raftd.tls;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Reads the CAs of the operating system from where etcd reads them: one bundle, and all files in the directories of CAs.
/// `SSL_CERT_FILE` replaces the bundle, and `SSL_CERT_DIR` the directories.
public final class SystemAuthorities {
    private static final List<String> BUNDLES = List.of("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
            "/etc/ssl/ca-bundle.pem", "/etc/pki/tls/cacert.pem", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem");
    private static final String DIRECTORIES = "/etc/ssl/certs:/etc/pki/tls/certs";
    private static final int FILE_BYTES_MAX = 16 << 20;

    private static final class ForClients {
        static final Trust TRUST = withRuntime(read(System.getenv()).authorities().stream());
    }

    private SystemAuthorities() {}

    /// The CAs of the Java runtime stand in if the machine has no bundle, as in the image.
    public static Trust read(Map<String, String> environment) {
        String file = environment.getOrDefault("SSL_CERT_FILE", "");
        String directories = environment.getOrDefault("SSL_CERT_DIR", "");
        Optional<File> bundle = (file.isEmpty() ? BUNDLES.stream() : Stream.of(file)).map(File::new).filter(File::canRead).findFirst();
        Stream<File> singles = Stream.of((directories.isEmpty() ? DIRECTORIES : directories).split(":")).filter(name -> !name.isEmpty())
                .flatMap(name -> Stream.ofNullable(new File(name).listFiles(File::isFile))).flatMap(Stream::of);
        Set<String> seen = new HashSet<>();
        Stream<X509Certificate> found = Stream.concat(bundle.stream(), singles).flatMap(each -> certificates(each, seen));
        return file.isEmpty() && bundle.isEmpty() ? withRuntime(found) : new Trust(found.distinct().toList());
    }

    /// For a program that is only a client: the CAs of the Java runtime count, too. Reads the files once.
    public static Trust forClients() {
        return ForClients.TRUST;
    }

    private static Trust withRuntime(Stream<X509Certificate> found) {
        return new Trust(Stream.concat(found, Trust.system().authorities().stream()).distinct().toList());
    }

    /// These directories also hold other files, and several links to each CA.
    private static Stream<X509Certificate> certificates(File file, Set<String> seen) {
        try (InputStream in = new FileInputStream(file)) {
            return seen.add(file.getCanonicalPath()) ? Pem.readableCertificates(in.readNBytes(FILE_BYTES_MAX)) : Stream.empty();
        } catch (IOException e) {
            return Stream.empty();
        }
    }
}
