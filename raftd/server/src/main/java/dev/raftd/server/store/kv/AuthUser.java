package dev.raftd.server.store.kv;

import dev.raftd.server.store.kv.EncodedList.ItemFormat;
import java.util.List;

/// A user.
///
/// @param password         bcrypt text
/// @param noPassword       whether the user exists only for client certificates
/// @param roles            names, sorted
/// @param passwordRevision the auth revision that added the user or last changed the password; older tokens are invalid
public record AuthUser(String name, SecretHash password, boolean noPassword, EncodedList<String> roles, long passwordRevision) {
    private static final ItemFormat<String> FORMAT = new ItemFormat<>(AuthState.NAME_ORDER, AuthCodec::item);

    public AuthUser(String name, SecretHash password, boolean noPassword, List<String> roles, long passwordRevision) {
        this(name, password, noPassword, EncodedList.of(FORMAT, roles).distinct(), passwordRevision);
    }

    public boolean hasRole(String role) {
        return roles.hasRank(role);
    }

    AuthUser withRoles(EncodedList<String> newRoles) {
        return new AuthUser(name, password, noPassword, newRoles, passwordRevision);
    }

    AuthUser withRole(String role) {
        return withRoles(roles.withRank(role, _ -> List.of(role)));
    }

    AuthUser withoutRole(String role) {
        return withRoles(roles.withRank(role, _ -> List.of()));
    }
}
