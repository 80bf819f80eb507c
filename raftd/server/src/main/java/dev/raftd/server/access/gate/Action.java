package dev.raftd.server.access.gate;

import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.KeyPermission;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.LimitCommand;
import dev.raftd.server.store.kv.Requirement;
import dev.raftd.server.store.kv.TimelineCommand;
import dev.raftd.server.store.kv.Write;
import java.util.List;
import java.util.Locale;

/// What a call reads or changes.
sealed interface Action {
    /// The action's name in the audit log.
    String label();

    List<Requirement> requirements();

    default Access access() {
        return Access.KEYS;
    }

    /// Reads or watches keys.
    record ReadKeys(KeyRange keys) implements Action {
        @Override
        public String label() {
            return "read";
        }

        @Override
        public List<Requirement> requirements() {
            return List.of(Requirement.read(keys));
        }
    }

    /// Runs a command, through the log or, if it is a read-only transaction, on a view.
    record Run(Command command) implements Action {
        @Override
        public String label() {
            return switch (command) {
                case Write write -> write.isReadOnly() ? "read" : "write";
                case Command.GrantLease _ -> "grant_lease";
                case Command.RevokeLease _ -> "revoke_lease";
                case Command.OpenSession _ -> "open_session";
                case Command.Compact _ -> "compact";
                case Command.SetAlarm _,TimelineCommand.ClearLosses _ -> "set_alarm";
                case AuthCommand.Login _ -> "authenticate";
                case AuthCommand _ -> "change_users";
                case LimitCommand _ -> "change_limits";
                case FollowCommand.RequestVerification _ -> "hash";
                case FollowCommand.Promote _ -> "promote_copy";
                case FollowCommand.SetForwarding _,FollowCommand.RequestSwitch _,FollowCommand.FinishSwitch _ -> "switch_copy";
                case Command.ExpireLease _,Command.CheckpointLeases _,Command.Announce _,TimelineCommand.BeginTenure _,FollowCommand.Update _ ->
                    throw new IllegalArgumentException("only members propose " + command);
            };
        }

        @Override
        public List<Requirement> requirements() {
            return Requirement.of(command);
        }
    }

    /// Lists the keys of a lease.
    record ReadLeaseKeys(long lease) implements Action {
        @Override
        public String label() {
            return "read_lease_keys";
        }

        @Override
        public List<Requirement> requirements() {
            return List.of(Requirement.IDENTITY, new Requirement.LeaseKeys(KeyPermission.Type.READ, lease));
        }
    }

    /// Lists these leases.
    record ListLeases(List<Lease> leases) implements Action {
        @Override
        public String label() {
            return "list_leases";
        }

        @Override
        public List<Requirement> requirements() {
            return leases.stream().<Requirement>map(lease -> new Requirement.LeaseKeys(KeyPermission.Type.READ, lease.id())).toList();
        }
    }

    /// Renews a lease, which decides whether its keys exist.
    record RenewLease(long lease) implements Action {
        @Override
        public String label() {
            return "renew_lease";
        }

        @Override
        public List<Requirement> requirements() {
            return List.of(Requirement.IDENTITY, new Requirement.LeaseKeys(KeyPermission.Type.WRITE, lease));
        }
    }

    /// Uses a route or method that declares this access.
    record Enter(String label, Access access) implements Action {
        @Override
        public List<Requirement> requirements() {
            return needs(access);
        }
    }

    /// An action that names no keys.
    enum Administration implements Action {
        CHECK_HEALTH(Access.NONE),
        READ_AUTH_STATUS(Access.NONE),
        READ_LEASE_TIME(Access.IDENTITY),
        LIST_LEASES(Access.IDENTITY),
        LIST_MEMBERS(Access.CREDENTIAL),
        READ_STATUS(Access.CREDENTIAL),
        READ_OWN_USER(Access.CREDENTIAL),
        DIAGNOSE(Access.IDENTITY),
        READ_USERS(Access.ROOT),
        READ_LIMITS(Access.ROOT),
        CHANGE_LIMITS(Access.ROOT),
        CHANGE_MEMBERS(Access.ROOT),
        TRANSFER_LEADERSHIP(Access.ROOT),
        COMPACT(Access.ROOT),
        SET_ALARM(Access.ROOT),
        HASH(Access.ROOT),
        BACK_UP(Access.ROOT),
        READ_ARCHIVE(Access.ROOT),
        PROMOTE_COPY(Access.ROOT),
        SWITCH_COPY(Access.ROOT),
        /// The log, Readys, journeys, recordings and the live view, which can show any key.
        INSPECT(Access.ROOT);

        private final Access access;

        Administration(Access access) {
            this.access = access;
        }

        @Override
        public Access access() {
            return access;
        }

        @Override
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        @Override
        public List<Requirement> requirements() {
            return needs(access);
        }
    }

    private static List<Requirement> needs(Access access) {
        return switch (access) {
            case NONE, KEYS -> List.of();
            case CREDENTIAL, IDENTITY -> List.of(Requirement.IDENTITY);
            case ROOT -> List.of(Requirement.ROOT);
        };
    }
}
