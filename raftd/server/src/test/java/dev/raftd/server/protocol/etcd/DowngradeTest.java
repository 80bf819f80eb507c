package dev.raftd.server.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.protocol.etcd.EtcdApi.DowngradeRequest.DowngradeAction;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import org.junit.jupiter.api.Test;

final class DowngradeTest {
    private static GrpcStatus downgrade(DowngradeAction action, String version) {
        return MaintenanceService.downgradeRefusal(EtcdApi.DowngradeRequest.newBuilder().setAction(action).setVersion(version).build());
    }

    @Test
    void downgradesAreRefusedWithEtcdsErrors() {
        assertThat(downgrade(DowngradeAction.VALIDATE, "3.0")).isEqualTo(EtcdErrors.INVALID_TARGET_VERSION);
        assertThat(downgrade(DowngradeAction.ENABLE, "3.6.0")).isEqualTo(EtcdErrors.INVALID_TARGET_VERSION);
        assertThat(downgrade(DowngradeAction.VALIDATE, "new")).isEqualTo(EtcdErrors.WRONG_VERSION_FORMAT);
        assertThat(downgrade(DowngradeAction.ENABLE, "3.5.0")).isEqualTo(EtcdErrors.DOWNGRADE_UNSUPPORTED);
        assertThat(downgrade(DowngradeAction.CANCEL, "")).isEqualTo(EtcdErrors.NO_DOWNGRADE);
    }
}
