package dev.raftd.server.store.kv;

import static dev.raftd.server.store.kv.StoreDriver.TERM;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.raftpb.CodecException;
import dev.raftd.server.store.kv.Command.CheckpointLeases.IdleLease;
import dev.raftd.server.store.kv.FollowCommand.AdvanceSwitch;
import dev.raftd.server.store.kv.FollowCommand.RequestSwitch;
import dev.raftd.server.store.kv.FollowCommand.SetForwarding;
import dev.raftd.server.store.kv.FollowCommand.Update;
import dev.raftd.server.store.kv.FollowState.Phase;
import dev.raftd.server.store.kv.SwitchAttempt.SwitchStep;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.ValueFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// A copy's store while it forwards and switches.
final class SwitchingStoreTest {
    private static final FollowState.Contact CONTACT = new FollowState.Contact(7, List.of("http://a:1"), 1_000, 1, 900);
    private static final RequestSwitch REQUEST = new RequestSwitch(1L << 61, false, false, 3_000);

    private StoreDriver driver = driverOf(emptyCopy());

    private static KvStore emptyCopy() {
        KvStore store = FoundingStore.of(new StoreImport(ValueFiles.NONE).finish(0), List.of(new MemberInfo(1, "http://copy:1", null)), 0,
                false);
        store.follow(CONTACT);
        return store;
    }

    private static StoreDriver driverOf(KvStore store) {
        StoreDriver copy = new StoreDriver(store);
        copy.level = FormatLevel.SWITCH;
        return copy;
    }

    private StoreDriver reloaded() throws CodecException {
        return driverOf(StoreDriver.decode(StoreDriver.snapshot(driver.store), 5));
    }

    private FollowState follow() {
        return driver.store.publish().follow();
    }

    private AdvanceSwitch step(SwitchStep step, String detail) {
        return new AdvanceSwitch(TERM, follow().attempt().request(), step, detail, driver.store.revision(), 40);
    }

    private void advance(SwitchStep... steps) {
        for (SwitchStep step : steps) {
            driver.applied(step(step, ""));
        }
    }

    /// The source creates a key in its next revision.
    private FollowCommand creation(String key, long lease) {
        long revision = driver.store.revision() + 1;
        return new FollowCommand.CopyEvents(TERM, revision, 0, true,
                List.of(new KeyValue(Bytes.utf8(key), Bytes.EMPTY, revision, revision, 1, lease)));
    }

    private static FollowCommand grant(long term, long lease) {
        return new FollowCommand.CopyLeases(term, List.of(new Command.GrantLease(lease, 60)), List.of());
    }

    private FollowCommand stop() {
        return new FollowCommand.StopCopying(TERM, driver.store.revision(), "restored");
    }

    private void enter(Phase phase) {
        switch (phase) {
            case STANDBY -> {}
            case STOPPED -> driver.applied(stop());
            case PROMOTED -> driver.applied(new FollowCommand.Promote(1));
            case FORWARDING -> driver.applied(new SetForwarding(true));
            case SWITCHING -> {
                driver.applied(REQUEST);
                advance(SwitchStep.PAUSING);
            }
            case SWITCHED -> {
                enter(Phase.SWITCHING);
                advance(SwitchStep.DONE);
            }
        }
        assertThat(follow().phase()).isEqualTo(phase);
    }

    @ParameterizedTest
    @CsvSource({"STANDBY, copy forward off promote stop switch verify", "FORWARDING, copy forward note off promote stop switch verify",
            "SWITCHING, copy stop verify", "SWITCHED, finish put stray", "STOPPED, promote", "PROMOTED, put"})
    void eachPhaseAcceptsOnlyItsCommands(Phase phase, String expected) throws CodecException {
        enter(phase);
        Map<String, Command> commands = new TreeMap<>(Map.of("copy", creation("a", 0), "forward", new SetForwarding(true), "off",
                new SetForwarding(false), "switch", REQUEST, "finish", new FollowCommand.FinishSwitch(), "stop", stop(), "verify",
                new FollowCommand.RequestVerification(), "promote", new FollowCommand.Promote(1), "put", StoreDriver.put("a", "1")));
        commands.put("note", grant(Update.FORWARDED, 9));
        commands.put("stray", new FollowCommand.NoteStrayWrites(TERM, 5, "k"));
        commands.put("copy of a former leader", grant(TERM - 1, 9));
        commands.put("stray of a former leader", new FollowCommand.NoteStrayWrites(TERM - 1, 5, "k"));
        List<String> accepted = new ArrayList<>();
        for (Map.Entry<String, Command> command : commands.entrySet()) {
            StoreDriver trial = reloaded();
            if (trial.refusal(command.getValue()) == null) {
                accepted.add(command.getKey());
            } else {
                assertThat(trial.store.publish().follow()).as(command.getKey()).isEqualTo(follow());
            }
        }
        assertThat(String.join(" ", accepted)).isEqualTo(expected);
    }

    @Test
    void theFirstForwardingRaisesTheLevelForGood() {
        driver.level = FormatLevel.FOLLOW;
        driver.applied(creation("a", 0));
        assertThat(driver.store.publish().level()).isEqualTo(FormatLevel.FOLLOW);
        driver.level = FormatLevel.SWITCH;
        enter(Phase.FORWARDING);
        driver.applied(new SetForwarding(false));
        assertThat(follow().phase()).isEqualTo(Phase.STANDBY);
        assertThat(driver.store.publish().level()).isEqualTo(FormatLevel.SWITCH);
    }

    @Test
    void aForwardedCallAddsItsLeaseAndItsCompaction() {
        enter(Phase.FORWARDING);
        driver.applied(creation("a", 0));
        driver.applied(grant(Update.FORWARDED, 9));
        driver.applied(new FollowCommand.CopyCompaction(Update.FORWARDED, 2));
        try (StoreView view = driver.view()) {
            assertThat(view.leases()).extracting(Lease::id).containsExactly(9L);
            assertThat(view.compactedRevision()).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, FORWARDING", "false, STANDBY"})
    void anUndoneSwitchReturnsToThePhaseBeforeItsPause(boolean forwards, Phase expected) {
        if (forwards) {
            enter(Phase.FORWARDING);
        }
        driver.applied(REQUEST);
        advance(SwitchStep.PAUSING);
        driver.applied(step(SwitchStep.UNDOING, "too slow"));
        assertThat(follow().phase()).isEqualTo(expected);
        assertThat(driver.refusal(step(SwitchStep.DONE, ""))).isEqualTo(StoreRefusal.NOT_FOLLOWING);
        driver.applied(new SetForwarding(!forwards));
        advance(SwitchStep.UNDONE);
        assertThat(follow().phase()).as("the end of the attempt keeps a later choice").isNotEqualTo(expected);
        assertThat(follow().attempt().detail()).isEqualTo("too slow");
    }

    @Test
    void turningForwardingOffCancelsTheChecks() {
        enter(Phase.FORWARDING);
        driver.applied(REQUEST);
        driver.applied(new SetForwarding(false));
        assertThat(follow().phase()).isEqualTo(Phase.STANDBY);
        assertThat(follow().attempt().step()).isEqualTo(SwitchStep.REFUSED);
        assertThat(driver.refusal(step(SwitchStep.PAUSING, ""))).isEqualTo(StoreRefusal.NOT_FOLLOWING);
    }

    @Test
    void aRequestWaitsForTheEndOfThePreviousOne() {
        assertThat(driver.refusal(new AdvanceSwitch(TERM, 0, SwitchStep.REFUSED, "", 0, 0))).isEqualTo(StoreRefusal.NOT_FOLLOWING);
        List<Long> fences = new ArrayList<>();
        for (List<SwitchStep> steps : List.of(List.of(SwitchStep.READY), List.of(SwitchStep.REFUSED),
                List.of(SwitchStep.PAUSING, SwitchStep.UNDOING, SwitchStep.UNDONE))) {
            driver.applied(REQUEST);
            fences.add(follow().attempt().fence() - REQUEST.fence());
            for (SwitchStep step : steps) {
                assertThat(driver.refusal(REQUEST)).isEqualTo(StoreRefusal.NOT_FOLLOWING);
                advance(step);
            }
            assertThat(follow().phase()).isEqualTo(Phase.STANDBY);
        }
        assertThat(fences).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aStepNeedsTheTermOfItsEntryAndTheStoresRevision() {
        enter(Phase.SWITCHING);
        AdvanceSwitch early = step(SwitchStep.DONE, "");
        driver.applied(creation("a", 0));
        for (AdvanceSwitch wrong : List.of(early, new AdvanceSwitch(TERM - 1, early.request(), SwitchStep.UNDOING, "", 0, 0),
                new AdvanceSwitch(Update.FORWARDED, early.request(), SwitchStep.DONE, "", 2, 0))) {
            assertThat(driver.refusal(wrong)).as("%s", wrong).isEqualTo(StoreRefusal.NOT_FOLLOWING);
        }
        advance(SwitchStep.DONE);
        long index = driver.store.appliedIndex();
        driver.applied(new FollowCommand.NoteStrayWrites(TERM, 4, "k"));
        assertThat(follow().attempt().takeover()).isEqualTo(new SwitchAttempt.Takeover(index, 2, 40, 4, "k"));
        assertThat(driver.applied(StoreDriver.put("b", "1")).revision()).isEqualTo(3);
    }

    @Test
    void aCopyThatStopsDuringASwitchStaysStoppedAndAbandonsItsFence() {
        enter(Phase.FORWARDING);
        enter(Phase.SWITCHING);
        enter(Phase.STOPPED);
        assertThat(driver.refusal(step(SwitchStep.DONE, ""))).isEqualTo(StoreRefusal.NOT_FOLLOWING);
        advance(SwitchStep.UNDOING, SwitchStep.UNDONE);
        assertThat(follow().phase()).isEqualTo(Phase.STOPPED);
        assertThat(follow().stopReason()).isEqualTo("restored");
        assertThat(follow().attempt().hasAbandoned(follow().attempt().fence())).isTrue();
    }

    @Test
    void aPromotionDuringTheChecksPreventsThePause() {
        driver.applied(REQUEST);
        enter(Phase.PROMOTED);
        assertThat(driver.refusal(step(SwitchStep.PAUSING, ""))).isEqualTo(StoreRefusal.NOT_FOLLOWING);
        advance(SwitchStep.REFUSED);
        assertThat(follow().phase()).isEqualTo(Phase.PROMOTED);
    }

    @Test
    void theEndOfASwitchRestartsOnlyTheInheritedLeases() {
        driver.applied(grant(TERM, 1));
        driver.applied(creation("a", 1));
        enter(Phase.SWITCHED);
        driver.applied(new Command.GrantLease(2, 60));
        Lease inherited = lease(1);
        Lease own = lease(2);
        assertThat(List.of(inherited, own)).filteredOn(follow()::inherits).containsExactly(inherited);
        driver.applied(new Command.CheckpointLeases(TERM, 1_000, List.of(),
                List.of(new IdleLease(1, inherited.grantIndex(), 2_000), new IdleLease(2, own.grantIndex(), 2_000))));
        List<String> calls = observeLeases();

        assertThat(driver.applied(new FollowCommand.FinishSwitch()).revision()).isEqualTo(2);

        assertThat(follow().phase()).isEqualTo(Phase.PROMOTED);
        assertThat(calls).containsExactly("ended 1", "granted 1");
        assertThat(follow().inherits(inherited)).isFalse();
        Lease restarted = new Lease(1, 60, driver.store.appliedIndex());
        driver.apply(new Command.ExpireLease(1, inherited.grantIndex(), TERM));
        try (StoreView view = driver.view()) {
            assertThat(view.leases()).as("an expiry from before the restart has no effect").containsExactly(restarted, own);
            assertThat(view.leaseCheckpoints().endMillis()).containsOnlyKeys(2L);
        }
        assertThat(driver.store.publish().leaseCount()).isEqualTo(2);
        driver.applied(new Command.RevokeLease(1));
        assertThat(driver.store.publish().usage().keys()).as("the restarted lease had kept its key").isZero();
    }

    private Lease lease(long id) {
        try (StoreView view = driver.view()) {
            return view.lease(id);
        }
    }

    private List<String> observeLeases() {
        List<String> calls = new ArrayList<>();
        driver.store.observe(new StoreObserver() {
            @Override
            public void compacting(StoreView before, long revision) {
                before.close();
            }

            @Override
            public void leaseGranted(Lease lease) {
                calls.add("granted " + lease.id());
            }

            @Override
            public void leaseEnded(long lease) {
                calls.add("ended " + lease);
            }
        });
        return calls;
    }

    @ParameterizedTest
    @EnumSource(names = {"FORWARDING", "SWITCHING", "SWITCHED"})
    void aSnapshotKeepsBothRowsAndANewClusterDropsThem(Phase phase) throws CodecException {
        driver.applied(REQUEST);
        advance(SwitchStep.READY);
        enter(phase);
        assertThat(reloaded().store.publish().follow()).isEqualTo(follow());
        assertThat(rows()).isEqualTo(2);
        driver = driverOf(FoundingStore.of(reloaded().store, List.of(new MemberInfo(2, "http://new:1", null)), 0, false));
        assertThat(rows()).isZero();
        assertThat(driver.refusal(new SetForwarding(true))).isEqualTo(StoreRefusal.NOT_FOLLOWING);
        assertThat(driver.refusal(StoreDriver.put("a", "1"))).isNull();
    }

    private int rows() {
        List<Bytes> ids = new ArrayList<>();
        try (StoreView view = driver.view()) {
            view.view().rows(SystemTable.FOLLOW, Bytes.EMPTY, row -> ids.add(row.id()));
        }
        return ids.size();
    }
}
