package dev.raftd.server.store.kv;

import dev.raftd.InvariantError;
import dev.raftd.server.store.kv.AuthRefusal.Reason;
import dev.raftd.server.store.mvcc.View;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// The users and roles, and the decisions that follow from them. Immutable.
public final class AuthState {
    /// The name of the administrator, and of the role that may do everything. The role can be granted without existing.
    public static final String ROOT = "root";
    /// The order of the names' UTF-8 bytes, as in etcd.
    static final Comparator<String> NAME_ORDER = (a, b) -> {
        for (int at = 0; at < Math.min(a.length(), b.length()); at++) {
            if (a.charAt(at) != b.charAt(at)) {
                return Integer.compare(a.codePointAt(at), b.codePointAt(at));
            }
        }
        return Integer.compare(a.length(), b.length());
    };
    public static final AuthState EMPTY = new AuthState(Header.INITIAL, TreePMap.empty(NAME_ORDER), TreePMap.empty(NAME_ORDER),
            new Grants(PermissionIndex.EMPTY, PermissionIndex.EMPTY));
    /// Allows nothing.
    public static final AuthState CLOSED = EMPTY.with(new Header(true, 1, 0));

    /// Every change of a store's users, roles or settings gives it a header that it never had before.
    ///
    /// @param disabledRevision the revision that last disabled authentication; 0 for none
    record Header(boolean isEnabled, long revision, long disabledRevision) {
        static final Header INITIAL = new Header(false, 1, 0);
    }

    /// The permissions of all roles.
    private record Grants(PermissionIndex readable, PermissionIndex writable) {
        boolean allow(KeyPermission.Type type, Predicate<PermissionIndex> isGranted) {
            return (type == KeyPermission.Type.WRITE || isGranted.test(readable))
                    && (type == KeyPermission.Type.READ || isGranted.test(writable));
        }

        /// Skips the permissions that both lists have at their start and at their end.
        Grants replace(String role, List<KeyPermission> before, List<KeyPermission> after) {
            int shorter = Math.min(before.size(), after.size());
            int head = 0;
            while (head < shorter && Objects.equals(before.get(head), after.get(head))) {
                head++;
            }
            int tail = 0;
            while (head + tail < shorter && Objects.equals(before.get(before.size() - 1 - tail), after.get(after.size() - 1 - tail))) {
                tail++;
            }
            return change(role, before.subList(head, before.size() - tail), -1).change(role, after.subList(head, after.size() - tail), 1);
        }

        private Grants change(String role, List<KeyPermission> permissions, int change) {
            PermissionIndex read = readable;
            PermissionIndex write = writable;
            for (KeyPermission permission : permissions) {
                KeyRange keys = permission.keys();
                read = permission.type() == KeyPermission.Type.WRITE ? read : read.change(role, keys, change);
                write = permission.type() == KeyPermission.Type.READ ? write : write.change(role, keys, change);
            }
            return new Grants(read, write);
        }
    }

    private final Header header;
    private final TreePMap<String, AuthUser> users;
    private final TreePMap<String, AuthRole> roles;
    private final Grants grants;

    private AuthState(Header header, TreePMap<String, AuthUser> users, TreePMap<String, AuthRole> roles, Grants grants) {
        this.header = header;
        this.users = users;
        this.roles = roles;
        this.grants = grants;
    }

    public boolean isEnabled() {
        return header.isEnabled;
    }

    /// The auth revision: 1 in a new store, and one more after each change of a user or role, and after authentication is disabled.
    public long revision() {
        return header.revision;
    }

    public SortedMap<String, AuthUser> users() {
        return users;
    }

    public SortedMap<String, AuthRole> roles() {
        return roles;
    }

    public @Nullable AuthUser user(String name) {
        return users.get(name);
    }

    public @Nullable AuthRole role(String name) {
        return roles.get(name);
    }

    /// Whether the user exists and has the role root.
    public boolean isRoot(String name) {
        AuthUser user = users.get(name);
        return user != null && user.hasRole(ROOT);
    }

    /// Whether a login at an auth revision still counts: since then, the user has existed with the same password, and authentication was
    /// not disabled.
    public boolean isLoginValid(String name, long authRevision) {
        AuthUser user = users.get(name);
        return user != null && !isBefore(authRevision, user.passwordRevision()) && !isBefore(authRevision, header.disabledRevision);
    }

    private static boolean isBefore(long revision, long other) {
        return Long.compareUnsigned(revision, other) < 0;
    }

    /// Why the caller does not meet a requirement; null if it does. Only [StoreView#authorize] can check [Requirement.LeaseKeys].
    public @Nullable AuthRefusal authorize(Requester caller, Requirement requirement) {
        return authorize(caller, requirement, null);
    }

    /// The refusal for the first requirement that the caller does not meet.
    @Nullable
    AuthRefusal authorize(Requester caller, List<Requirement> requirements, View leases) {
        for (Requirement requirement : requirements) {
            AuthRefusal refusal = authorize(caller, requirement, leases);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    private @Nullable AuthRefusal authorize(Requester caller, Requirement requirement, @Nullable View leases) {
        if (!isEnabled() || caller instanceof Requester.ClusterMember) {
            return null;
        }
        if (!(caller instanceof Requester.User named) || named.name().isEmpty()) {
            return new AuthRefusal(Reason.NO_IDENTITY, "", requirement);
        }
        AuthUser user = users.get(named.name());
        Reason reason = user != null && isBefore(named.authRevision(), user.passwordRevision())
                ? Reason.OLD_REVISION
                : check(named, user, requirement, leases);
        return reason == null ? null : new AuthRefusal(reason, named.name(), requirement);
    }

    private @Nullable Reason check(Requester.User caller, @Nullable AuthUser user, Requirement requirement, @Nullable View leases) {
        boolean isRoot = user != null && user.hasRole(ROOT);
        return switch (requirement) {
            case Requirement.AnyIdentity _ -> null;
            case Requirement.RootRole _ -> isRoot ? null : user == null ? Reason.USER_NOT_FOUND : Reason.PERMISSION_DENIED;
            case Requirement.Keys(KeyPermission.Type type, KeyRange keys) ->
                checkKeys(caller, isRoot || (user != null && grants.allow(type, granted -> granted.covers(user, keys))));
            case Requirement.LeaseKeys(KeyPermission.Type type, long lease) -> {
                if (leases == null) {
                    throw new InvariantError("the keys of lease " + Long.toHexString(lease) + " cannot be checked without a view");
                }
                // as in etcd, the auth revision matters only if there is a key to check
                yield isRoot || !LeaseTable.hasKeys(leases, lease)
                        ? null
                        : checkKeys(caller,
                                user != null && grants.allow(type, granted -> LeaseTable.allKeysIn(leases, lease, granted, user)));
            }
        };
    }

    private @Nullable Reason checkKeys(Requester.User caller, boolean isAllowed) {
        if (isBefore(caller.authRevision(), revision())) {
            return Reason.OLD_REVISION;
        }
        return isAllowed ? null : Reason.PERMISSION_DENIED;
    }

    Header header() {
        return header;
    }

    AuthState with(Header next) {
        return new AuthState(next, users, roles, grants);
    }

    /// @param user null to remove the user
    AuthState withUser(String name, @Nullable AuthUser user) {
        return new AuthState(header, user == null ? users.minus(name) : users.plus(name, user), roles, grants);
    }

    /// @param role null to remove the role
    AuthState withRole(String name, @Nullable AuthRole role) {
        return new AuthState(header, users, role == null ? roles.minus(name) : roles.plus(name, role),
                grants.replace(name, permissionsOf(roles.get(name)), permissionsOf(role)));
    }

    private static List<KeyPermission> permissionsOf(@Nullable AuthRole role) {
        return role == null ? List.of() : role.permissions();
    }
}
