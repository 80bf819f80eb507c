package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a process without a login gets from a cluster with users and self-repair.
@Tag("soak-security")
class ProtectedClusterIT {
    private static final String TOKEN = "s3cr3t token";
    private static final String READY = "ready to serve client requests";
    private static final Pattern COMMAND = Pattern.compile("raftctl (members add \\S+ -e \\S+)");

    @TempDir
    private Path dir;
    private final List<Integer> ports = Dist.freePorts(6);
    private final List<Member> members = new ArrayList<>();
    private String scheme = "http";

    @AfterEach
    void stopMembers() {
        members.forEach(Member::close);
    }

    private String peerUrl(int n) {
        return scheme + "://127.0.0.1:" + ports.get(n - 1);
    }

    private String clientUrl(int n) {
        return "http://127.0.0.1:" + ports.get(n + 2);
    }

    private Path data(int n) {
        return dir.resolve("data-" + n);
    }

    /// @param listed the number of members in its list
    private Member start(int n, int listed, List<String> options) throws IOException {
        String peers = IntStream.rangeClosed(1, listed).mapToObj(i -> i + "=" + peerUrl(i)).collect(Collectors.joining(","));
        List<String> command = Dist.command("raftd", "start", "--self-repair", "--self-repair-rejoin", "--id=" + n, "--peers=" + peers,
                "--cluster-token=" + TOKEN, "--listen-client=" + clientUrl(n), "--data-dir=" + data(n), "--reserve-size=0B");
        Member member = new Member(n, clientUrl(n), dir.resolve(members.size() + ".log"),
                Stream.of(command, RealCluster.STEADY, options).flatMap(List::stream).toList(), Map.of());
        members.add(member);
        member.start();
        return member;
    }

    private Member foundWithUsers(List<String> options) throws Exception {
        Member first = start(1, 1, options);
        awaitOutput(first, READY);
        assertThat(Dist.run("raftctl", "-e", clientUrl(1), "user", "add", "root:pw").status()).isZero();
        assertThat(Dist.run("raftctl", "-e", clientUrl(1), "auth", "enable").status()).isZero();
        return first;
    }

    private String asRoot(String... words) throws IOException, InterruptedException {
        Dist.Result result = Dist.run("raftctl",
                Stream.concat(Stream.of("--user=root:pw", "--timeout=60s"), Stream.of(words)).toArray(String[]::new));
        assertThat(result.status()).as("%s", result).isZero();
        return result.out();
    }

    private List<dev.raftd.api.Member> membership() throws IOException, InterruptedException {
        return Member.JSON.readValue(asRoot("members", "-e", clientUrl(1), "-o", "json"), MembersResponse.class).members();
    }

    private void awaitVoters(int count) {
        RealCluster.await(count + " voters", () -> membership().stream().filter(member -> !member.learner()).count() == count,
                () -> Member.outputs(members));
    }

    private void awaitOutput(Member member, String text) {
        RealCluster.await("'" + text + "'", () -> member.output().contains(text), () -> Member.outputs(members));
    }

    private String awaitWhy(int n, String text) {
        String[] output = {""};
        RealCluster.await("'" + text + "'", () -> {
            output[0] = Dist.run("raftctl", "-e", clientUrl(n), "why").out();
            return output[0].contains(text);
        }, () -> output[0] + Member.outputs(members));
        return output[0];
    }

    /// Returns the words of the command that admits the member.
    private String[] assertRefused(Member stranger) throws Exception {
        awaitOutput(stranger, "raftctl members add");
        assertThat(membership()).hasSize(1);
        Matcher command = COMMAND.matcher(awaitWhy((int) stranger.id, "raftctl members add").replaceAll("\\s+", " "));
        assertThat(command.find()).isTrue();
        return command.group(1).split(" ", -1);
    }

    private List<String> peerTls() throws Exception {
        Path pki = dir.resolve("pki");
        assertThat(Dist.run("raftd", "certs", "--dir=" + pki, "--member=m", "--client=app").status()).isZero();
        return List.of("--peer-cert-file=" + pki.resolve("m.crt"), "--peer-key-file=" + pki.resolve("m.key"),
                "--peer-trusted-ca-file=" + pki.resolve("ca.crt"));
    }

    @Test
    void aNewOrRemovedMemberWaitsUntilRootAddsIt() throws Exception {
        var _ = foundWithUsers(List.of());
        Member second = start(2, 2, List.of());
        var _ = asRoot(assertRefused(second));
        awaitVoters(2);

        long id = membership().stream().filter(member -> member.peerUrl().equals(peerUrl(2))).findFirst().orElseThrow().id();
        var _ = asRoot("members", "remove", Long.toString(id), "-e", clientUrl(1), "--yes");
        awaitOutput(second, "the member was removed");
        second.kill();
        var _ = asRoot(assertRefused(start(2, 2, List.of())));
        awaitVoters(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto-tls", "no CA", "both schemes"})
    void tlsThatVerifiesNothingAdmitsNoMember(String kind) throws Exception {
        List<String> options = kind.equals("auto-tls") ? List.of("--peer-auto-tls") : peerTls().subList(0, kind.equals("no CA") ? 2 : 3);
        if (kind.equals("both schemes")) {
            String both = "--listen-peer=" + peerUrl(1) + "," + peerUrl(1).replace("http", "https");
            var _ = foundWithUsers(Stream.concat(options.stream(), Stream.of(both)).toList());
        } else {
            scheme = "https";
            var _ = foundWithUsers(options);
        }
        List<String> own = kind.equals("no CA")
                ? List.of(options.get(0), options.get(1), "--peer-trusted-ca-file=" + dir + "/pki/ca.crt")
                : options;
        var _ = assertRefused(start(2, 2, own));
    }

    @Test
    void aMembersCertificateJoinsAndAClientsIsRefused() throws Exception {
        scheme = "https";
        List<String> tls = peerTls();
        var _ = foundWithUsers(tls);
        Member client = start(2, 2, tls.stream().map(option -> option.replace("/m.", "/app.")).toList());
        awaitOutput(members.getFirst(), "is a client's");
        assertThat(Dist.run("raftctl", "--user=root:pw", "-e", clientUrl(1), "why").out().replaceAll("\\s+", " "))
                .contains("client_refused", "on its peer port", "CN=app", "--peer-cert-allowed-cn");
        client.kill();
        var _ = start(2, 2, tls);
        awaitVoters(2);
    }

    @Test
    void theListedMembersJoinARestoredOne() throws Exception {
        assertThat(foundWithUsers(List.of()).stop()).isZero();
        Path old = Files.move(data(1), dir.resolve("old"));
        Dist.Result result = Dist.run("raftd", "recover", "apply", "--as-new-cluster", "--from=" + old, "--id=1", "--data-dir=" + data(1),
                "--peer-url=" + peerUrl(1), "--i-accept-two-clusters");
        assertThat(result.status()).as("%s", result).isZero();
        Member restored = start(1, 3, List.of());
        start(2, 3, List.of());
        start(3, 3, List.of());
        awaitOutput(restored, READY);
        awaitVoters(3);
    }

    @Test
    void onlyTheLogOfAWaitingMemberHasTheTokenAndThePaths() throws Exception {
        List<String> backup = List.of("--backup-to=" + dir.resolve("archive"));
        Member first = foundWithUsers(backup);
        var _ = asRoot("backup", "verify", "-e", clientUrl(1));
        first.kill();
        Files.move(data(1), dir.resolve("lost"));
        Member waiting = start(1, 1, backup);
        String why = awaitWhy(1, "so restore the archive");
        assertThat(LoggedAdvice.memberIn(why)).isEqualTo(1);
        assertThat(List.of(why, waiting.get(Paths.RECOVERY).body(), waiting.get("/readyz").body(), waiting.get("/metrics").body()))
                .allSatisfy(text -> assertThat(text).doesNotContain("s3cr3t", dir.toString()));

        List<String> script = LoggedAdvice.lines(waiting.output());
        assertThat(String.join("\n", script)).contains(TOKEN);
        var _ = DisasterCluster.sh(script);
        awaitOutput(waiting, READY);
        Path bundle = dir.resolve("bundle.zip");
        var _ = asRoot("bundle", bundle.toString(), "-e", clientUrl(1));
        StringBuilder contents = new StringBuilder();
        try (ZipFile zip = new ZipFile(bundle.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                contents.append(new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.ISO_8859_1));
            }
        }
        assertThat(contents).contains("raftd restore").doesNotContain("s3cr3t");
    }
}
