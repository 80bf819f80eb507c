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
        List<X509Certificate> authorities, S3Proxies proxies, Encryption encryption) {
    public static final URI AMAZON = URI.create("https://s3.amazonaws.com");
    /// Servers other than Amazon's accept this region, unless they are configured otherwise.
    public static final String DEFAULT_REGION = "us-east-1";

    /// How the server encrypts new files.
    ///
    /// @param algorithm null for the bucket's default
    /// @param kmsKeyId  null for the server's default
    public record Encryption(@Nullable String algorithm, @Nullable String kmsKeyId) {
        public static final Encryption DEFAULT = new Encryption(null, null);
    }

    public S3Settings(URI endpoint, @Nullable String region, String bucket, String prefix, S3Credentials.KeySource keys,
            List<X509Certificate> authorities) {
        this(endpoint, region, bucket, prefix, keys, authorities, S3Proxies.NONE, Encryption.DEFAULT);
    }

    /// Whether the name can be a part of a signature and of a host name.
    public static boolean isRegion(String name) {
        return name.matches("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");
    }

    /// Amazon's global host does not serve every bucket of another region.
    URI endpointIn(String bucketRegion) {
        return AMAZON.getHost().equalsIgnoreCase(endpoint.getHost())
                ? URI.create(endpoint.getScheme() + "://s3." + bucketRegion + ".amazonaws.com")
                : endpoint;
    }

    /// Amazon and Alibaba expect the bucket's name in the host name. Other servers, also behind Amazon's load balancers, expect a path.
    boolean hasBucketInHost() {
        return endpoint.getHost().matches("(?i)(?!.*\\.elb\\.)(.*\\.)?s3([.-].*)?\\.amazonaws\\.(com|com\\.cn|eu)|.*\\.aliyuncs\\.com");
    }

    public String location() {
        return "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix);
    }
}
