package dev.raftd.server.protocol.etcd;

import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import dev.raftd.api.Paths;
import dev.raftd.server.protocol.grpc.JsonMethod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/// The paths of etcd's JSON gateway.
final class JsonPaths {
    private final Map<String, JsonMethod> all = new HashMap<>();

    private JsonPaths() {
        kv();
        leases();
        cluster();
        maintenance();
        locksAndElections();
        auth();
        // raftctl needs these for users with a password or a certificate, which /v3 does not accept
        for (String path : List.of("kv/range", "kv/put", "kv/deleterange", "kv/txn", "lease/grant", "lease/timetolive", "lease/leases",
                "cluster/member/list", "maintenance/status", "maintenance/alarm")) {
            all.put(Paths.ETCD + path, Objects.requireNonNull(all.get("/v3/" + path)));
        }
    }

    static Map<String, JsonMethod> all() {
        return new JsonPaths().all;
    }

    private void unary(String path, String method) {
        unary(path, method, method.substring(method.indexOf('/') + 1));
    }

    private void unary(String path, String method, String typePrefix) {
        add(path, method, typePrefix, false);
    }

    private void streaming(String path, String method, String typePrefix) {
        add(path, method, typePrefix, true);
    }

    /// Adds a path under `/v3/`, and under `/v3beta/` for older clients.
    ///
    /// @param typePrefix the name of the message types without the suffix `Request` or `Response`
    private void add(String path, String grpcMethod, String typePrefix, boolean streaming) {
        JsonMethod method = new JsonMethod("/" + grpcMethod, empty(typePrefix + "Request"), empty(typePrefix + "Response"), streaming);
        all.put("/v3/" + path, method);
        all.put("/v3beta/" + path, method);
    }

    private static Supplier<Message> empty(String message) {
        return () -> DynamicMessage.getDefaultInstance(EtcdApi.getDescriptor().findMessageTypeByName(message));
    }

    private void kv() {
        unary("kv/range", "etcdserverpb.KV/Range");
        unary("kv/put", "etcdserverpb.KV/Put");
        unary("kv/deleterange", "etcdserverpb.KV/DeleteRange");
        unary("kv/txn", "etcdserverpb.KV/Txn");
        unary("kv/compaction", "etcdserverpb.KV/Compact", "Compaction");
        streaming("watch", "etcdserverpb.Watch/Watch", "Watch");
    }

    private void leases() {
        unary("lease/grant", "etcdserverpb.Lease/LeaseGrant");
        streaming("lease/keepalive", "etcdserverpb.Lease/LeaseKeepAlive", "LeaseKeepAlive");
        for (String prefix : new String[]{"lease/", "kv/lease/"}) {
            unary(prefix + "revoke", "etcdserverpb.Lease/LeaseRevoke");
            unary(prefix + "timetolive", "etcdserverpb.Lease/LeaseTimeToLive");
            unary(prefix + "leases", "etcdserverpb.Lease/LeaseLeases");
        }
    }

    private void cluster() {
        unary("cluster/member/list", "etcdserverpb.Cluster/MemberList");
        unary("cluster/member/add", "etcdserverpb.Cluster/MemberAdd");
        unary("cluster/member/remove", "etcdserverpb.Cluster/MemberRemove");
        unary("cluster/member/update", "etcdserverpb.Cluster/MemberUpdate");
        unary("cluster/member/promote", "etcdserverpb.Cluster/MemberPromote");
    }

    private void maintenance() {
        unary("maintenance/alarm", "etcdserverpb.Maintenance/Alarm");
        unary("maintenance/status", "etcdserverpb.Maintenance/Status");
        unary("maintenance/defragment", "etcdserverpb.Maintenance/Defragment");
        unary("maintenance/downgrade", "etcdserverpb.Maintenance/Downgrade");
        unary("maintenance/hash", "etcdserverpb.Maintenance/Hash");
        unary("maintenance/hashkv", "etcdserverpb.Maintenance/HashKV");
        streaming("maintenance/snapshot", "etcdserverpb.Maintenance/Snapshot", "Snapshot");
        unary("maintenance/transfer-leadership", "etcdserverpb.Maintenance/MoveLeader");
    }

    private void locksAndElections() {
        unary("lock/lock", "v3lockpb.Lock/Lock");
        unary("lock/unlock", "v3lockpb.Lock/Unlock");
        unary("election/campaign", "v3electionpb.Election/Campaign");
        unary("election/proclaim", "v3electionpb.Election/Proclaim");
        unary("election/leader", "v3electionpb.Election/Leader");
        streaming("election/observe", "v3electionpb.Election/Observe", "Leader");
        unary("election/resign", "v3electionpb.Election/Resign");
    }

    private void auth() {
        unary("auth/authenticate", "etcdserverpb.Auth/Authenticate");
        unary("auth/status", "etcdserverpb.Auth/AuthStatus");
        unary("auth/disable", "etcdserverpb.Auth/AuthDisable");
        unary("auth/user/list", "etcdserverpb.Auth/UserList", "AuthUserList");
        unary("auth/role/list", "etcdserverpb.Auth/RoleList", "AuthRoleList");
        unary("auth/enable", "etcdserverpb.Auth/AuthEnable");
        unary("auth/user/add", "etcdserverpb.Auth/UserAdd", "AuthUserAdd");
        unary("auth/user/get", "etcdserverpb.Auth/UserGet", "AuthUserGet");
        unary("auth/user/delete", "etcdserverpb.Auth/UserDelete", "AuthUserDelete");
        unary("auth/user/changepw", "etcdserverpb.Auth/UserChangePassword", "AuthUserChangePassword");
        unary("auth/user/grant", "etcdserverpb.Auth/UserGrantRole", "AuthUserGrantRole");
        unary("auth/user/revoke", "etcdserverpb.Auth/UserRevokeRole", "AuthUserRevokeRole");
        unary("auth/role/add", "etcdserverpb.Auth/RoleAdd", "AuthRoleAdd");
        unary("auth/role/get", "etcdserverpb.Auth/RoleGet", "AuthRoleGet");
        unary("auth/role/delete", "etcdserverpb.Auth/RoleDelete", "AuthRoleDelete");
        unary("auth/role/grant", "etcdserverpb.Auth/RoleGrantPermission", "AuthRoleGrantPermission");
        unary("auth/role/revoke", "etcdserverpb.Auth/RoleRevokePermission", "AuthRoleRevokePermission");
    }
}
