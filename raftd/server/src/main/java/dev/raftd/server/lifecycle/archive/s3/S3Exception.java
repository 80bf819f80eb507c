package dev.raftd.server.lifecycle.archive.s3;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/// A failed request to S3. The message gives the reason and the next step, but not the file.
final class S3Exception extends IOException {
    private static final long serialVersionUID = 1;
    private static final int REASON_LENGTH_MAX = 200;
    private static final Set<Integer> TRANSIENT_STATUSES = Set.of(408, 429, 500, 502, 503, 504);
    /// These come with other statuses. The last three mean that the body was damaged on its way.
    private static final Set<String> TRANSIENT_CODES = Set.of("InternalError", "SlowDown", "ServiceUnavailable", "RequestTimeout",
            "OperationAborted", "ConditionalRequestConflict", "BadDigest", "IncompleteBody", "XAmzContentSHA256Mismatch");

    /// Whether the same request may succeed soon.
    enum Kind {
        PERMANENT,
        TRANSIENT,
        TIMEOUT
    }

    private final Kind kind;
    private final int status;
    private final String code;

    S3Exception(Kind kind, String reason) {
        this(kind, reason, 0, "");
    }

    private S3Exception(Kind kind, String reason, int status, String code) {
        super(reason);
        this.kind = kind;
        this.status = status;
        this.code = code;
    }

    /// Takes the code only from an error document. A status alone can come from a proxy.
    static S3Exception of(int status, S3Xml document) {
        String code = document.text("Code");
        if (!document.name().equals("Error") || code.isEmpty()) {
            return notS3(status);
        }
        String reason = switch (code) {
            case "NoSuchBucket" -> "the bucket does not exist; create it";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "AccessDenied", "ExpiredToken", "InvalidToken" ->
                "the server answered " + code + "; check the credentials and their permissions";
            case "RequestTimeTooSkewed" -> "the server answered " + code + "; set this machine's clock";
            case "InvalidObjectState" -> "the file is in cold storage; restore it in S3, and remove the lifecycle rule that moved it";
            default -> "the server answered " + oneLine(code + ": " + document.text("Message"));
        };
        return new S3Exception(TRANSIENT_CODES.contains(code) ? Kind.TRANSIENT : kindOf(status), reason, status, code);
    }

    /// @param endpoint the setting that names the server
    static S3Exception of(IOException e, String endpoint) {
        String message = oneLine(Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName()));
        boolean isUntrusted = e instanceof SSLPeerUnverifiedException || e.getCause() instanceof CertificateException;
        return switch (e) {
            case S3Exception known -> known;
            case UnknownHostException _ -> new S3Exception(Kind.TRANSIENT, "the host name is unknown; check " + endpoint);
            case ConnectException _ -> new S3Exception(Kind.TRANSIENT, "no connection; check that the server runs, and check " + endpoint);
            case SSLException _ -> new S3Exception(isUntrusted ? Kind.PERMANENT : Kind.TRANSIENT,
                    "TLS failed: " + message + "; check " + endpoint + " and --backup-s3-ca-file");
            case InterruptedIOException _ -> new S3Exception(Kind.TIMEOUT, "the server did not answer in time");
            default -> new S3Exception(Kind.TRANSIENT, message);
        };
    }

    static S3Exception notS3(int status) {
        return new S3Exception(status == 200 ? Kind.TRANSIENT : kindOf(status),
                "the response (status " + status + ") is not that of an S3 server; check --backup-s3-endpoint and the server", status, "");
    }

    static Kind kindOf(int status) {
        return TRANSIENT_STATUSES.contains(status) ? Kind.TRANSIENT : Kind.PERMANENT;
    }

    /// Makes a server's text fit for a log.
    static String oneLine(String text) {
        String line = text.replaceAll("[\\p{Cc}\\s]+", " ");
        return line.length() > REASON_LENGTH_MAX ? line.substring(0, REASON_LENGTH_MAX) + "..." : line;
    }

    Kind kind() {
        return kind;
    }

    S3Exception as(Kind other) {
        return new S3Exception(other, String.valueOf(getMessage()), status, code);
    }

    boolean hasCode(String expected) {
        return code.equals(expected);
    }

    /// Whether S3 has definitely answered that the file does not exist.
    boolean isNoSuchKey() {
        return status == 404 && hasCode("NoSuchKey");
    }

    boolean isPreconditionFailed() {
        return status == 412 || hasCode("PreconditionFailed");
    }
}
