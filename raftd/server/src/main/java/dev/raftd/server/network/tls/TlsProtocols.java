package dev.raftd.server.network.tls;

import dev.raftd.tls.ChainCheck;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/// The versions and cipher suites of both ports.
///
/// @param versions in the JDK's spelling
/// @param suites   the suites for TLS 1.2; empty for the default ones
/// @param skipped  the suites that were asked for and that etcd knows, but the JDK considers too weak
public record TlsProtocols(List<String> versions, List<String> suites, List<String> skipped) {
    private static final List<String> VERSIONS = List.of("TLSv1.2", "TLSv1.3");
    public static final TlsProtocols DEFAULT = new TlsProtocols(VERSIONS, List.of(), List.of());

    private static final List<String> TLS_13_SUITES = List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256");
    private static final Pattern WEAK = Pattern.compile("TLS_RSA_WITH_AES_(128_CBC_SHA(256)?|256_CBC_SHA|128_GCM_SHA256|256_GCM_SHA384)"
            + "|TLS_(RSA|ECDHE_RSA|ECDHE_ECDSA)_WITH_(RC4_128|3DES_EDE_CBC)_SHA");
    private static final Pattern ETCD_DEFAULTS = Pattern.compile("TLS_ECDHE_.*_(GCM_.*|POLY1305_.*|CBC_SHA)");
    /// etcd's, and two for keys that are refused, so that the refusal can name the certificate.
    private static final List<String> SIGNATURES = List.of("ecdsa_secp256r1_sha256", "ecdsa_secp384r1_sha384", "ecdsa_secp521r1_sha512",
            "ed25519", "rsa_pss_rsae_sha256", "rsa_pss_rsae_sha384", "rsa_pss_rsae_sha512", "rsa_pkcs1_sha256", "rsa_pkcs1_sha384",
            "rsa_pkcs1_sha512", "ed448", "rsa_pss_pss_sha256");
    private static final List<String> FOR_HTTP2 = List.of("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");

    public TlsProtocols {
        versions = List.copyOf(versions);
        suites = List.copyOf(suites);
        skipped = List.copyOf(skipped);
    }

    /// Reads the values of etcd's flags.
    ///
    /// @param max null for the newest version
    public static TlsProtocols parse(String min, @Nullable String max, List<String> names) throws TlsSetupException {
        int from = version("--tls-min-version", min);
        int to = max == null ? VERSIONS.size() - 1 : version("--tls-max-version", max);
        if (from > to) {
            throw new TlsSetupException("--tls-min-version: " + min + " is above --tls-max-version " + max + "; correct one of them");
        }
        if (from > 0 && !names.isEmpty()) {
            throw new TlsSetupException("--cipher-suites: the suites of TLS1.3 cannot be chosen; remove the option, or allow TLS1.2");
        }
        List<String> suites = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        for (String name : names) {
            String suite = name.endsWith("_CHACHA20_POLY1305") ? name + "_SHA256" : name;
            if (isAvailable(suite)) {
                suites.add(suite);
            } else if (WEAK.matcher(suite).matches()) {
                skipped.add(suite);
            } else {
                throw new TlsSetupException(
                        "--cipher-suites: '" + name + "' is unknown; use IANA's names, such as " + FOR_HTTP2.getFirst());
            }
        }
        if (!names.isEmpty() && Collections.disjoint(suites, FOR_HTTP2)) {
            throw new TlsSetupException("--cipher-suites: HTTP/2 needs " + String.join(" or ", FOR_HTTP2) + "; add one of them");
        }
        return new TlsProtocols(VERSIONS.subList(from, to + 1), suites, skipped);
    }

    private static int version(String flag, String text) throws TlsSetupException {
        int index = List.of("TLS1.2", "TLS1.3").indexOf(text);
        if (index < 0) {
            throw new TlsSetupException(flag + ": '" + text + "' is not supported; use TLS1.2 or TLS1.3");
        }
        return index;
    }

    private static boolean isAvailable(String suite) {
        return List.of(new ChainCheck((_, _, _) -> {}).context(null).getDefaultSSLParameters().getCipherSuites()).contains(suite);
    }

    void applyTo(SSLEngine engine) {
        engine.setEnabledProtocols(versions.toArray(String[]::new));
        Stream<String> older = suites.isEmpty()
                ? Stream.of(engine.getEnabledCipherSuites()).filter(ETCD_DEFAULTS.asMatchPredicate())
                : suites.stream();
        engine.setEnabledCipherSuites(Stream.concat(TLS_13_SUITES.stream(), older).distinct().toArray(String[]::new));
        SSLParameters parameters = engine.getSSLParameters();
        // etcd's groups; the JDK also has ffdhe8192, with which any client could keep a processor busy
        parameters.setNamedGroups(new String[]{"x25519", "secp256r1", "secp384r1", "secp521r1"});
        parameters.setSignatureSchemes(SIGNATURES.toArray(String[]::new));
        engine.setSSLParameters(parameters);
    }
}
