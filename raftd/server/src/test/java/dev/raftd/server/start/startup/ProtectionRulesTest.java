package dev.raftd.server.start.startup;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.settings.Dialect;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.start.settings.Sources;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.FollowState.Phase;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The cases use `raftd etcd`, which accepts clear text by default. The source at `https://asks:1` asks for a certificate.
final class ProtectionRulesTest {
    private static final Map<String, String> FLAGS = Map.of(
            "TLS_SOURCE", "--follow=https://source:1",
            "CERT_SOURCE", "--follow=https://source:1 --follow-cert-file=c --follow-key-file=k",
            "LOGIN", "--follow-user=root --follow-password-file=p",
            "CLIENT_URL", "--listen-client-urls=https://127.0.0.1:1 --advertise-client-urls=https://127.0.0.1:1",
            "PEER_URL", "--listen-peer-urls=https://127.0.0.1:2",
            "CLIENT_TLS", "CLIENT_URL --cert-file=c --key-file=k",
            "PEER_TLS", "PEER_URL --peer-cert-file=c --peer-key-file=k",
            "CLIENT_CERTS", "CLIENT_TLS --trusted-ca-file=ca",
            "PEER_CERTS", "PEER_TLS --peer-trusted-ca-file=ca");

    private static Stream<String> expand(String words) {
        return Stream.of(words.split(" +", -1)).flatMap(word -> FLAGS.containsKey(word) ? expand(FLAGS.get(word)) : Stream.of(word));
    }

    private static void check(String words, @Nullable Phase stored) throws UsageException {
        Sources sources = new Sources(Dialect.ETCD, Map.of());
        sources.readFlags(new ArrayDeque<>(expand(words).toList()));
        sources.readVariablesAndFile();
        FollowState.Contact contact = new FollowState.Contact(7, List.of("https://source:1"), 0, 1, 0);
        new ProtectionRules(MemberConfig.of(sources), () -> words.contains("https://asks:1"))
                .check(stored == null ? null : new FollowState(stored, "", contact, new FollowState.Peaks(0, 0), 0, null, null));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CERT_SOURCE                                                | client port serves http://localhost:2379 in clear text
            CERT_SOURCE --i-accept-plaintext=false                     | --peer-cert-file, --peer-key-file and --peer-trusted-ca-file
            CERT_SOURCE CLIENT_CERTS                                   | but this member's peer port serves http://localhost:2380
            CERT_SOURCE CLIENT_TLS PEER_CERTS                          | client port demands no certificate
            CERT_SOURCE CLIENT_TLS PEER_CERTS --client-cert-auth       | --cert-file, --key-file and --trusted-ca-file
            CERT_SOURCE CLIENT_CERTS PEER_TLS                          | peer port demands no certificate
            CERT_SOURCE CLIENT_URL PEER_CERTS --auto-tls --trusted-ca-file=ca                 | client port has --auto-tls
            CERT_SOURCE CLIENT_CERTS PEER_URL --peer-auto-tls                                 | peer port has --peer-auto-tls
            CERT_SOURCE CLIENT_CERTS PEER_CERTS --listen-client-http-urls=http://127.0.0.1:3  | serves http://127.0.0.1:3 in clear text
            CERT_SOURCE CLIENT_CERTS PEER_CERTS --listen-peer-urls=https://[::1]:2,unix://p:4 | serves unix://p:4 in clear text
            --follow=https://asks:1 CLIENT_TLS PEER_TLS                | demands client certificates
            --follow=http://source:2,https://source:1                  | uses TLS, but
            TLS_SOURCE CLIENT_TLS                                      | peer port only https URLs with --peer-cert-file and --peer-key-file
            TLS_SOURCE CLIENT_URL PEER_TLS --auto-tls                  | client port has --auto-tls
            TLS_SOURCE LOGIN PEER_CERTS                                | client port serves http://localhost:2379 in clear text
            TLS_SOURCE LOGIN CLIENT_TLS PEER_TLS                       | uses TLS and a login, but this member's peer port demands no
            """)
    void aCopyThatDemandsLessThanItsSourceIsRefused(String flags, String message) {
        for (Phase stored : new Phase[]{null, Phase.STANDBY}) {
            assertThatThrownBy(() -> check(flags, stored)).isInstanceOf(UsageException.class).hasMessageContaining(message)
                    .hasMessageEndingWith("--i-accept-plaintext");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --name=ordinary
            --follow=http://source:1 LOGIN
            CERT_SOURCE --i-accept-plaintext
            CERT_SOURCE CLIENT_CERTS PEER_CERTS --listen-metrics-urls=http://0.0.0.0:3
            --follow=https://asks:1 CLIENT_CERTS PEER_CERTS
            TLS_SOURCE CLIENT_TLS PEER_TLS
            TLS_SOURCE LOGIN CLIENT_TLS PEER_CERTS
            """)
    void aMemberThatDemandsAsMuchOrWasToldNotToStarts(String flags) {
        assertThatCode(() -> check(flags, null)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @EnumSource(names = {"STANDBY", "FORWARDING", "SWITCHING", "STOPPED"})
    void theStoredSourceCountsIfTheFlagsNameNoneOrOneInClearText(Phase phase) throws UsageException {
        for (String flags : List.of("--name=m", "--follow=http://source:2", "CLIENT_TLS PEER_CERTS")) {
            assertThatThrownBy(() -> check(flags, phase)).hasMessageContaining("may demand client certificates");
        }
        check("CLIENT_CERTS PEER_CERTS", phase);
        check("--i-accept-plaintext", phase);
    }

    @ParameterizedTest
    @EnumSource(names = {"SWITCHED", "PROMOTED"})
    void aClusterThatHasReplacedItsSourceStartsWithAnyPorts(Phase phase) {
        assertThatCode(() -> check("CERT_SOURCE", phase)).doesNotThrowAnyException();
    }
}
