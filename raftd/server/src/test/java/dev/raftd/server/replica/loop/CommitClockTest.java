package dev.raftd.server.replica.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.HardState;
import dev.raftd.server.lifecycle.archive.CommitListener;
import dev.raftd.server.replica.host.ReplicaConfig;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/// Entry 1 of term 2 arrives at the time 10,000, and its commit index right behind it.
final class CommitClockTest implements CommitListener {
    private long nowMillis = 5_000;
    private long earliestMillis;
    private final CommitClock clock = new CommitClock(this,
            new ReplicaConfig.ReplicaTiming(100, 10, ticks -> ticks, () -> Instant.ofEpochMilli(nowMillis)), _ -> 2, 0);

    @Test
    void aFollowerThatHearsItsLeaderKnowsTheTimeWithinTwoHeartbeats() {
        runUntil(10_000, StateType.FOLLOWER, 2, true);
        assertThat(earliestCommit()).isEqualTo(9_800);
    }

    @Test
    void theHeartbeatsOfADeposedLeaderDoNotHideThatItWasCutOff() {
        runUntil(10_000, StateType.LEADER, 1, false);
        assertThat(earliestCommit()).isZero();
    }

    @Test
    void theRequestsThatAFollowerForwardsDoNotHideThatItWasCutOff() {
        runUntil(9_000, StateType.FOLLOWER, 2, true);
        runUntil(10_000, StateType.FOLLOWER, 2, false);
        assertThat(earliestCommit()).isZero();
    }

    @Test
    void theHeartbeatsOfAnEarlierLeaderSayNothingAboutTheLinkToTheNewOne() {
        runUntil(10_000, StateType.FOLLOWER, 1, true);
        assertThat(earliestCommit()).isZero();
    }

    private void runUntil(long endMillis, StateType state, long term, boolean hasHeardLeader) {
        for (; nowMillis < endMillis; nowMillis += 100) {
            clock.ready(status(state, term, 0), 0, hasHeardLeader);
        }
    }

    private long earliestCommit() {
        clock.ready(status(StateType.FOLLOWER, 2, 0), 1, true);
        clock.ready(status(StateType.FOLLOWER, 2, 1), 0, true);
        return earliestMillis;
    }

    private static BasicStatus status(StateType state, long term, long commit) {
        return new BasicStatus(1, new HardState(term, 0, commit), state == StateType.LEADER ? 1 : 2, state, 0, 0);
    }

    @Override
    public void committed(long index, long earliest, long latest) {
        earliestMillis = earliest;
    }

    @Override
    public void applied(long index, long revision, long hash) {}
}
