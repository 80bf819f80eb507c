package dev.raftd.server.lifecycle.repair;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RepairIdsTest {
    @Test
    void idsKeepTheirLayout() {
        assertThat(RepairIds.of("http://peer2", 1_800_000_000)).isEqualTo(7530955500109287936L);
    }
}
