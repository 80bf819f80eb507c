package dev.raftd.server.network.transport;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Problem;
import dev.raftd.server.replica.guard.LossClaims.Claim;
import java.util.Locale;
import java.util.stream.Stream;

/// Why a request to the peer port is rejected. The name in lower case is both the metric's label and the Problem's code.
enum PeerRejection {
    /// The request is not valid HTTP, or a handshake header is missing or invalid.
    MALFORMED(400, "send a valid request"),
    /// The sender uses another protocol version, or runs an unsupported release.
    WRONG_VERSION(400, "run the same version on all members"),
    /// The sender belongs to another cluster.
    WRONG_CLUSTER(409, "check the peer URLs: this one belongs to another cluster"),
    /// The request is for another member.
    WRONG_RECEIVER(409, "check the peer URLs: this one belongs to another member"),
    /// The sender uses this member's id.
    OWN_ID(409, "use a unique id for each member"),
    /// The sender is not a known member.
    UNKNOWN_MEMBER(403, "add the member before you start it"),
    /// The sender was removed from the cluster.
    MEMBER_REMOVED(ErrorCode.MEMBER_REMOVED.httpStatus(), "stop this member, which was removed from the cluster"),
    /// The sender uses a different data directory than before.
    DATA_MISSING(409,
            "restore this member's original data directory; if the directory never changed, another program has connected under this "
                    + "member's id: block that program and replace the member: raftctl members replace"),
    /// The sender's data directory is an older copy.
    DATA_ROLLED_BACK(409,
            "start this member on its original data directory, not on a copy; if that is lost, replace it: raftctl members replace"),
    /// The sender remembers a different data directory for this member, or a newer state of it.
    RECEIVER_LOST_DATA(409, "replace the member that rejected this request, because it lost data"),
    /// The same, but this member has served writes on its present data.
    SECOND_CLUSTER(409, "two clusters have the same id; see 'raftctl why --explain second_cluster'"),
    /// Another process still runs as the sender's member.
    DUPLICATE_MEMBER(409, "stop this process, which runs on a copy of a member's data directory"),
    /// The handshake is not newer than the last one.
    REPLAYED(409, "reconnect"),
    /// The offset differs from the number of bytes already received.
    RESUME(409, "continue at the offset in the response"),
    /// The snapshot exceeds the maximum size.
    TOO_LARGE(413, "check the sender's snapshot files"),
    /// A web page sent the request.
    ORIGIN_REFUSED(403, "do not call the peer port from a web page"),
    /// The Host header does not name a member.
    HOST_NOT_ALLOWED(421, "use the member's peer URL as 'raftctl members' shows it, or its IP address"),
    /// Unknown path.
    NOT_FOUND(404, "send client requests to a member's client URL"),
    /// Temporarily unavailable.
    UNAVAILABLE(503, "retry later");

    private final int status;
    private final String next;

    PeerRejection(int status, String next) {
        this.status = status;
        this.next = next;
    }

    int status() {
        return status;
    }

    String code() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Describes a peer that runs an unsupported release. The text includes the next step, because it is logged.
    static String unsupportedRelease(long peer) {
        return MemberIds.member(peer) + " runs a release before 0.6.0, which allows no rolling upgrade; "
                + "stop all members, and start the new release on each";
    }

    /// The next step for the sender, preceded by a semicolon; empty for an unknown code.
    static String advice(String code) {
        return Stream.of(values()).filter(r -> r.code().equals(code)).findFirst().map(r -> "; " + r.next).orElse("");
    }

    /// Passes the rejection of a handshake by a configured peer to this member, if it concerns the member itself. Blocks.
    static void notifyMember(ClusterView view, long peer, String code) {
        if (MEMBER_REMOVED.code().equals(code) && view.mustStop(peer, Claim.REMOVAL)) {
            view.removed(peer);
        } else if (DATA_MISSING.code().equals(code) && view.mustStop(peer, Claim.OTHER_DIRECTORY)) {
            view.dataMissing(peer);
        } else if (DATA_ROLLED_BACK.code().equals(code) && view.mustStop(peer, Claim.LATER_START)) {
            view.dataRolledBack(peer);
        } else if (DUPLICATE_MEMBER.code().equals(code)) {
            view.duplicated(peer);
        } else if (SECOND_CLUSTER.code().equals(code)) {
            view.secondClusterSeen(peer);
        }
    }

    Problem problem(String detail) {
        return Problem.of(status, code(), detail, null, next);
    }
}
