package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.FollowStatus;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class FollowMetricsTest {
    private static List<String> samples(String state, boolean leading, String problem) throws IOException {
        FollowStatus.SourceStatus source = new FollowStatus.SourceStatus(List.of("http://source"), "c2", null, 9, 0);
        PrometheusRegistry registry = new PrometheusRegistry();
        FollowMetrics.register(
                () -> new FollowStatus(state, source, leading, 7, 2, 1_500, problem, false, null, List.of(), null, null, List.of()),
                registry);
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrometheusTextFormatWriter.create().write(text, registry.scrape());
        return text.toString(StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#")).toList();
    }

    @Test
    void onlyTheLeaderExportsTheLag() throws IOException {
        assertThat(samples(FollowStatus.STANDBY, true, null)).containsExactly("raftd_follow_failing 0.0", "raftd_follow_lag_revisions 2.0",
                "raftd_follow_lag_seconds 1.5", "raftd_follow_stopped 0.0");
        assertThat(samples(FollowStatus.STANDBY, false, "no answer")).containsExactly("raftd_follow_failing 1.0",
                "raftd_follow_stopped 0.0");
    }

    @Test
    void aSwitchedClusterExportsOnlyWhetherItsSourceIsInUse() throws IOException {
        assertThat(samples(FollowStatus.FORWARDING, true, null)).isEqualTo(samples(FollowStatus.STANDBY, true, null));
        assertThat(samples(FollowStatus.SWITCHED, true, null)).containsExactly("raftd_follow_failing 0.0");
        assertThat(samples(FollowStatus.SWITCHED, true, "a lease is kept alive")).containsExactly("raftd_follow_failing 1.0");
    }

    @Test
    void aStoppedCopyDoesNotAlsoFail() throws IOException {
        assertThat(samples(FollowStatus.STOPPED, false, "restored")).containsExactly("raftd_follow_failing 0.0",
                "raftd_follow_stopped 1.0");
    }
}
