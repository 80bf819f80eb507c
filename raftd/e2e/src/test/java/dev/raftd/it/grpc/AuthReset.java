package dev.raftd.it.grpc;

import static dev.raftd.it.grpc.AuthStepGenerator.ROOT;
import static dev.raftd.it.grpc.AuthStepGenerator.ROOT_PASSWORD;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.util.List;

/// Disables authentication on both servers, deletes their users and roles, and brings them to the same auth revision.
final class AuthReset {
    private static final String FILLER = "filler";

    private AuthReset() {}

    static void run(EtcdClient raftd, EtcdClient etcd) throws InterruptedException {
        disable(raftd);
        disable(etcd);
        if (Math.max(revision(raftd), revision(etcd)) == 1) {
            return;
        }
        long revision = Math.max(leaveOnlyFiller(raftd), leaveOnlyFiller(etcd));
        for (EtcdClient server : List.of(raftd, etcd)) {
            while (revision(server) < revision) {
                server.call(Method.ROLE_GRANT_PERMISSION, EtcdApi.AuthRoleGrantPermissionRequest.newBuilder().setName(FILLER)
                        .setPerm(EtcdApi.Permission.newBuilder().setKey(ByteString.copyFromUtf8(FILLER))).build(), Message.class);
            }
            deleteRole(server, FILLER);
        }
    }

    private static void disable(EtcdClient server) throws InterruptedException {
        EtcdApi.AuthenticateRequest login = EtcdApi.AuthenticateRequest.newBuilder().setName(ROOT).setPassword(ROOT_PASSWORD).build();
        // the login fails if authentication is disabled
        if (server
                .await(server.start(Method.AUTHENTICATE, login)) instanceof EtcdClient.Answer.Response(EtcdApi.AuthenticateResponse root)) {
            server.await(server.start(Method.AUTH_DISABLE, EtcdApi.AuthDisableRequest.getDefaultInstance(), root.getToken()));
        }
    }

    /// Returns the auth revision.
    private static long leaveOnlyFiller(EtcdClient server) throws InterruptedException {
        for (String user : server
                .call(Method.USER_LIST, EtcdApi.AuthUserListRequest.getDefaultInstance(), EtcdApi.AuthUserListResponse.class)
                .getUsersList()) {
            server.call(Method.USER_DELETE, EtcdApi.AuthUserDeleteRequest.newBuilder().setName(user).build(), Message.class);
        }
        for (String role : server
                .call(Method.ROLE_LIST, EtcdApi.AuthRoleListRequest.getDefaultInstance(), EtcdApi.AuthRoleListResponse.class)
                .getRolesList()) {
            deleteRole(server, role);
        }
        server.call(Method.ROLE_ADD, EtcdApi.AuthRoleAddRequest.newBuilder().setName(FILLER).build(), Message.class);
        return revision(server);
    }

    private static void deleteRole(EtcdClient server, String role) throws InterruptedException {
        server.call(Method.ROLE_DELETE, EtcdApi.AuthRoleDeleteRequest.newBuilder().setRole(role).build(), Message.class);
    }

    private static long revision(EtcdClient server) throws InterruptedException {
        return server.call(Method.AUTH_STATUS, EtcdApi.AuthStatusRequest.getDefaultInstance(), EtcdApi.AuthStatusResponse.class)
                .getAuthRevision();
    }
}
