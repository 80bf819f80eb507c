package dev.raftd.it.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.shell.ShellWords;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// raftctl against a real member with mutual TLS and users. The user `alice` may read and write the prefix `app/`.
final class SecuredMemberIT {
    @TempDir
    static Path dir;

    private static Member member;
    private static String plainUrl;

    @BeforeAll
    static void start() throws Exception {
        assertThat(Dist.run("raftd", "certs", "--dir", dir.toString(), "--member", "m", "--client", "root", "--client", "alice",
                "--anonymous-client", "anonymous").status()).isZero();
        List<Integer> ports = Dist.freePorts(3);
        String url = "https://127.0.0.1:" + ports.get(0);
        String peerUrl = "http://127.0.0.1:" + ports.get(1);
        plainUrl = "http://127.0.0.1:" + ports.get(2);
        member = new Member(1, url, dir.resolve("log"),
                Dist.command("raftd", "etcd", "--data-dir=" + dir.resolve("data"), "--listen-client-urls=" + url + "," + plainUrl,
                        "--advertise-client-urls=" + url, "--listen-peer-urls=" + peerUrl, "--initial-advertise-peer-urls=" + peerUrl,
                        "--initial-cluster=default=" + peerUrl, "--cert-file=" + dir.resolve("m.crt"), "--key-file=" + dir.resolve("m.key"),
                        "--trusted-ca-file=" + dir.resolve("ca.crt"), "--client-cert-auth", "--bcrypt-cost=4"),
                Map.of());
        member.start();
        member.awaitStartOrExit();
        assertThat(as("root", "auth enable").err()).contains("the user root does not exist; add it with 'raftctl user add root'");
        assertThat(client("root").input("""
                user add root:secret
                user add alice:wonder
                role add app
                role grant-permission app readwrite app/ --prefix
                user grant-role alice app
                put app/a 1
                auth enable
                """).run()).extracting(Run::status, Run::err).containsExactly(0, "");
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    private static Ctl client(String certificate) {
        return Ctl.at(member.clientUrl).patient().environment(Map.of("RAFTCTL_CACERT", dir + "/ca.crt", "RAFTCTL_CERT",
                dir + "/" + certificate + ".crt", "RAFTCTL_KEY_FILE", dir + "/" + certificate + ".key"));
    }

    private static Run as(String certificate, String line) {
        return client(certificate).run(ShellWords.of(line.replace("DIR", dir.toString())).texts().toArray(String[]::new));
    }

    @Test
    @Tag("gate")
    void managesUsersAndRolesInTheWordsOfEtcdctl() {
        assertThat(client("root").input("""
                user add bob --no-password
                role add r
                role grant-permission r read k
                role grant-permission r readwrite p/ --prefix
                role grant-permission r write x --from-key
                role grant-permission r read c f
                user grant-role bob r
                user get bob
                user get bob --detail
                role revoke-permission r k
                role revoke-permission r p/ --prefix
                role revoke-permission r x --from-key
                user revoke-role bob r
                role delete r
                user delete bob
                """).run()).isEqualTo(new Run(0, """
                User bob created
                Role r created
                Role r updated
                Role r updated
                Role r updated
                Role r updated
                Role r is granted to user bob
                User: bob
                Roles: r
                User: bob

                Role r
                KV Read:
                \t[c, f)
                \tk
                \t[p/, p0) (prefix p/)
                KV Write:
                \t[p/, p0) (prefix p/)
                \t[x, <open ended>
                Permission of key k is revoked from role r
                Permission of range [p/, p0) is revoked from role r
                Permission of range [x, <open ended> is revoked from role r
                Role r is revoked from user bob
                Role r deleted
                User bob deleted
                """, ""));
        assertThat(as("root", "user get bob").status()).isEqualTo(6);
        assertThat(as("root", "user list").out().lines()).contains("alice", "root").doesNotContain("bob");
        assertThat(as("root", "auth status").out()).matches("Authentication Status: true\nAuthRevision: \\d+\n");
        assertThat(as("root", "role get app -w json").out()).contains("{\"permType\":2,\"key\":\"YXBwLw==\",\"range_end\":\"YXBwMA==\"}");
        assertThat(as("root", "user get alice --detail -o json").out()).contains("\"details\":{\"app\":{\"perm\":[", "READWRITE");
    }

    @Test
    @Tag("gate")
    void readsANewPasswordFromStandardInput() {
        assertThat(client("root").input("").run("user", "add", "carol", "--interactive=false").err()).contains("the password is empty");
        assertThat(client("root").input("one two\r\n").run("user", "add", "carol", "--interactive=false").status()).isZero();
        assertThat(as("anonymous", "--user 'carol:one two' members").status()).isZero();

        assertThat(client("root").input("three").run("user", "passwd", "carol", "--interactive=false").out())
                .isEqualTo("Password updated\n");
        assertThat(as("anonymous", "--user carol:three members").status()).isZero();
        assertThat(as("anonymous", "--user 'carol:one two' status").err()).startsWith("raftctl: unauthenticated: ")
                .doesNotContain("one two");
    }

    @ParameterizedTest
    @ValueSource(strings = {"get app/a", "get app/a app/b", "get app/a -w json", "put app/b 2 -w json", "del app/b app/c --prev-kv",
            "lease grant 5 -w json", "member list -w json", "endpoint status -w json", "endpoint health --cluster", "status", "why",
            "why --since 1m", "top --once --interval 100ms", "export app/", "user get alice --detail"})
    @Tag("gate")
    void userWithoutRootNeedsOnlyAPasswordOrACertificate(String line) {
        for (Run run : List.of(as("alice", line), as("anonymous", "--user alice:wonder " + line))) {
            assertThat(run).extracting(Run::status, Run::err).containsExactly(0, "");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "journey --last", "snapshot save DIR/snapshot", "record save DIR/recording", "user list"})
    @Tag("gate")
    void refusalNamesTheRoleRoot(String line) {
        assertThat(as("alice", line)).isEqualTo(new Run(1, "", "raftctl: permission_denied: user \"alice\" lacks role root; "
                + "use --user root, or let root run: raftctl user grant-role alice root\n"));
        assertThat(as("alice", "--user root:secret " + line).status()).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            put 'b 1' v        | WRITE on key "b 1"
            get --prefix c/    | READ on range "c/".."c0"
            get d e            | READ on range "d".."e"
            del --from-key zz  | WRITE on range "zz"..
            put -- -k v        | WRITE on key "-k"
            """)
    @Tag("gate")
    void refusalNamesTheCommandThatGrantsThePermission(String line, String missing) {
        String error = as("alice", line).err();
        assertThat(error).startsWith("raftctl: permission_denied: ").contains(" lacks " + missing + "; ");

        String command = error.substring(error.lastIndexOf("raftctl role")).strip().replace("raftctl ", "").replace("ROLE", "app");
        assertThat(as("root", command).status()).isZero();
        assertThat(as("alice", line).err()).isEmpty();
    }

    @Test
    @Tag("gate")
    void methodsOfEtcdRefuseAMissingOrWrongLogin() {
        for (String user : List.of("", "--user alice:wrong")) {
            assertThat(as("anonymous", "get app/a app/b " + user).err()).startsWith("raftctl: unauthenticated: ");
        }
    }

    @Test
    @Tag("gate")
    void lockUsesTheLoginForItsLease() {
        assertThat(as("anonymous", "--user alice:wonder lock app/lock true").status()).isZero();
        assertThat(as("alice", "get --prefix app/lock --count-only").out()).isEqualTo("0\n");
    }

    @Test
    @Tag("gate")
    void bundleOfAUserWithoutRootListsWhatItSkips() {
        assertThat(as("alice", "bundle DIR/alice.zip").out()).contains("log.txt: user \"alice\" lacks role root");
        assertThat(as("anonymous", "--user root:secret bundle DIR/root.zip").out()).doesNotContain("skipped");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--grpc"})
    @Tag("gate")
    void benchLogsInAndReportsARefusal(String protocol) {
        String bench = "bench put --clients 2 --keys 2 --warmup 0s --duration 50ms -o json " + protocol;
        assertThat(as("alice", "--user root:secret " + bench).out()).contains("\"notApplied\":0,\"unknown\":0,\"unreachable\":0");
        Run refused = as("root", "--user root:wrong " + bench);
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err()).startsWith("raftctl: refused: ").contains("password");
    }

    @Test
    @Tag("gate")
    void explainsTheWrongScheme() {
        String plain = member.clientUrl.replace("https", "http");
        assertThat(Ctl.at(plain).run("put", "k", "v")).isEqualTo(new Run(3, "", "raftctl: tls_failed: " + plain
                + ": TLS failed: the port expects TLS, but the URL starts with http://; use " + member.clientUrl + "\n"));
        assertThat(Ctl.at(plainUrl.replace("http", "https")).run("status").err())
                .endsWith("the port does not use TLS; use " + plainUrl + "\n");
        assertThat(as("root", "--cert= --key= auth disable").err()).contains("the member requires a client certificate");
    }

    @Test
    @Tag("gate")
    void plainCommandLoadsNoTlsClasses() throws Exception {
        Path classes = dir.resolve("classes.txt");
        Dist.Result result = Dist.run("status\nput app/plain v\nget app/plain\n", List.of("env", "ETCDCTL_CACERT=" + dir.resolve("ca.crt"),
                "RAFTCTL_JAVA_OPTS=-Xlog:class+load:file=" + classes, Dist.HOME + "/bin/raftctl", "-e", plainUrl, "--user",
                "alice:wonder"));
        assertThat(result.status()).as(result.err()).isZero();
        assertThat(Files.readAllLines(classes)).anyMatch(line -> line.contains(" okhttp3.OkHttpClient "))
                // OkHttp asks for the names of the security providers
                .filteredOn(line -> !line.contains(" sun.security.ssl.SunJSSE "))
                .filteredOn(line -> line.matches(".*] (sun\\.security\\.ssl|org\\.bouncycastle|dev\\.raftd\\.tls)\\..*")).isEmpty();
    }

    /// The test class path has more libraries than the distribution.
    @ParameterizedTest
    @ValueSource(strings = {"genrsa -traditional", "ecparam -genkey -name prime256v1", "genpkey -algorithm ed25519"})
    @Tag("gate")
    void distributionReadsTheKeysOfOtherTools(String generate) throws Exception {
        assumeTrue(Dist.run("", List.of("sh", "-c", "openssl version")).out().startsWith("OpenSSL 3"), "OpenSSL 3 is not installed");
        Dist.Result result = Dist.run("", List.of("sh", "-ec", "cd \"$0\"; openssl " + generate + " >other.key; "
                + "openssl req -new -key other.key -subj /CN=alice | openssl x509 -req -CA ca.crt -CAkey ca.key -text >other.crt; "
                + "\"$1\" -e \"$2\" --cacert ca.crt --cert other.crt --key other.key get app/a", dir.toString(), Dist.HOME + "/bin/raftctl",
                member.clientUrl));
        assertThat(result.out()).as(result.err()).isEqualTo("1\n");
    }

    @Test
    @Tag("full")
    @Tag("soak-security")
    void devClusterKeepsItsTlsAndUsersAndAcceptsASecondTerminal() throws Exception {
        String data = dir.resolve("dev cluster").toString();
        assertThat(Dist.run("user add root:secret\nauth enable\nput k v\n",
                Dist.command("raftctl", "dev", "--tls", "--members", "2", "--data-dir", data)).err()).isEmpty();

        Dist.Result again = Dist.run("raftctl", "dev", "--data-dir", data, "lock", "l", "--", "sh", "-c",
                ". \"$0/env\" && echo \"$RAFTCTL_ENDPOINTS\" && \"$1\" get k", data, Dist.HOME + "/bin/raftctl");
        assertThat(again.out()).as(again.err()).contains("https://127.0.0.1:").endsWith("\nv\n");
    }

    @Test
    @Tag("gate")
    void aRefusedLockNamesThePermissionForItsPrefix() {
        assertThat(as("alice", "lock other").err()).contains("grant-permission ROLE readwrite --prefix other/\n");
    }

    @Test
    @Tag("gate")
    void aProposalNeedsThePermissionOfAPut() {
        assertThat(as("alice", "propose other 1").err()).contains("permission_denied").isEqualTo(as("alice", "put other 1").err());
        assertThat(as("alice", "propose app/a 1").out()).containsPattern("appended  index \\d+  term \\d+\n")
                .contains("no acknowledgement");
        assertThat(as("alice", "log --all").err()).contains("permission_denied");
        assertThat(as("alice", "alarm list")).isEqualTo(new Run(0, "", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"members", "status", "why", "log --all", "transfer default", "transfer leader"})
    @Tag("gate")
    void aTerminalShowsNamesAndAPipeShowsIds(String line) {
        assertThat(client("root").onTerminal().run(line.split(" ")).out()).contains("default").doesNotContainPattern("\\b\\d{13}");
        assertThat(as("root", line).out()).containsPattern("\\d{13}").doesNotContain("default");
    }
}
