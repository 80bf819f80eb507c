package dev.raftd.it.grpc;

import com.google.protobuf.Message;
import dev.raftd.server.protocol.etcd.EtcdApi;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.util.EnumSet;
import java.util.Set;

/// Methods of etcd's API that answer one request with one response.
public enum Method {
    RANGE("KV/Range", EtcdApi.RangeRequest.getDefaultInstance(), EtcdApi.RangeResponse.getDefaultInstance()),
    PUT("KV/Put", EtcdApi.PutRequest.getDefaultInstance(), EtcdApi.PutResponse.getDefaultInstance()),
    DELETE("KV/DeleteRange", EtcdApi.DeleteRangeRequest.getDefaultInstance(), EtcdApi.DeleteRangeResponse.getDefaultInstance()),
    TXN("KV/Txn", EtcdApi.TxnRequest.getDefaultInstance(), EtcdApi.TxnResponse.getDefaultInstance()),
    COMPACT("KV/Compact", EtcdApi.CompactionRequest.getDefaultInstance(), EtcdApi.CompactionResponse.getDefaultInstance()),
    GRANT("Lease/LeaseGrant", EtcdApi.LeaseGrantRequest.getDefaultInstance(), EtcdApi.LeaseGrantResponse.getDefaultInstance()),
    REVOKE("Lease/LeaseRevoke", EtcdApi.LeaseRevokeRequest.getDefaultInstance(), EtcdApi.LeaseRevokeResponse.getDefaultInstance()),
    /// A stream that is used for only one request and response.
    KEEP_ALIVE("Lease/LeaseKeepAlive", EtcdApi.LeaseKeepAliveRequest.getDefaultInstance(),
            EtcdApi.LeaseKeepAliveResponse.getDefaultInstance()),
    TIME_TO_LIVE("Lease/LeaseTimeToLive", EtcdApi.LeaseTimeToLiveRequest.getDefaultInstance(),
            EtcdApi.LeaseTimeToLiveResponse.getDefaultInstance()),
    LEASES("Lease/LeaseLeases", EtcdApi.LeaseLeasesRequest.getDefaultInstance(), EtcdApi.LeaseLeasesResponse.getDefaultInstance()),
    HASH_KV("Maintenance/HashKV", EtcdApi.HashKVRequest.getDefaultInstance(), EtcdApi.HashKVResponse.getDefaultInstance()),
    STATUS("Maintenance/Status", EtcdApi.StatusRequest.getDefaultInstance(), EtcdApi.StatusResponse.getDefaultInstance()),
    ALARM("Maintenance/Alarm", EtcdApi.AlarmRequest.getDefaultInstance(), EtcdApi.AlarmResponse.getDefaultInstance()),
    MOVE_LEADER("Maintenance/MoveLeader", EtcdApi.MoveLeaderRequest.getDefaultInstance(), EtcdApi.MoveLeaderResponse.getDefaultInstance()),
    AUTHENTICATE("Auth/Authenticate", EtcdApi.AuthenticateRequest.getDefaultInstance(), EtcdApi.AuthenticateResponse.getDefaultInstance()),
    AUTH_ENABLE("Auth/AuthEnable", EtcdApi.AuthEnableRequest.getDefaultInstance(), EtcdApi.AuthEnableResponse.getDefaultInstance()),
    AUTH_DISABLE("Auth/AuthDisable", EtcdApi.AuthDisableRequest.getDefaultInstance(), EtcdApi.AuthDisableResponse.getDefaultInstance()),
    AUTH_STATUS("Auth/AuthStatus", EtcdApi.AuthStatusRequest.getDefaultInstance(), EtcdApi.AuthStatusResponse.getDefaultInstance()),
    USER_ADD("Auth/UserAdd", EtcdApi.AuthUserAddRequest.getDefaultInstance(), EtcdApi.AuthUserAddResponse.getDefaultInstance()),
    USER_GET("Auth/UserGet", EtcdApi.AuthUserGetRequest.getDefaultInstance(), EtcdApi.AuthUserGetResponse.getDefaultInstance()),
    USER_LIST("Auth/UserList", EtcdApi.AuthUserListRequest.getDefaultInstance(), EtcdApi.AuthUserListResponse.getDefaultInstance()),
    USER_DELETE("Auth/UserDelete", EtcdApi.AuthUserDeleteRequest.getDefaultInstance(), EtcdApi.AuthUserDeleteResponse.getDefaultInstance()),
    USER_CHANGE_PASSWORD("Auth/UserChangePassword", EtcdApi.AuthUserChangePasswordRequest.getDefaultInstance(),
            EtcdApi.AuthUserChangePasswordResponse.getDefaultInstance()),
    USER_GRANT_ROLE("Auth/UserGrantRole", EtcdApi.AuthUserGrantRoleRequest.getDefaultInstance(),
            EtcdApi.AuthUserGrantRoleResponse.getDefaultInstance()),
    USER_REVOKE_ROLE("Auth/UserRevokeRole", EtcdApi.AuthUserRevokeRoleRequest.getDefaultInstance(),
            EtcdApi.AuthUserRevokeRoleResponse.getDefaultInstance()),
    ROLE_ADD("Auth/RoleAdd", EtcdApi.AuthRoleAddRequest.getDefaultInstance(), EtcdApi.AuthRoleAddResponse.getDefaultInstance()),
    ROLE_GET("Auth/RoleGet", EtcdApi.AuthRoleGetRequest.getDefaultInstance(), EtcdApi.AuthRoleGetResponse.getDefaultInstance()),
    ROLE_LIST("Auth/RoleList", EtcdApi.AuthRoleListRequest.getDefaultInstance(), EtcdApi.AuthRoleListResponse.getDefaultInstance()),
    ROLE_DELETE("Auth/RoleDelete", EtcdApi.AuthRoleDeleteRequest.getDefaultInstance(), EtcdApi.AuthRoleDeleteResponse.getDefaultInstance()),
    ROLE_GRANT_PERMISSION("Auth/RoleGrantPermission", EtcdApi.AuthRoleGrantPermissionRequest.getDefaultInstance(),
            EtcdApi.AuthRoleGrantPermissionResponse.getDefaultInstance()),
    ROLE_REVOKE_PERMISSION("Auth/RoleRevokePermission", EtcdApi.AuthRoleRevokePermissionRequest.getDefaultInstance(),
            EtcdApi.AuthRoleRevokePermissionResponse.getDefaultInstance()),
    MEMBER_LIST("Cluster/MemberList", EtcdApi.MemberListRequest.getDefaultInstance(), EtcdApi.MemberListResponse.getDefaultInstance()),
    MEMBER_ADD("Cluster/MemberAdd", EtcdApi.MemberAddRequest.getDefaultInstance(), EtcdApi.MemberAddResponse.getDefaultInstance()),
    MEMBER_UPDATE("Cluster/MemberUpdate", EtcdApi.MemberUpdateRequest.getDefaultInstance(),
            EtcdApi.MemberUpdateResponse.getDefaultInstance()),
    MEMBER_REMOVE("Cluster/MemberRemove", EtcdApi.MemberRemoveRequest.getDefaultInstance(),
            EtcdApi.MemberRemoveResponse.getDefaultInstance()),
    MEMBER_PROMOTE("Cluster/MemberPromote", EtcdApi.MemberPromoteRequest.getDefaultInstance(),
            EtcdApi.MemberPromoteResponse.getDefaultInstance()),
    LOCK("v3lockpb.Lock/Lock", EtcdApi.LockRequest.getDefaultInstance(), EtcdApi.LockResponse.getDefaultInstance()),
    UNLOCK("v3lockpb.Lock/Unlock", EtcdApi.UnlockRequest.getDefaultInstance(), EtcdApi.UnlockResponse.getDefaultInstance()),
    CAMPAIGN("v3electionpb.Election/Campaign", EtcdApi.CampaignRequest.getDefaultInstance(), EtcdApi.CampaignResponse.getDefaultInstance()),
    PROCLAIM("v3electionpb.Election/Proclaim", EtcdApi.ProclaimRequest.getDefaultInstance(), EtcdApi.ProclaimResponse.getDefaultInstance()),
    LEADER("v3electionpb.Election/Leader", EtcdApi.LeaderRequest.getDefaultInstance(), EtcdApi.LeaderResponse.getDefaultInstance()),
    RESIGN("v3electionpb.Election/Resign", EtcdApi.ResignRequest.getDefaultInstance(), EtcdApi.ResignResponse.getDefaultInstance()),
    MISSING("KV/Missing", EtcdApi.RangeRequest.getDefaultInstance(), EtcdApi.RangeResponse.getDefaultInstance());

    private static final Set<Method> READS = EnumSet.of(RANGE, KEEP_ALIVE, TIME_TO_LIVE, LEASES, HASH_KV, MISSING);

    public final MethodDescriptor<Message, Message> descriptor;

    Method(String path, Message request, Message response) {
        descriptor = MethodDescriptor.<Message, Message>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(path.startsWith("v3") ? path : "etcdserverpb." + path)
                .setRequestMarshaller(ProtoUtils.marshaller(request))
                .setResponseMarshaller(ProtoUtils.marshaller(response))
                .build();
    }

    /// Whether the method does not affect later responses.
    boolean isRead() {
        return READS.contains(this);
    }
}
