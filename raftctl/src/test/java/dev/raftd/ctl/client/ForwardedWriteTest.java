package dev.raftd.ctl.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.Paths;
import dev.raftd.api.WriteResponse;
import dev.raftd.ctl.client.RequestException.RequestFailure;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.command.SlowClock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A write to a forwarding copy is sent again without its id only if it cannot have been applied.
class ForwardedWriteTest {
    private static final String PUT = "PUT /v1/kv/k";

    private final FakeMember one = new FakeMember();
    private final FakeMember two = new FakeMember();
    private final MemberConnections transport = new MemberConnections(ClientSecurity.NONE, SlowClock::nanos);
    private Duration timeout = Duration.ofMinutes(1);

    @AfterEach
    void close() {
        transport.close();
        one.close();
        two.close();
    }

    private WriteResponse put() throws RequestException {
        return new KeyClient(new Cluster(transport, List.of(one.endpoint(), two.endpoint()), timeout)).put(Bytes.utf8("k"), Bytes.utf8("v"),
                null, null);
    }

    private RequestFailure failure() {
        return catchThrowableOfType(RequestException.class, this::put).kind();
    }

    private static FakeMember forwarding(FakeMember member) {
        return member.refuse(PUT, ErrorCode.NOT_REPEATABLE, Outcome.NOT_APPLIED);
    }

    /// Whether each request had an id.
    private static List<Boolean> ids(FakeMember member) {
        return member.requests().stream().map(request -> request.getHeaders().get(Paths.SESSION) != null).toList();
    }

    @Test
    void theMemberThatRefusedTheIdGetsTheWriteWithoutIt() throws RequestException {
        one.refuse(PUT, ErrorCode.NO_LEADER, Outcome.NOT_APPLIED);
        forwarding(two).on(PUT, Samples.WRITTEN);
        put();
        assertThat(ids(one)).containsExactly(true);
        assertThat(ids(two)).containsExactly(true, false);
    }

    @Test
    void anEarlierLostAttemptPreventsIt() {
        one.hangUp(PUT);
        forwarding(two).on(PUT, Samples.WRITTEN);
        assertThat(failure()).isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
        assertThat(ids(two)).containsExactly(true);
    }

    @Test
    void anEarlierUnknownOutcomePreventsIt() {
        one.refuse(PUT, ErrorCode.TIMEOUT, Outcome.UNKNOWN);
        forwarding(two).on(PUT, Samples.WRITTEN);
        assertThat(failure()).isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
        assertThat(ids(two)).containsExactly(true);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void anAttemptThatNeverEndsPreventsIt() {
        timeout = Duration.ofSeconds(3);
        one.stall(PUT);
        forwarding(two).on(PUT, Samples.WRITTEN);
        assertThat(failure()).isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
        assertThat(ids(two)).containsExactly(true);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aSlowAttemptIsAwaited() throws RequestException {
        timeout = Duration.ofSeconds(8);
        one.refuseAfter(PUT, Duration.ofSeconds(5), ErrorCode.NO_LEADER);
        forwarding(two).on(PUT, Samples.WRITTEN);
        put();
        assertThat(ids(two)).containsExactly(true, false);
    }

    @Test
    void aForwardedWriteWithoutAnAnswerIsNeverRepeated() {
        forwarding(one).hangUp(PUT);
        assertThat(catchThrowableOfType(RequestException.class, this::put).problem().next()).isEqualTo("read before you write again");
        assertThat(ids(one)).containsExactly(true, false);
        assertThat(ids(two)).isEmpty();
    }

    @Test
    void aForwardedWriteWithAnUnknownOutcomeIsNeverRepeated() {
        forwarding(one).refuse(PUT, ErrorCode.SOURCE_UNAVAILABLE, Outcome.UNKNOWN);
        assertThat(failure()).isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
        assertThat(ids(one)).containsExactly(true, false);
        assertThat(ids(two)).isEmpty();
    }
}
