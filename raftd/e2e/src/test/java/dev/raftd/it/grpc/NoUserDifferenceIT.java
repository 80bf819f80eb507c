package dev.raftd.it.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Pem;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Compares with etcd what a trusted certificate may do if it has no common name, or one that belongs to no user.
@Tag("full")
@Tag("soak-security")
@Timeout(300)
final class NoUserDifferenceIT {
    private static final Duration DAY = Duration.ofDays(1);
    private static final List<String> NAMES = List.of("", "stranger");
    /// Has the fields that make any request valid.
    private static final String REQUEST = """
            {'key':'YQ==','name':'YQ==','ID':1,'TTL':600,'compare':[{'key':'YQ=='}],'leader':{'key':'YQ=='},'perm':{'key':'YQ=='},
            'peerURLs':['http://127.0.0.1:PORT']}""";

    private final Credentials ca = CertificateRequest.authority("ca", DAY).issue(null);
    @TempDir
    private Path dir;

    @Test
    void onlyLeasesAndTheStatusDiffer() throws Exception {
        assumeTrue(Stream.of(System.getenv("PATH").split(":", -1)).anyMatch(d -> Files.isExecutable(Path.of(d, "etcd"))),
                "etcd is not installed; run .ci/install-tools");
        Files.write(dir.resolve("ca"), Pem.encode(ca.leaf()));
        write("root", CertificateRequest.member("root", List.of("127.0.0.1"), DAY));
        for (String name : NAMES) {
            write(name, CertificateRequest.client(name, DAY));
        }
        Map<String, String> expected = answers("etcd", List.of("etcd"));
        expected.replaceAll((call, answer) -> call.contains(".Lease/") ? "etcdserver: permission denied" : answer);
        // etcd 3.5.30 needs root for both; later releases do not
        expected.replaceAll((call, answer) -> call.endsWith("Status") ? "ok" : answer);

        Map<String, String> actual = answers("raftd", Dist.command("raftd", "etcd"));
        assertThat(actual.keySet().stream().filter(call -> !actual.get(call).equals(expected.get(call)))
                .map(call -> call + ": " + actual.get(call) + " instead of " + expected.get(call))).isEmpty();
    }

    private void write(String name, CertificateRequest request) throws Exception {
        Credentials pair = request.issue(ca);
        Files.write(dir.resolve(name + ".crt"), Pem.encode(pair.leaf()));
        Files.write(dir.resolve(name + ".key"), Pem.encode(pair.key()));
    }

    private Map<String, String> answers(String label, List<String> program) throws Exception {
        List<Integer> ports = Dist.freePorts(2);
        String url = "https://127.0.0.1:" + ports.getFirst();
        String peer = "http://127.0.0.1:" + ports.getLast();
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("--data-dir=" + dir.resolve(label), "--listen-client-urls=" + url, "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer, "--initial-cluster=default=" + peer,
                "--client-cert-auth", "--trusted-ca-file=" + dir.resolve("ca"), "--cert-file=" + dir.resolve("root.crt"),
                "--key-file=" + dir.resolve("root.key")));
        try (Member member = new Member(1, url, dir.resolve(label + ".log"), command, Map.of())) {
            member.start();
            RealCluster.await(label, () -> run("etcdctl", url, "root", "get a").status() == 0, member::output);
            for (String step : List.of("user add root --no-password", "auth enable")) {
                assertThat(run("etcdctl", url, "root", step).status()).as(step).isZero();
            }
            Map<String, String> answers = new TreeMap<>();
            for (String name : NAMES) {
                for (String client : label.equals("etcd") ? List.of("etcdctl") : List.of("etcdctl", Dist.command("raftctl").getFirst())) {
                    for (String check : List.of("endpoint health", "member list")) {
                        Dist.Result result = run(client, url, name, check);
                        assertThat(result.status()).as("%s %s as '%s': %s", client, check, name, result).isZero();
                    }
                }
                callAll(member.clientPort(), name, answers);
            }
            return answers;
        }
    }

    private Dist.Result run(String client, String url, String name, String words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(client, "--endpoints=" + url, "--cacert=" + dir.resolve("ca"), "--dial-timeout=60s",
                "--command-timeout=60s", "--cert=" + dir.resolve(name + ".crt"), "--key=" + dir.resolve(name + ".key")));
        command.addAll(List.of(words.split(" ", -1)));
        return Dist.run("", command);
    }

    private void callAll(int port, String name, Map<String, String> answers) throws Exception {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port, TlsChannelCredentials.newBuilder()
                .trustManager(dir.resolve("ca").toFile())
                .keyManager(dir.resolve(name + ".crt").toFile(), dir.resolve(name + ".key").toFile()).build()).build();
        try {
            for (Method method : Method.values()) {
                Message.Builder request = method.descriptor.parseRequest(InputStream.nullInputStream()).toBuilder();
                JsonFormat.parser().ignoringUnknownFields().merge(REQUEST.replace("PORT", Integer.toString(port)), request);
                answers.put(name + " " + method.descriptor.getFullMethodName(), call(channel, method.descriptor, request.build()));
            }
            for (String method : List.of("Status", "Defragment", "Hash", "Snapshot", "Downgrade")) {
                String path = "etcdserverpb.Maintenance/" + method;
                var descriptor = Method.AUTH_ENABLE.descriptor.toBuilder().setFullMethodName(path).build();
                answers.put(name + " " + path, call(channel, descriptor, Empty.getDefaultInstance()));
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private static String call(ManagedChannel channel, MethodDescriptor<Message, Message> method, Message request) {
        try {
            var _ = ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, request);
            return "ok";
        } catch (StatusRuntimeException e) {
            // etcd 3.5 does not translate the refusals of its service Maintenance
            return e.getStatus().getDescription().replace("auth: user not", "auth: user name not").replace("auth: ", "etcdserver: ");
        }
    }
}
