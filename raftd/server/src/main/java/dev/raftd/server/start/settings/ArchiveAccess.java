package dev.raftd.server.start.settings;

import static dev.raftd.server.start.settings.SettingTable.*;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.archive.DirectoryTarget;
import dev.raftd.server.lifecycle.archive.s3.S3Credentials;
import dev.raftd.server.lifecycle.archive.s3.S3PodIdentity;
import dev.raftd.server.lifecycle.archive.s3.S3Proxies;
import dev.raftd.server.lifecycle.archive.s3.S3Settings;
import dev.raftd.server.lifecycle.archive.s3.S3Target;
import dev.raftd.server.lifecycle.archive.s3.S3WebIdentity;
import dev.raftd.tls.Pem;
import dev.raftd.tls.PemException;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Opens an archive, for a member and for the commands that read one.
public final class ArchiveAccess {
    public static final List<Setting<String>> SETTINGS = List.of(BACKUP_S3_ENDPOINT, BACKUP_S3_REGION, BACKUP_S3_ACCESS_KEY,
            BACKUP_S3_SECRET_KEY, BACKUP_S3_CREDENTIALS_FILE, BACKUP_S3_CA_FILE);
    private static final Map<Setting<?>, List<String>> AWS_VARIABLES = Map.of(BACKUP_S3_ENDPOINT,
            List.of("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"), BACKUP_S3_REGION, List.of("AWS_REGION", "AWS_DEFAULT_REGION"),
            BACKUP_S3_ACCESS_KEY, List.of("AWS_ACCESS_KEY_ID"), BACKUP_S3_SECRET_KEY, List.of("AWS_SECRET_ACCESS_KEY"));
    /// The domains of Amazon's separate partitions, by the first word of a region.
    private static final Map<String, String> DOMAINS = Map.of("cn", "amazonaws.com.cn", "eusc", "amazonaws.eu");
    /// A region for each partition that the global hosts do not serve.
    private static final Map<String, String> PARTITION_REGIONS = Map.of("aws-cn", "cn-north-1", "aws-us-gov", "us-gov-west-1", "aws-eusc",
            "eusc-de-east-1");
    private static final int PORT_MAX = 65_535;
    private static final String ROLE = "AWS_ROLE_ARN";
    private static final String TOKEN_FILE = "AWS_WEB_IDENTITY_TOKEN_FILE";

    private final Function<Setting<?>, String> given;
    private final Map<String, String> variables;

    /// @param given the text of each of the [#SETTINGS], empty if it has none
    public ArchiveAccess(Function<Setting<?>, String> given, Map<String, String> variables) {
        this.given = given;
        this.variables = variables;
    }

    /// The variables of Amazon's tools that stand in for a setting, in the order of priority.
    static List<String> awsVariables(Setting<?> setting) {
        return AWS_VARIABLES.getOrDefault(setting, List.of());
    }

    /// Whether the text is a URL rather than a path. A URL with one slash missing does not become a directory named `s3:`.
    public static boolean isUrl(String location) {
        return location.matches("(?is)(s3:|[a-z][a-z0-9+.-]*:/).*");
    }

    /// Takes missing options from the variables of `raftd start`, so that a command in a member's environment reaches the same server.
    public ArchiveAccess withMemberVariables() {
        boolean hasKey = has(BACKUP_S3_ACCESS_KEY) || has(BACKUP_S3_SECRET_KEY);
        return new ArchiveAccess(setting -> {
            boolean conflicts = setting.has(Setting.Trait.SECRET)
                    ? has(BACKUP_S3_CREDENTIALS_FILE)
                    : hasKey && setting.equals(BACKUP_S3_CREDENTIALS_FILE);
            return has(setting) || conflicts ? given.apply(setting) : variable(Dialect.RAFTD.variable(setting.name()));
        }, variables);
    }

    private boolean has(Setting<?> setting) {
        return isSet(given.apply(setting));
    }

    /// The given value, or else that of Amazon's variable, or else an empty text.
    private String value(Setting<?> setting) {
        return has(setting) ? given.apply(setting) : variable(awsVariables(setting).toArray(String[]::new));
    }

    /// The value of the first variable that is set, or else an empty text.
    private String variable(String... names) {
        return Stream.of(names).map(name -> variables.getOrDefault(name, "")).filter(ArchiveAccess::isSet).findFirst().orElse("");
    }

    /// Checks the location and the options. Accesses neither a server nor a directory.
    ///
    /// @param option the option or parameter that gave the location, for errors
    public ArchiveTarget open(String option, String location) throws UsageException {
        return open(option, location, S3Settings.Encryption.DEFAULT);
    }

    ArchiveTarget open(String option, String location, S3Settings.Encryption encryption) throws UsageException {
        if (!isUrl(location)) {
            return new DirectoryTarget(OptionValues.pathAsGiven(option, location));
        }
        Matcher url = Pattern.compile("s3://([^/]*)/*(.*?)/*").matcher(location);
        if (location.matches("(?s)[^/]*//[^/]*[:@].*@.*|[^/]*//[^/]*@.*")) {
            throw new UsageException(option + ": the URL contains credentials; use s3://BUCKET/PREFIX and --backup-s3-credentials-file");
        }
        if (!url.matches()) {
            throw new UsageException(option + ": '" + location + "' is not a directory or s3://BUCKET/PREFIX; "
                    + "the URL of an S3 server belongs in --backup-s3-endpoint");
        }
        String bucket = url.group(1);
        String prefix = url.group(2);
        if (!bucket.matches("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]") || bucket.matches(".*(\\.[.-]|-\\.).*|[0-9]+(\\.[0-9]+){3}")) {
            throw new UsageException(option + ": '" + bucket + "' is not the name of a bucket; "
                    + "use s3://BUCKET/PREFIX, where BUCKET has 3 to 63 lower-case letters, digits, dots and hyphens");
        }
        if (!prefix.isEmpty() && ("/" + prefix + "/").matches(".*(/\\.{0,2}/|[\\p{Cc}?\\\\]).*")) {
            throw new UsageException(option + ": the prefix '" + prefix + "' contains '//', '.', '..', '?', a backslash or a control "
                    + "character; use names separated by single slashes");
        }
        URI server = endpoint();
        return new S3Target(
                new S3Settings(server, region(server), bucket, prefix, keys(), authorities(), new S3Proxies(variables), encryption));
    }

    URI endpoint() throws UsageException {
        String text = value(BACKUP_S3_ENDPOINT);
        if (!isSet(text)) {
            String region = isSet(value(BACKUP_S3_REGION)) ? givenRegion() : partitionRegion();
            return isSet(region) ? amazon("s3", region) : S3Settings.AMAZON;
        }
        return parseEndpoint(has(BACKUP_S3_ENDPOINT) ? "--backup-s3-endpoint" : "AWS_ENDPOINT_URL", text);
    }

    private static URI parseEndpoint(String source, String text) throws UsageException {
        if (text.contains("@")) {
            throw new UsageException(source + ": the URL contains credentials; use --backup-s3-credentials-file for them");
        }
        UsageException invalid = new UsageException(
                source + ": '" + text + "' is not a URL of the form https://HOST[:PORT] or http://HOST[:PORT]");
        try {
            URI uri = new URI(text);
            if (!text.matches("https?://[^/?#]+/?") || uri.getHost() == null || uri.getPort() == 0 || uri.getPort() > PORT_MAX) {
                throw invalid;
            }
            return uri;
        } catch (URISyntaxException e) {
            invalid.initCause(e);
            throw invalid;
        }
    }

    /// Null to ask the server.
    @Nullable
    String region(URI server) throws UsageException {
        if (isSet(value(BACKUP_S3_REGION))) {
            return givenRegion();
        }
        Matcher regional = Pattern.compile("(?:\\.|s3-)([a-z]{2,4}(-[a-z]+){1,2}-[0-9]+)(\\.vpce)?\\.amazonaws\\.")
                .matcher(server.getHost());
        if (server.getHost().matches("(.*\\.)?s3[.-].*") && regional.find()) {
            return regional.group(1);
        }
        return server.getHost().contains(".amazonaws.") ? null : S3Settings.DEFAULT_REGION;
    }

    private String givenRegion() throws UsageException {
        return parseRegion(has(BACKUP_S3_REGION) ? "--backup-s3-region" : "AWS_REGION", value(BACKUP_S3_REGION));
    }

    /// Empty unless the role belongs to a separate partition.
    private String partitionRegion() {
        return PARTITION_REGIONS.getOrDefault(variable(ROLE).strip().replaceFirst("arn:([^:]*):.*", "$1"), "");
    }

    private static URI amazon(String service, String region) {
        return URI.create("https://" + service + "." + region + "." + DOMAINS.getOrDefault(region.split("-", 2)[0], "amazonaws.com"));
    }

    private static String parseRegion(String source, String name) throws UsageException {
        if (!S3Settings.isRegion(name)) {
            throw new UsageException(source + ": '" + name + "' is not a region such as eu-west-1");
        }
        return name;
    }

    private S3Credentials.KeySource keys() throws UsageException {
        if (has(BACKUP_S3_CREDENTIALS_FILE)) {
            if (has(BACKUP_S3_ACCESS_KEY) || has(BACKUP_S3_SECRET_KEY)) {
                throw new UsageException("--backup-s3-credentials-file: the keys are also given as options; use one of the two");
            }
            Path file = OptionValues.path("--backup-s3-credentials-file", value(BACKUP_S3_CREDENTIALS_FILE));
            try {
                S3Credentials.read(file);
            } catch (IOException e) {
                throw new UsageException("--backup-s3-credentials-file: " + e.getMessage());
            }
            return () -> S3Credentials.read(file);
        }
        String access = value(BACKUP_S3_ACCESS_KEY);
        String secret = value(BACKUP_S3_SECRET_KEY);
        if (!isSet(access) && !isSet(secret) && isSet(variable(ROLE, TOKEN_FILE))) {
            return S3WebIdentity.keys(role(), new S3Proxies(variables), InstantSource.system());
        }
        if (!isSet(access) && !isSet(secret) && isSet(variable(S3PodIdentity.URL))) {
            return podIdentity();
        }
        if (!isSet(access) || !isSet(secret)) {
            throw new UsageException("the " + (isSet(access) ? "secret" : "access") + " key for S3 is missing; set AWS_ACCESS_KEY_ID and "
                    + "AWS_SECRET_ACCESS_KEY, or use --backup-s3-credentials-file, or --backup-s3-access-key and --backup-s3-secret-key; "
                    + "for a role, set only " + ROLE + " and " + TOKEN_FILE + ", or " + S3PodIdentity.URL
                    + "; on EKS, give the service account a role, and then replace the pod");
        }
        // a session token belongs to the access key in the same environment
        String token = has(BACKUP_S3_ACCESS_KEY) ? "" : variables.getOrDefault("AWS_SESSION_TOKEN", "");
        S3Credentials credentials = new S3Credentials(access.strip(), secret.strip(), isSet(token) ? token.strip() : null);
        if (!credentials.isPrintable()) {
            throw new UsageException("a key for S3 contains a space or a character that is not ASCII; copy it again");
        }
        return () -> credentials;
    }

    private S3Credentials.KeySource podIdentity() throws UsageException {
        String url = variable(S3PodIdentity.URL).strip();
        String file = variable(S3PodIdentity.TOKEN_FILE);
        UsageException invalid = new UsageException(S3PodIdentity.URL + ": '" + url.replaceFirst("(?s)//.*@", "//(hidden)@")
                + "' is not allowed; use https://, or http:// with a loopback address or that of Amazon's agent, without a login");
        try {
            URI agent = new URI(url);
            if (!S3PodIdentity.isConfidential(agent) || agent.getPort() == 0 || agent.getPort() > PORT_MAX) {
                throw invalid;
            }
            return S3PodIdentity.keys(agent, isSet(file) ? OptionValues.path(S3PodIdentity.TOKEN_FILE, file) : null,
                    variable(S3PodIdentity.TOKEN).strip(), InstantSource.system());
        } catch (URISyntaxException e) {
            invalid.initCause(e);
            throw invalid;
        }
    }

    /// Does not read the token, which another program may write after the member has started.
    S3WebIdentity.Role role() throws UsageException {
        String arn = variable(ROLE).strip();
        String file = variable(TOKEN_FILE);
        if (!isSet(arn) || !isSet(file)) {
            throw new UsageException((isSet(arn) ? TOKEN_FILE : ROLE) + " is missing; a role needs both " + ROLE + " and " + TOKEN_FILE);
        }
        if (!arn.matches("arn:\\p{Graph}+")) {
            throw new UsageException(ROLE + ": '" + arn + "' is not a role such as arn:aws:iam::111122223333:role/raftd");
        }
        String givenSession = variable("AWS_ROLE_SESSION_NAME").strip();
        String session = isSet(givenSession) ? givenSession : "raftd";
        if (!session.matches("[\\w+=,.@-]{2,64}")) {
            throw new UsageException("AWS_ROLE_SESSION_NAME: '" + session + "' is invalid; use 2 to 64 letters, digits or _+=,.@-");
        }
        Path tokenFile = OptionValues.path(TOKEN_FILE, file);
        for (String variable : List.of("AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL")) {
            String url = variable(variable);
            if (isSet(url)) {
                return new S3WebIdentity.Role(arn, session, tokenFile, parseEndpoint(variable, url), authorities());
            }
        }
        return new S3WebIdentity.Role(arn, session, tokenFile, amazonSts(), List.of());
    }

    /// Prefers the member's region to the bucket's, because a private network may reach only its own STS.
    private URI amazonSts() throws UsageException {
        String own = variable("AWS_REGION", "AWS_DEFAULT_REGION");
        if (!isSet(own) && !has(BACKUP_S3_REGION)) {
            return isSet(partitionRegion()) ? amazon("sts", partitionRegion()) : URI.create("https://sts.amazonaws.com");
        }
        return amazon("sts", isSet(own) ? parseRegion("AWS_REGION", own) : givenRegion());
    }

    private List<X509Certificate> authorities() throws UsageException {
        if (!has(BACKUP_S3_CA_FILE)) {
            return List.of();
        }
        Path file = OptionValues.path("--backup-s3-ca-file", value(BACKUP_S3_CA_FILE));
        try {
            return Pem.authorities(RealDisk.readSmallFile(file));
        } catch (PemException e) {
            throw new UsageException("--backup-s3-ca-file: " + file + ": " + e.getMessage());
        } catch (IOException e) {
            throw new UsageException("--backup-s3-ca-file: cannot read " + file + "; check that it exists and is readable");
        }
    }

    private static boolean isSet(String text) {
        return !text.isBlank();
    }
}
