package dev.raftd.ctl.devcluster;

import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.TlsFiles;
import dev.raftd.ctl.client.TlsFiles.NamedFile;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.system.PrivateFiles;
import dev.raftd.text.PrintedCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The certificates of `raftctl dev --tls`: one for each member, and one for the user root.
record DevCertificates(Path dir) {
    private static final String CLIENT = "root";

    static DevCertificates in(Path clusterDir) {
        return new DevCertificates(clusterDir.toAbsolutePath().resolve("certs"));
    }

    boolean exist() {
        return Files.isDirectory(dir);
    }

    /// Runs `raftd certs`. It keeps an existing CA and renews the other certificates, so that an old cluster still starts.
    void create(Path raftd, int members) throws IOException, InterruptedException, CommandException {
        List<String> command = new ArrayList<>(
                List.of(raftd.toString(), "certs", "--dir", dir.toString(), "--replace", "--client", CLIENT));
        for (int id = 1; id <= members; id++) {
            command.addAll(List.of("--member", "member-" + id));
        }
        Process process = new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.waitFor() != 0) {
            throw new CommandException(ExitCode.IO_ERROR, "raftd_exited", "the certificates were not created: " + errors,
                    "fix the cause and start again");
        }
    }

    /// The flags of `raftd start` for mutual TLS on both ports.
    List<String> memberFlags(int id) {
        List<String> flags = new ArrayList<>();
        for (String prefix : List.of("--", "--peer-")) {
            flags.addAll(List.of(prefix + "cert-file=" + dir.resolve("member-" + id + ".crt"),
                    prefix + "key-file=" + dir.resolve("member-" + id + ".key"), prefix + "trusted-ca-file=" + dir.resolve("ca.crt"),
                    prefix + "client-cert-auth"));
        }
        return flags;
    }

    TlsFiles clientFiles() {
        return new TlsFiles(new TlsFiles.Options(new NamedFile("--cacert", dir.resolve("ca.crt")),
                new NamedFile("--cert", dir.resolve(CLIENT + ".crt")), new NamedFile("--key", dir.resolve(CLIENT + ".key")), false));
    }

    /// Writes a shell script with the variables that connect raftctl and etcdctl to the cluster.
    Path writeEnvironment(List<Endpoint> endpoints) throws IOException {
        List<String> lines = new ArrayList<>();
        // the terminal may have a login for another cluster
        lines.add("unset RAFTCTL_USER RAFTCTL_PASSWORD ETCDCTL_USER ETCDCTL_PASSWORD");
        for (String prefix : List.of("export RAFTCTL_", "export ETCDCTL_")) {
            lines.add(prefix + "ENDPOINTS=" + endpoints.stream().map(Endpoint::url).collect(Collectors.joining(",")));
            lines.add(prefix + "CACERT=" + PrintedCommand.quote(dir.resolve("ca.crt").toString()));
            lines.add(prefix + "CERT=" + PrintedCommand.quote(dir.resolve(CLIENT + ".crt").toString()));
            lines.add(prefix + (prefix.contains("RAFTCTL") ? "KEY_FILE=" : "KEY=")
                    + PrintedCommand.quote(dir.resolve(CLIENT + ".key").toString()));
        }
        return PrivateFiles.write(dir.resolveSibling("env"), lines);
    }
}
