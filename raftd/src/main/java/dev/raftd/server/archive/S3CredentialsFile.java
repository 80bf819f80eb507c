package dev.raftd.server.archive;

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
    private static final Pattern PROFILE = Pattern.compile("\\[([^]]*)].*", Pattern.DOTALL);
    private static final Pattern SETTING = Pattern.compile("([^=:\\[]+)[=:](.*)", Pattern.DOTALL);
    private static final Pattern TRAILING_COMMENT = Pattern.compile(" [#;].*", Pattern.DOTALL);
    private static final Pattern QUOTED = Pattern.compile("^([\"'])(.*)\\1$");
    /// Includes the no-break space of web pages, and the byte order mark of an appended file.
    private static final Pattern SPACE = Pattern.compile("[\\h\\x{feff}]");

    private final String file;
    private final Map<String, String> values = new HashMap<>();
    private int lineNumber;
    private boolean isInDefault = true;
    /// The last setting of this profile, or empty. A line that is indented further belongs to it.
    private String parent = "";
    private int parentIndent;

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
        if (line.startsWith("[")) {
            Matcher profile = PROFILE.matcher(line);
            if (!profile.matches()) {
                throw invalid("the name of the profile lacks its ']'; add it");
            }
            isInDefault = profile.group(1).strip().equals("default");
            parent = "";
        } else if (isInDefault) {
            readSetting(line, indent);
        }
    }

    private void readSetting(String line, int indent) throws IOException {
        boolean isNested = !parent.isEmpty() && indent > parentIndent;
        if (isNested && !KEYS.contains(parent)) {
            return;
        }
        Matcher setting = SETTING.matcher(line);
        String name = setting.matches() ? setting.group(1).strip().toLowerCase(Locale.ROOT) : "";
        if (isNested && !KEYS.contains(name)) {
            throw invalid("the indented line continues " + parent + "; write each setting on one line, without indentation");
        }
        if (name.isEmpty()) {
            throw invalid("expected [PROFILE] or NAME = VALUE; correct the line, or start it with #");
        }
        parent = name;
        parentIndent = indent;
        String written = TRAILING_COMMENT.matcher(setting.group(2).strip()).replaceFirst("").strip();
        String value = QUOTED.matcher(written).replaceFirst("$2");
        // a secret may start with '#', but contains no space
        boolean isComment = value.startsWith("# ") || value.startsWith("; ");
        if (KEYS.contains(name) && !value.isEmpty() && !isComment) {
            String earlier = values.put(name, value);
            if (earlier != null && !earlier.equals(value)) {
                throw invalid("the default profile already has another " + name + "; remove one of them");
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

    private IOException invalid(String fault) {
        return new IOException(file + ", line " + lineNumber + ": " + fault);
    }
}
