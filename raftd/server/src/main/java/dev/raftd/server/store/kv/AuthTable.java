package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.AuthRefusal.Reason;
import dev.raftd.server.store.kv.AuthState.Header;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.View;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies [AuthCommand]s to the rows of users and roles, and to the [AuthState] that mirrors them. A store that never had a user or role
/// has no such rows. [AuthCodec] describes them. Confined to the raft loop.
final class AuthTable {
    private final Contents contents;
    private AuthState state;

    AuthTable(Contents contents, View view) {
        this.contents = contents;
        state = read(view);
    }

    static Header header(View view) {
        Bytes row = view.row(SystemTable.AUTH, Bytes.EMPTY);
        return row == null ? Header.INITIAL : AuthCodec.header(row);
    }

    static AuthState read(View view) {
        AuthState[] read = {AuthState.EMPTY.with(header(view))};
        view.rows(SystemTable.USERS, Bytes.EMPTY, row -> {
            AuthUser user = AuthCodec.user(row);
            read[0] = read[0].withUser(user.name(), user);
            return true;
        });
        view.rows(SystemTable.ROLES, Bytes.EMPTY, row -> {
            AuthRole role = AuthCodec.role(row);
            read[0] = read[0].withRole(role.name(), role);
            return true;
        });
        return read[0];
    }

    AuthState state() {
        return state;
    }

    /// Replaces all users and roles, unless the table's are at least as new. Tokens stay valid for users whose password is the same.
    /// If the other cluster has none, the store stays at its level.
    void replace(ImportedUsers next, StoreFormat format) {
        if (next.equals(ImportedUsers.NONE)) {
            return;
        }
        format.raise(FormatLevel.AUTH);
        AuthState before = state;
        if (!next.isNewerThan(before) && !before.header().equals(Header.INITIAL)) {
            return;
        }
        before.users().keySet().forEach(name -> setUser(name, null));
        before.roles().keySet().forEach(name -> setRole(name, null));
        boolean disables = before.isEnabled() && !next.isEnabled();
        set(new Header(next.isEnabled(), next.revision(), disables ? next.revision() : before.header().disabledRevision()));
        for (AuthUser user : next.users()) {
            AuthUser former = before.user(user.name());
            setUser(user.name(), former != null && former.password().equals(user.password()) && former.noPassword() == user.noPassword()
                    ? former.withRoles(user.roles())
                    : user);
        }
        next.roles().forEach(role -> setRole(role.name(), role));
    }

    /// About how much a command adds to the store. Changing a password counts as nothing, so that it also works in a full store.
    static long addedBytes(AuthCommand command) {
        return switch (command) {
            case AuthCommand.AddUser c -> new View.TableRow(Bytes.utf8(c.name()), c.password().bytes()).size();
            case AuthCommand.AddRole c -> new View.TableRow(Bytes.utf8(c.name()), Bytes.EMPTY).size();
            case AuthCommand.GrantRole c -> c.role().length();
            case AuthCommand.GrantPermission c -> (long) c.permission().key().size() + c.permission().rangeEnd().size();
            case AuthCommand.Enable _,AuthCommand.Disable _,AuthCommand.DeleteUser _,AuthCommand.ChangePassword _,AuthCommand.RevokeRole _,AuthCommand.DeleteRole _,AuthCommand.RevokePermission _,AuthCommand.Login _ ->
                0;
        };
    }

    /// Returns null if the command succeeded. The checks are in etcd's order.
    @Nullable
    AuthRefusal apply(AuthCommand command) {
        return switch (command) {
            case AuthCommand.Enable _ -> enable();
            case AuthCommand.Disable _ -> disable();
            case AuthCommand.AddUser c -> addUser(c);
            case AuthCommand.DeleteUser c -> deleteUser(c.name());
            case AuthCommand.ChangePassword c -> changePassword(c);
            case AuthCommand.GrantRole c -> grantRole(c);
            case AuthCommand.RevokeRole c -> revokeRole(c);
            case AuthCommand.AddRole c -> addRole(c.name());
            case AuthCommand.DeleteRole c -> deleteRole(c.name());
            case AuthCommand.GrantPermission c -> grantPermission(c.role(), c.permission());
            case AuthCommand.RevokePermission c -> revokePermission(c);
            case AuthCommand.Login c -> checkLogin(c);
        };
    }

    private @Nullable AuthRefusal enable() {
        if (!state.isRoot(AuthState.ROOT)) {
            return new AuthRefusal(state.user(AuthState.ROOT) == null ? Reason.ROOT_USER_MISSING : Reason.ROOT_ROLE_MISSING,
                    AuthState.ROOT);
        }
        set(new Header(true, state.revision(), state.header().disabledRevision()));
        return null;
    }

    private @Nullable AuthRefusal disable() {
        if (state.isEnabled()) {
            set(new Header(false, nextRevision(), nextRevision()));
        }
        return null;
    }

    private @Nullable AuthRefusal checkLogin(AuthCommand.Login login) {
        if (!state.isEnabled()) {
            return new AuthRefusal(Reason.NOT_ENABLED, login.user());
        }
        return state.isLoginValid(login.user(), login.authRevision()) ? null : new AuthRefusal(Reason.LOGIN_FAILED, login.user());
    }

    private @Nullable AuthRefusal addUser(AuthCommand.AddUser add) {
        String name = add.name();
        if (name.isEmpty() || state.user(name) != null) {
            return new AuthRefusal(name.isEmpty() ? Reason.USER_NAME_EMPTY : Reason.USER_EXISTS, name);
        }
        setUser(name, new AuthUser(name, add.noPassword() ? SecretHash.NONE : add.password(), add.noPassword(), List.of(), nextRevision()));
        return changed();
    }

    private @Nullable AuthRefusal deleteUser(String name) {
        if (isProtected(name) || state.user(name) == null) {
            return new AuthRefusal(isProtected(name) ? Reason.ROOT_PROTECTED : Reason.USER_NOT_FOUND, name);
        }
        setUser(name, null);
        return changed();
    }

    private @Nullable AuthRefusal changePassword(AuthCommand.ChangePassword change) {
        AuthUser user = state.user(change.name());
        if (user == null) {
            return new AuthRefusal(Reason.USER_NOT_FOUND, change.name());
        }
        SecretHash password = user.noPassword() ? SecretHash.NONE : change.password();
        setUser(user.name(), new AuthUser(user.name(), password, user.noPassword(), user.roles(), nextRevision()));
        return changed();
    }

    private @Nullable AuthRefusal grantRole(AuthCommand.GrantRole grant) {
        AuthUser user = state.user(grant.user());
        if (user == null) {
            return new AuthRefusal(Reason.USER_NOT_FOUND, grant.user());
        }
        if (!grant.role().equals(AuthState.ROOT) && state.role(grant.role()) == null) {
            return new AuthRefusal(Reason.ROLE_NOT_FOUND, grant.role());
        }
        if (user.hasRole(grant.role())) {
            return null;
        }
        setUser(user.name(), user.withRole(grant.role()));
        return changed();
    }

    private @Nullable AuthRefusal revokeRole(AuthCommand.RevokeRole revoke) {
        if (isProtected(revoke.user()) && isProtected(revoke.role())) {
            return new AuthRefusal(Reason.ROOT_PROTECTED, revoke.user());
        }
        AuthUser user = state.user(revoke.user());
        if (user == null) {
            return new AuthRefusal(Reason.USER_NOT_FOUND, revoke.user());
        }
        if (!user.hasRole(revoke.role())) {
            return new AuthRefusal(Reason.ROLE_NOT_GRANTED, revoke.role());
        }
        setUser(user.name(), user.withoutRole(revoke.role()));
        return changed();
    }

    private @Nullable AuthRefusal addRole(String name) {
        if (name.isEmpty() || state.role(name) != null) {
            return new AuthRefusal(name.isEmpty() ? Reason.ROLE_NAME_EMPTY : Reason.ROLE_EXISTS, name);
        }
        setRole(name, new AuthRole(name, List.of()));
        return changed();
    }

    private @Nullable AuthRefusal deleteRole(String name) {
        if (isProtected(name) || state.role(name) == null) {
            return new AuthRefusal(isProtected(name) ? Reason.ROOT_PROTECTED : Reason.ROLE_NOT_FOUND, name);
        }
        setRole(name, null);
        for (AuthUser user : state.users().values()) {
            if (user.hasRole(name)) {
                setUser(user.name(), user.withoutRole(name));
            }
        }
        return changed();
    }

    private @Nullable AuthRefusal grantPermission(String name, KeyPermission granted) {
        if (!granted.isValid()) {
            return new AuthRefusal(Reason.INVALID_RANGE, name);
        }
        AuthRole role = state.role(name);
        if (role == null) {
            return new AuthRefusal(Reason.ROLE_NOT_FOUND, name);
        }
        setRole(name, role.with(granted));
        return changed();
    }

    private @Nullable AuthRefusal revokePermission(AuthCommand.RevokePermission revoke) {
        AuthRole role = state.role(revoke.role());
        if (role == null) {
            return new AuthRefusal(Reason.ROLE_NOT_FOUND, revoke.role());
        }
        AuthRole reduced = role.without(revoke.key(), revoke.rangeEnd());
        if (reduced.permissions().size() == role.permissions().size()) {
            return new AuthRefusal(Reason.PERMISSION_NOT_GRANTED, role.name());
        }
        setRole(role.name(), reduced);
        return changed();
    }

    private boolean isProtected(String name) {
        return state.isEnabled() && name.equals(AuthState.ROOT);
    }

    private long nextRevision() {
        return state.revision() + 1;
    }

    /// Completes a successful change.
    private @Nullable AuthRefusal changed() {
        set(new Header(state.isEnabled(), nextRevision(), state.header().disabledRevision()));
        return null;
    }

    private void set(Header header) {
        contents.set(SystemTable.AUTH, Bytes.EMPTY, AuthCodec.row(header));
        state = state.with(header);
    }

    private void setUser(String name, @Nullable AuthUser user) {
        contents.set(SystemTable.USERS, Bytes.utf8(name), user == null ? null : AuthCodec.row(user));
        state = state.withUser(name, user);
    }

    private void setRole(String name, @Nullable AuthRole role) {
        contents.set(SystemTable.ROLES, Bytes.utf8(name), role == null ? null : AuthCodec.row(role));
        state = state.withRole(name, role);
    }
}
