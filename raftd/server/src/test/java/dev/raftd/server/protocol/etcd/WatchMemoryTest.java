package dev.raftd.server.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.protocol.etcd.EtcdApi.WatchResponse;
import dev.raftd.server.protocol.http.FakeRequests;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Watches, locks and elections share a memory limit, which is about 60 MiB here, as beside a full store.
@Timeout(120)
final class WatchMemoryTest {
    private static final ByteString SMALL = ByteString.copyFromUtf8("k");
    private static final ByteString LARGE = ByteString.copyFromUtf8("k".repeat(1_000_000));

    private final FakeRequests requests = new FakeRequests();
    private final EtcdServices services = smallMember();
    private final TestCall stream = open("etcdserverpb.Watch/Watch");

    private EtcdServices smallMember() {
        requests.plan = MemoryPlan.of(MemoryPlan.HEAP_BYTES_MIN);
        Gate gate = requests.gate(1);
        gate.budgets().clients().resize(requests.plan.clientBytes(Long.MAX_VALUE));
        return requests.etcd(gate, 1, false, _ -> -1);
    }

    private TestCall open(String method) {
        return new TestCall(services.methods().get("/" + method));
    }

    private WatchResponse create(ByteString key) throws InterruptedException {
        return stream.send(EtcdApi.WatchRequest.newBuilder().setCreateRequest(EtcdApi.WatchCreateRequest.newBuilder().setKey(key)))
                .next(WatchResponse.class);
    }

    private WatchResponse createUntilRefused(ByteString key, int attemptsMax) throws InterruptedException {
        WatchResponse response = create(key);
        for (int i = 0; i < attemptsMax && !response.getCanceled(); i++) {
            response = create(key);
        }
        assertThat(response.getCanceled()).as("refused").isTrue();
        return response;
    }

    @Test
    void watchesOnLargeKeysAreRefusedAndLeaveRoomForOthers() throws InterruptedException {
        WatchResponse refused = createUntilRefused(LARGE, 20);
        assertThat(refused.getCreated()).isTrue();
        assertThat(refused.getWatchId()).isEqualTo(-1);
        assertThat(refused.getCancelReason()).contains("watches", "limit");
        assertThat(create(SMALL).getCanceled()).isFalse();
        stream.send(EtcdApi.WatchRequest.newBuilder().setCancelRequest(EtcdApi.WatchCancelRequest.newBuilder().setWatchId(0)))
                .next(WatchResponse.class);
        assertThat(create(LARGE).getCanceled()).isFalse();
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void smallWatchesCountUntilTheirStreamEnds() throws InterruptedException {
        createUntilRefused(SMALL, 100_000);
        stream.cancel();
        stream.pending();
        CompletableFuture.runAsync(() -> {}, requests.watches::execute).join();
        open("v3electionpb.Election/Campaign").request(EtcdApi.CampaignRequest.newBuilder().setName(SMALL).setValue(LARGE))
                .next(EtcdApi.CampaignResponse.class);
    }

    @Test
    void locksAndElectionsAreRefusedAtTheLimit() throws InterruptedException {
        createUntilRefused(LARGE, 20);
        assertThat(open("v3lockpb.Lock/Lock").request(EtcdApi.LockRequest.newBuilder().setName(LARGE)).end())
                .isEqualTo(EtcdErrors.TOO_MANY_REQUESTS);
        assertThat(open("v3electionpb.Election/Campaign").request(EtcdApi.CampaignRequest.newBuilder().setValue(LARGE)).end())
                .isEqualTo(EtcdErrors.TOO_MANY_REQUESTS);
        assertThat(open("v3electionpb.Election/Observe").request(EtcdApi.LeaderRequest.newBuilder().setName(LARGE)).end())
                .isEqualTo(EtcdErrors.TOO_MANY_REQUESTS);
    }

    @Test
    void callsThatEndOrAreCancelledReleaseTheirMemory() throws InterruptedException {
        for (int i = 0; i < 10; i++) {
            TestCall observer = open("v3electionpb.Election/Observe").request(EtcdApi.LeaderRequest.newBuilder().setName(LARGE));
            observer.cancel();
            assertThat(observer.pending()).isZero();
            TestCall lock = open("v3electionpb.Election/Campaign")
                    .request(EtcdApi.CampaignRequest.newBuilder().setName(SMALL).setValue(LARGE).setLease(7));
            assertThat(lock.end().message()).contains("lease not found");
        }
    }
}
