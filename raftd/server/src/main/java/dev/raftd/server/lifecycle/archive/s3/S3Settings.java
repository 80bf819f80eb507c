package dev.raftd.server.lifecycle.archive.s3;

import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where an archive in S3 is, and how to reach it.
///
/// @param prefix      without a slash at either end; may be empty
/// @param region      null to ask the server
/// @param authorities empty to trust the system's authorities
public record S3Settings(URI endpoint, @Nullable String region, String bucket, String prefix, S3Credentials.KeySource keys,
        List<X509Certificate> authorities, S3Proxies proxies) {

    public S3Settings(URI endpoint, @Nullable String region, String bucket, String prefix, S3Credentials.KeySource keys,
            List<X509Certificate> authorities) {
        this(endpoint, region, bucket, prefix, keys, authorities, S3Proxies.NONE);
    }

    /// Whether the name can be a part of a signature and of a host name.
    public static boolean isRegion(String name) {
        return name.matches("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");
    }

    public String location() {
        return "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix);
    }
}
