package dev.raftd.it.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Renews leases through member 2, while member 1 leads.
@Tag("full")
@Tag("gate")
@Timeout(300)
final class RenewalsIT {
    private static final int LEASES = 20;
    private static final int RENEWALS = 400;

    private final List<Integer> ports = Dist.freePorts(4);
    private final List<Member> members = new ArrayList<>();
    @TempDir
    private Path dir;

    @AfterEach
    void stop() {
        members.forEach(Member::close);
    }

    @Test
    void eachRenewalOfABatchGetsItsOwnResult() throws Exception {
        start();
        renewAll();
        assertThat(members.getFirst().get("/v1/clients").body()).as("the leader counts them for their client").contains("grpc-java");
        assertThat(members.getLast().post("/v1/leases/2/keep-alive", "").body()).contains("\"ttlSeconds\":200");
        assertThat(members.getLast().post("/v1/leases/ff/keep-alive", "").body()).contains("lease_not_found");
    }

    private void start() throws IOException {
        String peers = "1=http://127.0.0.1:" + ports.get(0) + ",2=http://127.0.0.1:" + ports.get(1);
        for (int id = 1; id <= 2; id++) {
            String clientUrl = "http://127.0.0.1:" + ports.get(id + 1);
            members.add(new Member(id, clientUrl, dir.resolve(id + ".log"), List.of(Dist.HOME.resolve("bin/raftd").toString(),
                    "start", "--id", "" + id, "--data-dir", dir.resolve("m" + id).toString(), "--listen-client", clientUrl, "--peers",
                    peers),
                    Map.of()));
            members.getLast().start();
        }
        members.forEach(Member::awaitStartOrExit);
        RealCluster.await("member 1 to lead", () -> members.getFirst().post("/v1/transfer", "{\"to\":1}").statusCode() == 200,
                members.getFirst()::output);
    }

    /// Each lease has a time to live of its own. Lease 0 does not exist.
    private void renewAll() throws Exception {
        try (EtcdClient client = new EtcdClient("member 2", members.getLast().clientPort())) {
            for (long id = 1; id < LEASES; id++) {
                client.call(Method.GRANT, EtcdApi.LeaseGrantRequest.newBuilder().setID(id).setTTL(100 * id).build(),
                        EtcdApi.LeaseGrantResponse.class);
            }
            List<Future<Message>> calls = new ArrayList<>();
            for (int i = 0; i < RENEWALS; i++) {
                calls.add(client.start(Method.KEEP_ALIVE, EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(i % LEASES).build()));
            }
            for (int i = 0; i < RENEWALS; i++) {
                var response = (EtcdApi.LeaseKeepAliveResponse) calls.get(i).get();
                assertThat(List.of(response.getID(), response.getTTL(), response.getHeader().getMemberId()))
                        .containsExactly((long) (i % LEASES), 100L * (i % LEASES), 2L);
            }
        }
    }
}
