package dev.raftd.server.replica.pending;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Failure.Rule;
import dev.raftd.server.store.kv.AuthRefusal;

/// Converts the store's refusals about users and roles to API errors.
public final class AuthFailures {
    private AuthFailures() {}

    public static Failure of(AuthRefusal refusal) {
        String text = refusal.message();
        return switch (refusal.reason()) {
            case NO_IDENTITY -> Failure.notApplied(ErrorCode.UNAUTHENTICATED, Rule.NO_IDENTITY, text);
            case OLD_REVISION -> Failure.notApplied(ErrorCode.UNAUTHENTICATED, Rule.OLD_AUTH_REVISION, text);
            case LOGIN_FAILED -> Failure.notApplied(ErrorCode.UNAUTHENTICATED, Rule.LOGIN_FAILED, text);
            case PERMISSION_DENIED -> Failure.denied(null, text, refusal.denial());
            case NOT_ENABLED -> Failure.notApplied(ErrorCode.AUTH_NOT_ENABLED, text);
            case ROOT_USER_MISSING -> Failure.notApplied(ErrorCode.AUTH_CHANGE_REFUSED, Rule.ROOT_USER_MISSING, text);
            case ROOT_ROLE_MISSING -> Failure.notApplied(ErrorCode.AUTH_CHANGE_REFUSED, Rule.ROOT_ROLE_MISSING, text);
            case ROOT_PROTECTED -> Failure.notApplied(ErrorCode.AUTH_CHANGE_REFUSED, Rule.INVALID_AUTH_CHANGE, text);
            case ROLE_NOT_GRANTED -> Failure.notApplied(ErrorCode.AUTH_CHANGE_REFUSED, Rule.ROLE_NOT_GRANTED, text);
            case PERMISSION_NOT_GRANTED -> Failure.notApplied(ErrorCode.AUTH_CHANGE_REFUSED, Rule.PERMISSION_NOT_GRANTED, text);
            case INVALID_RANGE -> Failure.invalid(Rule.INVALID_AUTH_CHANGE, text);
            case USER_NAME_EMPTY -> Failure.invalid(Rule.USER_NAME_EMPTY, text);
            case ROLE_NAME_EMPTY -> Failure.invalid(Rule.ROLE_NAME_EMPTY, text);
            case USER_EXISTS -> Failure.notApplied(ErrorCode.USER_EXISTS, text);
            case ROLE_EXISTS -> Failure.notApplied(ErrorCode.ROLE_EXISTS, text);
            case ROLE_NOT_FOUND -> Failure.notApplied(ErrorCode.ROLE_NOT_FOUND, text);
            case USER_NOT_FOUND -> refusal.missing() == null
                    ? Failure.notApplied(ErrorCode.USER_NOT_FOUND, text)
                    : Failure.denied(Rule.UNKNOWN_CALLER, text + ", and so lacks " + refusal.missing().text(), refusal.denial());
        };
    }
}
