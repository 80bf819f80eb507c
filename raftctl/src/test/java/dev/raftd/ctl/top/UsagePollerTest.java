package dev.raftd.ctl.top;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.MemberConnections;
import dev.raftd.ctl.client.UsageSamples;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class UsagePollerTest {
    private final FakeMember member = new FakeMember();
    private final MemberConnections transport = new MemberConnections();
    private long nowMillis;
    private final UsagePoller poller = new UsagePoller(new Cluster(transport, List.of(member.endpoint()), Duration.ofMinutes(3)),
            Duration.ofMillis(100), () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));

    @AfterEach
    void close() {
        transport.close();
        member.close();
    }

    private int requestsWithin(int seconds, TopView view) {
        int before = member.requests().size();
        for (long endMillis = nowMillis + 1000L * seconds; nowMillis < endMillis; nowMillis += 100) {
            poller.poll(view);
        }
        return member.requests().size() - before;
    }

    @Test
    void requestsOnlyTheVisibleViewAndTheSpaceRarely() {
        member.on("GET /v1/clients", UsageSamples.clients()).on("GET /v1/space", UsageSamples.space("jobs/"));
        assertThat(requestsWithin(60, TopView.MEMBERS)).isZero();
        assertThat(requestsWithin(5, TopView.CLIENTS)).isEqualTo(5);
        assertThat(requestsWithin(60, TopView.SPACE)).isEqualTo(2);
    }

    @Test
    void aFailureIsShownAndNotRetriedEarly() {
        UsagePanel panel = Objects.requireNonNull(poller.poll(TopView.SPACE));
        assertThat(panel.lines(new TextStyle(true, true), 80, Frame.NO_NAMES).getFirst().toString())
                .startsWith(" not_found: ");
        assertThat(requestsWithin(29, TopView.SPACE)).isZero();
    }
}
