package dev.raftd.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class UnitsTest {
    private final Units.SizeConverter sizes = new Units.SizeConverter();

    @Test
    void sizesHaveUnitsAndALimit() {
        assertThat(sizes.convert("2GiB")).isEqualTo(2L << 30);
        assertThat(sizes.convert("1 TiB")).isEqualTo(1L << 40);
        assertThat(sizes.convert("8589934591GiB")).isPositive();
        assertThatThrownBy(() -> sizes.convert("999999999999GiB"))
                .hasMessage("'999999999999GiB' is too large; the maximum is 8589934591GiB");
    }
}
