package dev.raftd.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A Patroni process with the PostgreSQL server that it manages.
public final class PatroniNode implements AutoCloseable {
    /// The smallest TTL that all versions of Patroni accept. It must cover one loop and two retry timeouts.
    public static final int TTL_SECONDS = 20;
    public static final String LEADER_KEY = "/service/test/leader";
    private static final Path POSTGRES = Path.of("/usr/lib/postgresql");
    /// PostgreSQL refuses to run as root.
    private static final String USER = "postgres";
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    public final String name;
    private final Path binaries;
    private final Path home;
    private final Path config;
    private final int postgresPort;
    private final Member patroni;

    /// @param hosts the client addresses of the store, as `host:port,host:port`
    public PatroniNode(String name, Path dir, String hosts) throws IOException {
        this.name = name;
        binaries = postgresBinaries().orElseThrow();
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
        home = Files.createDirectory(dir.resolve(name));
        List<Integer> ports = Dist.freePorts(2);
        postgresPort = ports.getLast();
        String api = "127.0.0.1:" + ports.getFirst();
        String database = "127.0.0.1:" + postgresPort;
        config = Files.writeString(home.resolve("patroni.yml"), String.join("\n",
                "scope: test",
                "name: " + name,
                "restapi: {listen: '" + api + "', connect_address: '" + api + "'}",
                storeSetting(hosts),
                "watchdog: {mode: 'off'}",
                "bootstrap:",
                "  dcs: {ttl: " + TTL_SECONDS + ", loop_wait: 1, retry_timeout: 9}",
                "  initdb: [no-sync, {auth: trust}, {locale: C}]",
                "postgresql:",
                "  listen: '" + database + "'",
                "  connect_address: '" + database + "'",
                "  bin_dir: '" + binaries + "'",
                "  data_dir: '" + home.resolve("data") + "'",
                "  pgpass: '" + home.resolve("pgpass") + "'",
                "  authentication: {superuser: {username: postgres}, replication: {username: replicator, password: test}}",
                "  basebackup: [no-sync, {checkpoint: fast}]",
                "  parameters: {unix_socket_directories: '', fsync: 'off', shared_buffers: 16MB}"));
        List<String> command = new ArrayList<>(List.of("env", "--chdir=" + home, "patroni", config.toString()));
        if (IS_ROOT) {
            Files.setOwner(home, home.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER));
            command.addAll(0, List.of("setpriv", "--reuid", USER, "--regid", USER, "--init-groups"));
        }
        patroni = new Member(0, "http://" + api, dir.resolve(name + ".log"), command, Map.of("HOME", home.toString()));
    }

    public static void assumeInstalled() throws IOException {
        KubernetesTools.assumeInstalled("patroni", "patronictl");
        assumeTrue(postgresBinaries().isPresent(), "PostgreSQL is not installed; .ci/install-tools installs it");
    }

    private static Optional<Path> postgresBinaries() throws IOException {
        if (!Files.isDirectory(POSTGRES)) {
            return Optional.empty();
        }
        try (Stream<Path> versions = Files.list(POSTGRES)) {
            return versions.map(version -> version.resolve("bin")).filter(bin -> Files.isExecutable(bin.resolve("initdb")))
                    .max(Comparator.naturalOrder());
        }
    }

    private static String storeSetting(String hosts) {
        return "etcd3: {hosts: '" + hosts + "'}";
    }

    public void start() throws IOException {
        patroni.start();
    }

    /// Changes only the configuration file.
    public void configureStore(String hosts) throws IOException {
        Files.writeString(config, Files.readString(config).replaceFirst("(?m)^etcd3: .*", storeSetting(hosts)));
    }

    /// Returns when Patroni has read its configuration file again.
    public void reload() throws IOException, InterruptedException {
        int earlier = log().length();
        KubernetesTools.output(List.of("kill", "-HUP", Long.toString(patroni.pid())));
        awaitLog(earlier, "Reloading PostgreSQL configuration");
    }

    /// Returns when the new process has completed a cycle. PostgreSQL keeps running only if the cluster is paused.
    public void restart() throws IOException, InterruptedException {
        patroni.stop();
        int earlier = log().length();
        patroni.start();
        awaitLog(earlier, "no action. I am (" + name + ")");
    }

    private void awaitLog(int offset, String text) {
        RealCluster.await(name + " to log '" + text + "'", () -> log().indexOf(text, offset) >= 0, this::log);
    }

    /// Runs a command that must succeed, on the store in this node's configuration file.
    public String patronictl(String... words) throws IOException, InterruptedException {
        return KubernetesTools.output(Stream.concat(Stream.of("patronictl", "-c", config.toString()), Stream.of(words)).toList());
    }

    public String log() throws IOException {
        return patroni.output();
    }

    public static String logs(List<PatroniNode> nodes) {
        return Member.outputs(nodes.stream().map(node -> node.patroni).toList());
    }

    /// The result of a statement; empty if it fails, for example because the server is not running yet.
    public String sql(String statement) throws IOException, InterruptedException {
        return Dist.run("", List.of(binaries.resolve("psql").toString(), "-XAtw", "-h", "127.0.0.1", "-p", Integer.toString(postgresPort),
                "-U", "postgres", "-c", statement)).out().strip();
    }

    public boolean isPrimary() throws IOException, InterruptedException {
        return sql("select pg_is_in_recovery()").equals("f");
    }

    /// Kills Patroni and PostgreSQL, as a power cut would.
    public void kill() throws IOException {
        patroni.close();
        // Patroni detaches the server from itself
        Path pidFile = home.resolve("data/postmaster.pid");
        if (Files.exists(pidFile)) {
            ProcessHandle.of(Long.parseLong(Files.readAllLines(pidFile).getFirst())).ifPresent(PatroniNode::killWithChildren);
            Files.deleteIfExists(pidFile);
        }
    }

    private static void killWithChildren(ProcessHandle server) {
        Stream.concat(Stream.of(server), server.descendants()).toList().forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() throws IOException {
        kill();
    }
}
