package dev.raftd.server.replica.pending;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.TransferResponse;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PendingTransfersTest {
    @Test
    void aTransferFailsIfAnotherMemberWinsTheElection() {
        PendingTransfers transfers = new PendingTransfers();
        List<Result<TransferResponse>> answers = new ArrayList<>();
        transfers.add(2, answers::add, 50);
        transfers.leaderChanged(0, 5);
        assertThat(answers).as("the election is still running").isEmpty();
        transfers.leaderChanged(3, 6);
        assertThat(answers).containsExactly(
                new Result.Failed<>(Failure.notApplied(ErrorCode.TRANSFER_FAILED, Failure.Rule.TRANSIENT,
                        "member 3 became the leader instead of member 2")));
    }

    @Test
    void aTransferThatTimesOutMayStillHappen() {
        PendingTransfers transfers = new PendingTransfers();
        List<Result<TransferResponse>> answers = new ArrayList<>();
        transfers.add(2, answers::add, 50);
        transfers.ticked(51);
        assertThat(answers).containsExactly(
                new Result.Failed<>(Failure.unknown(ErrorCode.TRANSFER_FAILED, "member 2 did not become the leader in time")));
    }
}
