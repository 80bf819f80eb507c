package dev.raftd.server.lifecycle.archive.s3;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An unsigned request to a bucket. Confined to one thread.
final class S3Request {
    final String method;
    /// Null for the bucket itself.
    final @Nullable String key;
    final Map<String, String> query = new TreeMap<>();
    final Map<String, String> headers = new TreeMap<>();
    byte[] body = {};
    int bodyLength;
    /// Whether the server may need minutes to answer.
    boolean isSlow;

    S3Request(String method, @Nullable String key) {
        this.method = method;
        this.key = key;
    }

    S3Request query(String name, String value) {
        query.put(name, value);
        return this;
    }

    S3Request header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    /// Does not copy the bytes. All servers know `Content-MD5`, unlike Amazon's newer checksums.
    S3Request body(byte[] bytes, int length) {
        body = bytes;
        bodyLength = length;
        return header("Content-MD5", Base64.getEncoder().encodeToString(bodyDigest("MD5")));
    }

    S3Request slow() {
        isSlow = true;
        return this;
    }

    byte[] bodyDigest(String algorithm) {
        try {
            MessageDigest digest = MessageDigest.getInstance(algorithm);
            digest.update(body, 0, bodyLength);
            return digest.digest();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
