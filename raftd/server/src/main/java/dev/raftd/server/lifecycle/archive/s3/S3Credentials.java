package dev.raftd.server.lifecycle.archive.s3;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The keys that sign requests to S3.
public record S3Credentials(String accessKey, String secretKey, @Nullable String sessionToken) {
    /// Returns the current keys. It is asked before each request.
    public interface KeySource {
        S3Credentials current() throws IOException;

        /// Reports that S3 has rejected these keys as expired. Returns whether [#current] will fetch others.
        default boolean expire(S3Credentials keys) {
            return false;
        }
    }

    /// Whether the keys fit into a header. The error of the HTTP client would quote them.
    public boolean isPrintable() {
        return (accessKey + secretKey + (sessionToken == null ? "" : sessionToken)).chars().allMatch(c -> c > ' ' && c < 0x7f);
    }

    /// Reads the profile `default` of a file in the format of `~/.aws/credentials`. The line `[default]` is optional.
    public static S3Credentials read(Path file) throws IOException {
        byte[] bytes;
        try {
            bytes = RealDisk.readSmallFile(file);
        } catch (IOException e) {
            throw new IOException("cannot read the credentials file " + file + "; check that it exists and is readable", e);
        }
        return S3CredentialsFile.parse(TextInput.decode(bytes, file.toString()), file.toString());
    }

    @Override
    public String toString() {
        return "S3Credentials[hidden]";
    }
}
