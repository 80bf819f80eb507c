package dev.raftd.server.lifecycle.archive.s3;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.profiles.ProfileFile;

/// The keys that sign requests to S3.
public record S3Credentials(String accessKey, String secretKey, @Nullable String sessionToken) {
    /// Includes the no-break space of web pages, and the byte order mark of an appended file.
    private static final Pattern SPACE = Pattern.compile("[\\h\\x{feff}]");
    /// A secret may start with `#`, but contains no space.
    private static final Pattern ASSIGNMENT = Pattern.compile("^(\\w+) *[=:]( ++(?![#;] ))?");
    private static final Pattern QUOTED = Pattern.compile("^([\"'])(.*)\\1$");

    /// Returns the current keys. It is asked before each request.
    public interface KeySource {
        S3Credentials current() throws IOException;

        /// Reports that S3 has rejected the keys as expired. Returns whether [#current] will fetch others.
        default boolean expire() {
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
        return parse(TextInput.decode(bytes, file.toString()), file.toString());
    }

    static S3Credentials parse(String text, String file) throws IOException {
        Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        defaultProfile(text, file).forEach((name, value) -> values.put(name, QUOTED.matcher(value).replaceFirst("$2")));
        values.values().removeIf(String::isEmpty);
        String accessKey = values.get("aws_access_key_id");
        String secretKey = values.get("aws_secret_access_key");
        if (accessKey == null || secretKey == null) {
            throw new IOException(
                    file + " lacks the line 'aws_access_key_id = KEY' or 'aws_secret_access_key = KEY'; add both below [default]");
        }
        S3Credentials keys = new S3Credentials(accessKey, secretKey,
                values.get(values.containsKey("aws_session_token") ? "aws_session_token" : "aws_security_token"));
        if (!keys.isPrintable()) {
            throw new IOException("a key in " + file + " contains a space or a character that is not ASCII; copy it again");
        }
        return keys;
    }

    /// Unlike the `aws` command, the SDK's parser accepts neither indented settings nor `NAME: VALUE`. It does not see the other profiles,
    /// whose faults must not stop a member.
    private static Map<String, String> defaultProfile(String text, String file) throws IOException {
        StringBuilder settings = new StringBuilder("[default]\n");
        boolean isDefault = true;
        for (String line : SPACE.matcher(text).replaceAll(" ").lines().map(String::strip).toList()) {
            isDefault = line.startsWith("[") ? line.matches("\\[ *default *].*") : isDefault;
            settings.append(isDefault && !line.startsWith("[") ? ASSIGNMENT.matcher(line).replaceFirst("$1=") : "").append('\n');
        }
        try {
            return ProfileFile.builder().type(ProfileFile.Type.CREDENTIALS).content(settings.toString()).build().profile("default")
                    .orElseThrow()
                    .properties();
        } catch (IllegalArgumentException e) {
            // the parser also counts the added line
            Matcher number = Pattern.compile("on line (\\d+)").matcher(String.valueOf(e.getMessage()));
            throw new IOException(file + (number.find() ? ", line " + (Integer.parseInt(number.group(1)) - 1) : "")
                    + ": expected [PROFILE] or NAME = VALUE; correct the line, or start it with #");
        }
    }

    @Override
    public String toString() {
        return "S3Credentials[hidden]";
    }
}
