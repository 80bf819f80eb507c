package dev.raftd.server.lifecycle.archive.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/// A failed request to S3. The message gives the reason and the next step, but not the file.
final class S3Failure extends IOException {
    static final String ENDPOINT = "--backup-s3-endpoint";
    private static final long serialVersionUID = 1;
    private static final int REASON_LENGTH_MAX = 200;
    private static final Set<Integer> TRANSIENT_STATUSES = Set.of(408, 429, 500, 502, 503, 504);
    /// These come with other statuses. The last three mean that the body was damaged on its way.
    private static final Set<String> TRANSIENT_CODES = Set.of("InternalError", "SlowDown", "ServiceUnavailable", "RequestTimeout",
            "OperationAborted", "ConditionalRequestConflict", "BadDigest", "IncompleteBody", "XAmzContentSHA256Mismatch");
    private static final Pattern EXPECTED_REGION = Pattern.compile("expecting '([^']+)'");

    /// Whether the same request may succeed soon.
    enum Kind {
        PERMANENT,
        TRANSIENT,
        TIMEOUT
    }

    private final Kind kind;
    private final int status;
    private final String code;

    S3Failure(Kind kind, String reason) {
        this(kind, reason, 0, "");
    }

    private S3Failure(Kind kind, String reason, int status, String code) {
        super(reason);
        this.kind = kind;
        this.status = status;
        this.code = code;
    }

    /// Takes the code only from an error document. A status alone can come from a proxy.
    private static S3Failure of(AwsServiceException e) {
        int status = e.statusCode();
        AwsErrorDetails error = e.awsErrorDetails();
        String code = error.errorCode();
        // the SDK accepts any root element, and keeps the document only for a download
        if (code == null || (error.rawResponse() != null && !error.rawResponse().asString(ISO_8859_1).contains("<Error"))) {
            return notS3(status);
        }
        String reason = switch (code) {
            case "NoSuchBucket" -> "the bucket does not exist; create it";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "AccessDenied", "ExpiredToken", "InvalidToken" ->
                "the server answered " + code + "; check the credentials and their permissions";
            case "RequestTimeTooSkewed" -> "the server answered " + code + "; set this machine's clock";
            case "InvalidObjectState" -> "the file is in cold storage; restore it in S3, and remove the lifecycle rule that moved it";
            default -> "the server answered " + oneLine(code + ": " + error.errorMessage());
        };
        return new S3Failure(TRANSIENT_CODES.contains(code) ? Kind.TRANSIENT : kindOf(status), reason, status, code);
    }

    /// Keeps no cause, because the SDK's exceptions can quote a token.
    ///
    /// @param endpoint the setting that names the server
    static S3Failure of(Throwable failure, String endpoint) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof AwsServiceException answer) {
                return of(answer);
            }
            if (cause instanceof IOException io) {
                return ofConnection(io, endpoint);
            }
        }
        return new S3Failure(Kind.TRANSIENT, "the response is unreadable (" + failure.getClass().getSimpleName() + "); check " + endpoint
                + " and the server");
    }

    private static S3Failure ofConnection(IOException e, String endpoint) {
        String message = oneLine(Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName()));
        boolean isUntrusted = e instanceof SSLPeerUnverifiedException || e.getCause() instanceof CertificateException;
        return switch (e) {
            case S3Failure known -> known;
            case UnknownHostException _ -> new S3Failure(Kind.TRANSIENT, "the host name is unknown; check " + endpoint);
            case ConnectException _ -> new S3Failure(Kind.TRANSIENT, "no connection; check that the server runs, and check " + endpoint);
            case SSLException _ -> new S3Failure(isUntrusted ? Kind.PERMANENT : Kind.TRANSIENT,
                    "TLS failed: " + message + "; check " + endpoint + " and --backup-s3-ca-file");
            case InterruptedIOException _ -> new S3Failure(Kind.TIMEOUT, "the server did not answer in time");
            default -> new S3Failure(Kind.TRANSIENT, message);
        };
    }

    /// The region that the server names for a request that was signed for another one; otherwise empty.
    static String bucketRegion(RuntimeException failure) {
        if (!(failure instanceof AwsServiceException e)) {
            return "";
        }
        AwsErrorDetails error = e.awsErrorDetails();
        if (e.statusCode() / 100 != 3 && !"AuthorizationHeaderMalformed".equals(error.errorCode())
                && !"IllegalLocationConstraintException".equals(error.errorCode())) {
            return "";
        }
        Matcher expected = EXPECTED_REGION.matcher(String.valueOf(error.errorMessage()));
        return error.sdkHttpResponse().firstMatchingHeader("x-amz-bucket-region").orElse(expected.find() ? expected.group(1) : "");
    }

    /// Returns a field that S3 always sends. The SDK takes any response with the status 200 for a success, even that of a web server.
    static <T> T require(@Nullable T field) throws S3Failure {
        if (field == null || field.equals("")) {
            throw notS3(200);
        }
        return field;
    }

    static S3Failure notS3(int status) {
        return new S3Failure(status == 200 ? Kind.TRANSIENT : kindOf(status),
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

    S3Failure as(Kind other) {
        return new S3Failure(other, String.valueOf(getMessage()), status, code);
    }

    boolean hasCode(String expected) {
        return code.equals(expected);
    }

    /// Whether S3 has definitely answered that the file does not exist.
    boolean isNoSuchKey() {
        return status == 404 && hasCode("NoSuchKey");
    }

    boolean mayRejectEncryption() {
        return code.matches("(?i)kms.*|InvalidArgument|NotImplemented|AccessDenied");
    }

    boolean isPreconditionFailed() {
        return status == 412 || hasCode("PreconditionFailed");
    }
}
