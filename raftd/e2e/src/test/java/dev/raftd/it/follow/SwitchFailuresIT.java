package dev.raftd.it.follow;

import static dev.raftd.it.follow.StoreProcess.FENCED;
import static dev.raftd.it.follow.StoreProcess.LONG_PAUSE;
import static dev.raftd.it.follow.StoreProcess.SKIP_CLIENTS;
import static dev.raftd.it.follow.StoreProcess.putOf;
import static dev.raftd.server.protocol.etcd.EtcdApi.AlarmType.CORRUPT;
import static dev.raftd.server.protocol.etcd.EtcdApi.AlarmType.NOSPACE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.FollowStatus.SwitchStatus;
import dev.raftd.api.Paths;
import dev.raftd.api.RevisionResponse;
import dev.raftd.it.grpc.Method;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Failures during a switch, and a source that is still used after it.
@Tag("full")
@Tag("soak-etcd")
final class SwitchFailuresIT extends CopySiteFixture {
    private static final String SHORT_PAUSE = Paths.PAUSE_MILLIS + "=500";
    private static final long OTHER_ID = 7;
    private static final long LEASE_SECONDS = 10;

    /// A switch whose fence stands, and that waits for the source's last revision until the events are released.
    private record StalledSwitch(long request, SourceProxy.Hold events) {}

    private StoreProcess etcd;
    private SourceProxy proxy;

    @BeforeEach
    void startTheSource() throws Exception {
        etcd = site.etcd();
        etcd.put("a", "1");
        proxy = site.proxyOf(List.of(etcd));
    }

    private StalledSwitch stallSwitch(StoreProcess copy) throws IOException, InterruptedException {
        SourceProxy.Hold fence = proxy.holdRequests(SourceProxy.FENCES);
        long request = copy.requestSwitch(SKIP_CLIENTS, LONG_PAUSE);
        fence.awaitMessage();
        SourceProxy.Hold events = proxy.holdResponses(SourceProxy.WATCHES);
        etcd.put("last", "before the fence");
        fence.release();
        etcd.await("the fence", () -> !etcd.alarms().isEmpty());
        copy.awaitFollow("the pause", status -> status.state().equals(FollowStatus.SWITCHING));
        return new StalledSwitch(request, events);
    }

    private void assertFenced() throws InterruptedException {
        assertThat(etcd.send(Method.PUT, putOf("a", "fenced")).text()).isEqualTo(FENCED);
    }

    /// The copy forwards as before, and the next switch succeeds.
    private void assertRecovers(StoreProcess copy) throws IOException, InterruptedException {
        assertThat(etcd.alarms()).isEmpty();
        assertThat(copy.follow().state()).isEqualTo(FollowStatus.FORWARDING);
        long revision = copy.put("a", "forwarded again");
        assertThat(etcd.revision()).isEqualTo(revision);
        SwitchStatus done = copy.switchOver(SKIP_CLIENTS);
        assertThat(copy.hash()).isEqualTo(etcd.hash());
        assertThat(etcd.alarms()).containsExactly("CORRUPT " + done.fence());
    }

    @Test
    void theLastWriteOfTheSourceIsCopiedBeforeAWaitingWriteRuns() throws Exception {
        StoreProcess copy = site.copyThrough(proxy).forward();
        StalledSwitch stalled = stallSwitch(copy);
        Future<Message> waiting = copy.client().start(Method.PUT, putOf("a", "waited"));
        for (String path : List.of(Paths.FOLLOW_SWITCH, Paths.FOLLOW_FORWARD, Paths.FOLLOW_PROMOTE)) {
            assertThat(copy.member().post(path, "").body()).contains("a switch is in progress");
        }
        assertThat(waiting).isNotDone();

        stalled.events.release();
        long revision = copy.awaitSwitch(stalled.request, SwitchStatus.DONE).revision();
        assertThat(((EtcdApi.PutResponse) waiting.get()).getHeader().getRevision()).isEqualTo(revision + 1);
        assertThat(copy.get("last")).isEqualTo("before the fence");
        assertThat(etcd.revision()).isEqualTo(revision);
    }

    @Test
    void aForwardedWriteThatTheFenceRefusesRunsOnTheCopy() throws Exception {
        StoreProcess copy = site.copyThrough(proxy).forward();
        SourceProxy.Hold writes = proxy.holdRequests(SourceProxy.WRITES);
        Future<Message> overtaken = copy.client().start(Method.PUT, putOf("a", "overtaken"));
        writes.awaitMessage();
        long revision = copy.switchOver(SKIP_CLIENTS).revision();
        writes.release();
        assertThat(((EtcdApi.PutResponse) overtaken.get()).getHeader().getRevision()).isEqualTo(revision + 1);
        assertThat(copy.get("a")).isEqualTo("overtaken");
        assertThat(etcd.get("a")).isEqualTo("1");
    }

    @Test
    void aSwitchThatTimesOutIsUndoneAndClearsOnlyItsOwnFence() throws Exception {
        StoreProcess copy = site.copyThrough(proxy).forward();
        SourceProxy.Hold raised = proxy.holdResponses(SourceProxy.FENCES);
        SourceProxy.Hold cleared = proxy.holdRequests(SourceProxy.FENCE_REMOVALS);
        long request = copy.requestSwitch(SKIP_CLIENTS, SHORT_PAUSE);
        raised.awaitMessage();
        cleared.awaitMessage();
        // the abort is committed before the fence is cleared
        assertThat(copy.follow().lastSwitch().step()).isEqualTo(SwitchStatus.UNDOING);
        assertFenced();
        etcd.setAlarm(CORRUPT, OTHER_ID, true);
        cleared.release();
        assertThat(copy.awaitSwitch(request, SwitchStatus.UNDONE).detail()).startsWith("the switch did not finish within 500 ms;");
        assertThat(etcd.alarms()).containsExactly("CORRUPT " + OTHER_ID);

        raised.release();
        etcd.setAlarm(CORRUPT, OTHER_ID, false);
        assertRecovers(copy);
    }

    @Test
    void aFenceThatArrivesAfterTheSwitchIsUndoneIsClearedAgain() throws Exception {
        StoreProcess copy = site.copyThrough(proxy).forward();
        SourceProxy.Hold late = proxy.holdRequests(SourceProxy.FENCES);
        SourceProxy.Hold raised = proxy.holdResponses(SourceProxy.FENCES);
        copy.awaitSwitch(copy.requestSwitch(SKIP_CLIENTS, SHORT_PAUSE), SwitchStatus.UNDONE);
        assertThat(copy.put("a", "forwarded")).isEqualTo(etcd.revision());
        etcd.setAlarm(CORRUPT, OTHER_ID, true);

        late.release();
        raised.awaitMessage();
        raised.release();
        etcd.await("the end of the late fence", () -> etcd.alarms().equals(List.of("CORRUPT " + OTHER_ID)));
        etcd.setAlarm(CORRUPT, OTHER_ID, false);
        assertRecovers(copy);
    }

    @Test
    void aSwitchWhoseFenceIsDisarmedIsUndoneAndLosesNoWrite() throws Exception {
        StoreProcess copy = site.copyThrough(proxy).forward();
        StalledSwitch stalled = stallSwitch(copy);
        etcd.etcdctl("alarm", "disarm");
        etcd.put("b", "after the disarm");
        stalled.events.release();
        assertThat(copy.awaitSwitch(stalled.request, SwitchStatus.UNDONE).detail())
                .startsWith("the source accepts changes in spite of the fence;");
        assertThat(copy.get("b")).isEqualTo("after the disarm");
        assertRecovers(copy);
    }

    @Test
    void aSwitchThatSeesTheFenceOfAnotherCopyIsUndone() throws Exception {
        StoreProcess copy = site.copyThrough(proxy);
        StalledSwitch stalled = stallSwitch(copy);
        etcd.setAlarm(CORRUPT, OTHER_ID, true);
        stalled.events.release();
        assertThat(copy.awaitSwitch(stalled.request, SwitchStatus.UNDONE).detail()).startsWith("the source's alarms have changed;");
        assertThat(copy.follow().state()).isEqualTo(FollowStatus.STANDBY);
        assertThat(etcd.alarms()).containsExactly("CORRUPT " + OTHER_ID);
    }

    @Test
    void aNewLeaderUndoesTheSwitchOfTheOldOne() throws Exception {
        List<StoreProcess> copies = site.threeCopiesThrough(proxy);
        StoreProcess follower = CopySite.followersOf(copies).getFirst().forward();
        StalledSwitch stalled = stallSwitch(follower);
        etcd.setAlarm(CORRUPT, OTHER_ID, true);
        CopySite.leaderOf(copies).kill();
        follower.awaitSwitch(stalled.request, SwitchStatus.UNDONE);
        assertThat(etcd.alarms()).containsExactly("CORRUPT " + OTHER_ID);

        stalled.events.release();
        etcd.setAlarm(CORRUPT, OTHER_ID, false);
        assertRecovers(follower);
    }

    @Test
    void theSourceStaysFencedWhileTheCopyHasNoQuorum() throws Exception {
        List<StoreProcess> copies = site.threeCopiesThrough(proxy);
        StoreProcess leader = CopySite.leaderOf(copies).forward();
        StalledSwitch stalled = stallSwitch(leader);
        List<StoreProcess> followers = CopySite.followersOf(copies);
        followers.forEach(StoreProcess::kill);
        stalled.events.release();
        assertThat(leader.awaitFollow("the leader to step down", status -> !status.leading()).state()).isEqualTo(FollowStatus.SWITCHING);
        assertFenced();

        followers.getFirst().restart();
        leader.awaitSwitch(stalled.request, SwitchStatus.UNDONE);
        assertRecovers(leader);
    }

    @Test
    void theOperatorDisarmsTheFenceOfACopyThatIsLostInASwitch() throws Exception {
        StoreProcess copy = site.copyThrough(proxy).forward();
        StalledSwitch stalled = stallSwitch(copy);
        copy.kill();
        etcd.restart();
        assertFenced();
        long revision = etcd.revision();
        etcd.etcdctl("alarm", "disarm");
        assertThat(etcd.put("a", "2")).isEqualTo(revision + 1);

        // a copy that is started again does not take over
        stalled.events.release();
        copy.restart();
        assertThat(copy.awaitSwitch(stalled.request, SwitchStatus.UNDONE).detail()).startsWith("the copy's leader has changed;");
        copy.assertBecomesVerifiedCopyOf(etcd);
        assertThat(etcd.alarms()).isEmpty();
    }

    @Test
    void aLeaseThatAForgottenClientRenewsOnTheSourceExpiresOnlyAfterTheClientStops() throws Exception {
        StoreProcess copy = site.copyOf(etcd).forward();
        long lease = etcd.grant(LEASE_SECONDS);
        try (RepeatedCall forgotten = RepeatedCall.keepAlive(etcd, lease)) {
            etcd.put("primary", "forgotten", lease);
            copy.switchOver(SKIP_CLIENTS);
            copy.awaitProblem("lease " + HexFormat.of().toHexDigits(lease) + " is kept alive on the fenced source");
            forgotten.awaitProgress();
            assertThat(copy.get("primary")).isEqualTo("forgotten");
        }
        copy.await("the expiry", () -> copy.get("primary") == null);
        assertThat(etcd.timeToLive(lease).getTTL()).isNegative();
        copy.awaitFollow("the end of the report", status -> status.problem() == null);
    }

    @Test
    void anInheritedLeaseOutlivesASourceThatHangsUntilTheSwitchIsFinished() throws Exception {
        StoreProcess copy = site.copyOf(etcd).forward();
        long lease = copy.grant(LEASE_SECONDS);
        try (var _ = RepeatedCall.keepAlive(copy, lease)) {
            copy.put("inherited", "1", lease);
            copy.switchOver(SKIP_CLIENTS);
            etcd.signal("STOP");
        }
        copy.put("own", "1", copy.grant(LEASE_SECONDS));
        copy.await("the expiry of a new lease", () -> copy.get("own") == null);
        copy.awaitProblem("make sure that all its members are stopped, and run 'raftctl follow finish'");
        assertThat(copy.get("inherited")).isEqualTo("1");

        copy.post(Paths.FOLLOW_FINISH + "?force=true", RevisionResponse.class);
        copy.await("the expiry of the inherited lease", () -> copy.get("inherited") == null);
    }

    @Test
    void inheritedLeasesExpireWhileTheSourceRunsAndAfterItIsStopped() throws Exception {
        StoreProcess copy = site.copyOf(etcd).forward();
        long second = copy.grant(LEASE_SECONDS);
        try (var _ = RepeatedCall.keepAlive(copy, second)) {
            copy.put("second", "1", second);
            long first = copy.grant(LEASE_SECONDS);
            try (var _ = RepeatedCall.keepAlive(copy, first)) {
                copy.put("first", "1", first);
                copy.switchOver(SKIP_CLIENTS);
            }
            copy.await("the expiry beside the source", () -> copy.get("first") == null);
            assertThat(copy.get("second")).isEqualTo("1");
            etcd.kill();
        }
        copy.await("the expiry without the source", () -> copy.get("second") == null);
        assertThat(copy.follow().state()).isEqualTo(FollowStatus.SWITCHED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriteOnTheSourceAfterTheSwitchIsReportedAndFencedButNotMerged(boolean isLiftedBySpaceAlarm) throws Exception {
        StoreProcess copy = site.copyOf(etcd).forward();
        SwitchStatus done = copy.switchOver(SKIP_CLIENTS);
        // otherwise the copy could raise the fence again before the write
        copy.signal("STOP");
        if (isLiftedBySpaceAlarm) {
            etcd.setAlarm(NOSPACE, OTHER_ID, true);
            etcd.setAlarm(NOSPACE, OTHER_ID, false);
        } else {
            etcd.etcdctl("alarm", "disarm");
        }
        long stray = etcd.put("stray", "1");
        copy.signal("CONT");

        FollowStatus status = copy.awaitProblem("lacks its writes after revision " + done.revision() + ", up to " + stray);
        assertThat(status.lastSwitch().strayRevision()).isEqualTo(stray);
        assertThat(status.lastSwitch().strayKeys()).contains("stray");
        assertFenced();
        assertThat(etcd.alarms()).containsExactly("CORRUPT " + done.fence());
        assertThat(copy.get("stray")).isNull();
        assertThat(copy.put("own", "1")).isEqualTo(done.revision() + 1);
    }
}
