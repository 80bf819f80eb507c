package dev.raftd.ctl.command;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Problem;
import dev.raftd.ctl.client.service.KeySpan;
import dev.raftd.text.PrintedCommand;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Turns the permission that a refusal names into the command that grants it.
final class GrantAdvice {
    private GrantAdvice() {}

    /// The problem's own next step, unless it is a refusal that a command can solve.
    static String next(Problem problem) {
        if (!problem.code().equals(ErrorCode.PERMISSION_DENIED.toString())) {
            return problem.next();
        }
        // etcd's JSON gateway does not say what the caller lacks
        Problem.Denial denial = Objects.requireNonNullElse(problem.denial(), new Problem.Denial(null, false, false, null));
        String user = denial.user();
        String name = user != null ? PrintedCommand.quote(user) : "USER";
        if (user != null && denial.unknownUser()) {
            return "root can add the user with: raftctl user add " + name + " --no-password";
        }
        if (denial.needsRoot()) {
            return "use --user root, or let root run: raftctl user grant-role " + name + " root";
        }
        Problem.DeniedKeys keys = denial.keys();
        return "root can grant it to a role of " + (user != null ? name : "the user") + " with: raftctl role grant-permission ROLE "
                + (keys != null ? keys.access() + " " + arguments(keys.key(), keys.end()) : "read|write|readwrite KEY");
    }

    private static String arguments(String key, @Nullable String end) {
        String first = (key.startsWith("-") ? "-- " : "") + PrintedCommand.quote(key);
        if (end == null) {
            return first;
        }
        if (end.isEmpty()) {
            return "--from-key " + first;
        }
        return KeySpan.withPrefix(Bytes.utf8(key)).end().equals(Bytes.utf8(end))
                ? "--prefix " + first
                : first + " " + PrintedCommand.quote(end);
    }
}
