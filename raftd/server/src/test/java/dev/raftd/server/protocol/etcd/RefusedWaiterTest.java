package dev.raftd.server.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.raftd.api.Bytes;
import dev.raftd.server.access.gate.Credential;
import dev.raftd.server.protocol.grpc.AuthStatuses;
import dev.raftd.server.protocol.http.FakeRequests;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.KeyPermission;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.SecretHash;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.testing.Eventually;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A lock that `root` holds, and for which `ann` waits until she loses her access.
@Timeout(120)
final class RefusedWaiterTest {
    private static final SecretHash HASH = new SecretHash(Bytes.utf8("hash"));

    private final FakeRequests requests = new FakeRequests();
    private final EtcdServices services = requests.etcd(1);

    @BeforeEach
    void acquire() throws InterruptedException {
        KeyPermission queue = new KeyPermission(KeyPermission.Type.READWRITE, Bytes.utf8("post/"), Bytes.utf8("post0"));
        List.<Command>of(new AuthCommand.AddUser("root", HASH, false), new AuthCommand.GrantRole("root", "root"),
                new AuthCommand.AddUser("ann", HASH, false), new AuthCommand.AddRole("app"), new AuthCommand.GrantRole("ann", "app"),
                new AuthCommand.GrantPermission("app", queue), new AuthCommand.Enable(), new Command.GrantLease(1, 60),
                new Command.GrantLease(2, 60)).forEach(this::apply);
        lock("root", 1).next(EtcdApi.LockResponse.class);
    }

    private void apply(Command command) {
        requests.write(Requester.MEMBER, command, null, _ -> {});
    }

    private TestCall lock(String user, long lease) {
        TestCall call = new TestCall(services.methods().get("/v3lockpb.Lock/Lock"));
        call.credential = new Credential.VerifiedUser(user, Credential.Proof.LOGIN, requests.auth().revision());
        return call.request(EtcdApi.LockRequest.newBuilder().setName(ByteString.copyFromUtf8("post")).setLease(lease));
    }

    private void awaitQueue(String... keys) {
        Eventually.until(() -> {
            try (StoreView view = requests.store()) {
                return view.range(RangeQuery.of(KeyRange.ALL)).kvs().stream().map(kv -> kv.key().asUtf8()).toList().equals(List.of(keys));
            }
        });
    }

    @Test
    void aWaiterWhoseRoleIsRevokedLeavesTheQueue() throws InterruptedException {
        TestCall waiting = lock("ann", 2);
        awaitQueue("post/1", "post/2");
        apply(new AuthCommand.RevokeRole("ann", "app"));
        assertThat(waiting.end().message()).isEqualTo(AuthStatuses.PERMISSION_DENIED.message());
        awaitQueue("post/1");
    }

    @Test
    void aWaiterWhosePasswordIsChangedDoesNotBecomeTheOwner() throws InterruptedException {
        TestCall waiting = lock("ann", 2);
        awaitQueue("post/1", "post/2");
        apply(new AuthCommand.ChangePassword("ann", new SecretHash(Bytes.utf8("other"))));
        apply(Write.delete(Bytes.utf8("post/1")));
        assertThat(waiting.end().message()).isEqualTo(AuthStatuses.INVALID_TOKEN.message());
        awaitQueue();
    }
}
