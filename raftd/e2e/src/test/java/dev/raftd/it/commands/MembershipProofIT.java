package dev.raftd.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import dev.raftd.it.grpc.TcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// raftctl names only member 1 of three real members with users. Member 3 advertises the URL of a relay.
@Tag("soak-security")
final class MembershipProofIT {
    private static final int RELAY = 6;
    private static final int UNKNOWN_TO_PEERS = 7;

    private final Path dir;
    private final List<Integer> ports = Dist.freePorts(9);
    private final List<Member> members = new ArrayList<>();
    private String scheme = "";

    MembershipProofIT(@TempDir Path dir) {
        this.dir = dir;
    }

    @AfterEach
    void stop() {
        members.forEach(Member::close);
    }

    private String client(int port) {
        return scheme + "://127.0.0.1:" + ports.get(port);
    }

    private String peer(int port) {
        return "http://127.0.0.1:" + ports.get(port);
    }

    private Member start(int number, String data, int clientPort, int peerPort, String cluster) throws IOException {
        List<String> command = new ArrayList<>(Dist.command("raftd", "etcd", "--name=m" + number, "--data-dir=" + dir.resolve(data),
                "--listen-client-urls=" + client(clientPort), "--advertise-client-urls=" + client(number == 3 ? RELAY : clientPort),
                "--listen-peer-urls=" + peer(peerPort), "--initial-advertise-peer-urls=" + peer(number + 2),
                "--initial-cluster=" + cluster, "--bcrypt-cost=4"));
        if (scheme.equals("https")) {
            command.addAll(List.of("--cert-file=" + dir.resolve("m.crt"), "--key-file=" + dir.resolve("m.key")));
        }
        Member member = new Member(number, client(clientPort), dir.resolve(data + ".log"), command, Map.of());
        members.add(member);
        member.start();
        return member;
    }

    private Run run(int port, String lines) {
        Map<String, String> tls = scheme.equals("https") ? Map.of("RAFTCTL_CACERT", dir + "/ca.crt") : Map.of();
        return Ctl.at(client(port)).patient().environment(tls).input(lines + "\n").run("--user", "root:secret");
    }

    private void await(int port, String line, String expected) {
        RealCluster.await(expected, () -> run(port, line).out().contains(expected), () -> run(port, line) + Member.outputs(members));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void onlyMembersGetThePassword(String chosenScheme) throws Exception {
        scheme = chosenScheme;
        assertThat(Dist.run("raftd", "certs", "--dir", dir.toString(), "--member", "m").status()).isZero();
        String cluster = "m1=" + peer(3) + ",m2=" + peer(4) + ",m3=" + peer(5);
        for (int number = 1; number <= 3; number++) {
            start(number, "m" + number, number - 1, number + 2, cluster);
        }
        await(0, "members", client(1));
        await(0, "members", client(RELAY));
        assertThat(run(0, "user add root:secret\nauth enable").status()).isZero();
        await(1, "auth status", "true");
        await(2, "auth status", "true");

        try (TcpProxy _ = new TcpProxy(ports.get(RELAY), ports.get(2))) {
            // member 1 waits only two seconds for a member that is still loading classes
            await(0, "why", "applied everywhere");
            assertThat(run(0, "status").out()).containsPattern("(?s)(.*\\n\\d+ +(Leader|Follower) ){3}").doesNotContain("not asked");
            // each write needs a new connection, and so a new proof
            assertThat(run(0, "connect m2\npropose a 1\npropose a 2\nlog")).extracting(Run::status, Run::err).containsExactly(0, "");
            // a relay cannot read a TLS connection, but would read the password in clear text
            assertThat(run(0, "connect m3").err().contains("not asked")).isEqualTo(scheme.equals("http"));
        }

        // another cluster with the same password and certificate takes over the URL of member 3
        members.get(2).kill();
        // it would not found a cluster on a peer port that the others call
        start(3, "other", RELAY, UNKNOWN_TO_PEERS + 1, "m3=" + peer(5));
        await(RELAY, "members", client(RELAY));
        assertThat(run(RELAY, "user add root:secret\nauth enable").status()).isZero();
        assertThat(run(0, "status").out()).contains(client(RELAY) + ": not asked");

        // member 2 is cut off, and there is no quorum
        members.get(1).kill();
        start(2, "m2", 1, UNKNOWN_TO_PEERS, cluster).awaitStartOrExit();
        await(0, "connect m2", "connected to");
    }
}
