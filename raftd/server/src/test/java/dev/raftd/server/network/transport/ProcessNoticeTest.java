package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProcessNoticeTest {
    @Test
    void commandsWithTheClusterTokenAreLeftOut() {
        String message = "data holds only data that was set aside; to restore: raftd restore BACKUP '--initial-cluster-token=a; b' ; or not";
        assertThat(new ProcessNotice(76, "set_aside", message).message())
                .isEqualTo("data holds only data that was set aside; the member's own error message has the commands");
    }

    @Test
    void theNameOfTheOptionAloneIsNoSecret() {
        String message = "the directory does not match this --cluster-token; use the same options as for the first start";
        assertThat(new ProcessNotice(76, "other_cluster", message).message()).isEqualTo(message);
    }
}
