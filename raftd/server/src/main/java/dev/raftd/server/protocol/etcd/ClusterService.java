package dev.raftd.server.protocol.etcd;

import com.google.protobuf.MessageLite;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Member;
import dev.raftd.api.Member.PendingRole;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Outcome;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.network.transport.PeerUrl;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcException;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.replica.membership.ChangeRules;
import dev.raftd.server.store.members.MemberChange;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;

/// etcd's `Cluster` service: lists and changes the members.
final class ClusterService {
    private final Gate gate;
    private final Headers headers;
    private final int learnersMax;
    private final ChangeRetries retries;
    private final StrictReconfigCheck strict;

    /// @param learnersMax maximum number of learners that clients can add
    ClusterService(Gate gate, Headers headers, int learnersMax, ChangeRetries retries, StrictReconfigCheck strict) {
        this.gate = gate;
        this.headers = headers;
        this.learnersMax = learnersMax;
        this.retries = retries;
        this.strict = strict;
    }

    Map<String, GrpcRoute> methods() {
        return Map.of(
                "/etcdserverpb.Cluster/MemberList",
                new GrpcRoute(Access.CREDENTIAL, GrpcMethod.unary(EtcdApi.MemberListRequest.parser(), this::list)),
                "/etcdserverpb.Cluster/MemberAdd",
                new GrpcRoute(Access.ROOT, atLeader(GrpcMethod.unary(EtcdApi.MemberAddRequest.parser(), this::add))),
                "/etcdserverpb.Cluster/MemberRemove",
                new GrpcRoute(Access.ROOT, atLeader(GrpcMethod.unary(EtcdApi.MemberRemoveRequest.parser(), this::remove))),
                "/etcdserverpb.Cluster/MemberPromote",
                new GrpcRoute(Access.ROOT, atLeader(GrpcMethod.unary(EtcdApi.MemberPromoteRequest.parser(), this::promote))),
                "/etcdserverpb.Cluster/MemberUpdate",
                new GrpcRoute(Access.ROOT, atLeader(GrpcMethod.unary(EtcdApi.MemberUpdateRequest.parser(), this::update))));
    }

    private GrpcMethod atLeader(GrpcMethod method) {
        return retries.retried(new GrpcMethod.AtLeader(method, () -> headers.rewriter(headers.at(0))));
    }

    /// Creates a response that contains the members.
    @FunctionalInterface
    private interface ClusterResponse {
        MessageLite of(EtcdApi.ResponseHeader header, List<EtcdApi.Member> members);
    }

    private void list(EtcdApi.MemberListRequest request, GrpcCall call) {
        ClusterResponse response = (header, members) -> EtcdApi.MemberListResponse.newBuilder().setHeader(header).addAllMembers(members)
                .build();
        if (request.getLinearizable()) {
            gate.members().listLinearizable(call.caller(), CallReply.of(call, all -> respond(call, all, response)));
        } else {
            gate.members().list(call.caller(), CallReply.of(call, all -> respond(call, all, response)));
        }
    }

    private void respond(GrpcCall call, MembersResponse all, ClusterResponse response) {
        call.respond(response.of(headers.at(0), all.members().stream().map(ClusterService::member).toList()));
    }

    /// A member without a client URL was never started. etcd's clients recognise this by the missing name.
    static EtcdApi.Member member(Member m) {
        PendingRole pendingRole = m.pendingRole();
        // a learner that was added as a voter is promoted automatically, so clients see it as a voter
        boolean becomesVoter = pendingRole != null && pendingRole.becomes().equals(PendingRole.VOTER);
        EtcdApi.Member.Builder member = EtcdApi.Member.newBuilder().setID(m.id()).addPeerURLs(m.peerUrl())
                .setIsLearner(m.learner() && !becomesVoter);
        String clientUrl = m.clientUrl();
        return clientUrl == null
                ? member.build()
                : member.setName(m.name() == null ? "" : m.name()).addClientURLs(clientUrl).addAllClientURLs(m.furtherClientUrls()).build();
    }

    private void add(EtcdApi.MemberAddRequest request, GrpcCall call) {
        CallReply.run(call, () -> {
            String url = peerUrl(request.getPeerURLsList());
            gate.members().list(call.caller(), CallReply.of(call, before -> {
                strict.checkAdd(before, request.getIsLearner());
                requireUnused(url, 0, before);
                if (request.getIsLearner() && before.members().stream().filter(m -> member(m).getIsLearner()).count() >= learnersMax) {
                    throw EtcdErrors.exception(EtcdErrors.TOO_MANY_LEARNERS);
                }
                long id = newId(url, before.index());
                // as in etcd, any unused URL is accepted: scripts often add a member before its host name exists
                change(call, new MemberChange.Add(id, url, request.getIsLearner(), false),
                        (header, members) -> EtcdApi.MemberAddResponse.newBuilder()
                                .setHeader(header)
                                .addAllMembers(members)
                                .setMember(members.stream().filter(m -> m.getID() == id).findFirst().orElseThrow())
                                .build());
            }));
        });
    }

    private static String peerUrl(List<String> urls) throws GrpcException {
        if (urls.size() > 1) {
            throw new GrpcException(GrpcStatus.GrpcCode.INVALID_ARGUMENT,
                    "raftd: a member can have only one peer URL, but " + urls.size() + " were given: " + String.join(",", urls));
        }
        if (urls.isEmpty() || !isPeerUrl(urls.getFirst())) {
            throw EtcdErrors.exception(EtcdErrors.INVALID_MEMBER_URLS);
        }
        return urls.getFirst();
    }

    /// @param owner the member that is allowed to have this URL already, 0 for none
    private static void requireUnused(String url, long owner, MembersResponse members) throws GrpcException {
        if (members.members().stream().anyMatch(m -> m.peerUrl().equals(url) && m.id() != owner)) {
            throw EtcdErrors.exception(EtcdErrors.PEER_URL_EXISTS);
        }
    }

    /// As in etcd, a peer URL must consist of only a scheme, a host and a port, or name a Unix domain socket.
    private static boolean isPeerUrl(String text) {
        PeerUrl parsed = PeerUrl.parse(text);
        if (parsed != null && parsed.isUnix()) {
            return true;
        }
        try {
            // URI rejects host names with underscores, which are common in container networks
            URI url = new URI(text.replace('_', 'a'));
            return ("http".equals(url.getScheme()) || "https".equals(url.getScheme())) && url.getHost() != null && url.getPort() > 0
                    && url.getPort() <= 65_535 && url.getUserInfo() == null && url.getPath().isEmpty()
                    && url.getQuery() == null && url.getFragment() == null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /// Ids are never reused, so a new id is derived from the URL and the log index.
    private static long newId(String url, long index) {
        long id = (url.hashCode() & 0xFFFF_FFFFL) << 20 ^ index;
        return id == 0 ? 1 : id;
    }

    private void update(EtcdApi.MemberUpdateRequest request, GrpcCall call) {
        CallReply.run(call, () -> {
            long id = requireValidId(request.getID());
            gate.members().list(call.caller(), CallReply.of(call, before -> {
                if (before.members().stream().noneMatch(m -> m.id() == id)) {
                    throw EtcdErrors.exception(EtcdErrors.MEMBER_NOT_FOUND);
                }
                String url = peerUrl(request.getPeerURLsList());
                requireUnused(url, id, before);
                change(call, new MemberChange.UpdatePeerUrl(id, url),
                        (header, members) -> EtcdApi.MemberUpdateResponse.newBuilder().setHeader(header).addAllMembers(members).build());
            }));
        });
    }

    private void remove(EtcdApi.MemberRemoveRequest request, GrpcCall call) {
        gate.members().list(call.caller(), CallReply.of(call, before -> {
            long id = requireValidId(request.getID());
            strict.checkRemove(id, before);
            boolean isOnlyVoter = StrictReconfigCheck.voters(before).equals(List.of(id));
            change(call, new MemberChange.Remove(id), isOnlyVoter ? EtcdErrors.NOT_ENOUGH_MEMBERS : EtcdErrors.UNHEALTHY,
                    (header, members) -> EtcdApi.MemberRemoveResponse.newBuilder().setHeader(header).addAllMembers(members).build());
        }));
    }

    private void promote(EtcdApi.MemberPromoteRequest request, GrpcCall call) {
        CallReply.run(call, () -> {
            long id = requireValidId(request.getID());
            gate.members().list(call.caller(), CallReply.of(call, before -> {
                if (before.members().stream().anyMatch(m -> m.id() == id && !m.learner())) {
                    throw EtcdErrors.exception(EtcdErrors.NOT_LEARNER);
                }
                change(call, new MemberChange.Promote(id), EtcdErrors.LEARNER_NOT_READY,
                        (header, members) -> EtcdApi.MemberPromoteResponse.newBuilder().setHeader(header).addAllMembers(members).build());
            }));
        });
    }

    private static long requireValidId(long id) throws GrpcException {
        if (id <= 0) {
            throw EtcdErrors.exception(EtcdErrors.MEMBER_NOT_FOUND);
        }
        return id;
    }

    private void change(GrpcCall call, MemberChange change, ClusterResponse response) {
        change(call, change, EtcdErrors.NOT_ENOUGH_MEMBERS, response);
    }

    /// @param refused the status if the leader's rules reject the change
    private void change(GrpcCall call, MemberChange change, GrpcStatus refused, ClusterResponse response) {
        gate.members().change(call.caller(), change, false, result -> {
            Failure failure = result instanceof Result.Failed<MembersResponse> failed ? failed.failure() : null;
            if (failure != null && mustWait(failure)) {
                call.end(ChangeRetries.NOT_YET);
            } else if (failure != null && failure.code() == ErrorCode.CONF_CHANGE_REFUSED) {
                call.end(refused);
            } else {
                CallReply.<MembersResponse>of(call, all -> respond(call, all, response)).answer(result);
            }
        });
    }

    private static boolean mustWait(Failure failure) {
        return failure.outcome() == Outcome.NOT_APPLIED && (failure.code() == ErrorCode.NO_LEADER
                || failure.code() == ErrorCode.LEADER_CHANGED || ChangeRules.isInProgress(failure));
    }
}
