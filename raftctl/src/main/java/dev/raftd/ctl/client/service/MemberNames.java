package dev.raftd.ctl.client.service;

import dev.raftd.MemberIds;
import dev.raftd.api.Member;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Replaces long member ids in text for people with the names from `raftd etcd --name`. Immutable.
public final class MemberNames implements UnaryOperator<String> {
    /// Stands for the current leader where an id is expected.
    public static final String LEADER = "leader";

    private static final Pattern LONG_NUMBER = Pattern.compile("\\d{10,19}");
    /// The first two alternatives skip users' text and the values of options, because raftd's options accept no names.
    private static final Pattern ID_IN_TEXT = Pattern
            .compile("\"(?:[^\"\\\\]|\\\\.)*+\"?|--[a-z-]+ [\\d,]+|(?<![\\w=/.-])\\d{10,19}(?![\\w=/-])");
    /// A name must be one word in a shell, and must not look like an id. `member-ID` is the default, and no shorter than the id.
    private static final Pattern USABLE_NAME = Pattern.compile("(?!(member-)?\\d+$|0x|[0-9a-f]{10,}$|leader$)\\w[\\w.-]*");

    private final Map<String, String> byId = new HashMap<>();

    /// @param members may contain a member several times
    public MemberNames(List<Member> members) {
        for (Member member : members) {
            String name = member.name();
            if (name != null && USABLE_NAME.matcher(name).matches() && idsOf(name, members).size() == 1) {
                byId.put(MemberIds.text(member.id()), name);
            }
        }
    }

    /// A member and its replacement can have the same name.
    public static List<Long> idsOf(String name, List<Member> members) {
        return members.stream().filter(member -> name.equals(member.name())).map(Member::id).distinct().toList();
    }

    /// Requests the names when a text first needs them, and keeps the ids if that fails. Confined to one thread.
    public static UnaryOperator<String> onDemand(Cluster cluster) {
        return new UnaryOperator<>() {
            private @Nullable MemberNames names;

            @Override
            public String apply(String text) {
                if (names == null && LONG_NUMBER.matcher(text).find()) {
                    try {
                        names = new MemberNames(new MemberClient(cluster).list().members());
                    } catch (RequestException e) {
                        names = new MemberNames(List.of());
                    }
                }
                return names == null ? text : names.apply(text);
            }
        };
    }

    /// The member's name, or else its id.
    public String label(long id) {
        return apply(MemberIds.text(id));
    }

    @Override
    public String apply(String text) {
        return ID_IN_TEXT.matcher(text).replaceAll(match -> Matcher.quoteReplacement(byId.getOrDefault(match.group(), match.group())));
    }
}
