package dev.raftd.server.start.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.base.exit.UsageException;
import org.junit.jupiter.api.Test;

class UnitsTest {
    @Test
    void sizesHaveUnitsAndALimit() throws UsageException {
        assertThat(OptionValues.size("--quota", "2GiB")).isEqualTo(2L << 30);
        assertThat(OptionValues.size("--quota", "1 TiB")).isEqualTo(1L << 40);
        assertThat(OptionValues.size("--quota", "8589934591GiB")).isPositive();
        assertThatThrownBy(() -> OptionValues.size("--quota", "999999999999GiB"))
                .hasMessage("--quota: '999999999999GiB' is too large; the maximum is 8589934591GiB");
    }
}
