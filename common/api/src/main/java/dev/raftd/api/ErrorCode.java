package dev.raftd.api;

import java.util.Locale;

/// Stable error codes, each with its HTTP status and the next safe step. Written in lower case in JSON and on screen.
public enum ErrorCode {
    // Errors in the request.
    INVALID_ARGUMENT(400, "correct the request; docs/reference/http-api.md describes it"),
    MALFORMED_JSON(400, "send one JSON object with the fields that docs/reference/http-api.md lists"),
    KEY_EMPTY(400, "use a key of at least one byte"),
    UNAUTHENTICATED(401, "log in: use 'raftctl --user NAME', or send a token from /v1/auth/authenticate in the header Authorization"),
    PERMISSION_DENIED(403, "ask a user with the role root to grant it; see 'raftctl role --help'"),
    USER_NOT_FOUND(404, "list the users with 'raftctl user list'"),
    ROLE_NOT_FOUND(404, "list the roles with 'raftctl role list'"),
    USER_EXISTS(409, "choose another name, or change the user with 'raftctl user passwd'"),
    ROLE_EXISTS(409, "choose another name, or show the role with 'raftctl role get'"),
    AUTH_NOT_ENABLED(409, "continue without a user, or run 'raftctl auth enable'"),
    AUTH_CHANGE_REFUSED(409, "check the user with 'raftctl user get', and the role with 'raftctl role get'"),
    ORIGIN_REFUSED(403, "call the API from a program, or open the URL in its own browser tab"),
    NOT_FOUND(404, "see docs/reference/http-api.md for the paths"),
    KEY_NOT_FOUND(404, "check the key, or list the keys with its prefix"),
    LEASE_NOT_FOUND(404, "grant a new lease"),
    MEMBER_NOT_FOUND(404, "list the members with 'raftctl members'"),
    LIMIT_NOT_FOUND(404, "list the limits with 'raftctl limit list'"),
    JOURNEY_NOT_RECORDED(404, "choose an entry that 'raftctl log' lists, or ask another member"),
    METHOD_NOT_ALLOWED(405, "see docs/reference/http-api.md for the methods"),
    REQUEST_TIMEOUT(408, "send the complete request before the timeout"),
    COMPARE_FAILED(409, "read the key again and retry with its current revision"),
    LEASE_EXISTS(409, "choose another id, or omit it to let the server choose"),
    SESSION_EXPIRED(409, "open a new session, and read the key before you repeat the write"),
    MEMBER_EXISTS(409, "list the members with 'raftctl members'; choose a free URL and an id that was never used"),
    PEER_URL_REFUSED(409, "use the URL on which the new member listens for its peers"),
    CONF_CHANGE_REFUSED(409, "check 'raftctl status' before you retry"),
    REVISION_IN_FUTURE(400, "omit the revision to read the current one"),
    REVISION_COMPACTED(410, "request a newer revision, or the current one"),
    RESULT_COMPACTED(410, "the write was applied; read the key to see its result"),
    RESULT_TOO_LARGE(410, "the write was applied; read the keys in pages to see its result"),
    MEMBER_REMOVED(410, "use another member; this one was removed from the cluster"),
    VALUE_TOO_LARGE(413, "use a smaller value"),
    URI_TOO_LONG(414, "use a shorter key, or 'raftctl txn', which accepts longer ones"),
    HEADERS_TOO_LARGE(431, "send fewer and shorter headers"),
    BODY_TOO_LARGE(413, "send a smaller body"),
    RECORDING_OFF(409, "start the member without --record-events 0"),
    NO_ARCHIVE(409, "start the members with --backup-to, or read an archive with 'raftd backup list ARCHIVE'"),
    NOT_IN_ARCHIVE(404, "choose a revision or time that 'raftctl backup list' shows"),
    READ_ONLY_COPY(409, "send the change to the source, which 'raftctl follow status' shows"),
    NOT_REPEATABLE(409, "send the write without a session or an Idempotency-Key, and do not repeat it if its outcome is unknown"),
    NOT_FOLLOWING(409, "see 'raftctl follow status'"),
    SOURCE_RUNNING(409, "stop all members of the source first, because two clusters that accept writes cannot be merged"),
    UNSUPPORTED_MEDIA_TYPE(415, "set Content-Type to application/json, and send the body uncompressed"),
    HOST_NOT_ALLOWED(421, "use the member's client URL that 'raftctl members' shows, or its IP address"),

    // Refusals by a limit that an operator has set.
    RATE_LIMITED(429, "retry with back-off, or raise the limit with 'raftctl limit set'"),
    TOO_MANY_WATCHES(429, "close unused watches, or raise the limit with 'raftctl limit set'"),
    QUOTA_EXCEEDED(507, "delete keys, or raise the limit with 'raftctl limit set'"),
    // Errors caused by the state of the member or the cluster.
    INTERNAL(500, "look for the request id in the member's log, and report the bug"),
    OVERLOADED(503, "retry with back-off"),
    TOO_MANY_CONNECTIONS(503, "close unused connections, or raise the member's --max-connections or --max-connections-per-address"),
    NO_LEADER(503, "retry; 'raftctl why' shows what blocks the election"),
    LEADER_URL_UNKNOWN(503, "retry, or send the request to the leader; 'raftctl status' shows its id"),
    LEADER_UNREACHABLE(503, "send the request to the leader that 'raftctl status' shows; check the network between the members"),
    NO_QUORUM(503, "check with 'raftctl status' that a majority of the members is running"),
    LEADER_CHANGED(503, "retry"),
    TIMEOUT(504, "retry with the same Idempotency-Key, or read the key before you write again"),
    CHANGE_OUTCOME_UNKNOWN(504, "check with 'raftctl members' whether the change was made before you repeat it"),
    SHUTTING_DOWN(503, "ask another member"),
    STORE_EMPTY(503, "write a key first, or wait until 'raftctl status' shows that this member has caught up"),
    SNAPSHOT_REPLACED(503, "retry"),
    STATE_DIFFERS(503, "use another member, and replace this one"),
    DIRECTORY_LOST(503, "use another member; do not stop this one before you have run 'raftctl why', because it may have the only copy"),
    ROLLED_BACK(503, "run 'raftctl why' to restore the lost writes, or accept their loss with 'raftctl backup clear-alarm'"),
    COPY_STOPPED(503, "use the source, or see 'raftctl follow status'; a serializable read (raftctl: --serializable) returns the old data"),
    CORRUPT_ALARM(503, "run 'raftctl why'; if a copy has replaced this cluster, use that copy, and leave the alarm active"),
    TRANSFER_FAILED(503, "choose an up-to-date voter; 'raftctl status' shows the match index of each"),
    ARCHIVE_UNREADABLE(503, "check the archive with 'raftctl status' and 'raftctl backup verify'"),
    SOURCE_UNAVAILABLE(503,
            "see 'raftctl follow status'; if the source is down, a serializable read (raftctl: --serializable) returns the copy's data"),
    UPGRADE_PENDING(503, "upgrade the members that run an earlier release, and remove --max-format-level; 'raftctl status' shows them"),
    NO_SPACE(507, "free disk space on the member"),
    STORE_FULL(507, "delete keys and compact, or on all members raise --quota for the data, or set a larger heap for the index");

    private final int httpStatus;
    private final String next;

    ErrorCode(int httpStatus, String next) {
        this.httpStatus = httpStatus;
        this.next = next;
    }

    public int httpStatus() {
        return httpStatus;
    }

    /// The next safe step, shown to the user.
    public String next() {
        return next;
    }

    /// The stable code, such as `key_not_found`.
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
