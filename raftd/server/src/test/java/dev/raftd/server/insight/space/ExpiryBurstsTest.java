package dev.raftd.server.insight.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.SpaceTrend.MassExpiry;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ExpiryBurstsTest {
    private final ExpiryBursts bursts = new ExpiryBursts();
    private final ExpiryCounter counter = new ExpiryCounter();
    private final List<MassExpiry> everReported = new ArrayList<>();
    private String prefix = "/sessions/";
    private boolean hasLeader = true;
    private long nowMillis;
    private long leases;

    /// Each second, so many leases are granted and so many expire, with two keys each.
    private List<MassExpiry> run(int seconds, int granted, int expired) {
        List<MassExpiry> last = List.of();
        for (int second = 0; second < seconds; second++) {
            for (int i = 0; i < expired; i++) {
                counter.add(2, Bytes.utf8(prefix + i + "/owner"));
            }
            leases += granted - expired;
            nowMillis += 1_000;
            last = bursts.sample(nowMillis, counter.take(), leases, hasLeader);
            everReported.addAll(last);
        }
        return last;
    }

    @Test
    void aMassExpiryIsReportedInFullForFiveMinutes() {
        run(10, 2_000, 0);
        run(1, 0, 100);
        run(2, 0, 9_900);
        run(1, 0, 100);
        assertThat(run(60, 0, 0)).containsExactly(new MassExpiry(20_000, 40_000, Bytes.utf8("/sessions/"), 3_000, 61_000));
        assertThat(everReported).extracting(MassExpiry::leases).containsOnly(20_000L);
        assertThat(run(240, 0, 0)).isEmpty();
    }

    @Test
    void leasesThatExpireAsSlowlyAsTheyWereGrantedAreReported() {
        run(50, 400, 0);
        run(50, 0, 400);
        assertThat(run(10, 0, 0)).extracting(MassExpiry::leases).containsExactly(20_000L);
    }

    @Test
    void aMassExpiryStandsOutFromSteadyOnes() {
        prefix = "/events/";
        run(1, 50_000, 0);
        run(100, 50, 50);
        prefix = "/nodes/";
        run(2, 50, 10_050);
        prefix = "/events/";
        assertThat(run(100, 50, 50)).containsExactly(new MassExpiry(20_100, 40_200, Bytes.utf8("/nodes/"), 2_000, 100_000));
    }

    @Test
    void leasesThatAreReplacedAtOnceAreReported() {
        run(10, 2_000, 0);
        run(2, 10_000, 10_000);
        assertThat(run(10, 0, 0)).extracting(MassExpiry::leases).containsExactly(20_000L);
    }

    @Test
    void aSteadyWorkloadIsHealthyFromItsStartToItsEnd() {
        run(10, 1_000, 0);
        run(120, 1_000, 1_000);
        run(10, 0, 1_000);
        run(60, 0, 0);
        assertThat(everReported).isEmpty();
    }

    @Test
    void aFewHundredLeasesAreNoMassExpiry() {
        run(10, 90, 0);
        run(1, 0, 900);
        run(10, 0, 0);
        assertThat(everReported).isEmpty();
    }

    @Test
    void aMemberThatCatchesUpReportsNothing() {
        run(10, 100, 0);
        hasLeader = false;
        run(200, 0, 0);
        hasLeader = true;
        run(1, 20_000, 20_000);
        run(20, 100, 100);
        assertThat(everReported).isEmpty();
    }
}
