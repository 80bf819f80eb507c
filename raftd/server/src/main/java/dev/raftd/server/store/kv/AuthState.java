package dev.raftd.server.store.kv;

import dev.raftd.InvariantError;
import dev.raftd.server.store.kv.AuthRefusal.Reason;
import dev.raftd.server.store.mvcc.View;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// The users and roles, and the decisions that follow from them. Immutable.
public final class AuthState {
    /// The name of the administrator, and of the role that may do everything. The role can be granted without existing.
    public static final String ROOT = "root";
    /// The order of the names' UTF-8 bytes, as in etcd.
    static final Comparator<String> NAME_ORDER = (a, b) -> {
        int at = Arrays.mismatch(a.toCharArray(), b.toCharArray());
        return (at < 0 || at == Math.min(a.length(), b.length()))
                ? Integer.compare(a.length(), b.length())
                : Integer.compare(a.codePointAt(at), b.codePointAt(at));
    };
    public static final AuthState EMPTY = new AuthState(Header.INITIAL, TreePMap.empty(NAME_ORDER), TreePMap.empty(NAME_ORDER));
    /// Allows nothing.
    public static final AuthState CLOSED = new AuthState(new Header(true, 1, 0), EMPTY.users, EMPTY.roles);

    /// Every change of a store's users, roles or settings gives it a header that it never had before.
    ///
    /// @param disabledRevision the revision that last disabled authentication; 0 for none
    record Header(boolean isEnabled, long revision, long disabledRevision) {
        static final Header INITIAL = new Header(false, 1, 0);
    }

    /// The union of a user's permissions.
    private record Grants(KeyRangeSet readable, KeyRangeSet writable) {
        boolean allow(KeyPermission.Type type, KeyRange keys) {
            return (type == KeyPermission.Type.WRITE || covers(readable, keys))
                    && (type == KeyPermission.Type.READ || covers(writable, keys));
        }

        boolean allowLease(KeyPermission.Type type, View leases, long lease) {
            return (type == KeyPermission.Type.WRITE || LeaseTable.allKeysIn(leases, lease, readable))
                    && (type == KeyPermission.Type.READ || LeaseTable.allKeysIn(leases, lease, writable));
        }

        /// An inverted range selects nothing, but its response still shows the store's revision.
        private static boolean covers(KeyRangeSet granted, KeyRange keys) {
            return (keys.isSingle() || keys.isEmpty()) ? granted.contains(keys.from()) : granted.visitGaps(keys, _ -> false);
        }
    }

    private final Header header;
    private final TreePMap<String, AuthUser> users;
    private final TreePMap<String, AuthRole> roles;
    /// Filled on first use, so that a change of a role does not cost time for each of its users. If two threads race, one
    /// entry is lost and computed again.
    private volatile TreePMap<String, Grants> grants = TreePMap.empty();

    private AuthState(Header header, TreePMap<String, AuthUser> users, TreePMap<String, AuthRole> roles) {
        this.header = header;
        this.users = users;
        this.roles = roles;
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
        return user != null && user.roles().contains(ROOT);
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
        boolean isRoot = user != null && user.roles().contains(ROOT);
        return switch (requirement) {
            case Requirement.AnyIdentity _ -> null;
            case Requirement.RootRole _ -> isRoot ? null : user == null ? Reason.USER_NOT_FOUND : Reason.PERMISSION_DENIED;
            case Requirement.Keys(KeyPermission.Type type, KeyRange keys) ->
                checkKeys(caller, isRoot || (user != null && grantsOf(user).allow(type, keys)));
            case Requirement.LeaseKeys(KeyPermission.Type type, long lease) -> {
                if (leases == null) {
                    throw new InvariantError("the keys of lease " + Long.toHexString(lease) + " cannot be checked without a view");
                }
                // as in etcd, the auth revision matters only if there is a key to check
                yield isRoot || !LeaseTable.hasKeys(leases, lease)
                        ? null
                        : checkKeys(caller, user != null && grantsOf(user).allowLease(type, leases, lease));
            }
        };
    }

    private @Nullable Reason checkKeys(Requester.User caller, boolean isAllowed) {
        if (isBefore(caller.authRevision(), revision())) {
            return Reason.OLD_REVISION;
        }
        return isAllowed ? null : Reason.PERMISSION_DENIED;
    }

    private Grants grantsOf(AuthUser user) {
        TreePMap<String, Grants> known = grants;
        Grants merged = known.get(user.name());
        if (merged == null) {
            merged = merge(user);
            grants = known.plus(user.name(), merged);
        }
        return merged;
    }

    private Grants merge(AuthUser user) {
        Grants merged = new Grants(new KeyRangeSet(), new KeyRangeSet());
        for (String name : user.roles()) {
            AuthRole role = roles.get(name);
            for (KeyPermission permission : role == null ? List.<KeyPermission>of() : role.permissions()) {
                if (permission.type() != KeyPermission.Type.WRITE) {
                    merged.readable.add(permission.keys());
                }
                if (permission.type() != KeyPermission.Type.READ) {
                    merged.writable.add(permission.keys());
                }
            }
        }
        return merged;
    }

    Header header() {
        return header;
    }

    AuthState with(Header next) {
        return new AuthState(next, users, roles);
    }

    /// @param user null to remove the user
    AuthState withUser(String name, @Nullable AuthUser user) {
        return new AuthState(header, user == null ? users.minus(name) : users.plus(name, user), roles);
    }

    /// @param role null to remove the role
    AuthState withRole(String name, @Nullable AuthRole role) {
        return new AuthState(header, users, role == null ? roles.minus(name) : roles.plus(name, role));
    }
}
