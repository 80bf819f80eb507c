package dev.raftd.s3;

import static dev.raftd.s3.S3Rejection.require;
import static dev.raftd.s3.S3Reply.element;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/// The objects and uploads of [StrictS3Server], and Amazon's rules for each operation. Thread-safe.
final class StrictBucket {
    private static final int PART_BYTES_MIN = 5 << 20;
    private static final int PAGE_KEYS_MAX = 1_000;
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d+)-(\\d*)");

    /// The ETag is random, as with KMS encryption, where it is not the MD5 of the content.
    private record Stored(ByteString content, Map<String, String> metadata, String etag) {
        Stored(ByteString content, Map<String, String> metadata) {
            this(content, metadata, "\"" + UUID.randomUUID() + "\"");
        }
    }

    private record Upload(String key, Map<String, String> metadata, Map<Integer, Stored> parts) {}

    volatile StrictS3Server.IfNoneMatch ifNoneMatch = StrictS3Server.IfNoneMatch.HONORED;
    volatile int pageKeys = PAGE_KEYS_MAX;
    volatile boolean ignoresRanges;
    private final NavigableMap<String, Stored> objects = new TreeMap<>();
    private final Map<String, Upload> uploads = new HashMap<>();

    synchronized int uploadCount() {
        return uploads.size();
    }

    synchronized List<String> keys() {
        return List.copyOf(objects.keySet());
    }

    synchronized Map<String, String> metadata(String key) {
        return objects.get(key).metadata();
    }

    synchronized S3Reply execute(S3Operation operation, ReceivedRequest request, boolean mayList) throws Exception {
        require(request.key().getBytes(UTF_8).length <= 1_024, 400, "KeyTooLongError");
        // unlike Amazon, and like many other servers, it knows none of the newer checksums
        require(Stream.of("x-amz-checksum-", "x-amz-sdk-checksum-", "x-amz-trailer", "x-amz-te").map(request::headers)
                .allMatch(Map::isEmpty),
                501, "NotImplemented");
        return switch (operation) {
            case LIST -> list(request.query());
            case GET -> get(request, mayList);
            case PUT -> S3Reply.text(200, "").with("ETag", store(request, content(request)));
            case DELETE -> {
                objects.remove(request.key());
                yield S3Reply.text(204, "");
            }
            case START_UPLOAD -> startUpload(request);
            case PUT_PART -> putPart(request);
            case COMPLETE_UPLOAD -> complete(request);
            case ABORT_UPLOAD -> {
                uploads.remove(uploadId(request));
                yield S3Reply.text(204, "");
            }
        };
    }

    private S3Reply list(Map<String, String> query) {
        require("2".equals(query.get("list-type")) && query.getOrDefault("encoding-type", "url").equals("url"), 400, "InvalidArgument");
        String prefix = query.getOrDefault("prefix", "");
        String token = query.get("continuation-token");
        String after = token == null ? query.getOrDefault("start-after", "") : new String(Base64.getDecoder().decode(token), UTF_8);
        int limit = query.containsKey("max-keys") ? Math.min(pageKeys, Integer.parseInt(query.get("max-keys"))) : pageKeys;
        Map<String, Stored> tail = after.compareTo(prefix) < 0 ? objects.tailMap(prefix, true) : objects.tailMap(after, false);
        List<String> keys = tail.keySet().stream().takeWhile(key -> key.startsWith(prefix)).limit(limit + 1L).toList();
        boolean isEncoded = query.containsKey("encoding-type");
        StringBuilder page = new StringBuilder(element("IsTruncated", keys.size() > limit));
        // not encoded, as on SeaweedFS
        page.append(element("Prefix", "<![CDATA[" + prefix + "]]>"));
        page.append(isEncoded ? element("EncodingType", "url") : "");
        if (keys.size() > limit) {
            page.append(element("NextContinuationToken", Base64.getEncoder().encodeToString(keys.get(limit - 1).getBytes(UTF_8))));
        }
        for (String key : keys.subList(0, Math.min(limit, keys.size()))) {
            String text = isEncoded ? URLEncoder.encode(key, UTF_8).replace("%2F", "/") : key.replace("&", "&amp;").replace("<", "&lt;");
            page.append(element("Contents", element("Key", text) + element("Size", objects.get(key).content().size())));
        }
        return S3Reply.xml(200, "ListBucketResult", page.toString());
    }

    private S3Reply get(ReceivedRequest request, boolean mayList) {
        Stored object = objects.get(request.key());
        require(object != null || mayList, 403, "AccessDenied");
        require(object != null, 404, "NoSuchKey");
        require(ignoresRanges || Set.of("", object.etag()).contains(request.header("If-Match")), 412, "PreconditionFailed");
        Matcher range = RANGE.matcher(request.header("Range"));
        S3Reply reply = range.matches() && !ignoresRanges
                ? range(object.content(), range)
                : new S3Reply(200, object.content().toByteArray());
        object.metadata().forEach(reply::with);
        return reply.with("ETag", object.etag());
    }

    private static S3Reply range(ByteString content, Matcher range) {
        int first = Integer.parseInt(range.group(1));
        int last = Math.min(content.size() - 1, range.group(2).isEmpty() ? content.size() : Integer.parseInt(range.group(2)));
        require(first <= last, 416, "InvalidRange");
        return new S3Reply(206, content.substring(first, last + 1).toByteArray())
                .with("Content-Range", "bytes " + first + "-" + last + "/" + content.size());
    }

    /// Requires a digest, as a bucket with Object Lock does.
    private static Stored content(ReceivedRequest request) {
        require(!request.header("Content-Length").isEmpty(), 411, "MissingContentLength");
        require(!request.header("Content-MD5").isEmpty(), 400, "InvalidRequest");
        return new Stored(ByteString.copyFrom(request.body), metadataOf(request));
    }

    /// Amazon returns the encryption of a file like its metadata, and rejects both on a part.
    private static Map<String, String> metadataOf(ReceivedRequest request) {
        Map<String, String> metadata = new HashMap<>(request.headers("x-amz-meta-"));
        metadata.putAll(request.headers("x-amz-server-side-encryption"));
        return metadata;
    }

    private String store(ReceivedRequest request, Stored object) {
        String condition = request.header("If-None-Match");
        if (!condition.isEmpty() && ifNoneMatch != StrictS3Server.IfNoneMatch.IGNORED) {
            require(condition.equals("*") && ifNoneMatch == StrictS3Server.IfNoneMatch.HONORED, 501, "NotImplemented");
            require(!objects.containsKey(request.key()), 412, "PreconditionFailed");
        }
        objects.put(request.key(), object);
        return object.etag();
    }

    private S3Reply startUpload(ReceivedRequest request) {
        require(request.query().containsKey("uploads"), 405, "MethodNotAllowed");
        require(request.headers("if-").isEmpty(), 501, "NotImplemented");
        String id = UUID.randomUUID() + "+/=";
        uploads.put(id, new Upload(request.key(), metadataOf(request), new HashMap<>()));
        return S3Reply.xml(200, "InitiateMultipartUploadResult",
                element("Bucket", request.bucket()) + element("Key", "<![CDATA[" + request.key() + "]]>") + element("UploadId", id));
    }

    private String uploadId(ReceivedRequest request) {
        String id = request.query().get("uploadId");
        require(uploads.containsKey(id) && uploads.get(id).key().equals(request.key()), 404, "NoSuchUpload");
        return id;
    }

    private S3Reply putPart(ReceivedRequest request) {
        int number = Integer.parseInt(request.query().getOrDefault("partNumber", "0"));
        Stored part = content(request);
        require(number >= 1 && number <= 10_000 && part.metadata().isEmpty(), 400, "InvalidArgument");
        uploads.get(uploadId(request)).parts().put(number, part);
        return S3Reply.text(200, "").with("ETag", part.etag());
    }

    private S3Reply complete(ReceivedRequest request) throws Exception {
        Upload upload = uploads.get(uploadId(request));
        require(!request.header("Content-Type").startsWith("application/x-www-form-urlencoded"), 400, "InvalidRequest");
        Element root = DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder().parse(new ByteArrayInputStream(request.body))
                .getDocumentElement();
        NodeList parts = root.getElementsByTagName("Part");
        require(root.getTagName().equals("CompleteMultipartUpload") && parts.getLength() > 0, 400, "MalformedXML");
        // the upload began without an algorithm; see LocalStack's recording test_complete_multipart_parts_checksum_default
        require(!new String(request.body, UTF_8).contains("<Checksum"), 400, "InvalidPart");
        ByteString content = ByteString.EMPTY;
        int previous = 0;
        for (int i = 0; i < parts.getLength(); i++) {
            Element listed = (Element) parts.item(i);
            int number = Integer.parseInt(text(listed, "PartNumber"));
            require(number > previous, 400, "InvalidPartOrder");
            Stored part = upload.parts().get(number);
            require(part != null && part.etag().replace("\"", "").equals(text(listed, "ETag").replace("\"", "")), 400, "InvalidPart");
            require(i == parts.getLength() - 1 || part.content().size() >= PART_BYTES_MIN, 400, "EntityTooSmall");
            content = content.concat(part.content());
            previous = number;
        }
        String etag = store(request, new Stored(content, upload.metadata()));
        uploads.remove(uploadId(request));
        return S3Reply.xml(200, "CompleteMultipartUploadResult", element("ETag", etag));
    }

    private static String text(Element parent, String name) {
        return parent.getElementsByTagName(name).item(0).getTextContent();
    }
}
