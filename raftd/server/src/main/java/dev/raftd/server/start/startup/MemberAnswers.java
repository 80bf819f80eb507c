package dev.raftd.server.start.startup;

import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.base.exit.UnavailableException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.network.transport.FanOut.PeerAnswer;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.ClusterConfig;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The lists of members that other members have reported, or why they have not.
///
/// @param idsAtOwnUrl the members in the first list that have this member's peer URL; looked up only if it joins without `--id`
record MemberAnswers(List<PeerAnswer<String, MembersResponse>> all, List<Long> idsAtOwnUrl) {
    /// Looks up host names.
    static MemberAnswers of(List<PeerAnswer<String, MembersResponse>> all, ClusterConfig cluster, boolean needsId)
            throws UsageException, UnavailableException {
        MemberAnswers answers = new MemberAnswers(all, List.of());
        if (!needsId || all.stream().allMatch(answer -> answer.value() == null)) {
            return answers;
        }
        Address ownUrl = Objects.requireNonNull(cluster.named()).initial().listedUrl(cluster.name());
        Map<Address, Long> ids = new LinkedHashMap<>();
        for (Member member : answers.first().members()) {
            ids.put(Address.parse("peer URL of member " + member.id(), member.peerUrl()), member.id());
        }
        // a name may resolve to the addresses of several members
        ids.keySet().retainAll(ids.containsKey(ownUrl) ? List.of(ownUrl) : ids.keySet().stream().filter(ownUrl::isSameAs).toList());
        return new MemberAnswers(all, List.copyOf(ids.values()));
    }

    static StartPlan askToJoin(ClusterConfig cluster) {
        return new StartPlan.AskMembers(cluster.join().stream().map(Address::url).toList(), true);
    }

    MembersResponse first() throws UnavailableException {
        List<String> failures = new ArrayList<>();
        for (var answer : all) {
            if (answer.value() != null) {
                return answer.value();
            }
            failures.add(answer.member() + " (" + (answer.failure() == null ? "no answer" : answer.failure().getMessage()) + ")");
        }
        throw new UnavailableException("no_member_answers",
                "no member answers at " + String.join(", ", failures) + "; start one of them, or specify other members");
    }

    /// The cluster to join, which must have added this member.
    MembersResponse toJoin(StartSettings settings) throws UnavailableException {
        MembersResponse cluster = first();
        if (cluster.members().stream().noneMatch(member -> member.id() == settings.id())) {
            throw new UnavailableException("not_a_member", "the cluster has no member " + settings.id()
                    + "; add it first: raftctl members add " + settings.id() + "=" + settings.listenUrl());
        }
        return cluster;
    }

    ListRules comparedWith(long clusterId) {
        Map<String, MembersResponse> given = new TreeMap<>();
        all.forEach(answer -> given.compute(answer.member(), (_, _) -> answer.value()));
        return new ListRules(clusterId, all.stream().map(PeerAnswer::member).toList(), given);
    }
}
