package dev.raftd.server.start.command;

import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.settings.OptionValues;
import dev.raftd.text.PrintedCommand;
import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.Certificates;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Trust;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `raftd certs`: creates a CA and certificates.
@Command(name = "certs", mixinStandardHelpOptions = true, description = {"Creates a CA and certificates for a small cluster.",
        "Writes ca.crt, ca.key, NAME.crt and NAME.key, readable only by their owner. If the directory already has a CA, that CA signs "
                + "the new certificates.",
        "A member or client needs ca.crt and its own two files. Keep ca.key private: it can create a certificate for any user."})
final class CertsCommand implements Callable<Integer> {
    private static final int DAYS_MAX = 36_500;
    private static final int AUTHORITY_DAYS_MIN = 3_650;
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");
    /// X.509 limits a common name to 64 characters.
    private static final Pattern NAME = Pattern.compile("\\w[\\w.@:+-]{0,63}");
    private static final Pattern DNS_NAME = Pattern.compile("(\\*\\.)?([\\w-]{1,63}\\.){0,126}(?!\\d+$)[\\w-]{1,63}");
    private static final Pattern ADDRESS = Pattern.compile("(\\d+\\.){3}\\d+|[0-9a-f.]*:[0-9a-f:.]*");

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Option(names = "--dir", paramLabel = "DIR", description = "Directory for the files (default: certs).")
    private String dir = "certs";

    @Option(names = "--member", paramLabel = "NAME=HOST[,HOST...]", description = {
            "Create a member's certificate for these host names and addresses, and for localhost, 127.0.0.1 and ::1. It serves for both "
                    + "ports and for connecting to peers. Repeatable."})
    private List<String> members = new ArrayList<>();

    @Option(names = "--client", paramLabel = "NAME", description = {
            "Create a client certificate for the user NAME, which becomes its common name. Repeatable."})
    private List<String> clients = new ArrayList<>();

    @Option(names = "--anonymous-client", paramLabel = "NAME", description = {
            "Create a client certificate without a common name, as the JSON gateway at /v3 requires while authentication is enabled. "
                    + "Repeatable."})
    private List<String> anonymousClients = new ArrayList<>();

    @Option(names = "--renew", paramLabel = "NAME", description = {
            "Replace NAME.crt and NAME.key with a new pair that has the same names and usages. Repeatable."})
    private List<String> renewed = new ArrayList<>();

    @Option(names = "--replace", description = "Replace existing certificates, for example to change their hosts. Never replaces the CA.")
    private boolean replace;

    @Option(names = "--days", paramLabel = "N", description = {
            "Days until the certificates expire (default: 365). A new CA is valid for at least ten years."})
    private int days = 365;

    @Override
    public Integer call() throws UsageException {
        if (days < 1 || days > DAYS_MAX) {
            throw new UsageException("--days: " + days + " is out of range; use 1 to " + DAYS_MAX);
        }
        CertificateDirectory directory = new CertificateDirectory(OptionValues.path("--dir", dir));
        Map<String, CertificateRequest> requests = requests(directory);
        PrintWriter out = spec.commandLine().getOut();
        Credentials authority = directory.authority();
        if (authority == null) {
            authority = directory.createAuthority(Duration.ofDays(Math.max(days, AUTHORITY_DAYS_MIN)));
            out.println("created " + describe(CertificateDirectory.AUTHORITY, "CA", authority.leaf()));
        }
        for (Map.Entry<String, CertificateRequest> request : requests.entrySet()) {
            String verb = directory.has(request.getKey()) ? "replaced " : "created ";
            Credentials issued = request.getValue().issue(authority);
            directory.write(request.getKey(), issued);
            out.println(verb + describe(request.getKey(), purpose(request.getValue()), issued.leaf()));
        }
        if (requests.values().stream().findFirst().orElseThrow().notAfter().minus(Duration.ofDays(1))
                .isAfter(Trust.expiry(authority.leaf()))) {
            spec.commandLine().getErr().println("raftd: warning: the CA expires on " + expiryDate(authority.leaf())
                    + ", and its certificates stop working then; create a new CA in another directory before that day");
        }
        requests.forEach((name, request) -> printFlags(out, name, request));
        out.flush();
        return ExitStatus.OK;
    }

    /// Checks all arguments, so that a mistake in one of them writes no file.
    private Map<String, CertificateRequest> requests(CertificateDirectory directory) throws UsageException {
        Duration validity = Duration.ofDays(days);
        Map<String, CertificateRequest> requests = new LinkedHashMap<>();
        for (String member : members) {
            String[] parts = member.split("=", 2);
            String name = name("--member", parts[0]);
            if (name.equals("root")) {
                throw new UsageException("--member: a certificate named root would act as the user root; use another name");
            }
            add(requests, name, CertificateRequest.member(name, parts.length == 1 ? LOOPBACK : hosts(parts[1]), validity));
        }
        for (String client : clients) {
            add(requests, name("--client", client), CertificateRequest.client(client, validity));
        }
        for (String client : anonymousClients) {
            add(requests, name("--anonymous-client", client), CertificateRequest.client("", validity));
        }
        for (String name : requests.keySet()) {
            if (!replace && directory.has(name)) {
                throw new UsageException(
                        Path.of(dir, name) + ".crt or its key already exists; leave out " + name + ", renew it with '--renew "
                                + name + "', or add --replace");
            }
        }
        for (String name : renewed) {
            add(requests, name, renewal(directory.certificateToRenew(name("--renew", name)), validity));
        }
        if (requests.isEmpty()) {
            throw new UsageException("no certificate was requested; add --member NAME=HOST, --client NAME or --renew NAME");
        }
        return requests;
    }

    private static void add(Map<String, CertificateRequest> requests, String name, CertificateRequest request) throws UsageException {
        if (requests.put(name, request) != null) {
            throw new UsageException("the name " + name + " is used twice; give each certificate its own name");
        }
    }

    private static CertificateRequest renewal(X509Certificate old, Duration validity) {
        List<String> hosts = Stream
                .concat(Certificates.dnsNames(old).stream(), Certificates.addresses(old).stream().map(InetAddress::getHostAddress))
                .toList();
        String name = Certificates.commonName(old);
        return hosts.isEmpty() ? CertificateRequest.client(name, validity) : CertificateRequest.member(name, hosts, validity);
    }

    private static String name(String option, String name) throws UsageException {
        if (!NAME.matcher(name).matches()) {
            throw new UsageException(option + ": '" + name
                    + "' is not a valid name; use up to 64 letters, digits and the characters _ . @ : + -, starting with a letter or digit");
        }
        if (name.equalsIgnoreCase(CertificateDirectory.AUTHORITY)) {
            throw new UsageException(option + ": the name '" + name + "' belongs to the CA; for a new CA, use another directory");
        }
        return name;
    }

    private static List<String> hosts(String list) throws UsageException {
        List<String> hosts = new ArrayList<>();
        for (String given : list.split(",", -1)) {
            String host = given.strip().toLowerCase(Locale.ROOT).replaceFirst("^\\[(.*)]$", "$1");
            if (!DNS_NAME.matcher(host).matches() && !isAddress(host)) {
                throw new UsageException("--member: '" + given
                        + "' is not the name or address of a host; write it without scheme and port, such as db1.example.com or 10.0.0.1");
            }
            hosts.add(host);
        }
        return Stream.concat(hosts.stream(), LOOPBACK.stream()).distinct().toList();
    }

    private static boolean isAddress(String host) {
        try {
            return ADDRESS.matcher(host).matches() && !InetAddress.ofLiteral(host).isAnyLocalAddress();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static String purpose(CertificateRequest request) {
        if (!request.hosts().isEmpty()) {
            return "member at " + String.join(", ", request.hosts());
        }
        return request.commonName().isEmpty() ? "client without a user name" : "user " + request.commonName();
    }

    private String describe(String name, String purpose, X509Certificate certificate) {
        return Path.of(dir, name) + ".crt and " + name + ".key: " + purpose + "; valid until " + expiryDate(certificate);
    }

    private static LocalDate expiryDate(X509Certificate certificate) {
        return LocalDate.ofInstant(Trust.expiry(certificate), ZoneOffset.UTC);
    }

    private void printFlags(PrintWriter out, String name, CertificateRequest request) {
        String authority = shellWord(CertificateDirectory.AUTHORITY + ".crt");
        String certificate = shellWord(name + ".crt");
        String key = shellWord(name + ".key");
        out.println();
        if (request.hosts().isEmpty()) {
            out.println("Flags for raftctl and etcdctl as " + name + ":");
            out.println("  --cacert " + authority + " --cert " + certificate + " --key " + key);
        } else {
            out.println("Flags for member " + name + ", with https:// URLs:");
            out.println(
                    "  --cert-file " + certificate + " --key-file " + key + " --trusted-ca-file " + authority + " --client-cert-auth \\");
            out.println("  --peer-cert-file " + certificate + " --peer-key-file " + key + " --peer-trusted-ca-file " + authority
                    + " \\");
            out.println("  --peer-client-cert-auth");
        }
    }

    private String shellWord(String file) {
        return PrintedCommand.quote(Path.of(dir, file).toString());
    }
}
