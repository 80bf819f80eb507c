package dev.raftd.server.replica.requests;

import dev.raftd.MemberIds;
import dev.raftd.api.ChangePreview;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.TransferResponse;
import dev.raftd.raft.RawNode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.loop.RaftLoop;
import dev.raftd.server.replica.membership.ChangeAssessment;
import dev.raftd.server.replica.membership.PeerProbe;
import dev.raftd.server.replica.membership.PeerUrlCheck;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.server.store.members.MemberView;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Handles the requests that only a leader can serve: membership changes and leadership transfers. Thread-safe.
final class LeaderRequests {
    /// Runs an action on the raft loop, or fails the reply if the member cannot accept the request.
    interface RequestQueue {
        void submit(Reply<?> reply, Consumer<RawNode> action);
    }

    private final ReplicaConfig config;
    private final RaftLoop loop;
    private final RequestQueue queue;
    private final PeerProbe probe;
    private final Executor background;

    LeaderRequests(ReplicaConfig config, RaftLoop loop, RequestQueue queue, PeerProbe probe, Executor background) {
        this.config = config;
        this.loop = loop;
        this.queue = queue;
        this.probe = probe;
        this.background = background;
    }

    void change(MemberChange change, boolean force, Reply<MembersResponse> reply, long receivedNanos) {
        assess(change, reply, assessed -> propose(assessed, force, reply, receivedNanos));
    }

    void preview(MemberChange change, Reply<ChangePreview> reply) {
        assess(change, reply, assessed -> reply.ok(assessed.preview()));
    }

    /// Evaluates a change. If it contains a URL, probes that URL and evaluates the change again, because the state may have changed
    /// meanwhile.
    private void assess(MemberChange change, Reply<?> reply, Consumer<ChangeAssessment> action) {
        asLeader(reply, raft -> {
            ChangeAssessment first = loop.rules().assess(change);
            if (change instanceof MemberChange.MemberToAdd newMember && newMember.probed() && first.refusal() == null) {
                background.execute(() -> {
                    PeerProbe.ProbeResult found = probe.probe(newMember.peerUrl());
                    asLeader(reply, again -> action.accept(PeerUrlCheck.apply(loop.rules().assess(change), newMember, found,
                            config.self().clusterId(), loop.view())));
                });
            } else {
                action.accept(first);
            }
        });
    }

    private void propose(ChangeAssessment assessed, boolean force, Reply<MembersResponse> reply, long receivedNanos) {
        Failure refusal = assessed.refusal(force);
        if (refusal != null) {
            reply.failed(refusal);
        } else {
            MemberChange change = assessed.change();
            String next = change instanceof MemberChange.MemberToAdd ? assessed.note() : null;
            loop.change(change.proposal(), next, reply, receivedNanos);
        }
    }

    /// @param target 0 for the best other voter
    void transfer(long target, Reply<TransferResponse> reply) {
        asLeader(reply, raft -> {
            MemberView view = loop.view();
            long to = target == 0 ? loop.successor() : target;
            if (to == 0) {
                reply.failed(Failure.notApplied(ErrorCode.TRANSFER_FAILED, "no other voter responds to the leader"));
            } else if (to == config.self().id()) {
                reply.ok(new TransferResponse(to, view.term()));
            } else if (!view.isVoter(to)) {
                ErrorCode code = view.isLearner(to) ? ErrorCode.TRANSFER_FAILED : ErrorCode.MEMBER_NOT_FOUND;
                reply.failed(Failure.notApplied(code, MemberIds.member(to)
                        + (view.isLearner(to) ? " is a learner and cannot lead" : " does not exist")));
            } else if (loop.isDrained(to)) {
                reply.failed(Failure.notApplied(ErrorCode.TRANSFER_FAILED,
                        MemberIds.member(to) + " is drained, and cannot lead until 'raftctl members drain --cancel' ends that"));
            } else {
                loop.transfer(to, reply);
            }
        });
    }

    private void asLeader(Reply<?> reply, Consumer<RawNode> action) {
        queue.submit(reply, raft -> {
            MemberView view = loop.view();
            if (view.leads()) {
                action.accept(raft);
            } else if (view.leader() == 0) {
                reply.failed(Failure.notApplied(ErrorCode.NO_LEADER, "this member has no known leader"));
            } else {
                reply.failed(Failure.notApplied(ErrorCode.LEADER_CHANGED,
                        MemberIds.member(view.leader()) + " is the leader, not this member"));
            }
        });
    }
}
