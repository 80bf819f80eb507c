package dev.raftd.ctl.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.view.ClusterStatus.BusyMember;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StatusViewTest {
    @Test
    void manyMembersWithLongNumbersFitIn80Columns() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        LineOutput out = new LineOutput(new PrintStream(bytes, false, StandardCharsets.UTF_8), false, () -> 80);
        long committed = 123_456_789_012L;
        StatusView.print(new ClusterStatus(LongStream.rangeClosed(1, 9)
                .mapToObj(i -> Samples.status(1_000_000_000 + i, 1_000_000_001, committed, committed - i)).toList(), List.of(), List.of(),
                List.of(), null, List.of(), null, new TreeSet<>()), out);
        List<String> lines = bytes.toString(StandardCharsets.UTF_8).lines().toList();
        assertThat(lines).hasSizeGreaterThan(10).allMatch(line -> line.length() <= 80);
        assertThat(lines.getFirst()).contains("ID", "ROLE", "TERM", "COMMITTED", "APPLIED", "LAG");
    }

    @Test
    void busyVotersCountAsAnswering() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        LineOutput out = new LineOutput(new PrintStream(bytes, false, StandardCharsets.UTF_8), false, () -> 200);
        List<BusyMember> busy = List.of(new BusyMember(2, "StateFollower", 3, 0), new BusyMember(9, "StateFollower", 3, 0));
        StatusView.print(
                new ClusterStatus(List.of(Samples.status(1, 0, 5, 5)), List.of(), busy, List.of(), null, List.of(), null, new TreeSet<>()),
                out);
        assertThat(bytes.toString(StandardCharsets.UTF_8))
                .contains("no leader is known: 2 of 2 voters answer, an election needs 2; run 'raftctl why' for the reason");
    }

    private static StatusResponse supporting(long id, int level) {
        StatusResponse s = Samples.status(id, 1, 5, 5);
        return new StatusResponse(s.self(), s.raft(), s.log(), s.config(), s.peers(), s.store(), s.disk(), s.alarms(), s.readySeq(),
                s.uptimeMillis(), s.activity(), new StatusResponse.FormatStatus(2, level), null, null, null, List.of());
    }

    private static List<String> lines(StatusResponse... members) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        StatusView.print(new ClusterStatus(List.of(members), List.of(), List.of(), List.of(), null, List.of(), null, new TreeSet<>()),
                new LineOutput(new PrintStream(bytes, false, StandardCharsets.UTF_8), false));
        return bytes.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void theFormatLevelListsWhatMembersSupportOnlyIfThatDiffers() {
        assertThat(lines(supporting(1, 2), supporting(2, 2))).contains("format level: 2");
        assertThat(lines(supporting(1, 3), supporting(2, 3), supporting(3, 2)))
                .contains("format level: 2 (supported: level 2 by member 3; level 3 by members 1 and 2)");
    }
}
