package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.api.Problem.Denial;
import dev.raftd.api.Problem.DeniedKeys;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Why a request is not allowed, or why an [AuthCommand] changed nothing.
///
/// @param name    the user or role that the reason refers to; empty if there is none
/// @param missing what the caller lacks; null if the command itself is at fault
public record AuthRefusal(Reason reason, String name, @Nullable Requirement missing) {
    public enum Reason {
        NO_IDENTITY,
        /// Users or roles have changed since the credentials were verified.
        OLD_REVISION,
        PERMISSION_DENIED,
        NOT_ENABLED,
        /// The password has changed since it was verified, or the user was deleted.
        LOGIN_FAILED,
        ROOT_USER_MISSING,
        ROOT_ROLE_MISSING,
        /// The change would leave the cluster without its administrator.
        ROOT_PROTECTED,
        INVALID_RANGE,
        USER_NAME_EMPTY,
        USER_EXISTS,
        USER_NOT_FOUND,
        ROLE_NAME_EMPTY,
        ROLE_EXISTS,
        ROLE_NOT_FOUND,
        ROLE_NOT_GRANTED,
        PERMISSION_NOT_GRANTED
    }

    public AuthRefusal(Reason reason, String name) {
        this(reason, name, null);
    }

    /// The facts of a missing permission.
    public Denial denial() {
        return new Denial(name.isEmpty() ? null : plain(Bytes.utf8(name)), reason == Reason.USER_NOT_FOUND,
                missing instanceof Requirement.RootRole,
                missing instanceof Requirement.Keys(var type, KeyRange keys) ? denied(type, keys) : null);
    }

    private static @Nullable DeniedKeys denied(KeyPermission.Type type, KeyRange keys) {
        String key = !keys.isSingle() && keys.from().equals(KeyRange.ALL.from()) ? "" : plain(keys.from());
        String end = keys.isSingle() ? null : plain(keys.to());
        return key == null || (end == null && !keys.isSingle()) ? null : new DeniedKeys(type.name().toLowerCase(Locale.ROOT), key, end);
    }

    /// Null if the text is long, or needs escapes.
    private static @Nullable String plain(Bytes text) {
        return CommandText.quoted(text).equals('"' + text.asUtf8() + '"') ? text.asUtf8() : null;
    }

    /// One sentence. Names and keys are quoted, so that they cannot forge a line.
    public String message() {
        String quoted = CommandText.quoted(name);
        return switch (reason) {
            case NO_IDENTITY -> "authentication is enabled, but the request names no user";
            case OLD_REVISION -> "users or roles have changed since user " + quoted + " was authenticated";
            case PERMISSION_DENIED -> "user " + quoted + " lacks " + (missing == null ? "a permission" : missing.text());
            case NOT_ENABLED -> "authentication is not enabled";
            case LOGIN_FAILED -> "the user name or the password is wrong";
            case ROOT_USER_MISSING -> "user \"root\" does not exist; add it before you enable authentication";
            case ROOT_ROLE_MISSING -> "user \"root\" does not have role root; grant it before you enable authentication";
            case ROOT_PROTECTED -> "user \"root\" must exist and have role root while authentication is enabled";
            case INVALID_RANGE -> "the permission for role " + quoted + " has an empty key, or a range that does not end after its key";
            case USER_NAME_EMPTY -> "the user name is empty";
            case USER_EXISTS -> "user " + quoted + " already exists";
            case USER_NOT_FOUND -> "user " + quoted + " does not exist";
            case ROLE_NAME_EMPTY -> "the role name is empty";
            case ROLE_EXISTS -> "role " + quoted + " already exists";
            case ROLE_NOT_FOUND -> "role " + quoted + " does not exist";
            case ROLE_NOT_GRANTED -> "the user does not have role " + quoted;
            case PERMISSION_NOT_GRANTED -> "role " + quoted + " has no permission on exactly this key or range";
        };
    }
}
