package dev.raftd.simulation.scenarios;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.SecretHash;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.simulation.world.SeededRandom;
import java.util.ArrayList;
import java.util.List;

/// Makes the random changes of a simulated source.
final class SourceClients {
    private static final int KEYS = 16;

    private final SeededRandom random;
    private long serial;

    SourceClients(SeededRandom random) {
        this.random = random;
    }

    /// A write that no other history of the source can contain.
    Write uniquePut() {
        return Write.of(put(0));
    }

    /// @param compactable the highest revision at which to compact
    Command next(StoreView source, long compactable) {
        List<Lease> leases = source.leases();
        long lease = leases.isEmpty() ? 0 : random.pick(leases).id();
        return switch (random.below(20)) {
            case 0, 1 -> new Command.GrantLease(++serial, 2 + random.below(5));
            case 2, 3 -> new Command.RevokeLease(lease);
            case 4 -> new Command.Compact(random.percent(50) ? compactable : random.between(1, compactable));
            case 5 -> random.percent(70) ? userChange() : uniquePut();
            case 6 -> Write.of(new Operation.Delete(KeyRange.from(key()), false));
            case 7, 8, 9 -> transaction(lease);
            case 10, 11 -> Write.delete(key());
            default -> Write.of(put(random.percent(40) ? lease : 0));
        };
    }

    /// May put and then delete the same key, as etcd allows with an open-ended range.
    private Write transaction(long lease) {
        List<Operation> operations = new ArrayList<>();
        for (int i = random.below(KEYS); i < KEYS; i += 1 + random.below(2)) {
            operations.add(new Operation.Put(key(i), value(), random.percent(20) ? lease : 0, false));
        }
        if (random.percent(40)) {
            operations.add(new Operation.Delete(KeyRange.from(key()), false));
        }
        return new Write(List.of(), operations, List.of());
    }

    private AuthCommand userChange() {
        String user = random.percent(40) ? AuthState.ROOT : "user-" + random.below(2);
        return switch (random.below(7)) {
            case 0, 1 -> new AuthCommand.AddUser(user, new SecretHash(value()), false);
            case 2 -> new AuthCommand.GrantRole(user, AuthState.ROOT);
            case 3 -> new AuthCommand.ChangePassword(user, new SecretHash(value()));
            case 4 -> new AuthCommand.DeleteUser(user);
            default -> random.percent(70) ? new AuthCommand.Enable() : new AuthCommand.Disable();
        };
    }

    private Operation.Put put(long lease) {
        return new Operation.Put(key(), value(), lease, false);
    }

    private Bytes key() {
        return key(random.below(KEYS));
    }

    private static Bytes key(int number) {
        return Bytes.utf8("key-" + (char) ('a' + number));
    }

    private Bytes value() {
        return Bytes.utf8(++serial + (random.percent(10) ? "x".repeat(300) : ""));
    }
}
