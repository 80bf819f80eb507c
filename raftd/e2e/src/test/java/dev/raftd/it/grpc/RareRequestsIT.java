package dev.raftd.it.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.raftd.it.RealCluster;
import dev.raftd.it.grpc.EtcdClient.Answer;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.protocol.etcd.EtcdApi.AlarmRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.AlarmType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Requests that the random sequences of [DifferenceIT] do not contain: alarms, members, locks and elections.
@Tag("gate")
final class RareRequestsIT {
    private static final long LEASE = 9;
    private static final long UNKNOWN_ID = 12345;
    private static final ByteString NAME = ByteString.copyFromUtf8("e");
    private static final EtcdApi.LeaderKey FORMER = EtcdApi.LeaderKey.newBuilder().setName(NAME).setKey(ByteString.copyFromUtf8("e/9"))
            .setRev(1).setLease(LEASE).build();

    private record Request(Method method, Message message) {}

    private static Request request(Method method, Message.Builder message) {
        return new Request(method, message.build());
    }

    private static Request put() {
        return request(Method.PUT, EtcdApi.PutRequest.newBuilder().setKey(NAME));
    }

    private static Request alarm(AlarmRequest.AlarmAction action, AlarmType type) {
        return request(Method.ALARM, AlarmRequest.newBuilder().setAction(action).setMemberID(5).setAlarm(type));
    }

    private static List<Request> alarms() {
        return List.of(alarm(AlarmRequest.AlarmAction.GET, AlarmType.NONE),
                alarm(AlarmRequest.AlarmAction.DEACTIVATE, AlarmType.NOSPACE),
                alarm(AlarmRequest.AlarmAction.ACTIVATE, AlarmType.NOSPACE),
                alarm(AlarmRequest.AlarmAction.GET, AlarmType.NONE), alarm(AlarmRequest.AlarmAction.GET, AlarmType.CORRUPT),
                put(), request(Method.DELETE, EtcdApi.DeleteRangeRequest.newBuilder().setKey(NAME)),
                request(Method.GRANT, EtcdApi.LeaseGrantRequest.newBuilder().setID(70).setTTL(100)),
                alarm(AlarmRequest.AlarmAction.DEACTIVATE, AlarmType.NOSPACE), alarm(AlarmRequest.AlarmAction.GET, AlarmType.NONE), put(),
                alarm(AlarmRequest.AlarmAction.ACTIVATE, AlarmType.CORRUPT), put(),
                request(Method.DELETE, EtcdApi.DeleteRangeRequest.newBuilder().setKey(NAME)),
                request(Method.GRANT, EtcdApi.LeaseGrantRequest.newBuilder().setID(70).setTTL(100)),
                request(Method.REVOKE, EtcdApi.LeaseRevokeRequest.newBuilder().setID(70)),
                request(Method.RANGE, EtcdApi.RangeRequest.newBuilder().setKey(NAME)),
                alarm(AlarmRequest.AlarmAction.DEACTIVATE, AlarmType.CORRUPT), put());
    }

    /// Only the first compaction can be at revision 0.
    private static List<Request> compactions() {
        return List.of(compact(-1), compact(0), put(), compact(2), compact(0));
    }

    /// Hashes of a store that is often empty, with compactions at puts and at deletes. Continues at revision 2 after [#compactions].
    private static List<Request> hashes() {
        List<Request> requests = new ArrayList<>(List.of(request(Method.DELETE, EtcdApi.DeleteRangeRequest.newBuilder().setKey(NAME)),
                compact(3)));
        SplittableRandom random = new SplittableRandom(1);
        Set<String> keys = new HashSet<>();
        long compacted = 3;
        for (long revision = 4; revision < 200; revision++) {
            String name = random.nextInt(4) == 0 ? "a" : "b";
            ByteString key = ByteString.copyFromUtf8(name);
            boolean deletes = keys.remove(name);
            if (!deletes) {
                keys.add(name);
            }
            requests.add(deletes
                    ? request(Method.DELETE, EtcdApi.DeleteRangeRequest.newBuilder().setKey(key))
                    : request(Method.PUT, EtcdApi.PutRequest.newBuilder().setKey(key)));
            if (random.nextInt(4) == 0) {
                compacted = random.nextLong(compacted, revision) + 1;
                requests.add(compact(compacted));
            }
            // after a compaction at revision 0, etcd answers a request for revision 0 with the hash of that compaction
            requests.add(request(Method.HASH_KV, EtcdApi.HashKVRequest.newBuilder().setRevision(revision)));
            requests.add(request(Method.HASH_KV, EtcdApi.HashKVRequest.newBuilder().setRevision(random.nextLong(compacted, revision + 1))));
        }
        return requests;
    }

    private static Request compact(long revision) {
        return request(Method.COMPACT, EtcdApi.CompactionRequest.newBuilder().setRevision(revision).setPhysical(true));
    }

    private static List<Request> members() {
        return List.of(request(Method.AUTHENTICATE, EtcdApi.AuthenticateRequest.newBuilder().setName("x").setPassword("y")),
                request(Method.MOVE_LEADER, EtcdApi.MoveLeaderRequest.newBuilder().setTargetID(UNKNOWN_ID)),
                request(Method.MEMBER_ADD, EtcdApi.MemberAddRequest.newBuilder()),
                request(Method.MEMBER_ADD, EtcdApi.MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.1:1/path")),
                request(Method.MEMBER_UPDATE, EtcdApi.MemberUpdateRequest.newBuilder().setID(UNKNOWN_ID).addPeerURLs("http://127.0.0.1:1")),
                request(Method.MEMBER_UPDATE, EtcdApi.MemberUpdateRequest.newBuilder()),
                request(Method.MEMBER_PROMOTE, EtcdApi.MemberPromoteRequest.newBuilder().setID(UNKNOWN_ID)),
                request(Method.MEMBER_REMOVE, EtcdApi.MemberRemoveRequest.newBuilder().setID(UNKNOWN_ID)));
    }

    private static List<Request> locksAndElections() {
        ByteString key = ByteString.copyFromUtf8("l/9");
        ByteString lock = ByteString.copyFromUtf8("l");
        return List.of(request(Method.GRANT, EtcdApi.LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(1_000)),
                request(Method.LOCK, EtcdApi.LockRequest.newBuilder().setName(lock).setLease(LEASE)),
                request(Method.LOCK, EtcdApi.LockRequest.newBuilder().setName(lock).setLease(LEASE)),
                request(Method.LOCK, EtcdApi.LockRequest.newBuilder().setName(lock).setLease(UNKNOWN_ID)),
                request(Method.UNLOCK, EtcdApi.UnlockRequest.newBuilder().setKey(key)),
                request(Method.UNLOCK, EtcdApi.UnlockRequest.newBuilder().setKey(key)),
                request(Method.LEADER, EtcdApi.LeaderRequest.newBuilder().setName(NAME)),
                request(Method.PROCLAIM, EtcdApi.ProclaimRequest.newBuilder()),
                request(Method.PROCLAIM, EtcdApi.ProclaimRequest.newBuilder().setLeader(FORMER)),
                request(Method.RESIGN, EtcdApi.ResignRequest.newBuilder()),
                request(Method.RESIGN, EtcdApi.ResignRequest.newBuilder().setLeader(FORMER)),
                request(Method.CAMPAIGN, EtcdApi.CampaignRequest.newBuilder().setName(NAME).setLease(UNKNOWN_ID)),
                request(Method.CAMPAIGN, EtcdApi.CampaignRequest.newBuilder().setName(NAME).setLease(LEASE).setValue(NAME)),
                request(Method.CAMPAIGN, EtcdApi.CampaignRequest.newBuilder().setName(NAME).setLease(LEASE).setValue(NAME)),
                request(Method.LEADER, EtcdApi.LeaderRequest.newBuilder().setName(NAME)));
    }

    private static List<String> answers(EtcdClient client, List<Request> requests) throws InterruptedException {
        List<String> answers = new ArrayList<>();
        for (Request request : requests) {
            Answer answer = client.await(client.start(request.method, request.message));
            answers.add(request.method + " " + ComparableForm.text(request.message) + ": " + switch (answer) {
                case Answer.Response response -> ComparableForm.text(ComparableForm.comparable(response.message(), 1));
                case Answer.Error error -> error.text();
            });
        }
        return answers;
    }

    @Test
    @Timeout(300)
    void raftdRespondsLikeEtcd(@TempDir(factory = DifferenceIT.Memory.class) Path dir) throws Exception {
        assumeTrue(List.of(System.getenv("PATH").split(":")).stream().anyMatch(d -> Files.isExecutable(Path.of(d, "etcd"))),
                "etcd is not installed; run .ci/install-tools");
        List<Request> requests = new ArrayList<>(members());
        requests.addAll(compactions());
        requests.addAll(hashes());
        requests.addAll(alarms());
        requests.addAll(locksAndElections());
        try (RealCluster cluster = RealCluster.steady(dir, 1);
                EtcdServer server = new EtcdServer("etcd", dir);
                EtcdClient raftd = new EtcdClient("raftd", cluster.awaitLeader().clientPort());
                EtcdClient etcd = new EtcdClient("etcd", server.port())) {
            server.awaitReady(etcd);
            assertThat(answers(raftd, requests)).containsExactlyElementsOf(answers(etcd, requests));
        }
    }
}
