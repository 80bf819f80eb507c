package dev.raftd.server.start.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.exit.UsageException;
import org.junit.jupiter.api.Test;

final class AddressTest {
    @Test
    void aHostMayContainUnderscores() throws UsageException {
        assertThat(Address.parse("--peers", "http://etcd_4:2380/")).isEqualTo(new Address("etcd_4", 2380));
    }
}
