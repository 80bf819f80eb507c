package dev.raftd.server.store.kv;

import java.util.List;

/// A user.
///
/// @param password         bcrypt text
/// @param noPassword       whether the user exists only for client certificates
/// @param roles            names, sorted
/// @param passwordRevision the auth revision that added the user or last changed the password; older tokens are invalid
public record AuthUser(String name, SecretHash password, boolean noPassword, List<String> roles, long passwordRevision) {
    public AuthUser {
        roles = roles.stream().distinct().sorted(AuthState.NAME_ORDER).toList();
    }

    AuthUser withRoles(List<String> newRoles) {
        return new AuthUser(name, password, noPassword, newRoles, passwordRevision);
    }

    AuthUser withoutRole(String role) {
        return withRoles(roles.stream().filter(other -> !other.equals(role)).toList());
    }
}
