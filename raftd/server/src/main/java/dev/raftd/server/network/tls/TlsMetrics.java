package dev.raftd.server.network.tls;

import dev.raftd.api.TlsEvidence;
import dev.raftd.tls.TlsFault;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.stream.Collectors;

/// Exports the expiry of certificates and the number of failed handshakes.
public final class TlsMetrics {
    private TlsMetrics() {}

    public static void register(MemberTls tls, PrometheusRegistry registry) {
        GaugeWithCallback.builder().name("raftd_certificate_left_seconds")
                .help("Time until the first certificate in use from the option's file expires; negative afterwards.").labelNames("option")
                .callback(callback -> tls.certificates().stream()
                        .collect(Collectors.toMap(TlsEvidence.CertificateInUse::flag, TlsEvidence.CertificateInUse::leftMillis, Math::min))
                        .forEach((flag, millis) -> callback.call(millis / 1e3, flag)))
                .register(registry);
        CounterWithCallback.builder().name("raftd_tls_handshake_failures").help("Failed TLS handshakes, accepted or dialled.")
                .labelNames("port", "reason").callback(callback -> {
                    for (PortTls port : tls.ports()) {
                        for (TlsFault fault : TlsFault.values()) {
                            callback.call((double) port.failures().total(fault), port.settings().port().toString(), fault.code());
                        }
                    }
                }).register(registry);
    }
}
