package dev.raftd.ctl.view;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.client.service.AuthClient.Permission;
import dev.raftd.ctl.client.service.AuthClient.PermissionType;
import dev.raftd.ctl.client.service.KeySpan;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import java.util.List;

/// Roles and permissions in etcdctl's words.
public final class AuthView {
    private static final Bytes ZERO = Bytes.of(new byte[1]);

    private AuthView() {}

    public static void role(String name, List<Permission> permissions, LineOutput out) {
        out.line(Printable.line("Role " + name));
        out.line("KV Read:");
        permissions.stream().filter(each -> each.type() != PermissionType.WRITE).forEach(each -> out.line("\t" + keys(each)));
        out.line("KV Write:");
        permissions.stream().filter(each -> each.type() != PermissionType.READ).forEach(each -> out.line("\t" + keys(each)));
    }

    private static String keys(Permission permission) {
        if (permission.end().isEmpty()) {
            return Printable.word(permission.key());
        }
        boolean isPrefix = KeySpan.withPrefix(permission.key()).end().equals(permission.end());
        return range(permission.key(), permission.end()) + (isPrefix ? " (prefix " + Printable.word(permission.key()) + ")" : "");
    }

    /// `[a, b)`, or `[a, <open ended>` without an upper bound.
    public static String range(Bytes key, Bytes end) {
        String start = key.isEmpty() || key.equals(ZERO) ? "" : Printable.word(key);
        return "[" + start + ", " + (end.equals(ZERO) ? "<open ended>" : Printable.word(end) + ")");
    }
}
