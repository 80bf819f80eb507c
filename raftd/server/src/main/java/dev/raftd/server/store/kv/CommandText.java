package dev.raftd.server.store.kv;

import dev.raftd.api.AuthEntries;
import dev.raftd.api.Bytes;
import dev.raftd.api.Limit;
import dev.raftd.raft.EntryFormatter;
import dev.raftd.server.store.kv.CommandCodec.DecodedEntry;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Formats commands for display: `put "k" "v"`, or `if mod "k" = 3 then put "k" "v" else get "k"`.
public final class CommandText {
    private static final int BYTES_MAX = 256;
    /// The text of a transaction ends with the compare or operation that reaches this length.
    private static final int CHARS_MAX = 2 << 10;

    private CommandText() {}

    /// Formats a normal entry's data. Long values and long transactions are truncated; invalid commands are quoted.
    public static String of(byte[] data) {
        return of(data, CHARS_MAX);
    }

    /// Formats a normal entry's data with every compare and operation. The text can take megabytes.
    public static String complete(byte[] data) {
        return of(data, Integer.MAX_VALUE);
    }

    private static String of(byte[] data, int charsMax) {
        if (data.length == 0) {
            return "";
        }
        return switch (CommandCodec.decode(data)) {
            case DecodedEntry.DecodedCommand d -> of(d.proposal().command(), charsMax)
                    + (d.proposal().requester() instanceof Requester.User user ? " (user " + quoted(user.name()) + ")" : "");
            case DecodedEntry.UnknownFormat _,DecodedEntry.Malformed _ ->
                Objects.requireNonNullElseGet(AuthEntries.placeholder(data), () -> quoted(data));
        };
    }

    public static String of(Command command) {
        return of(command, CHARS_MAX);
    }

    static String of(Command command, int charsMax) {
        return switch (command) {
            case Write c -> new WriteText(charsMax).format(c);
            case Command.GrantLease c -> "grant lease " + hex(c.id()) + " " + c.ttlSeconds() + "s";
            case Command.RevokeLease c -> "revoke lease " + hex(c.id());
            case Command.ExpireLease c -> "expire lease " + hex(c.id());
            case Command.CheckpointLeases c ->
                "checkpoint leases at " + c.clockMillis() / 1_000 + "s: " + c.idle().size() + " idle, " + c.renewed().size() + " renewed";
            case Command.Compact c -> "compact " + c.revision();
            case Command.OpenSession c -> "open session";
            case Command.SetAlarm c -> (c.active() ? "raise alarm " : "clear alarm ") + c.alarm().cause() + " of member "
                    + Long.toUnsignedString(c.alarm().member());
            case Command.Announce c -> "announce " + Long.toUnsignedString(c.id()) + " " + c.clientUrls();
            case AuthCommand c -> authText(c);
            case LimitCommand.SetLimit c -> limitText(c.limit());
            case LimitCommand.RemoveLimit c -> "limit remove " + c.selector().subject();
            case TimelineCommand.BeginTenure c -> "backup to timeline " + HexFormat.of().toHexDigits(c.timeline());
            case TimelineCommand.ClearLosses _ -> "backup clear-alarm";
            case FollowCommand c -> followText(c, charsMax);
        };
    }

    private static String followText(FollowCommand command, int charsMax) {
        return switch (command) {
            case FollowCommand.CopyEvents c -> "copy " + (c.isLast() && c.offset() == 0 ? "" : "a part of ") + "revision " + c.revision()
                    + ": " + new WriteText(charsMax).format(asWrite(c));
            case FollowCommand.CopyLeases c -> "copy leases: " + c.granted().size() + " granted, " + c.ended().size() + " ended";
            case FollowCommand.CopyUsers c -> "copy users and roles of auth revision " + c.users().revision();
            case FollowCommand.CopyCompaction c -> "copy compaction " + c.revision();
            case FollowCommand.NoteContact c -> "source at revision " + c.contact().revision();
            case FollowCommand.NoteVerification c -> "verified: " + quoted(c.verification().detail());
            case FollowCommand.StopCopying c -> "stop copying: " + quoted(c.reason());
            case FollowCommand.RequestVerification _ -> "follow verify";
            case FollowCommand.Promote _ -> "follow promote";
            case FollowCommand.SetForwarding c -> c.isOn() ? "follow forward" : "follow forward --off";
            case FollowCommand.RequestSwitch c ->
                "follow switch" + (c.isDryRun() ? " --dry-run" : "") + (c.skipsClients() ? " --skip-client-check" : "");
            case FollowCommand.AdvanceSwitch c -> "switch " + c.step().name().toLowerCase(Locale.ROOT)
                    + (c.detail().isEmpty() ? "" : ": " + quoted(c.detail()));
            case FollowCommand.NoteStrayWrites c -> "the fenced source has moved to revision " + c.revision();
            case FollowCommand.FinishSwitch _ -> "follow finish";
        };
    }

    /// The transaction that has the effect of these events.
    public static Write asWrite(FollowCommand.CopyEvents part) {
        return new Write(List.of(), part.events().stream().<Operation>map(event -> event.version() == 0
                ? new Operation.Delete(KeyRange.of(event.key()), false)
                : new Operation.Put(event.key(), event.value(), event.lease(), false)).toList(), List.of());
    }

    private static String limitText(Limit limit) {
        return "limit set " + limit.subject() + (limit.rate() == null ? "" : " rate " + limit.rate())
                + (limit.watches() == null ? "" : " watches " + limit.watches()) + (limit.bytes() == null ? "" : " bytes " + limit.bytes());
    }

    /// Never shows the hash of a password or token.
    private static String authText(AuthCommand command) {
        return switch (command) {
            case AuthCommand.Enable _ -> "auth enable";
            case AuthCommand.Disable _ -> "auth disable";
            case AuthCommand.AddUser c -> "user add " + quoted(c.name()) + (c.noPassword() ? " (no password)" : "");
            case AuthCommand.DeleteUser c -> "user delete " + quoted(c.name());
            case AuthCommand.ChangePassword c -> "user passwd " + quoted(c.name());
            case AuthCommand.GrantRole c -> "user grant-role " + quoted(c.user()) + " " + quoted(c.role());
            case AuthCommand.RevokeRole c -> "user revoke-role " + quoted(c.user()) + " " + quoted(c.role());
            case AuthCommand.AddRole c -> "role add " + quoted(c.name());
            case AuthCommand.DeleteRole c -> "role delete " + quoted(c.name());
            case AuthCommand.GrantPermission c ->
                "role grant-permission " + quoted(c.role()) + " " + c.permission().type() + " " + of(c.permission().keys());
            case AuthCommand.RevokePermission c ->
                "role revoke-permission " + quoted(c.role()) + " " + of(KeyPermission.keys(c.key(), c.rangeEnd()));
            case AuthCommand.Login c -> (c.revokedIndex() == 0 ? "login " : "logout ") + quoted(c.user());
        };
    }

    /// One word for the subject of a command.
    public static String kind(Command command) {
        return switch (command) {
            case Write _ -> "txn";
            case Command.GrantLease _,Command.RevokeLease _,Command.ExpireLease _,Command.CheckpointLeases _ -> "lease";
            case Command.Compact _ -> "compact";
            case Command.OpenSession _ -> "session";
            case Command.SetAlarm _ -> "alarm";
            case Command.Announce _ -> "announce";
            case AuthCommand _ -> "auth";
            case LimitCommand _ -> "limit";
            case TimelineCommand _ -> "backup";
            case FollowCommand _ -> "follow";
        };
    }

    /// The possible changes of a transaction, without values: `put "a"; del "b".."c"`.
    public static String changes(Write write) {
        return Stream.concat(write.operations().stream(), write.otherwise().stream()).map(operation -> switch (operation) {
            case Operation.Put put -> "put " + quoted(put.key());
            case Operation.Delete delete -> "del " + of(delete.keys());
            case RangeQuery query -> "";
            case Write nested -> changes(nested);
        }).filter(text -> !text.isEmpty()).collect(Collectors.joining("; "));
    }

    /// Builds the text of one transaction. After the limit, it only counts the remaining compares and operations.
    private static final class WriteText {
        private final StringBuilder text = new StringBuilder();
        private final int charsMax;
        private int omitted;

        WriteText(int charsMax) {
            this.charsMax = charsMax;
        }

        String format(Write write) {
            write(write);
            return omitted == 0 ? text.toString() : text + "... (" + omitted + " more compares and operations)";
        }

        private void write(Write write) {
            List<Compare> compares = write.compares();
            if (compares.isEmpty()) {
                operations(write.operations());
                return;
            }
            for (int i = 0; i < compares.size(); i++) {
                Compare compare = compares.get(i);
                syntax(i == 0 ? "if " : " and ");
                item(() -> of(compare));
            }
            syntax(" then ");
            operations(write.operations());
            if (!write.otherwise().isEmpty()) {
                syntax(" else ");
                operations(write.otherwise());
            }
        }

        private void operations(List<Operation> operations) {
            if (operations.isEmpty()) {
                item(() -> "nothing");
            }
            for (int i = 0; i < operations.size(); i++) {
                syntax(i == 0 ? "" : "; ");
                switch (operations.get(i)) {
                    case Operation.Put put -> item(() -> of(put));
                    case Operation.Delete delete -> item(() -> "del " + of(delete.keys()));
                    case RangeQuery get -> item(() -> "get " + of(get.keys()) + (get.revision() == 0 ? "" : " revision=" + get.revision()));
                    case Write nested -> {
                        syntax("(");
                        write(nested);
                        syntax(")");
                    }
                }
            }
        }

        private void item(Supplier<String> item) {
            if (text.length() < charsMax) {
                text.append(item.get());
            } else {
                omitted++;
            }
        }

        private void syntax(String syntax) {
            if (omitted == 0) {
                text.append(syntax);
            }
        }
    }

    private static String of(Operation.Put put) {
        Long lease = put.lease();
        return "put " + quoted(put.key()) + (put.value() == null ? " (same value)" : " " + quoted(put.value()))
                + (lease == null ? " lease=same" : lease == 0 ? "" : " lease=" + hex(lease));
    }

    static String of(KeyRange keys) {
        return quoted(keys.from()) + (keys.isSingle() ? "" : ".." + (keys.to().isEmpty() ? "" : quoted(keys.to())));
    }

    private static String of(Compare compare) {
        String relation = switch (compare.relation()) {
            case EQUAL -> " = ";
            case GREATER -> " > ";
            case LESS -> " < ";
            case NOT_EQUAL -> " != ";
        };
        String keys = " " + of(compare.keys()) + relation;
        return switch (compare.operand()) {
            case Compare.VersionOperand o -> "version" + keys + o.version();
            case Compare.CreateRevision o -> "create" + keys + o.revision();
            case Compare.ModRevision o -> "mod" + keys + o.revision();
            case Compare.Value o -> "value" + keys + quoted(o.value());
            case Compare.LeaseOperand o -> "lease" + keys + hex(o.lease());
        };
    }

    private static String hex(long lease) {
        return Long.toHexString(lease);
    }

    static String quoted(String name) {
        return quoted(Bytes.utf8(name));
    }

    public static String quoted(Bytes bytes) {
        return quoted(bytes.array());
    }

    private static String quoted(byte[] bytes) {
        if (bytes.length <= BYTES_MAX) {
            return EntryFormatter.QUOTED.format(bytes);
        }
        return EntryFormatter.QUOTED.format(Arrays.copyOf(bytes, BYTES_MAX)) + "... (" + bytes.length + " bytes)";
    }
}
