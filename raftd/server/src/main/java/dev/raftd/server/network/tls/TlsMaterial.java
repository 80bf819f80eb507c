package dev.raftd.server.network.tls;

import dev.raftd.api.TlsEvidence;
import dev.raftd.server.network.tls.ReloadedValue.SettingFile;
import dev.raftd.tls.Certificates;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Pem;
import dev.raftd.tls.SystemAuthorities;
import dev.raftd.tls.TlsFault;
import dev.raftd.tls.Trust;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// The keys, certificates and revocations of one port. Thread-safe.
final class TlsMaterial {
    private volatile @Nullable ReloadedValue<Credentials> serving;
    private final @Nullable ReloadedValue<Credentials> dialling;
    private final @Nullable ReloadedValue<Trust> authorities;
    private final @Nullable ReloadedValue<Set<BigInteger>> revoked;
    private @Nullable Trust systemAuthorities;

    TlsMaterial(TlsSettings settings) throws TlsSetupException {
        TlsSettings.TlsPort port = settings.port();
        serving = pair(port.flag(""), settings.serving());
        dialling = pair(port.flag("client-"), settings.dialling());
        authorities = single(port.flag("trusted-ca-file"), settings.verification().authorities(), pem -> new Trust(Pem.authorities(pem)));
        revoked = single(port.revocationFlag(), settings.verification().revocations(), pem -> Pem.revokedSerials(pem));
    }

    /// Serves with a pair that the member has created.
    void serveWith(TlsSettings.TlsPort port, TlsSettings.KeyFiles files) throws TlsSetupException {
        serving = pair(port.flag(""), files);
    }

    private static <T> @Nullable ReloadedValue<T> single(String flag, @Nullable Path path, ReloadedValue.PemReader<T> reader)
            throws TlsSetupException {
        if (path == null) {
            return null;
        }
        SettingFile file = new SettingFile(flag, path);
        return new ReloadedValue<>(List.of(file), (contents, _) -> file.parse(contents.getFirst(), reader));
    }

    private static @Nullable ReloadedValue<Credentials> pair(String prefix, TlsSettings.@Nullable KeyFiles files) throws TlsSetupException {
        if (files == null) {
            return null;
        }
        SettingFile certificate = new SettingFile(prefix + "cert-file", files.certificate());
        SettingFile key = new SettingFile(prefix + "key-file", files.key());
        return new ReloadedValue<>(List.of(certificate, key), (contents, before) -> {
            Credentials pair = new Credentials(certificate.parse(contents.getFirst(), Pem::certificates),
                    key.parse(contents.getLast(), Pem::privateKey));
            try {
                Trust.requireSupportedKey(pair.leaf());
            } catch (TlsFault.Refusal e) {
                throw unusable(certificate, e);
            }
            if (!pair.matches()) {
                throw key.problem("is not the key of the " + pair + " in " + certificate.path() + "; use the key that it was issued for");
            }
            TlsFault.Refusal invalid = whyInvalid(pair);
            if (invalid != null && before != null && whyInvalid(before) == null) {
                throw unusable(certificate, invalid);
            }
            return pair;
        });
    }

    private static TlsSetupException unusable(SettingFile file, TlsFault.Refusal reason) {
        return file.problem("cannot be used: its " + reason.getMessage() + "; " + reason.next());
    }

    private static TlsFault.@Nullable Refusal whyInvalid(Credentials pair) {
        try {
            Trust.requireValid(pair.leaf(), Instant.now());
            return null;
        } catch (TlsFault.Refusal e) {
            return e;
        }
    }

    private Stream<ReloadedValue<?>> all() {
        return Stream.<@Nullable ReloadedValue<?>>of(serving, dialling, authorities, revoked).flatMap(Stream::ofNullable);
    }

    /// Reads the files again. Blocks.
    void reload() {
        all().forEach(ReloadedValue::reload);
    }

    /// Why files could not be reloaded, one line for each.
    List<String> problems() {
        return all().flatMap(value -> Stream.ofNullable(value.problem())).toList();
    }

    @Nullable
    Credentials serving() {
        ReloadedValue<Credentials> pair = serving;
        return pair == null ? null : pair.value();
    }

    @Nullable
    Credentials dialling() {
        return dialling == null ? serving() : dialling.value();
    }

    Trust trust() {
        return authorities == null ? systemTrust() : authorities.value();
    }

    private synchronized Trust systemTrust() {
        if (systemAuthorities == null) {
            systemAuthorities = SystemAuthorities.read(System.getenv());
        }
        return systemAuthorities;
    }

    /// The CAs of the CA file. As in etcd, clients do not learn those of the system.
    List<X509Certificate> namedAuthorities() {
        return authorities == null ? List.of() : authorities.value().authorities();
    }

    boolean isRevoked(X509Certificate certificate) {
        return revoked != null && revoked.value().contains(certificate.getSerialNumber());
    }

    /// The certificates whose expiry would break this port.
    List<TlsEvidence.CertificateInUse> inUse(Instant now) {
        List<TlsEvidence.CertificateInUse> found = new ArrayList<>();
        Set<X500Principal> issuers = new HashSet<>();
        Stream.<@Nullable ReloadedValue<Credentials>>of(serving, dialling).flatMap(Stream::ofNullable).forEach(pair -> {
            for (X509Certificate certificate : pair.value().chain()) {
                found.add(describe(pair.file(), certificate, now));
                issuers.add(certificate.getIssuerX500Principal());
            }
        });
        if (authorities != null) {
            // a bundle may hold CAs that are no longer used, and several generations of one CA
            Set<X500Principal> seen = new HashSet<>();
            for (X509Certificate ca : authorities.value().authorities().stream().sorted(Comparator.comparing(Trust::expiry).reversed())
                    .toList()) {
                boolean matters = seen.isEmpty() || issuers.contains(ca.getSubjectX500Principal());
                if (seen.add(ca.getSubjectX500Principal()) && matters) {
                    found.add(describe(authorities.file(), ca, now));
                }
            }
        }
        return found;
    }

    private static TlsEvidence.CertificateInUse describe(SettingFile file, X509Certificate certificate, Instant now) {
        Instant expiry = Trust.expiry(certificate);
        return new TlsEvidence.CertificateInUse(file.flag(), file.path().toString(), Certificates.describe(certificate), expiry.toString(),
                Duration.between(now, expiry).toMillis());
    }
}
