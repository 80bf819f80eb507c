package dev.raftd.server.protocol.etcd;

import com.google.protobuf.Message;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.access.auth.Bcrypt;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.AuthGate;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.lifecycle.bolt.BoltWriter;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import dev.raftd.server.protocol.grpc.SharedMethod;
import dev.raftd.server.protocol.http.Route;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.AuthRole;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.KeyPermission;
import dev.raftd.server.store.kv.SecretHash;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// etcd's `Auth` service, which is also served under `/v1/auth/`.
final class AuthService {
    /// A user's name is part of its log entries, of its JWTs, and of a header of its forwarded calls.
    private static final int NAME_BYTES_MAX = 1 << 10;
    private static final int LOGIN_EXTRA_BYTES_MAX = 4 << 10;
    private static final KeyPermission EVERYTHING = new KeyPermission(KeyPermission.Type.READWRITE, Bytes.EMPTY, Bytes.of(new byte[1]));

    private final AuthGate auth;
    private final int requestBytesMax;
    private final Headers headers;
    private final Map<String, GrpcRoute> methods = new HashMap<>();
    private final List<Route> routes = new ArrayList<>();

    AuthService(Gate gate, Headers headers) {
        auth = gate.auth();
        requestBytesMax = gate.limits().requestBytesMax();
        this.headers = headers;
        add("Authenticate", "authenticate", Access.NONE, EtcdApi.AuthenticateRequest.getDefaultInstance(), this::authenticate);
        add("AuthStatus", "status", Access.NONE, EtcdApi.AuthStatusRequest.getDefaultInstance(), this::status);
        addChange("AuthEnable", "enable", EtcdApi.AuthEnableRequest.getDefaultInstance(), _ -> new AuthCommand.Enable());
        addChange("AuthDisable", "disable", EtcdApi.AuthDisableRequest.getDefaultInstance(), _ -> new AuthCommand.Disable());
        addUserMethods();
        addRoleMethods();
    }

    private void addUserMethods() {
        add("UserAdd", "user/add", Access.ROOT, EtcdApi.AuthUserAddRequest.getDefaultInstance(), this::addUser);
        add("UserGet", "user/get", Access.CREDENTIAL, EtcdApi.AuthUserGetRequest.getDefaultInstance(),
                (caller, request, reply) -> auth.rolesOf(caller, request.getName(), reply.after(roles -> reply
                        .ok(EtcdApi.AuthUserGetResponse.newBuilder().setHeader(headers.now()).addAllRoles(roles).build()))));
        add("UserList", "user/list", Access.ROOT, EtcdApi.AuthUserListRequest.getDefaultInstance(),
                (caller, request, reply) -> auth.users(caller, reply.after(users -> reply
                        .ok(EtcdApi.AuthUserListResponse.newBuilder().setHeader(headers.now()).addAllUsers(users).build()))));
        add("UserChangePassword", "user/changepw", Access.ROOT, EtcdApi.AuthUserChangePasswordRequest.getDefaultInstance(),
                this::changePassword);
        addChange("UserDelete", "user/delete", EtcdApi.AuthUserDeleteRequest.getDefaultInstance(),
                request -> new AuthCommand.DeleteUser(request.getName()));
        addChange("UserGrantRole", "user/grant", EtcdApi.AuthUserGrantRoleRequest.getDefaultInstance(),
                request -> new AuthCommand.GrantRole(request.getUser(), request.getRole()));
        addChange("UserRevokeRole", "user/revoke", EtcdApi.AuthUserRevokeRoleRequest.getDefaultInstance(),
                request -> new AuthCommand.RevokeRole(request.getName(), request.getRole()));
    }

    private void addRoleMethods() {
        add("RoleAdd", "role/add", Access.ROOT, EtcdApi.AuthRoleAddRequest.getDefaultInstance(), this::addRole);
        add("RoleGet", "role/get", Access.CREDENTIAL, EtcdApi.AuthRoleGetRequest.getDefaultInstance(),
                (caller, request, reply) -> auth.role(caller, request.getRole(), reply.after(role -> reply.ok(response(role)))));
        add("RoleList", "role/list", Access.ROOT, EtcdApi.AuthRoleListRequest.getDefaultInstance(),
                (caller, request, reply) -> auth.roles(caller, reply.after(roles -> reply
                        .ok(EtcdApi.AuthRoleListResponse.newBuilder().setHeader(headers.now()).addAllRoles(roles).build()))));
        addChange("RoleDelete", "role/delete", EtcdApi.AuthRoleDeleteRequest.getDefaultInstance(),
                request -> new AuthCommand.DeleteRole(request.getRole()));
        add("RoleGrantPermission", "role/grant", Access.ROOT, EtcdApi.AuthRoleGrantPermissionRequest.getDefaultInstance(),
                this::grantPermission);
        addChange("RoleRevokePermission", "role/revoke", EtcdApi.AuthRoleRevokePermissionRequest.getDefaultInstance(),
                request -> new AuthCommand.RevokePermission(request.getRole(), Messages.bytes(request.getKey()),
                        Messages.bytes(request.getRangeEnd())));
    }

    Map<String, GrpcRoute> methods() {
        return methods;
    }

    List<Route> routes() {
        return List.copyOf(routes);
    }

    private <T extends Message> void add(String name, String path, Access access, T empty, SharedMethod.SharedHandler<T> handler) {
        SharedMethod<T> method = new SharedMethod<>(access, empty, (caller, request, reply) -> {
            int bytes = request.getSerializedSize();
            if (bytes > requestBytesMax) {
                reply.failed(Failure.notApplied(ErrorCode.BODY_TOO_LARGE,
                        "the request has " + bytes + " bytes; the limit is " + requestBytesMax));
            } else {
                handler.serve(caller, request, reply);
            }
        });
        methods.put("/etcdserverpb.Auth/" + name, new GrpcRoute(access, GrpcMethod.unary(method.parser(),
                (request, call) -> method.handler().serve(call.caller(), request, CallReply.of(call, call::respond)))));
        routes.add(method.route("/v1/auth/" + path, "auth_" + path.replace('/', '_')));
    }

    private <T extends Message> void addChange(String name, String path, T empty, Function<T, AuthCommand> command) {
        add(name, path, Access.ROOT, empty, (caller, request, reply) -> change(caller, command.apply(request), reply));
    }

    /// The responses to all changes have only a header, and so the same encoding.
    private void change(Caller caller, AuthCommand command, Reply<Message> reply) {
        auth.change(caller, command,
                reply.after(revision -> reply.ok(EtcdApi.AuthEnableResponse.newBuilder().setHeader(headers.at(revision)).build())));
    }

    private void authenticate(Caller caller, EtcdApi.AuthenticateRequest request, Reply<Message> reply) {
        // anybody may send this request, and it keeps its memory while it waits for bcrypt
        if (request.getSerializedSize() > NAME_BYTES_MAX + LOGIN_EXTRA_BYTES_MAX) {
            reply.failed(Failure.notApplied(ErrorCode.BODY_TOO_LARGE,
                    "the login has " + request.getSerializedSize() + " bytes; only the first 72 bytes of a password count"));
            return;
        }
        auth.authenticate(caller, request.getName(), Messages.bytes(request.getPasswordBytes()),
                reply.after(token -> reply.ok(EtcdApi.AuthenticateResponse.newBuilder().setHeader(headers.now()).setToken(token).build())));
    }

    private void status(Caller caller, EtcdApi.AuthStatusRequest request, Reply<Message> reply) {
        auth.status(caller, reply.after(status -> reply.ok(EtcdApi.AuthStatusResponse.newBuilder().setHeader(headers.now())
                .setEnabled(status.isEnabled()).setAuthRevision(status.revision()).build())));
    }

    /// The name is a key in a snapshot for etcd.
    private void addRole(Caller caller, EtcdApi.AuthRoleAddRequest request, Reply<Message> reply) {
        if (request.getNameBytes().size() > BoltWriter.KEY_BYTES_MAX) {
            reply.failed(Failure.notApplied(ErrorCode.BODY_TOO_LARGE,
                    "the role name has " + request.getNameBytes().size() + " bytes; the limit is " + BoltWriter.KEY_BYTES_MAX));
        } else {
            change(caller, new AuthCommand.AddRole(request.getName()), reply);
        }
    }

    /// Unlike etcd, this honours `hashedPassword`; etcd gives such a user the empty password.
    private void addUser(Caller caller, EtcdApi.AuthUserAddRequest request, Reply<Message> reply) {
        boolean noPassword = request.getOptions().getNoPassword();
        Reply<SecretHash> add = reply.after(hash -> change(caller, new AuthCommand.AddUser(request.getName(), hash, noPassword), reply));
        if (request.getNameBytes().size() > NAME_BYTES_MAX) {
            reply.failed(Failure.notApplied(ErrorCode.BODY_TOO_LARGE,
                    "the user name has " + request.getNameBytes().size() + " bytes; the limit is " + NAME_BYTES_MAX));
        } else if (noPassword) {
            add.ok(SecretHash.NONE);
        } else if (request.getPassword().isEmpty() && !request.getHashedPassword().isEmpty()) {
            decodeHash(request.getHashedPassword(), add);
        } else {
            auth.hash(caller, Messages.bytes(request.getPasswordBytes()), add);
        }
    }

    private void changePassword(Caller caller, EtcdApi.AuthUserChangePasswordRequest request, Reply<Message> reply) {
        Reply<SecretHash> change = reply.after(hash -> change(caller, new AuthCommand.ChangePassword(request.getName(), hash), reply));
        if (request.getPassword().isEmpty()) {
            decodeHash(request.getHashedPassword(), change);
        } else {
            auth.hash(caller, Messages.bytes(request.getPasswordBytes()), change);
        }
    }

    /// As in etcd, any bytes are accepted. If they are not a bcrypt hash, no login succeeds.
    private static void decodeHash(String base64, Reply<SecretHash> reply) {
        Bytes hash;
        try {
            hash = Bytes.base64(base64);
        } catch (IllegalArgumentException e) {
            reply.failed(
                    Failure.invalid(Failure.Rule.NO_PASSWORD_USER, "hashedPassword is not base64; encode the text of the bcrypt hash"));
            return;
        }
        reply.ok(Bcrypt.isHash(hash) ? new SecretHash(hash) : SecretHash.NONE);
    }

    private void grantPermission(Caller caller, EtcdApi.AuthRoleGrantPermissionRequest request, Reply<Message> reply) {
        EtcdApi.Permission given = request.getPerm();
        if (!request.hasPerm()) {
            reply.failed(Failure.invalid(Failure.Rule.PERMISSION_NOT_GIVEN, "field \"perm\" is missing"));
        } else if (given.getPermType() == EtcdApi.Permission.Type.UNRECOGNIZED) {
            reply.failed(Failure.invalid(Failure.Rule.INVALID_AUTH_CHANGE,
                    "permType is " + given.getPermTypeValue() + "; it must be READ, WRITE or READWRITE"));
        } else {
            change(caller,
                    new AuthCommand.GrantPermission(request.getName(), new KeyPermission(KeyPermission.Type.of(given.getPermTypeValue()),
                            Messages.bytes(given.getKey()), Messages.bytes(given.getRangeEnd()))),
                    reply);
        }
    }

    private Message response(AuthRole role) {
        EtcdApi.AuthRoleGetResponse.Builder response = EtcdApi.AuthRoleGetResponse.newBuilder().setHeader(headers.now());
        for (KeyPermission permission : role.name().equals(AuthState.ROOT) ? List.of(EVERYTHING) : role.permissions()) {
            response.addPerm(EtcdApi.Permission.newBuilder().setPermTypeValue(permission.type().number())
                    .setKey(Messages.string(permission.key())).setRangeEnd(Messages.string(permission.rangeEnd())));
        }
        return response.build();
    }
}
