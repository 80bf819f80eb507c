package dev.raftd.ctl.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.StatusResponse.WatchStatus;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.view.WatchReport.MemberWatches;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchReportTest {
    private static String printed(MemberWatches... members) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new WatchReport(List.of(members), List.of()).print(new LineOutput(new PrintStream(bytes, false, StandardCharsets.UTF_8), false));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aSlowWatchIsReportedWithItsKeysAndTheNextStep() {
        assertThat(printed(new MemberWatches(1, new WatchStatus(3, 1, 100, "config/*", 0), 5, 90)).replaceAll(" +", " ")).isEqualTo("""
                1 watch is behind: the client reads changes more slowly than they are made

                MEMBER WATCHES BEHIND SLOWEST MISSING REVISIONS ENDED BY COMPACTION
                1 3 1 config/* 100 and 4 more 0
                next make the client faster, or watch fewer keys; a watch ends when its undelivered changes are compacted
                """);
    }

    @Test
    void watchesThatEndedByCompactionAreReportedWithTheNextStep() {
        assertThat(printed(new MemberWatches(1, new WatchStatus(3, 0, 0, "", 2), 0, 90)))
                .startsWith("every watch has reported all changes\n")
                .contains("next      after a compaction ends a watch, the client must read its keys again")
                .doesNotContain("make the client faster");
    }
}
