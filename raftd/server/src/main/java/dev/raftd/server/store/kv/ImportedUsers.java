package dev.raftd.server.store.kv;

import java.util.List;

/// All users and roles of another cluster.
///
/// @param revision the auth revision
public record ImportedUsers(boolean isEnabled, long revision, List<AuthUser> users, List<AuthRole> roles) {
    public static final ImportedUsers NONE = new ImportedUsers(false, 1, List.of(), List.of());

    public ImportedUsers {
        users = List.copyOf(users);
        roles = List.copyOf(roles);
    }

    /// Enabling is the only change that keeps the revision.
    public boolean isNewerThan(AuthState other) {
        return revision > other.revision() || (revision == other.revision() && isEnabled && !other.isEnabled());
    }
}
