import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Trains the AOT caches of a distribution: raftctl runs commands on a cluster, and it and member 1 write their caches when they exit.
/// Member 1 is trained in its second process, so that the cache has the code of a restart. It uses TLS and clear text.
/// Without a cache, a program only starts more slowly, so a failed training prints a line but does not fail the build.
final class Training implements AutoCloseable {
    private static final int START_SECONDS_MAX = 60;
    private static final int RUN_SECONDS_MAX = 120;
    private static final String READY = "ready to serve client requests";
    /// The output of `version` shows that all commands before it have run.
    private static final String VERSION = "(?m)^raftctl [0-9]";
    private static final String PASSWORD = "training";
    private static final String KEYTOOL = "-genkeypair -alias ca -keyalg RSA -keysize 2048 -sigalg SHA256withRSA -dname CN=training"
            + " -validity 3650 -ext bc:c -ext san=ip:127.0.0.1 -keystore ca.p12 -storepass " + PASSWORD;
    private static final String MEMBER = " --snapshot-log-size 12MiB --cert-file ca.crt --key-file ca.key"
            + " --trusted-ca-file ca.crt --client-cert-auth --peer-cert-file peer.crt --peer-key-file peer.key"
            + " --peer-trusted-ca-file ca.crt --listen-client ";
    /// `bench get` first writes its keys. That leaves a snapshot, an index file and a log to replay.
    private static final String FILL = """
            bench get --grpc --keep --keys 2400 --size 8192 --clients 32 --warmup 1ms --duration 100ms
            version
            """;
    private static final String COMMANDS = """
            put training-key value
            get training-key
            get training-key -o json
            ls training
            get --prefix training
            export training
            del --prefix none
            status
            members
            log
            ready
            del training-key
            version
            """;
    /// The load on member 1, as a follower and then as the leader. It is not part of raftctl's training, because the JVM loads every class
    /// of its cache at each start. The JVM optimizes a method late unless it did so in the training, so with half of this load, a member
    /// answers single requests about 15 % more slowly for minutes.
    private static final String LOAD = """
            transfer 2
            bench put --grpc --clients 32 --warmup 1ms --duration 2s
            transfer 1
            endpoint status
            bench get --clients 8 --warmup 1ms --duration 1s
            bench get --grpc --clients 32 --warmup 1ms --duration 2s
            bench put --grpc --clients 64 --warmup 1ms --duration 4s
            """;
    /// The JVM's defaults, because the cache has profiles only for the methods that the training has optimized.
    private static final String EAGER = " -XX:Tier2InvokeNotifyFreqLog=11 -XX:Tier2BackedgeNotifyFreqLog=14";
    /// The load that resembles Kubernetes lasts this long in each role. Most of its clients use member 1, and the others member 2.
    private static final int TYPICAL_SECONDS = 7;
    private static final int TYPICAL_CLIENTS = 12;
    private static final int TYPICAL_CLIENTS_ELSEWHERE = 3;
    /// The programs that only take part leave the processor to the trained ones.
    private static final String UNTRAINED = "-XX:TieredStopAtLevel=1 -XX:-BytecodeVerificationRemote";

    private final Path bin;
    private final Path work;
    private final List<Process> processes = new ArrayList<>();

    private record Run(Process process, Path log) {}

    /// @param work an empty directory, which receives the caches
    Training(Path bin, Path work) {
        this.bin = bin;
        this.work = work;
    }

    void run() throws IOException, InterruptedException {
        if (!createCertificates()) {
            return;
        }
        List<String> urls = freeUrls(7);
        String secureUrl = secure(urls.get(6));
        String member = "etcd --peers 1=%s,2=%s,3=%s".formatted(secure(urls.get(3)), secure(urls.get(4)), urls.get(5)) + MEMBER;
        String first = member + urls.get(0) + "," + secureUrl + " --id 1 --name m1";
        Run founder = start("raftd", UNTRAINED, first);
        Run second = start("raftd", UNTRAINED, member + urls.get(1) + " --id 2 --name m2");
        Run third = start("raftd", UNTRAINED, member + urls.get(2) + " --id 3 --name m3");
        Run raftctl = start("raftctl", trained("raftctl"), "-e " + String.join(",", urls.subList(0, 3)));
        Run load = start("raftctl", UNTRAINED, "-e " + urls.get(0));
        awaitOutput(founder, READY);
        awaitOutput(second, READY);
        awaitOutput(third, READY);
        type(load, FILL);
        awaitOutput(load, VERSION);
        type(raftctl, COMMANDS);
        awaitOutput(raftctl, VERSION);
        awaitOutput(founder, "saved the snapshot");
        founder.process.destroy();
        finish(founder, "raftd");
        Run raftd = start("raftd", trained("raftd") + EAGER, first);
        awaitOutput(raftd, READY);
        // the restarted member is a follower, and the load makes it the leader
        finish(typicalCalls(secureUrl, urls.get(1)), "raftd");
        type(load, LOAD);
        finish(load, "raftd");
        finish(typicalCalls(secureUrl, urls.get(1)), "raftd");
        // Writing a cache takes one processor, so both are written together, and after the load.
        System.out.println("Writing the caches");
        List.of(raftd, second, third).forEach(run -> run.process.destroy());
        finish(raftctl, "raftctl");
        finish(raftd, "raftd");
    }

    Path cache(String program) {
        return work.resolve(program + ".aot");
    }

    /// The JVM option with which a program writes its cache at exit.
    private static String trained(String program) {
        return "-XX:AOTCacheOutput=" + program + ".aot";
    }

    private Run start(String program, String javaOptions, String arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(bin.resolve(program).toString()));
        command.addAll(List.of(arguments.split(" ")));
        return start(command, Map.of(program.toUpperCase(Locale.ROOT) + "_JAVA_OPTS", javaOptions));
    }

    /// Member 1 uses both usual kinds of keys: it serves clients with the RSA key of the CA, and peers with an ECDSA key.
    private boolean createCertificates() throws IOException, InterruptedException {
        try {
            finish(runtimeTool("keytool", KEYTOOL), "raftd");
            KeyStore store = KeyStore.getInstance(work.resolve("ca.p12").toFile(), PASSWORD.toCharArray());
            writePem("ca.crt", "CERTIFICATE", store.getCertificate("ca").getEncoded());
            writePem("ca.key", "PRIVATE KEY", store.getKey("ca", PASSWORD.toCharArray()).getEncoded());
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            System.out.println("raftd may start slower: its AOT training has no certificate: " + e.getMessage());
            return false;
        }
        finish(start("raftd", UNTRAINED, "certs --dir . --member peer=127.0.0.1"), "raftd");
        return Files.exists(work.resolve("peer.crt"));
    }

    private void writePem(String file, String label, byte[] der) throws IOException {
        Files.writeString(work.resolve(file),
                "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label + "-----\n");
    }

    private static String secure(String url) {
        return url.replace("http:", "https:");
    }

    /// Transactions, watches and renewals, which `raftctl bench` does not send.
    private Run typicalCalls(String url, String otherUrl) throws IOException {
        String tls = "-Djavax.net.ssl.keyStore=ca.p12 -Djavax.net.ssl.keyStorePassword=" + PASSWORD
                + " -Djavax.net.ssl.trustStore=ca.p12 -Djavax.net.ssl.trustStorePassword=" + PASSWORD;
        String clients = (" " + url).repeat(TYPICAL_CLIENTS) + (" " + otherUrl).repeat(TYPICAL_CLIENTS_ELSEWHERE);
        return runtimeTool("java", "-XX:TieredStopAtLevel=1 " + tls + " dev.raftd.server.start.TypicalCalls " + TYPICAL_SECONDS + clients);
    }

    private Run runtimeTool(String name, String arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(bin.resolveSibling("runtime/bin/" + name).toString()));
        command.addAll(List.of(arguments.split(" ")));
        return start(command, Map.of("CLASSPATH", bin.resolveSibling("lib/raftd.jar").toString()));
    }

    private Run start(List<String> command, Map<String, String> variables) throws IOException {
        Path log = work.resolve(processes.size() + ".log");
        ProcessBuilder builder = new ProcessBuilder(command).directory(work.toFile()).redirectErrorStream(true)
                .redirectOutput(log.toFile());
        // the builder's variables may name the data, a user or certificates of another cluster
        builder.environment().keySet().removeIf(name -> name.matches("(RAFTD|RAFTCTL|ETCD|ETCDCTL)_.*") || isJavaVariable(name));
        builder.environment().putAll(variables);
        processes.add(builder.start());
        return new Run(processes.getLast(), log);
    }

    /// Whether every JVM takes options from this variable.
    static boolean isJavaVariable(String name) {
        return name.matches("JAVA_TOOL_OPTIONS|(JDK)?_JAVA_OPTIONS");
    }

    /// Also returns if the process ends or hangs, because each program can be trained without the other.
    private static void awaitOutput(Run run, String regex) throws IOException, InterruptedException {
        Pattern pattern = Pattern.compile(regex);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS_MAX);
        while (!pattern.matcher(Files.readString(run.log)).find() && System.nanoTime() < deadline) {
            if (run.process.waitFor(50, TimeUnit.MILLISECONDS)) {
                return;
            }
        }
    }

    private static void type(Run shell, String commands) {
        try {
            shell.process.outputWriter().append(commands).flush();
        } catch (IOException exited) {
            // finish() reports the exit status
        }
    }

    /// Ends the input of a process, waits for its exit, and reports a failure.
    ///
    /// @param program the one whose cache depends on this process
    private void finish(Run run, String program) throws IOException, InterruptedException {
        try {
            run.process.getOutputStream().close();
        } catch (IOException exited) {
            // reported below
        }
        if (!run.process.waitFor(RUN_SECONDS_MAX, TimeUnit.SECONDS)) {
            kill(run.process);
            Files.deleteIfExists(cache(program)); // it may be incomplete
        }
        if (run.process.exitValue() != 0) {
            String lastLine = Files.readString(run.log).lines().filter(line -> !line.contains(".aot"))
                    .reduce("it printed nothing", (_, line) -> line);
            System.out.printf("%s may start slower: its AOT training ended with status %d: %s%n", program, run.process.exitValue(),
                    lastLine);
        }
    }

    /// A trained program writes its cache in a child process.
    private static void kill(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        processes.forEach(Training::kill);
    }

    /// Keeps each port open until all are chosen, so that they differ.
    private static List<String> freeUrls(int count) throws IOException {
        if (count == 0) {
            return List.of();
        }
        try (ServerSocket socket = new ServerSocket(0)) {
            return Stream.concat(Stream.of("http://127.0.0.1:" + socket.getLocalPort()), freeUrls(count - 1).stream()).toList();
        }
    }
}
