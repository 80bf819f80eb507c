package dev.raftd.ctl.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.Capacity;
import dev.raftd.api.Capacity.LimitUse;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RevertPlanTest {
    /// The quota is 30 MB and the index limit 3 MB. A tenth of each is used.
    @ParameterizedTest
    @CsvSource({"CREATE,10000,10,false", "CREATE,20000,10,true", "DELETE,20000,0,false", "CHANGE,1000,10000,false",
            "CHANGE,2000,10000,true"})
    void writesThatNearALimitMayCauseACompaction(RevertPlan.Effect effect, int keys, int valueBytes, boolean expected) throws IOException {
        try (RevertPlan plan = new RevertPlan()) {
            for (int i = 0; i < keys; i++) {
                plan.add(new RevertPlan.Step(effect, Bytes.utf8("k" + i), Bytes.of(new byte[valueBytes]), 0, 0));
            }
            Capacity capacity = Capacity.of(new LimitUse(3_000_000, 30_000_000), new LimitUse(300_000, 3_000_000), new LimitUse(0, 0));
            assertThat(plan.mayCauseCompaction(capacity)).isEqualTo(expected);
        }
    }
}
