package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Placement;
import dev.raftd.api.Placement.Availability;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaderPlaceTest extends ThreeMembers {
    private static Placement ready(long id, int priority, long millis) {
        return new Placement(id, priority, "z" + id, millis, Availability.READY);
    }

    private List<Cause> causes(long connectedMillis, Placement... placements) {
        one.placements = List.of(placements);
        one.linkSinceMillis = connectedMillis;
        one.link(2, "", "").link(3, "", "");
        return newest().causes().stream().filter(cause -> cause.code() == CauseCode.LEADER_MISPLACED).toList();
    }

    @Test
    void aFarLeaderIsReportedWithItsCostAndTheBetterMember() {
        Cause cause = causes(60_000, ready(1, 0, 40), ready(2, 0, 40), ready(3, 0, 2)).getFirst();
        assertThat(cause.sentence()).contains("the leader, member 1, is far from a majority", "38 ms longer than with member 3");
        assertThat(cause.next()).startsWith("run 'raftctl transfer 3'");
        assertThat(cause.evidence()).contains("member 1 in zone z1: leader priority 0, round trip to a majority 40 ms");
        assertThat(newest().healthy()).isFalse();
    }

    @Test
    void aHigherPriorityIsReportedOnlyIfItDoesNotTakeOverSoon() {
        Placement[] placements = {ready(1, 0, 1), ready(2, 5, 1), ready(3, 0, 1)};
        assertThat(causes(16_000, placements)).isEmpty();
        assertThat(causes(60_000, placements)).singleElement().extracting(Cause::sentence)
                .isEqualTo("the leader, member 1, has a lower priority than member 2");
    }

    @Test
    void aLeaderThatIsAsGoodAsAnyOrChosenByPriorityIsNotReported() {
        assertThat(causes(60_000, ready(1, 0, 8), ready(2, 0, 0), ready(3, 0, 40))).isEmpty();
        assertThat(causes(60_000, ready(1, 1, 40), ready(2, 0, 2), ready(3, 0, 2))).isEmpty();
        assertThat(causes(60_000, ready(1, 0, 40), ready(2, 1, 2).with(2, Availability.DRAINED), ready(3, 0, 40))).isEmpty();
        assertThat(causes(60_000, ready(1, 0, 40))).as("peers of release 0.6.0").isEmpty();
    }

    @Test
    void roundTripsDoNotCountWhileAVoterIsDown() {
        one.lastHeard(2, 60_000);
        assertThat(causes(60_000, ready(1, 0, 40), ready(2, 0, 2), ready(3, 0, 2))).isEmpty();
    }
}
