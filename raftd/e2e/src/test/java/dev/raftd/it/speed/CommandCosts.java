package dev.raftd.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.raftd.server.protocol.etcd.EtcdApi.PutRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.RequestOp;
import dev.raftd.server.protocol.etcd.EtcdApi.TxnRequest;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;

/// What the command line's own process costs: for many keys, for one, and with a member that hangs. Each program's command line talks to
/// its own server.
final class CommandCosts {
    private static final List<Integer> SIZES = Stream.of(System.getProperty("commands.keys", "20000,200000").split(",", -1))
            .map(Integer::valueOf).toList();
    private static final int READ_ROUNDS = Integer.getInteger("commands.rounds", 3);
    private static final int SHORT_ROUNDS = 5 * READ_ROUNDS;
    /// The release needs many minutes for more.
    private static final int RELEASE_LEASES_MAX = 20_000;
    private static final int VALUE_BYTES = 400;
    private static final int PUTS_PER_TRANSACTION = 100;
    private static final String PREFIX = "plain/";

    private record Usage(double cpuSeconds, double peakMebibytes, double millis) {}

    private final Path dir;
    private final Report report;
    private final Random random = new Random(1);

    private CommandCosts(Path dir, Report report) {
        this.dir = dir;
        this.report = report;
    }

    static void compare(Path dir, Report report) throws IOException, InterruptedException {
        CommandCosts costs = new CommandCosts(dir, report);
        costs.shortGets();
        for (int keys : SIZES) {
            for (Program program : Program.chosen()) {
                try (Servers servers = Servers.start(program, 1, Servers.Limits.DEFAULT, dir)) {
                    costs.manyKeys(program, servers.members.getFirst(), keys);
                }
            }
            costs.ratios(keys);
        }
    }

    private void shortGets() throws IOException, InterruptedException {
        try (Clusters clusters = Clusters.start(3, dir)) {
            for (Servers servers : clusters.all) {
                run(servers.program, servers.leader().clientUrl, "put", "one", "value");
            }
            for (int round = 0; round < SHORT_ROUNDS; round++) {
                for (Servers servers : clusters.all) {
                    Usage get = run(servers.program, endpoints(servers.follower(), servers), "get", "one");
                    report.cost("get of one key, ms", servers.program, get.millis);
                    report.cost("get of one key: CPU, ms", servers.program, 1_000 * get.cpuSeconds);
                }
            }
            for (Servers servers : clusters.all) {
                Server hung = servers.follower();
                hung.signal("STOP");
                for (int round = 0; round < READ_ROUNDS; round++) {
                    report.cost("get with the first endpoint hung, ms", servers.program,
                            run(servers.program, endpoints(hung, servers), "get", "one").millis);
                }
            }
        }
    }

    private static String endpoints(Server first, Servers servers) {
        return String.join(",", Stream.concat(Stream.of(first), servers.members.stream()).distinct().map(each -> each.clientUrl).toList());
    }

    private void manyKeys(Program program, Server server, int keys) throws IOException, InterruptedException {
        String url = server.clientUrl;
        if (program.isRaftd()) {
            report.cost(cpu("import", keys), program, run(program, url, "import", export(PREFIX, keys, false)).cpuSeconds);
        } else {
            fill(server.client, keys);
        }
        for (int round = 0; round < READ_ROUNDS; round++) {
            Usage table = run(program, url, "get", "--prefix", PREFIX);
            assertThat(Files.size(output())).isGreaterThan((long) keys * VALUE_BYTES);
            report.cost(cpu("get --prefix", keys), program, table.cpuSeconds);
            // etcdctl has no export
            report.cost(cpu("export", keys), program, (program.isRaftd() ? run(program, url, "export", PREFIX) : table).cpuSeconds);
            report.cost(memory("get --prefix", keys), program, table.peakMebibytes);
            report.cost(memory("get --prefix as JSON", keys), program,
                    run(program, url, "get", "--prefix", PREFIX, program.isRaftd() ? "-o" : "-w", "json").peakMebibytes);
        }
        if (!program.isRaftd()) {
            return;
        }
        String revision = Long.toString(server.client.status().getHeader().getRevision());
        run(program, url, "del", "--prefix", PREFIX);
        report.cost(cpu("revert", keys), program, run(program, url, "revert", "--prefix", PREFIX, "--to", revision, "--yes").cpuSeconds);
        if (program == Program.RAFTD || keys <= RELEASE_LEASES_MAX) {
            report.cost(cpu("import with leases", keys), program, run(program, url, "import", export("leased/", keys, true)).cpuSeconds);
        }
    }

    private void ratios(int keys) throws IOException {
        if (!Program.chosen().contains(Program.RAFTD)) {
            return;
        }
        ratio(title("memory of JSON to that of the table", keys), memory("get --prefix as JSON", keys), memory("get --prefix", keys));
        ratio(title("CPU of import with leases to that without", keys), cpu("import with leases", keys), cpu("import", keys));
        if (Program.chosen().contains(Program.RELEASE)) {
            for (String command : List.of("import", "revert")) {
                report.cost(title("CPU of " + command + " to that of " + Program.RELEASE.title, keys), Program.RAFTD,
                        report.median(cpu(command, keys), Program.RAFTD) / report.median(cpu(command, keys), Program.RELEASE));
            }
        }
    }

    private void ratio(String title, String dividend, String divisor) throws IOException {
        for (Program program : Program.chosen()) {
            double ratio = report.median(dividend, program) / report.median(divisor, program);
            if (Double.isFinite(ratio)) {
                report.cost(title, program, ratio);
            }
        }
    }

    private static String cpu(String command, int keys) {
        return title("CPU of " + command + ", s", keys);
    }

    private static String memory(String command, int keys) {
        return title("peak memory of " + command + ", MiB", keys);
    }

    private static String title(String figure, int keys) {
        return String.format(Locale.ROOT, "%,d keys: %s", keys, figure);
    }

    /// Writes a file for `import`, and returns its path.
    private String export(String prefix, int keys, boolean hasLeases) throws IOException {
        Path file = dir.resolve("import.json");
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            for (int i = 0; i < keys; i++) {
                String lease = hasLeases ? ",\"lease\":\"" + Integer.toHexString(i + 1) + "\",\"ttlSeconds\":3600" : "";
                out.write("{\"key\":\"" + key(prefix, i) + "\",\"value\":\"" + value() + "\"" + lease + "}\n");
            }
        }
        return file.toString();
    }

    private void fill(Client client, int keys) {
        for (int first = 0; first < keys; first += PUTS_PER_TRANSACTION) {
            TxnRequest.Builder transaction = TxnRequest.newBuilder();
            for (int i = first; i < Math.min(keys, first + PUTS_PER_TRANSACTION); i++) {
                transaction.addSuccess(RequestOp.newBuilder().setRequestPut(
                        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key(PREFIX, i)))
                                .setValue(ByteString.copyFromUtf8(value()))));
            }
            client.call(Client.TXN, transaction.build());
        }
    }

    private static String key(String prefix, int number) {
        return String.format(Locale.ROOT, "%s%08d", prefix, number);
    }

    private String value() {
        byte[] bytes = new byte[VALUE_BYTES / 4 * 3];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private Path output() {
        return dir.resolve("command.out");
    }

    /// Java cannot ask for the resources of a process that has ended, so GNU time runs the command.
    private Usage run(Program program, String endpoints, String... words) throws IOException, InterruptedException {
        Path usage = dir.resolve("command.usage");
        Path errors = dir.resolve("command.err");
        List<String> command = new ArrayList<>(
                List.of("time", "-f", "%U %S %M", "-o", usage.toString(), program.commandLine(), "--endpoints=" + endpoints));
        command.addAll(List.of(words));
        if (!program.isRaftd()) {
            // etcdctl reads all keys in one request
            command.add("--command-timeout=5m");
        }
        ProcessBuilder builder = new ProcessBuilder(command).redirectOutput(output().toFile()).redirectError(errors.toFile());
        builder.environment().put("XDG_STATE_HOME", dir.resolve("state").toString());
        long startNanos = System.nanoTime();
        int status = builder.start().waitFor();
        double millis = 1_000 * Wait.secondsSince(startNanos);
        assertThat(status).as("%s: %s", command, Files.readString(errors)).isZero();
        double[] fields = Stream.of(Files.readString(usage).strip().split(" ", -1)).mapToDouble(Double::parseDouble).toArray();
        return new Usage(fields[0] + fields[1], fields[2] / 1024, millis);
    }
}
