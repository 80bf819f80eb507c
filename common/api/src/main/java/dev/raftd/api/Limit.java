package dev.raftd.api;

import org.jspecify.annotations.Nullable;

/// What an operator allows a client or a prefix. A null number means no limit.
///
/// @param client    see [ClientId#name]; null for a limit on a prefix
/// @param agent     the start of the client's user agent; null for any
/// @param rate      requests per second on each member
/// @param watches   open watches on each member
/// @param bytes     for a prefix, the size of its keys; for a client, the growth of the data in one hour through each member
/// @param usedBytes the current size of a prefix that has `bytes`; set only by the server
public record Limit(@Nullable String client, @Nullable String agent, @Nullable Bytes prefix, @Nullable Long rate, @Nullable Long watches,
        @Nullable Long bytes, @Nullable Long usedBytes) {
    /// The length to which members cut the names and user agents of clients.
    private static final int NAME_LENGTH_MAX = 100;
    private static final int PREFIX_BYTES_MAX = 1 << 10;

    /// Selects a client, without limiting it.
    public static Limit ofClient(String name, @Nullable String agent) {
        return new Limit(name, agent, null, null, null, null, null);
    }

    /// Selects a prefix, without limiting it.
    public static Limit ofPrefix(Bytes prefix) {
        return new Limit(null, null, prefix, null, null, null, null);
    }

    /// The same client or prefix with other numbers.
    public Limit allowing(@Nullable Long newRate, @Nullable Long newWatches, @Nullable Long newBytes) {
        return new Limit(client, agent, prefix, newRate, newWatches, newBytes, null);
    }

    public Limit withUsedBytes(@Nullable Long used) {
        return new Limit(client, agent, prefix, rate, watches, bytes, used);
    }

    /// Only the client or prefix. A cluster has at most one limit for each selector.
    public Limit selector() {
        return allowing(null, null, null);
    }

    /// The prefix if its size is limited; otherwise null.
    public @Nullable Bytes quotaPrefix() {
        return bytes == null ? null : prefix;
    }

    /// Why the client, agent or prefix is invalid; null if they are valid.
    public @Nullable String selectorFault() {
        if ((client == null) == (prefix == null)) {
            return "a limit needs either a client or a prefix";
        }
        if (prefix != null) {
            if (agent != null) {
                return "an agent needs a client instead of a prefix";
            }
            return prefix.size() > PREFIX_BYTES_MAX
                    ? "the prefix has " + prefix.size() + " bytes; the maximum is " + PREFIX_BYTES_MAX
                    : null;
        }
        String fault = nameFault("client", client);
        return fault != null ? fault : nameFault("agent", agent);
    }

    private static @Nullable String nameFault(String field, @Nullable String name) {
        return name == null || (!name.isEmpty() && name.length() <= NAME_LENGTH_MAX)
                ? null
                : "the " + field + " has " + name.length() + " characters; it must have 1 to " + NAME_LENGTH_MAX;
    }

    /// Why this limit cannot be set; null if it can.
    public @Nullable String fault() {
        String fault = selectorFault();
        if (fault != null) {
            return fault;
        }
        if (rate == null && watches == null && bytes == null) {
            return "a limit needs at least one of rate, watches and bytes";
        }
        if (rate != null && rate < 0) {
            return negative("rate", rate);
        }
        if (watches != null && watches < 0) {
            return negative("watches", watches);
        }
        return bytes != null && bytes < 0 ? negative("bytes", bytes) : null;
    }

    private static String negative(String field, long value) {
        return field + " is " + value + "; it must be 0 or more";
    }

    /// For example `prefix "/jobs/"` or `client "10.0.0.7" with agent "batch"`.
    public String subject() {
        if (prefix != null) {
            return "prefix " + QuotedText.quoted(prefix);
        }
        return "client " + quoted(String.valueOf(client)) + (agent == null ? "" : " with agent " + quoted(agent));
    }

    private static String quoted(String text) {
        return QuotedText.quoted(Bytes.utf8(text));
    }
}
