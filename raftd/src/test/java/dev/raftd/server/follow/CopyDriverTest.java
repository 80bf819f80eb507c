package dev.raftd.server.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.KeyValue;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.follow.SourceException.SourceFault;
import dev.raftd.server.kv.ApplyResult;
import dev.raftd.server.kv.Command;
import dev.raftd.server.kv.CommandCodec;
import dev.raftd.server.kv.FollowCommand;
import dev.raftd.server.kv.FollowState;
import dev.raftd.server.kv.FormatLevel;
import dev.raftd.server.kv.FoundingStore;
import dev.raftd.server.kv.ImportedUsers;
import dev.raftd.server.kv.KvStore;
import dev.raftd.server.kv.MemberInfo;
import dev.raftd.server.kv.Proposal;
import dev.raftd.server.kv.ProposalOrigin;
import dev.raftd.server.kv.Requester;
import dev.raftd.server.kv.StoreImport;
import dev.raftd.server.kv.StoreState;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.kv.WriteResult;
import dev.raftd.server.lease.LeaseHolds;
import dev.raftd.server.mvcc.ValueFiles;
import dev.raftd.server.replica.KeyWriteReply;
import dev.raftd.server.reply.Failure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The cases that the simulation's source does not have, one step at a time.
final class CopyDriverTest {
    private static final List<String> URLS = List.of("https://leader", "https://follower");

    private final KvStore store = FoundingStore.of(new StoreImport(ValueFiles.NONE).finish(0),
            List.of(new MemberInfo(1, "http://copy", null)), 0, false);
    private final List<String> calls = new ArrayList<>();
    private final List<SourceMember.Response> watch = new ArrayList<>();
    private long nowMillis = 1_000_000;
    private long sourceRevision = 1;
    private long leaseSeconds = 5;
    private String version = "3.5.30";
    private ImportedUsers users = ImportedUsers.NONE;
    private SourceException refusal;
    /// The URL of a member that stays at revision 1, skips a revision in its watch, and has another hash.
    private String damaged = "";
    private String down = "";
    private boolean isDiskFull;
    private boolean hasBug;
    private boolean hasSpaceAlarm = true;
    private int voters = 3;
    private long quotaBytes = 2L << 30;
    private int writesAfterHash;
    /// What each member's metrics report, call by call; the last one stays.
    private final ArrayDeque<SourceMember.SourceUse> uses = new ArrayDeque<>(List.of(new SourceMember.SourceUse(5, 0, 0, 0)));
    private CopyDriver driver;

    CopyDriverTest() {
        store.follow(new FollowState.Contact(7, URLS, nowMillis, 1, nowMillis));
        start(List.of());
    }

    private void start(List<String> urls) {
        driver = new CopyDriver(new CopySettings(urls, new CopySettings.MemberLimits(100, 2, 0, false), (_, _) -> 42, 1 << 20),
                new LocalHost(), (url, _) -> {
                    if (refusal != null) {
                        throw refusal;
                    }
                    if (url.equals(down)) {
                        throw new SourceException(SourceFault.UNREACHABLE, "down");
                    }
                    return new ScriptedMember(url);
                }, new CopyClock() {
                    @Override
                    public long now() {
                        return nowMillis;
                    }

                    @Override
                    public long wall() {
                        return nowMillis;
                    }

                    @Override
                    public void sleep(long millis) {
                        nowMillis += millis;
                    }
                });
    }

    /// Runs a task twice, so that a failure counts as lasting.
    private FollowStatus run(String name) {
        for (int i = 0; i < 2; i++) {
            var _ = driver.tasks().stream().filter(task -> task.name().equals("follow-" + name)).findFirst().orElseThrow().run()
                    .getAsLong();
            nowMillis += 6_000;
        }
        return driver.status();
    }

    private ApplyResult apply(Command command) {
        long index = store.appliedIndex() + 1;
        byte[] data = CommandCodec.encode(new Proposal(new ProposalOrigin(1, 1, index), Requester.MEMBER, null, command),
                FormatLevel.SWITCH);
        return store.apply(new Entry(1, index, EntryType.NORMAL, data));
    }

    private static KeyValue created(String key, long revision, int valueBytes) {
        return new KeyValue(Bytes.utf8(key), Bytes.of(new byte[valueBytes]), revision, revision, 1, 0);
    }

    private void send(List<KeyValue> events) {
        watch.add(new SourceMember.Response(events, false, 0));
        sourceRevision = events.getLast().modRevision();
    }

    @Test
    void aFullCopyProposesOneEntryPerAttemptAndContinuesWhereItStopped() {
        apply(new Command.Announce(1, "copy", "http://copy", 500));
        send(LongStream.range(2, 100).mapToObj(revision -> created("k" + revision, revision, 1_000)).toList());
        long before = store.appliedIndex();
        assertThat(run("events").problem()).contains("quota", "larger --quota").doesNotContain("delete");
        assertThat(store.appliedIndex() - before).isEqualTo(2);
        apply(new Command.Announce(1, "copy", "http://copy", 1 << 20));
        assertThat(run("events").revision()).isEqualTo(99);
    }

    @Test
    void aSkippedRevisionStopsTheCopyAfterTheEarlierOnes() {
        send(List.of(created("a", 2, 1), created("b", 4, 1)));
        FollowStatus status = run("events");
        assertThat(status.state()).isEqualTo(FollowStatus.STOPPED);
        assertThat(status.revision()).isEqualTo(2);
        assertThat(status.problem()).contains("revision 4 after 2", "start a new copy");
    }

    @Test
    void aStopKeepsTheRevisionOfTheSourceSoThatAPromotionEndsBeyondIt() {
        send(List.of(created("a", 2, 1), created("b", 1_000_009, 1)));
        FollowStatus status = run("events");
        assertThat(status.state()).isEqualTo(FollowStatus.STOPPED);
        assertThat(status.source().revision()).isEqualTo(1_000_009);
        apply(new FollowCommand.Promote(1_000_000));
        assertThat(store.revision()).isEqualTo(2_000_009);
    }

    @Test
    void anEarlierContactDoesNotLowerTheKnownRevisionOfTheSource() {
        apply(new FollowCommand.NoteContact(1, new FollowState.Contact(7, URLS, nowMillis, 50, nowMillis)));
        apply(new FollowCommand.NoteContact(1, new FollowState.Contact(7, URLS, nowMillis, 3, nowMillis)));
        assertThat(driver.status().source().revision()).isEqualTo(50);
    }

    @Test
    void anEventThatDoesNotFitTheKeysStopsTheCopy() {
        send(List.of(created("a", 2, 1), created("a", 3, 1), created("b", 4, 1)));
        FollowStatus status = run("events");
        assertThat(status.state()).isEqualTo(FollowStatus.STOPPED);
        assertThat(status.problem()).contains("revision 3 of the source does not follow");
    }

    @Test
    void aWatchThatOnlyClaimsACompactionIsNoProof() {
        watch.add(new SourceMember.Response(List.of(), false, 9));
        FollowStatus status = run("events");
        assertThat(status.state()).isEqualTo(FollowStatus.STANDBY);
        assertThat(status.problem()).contains("although it has not compacted");
    }

    @Test
    void aMistypedFlagDoesNotStopTheCopyAndACorrectOneReplacesTheStoredUrls() {
        refusal = new SourceException(SourceFault.OTHER_CLUSTER, "belongs to another cluster");
        start(List.of("http://typo"));
        FollowStatus status = run("monitor");
        assertThat(status.state()).isEqualTo(FollowStatus.STANDBY);
        assertThat(status.problem()).isEqualTo("belongs to another cluster");
        refusal = null;
        start(List.of("http://moved"));
        assertThat(run("monitor").problem()).isNull();
        assertThat(store.publish().follow().contact().urls()).containsExactly("http://moved");
    }

    @Test
    void anyAnswerPreventsThePromotionAndOnlyAnUnclearOneCanBeOverridden() {
        assertThat(driver.objectionToPromotion(URLS.getFirst(), true)).contains("still answers");
        for (SourceFault fault : List.of(SourceFault.REFUSED, SourceFault.BROKEN)) {
            refusal = new SourceException(fault, "its reason");
            assertThat(driver.objectionToPromotion(URLS.getFirst(), false)).contains("may still run", "its reason", "--force");
            assertThat(driver.objectionToPromotion(URLS.getFirst(), true)).isNull();
        }
        refusal = new SourceException(SourceFault.UNREACHABLE, "down");
        assertThat(driver.objectionToPromotion(URLS.getFirst(), false)).isNull();
    }

    @Test
    void oneMemberWithAnotherHistoryDoesNotStopTheCopy() {
        damaged = URLS.getFirst();
        send(List.of(created("a", 2, 1), created("b", 3, 1)));
        assertThat(run("events").revision()).isEqualTo(3);
        FollowStatus status = run("monitor");
        assertThat(status.state()).isEqualTo(FollowStatus.STANDBY);
        assertThat(status.source().revision()).isEqualTo(3);
    }

    @Test
    void aFollowerWithAnotherHashCountsOnlyIfAllMembersAgreeWithIt() {
        damaged = URLS.getLast();
        apply(new FollowCommand.RequestVerification());
        assertThat(run("polls").verification().detail()).contains("the copy and https://leader", "because at revision 1, https://follower");
        down = URLS.getFirst();
        apply(new FollowCommand.RequestVerification());
        FollowStatus status = run("polls");
        assertThat(status.verification().verdict()).isEqualTo("unknown");
        assertThat(status.state()).isEqualTo(FollowStatus.STANDBY);
    }

    @Test
    void aResultThatCannotBeStoredDoesNotHashTheSourceAgain() {
        run("polls");
        apply(new FollowCommand.RequestVerification());
        isDiskFull = true;
        assertThat(run("polls").problem()).contains("disk is full");
        isDiskFull = false;
        assertThat(run("polls").verification().verdict()).isEqualTo("equal");
        assertThat(calls).hasSize(1);
    }

    @Test
    void aBugInAPollOrAVerificationIsReportedAndNotRepeatedAtOnce() {
        hasBug = true;
        assertThatThrownBy(() -> run("users")).isInstanceOf(IllegalStateException.class);
        assertThat(driver.status().problem()).contains("internal error");
        apply(new FollowCommand.RequestVerification());
        assertThatThrownBy(() -> run("polls")).isInstanceOf(IllegalStateException.class);
        assertThat(run("polls").verification().verdict()).isEqualTo("unknown");
        assertThat(calls).hasSize(1);
    }

    @Test
    void onlyAVerificationHashesAndItSparesTheLeaderAndRereadsTheLeases() {
        run("polls");
        assertThat(calls).isEmpty();
        leaseSeconds = 50;
        apply(new FollowCommand.RequestVerification());
        assertThat(run("polls").verification().verdict()).isEqualTo("equal");
        assertThat(calls).containsExactly("hash https://follower");
        try (StoreView view = store.view()) {
            assertThat(view.lease(9).ttlSeconds()).isEqualTo(50);
        }
    }

    @Test
    void aVerificationWithoutTheSourceIsUnknownAndStopsNothing() {
        refusal = new SourceException(SourceFault.UNREACHABLE, "down");
        apply(new FollowCommand.RequestVerification());
        FollowStatus status = run("polls");
        assertThat(status.verification().verdict()).isEqualTo("unknown");
        assertThat(status.verifying()).isFalse();
        assertThat(status.state()).isEqualTo(FollowStatus.STANDBY);
    }

    @Test
    void theUsersOfEtcd34AreCopiedByAVerification() {
        version = "3.4.37";
        users = new ImportedUsers(false, 4, List.of(), List.of());
        assertThat(run("polls").warnings()).anyMatch(warning -> warning.contains("etcd 3.4 does not report changes of users"));
        run("users");
        assertThat(store.auth().revision()).isEqualTo(1);
        apply(new FollowCommand.RequestVerification());
        run("polls");
        assertThat(store.auth().revision()).isEqualTo(4);
    }

    @Test
    void theStatusNamesWhatWouldBreakAfterASwitch() {
        send(List.of(created("a", 2, 200), created("b", 2, 200), created("c", 2, 200)));
        run("events");
        apply(new Command.Announce(1, "copy", "http://copy", 1_000));
        assertThat(run("polls").warnings()).satisfiesExactly(warning -> assertThat(warning).contains("the quota is", "raise --quota"),
                warning -> assertThat(warning).contains("603 bytes", "--max-request-bytes"),
                warning -> assertThat(warning).contains("3 puts", "--max-txn-ops"),
                warning -> assertThat(warning).contains("3 voters", "has 1"), warning -> assertThat(warning).contains("may grow to 2 GiB"),
                warning -> assertThat(warning).contains("uses TLS"), warning -> assertThat(warning).contains("NOSPACE"));
    }

    /// Returns the step and the detail.
    private String dryRun(boolean skipsClients, SourceMember.SourceUse... reported) {
        if (reported.length > 0) {
            uses.clear();
            uses.addAll(List.of(reported));
        }
        apply(new FollowCommand.RequestSwitch(1L << 40, true, skipsClients, 3_000));
        FollowStatus.SwitchStatus last = run("polls").lastSwitch();
        return last.step() + ": " + last.detail();
    }

    @Test
    void aSwitchImportsTheUsersOfEtcd34Again() {
        version = "3.4.37";
        hasSpaceAlarm = false;
        users = new ImportedUsers(false, 4, List.of(), List.of());
        assertThat(dryRun(true)).startsWith("ready: ");
        assertThat(store.auth().revision()).isEqualTo(4);
        assertThat(driver.status().warnings()).anyMatch(warning -> warning.contains("change none during the switch"));
    }

    @Test
    void clientsThatCannotBeCheckedPreventASwitch() {
        assertThat(dryRun(true)).startsWith("refused: the source has the alarm NOSPACE");
        hasSpaceAlarm = false;
        assertThat(dryRun(false)).startsWith("refused: the source has 3 voters, but --follow leads to 2").contains("--skip-client-check");
        voters = 2;
        assertThat(dryRun(false)).startsWith("ready: ").endsWith("no other client uses it");
        down = URLS.getLast();
        assertThat(dryRun(false)).startsWith("refused: the source's clients cannot be checked");
        assertThat(dryRun(true)).startsWith("ready: ").endsWith("its clients were not checked");
    }

    @Test
    void onlyLastingStreamsBeyondTheCopysWatchAreClients() {
        hasSpaceAlarm = false;
        voters = 2;
        SourceMember.SourceUse idle = new SourceMember.SourceUse(5, 0, 0, 0);
        assertThat(dryRun(false, new SourceMember.SourceUse(5, 4, 2, 0), idle)).startsWith("ready: ");
        assertThat(dryRun(false, new SourceMember.SourceUse(5, 1, 0, 0))).contains("refused: ", "watches: 1, keep-alives: 0");
        assertThat(dryRun(false, new SourceMember.SourceUse(5, 0, 1, 0))).contains("refused: ", "watches: 0, keep-alives: 2");
    }

    @Test
    void theQuotaInTheMetricsCountsIfTheStatusHasNone() {
        hasSpaceAlarm = false;
        voters = 2;
        quotaBytes = 0;
        assertThat(dryRun(false, new SourceMember.SourceUse(5, 0, 0, 1_100))).contains("refused: ", "has 1000 bytes", "quota is 1100");
    }

    @Test
    void aCopyThatLagsDoesNotSwitch() {
        hasSpaceAlarm = false;
        writesAfterHash = 1;
        assertThat(dryRun(true)).startsWith("refused: the copy lags by more than 200 ms");
    }

    @Test
    void aVerificationAvoidsTheMemberWhoseEventsForwardedWritesAwait() {
        // the first watch ends, and the second one moves to the next URL
        start(List.of(URLS.getFirst(), "https://watched", URLS.getLast()));
        run("events");
        apply(new FollowCommand.RequestVerification());
        run("polls");
        assertThat(calls).containsExactly("hash " + URLS.getLast());
    }

    private final class LocalHost implements CopyHost {
        private final ArrayDeque<Runnable> unanswered = new ArrayDeque<>();

        @Override
        public long leadingTerm() {
            return 1;
        }

        @Override
        public StoreState state() {
            return store.publish();
        }

        @Override
        public StoreView store() {
            store.publish();
            return store.view();
        }

        @Override
        public int voters() {
            return 1;
        }

        @Override
        public LeaseHolds heldLeases() {
            return new LeaseHolds();
        }

        @Override
        public CompletableFuture<Outcome> propose(FollowCommand command) {
            if (isDiskFull) {
                return CompletableFuture.completedFuture(new Outcome(Failure.notApplied(ErrorCode.NO_SPACE, "the disk is full"), null));
            }
            WriteResult result = ((ApplyResult.AppliedWrite) apply(command)).result();
            // like a commit, it completes only while the driver waits
            CompletableFuture<Outcome> outcome = new CompletableFuture<>();
            unanswered.add(() -> outcome.complete(result instanceof WriteResult.WriteRefused refused
                    ? new Outcome(KeyWriteReply.failure(refused), refused.refusal())
                    : Outcome.APPLIED));
            return outcome;
        }

        @Override
        public Outcome await(CompletableFuture<Outcome> proposed) {
            while (!proposed.isDone()) {
                unanswered.remove().run();
            }
            return proposed.join();
        }
    }

    private final class ScriptedMember implements SourceMember {
        private final String url;

        ScriptedMember(String url) {
            this.url = url;
        }

        @Override
        public Facts facts() {
            return new Facts(7, URLS.indexOf(url) + 1, version, url.equals(URLS.getFirst()), 1_000, quotaBytes, hasSpaceAlarm, List.of());
        }

        @Override
        public Facts refresh() {
            return facts();
        }

        @Override
        public int voters() {
            return voters;
        }

        @Override
        public long revision() {
            return url.equals(damaged) ? 1 : sourceRevision;
        }

        @Override
        public long compactedAbove(long revision) {
            return 0;
        }

        @Override
        public List<Long> leases() {
            return List.of(9L);
        }

        @Override
        public SourceLease lease(long id) {
            return new SourceLease(leaseSeconds, leaseSeconds);
        }

        @Override
        public long keyCount() {
            throw new AssertionError("only a switch counts the keys");
        }

        @Override
        public SourceUse use() {
            return uses.size() > 1 ? uses.remove() : uses.element();
        }

        @Override
        public SourceChanges changes() {
            throw new AssertionError("a standby never changes its source");
        }

        @Override
        public List<KeyValue> firstEvents(long revision) {
            throw new AssertionError("only a switched copy looks for stray writes");
        }

        @Override
        public AuthVersion authVersion() {
            if (hasBug) {
                throw new IllegalStateException("a bug");
            }
            return version.startsWith("3.4") ? null : new AuthVersion(users.isEnabled(), users.revision());
        }

        @Override
        public ImportedUsers users() {
            return users;
        }

        @Override
        public KeysHash hash() {
            calls.add("hash " + url);
            sourceRevision += writesAfterHash;
            return new KeysHash(url.equals(damaged) ? 43 : 42, sourceRevision - writesAfterHash, 0);
        }

        @Override
        public EventStream watch(long firstRevision) {
            ArrayDeque<Response> left = new ArrayDeque<>(
                    url.equals(damaged) ? List.of(new Response(List.of(created("x", 9, 1)), false, 0)) : watch);
            return new EventStream() {
                @Override
                public Response next() throws SourceException {
                    if (left.isEmpty()) {
                        throw new SourceException(SourceFault.UNREACHABLE, "the watch has ended");
                    }
                    Response all = left.remove();
                    return new Response(all.events().stream().filter(event -> event.modRevision() >= firstRevision).toList(), false,
                            all.compacted());
                }

                @Override
                public void cancel() {}

                @Override
                public void close() {}
            };
        }

        @Override
        public void close() {}
    }
}
