package dev.raftd.simulation.clients;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyPermission;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.SecretHash;
import dev.raftd.server.store.kv.Write;
import dev.raftd.simulation.rules.Rules;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.World;
import java.util.List;

/// In some runs, an administrator changes users, roles and permissions, while these users write. Each request takes its auth revision from
/// any member, so it can be outdated when the request is applied. `ExpectedStore` checks every decision.
public final class SimUsers {
    private static final int RUNS_PERCENT = 50;
    private static final List<String> USERS = List.of("ann", "bob");
    private static final List<String> ROLES = List.of("one", "two");
    private static final int KEY_COUNT = 4;
    private static final int LEASES = 3;
    private static final SecretHash HASH = new SecretHash(Bytes.utf8("hash"));
    /// Like a token that never becomes outdated.
    private static final Requester ROOT = new Requester.User(AuthState.ROOT, Long.MAX_VALUE);

    private final World world;
    private final SeededRandom random;
    private final SimRequests requests;
    private final boolean isActive;

    SimUsers(World world, Rules rules) {
        this.world = world;
        random = world.random.fork("users");
        isActive = random.percent(RUNS_PERCENT);
        requests = new SimRequests(world, rules.stores, root(), random);
    }

    /// The requester of the other clients.
    public Requester root() {
        return isActive ? ROOT : Requester.ANONYMOUS;
    }

    void begin() {
        if (isActive) {
            world.events.after(1 + random.exponential(world.parameters.workload().thinkNanos() / 4), this::next);
        }
    }

    private void next() {
        if (world.haveFaultsEnded()) {
            return;
        }
        requests.read(store -> act(store.auth()));
        begin();
    }

    private void act(AuthState auth) {
        int kind = random.below(100);
        if (!auth.isEnabled() && kind < 70) {
            setUp(auth).forEach(command -> send(root(), command));
        } else if (kind < 25) {
            send(random.percent(90) ? root() : user(auth), change(auth));
        } else if (kind < 30) {
            send(Requester.ANONYMOUS, new AuthCommand.Login(random.pick(USERS), auth.revision() - random.below(2), HASH));
        } else if (kind < 35) {
            send(user(auth), new Command.RevokeLease(1 + random.below(LEASES)));
        } else {
            send(user(auth), transaction());
        }
    }

    private void send(Requester requester, Command command) {
        requests.write(requester, command, null, response -> {});
    }

    private List<AuthCommand> setUp(AuthState auth) {
        if (auth.user(AuthState.ROOT) == null) {
            return List.of(new AuthCommand.AddUser(AuthState.ROOT, HASH, false), new AuthCommand.AddUser(USERS.getFirst(), HASH, false),
                    new AuthCommand.AddRole(ROLES.getFirst()));
        }
        if (!auth.isRoot(AuthState.ROOT)) {
            return List.of(new AuthCommand.GrantRole(AuthState.ROOT, AuthState.ROOT),
                    new AuthCommand.GrantRole(USERS.getFirst(), ROLES.getFirst()),
                    new AuthCommand.GrantPermission(ROLES.getFirst(), new KeyPermission(KeyPermission.Type.READWRITE, key(0), key(3))));
        }
        return List.of(new AuthCommand.Enable());
    }

    private Requester user(AuthState auth) {
        return !auth.isEnabled() || random.percent(5) ? Requester.ANONYMOUS : new Requester.User(random.pick(USERS), auth.revision());
    }

    private AuthCommand change(AuthState auth) {
        String user = random.pick(USERS);
        String role = random.pick(ROLES);
        KeyPermission permission = permission();
        return switch (random.below(16)) {
            case 0 -> new AuthCommand.Disable();
            case 1 -> new AuthCommand.DeleteUser(user);
            case 2 -> new AuthCommand.DeleteRole(role);
            case 3 -> new AuthCommand.ChangePassword(user, HASH);
            case 4 -> new AuthCommand.RevokeRole(user, role);
            case 5, 6 -> new AuthCommand.RevokePermission(role, permission.key(), permission.rangeEnd());
            case 7, 8, 9, 10 ->
                auth.user(user) == null ? new AuthCommand.AddUser(user, HASH, false) : new AuthCommand.GrantRole(user, role);
            default -> auth.role(role) == null ? new AuthCommand.AddRole(role) : new AuthCommand.GrantPermission(role, permission);
        };
    }

    private KeyPermission permission() {
        int from = random.below(KEY_COUNT);
        Bytes end = random.pick(List.of(Bytes.EMPTY, key(from + 1), key(from + 2), Bytes.of(new byte[1])));
        return new KeyPermission(KeyPermission.Type.of(random.below(3)), key(from), end);
    }

    private static Bytes key(int number) {
        return Bytes.utf8("guarded/" + number);
    }

    /// Never the plain write of one key, which the history's checker would attribute to a [SimClient].
    private Write transaction() {
        List<Compare> compares = random.percent(30) ? List.of(Compare.modRevision(key(random.below(KEY_COUNT)), 0)) : List.of();
        Write nested = new Write(compares, List.of(operation()), random.percent(30) ? List.of(operation()) : List.of());
        return Write.of(nested);
    }

    private Operation operation() {
        int from = random.below(KEY_COUNT);
        KeyRange keys = new KeyRange(key(from), key(from + 1 + random.below(2)));
        return switch (random.below(4)) {
            case 0 -> RangeQuery.of(keys).countOnly();
            case 1 -> new Operation.Delete(keys, random.percent(30));
            default -> new Operation.Put(key(from), Bytes.EMPTY, (long) random.below(LEASES + 1), random.percent(30));
        };
    }
}
