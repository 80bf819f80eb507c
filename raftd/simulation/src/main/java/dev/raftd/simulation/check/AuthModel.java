package dev.raftd.simulation.check;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.AuthRefusal.Reason;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.KeyPermission;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.Write;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The reference implementation of users, roles and permission checks. It searches plain lists instead of merging ranges.
///
/// Supports only commands whose names and ranges are well-formed.
public final class AuthModel {
    private static final String ROOT = "root";

    private record ModelUser(long passwordRevision, Set<String> roles) {}

    private record Need(KeyPermission.Type type, KeyRange keys) {}

    private final TreeMap<String, ModelUser> users = new TreeMap<>();
    private final TreeMap<String, List<KeyPermission>> roles = new TreeMap<>();
    private final LongFunction<Stream<KeyValue>> leaseKeys;
    private boolean isEnabled;
    private long revision = 1;
    private long disabledRevision;

    AuthModel(LongFunction<Stream<KeyValue>> leaseKeys) {
        this.leaseKeys = leaseKeys;
    }

    /// Whether a store has the same users, roles and settings.
    public boolean matches(AuthState store) {
        return store.isEnabled() == isEnabled && store.revision() == revision && store.users().size() == users.size()
                && store.roles().size() == roles.size()
                && store.users().values().stream()
                        .allMatch(user -> new ModelUser(user.passwordRevision(), Set.copyOf(user.roles())).equals(users.get(user.name())))
                && store.roles().values().stream().allMatch(role -> roles.containsKey(role.name())
                        && new HashSet<>(role(role.name())).equals(new HashSet<>(role.permissions())));
    }

    /// Why the requester may not run the command; null if it may.
    public @Nullable Reason denial(Requester requester, Command command) {
        boolean isExempt = requester instanceof Requester.ClusterMember || command instanceof AuthCommand.Login
                || command instanceof Command.ExpireLease || command instanceof Command.CheckpointLeases
                || command instanceof Command.Announce;
        if (!isEnabled || isExempt) {
            return null;
        }
        if (!(requester instanceof Requester.User caller)) {
            return Reason.NO_IDENTITY;
        }
        ModelUser user = users.get(caller.name());
        if (user != null && caller.authRevision() < user.passwordRevision) {
            return Reason.OLD_REVISION;
        }
        boolean isRoot = user != null && user.roles.contains(ROOT);
        if (command instanceof AuthCommand || command instanceof Command.Compact || command instanceof Command.SetAlarm) {
            return isRoot ? null : user == null ? Reason.USER_NOT_FOUND : Reason.PERMISSION_DENIED;
        }
        List<Need> needs = new ArrayList<>();
        if (command instanceof Write write) {
            addNeeds(write, needs);
        } else if (command instanceof Command.RevokeLease revoke && !isRoot) {
            addLeaseNeeds(revoke.id(), needs);
        }
        if (!needs.isEmpty() && caller.authRevision() < revision) {
            return Reason.OLD_REVISION;
        }
        return isRoot || needs.stream().allMatch(need -> user != null && allows(user, need)) ? null : Reason.PERMISSION_DENIED;
    }

    private void addNeeds(Operation operation, List<Need> needs) {
        switch (operation) {
            case RangeQuery query -> needs.add(new Need(KeyPermission.Type.READ, query.keys()));
            case Operation.Delete delete -> addChangeNeeds(delete.keys(), delete.previous(), needs);
            case Operation.Put put -> {
                addChangeNeeds(KeyRange.of(put.key()), put.previous(), needs);
                Long lease = put.lease();
                if (lease != null && lease != 0) {
                    addLeaseNeeds(lease, needs);
                }
            }
            case Write write -> {
                write.compares().forEach(compare -> needs.add(new Need(KeyPermission.Type.READ, compare.keys())));
                Stream.concat(write.operations().stream(), write.otherwise().stream()).forEach(nested -> addNeeds(nested, needs));
            }
        }
    }

    private static void addChangeNeeds(KeyRange keys, boolean previous, List<Need> needs) {
        (previous ? List.of(KeyPermission.Type.READ, KeyPermission.Type.WRITE) : List.of(KeyPermission.Type.WRITE))
                .forEach(type -> needs.add(new Need(type, keys)));
    }

    private void addLeaseNeeds(long lease, List<Need> needs) {
        leaseKeys.apply(lease).forEach(kv -> needs.add(new Need(KeyPermission.Type.WRITE, KeyRange.of(kv.key()))));
    }

    /// A gap in the permissions begins at the start of the range, or where a permission ends.
    private boolean allows(ModelUser user, Need need) {
        List<KeyRange> granted = user.roles.stream().flatMap(role -> roles.getOrDefault(role, List.of()).stream())
                .filter(permission -> permission.type() == need.type || permission.type() == KeyPermission.Type.READWRITE)
                .map(KeyPermission::keys)
                .toList();
        return Stream.concat(Stream.of(need.keys.from()), granted.stream().map(KeyRange::to).filter(need.keys::contains))
                .allMatch(key -> granted.stream().anyMatch(range -> range.contains(key)));
    }

    /// Returns null if the command succeeded.
    public @Nullable Reason apply(AuthCommand command) {
        Reason error = error(command);
        if (error == null && change(command)) {
            revision++;
        }
        return error;
    }

    private @Nullable Reason error(AuthCommand command) {
        return switch (command) {
            case AuthCommand.Enable _ ->
                !users.containsKey(ROOT) ? Reason.ROOT_USER_MISSING : user(ROOT).roles.contains(ROOT) ? null : Reason.ROOT_ROLE_MISSING;
            case AuthCommand.Disable _ -> null;
            case AuthCommand.AddUser c -> users.containsKey(c.name()) ? Reason.USER_EXISTS : null;
            case AuthCommand.DeleteUser c -> isEnabled && c.name().equals(ROOT) ? Reason.ROOT_PROTECTED : missingUser(c.name());
            case AuthCommand.ChangePassword c -> missingUser(c.name());
            case AuthCommand.GrantRole c ->
                !users.containsKey(c.user()) ? Reason.USER_NOT_FOUND : c.role().equals(ROOT) ? null : missingRole(c.role());
            case AuthCommand.RevokeRole c -> {
                if (isEnabled && c.user().equals(ROOT) && c.role().equals(ROOT)) {
                    yield Reason.ROOT_PROTECTED;
                }
                yield !users.containsKey(c.user())
                        ? Reason.USER_NOT_FOUND
                        : user(c.user()).roles.contains(c.role()) ? null : Reason.ROLE_NOT_GRANTED;
            }
            case AuthCommand.AddRole c -> roles.containsKey(c.name()) ? Reason.ROLE_EXISTS : null;
            case AuthCommand.DeleteRole c -> isEnabled && c.name().equals(ROOT) ? Reason.ROOT_PROTECTED : missingRole(c.name());
            case AuthCommand.GrantPermission c -> missingRole(c.role());
            case AuthCommand.RevokePermission c -> !roles.containsKey(c.role())
                    ? Reason.ROLE_NOT_FOUND
                    : role(c.role()).stream().anyMatch(p -> isOn(p, c.key(), c.rangeEnd())) ? null : Reason.PERMISSION_NOT_GRANTED;
            case AuthCommand.Login c -> {
                boolean isValid = users.containsKey(c.user())
                        && c.authRevision() >= Math.max(user(c.user()).passwordRevision, disabledRevision);
                yield !isEnabled ? Reason.NOT_ENABLED : isValid ? null : Reason.LOGIN_FAILED;
            }
        };
    }

    /// Returns whether the auth revision advances.
    private boolean change(AuthCommand command) {
        switch (command) {
            case AuthCommand.Enable _ -> {
                isEnabled = true;
                return false;
            }
            case AuthCommand.Disable _ -> {
                if (!isEnabled) {
                    return false;
                }
                isEnabled = false;
                disabledRevision = revision + 1;
            }
            case AuthCommand.AddUser c -> users.put(c.name(), new ModelUser(revision + 1, new TreeSet<>()));
            case AuthCommand.DeleteUser c -> users.remove(c.name());
            case AuthCommand.ChangePassword c -> users.put(c.name(), new ModelUser(revision + 1, user(c.name()).roles));
            case AuthCommand.GrantRole c -> {
                return user(c.user()).roles.add(c.role());
            }
            case AuthCommand.RevokeRole c -> user(c.user()).roles.remove(c.role());
            case AuthCommand.AddRole c -> roles.put(c.name(), new ArrayList<>());
            case AuthCommand.DeleteRole c -> {
                roles.remove(c.name());
                users.values().forEach(user -> user.roles.remove(c.name()));
            }
            case AuthCommand.GrantPermission c -> {
                role(c.role()).removeIf(p -> isOn(p, c.permission().key(), c.permission().rangeEnd()));
                role(c.role()).add(c.permission());
            }
            case AuthCommand.RevokePermission c -> role(c.role()).removeIf(p -> isOn(p, c.key(), c.rangeEnd()));
            case AuthCommand.Login _ -> {
                return false;
            }
        }
        return true;
    }

    private static boolean isOn(KeyPermission permission, Bytes key, Bytes rangeEnd) {
        return permission.key().equals(key) && permission.rangeEnd().equals(rangeEnd);
    }

    private @Nullable Reason missingUser(String name) {
        return users.containsKey(name) ? null : Reason.USER_NOT_FOUND;
    }

    private @Nullable Reason missingRole(String name) {
        return roles.containsKey(name) ? null : Reason.ROLE_NOT_FOUND;
    }

    private ModelUser user(String name) {
        return Objects.requireNonNull(users.get(name));
    }

    private List<KeyPermission> role(String name) {
        return Objects.requireNonNull(roles.get(name));
    }
}
