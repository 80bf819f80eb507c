package dev.raftd.ctl.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.TestPorts;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyChange;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.Session;
import dev.raftd.it.BackgroundProcess;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;

/// Every option that both programs have means the same. etcdctl with etcd and raftctl with raftd run the same lines, and the test fails
/// if etcdctl's help has a shared option that no line uses.
@Tag("gate")
final class EtcdctlOptionsIT {
    private static final String BINARY = "[db]\r\n\u00c2\u00a0\u00ff\0\"";
    /// Both succeed and print the same, or both fail after `!`. Text after `<` is the input, and `LEASE` is a lease's id.
    private static final String LINES = """
            put a 3 -w json
            put b 1 --lease LEASE -w json
            put b/1 2 --prev-kv -w json
            put b/1 0 --prev-kv --write-out=json
            put b --ignore-value --lease 0 -w json
            put b 4 --lease=LEASE -w json
            put b 5 --ignore-lease -w json
            put -w json -- dash - < the next line of a loop
            put -w json negative -- -1
            put -w json binary < BINARY
            put -w json odd\u00a0"key v
            ! put none --ignore-value
            get binary --print-value-only
            get a z --print-value-only --order DESCEND
            get b --prefix --print-value-only -w simple
            get odd --prefix --keys-only
            get b --from-key --keys-only --limit 3
            get a z --sort-by VERSION --order ASCEND -w json
            get a z --sort-by=CREATE --order=DESCEND --limit=2 -w json
            get b --rev 3 --consistency s -w json
            get b --rev 0 --consistency l -w json
            get b --prefix --count-only -w fields|json
            lease timetolive LEASE --keys -w json
            lease timetolive LEASE -w json
            txn -i -w json < \\nget binary\\n\\n\\n
            del a --prev-kv -w json
            del c e --range -w json
            del odd --from-key -w json
            del b/ --prefix --prev-kv -w json
            endpoint health --cluster -w json
            --dial-timeout 1m --command-timeout 1m --keepalive-time 1m --keepalive-timeout 1m get b -w json
            --cacert=DIR/root.crt --insecure-skip-tls-verify get b -w json
            user add root --new-user-password secret -w json
            user add alice --interactive=false -w json < first\\n
            user passwd alice --interactive=false -w json < second\\n
            user add bob --no-password -w json
            role add r -w json
            role grant-permission r read b --prefix -w json
            role grant-permission r write x --from-key -w json
            role grant-permission r write y --prefix -w json
            role grant-permission r write z --from-key -w json
            role revoke-permission r y --prefix -w json
            role revoke-permission r z --from-key -w json
            role get r -w json
            user grant-role alice r -w json
            user get alice --detail
            role add root -w json
            user grant-role root root -w json
            """;
    private static final String WITH_USERS = """
            --user alice:second get b -w json
            --user alice --password second put x 1 -w json
            ! --user alice:first get b
            ! --user alice:second get x
            """;
    private static final List<String> COMMANDS = List.of("get", "put", "del", "txn", "watch", "lock", "elect", "compaction", "lease grant",
            "lease revoke", "lease timetolive", "lease list", "lease keep-alive", "user add", "user get", "user passwd", "user delete",
            "user list", "user grant-role", "user revoke-role", "role add", "role get", "role delete", "role list", "role grant-permission",
            "role revoke-permission", "auth enable", "auth disable", "auth status", "alarm list", "alarm disarm", "member list",
            "member remove", "member promote", "move-leader", "endpoint health", "snapshot save", "snapshot status");

    private final List<List<String>> compared = new ArrayList<>();
    private final List<String> leases = new ArrayList<>();

    @TempDir
    private Path dir;
    private Member etcd;
    private Member raftd;

    /// @param out has a character for each byte
    private record Outcome(boolean succeeded, String out) {}

    @Test
    void sharedOptionsMeanTheSame() throws Exception {
        assumeTrue(Dist.run("", List.of("sh", "-c", "command -v etcd && command -v etcdctl")).status() == 0, "etcd is not installed");
        assertThat(Dist.run("raftd", "certs", "--dir", dir.toString(), "--member", "m=127.0.0.1", "--client", "root").status()).isZero();
        try (Member first = start("etcd", List.of("etcd")); Member second = start("raftd", Dist.command("raftd", "etcd"))) {
            etcd = first;
            raftd = second;
            for (Member server : List.of(etcd, raftd)) {
                RealCluster.await("a server", () -> etcdctl(server, "", List.of("endpoint", "health")).succeeded, server::output);
                leases.add(etcdctl(server, "", List.of("lease", "grant", "600")).out.split(" ", -1)[1]);
            }
            compare(LINES);
            compareWatches();
            compareEffects();
            compare(WITH_USERS);
        }
        assertThat(sharedOptionsWithoutALine()).isEmpty();
    }

    private Member start(String name, List<String> program) throws IOException {
        String client = TestPorts.reserveUrl().replace("http", "https");
        String peer = TestPorts.reserveUrl();
        Member server = new Member(1, client, dir.resolve(name + ".log"), Stream.concat(program.stream(),
                Stream.of("--name=a", "--data-dir=" + dir.resolve(name), "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client, "--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=a=" + peer, "--cert-file=" + dir.resolve("m.crt"), "--key-file=" + dir.resolve("m.key"),
                        "--trusted-ca-file=" + dir.resolve("ca.crt"), "--client-cert-auth", "--bcrypt-cost=4"))
                .toList(), Map.of());
        server.start();
        return server;
    }

    /// Adds the options for the server, except those that the line sets itself.
    private List<String> complete(Member server, List<String> words) {
        List<String> line = Stream.concat(Stream.of("--endpoints=" + server.clientUrl, "--cacert=" + dir.resolve("ca.crt"),
                "--cert=" + dir.resolve("root.crt"), "--key=" + dir.resolve("root.key"), "--dial-timeout=1m", "--command-timeout=1m")
                .filter(option -> words.stream().noneMatch(word -> name(word).equals(name(option)))),
                words.stream().map(word -> word.replace("DIR", dir.toString()))
                        .map(word -> word.contains("LEASE") ? word.replace("LEASE", leases.get(server.equals(etcd) ? 0 : 1)) : word))
                .toList();
        compared.add(line);
        return line;
    }

    private static String name(String option) {
        return option.split("=", -1)[0];
    }

    private Outcome etcdctl(Member server, String input, List<String> words) throws IOException, InterruptedException {
        // the shell reads UTF-8 in every locale, which Java does not pass as arguments
        Path script = Files.writeString(dir.resolve("script"), "etcdctl '" + String.join("' '", complete(server, words)) + "'");
        Process process = new ProcessBuilder("sh", script.toString()).redirectError(ProcessBuilder.Redirect.DISCARD)
                .redirectInput(Files.writeString(dir.resolve("input"), input, ISO_8859_1).toFile()).start();
        String out = new String(process.getInputStream().readAllBytes(), ISO_8859_1);
        return new Outcome(process.waitFor() == 0, out);
    }

    private Outcome raftctl(String input, List<String> words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Ctl.Run run = Ctl.alone().input(input.getBytes(ISO_8859_1)).runInto(out, complete(raftd, words).toArray(String[]::new));
        return new Outcome(run.status() == 0, out.toString(ISO_8859_1) + (run.status() == 0 ? "" : run.err()));
    }

    private void compare(String lines) throws IOException, InterruptedException {
        for (String line : lines.lines().toList()) {
            String[] parts = line.replaceFirst("^! ", "").split(" < ", -1);
            String input = parts.length == 1 ? "" : parts[1].replace("\\n", "\n").replace("BINARY", BINARY);
            Outcome expected = etcdctl(etcd, input, List.of(parts[0].replace("|json", "").split(" ")));
            Outcome actual = raftctl(input, List.of(parts[0].replace("fields|", "").split(" ")));

            assertThat(List.of(expected, actual)).as(line).allMatch(outcome -> outcome.succeeded != line.startsWith("!"));
            if (expected.succeeded) {
                assertThat(comparable(line, actual.out)).as(line).isEqualTo(comparable(line, expected.out));
            }
        }
        List<String> all = List.of("get", "", "--prefix", "-w", "json");
        assertThat(comparable("json", raftctl("", all).out)).isEqualTo(comparable("json", etcdctl(etcd, "", all).out));
    }

    /// Leaves out what identifies a server, and where raftctl's text has a layout of its own.
    private static Object comparable(String line, String out) throws IOException {
        if (line.contains("--count-only")) {
            return out.replaceAll("(?s).*\"[cC]ount\" ?: ?(\\d+).*", "$1");
        }
        if (line.contains("json")) {
            return Member.JSON.readTree(out.substring(out.indexOf(line.startsWith("endpoint") ? '[' : '{'))
                    .replaceAll(",\\s*\"leader_id\":[^,}]+", "")
                    .replaceAll("\"(cluster_id|member_id|raft_term|lease|id|ttl|took|endpoint)\":[^,}]+", "\"$1\":0"));
        }
        if (line.contains("--detail")) {
            return Stream.of("[b, c)", "[x, ").map(out::contains).toList();
        }
        return line.contains("--keys-only") ? out.replace("\n\n", "\n") : out;
    }

    private void compareWatches() throws Exception {
        compare("put b last -w json");
        for (String line : List.of("watch b --rev 4", "watch b --prefix --rev=3 --prev-kv", "watch a sh --rev 1")) {
            List<String> expected = new ArrayList<>();
            for (String response : watch(List.of("etcdctl", "-w", "json"), etcd, line, Bytes.utf8("last").toBase64())) {
                for (JsonNode event : Member.JSON.readTree(response).path("Events")) {
                    expected.add(Stream.of("/kv/key", "/kv/mod_revision", "/kv/value", "/prev_kv/value")
                            .map(field -> event.at(field).asText()).toList().toString());
                }
            }
            List<String> actual = new ArrayList<>();
            for (String json : watch(Dist.command("raftctl", "-o", "json"), raftd, line, "last")) {
                KeyChange change = Member.JSON.readValue(json, KeyChange.class);
                actual.add(
                        List.of(change.key().toBase64(), change.revision(), base64(change.value()), base64(change.previous())).toString());
            }
            assertThat(actual).as(line).isNotEmpty().isEqualTo(expected);
        }
        assertThat(raftctl("", List.of("watch", "b", "-w", "json")).out).contains("cannot print etcdctl's JSON");
    }

    private static String base64(Bytes bytes) {
        return bytes == null ? "" : bytes.toBase64();
    }

    private List<String> watch(List<String> program, Member server, String line, String lastValue) throws IOException {
        try (BackgroundProcess watch = new BackgroundProcess(
                Stream.concat(program.stream(), complete(server, List.of(line.split(" "))).stream()).toList())) {
            RealCluster.await(line, () -> watch.out().contains(lastValue) && watch.out().endsWith("\n"), watch::err);
            return watch.out().lines().toList();
        }
    }

    /// These commands print text of their own.
    private void compareEffects() throws IOException, InterruptedException {
        for (Member server : List.of(etcd, raftd)) {
            Path ttl = dir.resolve("ttl");
            String ask = "etcdctl " + String.join(" ", complete(server, List.of()));
            String job = "ASK lease timetolive $(ASK get --prefix --keys-only job/ | cut -d / -f 2) >".replace("ASK", ask) + ttl;
            for (List<String> words : List.of(List.of("lock", "--ttl", "77", "job", "--", "sh", "-c", job),
                    List.of("lease", "keep-alive", "--once", "LEASE"), List.of("compaction", "--physical", "4"),
                    List.of("auth", "enable"))) {
                assertThat(server.equals(etcd) ? etcdctl(etcd, "", words) : raftctl("", words)).as("%s", words).matches(Outcome::succeeded);
            }
            assertThat(Files.readString(ttl)).contains("granted with TTL(77s)");
        }
        compare("! get b --rev 3\nget b --rev 4 -w json");
    }

    private Set<String> sharedOptionsWithoutALine() throws IOException, InterruptedException {
        LineOutput none = new LineOutput(System.out, false);
        CommandSpec root = new CommandTree(new Session(InputStream.nullInputStream(), none, none, false, Map.of())).commands();
        Set<String> missing = new TreeSet<>();
        for (String command : COMMANDS) {
            List<String> words = List.of(command.split(" "));
            CommandSpec spec = root;
            for (String word : words) {
                spec = spec.subcommands().get(spec.parent() == null ? CommandAliases.ALIASES.getOrDefault(word, word) : word)
                        .getCommandSpec();
            }
            String help = Dist.run("", Stream.of(List.of("etcdctl"), words, List.of("--help")).flatMap(List::stream).toList()).out();
            for (var option : Pattern.compile("(?m)^ +(?:(-\\w), )?(--[\\w-]+)").matcher(help).results().toList()) {
                boolean isGlobal = option.start() > help.indexOf("GLOBAL OPTIONS");
                boolean isUsed = compared.stream().filter(line -> isGlobal || line.containsAll(words)).flatMap(List::stream)
                        .anyMatch(word -> name(word).equals(option.group(2)) || word.equals(option.group(1)));
                if (!isUsed && !option.group(2).equals("--help") && spec.findOption(option.group(2)) != null) {
                    missing.add(command + " " + option.group(2));
                }
            }
        }
        return missing;
    }
}
