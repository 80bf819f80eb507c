package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.LiveFrame.LiveMessage;
import dev.raftd.api.LiveFrame.TermRun;
import dev.raftd.api.LiveFrame;
import dev.raftd.api.Member;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LiveViewTest {
    private final TestCluster cluster = TestCluster.of(3, 1);
    private final long leader = cluster.leader();

    private Optional<LiveFrame> poll(long at, boolean always) {
        return TestCluster.ok(cluster.<Optional<LiveFrame>>ask(reply -> cluster.replica(at).inspection().live(always, reply)));
    }

    private LiveFrame frame(long at) {
        return poll(at, true).orElseThrow();
    }

    @Test
    void aFrameContainsTheStateAndTheMessagesSinceThePreviousFrame() {
        cluster.converge();
        cluster.replica(leader).inspection().watch(true);
        LiveFrame before = frame(leader);
        long index = cluster.put(leader, "a", "1").index();
        LiveFrame after = frame(leader);
        assertThat(after.seq()).isEqualTo(before.seq() + 1);
        assertThat(after.status().raft().role()).isEqualTo("StateLeader");
        assertThat(after.status().log().lastIndex()).isEqualTo(index);
        assertThat(after.members()).extracting(Member::id).containsExactly(1L, 2L, 3L);
        long term = after.status().raft().term();
        for (long peer = 1; peer <= 3; peer++) {
            long to = peer;
            if (peer != leader) {
                assertThat(after.sent())
                        .filteredOn(m -> m.type().equals("MsgApp") && m.to() == to && m.from() == leader && m.term() == term)
                        .singleElement().satisfies(m -> assertThat(m.total().entries()).isEqualTo(1));
            }
        }
        assertThat(after.received()).extracting(LiveMessage::type).contains("MsgAppResp");
        assertThat(frame(leader).sent()).noneMatch(m -> m.total().entries() > 0);
    }

    @Test
    void termsOfTheNewestEntriesAreReportedAsRuns() {
        long term = cluster.status(leader).raft().term();
        for (int i = 0; i < 80; i++) {
            cluster.put(leader, "a", "1");
        }
        long last = cluster.status(leader).log().lastIndex();
        assertThat(frame(leader).terms()).containsExactly(new TermRun(last - 63, last, term));
        cluster.isolate(leader);
        cluster.until("another leader", () -> cluster.leader() != leader);
        long next = cluster.leader();
        cluster.put(next, "a", "2");
        List<TermRun> runs = frame(next).terms();
        assertThat(runs).hasSize(2);
        assertThat(runs.getFirst().term()).isEqualTo(term);
        assertThat(runs.getLast().term()).isEqualTo(cluster.status(next).raft().term());
        assertThat(runs.getLast().from()).isEqualTo(runs.getFirst().to() + 1);
        assertThat(runs.getLast().to() - runs.getFirst().from()).isEqualTo(63);
    }

    @Test
    void heartbeatsAreReportedInTheNextFrameButDoNotCauseOne() {
        // until all members have announced their client URLs
        cluster.tick(5);
        cluster.replica(leader).inspection().watch(true);
        frame(leader);
        cluster.tick(2);
        assertThat(poll(leader, false)).isEmpty();
        cluster.tick(1);
        LiveFrame frame = frame(leader);
        assertThat(frame.sent()).filteredOn(m -> m.type().equals("MsgHeartbeat")).hasSize(2)
                .allSatisfy(m -> assertThat(m.total().count()).isEqualTo(3));
        cluster.put(leader, "a", "1");
        assertThat(poll(leader, false)).isPresent();
    }

    @Test
    void messagesAreNotCountedWhileNoClientWatches() {
        cluster.put(leader, "a", "1");
        LiveFrame frame = frame(leader);
        assertThat(frame.sent()).isEmpty();
        assertThat(frame.received()).isEmpty();
    }
}
