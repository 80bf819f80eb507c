package dev.raftd.server.start.settings;

import static dev.raftd.server.start.settings.OptionValues.check;
import static dev.raftd.server.start.settings.SettingTable.*;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.network.tls.TlsProtocols;
import dev.raftd.server.network.tls.TlsSettings;
import dev.raftd.server.network.tls.TlsSetupException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the settings for TLS, but not the files that they name.
final class TlsOptions {
    private static final int YEARS_MAX = 1_000;

    private TlsOptions() {}

    static TlsSettings.BothPorts read(Sources sources) throws UsageException {
        TlsSettings.Verification clients = new TlsSettings.Verification(sources.find(TRUSTED_CA_FILE), sources.get(CLIENT_CERT_AUTH),
                sources.find(CLIENT_CRL_FILE), sources.list(CLIENT_CERT_ALLOWED_CN), sources.list(CLIENT_CERT_ALLOWED_HOSTNAME), false);
        TlsSettings.Verification peers = new TlsSettings.Verification(sources.find(PEER_TRUSTED_CA_FILE),
                sources.get(PEER_CLIENT_CERT_AUTH),
                sources.find(PEER_CRL_FILE), sources.list(PEER_CERT_ALLOWED_CN), sources.list(PEER_CERT_ALLOWED_HOSTNAME),
                sources.get(PEER_SKIP_CLIENT_SAN_VERIFICATION));
        requireOneList("--client-", clients.commonNames(), clients.hostNames());
        requireOneList("--peer-", peers.commonNames(), peers.hostNames());
        TlsProtocols protocols;
        try {
            protocols = TlsProtocols.parse(sources.get(TLS_MIN_VERSION), sources.find(TLS_MAX_VERSION), sources.list(CIPHER_SUITES));
        } catch (TlsSetupException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        return new TlsSettings.BothPorts(
                new TlsSettings(TlsSettings.TlsPort.CLIENT, pair("--", sources.find(CERT_FILE), sources.find(KEY_FILE)), null, clients,
                        protocols, selfSignedYears(sources, AUTO_TLS)),
                new TlsSettings(TlsSettings.TlsPort.PEER, pair("--peer-", sources.find(PEER_CERT_FILE), sources.find(PEER_KEY_FILE)),
                        pair("--peer-client-", sources.find(PEER_CLIENT_CERT_FILE), sources.find(PEER_CLIENT_KEY_FILE)), peers, protocols,
                        selfSignedYears(sources, PEER_AUTO_TLS)));
    }

    private static int selfSignedYears(Sources sources, Setting<Boolean> autoTls) throws UsageException {
        int years = sources.get(SELF_SIGNED_CERT_VALIDITY);
        if (!sources.get(autoTls)) {
            return 0;
        }
        check(years >= 1 && years <= YEARS_MAX,
                "--self-signed-cert-validity: " + years + " is out of range; use 1 to " + YEARS_MAX + " years");
        return years;
    }

    private static void requireOneList(String prefix, List<String> names, List<String> hosts) throws UsageException {
        if (!names.isEmpty() && !hosts.isEmpty()) {
            throw new UsageException(
                    prefix + "cert-allowed-cn and " + prefix + "cert-allowed-hostname are mutually exclusive; use one of them");
        }
    }

    static TlsSettings.@Nullable KeyFiles pair(String prefix, @Nullable Path certificate, @Nullable Path key)
            throws UsageException {
        if (certificate != null && key != null) {
            return new TlsSettings.KeyFiles(certificate, key);
        }
        if (certificate != null || key != null) {
            throw new UsageException(certificate == null
                    ? prefix + "key-file: " + key + " needs its certificate; add " + prefix + "cert-file"
                    : prefix + "cert-file: " + certificate + " needs its key; add " + prefix + "key-file");
        }
        return null;
    }
}
