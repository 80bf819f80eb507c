package dev.raftd.server.replica.membership;

import dev.raftd.Invariant;
import dev.raftd.InvariantError;
import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.confchange.ConfChangeException;
import dev.raftd.confchange.Restore;
import dev.raftd.raft.RawNode;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.ConfState;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.PlannedRole;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.server.store.members.MemberView;
import dev.raftd.tracker.ProgressState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Decides which membership changes a leader proposes: valid ones, one at a time, and only if a quorum of healthy voters remains.
///
/// A voter is healthy if it was heard from recently; a learner must also be caught up. `force` overrides only the health checks. An
/// instance is valid for one turn of the raft loop.
public final class ChangeRules {
    private static final String NOW = "now";
    private static final String THEN = "then";
    private static final String CAUGHT_UP = "caught up";
    private static final String AFTER_THAT = "after that";
    /// Every member keeps a connection to each peer, and all peer URLs are part of every status.
    private static final int MEMBERS_MAX = 64;
    private static final int PEER_URL_LENGTH_MAX = 512;

    private final MemberView view;
    private final RawNode raft;
    private final LongPredicate isActive;
    private final long lagMax;
    private final @Nullable String pending;

    /// @param isActive whether a member was heard from recently; always true for this member
    /// @param lagMax   maximum number of entries that a member may lag behind and still count as caught up
    /// @param pending  describes an unapplied change that a new one must wait for; null if none is known
    public ChangeRules(MemberView view, RawNode raft, LongPredicate isActive, long lagMax, @Nullable String pending) {
        this.view = view;
        this.raft = raft;
        this.isActive = isActive;
        this.lagMax = lagMax;
        this.pending = pending;
    }

    public ChangeAssessment assess(MemberChange change) {
        List<Electorate> stages = new ArrayList<>();
        stages.add(new Electorate(NOW, view.conf(), this::isHealthy));
        Failure invalid = checkValid(change);
        if (invalid != null) {
            return new ChangeAssessment(change, stages, invalid, false, null, null);
        }
        addStages(change, stages);
        ChangeAssessment assessed = checkHealth(new ChangeAssessment(change, stages, null, false, null, note(change)));
        checkSafe(assessed);
        return assessed;
    }

    /// Judges a valid change by its effect, whatever its kind.
    private void checkSafe(ChangeAssessment a) {
        List<Electorate> later = a.stages().subList(1, a.stages().size());
        boolean changesVoters = !Set.copyOf(later.getFirst().conf().voters()).equals(Set.copyOf(view.conf().voters()));
        Invariant.check(a.refusal() != null || !changesVoters || later.stream().allMatch(Electorate::hasQuorum),
                "a change of member %d is accepted without a healthy quorum", a.change().id());
        Invariant.check(view.conf().votersOutgoing().isEmpty() && pending == null, "a change of member %d is valid during another one",
                a.change().id());
    }

    // rules that cannot be overridden

    private @Nullable Failure checkValid(MemberChange change) {
        Failure failure = switch (change) {
            case MemberChange.Add add -> checkNewMember(add, 0);
            case MemberChange.Replace replace -> checkReplacement(replace);
            case MemberChange.ReplaceLearner replace -> checkLearner(replace.old());
            case MemberChange.Promote promote -> checkLearner(promote.id());
            case MemberChange.UpdatePeerUrl move when move.isOccupied() && view.isMember(move.id()) -> null;
            case MemberChange.UpdatePeerUrl move ->
                view.isMember(move.id()) ? checkPeerUrl(move.peerUrl(), move.id()) : unknownMember(move.id());
            case MemberChange.Remove remove -> checkRemoval(remove.id());
            case MemberChange.CompleteReplacement completion -> checkLearner(completion.id());
        };
        return failure != null ? failure : pending();
    }

    private @Nullable Failure pending() {
        if (!view.conf().votersOutgoing().isEmpty()) {
            return inProgress("another membership change is in progress");
        }
        return pending == null ? null : inProgress(pending);
    }

    /// Rejects a change because another one is in progress.
    public static Failure inProgress(String reason) {
        return Failure.notApplied(ErrorCode.CONF_CHANGE_REFUSED, Failure.Rule.CHANGE_IN_PROGRESS, reason + "; wait until it is complete");
    }

    /// Whether the failure was created by [#inProgress], so that the same change may succeed a moment later.
    public static boolean isInProgress(Failure failure) {
        return failure.rule() == Failure.Rule.CHANGE_IN_PROGRESS;
    }

    private @Nullable Failure checkNewMember(MemberChange.MemberToAdd newMember, long replacedId) {
        long id = newMember.id();
        if (id < 1) {
            return Failure.notApplied(ErrorCode.INVALID_ARGUMENT, "member id " + id + " is invalid; it must be from 1 to 2^63-1");
        }
        if (newMember.peerUrl().isEmpty()) {
            return Failure.notApplied(ErrorCode.INVALID_ARGUMENT, MemberIds.member(id) + " has no peer URL");
        }
        if (view.isMember(id)) {
            return exists(MemberIds.member(id) + " already exists");
        }
        if (view.store().wasRemoved(id)) {
            return exists(MemberIds.member(id) + " was removed; choose an id that was never used");
        }
        if (view.store().members().size() >= (replacedId == 0 ? MEMBERS_MAX : MEMBERS_MAX + 1)) {
            return Failure.notApplied(ErrorCode.INVALID_ARGUMENT,
                    "a cluster can have at most " + MEMBERS_MAX + " members; remove one first");
        }
        return checkPeerUrl(newMember.peerUrl(), replacedId);
    }

    /// @param owner the member that is allowed to have this URL already, 0 for none
    private @Nullable Failure checkPeerUrl(String url, long owner) {
        if (url.length() > PEER_URL_LENGTH_MAX) {
            return Failure.notApplied(ErrorCode.INVALID_ARGUMENT,
                    "the peer URL has " + url.length() + " characters; use at most " + PEER_URL_LENGTH_MAX);
        }
        for (MemberInfo member : view.store().members().values()) {
            if (sameUrl(member.peerUrl(), url) && member.id() != owner) {
                return exists(MemberIds.member(member.id()) + " already uses the peer URL " + member.peerUrl());
            }
            if (sameUrl(member.clientUrl(), url)) {
                return Failure.notApplied(ErrorCode.PEER_URL_REFUSED,
                        member.clientUrl() + " is the client URL of " + MemberIds.member(member.id()));
            }
        }
        return null;
    }

    private static boolean sameUrl(@Nullable String a, String b) {
        return a != null && withoutSlash(a).equals(withoutSlash(b));
    }

    private static String withoutSlash(String url) {
        return url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
    }

    private @Nullable Failure checkReplacement(MemberChange.Replace replace) {
        long old = replace.old();
        if (!view.isMember(old)) {
            return unknownMember(old);
        }
        if (view.isLearner(old)) {
            return refused(MemberIds.member(old) + " is a learner; remove it and add the new member instead");
        }
        for (MemberInfo member : view.store().members().values()) {
            if (member.plannedRole().equals(PlannedRole.replaces(old))) {
                return refused(
                        MemberIds.member(member.id()) + " is already replacing " + MemberIds.member(old));
            }
        }
        return checkNewMember(replace, old);
    }

    private @Nullable Failure checkLearner(long id) {
        if (view.isLearner(id)) {
            return null;
        }
        return view.isVoter(id) ? refused(MemberIds.member(id) + " is already a voter") : unknownMember(id);
    }

    private @Nullable Failure checkRemoval(long id) {
        if (!view.isMember(id)) {
            return unknownMember(id);
        }
        return view.conf().voters().equals(List.of(id))
                ? refused(MemberIds.member(id) + " is the only voter; a cluster needs at least one")
                : null;
    }

    // resulting configurations

    private void addStages(MemberChange change, List<Electorate> stages) {
        try {
            ConfState next = Restore.after(view.conf(), change.proposal().asV2());
            stages.add(new Electorate(THEN, next, this::isHealthy));
            switch (change) {
                case MemberChange.Add add -> {
                    if (!add.learner()) {
                        addStages(new MemberChange.Promote(add.id()), add.id(), next, stages);
                    }
                }
                case MemberChange.Replace r -> addStages(new MemberChange.CompleteReplacement(r.old(), r.id()), r.id(), next, stages);
                case MemberChange.CompleteReplacement t ->
                    stages.add(new Electorate(AFTER_THAT, Restore.after(next, ConfChangeV2.leaveJoint()), this::isHealthy));
                case MemberChange.ReplaceLearner r -> {}
                case MemberChange.Promote p -> {}
                case MemberChange.UpdatePeerUrl r -> {}
                case MemberChange.Remove r -> {}
            }
        } catch (ConfChangeException e) {
            throw new InvariantError("a valid change cannot be applied: " + change + " to " + view.conf() + ": " + e.getMessage());
        }
    }

    /// Adds the changes that the leader makes automatically once the new member is healthy.
    private void addStages(MemberChange followUp, long newMemberId, ConfState conf, List<Electorate> stages) throws ConfChangeException {
        LongPredicate healthyOnceCaughtUp = id -> id == newMemberId || isHealthy(id);
        ConfState next = Restore.after(conf, followUp.proposal().asV2());
        stages.add(new Electorate(CAUGHT_UP, next, healthyOnceCaughtUp));
        if (!next.votersOutgoing().isEmpty()) {
            stages.add(new Electorate(AFTER_THAT, Restore.after(next, ConfChangeV2.leaveJoint()), healthyOnceCaughtUp));
        }
    }

    private @Nullable String note(MemberChange change) {
        boolean removesLeader = change instanceof MemberChange.Remove(long id) && id == view.leader();
        return removesLeader
                ? MemberIds.member(change.id())
                        + " is the leader, so the others must elect a new one; to avoid the interruption, run 'raftctl transfer' first"
                : null;
    }

    // rules that `force` overrides

    private ChangeAssessment checkHealth(ChangeAssessment a) {
        return switch (a.change()) {
            case MemberChange.MemberToAdd _,MemberChange.ReplaceLearner _,MemberChange.UpdatePeerUrl _ -> a;
            case MemberChange.Promote promote -> checkCaughtUp(checkQuorum(a), promote.id());
            case MemberChange.CompleteReplacement completion -> checkCaughtUp(checkQuorum(a), completion.id());
            case MemberChange.Remove remove -> checkQuorum(a);
        };
    }

    private ChangeAssessment checkQuorum(ChangeAssessment a) {
        for (Electorate stage : a.stages().subList(1, a.stages().size())) {
            String reason = stage.whyNoQuorum();
            if (reason != null) {
                return a.withRefusal(refused(reason), true, stage.risk());
            }
        }
        return a;
    }

    private ChangeAssessment checkCaughtUp(ChangeAssessment a, long id) {
        String lag = lag(id);
        if (lag == null) {
            return a;
        }
        String risk = a.risk();
        return a.withRefusal(refused(MemberIds.member(id) + " is not ready to become a voter: " + lag), true,
                risk != null
                        ? risk
                        : MemberIds.member(id) + " counts as a voter from the start: writes may have to wait for it");
    }

    // health

    private boolean isHealthy(long id) {
        return isActive.test(id) && (view.isVoter(id) || lag(id) == null);
    }

    /// Why a learner cannot be promoted yet; null if it can.
    @Nullable
    String lag(long id) {
        String[] lag = {"it is not a member yet"};
        long last = raft.logState().lastIndex();
        raft.withProgress((peer, progress) -> {
            if (peer == id) {
                long behind = last - progress.match();
                boolean active = isActive.test(id);
                boolean caughtUp = behind <= lagMax && progress.state() == ProgressState.REPLICATE;
                lag[0] = active && caughtUp ? "" : behind + " entries behind" + (active ? "" : ", not responding");
            }
        });
        return lag[0].isEmpty() ? null : lag[0];
    }

    private static Failure unknownMember(long id) {
        return Failure.notApplied(ErrorCode.MEMBER_NOT_FOUND, MemberIds.member(id) + " does not exist");
    }

    private static Failure exists(String detail) {
        return Failure.notApplied(ErrorCode.MEMBER_EXISTS, detail);
    }

    private static Failure refused(String detail) {
        return Failure.notApplied(ErrorCode.CONF_CHANGE_REFUSED, detail);
    }
}
