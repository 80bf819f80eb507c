package dev.raftd.server.lifecycle.repair;

import dev.raftd.MemberIds;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.server.lifecycle.repair.RepairAnswer.Verdict;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.server.store.members.MemberView;
import java.util.Collection;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The leader's decision about a [RepairRequest]. The view must be that of a leader without a pending change.
///
/// @param isActive     whether a member was heard from within an election timeout
/// @param silentMillis for how long this leader has waited in vain for a message from a learner
/// @param nowSeconds   the leader's wall clock
public record RepairRules(RepairPolicy policy, MemberView view, LongPredicate isActive, LongUnaryOperator silentMillis, long nowSeconds) {
    /// A learner that is silent for this long no longer keeps other members waiting.
    public static final long ABANDONED_MILLIS = 30_000;
    public static final long LIMIT_PERIOD_SECONDS = 3_600;

    /// @param limit how many new ids one member may get in an hour
    public record RepairPolicy(String token, int limit, JoinRules joins) {}

    /// @param change what the leader must propose, null for nothing
    public record RepairDecision(RepairAnswer answer, @Nullable MemberChange change) {}

    public RepairDecision decide(RepairRequest request) {
        List<MemberInfo> atUrl = members().stream().filter(m -> m.peerUrl().equals(request.peerUrl())).toList();
        MemberInfo learner = atUrl.stream().filter(m -> view.isLearner(m.id())).findFirst().orElse(null);
        MemberInfo voter = atUrl.stream().filter(m -> view.isVoter(m.id())).findFirst().orElse(null);
        String mismatch = mismatch(request, atUrl);
        if (mismatch != null) {
            return answer(Verdict.WAIT, 0, mismatch);
        }
        long removedId = removedId(request, atUrl);
        if (removedId != 0) {
            return answer(Verdict.REMOVED, removedId, "");
        }
        if (learner != null && isUnused(learner, request)) {
            return answer(Verdict.GRANTED, learner.id(), "");
        }
        String obstacle = obstacle(request, atUrl);
        if (obstacle != null) {
            return answer(Verdict.WAIT, voter != null ? voter.id() : learner != null ? learner.id() : 0, obstacle);
        }
        long id = unusedId(request.peerUrl(), nowSeconds);
        MemberChange change;
        if (learner != null) {
            change = new MemberChange.ReplaceLearner(learner.id(), id, request.peerUrl(), learner.plannedRole());
        } else if (voter != null) {
            change = new MemberChange.Replace(voter.id(), id, request.peerUrl());
        } else {
            change = new MemberChange.Add(id, request.peerUrl(), false);
        }
        return new RepairDecision(new RepairAnswer(Verdict.OFFERED, id, "the leader has proposed to " + change.description()), change);
    }

    private static RepairDecision answer(Verdict verdict, long id, String detail) {
        return new RepairDecision(new RepairAnswer(verdict, id, detail), null);
    }

    private Collection<MemberInfo> members() {
        return view.store().members().values();
    }

    /// Why the request does not describe a member of this cluster; null if it does.
    private @Nullable String mismatch(RepairRequest request, List<MemberInfo> atUrl) {
        if (!request.token().equals(policy.token())) {
            return "the leader has another cluster token; correct the token or the list of members";
        }
        for (MemberInfo member : members()) {
            boolean hasUrl = atUrl.contains(member);
            if (!member.name().isEmpty() && member.name().equals(request.name()) != hasUrl) {
                return MemberIds.member(member.id()) + " has the name '" + member.name() + "' and the peer URL " + member.peerUrl()
                        + "; use both or neither, or remove that member";
            }
            if (request.hasData() && member.id() == request.formerId() && !hasUrl) {
                return "the data directory belongs to the member at " + member.peerUrl() + "; correct --data-dir";
            }
        }
        return null;
    }

    /// The id under which an operator removed the member; 0 if it was not removed, or if only a repair removed its id.
    private long removedId(RepairRequest request, List<MemberInfo> atUrl) {
        if (view.store().wasRemoved(request.formerId())) {
            boolean hasSuccessor = atUrl.stream()
                    .anyMatch(m -> !request.hasData() || RepairIds.succeeds(request.peerUrl(), m.id(), request.formerId()));
            return hasSuccessor ? 0 : request.formerId();
        }
        return atUrl.isEmpty() && view.store().wasRemoved(request.offeredId()) ? request.offeredId() : 0;
    }

    /// Whether the learner was added for this request, or by an operator, and has not run yet.
    private static boolean isUnused(MemberInfo learner, RepairRequest request) {
        boolean hasRun = learner.clientUrl() != null || (request.hasData() && learner.id() == request.formerId());
        return !hasRun && (learner.id() == request.offeredId() || !RepairIds.wasOffered(request.peerUrl(), learner.id()));
    }

    /// Why the member must wait; null if it may get a new id.
    private @Nullable String obstacle(RepairRequest request, List<MemberInfo> atUrl) {
        if (atUrl.isEmpty() && request.hasData()) {
            return "the cluster has no member at " + request.peerUrl() + "; to join as a new member, empty the data directory";
        }
        if (atUrl.isEmpty() && !policy.joins().mayAdd(view.store(), request.peerUrl())) {
            return needsOperator(request.peerUrl());
        }
        for (MemberInfo member : atUrl) {
            if (isActive.test(member.id())) {
                return "the leader still hears from " + MemberIds.member(member.id()) + " at " + member.peerUrl();
            }
        }
        List<Long> voters = view.conf().voters();
        long healthy = voters.stream().filter(isActive::test).count();
        if (healthy < MajorityConfig.quorum(voters.size())) {
            return "only " + healthy + " of " + voters.size() + " voters are healthy; start the others";
        }
        for (MemberInfo member : members()) {
            if (!atUrl.contains(member) && isCatchingUp(member)) {
                return "the member at " + member.peerUrl() + " is joining, and members join one at a time";
            }
        }
        return limitReached(request.peerUrl());
    }

    /// The id stems from the URL, so that several waiting members get different ones, and each recognizes its own at later starts.
    private String needsOperator(String peerUrl) {
        MemberInfo leader = view.store().members().get(view.leader());
        String endpoint = leader == null || leader.clientUrl() == null ? "" : " -e " + leader.clientUrl();
        return "the cluster " + (view.store().auth().isEnabled() ? "has users" : "demands certificates from its clients")
                + ", so a new member needs a verified peer certificate or an operator; to admit it, run this with root's credentials: "
                + "raftctl members add " + unusedId(peerUrl, 0) + "=" + peerUrl + endpoint;
    }

    private boolean isCatchingUp(MemberInfo member) {
        return member.plannedRole().willBePromoted() && silentMillis.applyAsLong(member.id()) < ABANDONED_MILLIS;
    }

    private @Nullable String limitReached(String peerUrl) {
        // the clock of an earlier leader may have been ahead
        List<Long> recent = Stream.concat(view.store().members().keySet().stream(), view.store().membership().removed().keySet().stream())
                .filter(id -> RepairIds.isFor(peerUrl, id)).map(RepairIds::seconds)
                .filter(seconds -> Math.abs(nowSeconds - seconds) < LIMIT_PERIOD_SECONDS).sorted().toList();
        if (recent.size() < policy.limit()) {
            return null;
        }
        long leftSeconds = recent.get(recent.size() - policy.limit()) + LIMIT_PERIOD_SECONDS - nowSeconds;
        return "the limit of " + policy.limit() + " repairs per hour is reached for this member, and the next one is possible in "
                + Math.ceilDiv(leftSeconds, 60) + " min; find out why its volume keeps losing data";
    }

    private long unusedId(String peerUrl, long seconds) {
        long id = RepairIds.of(peerUrl, seconds);
        while (view.isMember(id) || view.store().wasRemoved(id)) {
            id++;
        }
        return id;
    }
}
