package dev.raftd.s3;

import static dev.raftd.s3.S3Rejection.require;
import static dev.raftd.s3.S3Reply.element;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.raftd.server.lifecycle.archive.s3.S3Credentials;
import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Verifies Signature Version 4 and the digests of the body. Shares no code with the client's signer.
final class SignatureCheck {
    private static final Pattern AUTHORIZATION = Pattern.compile("AWS4-HMAC-SHA256 Credential=(?<key>[^/]+)/"
            + "(?<scope>(?<day>\\d{8})/(?<region>[^/]+)/s3/aws4_request), ?SignedHeaders=(?<headers>[^,]+), ?Signature=(?<signature>\\w+)");
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssX", Locale.ROOT);

    private SignatureCheck() {}

    /// Returns the access key of the sender.
    static String verify(ReceivedRequest request, String region, Map<String, S3Credentials> known) throws GeneralSecurityException {
        Matcher given = AUTHORIZATION.matcher(request.header("Authorization"));
        require(given.matches(), 403, "AccessDenied");
        String date = request.header("x-amz-date");
        if (!given.group("region").equals(region) || !date.startsWith(given.group("day"))) {
            throw new S3Rejection(S3Reply.xml(400, "Error", element("Code", "AuthorizationHeaderMalformed") + element("Region", region)
                    + element("Message", "the region '" + given.group("region") + "' is wrong; expecting '" + region + "'")));
        }
        require(Duration.between(DATE.parse(date, Instant::from), Instant.now()).abs().toMinutes() < 15, 403, "RequestTimeTooSkewed");
        S3Credentials keys = known.get(given.group("key"));
        require(keys != null, 403, "InvalidAccessKeyId");
        require(request.header("x-amz-security-token").equals(Objects.toString(keys.sessionToken(), "")), 400, "InvalidToken");
        List<String> signed = Stream.of(given.group("headers").split(";")).sorted().toList();
        require(signed.contains("host") && signed.containsAll(request.headers("x-amz-").keySet()), 403, "AccessDenied");

        byte[] key = ("AWS4" + keys.secretKey()).getBytes(UTF_8);
        for (String step : given.group("scope").split("/")) {
            key = hmac(key, step);
        }
        String text = String.join("\n", "AWS4-HMAC-SHA256", date, given.group("scope"), sha256(canonical(request, signed).getBytes(UTF_8)));
        require(HexFormat.of().formatHex(hmac(key, text)).equals(given.group("signature")), 403, "SignatureDoesNotMatch");

        // stricter than Amazon, which also accepts an unsigned or a chunked body
        require(sha256(request.body).equals(request.header("x-amz-content-sha256")), 400, "XAmzContentSHA256Mismatch");
        String md5 = Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(request.body));
        require(Set.of("", md5).contains(request.header("Content-MD5")), 400, "BadDigest");
        return keys.accessKey();
    }

    private static String canonical(ReceivedRequest request, List<String> signed) {
        String query = request.query().entrySet().stream().map(pair -> pair.getKey() + "=" + encode(pair.getValue()))
                .collect(Collectors.joining("&"));
        String headers = signed.stream().map(name -> name + ":" + request.header(name).strip().replaceAll(" +", " ") + "\n")
                .collect(Collectors.joining());
        return String.join("\n", request.method(), encode(request.path()).replace("%2F", "/"), query, headers, String.join(";", signed),
                request.header("x-amz-content-sha256"));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20").replace("*", "%2A").replace("%7E", "~");
    }

    private static String sha256(byte[] bytes) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    }

    private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(text.getBytes(UTF_8));
    }
}
