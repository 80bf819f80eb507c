package dev.raftd.server.lifecycle.archive.s3;

import java.io.IOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the format of `~/.aws/credentials`. Rejects a file whose default keys are in doubt. Errors quote no line, because it may hold a
/// secret.
final class S3CredentialsFile {
    private static final String ACCESS_KEY = "aws_access_key_id";
    private static final String SECRET_KEY = "aws_secret_access_key";
    private static final String TOKEN = "aws_session_token";
    private static final String LEGACY_TOKEN = "aws_security_token";
    private static final Set<String> KEYS = Set.of(ACCESS_KEY, SECRET_KEY, TOKEN, LEGACY_TOKEN);
    private static final int NO_GROUP = Integer.MAX_VALUE;
    private static final Pattern PROFILE = Pattern.compile("\\[([^]]*).*", Pattern.DOTALL);
    private static final Pattern SETTING = Pattern.compile("([^=:\\[]+)[=:](.*)", Pattern.DOTALL);
    private static final Pattern TRAILING_COMMENT = Pattern.compile(" [#;].*", Pattern.DOTALL);
    private static final Pattern QUOTED = Pattern.compile("^([\"'])(.*)\\1$");
    /// Includes the no-break space of web pages, and the byte order mark of an appended file.
    private static final Pattern SPACE = Pattern.compile("[\\h\\x{feff}]");

    private final String file;
    private final Map<String, String> values = new HashMap<>();
    private int lineNumber;
    private boolean isInDefault = true;
    /// The indentation of the last setting if that opens a group, as `s3 =` does. The lines that are indented further belong to it.
    private int groupIndent = NO_GROUP;
    /// The number of this profile's last unreadable line, or 0. It may be the mistyped name of another profile.
    private int unreadableLine;

    private S3CredentialsFile(String file) {
        this.file = file;
    }

    static S3Credentials parse(String text, String file) throws IOException {
        S3CredentialsFile parser = new S3CredentialsFile(file);
        for (String line : SPACE.matcher(text).replaceAll(" ").lines().toList()) {
            parser.readLine(line.strip(), line.length() - line.stripLeading().length());
        }
        return parser.credentials();
    }

    private void readLine(String line, int indent) throws IOException {
        lineNumber++;
        if (line.isEmpty() || line.startsWith("#") || line.startsWith(";")) {
            return;
        }
        Matcher profile = PROFILE.matcher(line);
        if (profile.matches()) {
            isInDefault = profile.group(1).strip().equals("default");
            groupIndent = NO_GROUP;
            unreadableLine = 0;
        } else if (isInDefault && indent <= groupIndent) {
            readSetting(line, indent);
        }
    }

    private void readSetting(String line, int indent) throws IOException {
        Matcher setting = SETTING.matcher(line);
        if (!setting.matches()) {
            unreadableLine = lineNumber;
            return;
        }
        String name = setting.group(1).strip().toLowerCase(Locale.ROOT);
        String written = TRAILING_COMMENT.matcher(setting.group(2).strip()).replaceFirst("").strip();
        String value = QUOTED.matcher(written).replaceFirst("$2");
        // a secret may start with '#', but contains no space
        boolean isEmpty = value.isEmpty() || value.startsWith("# ") || value.startsWith("; ");
        groupIndent = isEmpty && !KEYS.contains(name) ? indent : NO_GROUP;
        if (KEYS.contains(name) && !isEmpty) {
            String earlier = values.put(name, value);
            if (unreadableLine > 0 && earlier != null && !earlier.equals(value)) {
                throw new IOException(file + ", line " + unreadableLine + ": expected [PROFILE] or NAME = VALUE before the second " + name
                        + "; correct the line, or start it with #");
            }
        }
    }

    private S3Credentials credentials() throws IOException {
        String accessKey = values.get(ACCESS_KEY);
        String secretKey = values.get(SECRET_KEY);
        if (accessKey == null || secretKey == null) {
            throw new IOException(
                    file + " lacks the line 'aws_access_key_id = KEY' or 'aws_secret_access_key = KEY'; add both below [default]");
        }
        S3Credentials credentials = new S3Credentials(accessKey, secretKey, values.get(values.containsKey(TOKEN) ? TOKEN : LEGACY_TOKEN));
        if (!credentials.isPrintable()) {
            throw new IOException("a key in " + file + " contains a space or a character that is not ASCII; copy it again");
        }
        return credentials;
    }
}
