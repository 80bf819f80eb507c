package dev.raftd;

import java.util.Collection;
import java.util.stream.Collectors;

/// Formats member ids, which are unsigned numbers, for messages.
public final class MemberIds {
    private MemberIds() {}

    /// For example, `3`.
    public static String text(long id) {
        return Long.toUnsignedString(id);
    }

    /// For example, `3`, or `-` for 0, which means no member.
    public static String orDash(long id) {
        return id == 0 ? "-" : text(id);
    }

    /// For example, `member 3`.
    public static String member(long id) {
        return "member " + text(id);
    }

    /// For example, `member 1` or `members 1 and 2`.
    public static String members(Collection<Long> ids) {
        String all = list(ids);
        int last = all.lastIndexOf(", ");
        return last < 0 ? "member " + all : "members " + all.substring(0, last) + " and " + all.substring(last + 2);
    }

    /// For example, `1, 2`.
    public static String list(Collection<Long> ids) {
        return ids.stream().map(MemberIds::text).collect(Collectors.joining(", "));
    }

    /// For example, `{1,2}`.
    public static String set(Collection<Long> ids) {
        return ids.stream().map(MemberIds::text).collect(Collectors.joining(",", "{", "}"));
    }
}
