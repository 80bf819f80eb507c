package dev.raftd.server.protocol.etcd;

import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.protocol.grpc.GrpcStatus.GrpcCode;
import java.util.regex.Pattern;

/// The refusals of a member without a vote. etcd's Go client continues with its next endpoint only after certain ones:
///
///     a read or a watch, any version    any Unavailable
///     a write, any version              NO_CONNECTION
///     a unary call, late 3.5            UNAVAILABLE
///     a unary call, 3.6 and later       FAILED_PRECONDITION
final class LearnerRefusals {
    static final GrpcStatus UNAVAILABLE = new GrpcStatus(GrpcCode.UNAVAILABLE, "etcdserver: rpc not supported for learner");
    static final GrpcStatus FAILED_PRECONDITION = new GrpcStatus(GrpcCode.FAILED_PRECONDITION, UNAVAILABLE.message());
    /// To the Go client, this text means that the request was never sent.
    static final GrpcStatus NO_CONNECTION = new GrpcStatus(GrpcCode.UNAVAILABLE, "there is no connection available");

    private static final Pattern BEFORE_3_5 = Pattern.compile("3\\.[0-4]");

    private LearnerRefusals() {}

    static boolean isGoClient(GrpcCall call) {
        return call.metadata().clientVersion() != null;
    }

    /// Keeps etcd's text where the client retries after it, because programs recognise a learner by that text.
    static GrpcStatus ofUnary(GrpcCall call, boolean isRead) {
        String version = call.metadata().clientVersion();
        if (version == null || version.equals("3.5")) {
            return UNAVAILABLE;
        }
        if (BEFORE_3_5.matcher(version).matches()) {
            return isRead ? UNAVAILABLE : NO_CONNECTION;
        }
        return FAILED_PRECONDITION;
    }
}
