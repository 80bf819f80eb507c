package dev.raftd.ctl.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Capacity;
import dev.raftd.api.Capacity.LimitUse;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.output.LineOutput;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CapacityViewTest {
    private static final StatusResponse WITHOUT_CAPACITY = Samples.status(3, 1, 120, 120);

    /// Each limit is 100 MiB.
    private static StatusResponse member(long id, long storeMib, long indexMib, long filesMib) {
        StatusResponse s = Samples.status(id, 1, 120, 120);
        return new StatusResponse(s.self(), s.raft(), s.log(), s.config(), s.peers(), s.store(), s.disk(), s.alarms(), s.readySeq(),
                s.uptimeMillis(), s.activity(), s.format(), Capacity.of(use(storeMib), use(indexMib), use(filesMib)), null, null,
                List.of());
    }

    private static LimitUse use(long mib) {
        return new LimitUse(mib << 20, 100 << 20);
    }

    private static String text(StatusResponse... members) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CapacityView.print(List.of(members), new LineOutput(new PrintStream(bytes, true, StandardCharsets.UTF_8), false));
        return bytes.toString(StandardCharsets.UTF_8).strip();
    }

    @Test
    void theClosestLimitOfAllMembersIsNamed() {
        assertThat(text(member(1, 30, 5, 20), WITHOUT_CAPACITY)).isEqualTo("index: 5 MiB of 100 MiB; closest limit: quota, 30 % used");
        assertThat(text(member(1, 30, 5, 20), member(2, 30, 5, 60))).endsWith("closest limit: disk of member 2, 60 % used");
    }

    @Test
    void aLimitThatIsAlmostReachedHasANextStep() {
        assertThat(text(member(1, 30, 85, 20))).contains("closest limit: index, 85 % used; delete keys, or raise the heap");
    }

    @Test
    void membersWithoutACapacityHaveNoLine() {
        assertThat(text(WITHOUT_CAPACITY)).isEmpty();
    }
}
