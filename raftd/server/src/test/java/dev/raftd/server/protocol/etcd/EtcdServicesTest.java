package dev.raftd.server.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.raftd.api.Alarm;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.base.memory.SpareStore;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.protocol.etcd.EtcdApi.HealthCheckResponse.ServingStatus;
import dev.raftd.server.protocol.grpc.ForwardingCall;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.protocol.grpc.PendingCall;
import dev.raftd.server.protocol.http.FakeRequests;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.testing.Eventually;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// etcd's services in front of a member without Raft.
@Timeout(120)
final class EtcdServicesTest {
    private static final ByteString NAME = ByteString.copyFromUtf8("post");
    private static final Failure NO_LEADER = Failure.notApplied(ErrorCode.NO_LEADER, "no leader");

    private final FakeRequests requests = new FakeRequests();
    private final EtcdServices services = requests.etcd(1);
    private final Map<String, GrpcRoute> methods = services.methods();

    private TestCall open(String method, String... metadata) {
        return new TestCall(methods.get("/" + method), metadata);
    }

    /// Makes a unary call that must succeed.
    private <T extends MessageLite> T call(String method, MessageLite.Builder request, Class<T> type) throws InterruptedException {
        TestCall call = open(method).request(request);
        T response = call.next(type);
        assertThat(call.end()).isEqualTo(GrpcStatus.OK);
        return response;
    }

    private long put(String key, String value) throws InterruptedException {
        return call("etcdserverpb.KV/Put",
                EtcdApi.PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8(value)),
                EtcdApi.PutResponse.class).getHeader().getRevision();
    }

    private long count(String prefix) throws InterruptedException {
        return call("etcdserverpb.KV/Range", EtcdApi.RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(prefix + "/"))
                .setRangeEnd(ByteString.copyFromUtf8(prefix + "0")), EtcdApi.RangeResponse.class).getCount();
    }

    private long lease(long ttl) throws InterruptedException {
        return call("etcdserverpb.Lease/LeaseGrant", EtcdApi.LeaseGrantRequest.newBuilder().setTTL(ttl), EtcdApi.LeaseGrantResponse.class)
                .getID();
    }

    // transactions

    @Test
    @Tag("full")
    @Tag("gate")
    void aTransactionMayReadItsOwnLargePutManyTimes() throws InterruptedException {
        ByteString key = ByteString.copyFromUtf8("large/a");
        EtcdApi.TxnRequest.Builder request = EtcdApi.TxnRequest.newBuilder().addSuccess(EtcdApi.RequestOp.newBuilder()
                .setRequestPut(EtcdApi.PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[1_000_000]))));
        for (int i = 0; i < 70; i++) {
            request.addSuccess(EtcdApi.RequestOp.newBuilder().setRequestRange(EtcdApi.RangeRequest.newBuilder().setKey(key)));
        }
        TestCall call = open("etcdserverpb.KV/Txn").request(request);
        assertThat(call.next(EtcdApi.TxnResponse.class).getSerializedSize()).isGreaterThan(70_000_000);
        assertThat(call.end()).isEqualTo(GrpcStatus.OK);
    }

    // elections and locks

    private TestCall campaign(long lease, String value) {
        return open("v3electionpb.Election/Campaign").request(
                EtcdApi.CampaignRequest.newBuilder().setName(NAME).setLease(lease).setValue(ByteString.copyFromUtf8(value)));
    }

    private static String leader(TestCall observer) throws InterruptedException {
        return observer.next(EtcdApi.LeaderResponse.class).getKv().getValue().toStringUtf8();
    }

    @Test
    void observersReceiveEachLeaderAndItsProclamations() throws InterruptedException {
        EtcdApi.LeaderKey one = campaign(lease(60), "one").next(EtcdApi.CampaignResponse.class).getLeader();
        TestCall observer = open("v3electionpb.Election/Observe").request(EtcdApi.LeaderRequest.newBuilder().setName(NAME));
        assertThat(leader(observer)).isEqualTo("one");
        TestCall two = campaign(lease(60), "two");
        awaitCount("post", 2);
        // now the leader's key is newer than the key of its successor
        call("v3electionpb.Election/Proclaim",
                EtcdApi.ProclaimRequest.newBuilder().setLeader(one).setValue(ByteString.copyFromUtf8("changed")),
                EtcdApi.ProclaimResponse.class);
        assertThat(leader(observer)).isEqualTo("changed");
        call("v3electionpb.Election/Resign", EtcdApi.ResignRequest.newBuilder().setLeader(one), EtcdApi.ResignResponse.class);
        assertThat(leader(observer)).isEqualTo("two");
        assertThat(two.next(EtcdApi.CampaignResponse.class).getLeader().getRev()).isGreaterThan(one.getRev());
    }

    private TestCall observe() {
        return open("v3electionpb.Election/Observe").request(EtcdApi.LeaderRequest.newBuilder().setName(NAME));
    }

    private void proclaim(EtcdApi.LeaderKey leader, String value) throws InterruptedException {
        call("v3electionpb.Election/Proclaim",
                EtcdApi.ProclaimRequest.newBuilder().setLeader(leader).setValue(ByteString.copyFromUtf8(value)),
                EtcdApi.ProclaimResponse.class);
    }

    @Test
    void observersReceiveProclamationsThatAreAppliedTogether() throws InterruptedException {
        TestCall observer = observe();
        EtcdApi.LeaderKey one = campaign(lease(60), "one").next(EtcdApi.CampaignResponse.class).getLeader();
        assertThat(leader(observer)).isEqualTo("one");
        CompletableFuture<Void> applied = new CompletableFuture<>();
        requests.watches.execute(applied::join);
        proclaim(one, "a");
        proclaim(one, "b");
        applied.complete(null);
        assertThat(leader(observer)).isEqualTo("a");
        assertThat(leader(observer)).isEqualTo("b");
    }

    @Test
    void proclamationsWaitForAnObserverThatDoesNotRead() throws InterruptedException {
        EtcdApi.LeaderKey one = campaign(lease(60), "one").next(EtcdApi.CampaignResponse.class).getLeader();
        TestCall observer = observe();
        assertThat(leader(observer)).isEqualTo("one");
        // until the first send is complete, several proclamations could join one batch
        CompletableFuture.runAsync(() -> {}, observer::execute).join();
        awaitWatchTasks();
        observer.pause();
        for (int i = 0; i < 10; i++) {
            proclaim(one, "v" + i);
            awaitWatchTasks();
        }
        assertThat(observer.pending()).isLessThan(2);
        observer.resume();
        for (int i = 0; i < 10; i++) {
            assertThat(leader(observer)).isEqualTo("v" + i);
        }
    }

    private void awaitCount(String prefix, int keys) throws InterruptedException {
        while (count(prefix) != keys) {
            Thread.onSpinWait();
        }
    }

    @Test
    void aRepeatedCampaignChangesTheValueImmediately() throws InterruptedException {
        campaign(lease(60), "one").next(EtcdApi.CampaignResponse.class);
        long lease = lease(60);
        campaign(lease, "two");
        awaitCount("post", 2);
        campaign(lease, "three");
        String key = "post/" + Long.toHexString(lease);
        while (!value(key).equals("three")) {
            Thread.onSpinWait();
        }
        assertThat(count("post")).isEqualTo(2);
    }

    private String value(String key) throws InterruptedException {
        return call("etcdserverpb.KV/Range", EtcdApi.RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)),
                EtcdApi.RangeResponse.class).getKvs(0).getValue().toStringUtf8();
    }

    /// The new key is behind the second candidate, so there would be two leaders.
    @Test
    void aCandidateWhoseKeyWasDeletedAndCreatedAgainIsNotElected() throws InterruptedException {
        EtcdApi.LeaderKey leader = campaign(lease(60), "leader").next(EtcdApi.CampaignResponse.class).getLeader();
        long lease = lease(60);
        TestCall first = campaign(lease, "first");
        awaitCount("post", 2);
        TestCall second = campaign(lease(60), "second");
        awaitCount("post", 3);
        String key = "post/" + Long.toHexString(lease);
        call("etcdserverpb.KV/DeleteRange", EtcdApi.DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)),
                EtcdApi.DeleteRangeResponse.class);
        put(key, "again");
        call("v3electionpb.Election/Resign", EtcdApi.ResignRequest.newBuilder().setLeader(leader), EtcdApi.ResignResponse.class);
        second.next(EtcdApi.CampaignResponse.class);
        assertThat(first.end().message()).isEqualTo("mutex: session is expired");
    }

    @Test
    void aCancelledLockLeavesTheQueue() throws InterruptedException {
        EtcdApi.LockRequest.Builder lock = EtcdApi.LockRequest.newBuilder().setName(NAME);
        open("v3lockpb.Lock/Lock").request(lock).next(EtcdApi.LockResponse.class);
        TestCall waiting = open("v3lockpb.Lock/Lock").request(lock);
        awaitCount("post", 2);
        waiting.cancel();
        awaitCount("post", 1);
    }

    private TestCall lock(long lease) {
        return open("v3lockpb.Lock/Lock").request(EtcdApi.LockRequest.newBuilder().setName(NAME).setLease(lease));
    }

    @Test
    void theLockKeyOfANegativeLeaseHasASign() throws InterruptedException {
        call("etcdserverpb.Lease/LeaseGrant", EtcdApi.LeaseGrantRequest.newBuilder().setID(-26).setTTL(60),
                EtcdApi.LeaseGrantResponse.class);
        assertThat(lock(-26).next(EtcdApi.LockResponse.class).getKey().toStringUtf8()).isEqualTo("post/-1a");
    }

    @Test
    void locksAndElectionsReportAnEmptyKeyWithoutItsCode() throws InterruptedException {
        GrpcStatus unknown = new GrpcStatus(GrpcStatus.GrpcCode.UNKNOWN, "etcdserver: key is not provided");
        EtcdApi.LeaderKey empty = EtcdApi.LeaderKey.getDefaultInstance();
        assertThat(open("v3lockpb.Lock/Unlock").request(EtcdApi.UnlockRequest.newBuilder()).end()).isEqualTo(unknown);
        assertThat(open("v3electionpb.Election/Proclaim").request(EtcdApi.ProclaimRequest.newBuilder().setLeader(empty)).end())
                .isEqualTo(unknown);
        assertThat(open("v3electionpb.Election/Resign").request(EtcdApi.ResignRequest.newBuilder().setLeader(empty)).end())
                .isEqualTo(unknown);
    }

    @Test
    void aLockThatIsReleasedDuringTheCheckLeavesNoWatch() throws InterruptedException {
        ByteString first = lock(lease(60)).next(EtcdApi.LockResponse.class).getKey();
        long lease = lease(60);
        requests.delaysResponses = true;
        TestCall second = lock(lease);
        requests.delayed.take().run();
        Runnable outdatedCheck = requests.delayed.take();
        requests.delaysResponses = false;
        call("v3lockpb.Lock/Unlock", EtcdApi.UnlockRequest.newBuilder().setKey(first), EtcdApi.UnlockResponse.class);
        outdatedCheck.run();
        second.next(EtcdApi.LockResponse.class);
        awaitWatchTasks();
        assertThat(requests.watches.count()).isZero();
    }

    private void awaitWatchTasks() {
        CompletableFuture.runAsync(() -> {}, requests.watches::execute).join();
    }

    @Test
    void aFailedLockOrCampaignLeavesTheQueue() throws InterruptedException {
        requests.readFailure = NO_LEADER;
        assertThat(lock(lease(60)).end()).isEqualTo(EtcdErrors.TIMED_OUT);
        assertThat(campaign(lease(60), "one").end()).isEqualTo(EtcdErrors.TIMED_OUT);
        requests.readFailure = null;
        assertThat(count("post")).isZero();
    }

    @Test
    void theOwnerKeepsTheLockIfItsRepeatedRequestFails() throws InterruptedException {
        long lease = lease(60);
        lock(lease).next(EtcdApi.LockResponse.class);
        requests.readFailure = NO_LEADER;
        assertThat(lock(lease).end()).isEqualTo(EtcdErrors.TIMED_OUT);
        requests.readFailure = null;
        assertThat(count("post")).isOne();
    }

    @Test
    void theOwnerKeepsTheLockIfItCancelsARepeatedRequest() throws InterruptedException {
        long lease = lease(60);
        lock(lease).next(EtcdApi.LockResponse.class);
        cancelBeforeTheKeyIsCreated(lease);
        assertThat(count("post")).isOne();
        cancelBeforeTheKeyIsCreated(lease(60));
        awaitCount("post", 1);
    }

    private void cancelBeforeTheKeyIsCreated(long lease) throws InterruptedException {
        requests.delaysResponses = true;
        TestCall call = lock(lease);
        Runnable creation = requests.delayed.take();
        requests.delaysResponses = false;
        call.cancel();
        creation.run();
    }

    @Test
    void aHeaderNamesTheLeaderThatTheMemberKnowsNow() throws InterruptedException {
        TestCall watcher = open("etcdserverpb.Watch/Watch")
                .send(EtcdApi.WatchRequest.newBuilder().setCreateRequest(EtcdApi.WatchCreateRequest.newBuilder().setKey(NAME)));
        assertThat(watcher.next(EtcdApi.WatchResponse.class).getHeader().getLeaderId()).isEqualTo(1);
        for (long leader : new long[]{-3, 0}) {
            requests.leader = leader;
            assertThat(call("etcdserverpb.KV/Put", EtcdApi.PutRequest.newBuilder().setKey(NAME), EtcdApi.PutResponse.class).getHeader()
                    .getLeaderId()).isEqualTo(leader);
            assertThat(watcher.next(EtcdApi.WatchResponse.class).getHeader().getLeaderId()).isEqualTo(leader);
        }
    }

    // leases

    /// Otherwise, the response could confirm the lease at a revision in which it was already revoked.
    @Test
    void aKeepAliveReportsARevisionBeforeTheRenewal() throws InterruptedException {
        long lease = lease(60);
        requests.delaysResponses = true;
        TestCall keepAlive = open("etcdserverpb.Lease/LeaseKeepAlive")
                .request(EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(lease));
        Runnable renewed = requests.delayed.take();
        requests.delaysResponses = false;
        assertThat(put("a", "1")).isEqualTo(2);
        renewed.run();
        EtcdApi.LeaseKeepAliveResponse response = keepAlive.next(EtcdApi.LeaseKeepAliveResponse.class);
        assertThat(response.getHeader().getRevision()).isEqualTo(1);
        assertThat(response.getTTL()).isEqualTo(60);
    }

    /// The Go client gives up a lease when it receives `no leader`.
    @Test
    void aKeepAliveWaitsForALeader() throws InterruptedException {
        long lease = lease(60);
        requests.leader = 0;
        TestCall keepAlive = open("etcdserverpb.Lease/LeaseKeepAlive")
                .request(EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(lease));
        assertThat(keepAlive.next(EtcdApi.LeaseKeepAliveResponse.class).getTTL()).isEqualTo(60);
    }

    @Test
    void shortLeasesGetTheMinimumTimeToLive() throws InterruptedException {
        EtcdApi.LeaseGrantResponse granted = call("etcdserverpb.Lease/LeaseGrant", EtcdApi.LeaseGrantRequest.newBuilder().setTTL(1),
                EtcdApi.LeaseGrantResponse.class);
        assertThat(granted.getTTL()).isEqualTo(requests.leaseSecondsMin()).isGreaterThan(1);
    }

    // calls that are rejected

    @Test
    void streamsThatRequireALeaderEndAfterThreeElectionTimeoutsWithoutOne() throws InterruptedException {
        campaign(lease(60), "one").next(EtcdApi.CampaignResponse.class);
        EtcdApi.WatchRequest.Builder watch = EtcdApi.WatchRequest.newBuilder()
                .setCreateRequest(EtcdApi.WatchCreateRequest.newBuilder().setKey(NAME));
        TestCall keepAlive = open("etcdserverpb.Lease/LeaseKeepAlive", "hasleader");
        TestCall observer = open("v3electionpb.Election/Observe", "hasleader").request(EtcdApi.LeaderRequest.newBuilder().setName(NAME));
        assertThat(leader(observer)).isEqualTo("one");
        TestCall watcher = open("etcdserverpb.Watch/Watch", "hasleader").send(watch);
        watcher.next(EtcdApi.WatchResponse.class);
        TestCall tolerant = open("etcdserverpb.Watch/Watch").send(watch);
        tolerant.next(EtcdApi.WatchResponse.class);

        requests.leader = 0;
        long ticks = 3 * FakeRequests.ELECTION_MILLIS / EtcdServices.TICK.toMillis();
        for (int i = 1; i < ticks; i++) {
            services.tick();
        }
        put("post", "1");
        watcher.next(EtcdApi.WatchResponse.class);
        services.tick();
        assertThat(watcher.end()).isEqualTo(EtcdErrors.NO_LEADER);
        assertThat(observer.end()).isEqualTo(EtcdErrors.NO_LEADER);
        assertThat(keepAlive.end()).isEqualTo(EtcdErrors.NO_LEADER);
        tolerant.next(EtcdApi.WatchResponse.class);
        put("post", "2");
        tolerant.next(EtcdApi.WatchResponse.class);
        assertThat(open("etcdserverpb.Watch/Watch", "hasleader").end()).isEqualTo(EtcdErrors.NO_LEADER);
    }

    @Test
    void aLearnerRefusesEachClientWithAnErrorThatItRetries() throws InterruptedException {
        requests.learner = true;
        Map<String, GrpcStatus> writes = Map.of("3.4", LearnerRefusals.NO_CONNECTION, "3.5", LearnerRefusals.UNAVAILABLE, "3.6",
                LearnerRefusals.FAILED_PRECONDITION, "3.10", LearnerRefusals.FAILED_PRECONDITION);
        for (Map.Entry<String, GrpcStatus> write : writes.entrySet()) {
            String version = "client-api-version=" + write.getKey();
            assertThat(open("etcdserverpb.KV/Put", version).end()).isEqualTo(write.getValue());
            assertThat(open("etcdserverpb.Watch/Watch", version).end()).isEqualTo(LearnerRefusals.UNAVAILABLE);
        }
    }

    @Test
    void learnersServeOnlyLocalReads() throws InterruptedException {
        requests.learner = true;
        EtcdApi.RangeRequest.Builder range = EtcdApi.RangeRequest.newBuilder().setKey(NAME);
        assertThat(open("etcdserverpb.KV/Range").request(range).end()).isEqualTo(LearnerRefusals.UNAVAILABLE);
        assertThat(open("etcdserverpb.KV/Put").request(EtcdApi.PutRequest.newBuilder().setKey(NAME)).end())
                .isEqualTo(LearnerRefusals.UNAVAILABLE);
        assertThat(call("etcdserverpb.KV/Range", range.setSerializable(true), EtcdApi.RangeResponse.class).getCount()).isZero();
        assertThat(call("etcdserverpb.Maintenance/Status", EtcdApi.StatusRequest.newBuilder(), EtcdApi.StatusResponse.class).getVersion())
                .isNotEmpty();
    }

    @Test
    void largeRequestsAreRejected() throws InterruptedException {
        ByteString large = ByteString.copyFrom(new byte[HttpConfig.RequestSizes.DEFAULT.bodyBytesMax() + 1]);
        assertThat(open("etcdserverpb.KV/Put").request(EtcdApi.PutRequest.newBuilder().setKey(NAME).setValue(large)).end())
                .isEqualTo(EtcdErrors.REQUEST_TOO_LARGE);
        assertThat(open("etcdserverpb.KV/DeleteRange").request(EtcdApi.DeleteRangeRequest.newBuilder().setKey(large)).end())
                .isEqualTo(EtcdErrors.REQUEST_TOO_LARGE);
        // as in etcd, locks and elections report errors without their code
        GrpcStatus unknown = new GrpcStatus(GrpcStatus.GrpcCode.UNKNOWN, EtcdErrors.REQUEST_TOO_LARGE.message());
        assertThat(open("v3lockpb.Lock/Lock").request(EtcdApi.LockRequest.newBuilder().setName(large)).end()).isEqualTo(unknown);
        assertThat(open("v3electionpb.Election/Campaign").request(EtcdApi.CampaignRequest.newBuilder().setName(NAME).setValue(large)).end())
                .isEqualTo(unknown);
        EtcdApi.LeaderKey leader = EtcdApi.LeaderKey.newBuilder().setKey(NAME).build();
        assertThat(open("v3electionpb.Election/Proclaim").request(EtcdApi.ProclaimRequest.newBuilder().setLeader(leader).setValue(large))
                .end()).isEqualTo(unknown);
        assertThat(call("etcdserverpb.Lease/LeaseLeases", EtcdApi.LeaseLeasesRequest.newBuilder(), EtcdApi.LeaseLeasesResponse.class)
                .getLeasesCount()).as("no lease was granted for a rejected lock").isZero();
    }

    @Test
    void aCandidateMayHaveAValueAsLargeAsThatOfAPut() throws InterruptedException {
        ByteString large = ByteString.copyFrom(new byte[1_400_000]);
        EtcdApi.CampaignRequest.Builder campaign = EtcdApi.CampaignRequest.newBuilder().setName(NAME);
        long lease = call("v3electionpb.Election/Campaign", campaign.setValue(large), EtcdApi.CampaignResponse.class).getLeader()
                .getLease();
        call("v3electionpb.Election/Campaign", campaign.setLease(lease).setValue(large.concat(NAME)), EtcdApi.CampaignResponse.class);
        assertThat(call("v3electionpb.Election/Leader", EtcdApi.LeaderRequest.newBuilder().setName(NAME), EtcdApi.LeaderResponse.class)
                .getKv().getValue().size()).isEqualTo(large.size() + NAME.size());
    }

    // reading and maintenance

    private TestCall rangeStream(boolean reads) {
        TestCall stream = open("etcdserverpb.KV/RangeStream");
        return (reads ? stream : stream.pause()).request(
                EtcdApi.RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k/")).setRangeEnd(ByteString.copyFromUtf8("k0")));
    }

    private void putLargeValues(int keys) throws InterruptedException {
        for (int i = 0; i < keys; i++) {
            put("k/" + i, "x".repeat(100_000));
        }
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aRangeAboveTheResponseLimitIsStreamedInSmallParts() throws InterruptedException {
        int keys = 700;
        putLargeValues(keys);
        TestCall stream = rangeStream(true);
        List<String> received = new ArrayList<>();
        EtcdApi.RangeResponse part = EtcdApi.RangeResponse.getDefaultInstance();
        while (!part.hasHeader()) {
            assertThat(part.getCount()).isZero();
            part = stream.next(EtcdApi.RangeStreamResponse.class).getRangeResponse();
            assertThat(part.getSerializedSize()).isLessThan(1 << 20);
            part.getKvsList().forEach(kv -> received.add(kv.getKey().toStringUtf8()));
        }
        assertThat(stream.end()).isEqualTo(GrpcStatus.OK);
        assertThat(part.getCount()).isEqualTo(keys);
        assertThat(received).doesNotHaveDuplicates().isSorted().hasSize(keys);
    }

    @Test
    void aStreamedRangeWaitsForTheClientAndKeepsItsRevision() throws InterruptedException {
        putLargeValues(10);
        TestCall stream = rangeStream(false);
        EtcdApi.RangeResponse part = stream.next(EtcdApi.RangeStreamResponse.class).getRangeResponse();
        long later = put("k/z", "1");
        assertThat(requests.openViews()).isOne();
        stream.resume();
        while (!part.hasHeader()) {
            part = stream.next(EtcdApi.RangeStreamResponse.class).getRangeResponse();
        }
        assertThat(part.getHeader().getRevision()).isEqualTo(later - 1);
        assertThat(part.getCount()).isEqualTo(10);
    }

    @Test
    void aStreamedRangeReleasesItsViewIfTheClientCancels() throws InterruptedException {
        putLargeValues(10);
        TestCall stream = rangeStream(false);
        stream.next(EtcdApi.RangeStreamResponse.class);
        assertThat(requests.openViews()).isOne();
        stream.cancel();
        Eventually.until(() -> requests.openViews() == 0);
    }

    @Test
    void cancelledSnapshotsAllowNewOnes() throws InterruptedException {
        putLargeValues(10);
        List<TestCall> stalled = List.of(open("etcdserverpb.Maintenance/Snapshot"), open("etcdserverpb.Maintenance/Snapshot"));
        for (TestCall call : stalled) {
            call.pause().request(EtcdApi.SnapshotRequest.newBuilder());
            call.next(EtcdApi.SnapshotResponse.class);
        }
        TestCall next = open("etcdserverpb.Maintenance/Snapshot").request(EtcdApi.SnapshotRequest.newBuilder());
        assertThat(next.pending()).isZero();
        assertThat(requests.openViews()).as("the third one waits without a view").isEqualTo(2);
        for (TestCall call : stalled) {
            call.cancel();
            call.skipToEnd();
        }
        while (next.next(EtcdApi.SnapshotResponse.class).getRemainingBytes() > 0) {
            // skip to the checksum
        }
        assertThat(next.next(EtcdApi.SnapshotResponse.class).getBlob().size()).isEqualTo(32);
        assertThat(next.end()).isEqualTo(GrpcStatus.OK);
        assertThat(requests.openViews()).isZero();
    }

    @Test
    void aCallReleasesItsResourcesBeforeItEnds() throws InterruptedException {
        TestCall call = open("etcdserverpb.Maintenance/Snapshot");
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Boolean> releasedAfterTheEnd = new CompletableFuture<>();
        PendingCall pending = new PendingCall(new ForwardingCall(call) {
            @Override
            public void end(GrpcStatus status) {
                ended.complete(null);
                super.end(status);
            }
        });
        pending.onRelease(() -> releasedAfterTheEnd.complete(ended.isDone()));
        pending.end(GrpcStatus.OK);
        assertThat(call.end()).isEqualTo(GrpcStatus.OK);
        assertThat(releasedAfterTheEnd.join()).isFalse();
    }

    @Test
    void theHashChangesWithTheStore() throws InterruptedException {
        int before = hash();
        put("a", "1");
        assertThat(hash()).isNotEqualTo(before).isEqualTo(
                call("etcdserverpb.Maintenance/HashKV", EtcdApi.HashKVRequest.newBuilder(), EtcdApi.HashKVResponse.class).getHash());
    }

    @Test
    void membersReturnTheSameHashOfTheCurrentRevisionAfterARestart() throws InterruptedException {
        put("a", "1");
        long revision = put("a", "2");
        requests.read(true, read -> services.compacting(((Result.Ok<StoreView>) read).value(), revision));
        call("etcdserverpb.KV/Compact", EtcdApi.CompactionRequest.newBuilder().setRevision(revision), EtcdApi.CompactionResponse.class);
        int restarted = new TestCall(requests.etcd(1).methods().get("/etcdserverpb.Maintenance/Hash"))
                .request(EtcdApi.HashRequest.newBuilder()).next(EtcdApi.HashResponse.class).getHash();
        assertThat(hash()).isEqualTo(restarted);
    }

    @Test
    void stalledStreamsEndWhenTheyKeepTooMuchCompactedDataTogether() throws InterruptedException {
        requests.plan = MemoryPlan.of(1 << 30, new MemoryPlan.MemorySettings(20 << 20, 0, 0, 1));
        Gate gate = requests.gate(1);
        GrpcRoute rangeStream = requests.etcd(gate, 1, false, _ -> -1).methods().get("/etcdserverpb.KV/RangeStream");
        String value = "v".repeat(1 << 20);
        EtcdApi.RangeRequest.Builder range = EtcdApi.RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"))
                .setRangeEnd(ByteString.copyFromUtf8("l"));
        List<TestCall> streams = new ArrayList<>();
        for (int round = 0; round < 6; round++) {
            long revision = 0;
            for (int i = 0; i < 8; i++) {
                revision = put("k" + i, value);
            }
            call("etcdserverpb.KV/Compact", EtcdApi.CompactionRequest.newBuilder().setRevision(revision), EtcdApi.CompactionResponse.class);
            streams.add(new TestCall(rangeStream).pause().request(range));
            streams.getLast().next(EtcdApi.RangeStreamResponse.class);
            gate.tick();
        }
        assertThat(streams.getFirst().skipToEnd().message()).contains("too much compacted data");
        assertThat(gate.budgets().named("spare_store").refusals()).isPositive();
        TestCall recent = streams.get(streams.size() - 2);
        recent.resume();
        assertThat(recent.skipToEnd()).isEqualTo(GrpcStatus.OK);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSnapshotOrAReplayEndsOnlyTheStreamsThatKeepCompactedData(boolean isSnapshot) throws InterruptedException {
        Gate gate = requests.gate(1);
        SpareStore spare = gate.budgets().spareStore();
        GrpcRoute rangeStream = requests.etcd(gate, 1, false, _ -> -1).methods().get("/etcdserverpb.KV/RangeStream");
        List<TestCall> streams = new ArrayList<>();
        for (int round = 0; round < 2; round++) {
            long revision = 0;
            for (int i = 0; i < 8; i++) {
                revision = put("k" + i, "v".repeat(1 << 20));
            }
            call("etcdserverpb.KV/Compact", EtcdApi.CompactionRequest.newBuilder().setRevision(revision), EtcdApi.CompactionResponse.class);
            for (int i = 0; i < 20; i++) {
                // a compaction advances with the writes
                put("other", "v");
            }
            streams.add(new TestCall(rangeStream).pause().request(
                    EtcdApi.RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setRangeEnd(ByteString.copyFromUtf8("l"))));
            streams.getLast().next(EtcdApi.RangeStreamResponse.class);
        }
        gate.tick();
        assertThat(spare.budget().used()).isPositive();

        if (isSnapshot) {
            spare.beginSnapshot();
        } else {
            assertThat(spare.tryResizeReplay(spare.budget().max())).isTrue();
        }
        assertThat(spare.budget().used()).isEqualTo(spare.budget().max());
        assertThat(streams.getFirst().skipToEnd().message()).endsWith("request it again");
        streams.getLast().resume();
        assertThat(streams.getLast().skipToEnd()).isEqualTo(GrpcStatus.OK);
    }

    private int hash() throws InterruptedException {
        return call("etcdserverpb.Maintenance/Hash", EtcdApi.HashRequest.newBuilder(), EtcdApi.HashResponse.class).getHash();
    }

    @Test
    void statusOmitsTheConnectionLimitAlarm() throws InterruptedException {
        requests.replaceAlarms(new Alarm("too_many_connections", "it rejects new clients", "close some", null, null),
                new Alarm("no_space", "the disk is full", "free space", null, null));
        assertThat(call("etcdserverpb.Maintenance/Status", EtcdApi.StatusRequest.newBuilder(), EtcdApi.StatusResponse.class)
                .getErrorsList()).containsExactly("the disk is full");
    }

    @Test
    void alarmsOfClientsAreReported() throws InterruptedException {
        put("a", "1");
        EtcdApi.AlarmRequest.Builder alarm = EtcdApi.AlarmRequest.newBuilder().setAction(EtcdApi.AlarmRequest.AlarmAction.ACTIVATE)
                .setMemberID(5).setAlarm(EtcdApi.AlarmType.CORRUPT);
        assertThat(call("etcdserverpb.Maintenance/Alarm", alarm, EtcdApi.AlarmResponse.class).getHeader().getRevision()).isEqualTo(2);
        assertThat(call("etcdserverpb.Maintenance/Status", EtcdApi.StatusRequest.newBuilder(), EtcdApi.StatusResponse.class)
                .getErrorsList()).containsExactly("memberID:5 alarm:CORRUPT ");
        assertThat(open("etcdserverpb.KV/Put").request(EtcdApi.PutRequest.newBuilder().setKey(NAME)).end()).isEqualTo(EtcdErrors.CORRUPT);
        TestCall compact = open("etcdserverpb.KV/Compact").request(EtcdApi.CompactionRequest.newBuilder().setRevision(2));
        assertThat(compact.end()).isEqualTo(EtcdErrors.CORRUPT);
    }

    @Test
    void listingAlarmsNeedsALeaderUnlessTheDiskIsFull() throws InterruptedException {
        requests.readFailure = NO_LEADER;
        assertThat(open("etcdserverpb.Maintenance/Alarm").request(EtcdApi.AlarmRequest.newBuilder()).end()).isEqualTo(EtcdErrors.TIMED_OUT);
        requests.readFailure = Failure.notApplied(ErrorCode.NO_SPACE, "the disk is full");
        call("etcdserverpb.Maintenance/Alarm", EtcdApi.AlarmRequest.newBuilder(), EtcdApi.AlarmResponse.class);
    }

    @Test
    void healthIsThatOfTheMember() throws InterruptedException {
        assertThat(health("").next(EtcdApi.HealthCheckResponse.class).getStatus()).isEqualTo(ServingStatus.SERVING);
        requests.leader = 0;
        assertThat(health("").next(EtcdApi.HealthCheckResponse.class).getStatus()).as("serializable reads and watches need no leader")
                .isEqualTo(ServingStatus.SERVING);
        requests.notServingReason = Failure.notApplied(ErrorCode.SHUTTING_DOWN, "the member is stopping");
        assertThat(health("").next(EtcdApi.HealthCheckResponse.class).getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        assertThat(health("other").end().code()).isEqualTo(GrpcStatus.GrpcCode.NOT_FOUND);
    }

    private TestCall health(String service) {
        return open("grpc.health.v1.Health/Check").request(EtcdApi.HealthCheckRequest.newBuilder().setService(service));
    }

    // members

    @Test
    void clientsCanAddALimitedNumberOfLearners() throws InterruptedException {
        EtcdApi.MemberAddRequest.Builder add = EtcdApi.MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.1:9").setIsLearner(true);
        requests.members = new MembersResponse("c-1", 7,
                List.of(new Member(3, "http://127.0.0.1:3", null, true, false, null, null, List.of())), null);
        assertThat(open("etcdserverpb.Cluster/MemberAdd").request(add).end()).isEqualTo(EtcdErrors.TOO_MANY_LEARNERS);
    }

    @Test
    void leasesAreListedByTimeToLiveAndThenInTheOrderOfTheirGrants() throws InterruptedException {
        long longest = lease(600);
        for (long id : new long[]{9, 3, 7}) {
            call("etcdserverpb.Lease/LeaseGrant", EtcdApi.LeaseGrantRequest.newBuilder().setID(id).setTTL(60),
                    EtcdApi.LeaseGrantResponse.class);
        }
        assertThat(call("etcdserverpb.Lease/LeaseLeases", EtcdApi.LeaseLeasesRequest.newBuilder(), EtcdApi.LeaseLeasesResponse.class)
                .getLeasesList()).extracting(EtcdApi.LeaseStatus::getID).containsExactly(9L, 3L, 7L, longest);
    }

    @Test
    void leasesAreListedWithoutALeader() throws InterruptedException {
        long lease = lease(60);
        requests.readFailure = NO_LEADER;
        assertThat(call("etcdserverpb.Lease/LeaseLeases", EtcdApi.LeaseLeasesRequest.newBuilder(), EtcdApi.LeaseLeasesResponse.class)
                .getLeasesList()).extracting(EtcdApi.LeaseStatus::getID).containsExactly(lease);
    }

    private TestCall updatePeerUrl(String url) {
        requests.members = new MembersResponse("c-1", 7,
                List.of(new Member(3, "http://127.0.0.1:3", null, true, false, null, null, List.of())), null);
        return open("etcdserverpb.Cluster/MemberUpdate").request(EtcdApi.MemberUpdateRequest.newBuilder().setID(3).addPeerURLs(url));
    }

    @Test
    void peerUrlsWithAUserOrAnInvalidPortAreRejected() throws InterruptedException {
        assertThat(updatePeerUrl("http://user@host:2380").end()).isEqualTo(EtcdErrors.INVALID_MEMBER_URLS);
        assertThat(updatePeerUrl("http://host:65536").end()).isEqualTo(EtcdErrors.INVALID_MEMBER_URLS);
    }

    @Test
    void theHostOfAPeerUrlMayContainUnderscores() throws InterruptedException {
        assertThat(updatePeerUrl("http://etcd_4:2380").next(EtcdApi.MemberUpdateResponse.class).getMembersCount()).isOne();
    }
}
