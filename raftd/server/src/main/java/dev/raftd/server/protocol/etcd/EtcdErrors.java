package dev.raftd.server.protocol.etcd;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.protocol.grpc.AuthStatuses;
import dev.raftd.server.protocol.grpc.GrpcException;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.protocol.grpc.GrpcStatus.GrpcCode;
import dev.raftd.server.protocol.grpc.TransientStatuses;
import dev.raftd.server.replica.pending.KeyWriteReply;
import dev.raftd.server.store.kv.StoreRefusal;

/// etcd's errors. Clients recognise them by code and exact text.
final class EtcdErrors {
    static final GrpcStatus KEY_NOT_PROVIDED = status(GrpcCode.INVALID_ARGUMENT, "key is not provided");
    static final GrpcStatus KEY_NOT_FOUND = status(GrpcCode.INVALID_ARGUMENT, "key not found");
    static final GrpcStatus VALUE_PROVIDED = status(GrpcCode.INVALID_ARGUMENT, "value is provided");
    static final GrpcStatus LEASE_PROVIDED = status(GrpcCode.INVALID_ARGUMENT, "lease is provided");
    static final GrpcStatus INVALID_SORT_OPTION = status(GrpcCode.INVALID_ARGUMENT, "invalid sort option");
    static final GrpcStatus TOO_MANY_OPERATIONS = status(GrpcCode.INVALID_ARGUMENT, "too many operations in txn request");
    static final GrpcStatus TOO_MANY_COMPARED = new GrpcStatus(GrpcCode.INVALID_ARGUMENT,
            "raftd: the transaction's comparisons cover more than 1000000 keys; compare fewer keys");
    static final GrpcStatus TOO_MANY_RANGES = new GrpcStatus(GrpcCode.INVALID_ARGUMENT,
            "raftd: the transaction reads or compares too many overlapping key ranges (limit: 3 * --max-txn-ops); split it");
    static final GrpcStatus DUPLICATE_KEY = status(GrpcCode.INVALID_ARGUMENT, "duplicate key given in txn request");
    static final GrpcStatus REQUEST_TOO_LARGE = status(GrpcCode.INVALID_ARGUMENT, "request is too large");
    static final GrpcStatus INVALID_MEMBER_URLS = status(GrpcCode.INVALID_ARGUMENT, "given member URLs are invalid");
    static final GrpcStatus LEASE_NOT_FOUND = status(GrpcCode.NOT_FOUND, "requested lease not found");
    static final GrpcStatus LEASE_EXISTS = status(GrpcCode.FAILED_PRECONDITION, "lease already exists");
    static final GrpcStatus LEASE_TTL_TOO_LARGE = status(GrpcCode.OUT_OF_RANGE, "too large lease TTL");
    static final GrpcStatus COMPACTED = status(GrpcCode.OUT_OF_RANGE, "mvcc: required revision has been compacted");
    static final GrpcStatus FUTURE_REVISION = status(GrpcCode.OUT_OF_RANGE, "mvcc: required revision is a future revision");
    static final GrpcStatus SPACE_EXCEEDED = status(GrpcCode.RESOURCE_EXHAUSTED, "mvcc: database space exceeded");
    static final GrpcStatus TOO_MANY_REQUESTS = GrpcStatus.TOO_MANY_REQUESTS;
    static final GrpcStatus TOO_MANY_ALARMS = new GrpcStatus(GrpcCode.RESOURCE_EXHAUSTED,
            "raftd: too many alarms are active; clear them: raftctl alarm disarm");
    static final GrpcStatus MEMBER_NOT_FOUND = status(GrpcCode.NOT_FOUND, "member not found");
    static final GrpcStatus MEMBER_EXISTS = status(GrpcCode.FAILED_PRECONDITION, "member ID already exist");
    static final GrpcStatus PEER_URL_EXISTS = status(GrpcCode.FAILED_PRECONDITION, "Peer URLs already exists");
    static final GrpcStatus NOT_ENOUGH_MEMBERS = status(GrpcCode.FAILED_PRECONDITION,
            "re-configuration failed due to not enough started members");
    static final GrpcStatus AUTH_NOT_ENABLED = status(GrpcCode.FAILED_PRECONDITION, "authentication is not enabled");
    static final GrpcStatus BAD_TRANSFEREE = status(GrpcCode.FAILED_PRECONDITION, "bad leader transferee");
    static final GrpcStatus NOT_LEADER = status(GrpcCode.FAILED_PRECONDITION, "not leader");
    static final GrpcStatus NOT_LEARNER = status(GrpcCode.FAILED_PRECONDITION, "can only promote a learner member");
    static final GrpcStatus LEARNER_NOT_READY = status(GrpcCode.FAILED_PRECONDITION,
            "can only promote a learner member which is in sync with leader");
    static final GrpcStatus TOO_MANY_LEARNERS = status(GrpcCode.FAILED_PRECONDITION, "too many learner members in cluster");
    static final GrpcStatus WRONG_VERSION_FORMAT = status(GrpcCode.INVALID_ARGUMENT, "wrong downgrade target version format");
    static final GrpcStatus INVALID_TARGET_VERSION = status(GrpcCode.INVALID_ARGUMENT, "invalid downgrade target version");
    static final GrpcStatus NO_DOWNGRADE = status(GrpcCode.FAILED_PRECONDITION, "no inflight downgrade job");
    static final GrpcStatus DOWNGRADE_UNSUPPORTED = new GrpcStatus(GrpcCode.UNIMPLEMENTED,
            "raftd: downgrades are not supported; save a snapshot and restore it in the other version");
    static final GrpcStatus READ_ONLY = new GrpcStatus(GrpcCode.FAILED_PRECONDITION,
            "raftd: this cluster is a read-only copy of another one; send the change to its source", false, ErrorCode.READ_ONLY_COPY);
    static final GrpcStatus NO_LEADER = status(GrpcCode.UNAVAILABLE, "no leader");
    static final GrpcStatus TIMED_OUT = GrpcStatus.TIMED_OUT;
    static final GrpcStatus UNHEALTHY = status(GrpcCode.UNAVAILABLE, "unhealthy cluster");
    static final GrpcStatus CORRUPT = GrpcStatus.CORRUPT;

    private EtcdErrors() {}

    private static GrpcStatus status(GrpcCode code, String text) {
        return new GrpcStatus(code, "etcdserver: " + text);
    }

    static GrpcException exception(GrpcStatus status) {
        return new GrpcException(status);
    }

    private static GrpcStatus of(Failure.Rule rule) {
        return switch (rule) {
            case TRANSIENT -> throw new IllegalStateException("a transient failure has no final status");
            case CHANGE_IN_PROGRESS -> NOT_ENOUGH_MEMBERS;
            case LEASE_TTL_TOO_LARGE -> LEASE_TTL_TOO_LARGE;
            case TOO_MANY_OPERATIONS -> TOO_MANY_OPERATIONS;
            case TOO_MANY_RANGES -> TOO_MANY_RANGES;
            case DUPLICATE_KEY -> DUPLICATE_KEY;
            case NO_IDENTITY, USER_NAME_EMPTY -> AuthStatuses.USER_EMPTY;
            case INVALID_TOKEN -> AuthStatuses.INVALID_TOKEN;
            case OLD_AUTH_REVISION -> AuthStatuses.OLD_REVISION;
            case UNKNOWN_CALLER -> AuthStatuses.USER_NOT_FOUND;
            case LOGIN_FAILED -> status(GrpcCode.INVALID_ARGUMENT, "authentication failed, invalid user ID or password");
            case NO_PASSWORD_USER ->
                new GrpcStatus(GrpcCode.UNKNOWN, "auth: authentication failed, password was given for no password user");
            case PASSWORD_TOO_LONG -> new GrpcStatus(GrpcCode.UNKNOWN, "bcrypt: password length exceeds 72 bytes");
            case CANNOT_SIGN -> new GrpcStatus(GrpcCode.UNKNOWN, "auth: token signing attempted with verify-only key");
            case ROOT_USER_MISSING -> status(GrpcCode.FAILED_PRECONDITION, "root user does not exist");
            case ROOT_ROLE_MISSING -> status(GrpcCode.FAILED_PRECONDITION, "root user does not have root role");
            case INVALID_AUTH_CHANGE -> status(GrpcCode.INVALID_ARGUMENT, "invalid auth management");
            case ROLE_NAME_EMPTY -> status(GrpcCode.INVALID_ARGUMENT, "role name is empty");
            case ROLE_NOT_GRANTED -> status(GrpcCode.FAILED_PRECONDITION, "role is not granted to the user");
            case PERMISSION_NOT_GIVEN -> status(GrpcCode.INVALID_ARGUMENT, "permission not given");
            case PERMISSION_NOT_GRANTED -> status(GrpcCode.FAILED_PRECONDITION, "permission is not granted to the role");
        };
    }

    static GrpcStatus of(StoreRefusal refusal) {
        return switch (refusal) {
            case KEY_NOT_FOUND -> KEY_NOT_FOUND;
            case LEASE_NOT_FOUND -> LEASE_NOT_FOUND;
            case LEASE_EXISTS -> LEASE_EXISTS;
            case COMPACTED -> COMPACTED;
            case FUTURE_REVISION -> FUTURE_REVISION;
            case STORE_FULL, INDEX_FULL, SPACE_ALARM, PREFIX_QUOTA -> SPACE_EXCEEDED;
            case TOO_MANY_COMPARED -> TOO_MANY_COMPARED;
            case TOO_MANY_ALARMS -> TOO_MANY_ALARMS;
            case CORRUPT -> CORRUPT;
            case READ_ONLY -> READ_ONLY;
            case ROLLED_BACK -> of(KeyWriteReply.ROLLED_BACK);
            case AUTH -> throw new IllegalStateException("the gate reports this refusal as a failure");
            case REQUEST_ID_REUSED, SESSION_EXPIRED, SEQUENCE_TOO_OLD, TOO_MANY_IDEMPOTENCY_KEYS, LIMIT_NOT_FOUND, TOO_MANY_LIMITS,
                    NOT_FOLLOWING, OTHER_HISTORY ->
                throw new IllegalStateException("no etcd error for " + refusal);
        };
    }

    static GrpcStatus of(Failure failure) {
        GrpcStatus passing = TransientStatuses.of(failure);
        if (passing != null) {
            return passing;
        }
        if (failure.rule() != null) {
            return of(failure.rule());
        }
        return switch (failure.code()) {
            case STATE_DIFFERS, CORRUPT_ALARM -> CORRUPT;
            case NO_SPACE, STORE_FULL, QUOTA_EXCEEDED -> SPACE_EXCEEDED;
            case KEY_NOT_FOUND -> KEY_NOT_FOUND;
            case LEASE_NOT_FOUND -> LEASE_NOT_FOUND;
            case LEASE_EXISTS -> LEASE_EXISTS;
            case REVISION_COMPACTED -> COMPACTED;
            case REVISION_IN_FUTURE -> FUTURE_REVISION;
            case KEY_EMPTY -> KEY_NOT_PROVIDED;
            case VALUE_TOO_LARGE, BODY_TOO_LARGE -> REQUEST_TOO_LARGE;
            case MEMBER_NOT_FOUND -> MEMBER_NOT_FOUND;
            case MEMBER_EXISTS -> MEMBER_EXISTS;
            case PEER_URL_REFUSED -> PEER_URL_EXISTS;
            case CONF_CHANGE_REFUSED -> NOT_ENOUGH_MEMBERS;
            case PERMISSION_DENIED -> AuthStatuses.PERMISSION_DENIED;
            case AUTH_NOT_ENABLED -> AUTH_NOT_ENABLED;
            case USER_NOT_FOUND -> AuthStatuses.USER_NOT_FOUND;
            case USER_EXISTS -> status(GrpcCode.FAILED_PRECONDITION, "user name already exists");
            case ROLE_NOT_FOUND -> status(GrpcCode.FAILED_PRECONDITION, "role name not found");
            case ROLE_EXISTS -> status(GrpcCode.FAILED_PRECONDITION, "role name already exists");
            case READ_ONLY_COPY -> READ_ONLY;
            case TRANSFER_FAILED -> BAD_TRANSFEREE;
            default -> new GrpcStatus(GrpcCode.UNKNOWN, failure.detail());
        };
    }
}
