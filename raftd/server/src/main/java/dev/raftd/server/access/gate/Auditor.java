package dev.raftd.server.access.gate;

import dev.raftd.api.Outcome;
import dev.raftd.server.access.audit.AuditEvent;
import dev.raftd.server.access.audit.AuditEvent.Kind;
import dev.raftd.server.access.audit.AuditLog;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandText;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Turns the gate's decisions into lines of the audit log. It never passes on a value, a password or a token. Thread-safe.
final class Auditor {
    private static final String OK = "ok";
    private static final String UNKNOWN = "unknown";

    private final AuditLog log;

    Auditor(AuditLog log) {
        this.log = log;
    }

    private static AuditEvent event(Kind kind, @Nullable String user, Caller caller, String action, String result) {
        return new AuditEvent(kind).with("user", user).with("address", caller.address()).with("action", action).with("result", result);
    }

    private static String text(Result<?> result) {
        return switch (result) {
            case Result.Failed<?>(Failure failure) -> failure.outcome() == Outcome.UNKNOWN ? UNKNOWN : failure.code().toString();
            case Result.Ok<?> ok -> ok.value() instanceof CommandResult done && done.result() instanceof WriteResult.WriteRefused refused
                    ? refused.refusal().name().toLowerCase(Locale.ROOT)
                    : OK;
        };
    }

    /// @param user null if it does not exist, because such a name is often a password that was typed into the wrong field
    void login(Caller caller, @Nullable String user, String method, Result<?> result) {
        if (log.isEnabled()) {
            log.add(event(Kind.LOGIN, user, caller, method, text(result)));
        }
    }

    void refused(Caller caller, Action action, Failure refusal) {
        if (log.isEnabled()) {
            log.add(event(Kind.REFUSAL, caller.user(), caller, action.label(), refusal.code().toString()).with("detail", refusal.detail()));
        }
    }

    /// A reply that logs the result before it passes it on.
    <T> Reply<T> administration(Caller caller, Action action, @Nullable String detail, Reply<T> reply) {
        return !log.isEnabled() ? reply : result -> {
            administered(caller, action, detail, result);
            reply.answer(result);
        };
    }

    private void administered(Caller caller, Action action, @Nullable String detail, Result<?> result) {
        log.add(event(Kind.ADMIN, caller.user(), caller, action.label(), text(result)).with("detail", detail));
    }

    /// A command that the caller was allowed to propose has its result.
    void proposed(Caller caller, Action.Run action, Result<CommandResult> result) {
        if (!log.isEnabled()) {
            return;
        }
        Command command = action.command();
        if (command instanceof Command.Compact || command instanceof Command.SetAlarm
                || (command instanceof AuthCommand && !(command instanceof AuthCommand.Login))) {
            administered(caller, action, CommandText.of(command), result);
            return;
        }
        String outcome = text(result);
        if (!log.logsWrites() || !(outcome.equals(OK) || outcome.equals(UNKNOWN))) {
            return;
        }
        WriteResult written = result instanceof Result.Ok<CommandResult>(CommandResult done) ? done.result() : null;
        WriteLines lines = new WriteLines(caller, written == null ? 0 : written.revision());
        if (command instanceof Command.RevokeLease revoke) {
            log.add(lines.line(action.label(), outcome).with("lease", Long.toHexString(revoke.id())));
        } else if (command instanceof Write write && written instanceof WriteResult.Applied applied) {
            lines.addBranch(write, applied.succeeded(), applied.results());
        } else if (command instanceof Write write) {
            lines.addAll(write, outcome);
        }
    }

    /// The lines of one command: one for each put and deletion.
    private final class WriteLines {
        private final Caller caller;
        private final long revision;

        /// @param revision 0 if it is unknown
        WriteLines(Caller caller, long revision) {
            this.caller = caller;
            this.revision = revision;
        }

        AuditEvent line(String action, String result) {
            AuditEvent line = event(Kind.WRITE, caller.user(), caller, action, result);
            return revision == 0 ? line : line.with("revision", revision);
        }

        void addBranch(Write write, boolean succeeded, List<OperationResult> results) {
            List<Operation> operations = succeeded ? write.operations() : write.otherwise();
            for (int i = 0; i < results.size(); i++) {
                if (operations.get(i) instanceof Write nested && results.get(i) instanceof OperationResult.NestedResult result) {
                    addBranch(nested, result.succeeded(), result.results());
                } else {
                    addAll(operations.get(i), OK);
                }
            }
        }

        /// For a large or missing result, which does not show the branch that ran.
        void addAll(Operation operation, String result) {
            switch (operation) {
                case Operation.Put put -> log.add(line("put", result).with("key", put.key()));
                case Operation.Delete delete -> {
                    KeyRange keys = delete.keys();
                    AuditEvent line = line("delete", result).with("key", keys.from());
                    log.add(keys.isSingle() ? line : line.with("end", keys.to()));
                }
                case Write write -> {
                    write.operations().forEach(nested -> addAll(nested, write.compares().isEmpty() ? result : UNKNOWN));
                    write.otherwise().forEach(nested -> addAll(nested, UNKNOWN));
                }
                case RangeQuery _ -> {
                    // reads are not logged
                }
            }
        }
    }
}
