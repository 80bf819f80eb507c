package dev.raftd.server.store.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// What a request needs while authentication is enabled.
public sealed interface Requirement {
    Requirement IDENTITY = new AnyIdentity();
    Requirement ROOT = new RootRole();

    record AnyIdentity() implements Requirement {
        @Override
        public String text() {
            return "a user";
        }
    }

    record RootRole() implements Requirement {
        @Override
        public String text() {
            return "role root";
        }
    }

    /// A permission on a whole range, whichever keys exist.
    record Keys(KeyPermission.Type type, KeyRange keys) implements Requirement {
        @Override
        public String text() {
            return type + (keys.isSingle() ? " on key " : " on range ") + CommandText.of(keys);
        }
    }

    /// A permission on each key that is attached to a lease.
    record LeaseKeys(KeyPermission.Type type, long lease) implements Requirement {
        @Override
        public String text() {
            return type + " on every key of lease " + Long.toHexString(lease);
        }
    }

    static Requirement read(KeyRange keys) {
        return new Keys(KeyPermission.Type.READ, keys);
    }

    static Requirement write(KeyRange keys) {
        return new Keys(KeyPermission.Type.WRITE, keys);
    }

    /// Everything that a command needs. For a transaction, that includes both branches at every depth.
    static List<Requirement> of(Command command) {
        return switch (command) {
            case Write write -> {
                List<Requirement> all = new ArrayList<>();
                collect(write, all, new TreeSet<>());
                yield all;
            }
            case Command.GrantLease _,Command.OpenSession _ -> List.of(IDENTITY);
            case Command.RevokeLease revoke -> List.of(IDENTITY, new LeaseKeys(KeyPermission.Type.WRITE, revoke.id()));
            // only members propose the last five
            case AuthCommand.Login _,Command.ExpireLease _,Command.CheckpointLeases _,Command.Announce _,TimelineCommand.BeginTenure _,FollowCommand.Update _ ->
                List.of();
            case Command.Compact _,Command.SetAlarm _,AuthCommand _,LimitCommand _,TimelineCommand.ClearLosses _,FollowCommand _ ->
                List.of(ROOT);
        };
    }

    /// @param leases those that are already in the list, so that each is checked once
    private static void collect(Operation operation, List<Requirement> all, Set<Long> leases) {
        switch (operation) {
            case RangeQuery query -> all.add(read(query.keys()));
            case Operation.Delete delete -> collectChange(delete.keys(), delete.previous(), all);
            case Operation.Put put -> {
                collectChange(KeyRange.of(put.key()), put.previous(), all);
                Long lease = put.lease();
                if (lease != null && lease != 0 && leases.add(lease)) {
                    all.add(new LeaseKeys(KeyPermission.Type.WRITE, lease));
                }
            }
            case Write write -> {
                write.compares().forEach(compare -> all.add(read(compare.keys())));
                write.operations().forEach(nested -> collect(nested, all, leases));
                write.otherwise().forEach(nested -> collect(nested, all, leases));
            }
        }
    }

    private static void collectChange(KeyRange keys, boolean returnsPrevious, List<Requirement> all) {
        all.add(write(keys));
        if (returnsPrevious) {
            all.add(read(keys));
        }
    }

    /// For example `WRITE on key "a"`. It does not name the keys of a lease, because the client may not be allowed to read them.
    String text();
}
