package dev.raftd.server.archive;

import dev.raftd.server.storage.RealDisk;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The keys that sign requests to S3.
public record S3Credentials(String accessKey, String secretKey, @Nullable String sessionToken) {
    private static final String DEFAULT_PROFILE = "default";

    /// Returns the current keys. It is asked before each request.
    public interface KeySource {
        S3Credentials current() throws IOException;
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
        Map<String, String> values = new HashMap<>();
        String profile = DEFAULT_PROFILE;
        for (String line : TextInput.decode(bytes, file.toString()).lines().map(String::strip).toList()) {
            int equals = line.indexOf('=');
            if (line.startsWith("[") && line.endsWith("]")) {
                profile = line.substring(1, line.length() - 1).strip();
            } else if (equals > 0 && profile.equals(DEFAULT_PROFILE) && equals + 1 < line.length()) {
                values.put(line.substring(0, equals).strip().toLowerCase(Locale.ROOT), line.substring(equals + 1).strip());
            }
        }
        String accessKey = values.get("aws_access_key_id");
        String secretKey = values.get("aws_secret_access_key");
        if (accessKey == null || secretKey == null) {
            throw new IOException(
                    file + " lacks the line 'aws_access_key_id = KEY' or 'aws_secret_access_key = KEY'; add both below [default]");
        }
        S3Credentials credentials = new S3Credentials(accessKey, secretKey, values.get("aws_session_token"));
        if (!credentials.isPrintable()) {
            throw new IOException("a key in " + file + " contains a space or a character that is not ASCII; copy it again");
        }
        return credentials;
    }

    @Override
    public String toString() {
        return "S3Credentials[hidden]";
    }
}
