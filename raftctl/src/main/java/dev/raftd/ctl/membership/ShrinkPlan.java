package dev.raftd.ctl.membership;

import dev.raftd.api.ChangePreview.ConfigStage;
import dev.raftd.api.Member;
import dev.raftd.ctl.session.CommandException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The steps from the current members to those of a smaller StatefulSet.
///
/// Members that are down go first. In that order, each configuration on the way has a healthy quorum if the first and the last have one.
///
/// @param removals  the members to remove, in order
/// @param newLeader a healthy voter that stays, if the leader does not; otherwise 0
public record ShrinkPlan(List<Member> removals, long newLeader) {
    /// The cluster cannot shrink at the moment.
    public static final class NotNow extends Exception {
        private static final long serialVersionUID = 1L;

        NotNow(String reason) {
            super(reason);
        }
    }

    /// @param members the list of any member, which may be outdated
    /// @param now     the leader's configuration
    public static ShrinkPlan of(String name, int size, List<Member> members, ConfigStage now) throws CommandException, NotNow {
        if (members.stream().allMatch(member -> ordinal(name, member) < 0)) {
            throw CommandException.usage("usage", "no member has a host that starts with " + name + "-ORDINAL",
                    "give the StatefulSet's name; 'raftctl members' shows the peer URLs");
        }
        Set<Long> ids = new HashSet<>(now.voters());
        ids.addAll(now.learners());
        if (!now.votersOutgoing().isEmpty() || !ids.equals(members.stream().map(Member::id).collect(Collectors.toSet()))) {
            throw new NotNow("another membership change is in progress");
        }
        List<Member> removals = members.stream().filter(member -> ordinal(name, member) >= size).sorted(
                Comparator.comparing((Member member) -> now.healthy().contains(member.id()))
                        .thenComparingInt(member -> -ordinal(name, member)))
                .toList();
        if (removals.isEmpty()) {
            return new ShrinkPlan(removals, 0);
        }
        List<Member> voters = members.stream().filter(member -> !removals.contains(member) && now.voters().contains(member.id())).toList();
        List<Member> healthy = voters.stream().filter(member -> now.healthy().contains(member.id())).toList();
        int quorum = voters.size() / 2 + 1;
        if (healthy.size() < quorum) {
            throw new NotNow("the voters that would stay have no quorum: " + healthy.size() + " of " + voters.size()
                    + " are healthy, and a quorum needs " + quorum);
        }
        return new ShrinkPlan(removals, removals.stream().anyMatch(Member::leader) ? healthy.getFirst().id() : 0);
    }

    /// Negative for a member outside the set. It uses the peer URL, because a member that has never run has no name.
    public static int ordinal(String name, Member member) {
        Matcher host = Pattern.compile("[a-z]+://" + Pattern.quote(name) + "-(\\d{1,9})[.:].*").matcher(member.peerUrl());
        return host.matches() ? Integer.parseInt(host.group(1)) : -1;
    }
}
