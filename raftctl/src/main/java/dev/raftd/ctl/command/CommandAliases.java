package dev.raftd.ctl.command;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Maps commands from other tools (etcdctl, redis-cli, consul, zkCli) to their raftctl equivalents.
final class CommandAliases {
    /// Commands with an exact equivalent. Help and completion do not show these aliases.
    static final Map<String, String> ALIASES = Map.ofEntries(Map.entry("set", "put"), Map.entry("delete", "del"), Map.entry("rm", "del"),
            Map.entry("list", "ls"), Map.entry("compaction", "compact"), Map.entry("move-leader", "transfer"),
            Map.entry("member", "members"), Map.entry("stop", "kill"),
            Map.entry("?", "help"));

    /// Commands without an exact equivalent. An error message suggests these replacements.
    private static final Map<String, String> ADVICE = Map.ofEntries(Map.entry("restore", "raftd restore"), Map.entry("defrag", "compact"),
            Map.entry("info", "status"), Map.entry("keys", "get --prefix --keys-only"),
            Map.entry("scan", "get --prefix"), Map.entry("exists", "get --count"), Map.entry("cas", "put --if-revision"),
            Map.entry("multi", "txn"), Map.entry("subscribe", "watch"), Map.entry("expire", "lease"), Map.entry("ttl", "lease ttl"),
            Map.entry("unlock", "lease revoke"), Map.entry("campaign", "elect"), Map.entry("undo", "revert"),
            Map.entry("peers", "members"), Map.entry("monitor", "top"));

    private CommandAliases() {}

    /// The aliases of `command` that occur in the command line. Only these are registered, which keeps the others out of the help.
    static String[] aliases(String command, Set<String> words) {
        return ALIASES.entrySet().stream().filter(alias -> alias.getValue().equals(command) && words.contains(alias.getKey()))
                .map(Map.Entry::getKey).toArray(String[]::new);
    }

    /// The replacement to suggest for an unknown command, or null if there is none.
    static @Nullable String advice(String word) {
        return ADVICE.get(word);
    }
}
