package dev.raftd.ctl.client;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a client verifies the members and proves its own identity.
///
/// @param endpoints the endpoints that the user has named, unlike those that members report
/// @param verifier  shared by all connections with this login
public record ClientSecurity(TlsFiles tls, @Nullable Login login, List<Endpoint> endpoints, MemberVerifier verifier) {
    public static final ClientSecurity NONE = new ClientSecurity(new TlsFiles(TlsFiles.Options.NONE), null, List.of());

    public ClientSecurity {
        endpoints = List.copyOf(endpoints);
    }

    public ClientSecurity(TlsFiles tls, @Nullable Login login, List<Endpoint> endpoints) {
        this(tls, login, endpoints, new MemberVerifier());
    }

    /// Whether the user has named the endpoint. Only then does it get credentials without a proof.
    public boolean isNamed(Endpoint endpoint) {
        return endpoints.contains(endpoint);
    }

    /// If the user has chosen TLS, a member's report must not cause a password to travel in clear text.
    boolean isDowngrade(Endpoint endpoint) {
        return !endpoint.isSecure() && !isNamed(endpoint) && usesTls();
    }

    public boolean usesTls() {
        return endpoints.stream().anyMatch(Endpoint::isSecure);
    }

    /// Null unless the exception proves that the handshake failed.
    @Nullable
    TlsException explain(Endpoint endpoint, IOException failure) {
        try {
            return tls.load().failures().explain(endpoint, failure);
        } catch (TlsException badFile) {
            return badFile;
        }
    }

    /// Tries a handshake without a request.
    ///
    /// @return why it fails; null if TLS is not what keeps this client from using the endpoint
    public @Nullable TlsException probe(Endpoint endpoint) {
        try {
            return tls.load().failures().probe(endpoint);
        } catch (TlsException badFile) {
            return endpoint.isSecure() ? badFile : null;
        }
    }

    /// Whether the client has a password or a certificate.
    public boolean hasIdentity() {
        return login != null || tls.options().certificate() != null;
    }
}
