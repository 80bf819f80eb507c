package dev.raftd.server.protocol.source;

import dev.raftd.server.lifecycle.follow.SourceException;
import dev.raftd.server.lifecycle.follow.SourceException.SourceFault;
import dev.raftd.server.protocol.grpc.GrpcStatus.GrpcCode;
import dev.raftd.server.protocol.source.SourceChannel.StatusException;
import dev.raftd.tls.TlsFault;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Explains a failed call of the source in one line, with the next step.
record SourceErrors(String url, boolean hasCertificate, boolean hasLogin) {
    private static final Pattern ALERT = Pattern.compile("Received fatal alert: (\\w+)");
    private static final Pattern VERSION = Pattern.compile("3\\.([4-7])\\.(\\d{1,6})(\\D.*)?");
    private static final int TEXT_CHARS_MAX = 200;
    private static final String CLIENT_URLS = "check that --follow lists the client URLs of the source";

    /// Older releases drop a deletion at the compacted revision, which a resumed watch and the hash need. The next two do so only
    /// after a restart, and get a warning.
    void requireSupported(String version) throws SourceException {
        Matcher parts = VERSION.matcher(version);
        boolean isSupported = parts.matches() && Integer.parseInt(parts.group(2)) >= switch (parts.group(1)) {
            case "4" -> 34;
            case "5" -> 16;
            default -> 0;
        };
        if (!isSupported) {
            throw refused("runs etcd " + printable(version),
                    "a copy needs 3.4.36, 3.5.18 or a later release, up to 3.7; upgrade the source, "
                            + "or move a snapshot with 'raftd restore'");
        }
    }

    SourceException refused(String finding, String next) {
        return failure(SourceFault.REFUSED, finding, next);
    }

    /// The log may store the failure as one text, in which the first semicolon precedes the next step.
    SourceException failure(SourceFault fault, String finding, String next) {
        return new SourceException(fault, url + " " + finding.replace("; ", ", "), next);
    }

    SourceException explain(IOException e) {
        String message = printable(e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage());
        TlsFault.Refusal refusal = TlsFault.refusalIn(e);
        Matcher alert = ALERT.matcher(message);
        if (e instanceof StatusException status) {
            return explain(status, message);
        } else if (refusal != null) {
            return refused("cannot be trusted: its " + refusal.getMessage(), next(refusal));
        } else if (alert.find()) {
            return refused("ends the TLS handshake with the alert " + alert.group(1), certificateAdvice());
        } else if (e instanceof UnknownHostException) {
            return failure(SourceFault.UNREACHABLE, "has a host name that cannot be resolved", "correct --follow, or the name server");
        } else if (e instanceof ConnectException || e instanceof NoRouteToHostException || e instanceof InterruptedIOException) {
            return failure(isRefusal(e) ? SourceFault.CLOSED : SourceFault.UNREACHABLE,
                    e instanceof InterruptedIOException ? "does not answer in time" : "accepts no connection",
                    CLIENT_URLS + ", and that it runs and can be reached");
        } else if (message.contains("nrecognized SSL message")) {
            return failure(SourceFault.BROKEN, "does not use TLS", "write the URL with http://");
        }
        return failure(SourceFault.BROKEN, "does not complete a gRPC call (" + message + ")",
                CLIENT_URLS + (url.startsWith("https:")
                        ? ", with http:// if it does not use TLS; " + certificateAdvice()
                        : ", with https:// if it uses TLS"));
    }

    /// OkHttp wraps the system's error, whose text depends on the locale, and adds those of the host's other addresses.
    private static boolean isRefusal(Throwable e) {
        return e instanceof ConnectException && e.getCause() instanceof ConnectException
                && Stream.of(e.getSuppressed()).allMatch(SourceErrors::isRefusal);
    }

    private SourceException explain(StatusException status, String message) {
        if (status.says("user name is empty")) {
            return failure(SourceFault.UNAUTHORIZED, "needs a login",
                    "start each member with --follow-user and --follow-password-file, or a certificate, of a user with the role root");
        } else if (status.says("authentication failed")) {
            return failure(SourceFault.UNAUTHORIZED, "rejects the user or the password",
                    "correct --follow-user and --follow-password-file");
        } else if (status.says("permission denied") || status.says("user name not found")) {
            return failure(SourceFault.UNAUTHORIZED,
                    "denies access to " + (hasLogin ? "--follow-user" : "the common name of --follow-cert-file"),
                    "a copy reads everything, so grant that user the role root: etcdctl user grant-role USER root");
        } else if (status.code() == GrpcCode.UNAVAILABLE.wireNumber() || status.code() == GrpcCode.DEADLINE_EXCEEDED.wireNumber()) {
            return failure(SourceFault.BROKEN, "is unavailable (" + message + ")", "check the health of the source");
        } else if (status.code() == GrpcCode.UNIMPLEMENTED.wireNumber()) {
            return failure(SourceFault.BROKEN, "does not serve etcd's API (" + message + ")", CLIENT_URLS);
        }
        return refused("refuses a call (" + message + ")", "check the source's log");
    }

    private String certificateAdvice() {
        return hasCertificate
                ? "--follow-cert-file must be a client certificate that the source's --trusted-ca-file accepts"
                : "add --follow-cert-file and --follow-key-file if the source requires a client certificate";
    }

    private static String next(TlsFault.Refusal refusal) {
        if (refusal.fault() == TlsFault.UNKNOWN_CA) {
            return "name the source's CA with --follow-trusted-ca-file";
        }
        return refusal.fault() == TlsFault.NAME_MISSING ? "use one of these names in --follow" : refusal.next();
    }

    /// The text comes from another program, and goes into logs and the store.
    static String printable(String text) {
        String line = text.replaceAll("\\p{C}", " ");
        return line.length() <= TEXT_CHARS_MAX ? line : line.substring(0, TEXT_CHARS_MAX) + "...";
    }
}
