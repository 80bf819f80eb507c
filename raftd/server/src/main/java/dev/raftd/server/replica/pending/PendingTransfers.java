package dev.raftd.server.replica.pending;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.TransferResponse;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;

/// Leadership transfers that are waiting for the new leader. Confined to the raft loop.
public final class PendingTransfers {
    private static final class PendingTransfer extends DeadlineQueue.Item {
        final long to;
        final Reply<TransferResponse> reply;

        PendingTransfer(long to, Reply<TransferResponse> reply, long deadlineTick) {
            super(deadlineTick);
            this.to = to;
            this.reply = reply;
        }
    }

    private final DeadlineQueue<PendingTransfer> waiting = new DeadlineQueue<>();

    public void add(long to, Reply<TransferResponse> reply, long deadlineTick) {
        waiting.add(new PendingTransfer(to, reply, deadlineTick));
    }

    /// @param leader the new leader; while there is none (0), the transfer may still succeed
    public void leaderChanged(long leader, long term) {
        if (leader != 0) {
            waiting.drain(t -> {
                if (t.claim()) {
                    answer(t, leader, term);
                }
            });
        }
    }

    private static void answer(PendingTransfer t, long leader, long term) {
        if (leader == t.to) {
            t.reply.ok(new TransferResponse(leader, term));
        } else {
            t.reply.failed(Failure.notApplied(ErrorCode.TRANSFER_FAILED, Failure.Rule.TRANSIENT,
                    MemberIds.member(leader) + " became the leader instead of " + MemberIds.member(t.to)));
        }
    }

    /// The target may still receive the request to campaign.
    private static Failure timedOut(long to) {
        return Failure.unknown(ErrorCode.TRANSFER_FAILED, MemberIds.member(to) + " did not become the leader in time");
    }

    public void ticked(long tick) {
        waiting.expire(tick, t -> fail(t, timedOut(t.to)));
    }

    public void failAll(ErrorCode code, String detail) {
        waiting.drain(t -> fail(t, Failure.unknown(code, detail)));
    }

    private static void fail(PendingTransfer t, Failure failure) {
        if (t.claim()) {
            t.reply.failed(failure);
        }
    }
}
