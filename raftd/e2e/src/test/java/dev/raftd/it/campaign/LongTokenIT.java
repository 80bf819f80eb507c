package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.grpc.EtcdClient;
import dev.raftd.server.protocol.etcd.EtcdApi;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member verifies an RS256 token on another thread, and opens the call afterwards.
@Tag("soak-security")
final class LongTokenIT extends SingleFaults {
    /// Their names give the tokens 440 to 900 characters.
    private static final List<String> USERS = IntStream.range(0, 12).mapToObj(i -> "u".repeat(1 + 32 * i)).toList();

    private final List<EtcdClient> clients = new ArrayList<>();

    LongTokenIT(@TempDir Path dir) throws IOException, InterruptedException {
        super("long-token", options(dir.resolve("jwt.key")));
    }

    private static List<String> options(Path key) throws IOException, InterruptedException {
        assertThat(Dist.run("", List.of("openssl", "genrsa", "-out", key.toString(), "2048")).status()).isZero();
        return List.of("--auth-token", "jwt,sign-method=RS256,ttl=1h,priv-key=" + key, "--bcrypt-cost", "4", "--election", "2s",
                "--request-timeout", "60s");
    }

    private static final class Outcomes implements StreamObserver<EtcdApi.WatchResponse> {
        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        @Override
        public void onNext(EtcdApi.WatchResponse response) {
            received.add(response.getCanceled() ? response.getCancelReason() : "created");
        }

        @Override
        public void onError(Throwable error) {
            received.add(String.valueOf(error.getMessage()));
        }

        @Override
        public void onCompleted() {
            received.add("completed");
        }

        String next() throws InterruptedException {
            return String.valueOf(received.poll(60, TimeUnit.SECONDS));
        }
    }

    @AfterEach
    void disconnect() {
        clients.forEach(EtcdClient::close);
    }

    @Test
    void aWatchThatRequiresALeaderEndsOnAMemberThatIsCutOff() throws Exception {
        Host leader = cluster.awaitLeader();
        Host follower = cluster.hosts().stream().filter(host -> host.id != leader.id).findFirst().orElseThrow();
        for (String user : USERS) {
            addRoot(leader, user);
        }
        addRoot(leader, "root");
        post(leader, "enable", "{}");
        List<Outcomes> watches = new ArrayList<>();
        for (String user : USERS) {
            String login = post(leader, "authenticate", "{\"name\":\"" + user + "\",\"password\":\"p\"}");
            Outcomes watch = watch(follower, Member.JSON.readTree(login).required("token").asText());
            assertThat(watch.next()).isEqualTo("created");
            watches.add(watch);
        }

        begin(NetworkFaults.ISOLATE, follower);

        for (Outcomes watch : watches) {
            assertThat(watch.next()).isEqualTo("UNAVAILABLE: etcdserver: no leader");
        }
    }

    private Outcomes watch(Host host, String token) {
        EtcdClient client = EtcdClient.requiringLeader(host.toString(), URI.create(host.member.clientUrl), token);
        clients.add(client);
        Outcomes outcomes = new Outcomes();
        client.watch(outcomes).onNext(EtcdApi.WatchRequest.newBuilder()
                .setCreateRequest(EtcdApi.WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"))).build());
        return outcomes;
    }

    private static void addRoot(Host host, String user) throws IOException, InterruptedException {
        post(host, "user/add", "{\"name\":\"" + user + "\",\"password\":\"p\"}");
        post(host, "user/grant", "{\"user\":\"" + user + "\",\"role\":\"root\"}");
    }

    private static String post(Host host, String call, String body) throws IOException, InterruptedException {
        var response = host.member.post("/v3/auth/" + call, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }
}
