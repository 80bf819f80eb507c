package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence;
import dev.raftd.api.TlsEvidence.FailedHandshake;
import dev.raftd.api.TlsEvidence;
import dev.raftd.text.DurationText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Explains failed handshakes, and warns about certificates that expire.
record TlsTrouble(ClusterState state) {
    private static final String LINK_PREFIX = "tls_";
    private static final int CLIENTS_MAX = 3;

    /// Why the handshake of a link fails; null if the link has no such problem.
    @Nullable
    Cause of(Link link, Evidence dialler) {
        if (!link.cause().startsWith(LINK_PREFIX)) {
            return null;
        }
        String from = MemberIds.member(dialler.id());
        String to = MemberIds.member(link.peer());
        FailedHandshake own = failures(dialler).filter(failure -> failure.remote().equals(link.url())).findFirst().orElse(null);
        String line = from + ": the handshake with " + to + " at " + link.url() + " fails: " + (own == null ? link.detail() : own.detail());
        if (own == null) {
            return Cause.of(CauseCode.TLS_FAILED, link.peer(), from + " cannot connect to " + to + ": " + link.detail(), line);
        }
        if (own.certificate().isEmpty()) {
            return new Cause(CauseCode.TLS_FAILED, affected(link.peer(), dialler.id()),
                    from + " cannot connect to " + to + " at " + link.url() + ": " + own.detail(), own.next(), List.of(line), 0);
        }
        if (!own.code().equals(TlsEvidence.REFUSED)) {
            return refusal(dialler.id(), link.peer(), own, line);
        }
        // TLS does not carry the reason, but the other member knows it
        return failures(state.member(link.peer()))
                .filter(failure -> failure.peerPort() && failure.certificate().equals(own.certificate()))
                .findFirst().map(failure -> refusal(link.peer(), dialler.id(), failure, line))
                .orElseGet(() -> new Cause(CauseCode.TLS_FAILED, affected(dialler.id(), link.peer()),
                        to + " refuses the " + own.certificate() + " of " + from, "read the reason in the log of " + to, List.of(line), 0));
    }

    private Cause refusal(long checker, long owner, FailedHandshake failure, String line) {
        return new Cause(CauseCode.TLS_FAILED, affected(owner, checker),
                MemberIds.member(checker) + " refuses " + MemberIds.member(owner) + ", whose " + failure.detail(), failure.next(),
                List.of(line), 0);
    }

    /// The suspect, unless it can connect to some member and the other one cannot.
    private long affected(long suspect, long other) {
        return connects(suspect) && !connects(other) ? other : suspect;
    }

    private boolean connects(long id) {
        Evidence member = state.member(id);
        return member != null && member.links().stream().anyMatch(Link::connected);
    }

    private static Stream<FailedHandshake> failures(@Nullable Evidence member) {
        TlsEvidence tls = member == null ? null : member.tls();
        return tls == null ? Stream.empty() : tls.failures().stream();
    }

    /// Appends the warnings. They delay no entry, so a healthy cluster stays healthy.
    Diagnosis addTo(Diagnosis diagnosis) {
        List<Cause> causes = new ArrayList<>(diagnosis.causes());
        state.members().forEach(member -> causes.addAll(expiring(member)));
        state.members().forEach(member -> causes.addAll(refusedClients(member)));
        return diagnosis.withCauses(diagnosis.healthy(), causes);
    }

    /// One cause for each certificate, even if several options name it.
    private static List<Cause> expiring(Evidence member) {
        TlsEvidence tls = member.tls();
        Map<String, Cause> byName = new LinkedHashMap<>();
        for (TlsEvidence.CertificateInUse certificate : tls == null ? List.<TlsEvidence.CertificateInUse>of() : tls.certificates()) {
            if (certificate.needsRenewal()) {
                String name = MemberIds.member(member.id());
                byName.putIfAbsent(certificate.name(), Cause.of(CauseCode.CERTIFICATE_EXPIRING, member.id(),
                        "the " + certificate.name() + " in " + certificate.file() + " of " + name + " " + left(certificate.leftMillis()),
                        name + ": " + certificate.flag() + " is valid until " + certificate.expiry()));
            }
        }
        return List.copyOf(byName.values());
    }

    private static String left(long millis) {
        return millis < 0 ? "has expired, so new connections fail" : "expires in " + DurationText.of(millis);
    }

    private static boolean isClient(FailedHandshake failure) {
        return !failure.peerPort() || failure.code().equals(TlsEvidence.CLIENT_CERTIFICATE);
    }

    /// Only clients with a certificate count, because port scanners and health checks fail all the time.
    private static List<Cause> refusedClients(Evidence member) {
        String name = MemberIds.member(member.id());
        return failures(member).filter(failure -> isClient(failure) && !failure.certificate().isEmpty())
                .limit(CLIENTS_MAX).map(failure -> {
                    boolean isOwn = failure.code().equals(TlsEvidence.REFUSED);
                    return new Cause(CauseCode.CLIENT_REFUSED, member.id(),
                            isOwn
                                    ? "a client at " + failure.remote() + " refuses the " + failure.certificate() + " of " + name
                                    : name + " refuses a client at " + failure.remote() + (failure.peerPort() ? " on its peer port" : "")
                                            + ", whose " + failure.detail(),
                            isOwn ? "check that client's CA file, and that it uses a name from the certificate's SAN" : failure.next(),
                            List.of(name + ": failed handshakes: " + failure.count() + ", the last one "
                                    + DurationText.of(failure.agoMillis())
                                    + " ago"),
                            0);
                }).toList();
    }
}
