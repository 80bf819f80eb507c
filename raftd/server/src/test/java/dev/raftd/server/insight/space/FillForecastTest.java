package dev.raftd.server.insight.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.raftd.api.Capacity;
import dev.raftd.api.Capacity.LimitUse;
import dev.raftd.server.insight.space.FillForecast.Outlook;
import dev.raftd.server.store.mvcc.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;

final class FillForecastTest {
    private static final long MIB = 1 << 20;

    private boolean keepsOldVersions;
    private long indexMib;

    /// One outlook for each second, with a quota of 1,000 MiB.
    private List<Outlook> run(int seconds, IntToLongFunction liveBytes, IntToLongFunction oldBytes) {
        FillForecast forecast = new FillForecast();
        List<Outlook> outlooks = new ArrayList<>();
        for (int second = 0; second <= seconds; second++) {
            Usage usage = new Usage(1, 1, liveBytes.applyAsLong(second), oldBytes.applyAsLong(second), new Usage.Parts(0, 0));
            Capacity capacity = Capacity.of(new LimitUse(usage.bytes(), 1_000 * MIB), new LimitUse(usage.bytes(), indexMib * MIB),
                    new LimitUse(0, 0));
            outlooks.add(forecast.sample(second * 1_003L, usage, capacity, keepsOldVersions));
        }
        return outlooks;
    }

    private static boolean isSilent(Outlook outlook) {
        return outlook.forecast().fullInMillis() < 0;
    }

    @Test
    void fastGrowthIsPredictedWithinSeconds() {
        List<Outlook> outlooks = run(12, second -> second * MIB * 50, _ -> 0);
        assertThat(outlooks.subList(0, 10)).allMatch(FillForecastTest::isSilent);
        assertThat(outlooks.get(10).forecast().fullInMillis()).isCloseTo(9_600, withinPercentage(2));
        assertThat(outlooks.get(10).forecast().roomBytes()).isEqualTo(480 * MIB);
    }

    @Test
    void slowGrowthIsPredictedHoursAhead() {
        Outlook last = run(4_000, second -> 100 * MIB + second * MIB * 200 / 3_600, _ -> 0).getLast();
        assertThat(last.periodMillis()).isEqualTo(3_600_000);
        assertThat(last.forecast().fullInMillis()).isCloseTo(11_870_000, withinPercentage(2));
    }

    @Test
    void aSuddenRiseOverridesTheSlowGrowthBeforeIt() {
        Outlook last = run(4_010, second -> 300 * MIB + second * MIB * 200 / 3_600 + Math.max(0, second - 4_000) * MIB * 10, _ -> 0)
                .getLast();
        assertThat(last.forecast().fullInMillis()).isBetween(30_000L, 60_000L);
    }

    @Test
    void theLimitThatIsReachedFirstIsNamed() {
        indexMib = 200;
        assertThat(run(15, second -> second * MIB * 10, _ -> 0).getLast().forecast().limit()).isEqualTo(Capacity.INDEX);
    }

    @Test
    void anImportFarBelowTheQuotaIsSilent() {
        assertThat(run(4_000, second -> Math.clamp(second - 600, 0, 150) * MIB * 2, _ -> 0)).allMatch(FillForecastTest::isSilent);
    }

    @Test
    void theForecastEndsWithTheGrowth() {
        List<Outlook> outlooks = run(600, second -> Math.min(second, 30) * MIB * 20, _ -> 0);
        assertThat(isSilent(outlooks.get(30))).isFalse();
        assertThat(outlooks.subList(45, 600)).allMatch(FillForecastTest::isSilent);
    }

    @Test
    void oldVersionsThatTheMembersCompactAreSilent() {
        indexMib = 1_000;
        assertThat(run(600, _ -> 550 * MIB, second -> second % 25 * MIB * 10)).allMatch(FillForecastTest::isSilent);
    }

    @Test
    void oldVersionsThatAClientCompactsAreSilentAfterItsFirstCompaction() {
        keepsOldVersions = true;
        assertThat(run(8_000, _ -> 400 * MIB, second -> second % 300 * MIB).subList(300, 8_000)).allMatch(FillForecastTest::isSilent);
    }

    @Test
    void oldVersionsThatAreNeverCompactedFillTheStore() {
        keepsOldVersions = true;
        assertThat(run(500, _ -> MIB, second -> second * MIB).getLast().forecast().fullInMillis()).isCloseTo(480_000, withinPercentage(2));
    }
}
