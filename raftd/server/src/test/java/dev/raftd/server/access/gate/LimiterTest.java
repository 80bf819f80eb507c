package dev.raftd.server.access.gate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.ClientId;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Limit;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.ApplyResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.LimitCommand;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LimiterTest {
    private static final ClientId BATCH = new ClientId("10.0.0.7", "loader/1.2");
    private static final ClientId OTHER = new ClientId("10.0.0.7", "etcdctl");
    private static final Limit OF_BATCH = Limit.ofClient("10.0.0.7", "loader");
    private static final Limit OF_JOBS = Limit.ofPrefix(Bytes.utf8("jobs/"));

    private final KvStore store = new KvStore();
    private long nowNanos;
    private boolean endedUnderLock;
    private final List<Runnable> background = new ArrayList<>();
    private final Limiter limiter = new Limiter(store::limits, store::view, () -> nowNanos, background::add);
    private final List<Failure> ended = new ArrayList<>();

    private final class TestWatch implements Limiter.LimitedWatch {
        private final ClientId client;

        TestWatch(ClientId client) {
            this.client = client;
        }

        @Override
        public ClientId client() {
            return client;
        }

        @Override
        public KeyRange keys() {
            return KeyRange.of(Bytes.utf8("jobs/1"));
        }

        @Override
        public void end(Failure refusal) {
            ended.add(refusal);
            endedUnderLock |= Thread.holdsLock(limiter);
        }
    }

    private CommandResult apply(Command command) {
        return apply(command, null);
    }

    private CommandResult apply(Command command, @Nullable RequestId id) {
        long index = store.appliedIndex() + 1;
        byte[] data = CommandCodec.encode(new Proposal(new ProposalOrigin(1, 1, index), id, command));
        ApplyResult.AppliedWrite applied = (ApplyResult.AppliedWrite) store.apply(new Entry(1, index, EntryType.NORMAL, data));
        store.publish();
        return new CommandResult(index, 1, applied.result(), applied.grownBytes());
    }

    private void set(Limit limit) {
        apply(new LimitCommand.SetLimit(limit));
    }

    /// How many of 100 reads pass.
    private long reads(ClientId client, String prefix) {
        Action action = new Action.ReadKeys(KeyRange.prefix(Bytes.utf8(prefix)));
        return IntStream.range(0, 100).filter(_ -> limiter.admitRead(client, action) == null).count();
    }

    private @Nullable Reply<CommandResult> admit(Command command) {
        return limiter.admitWrite(BATCH, new Action.Run(command), true, _ -> {});
    }

    private boolean write(Command command) {
        Reply<CommandResult> admitted = admit(command);
        if (admitted != null) {
            admitted.ok(apply(command));
        }
        return admitted != null;
    }

    private static Write put(String key) {
        return Write.put(Bytes.utf8(key), Bytes.of(new byte[1_000]));
    }

    @Test
    void aRateAllowsABurstOfOneSecond() {
        assertThat(reads(BATCH, "k")).isEqualTo(100);
        set(OF_BATCH.allowing(10L, null, null));
        assertThat(reads(BATCH, "k")).isEqualTo(10);
        assertThat(reads(OTHER, "k")).isEqualTo(100);
        nowNanos += Duration.ofMillis(350).toNanos();
        assertThat(reads(BATCH, "k")).isEqualTo(3);
        set(OF_JOBS.allowing(1L, null, null));
        assertThat(reads(BATCH, "k")).as("after another limit has changed").isZero();
        nowNanos += Duration.ofHours(1).toNanos();
        assertThat(reads(BATCH, "k")).isEqualTo(10);
        apply(new LimitCommand.RemoveLimit(OF_BATCH));
        assertThat(reads(BATCH, "k")).isEqualTo(100);
    }

    @Test
    void aRefusedRequestUsesNothingOfAnotherLimit() {
        set(OF_BATCH.allowing(2L, null, null));
        set(OF_JOBS.allowing(10L, null, null));
        assertThat(reads(BATCH, "jobs/a")).isEqualTo(2);
        assertThat(reads(OTHER, "jobs/")).isEqualTo(8);
        assertThat(reads(OTHER, "j")).as("a range that starts outside the prefix").isEqualTo(100);
    }

    @Test
    void onlyKeysAndNewLeasesAreLimited() {
        set(OF_BATCH.allowing(0L, null, null));
        assertThat(Stream.of(put("k"), new Command.GrantLease(1, 60))).noneMatch(this::write);
        assertThat(Stream.of(new Command.RevokeLease(1), new Command.Compact(1), new Command.OpenSession())).allMatch(this::write);
        assertThat(Action.Administration.values()).allMatch(action -> limiter.admitRead(BATCH, action) == null);
        assertThat(write(new LimitCommand.RemoveLimit(OF_BATCH))).isTrue();
    }

    @Test
    void aClientMayGrowTheDataByItsQuotaInEachHour() {
        set(OF_BATCH.allowing(null, null, 2_500L));
        assertThat(Stream.of("a", "b", "c", "a").map(key -> write(put(key)))).containsExactly(true, true, false, true);
        assertThat(write(Write.delete(Bytes.utf8("a")))).isTrue();
        assertThat(Stream.of("c", "d").map(key -> write(put(key)))).containsExactly(true, false);
        nowNanos += Duration.ofMinutes(59).toNanos();
        assertThat(write(put("d"))).isFalse();
        nowNanos += Duration.ofMinutes(1).toNanos();
        assertThat(Stream.of("d", "e", "f").map(key -> write(put(key)))).containsExactly(true, true, false);
        assertThat(store.openViews()).isZero();
    }

    private static Write all(Operation... operations) {
        return new Write(List.of(), List.of(operations), List.of());
    }

    private static Write delete(String key) {
        return Write.delete(Bytes.utf8(key));
    }

    @Test
    void aDeletionPaysForOneKey() {
        set(OF_BATCH.allowing(null, null, 1_500L));
        assertThat(write(put("a"))).isTrue();
        assertThat(write(all(delete("a"), delete("a"), put("b"), put("c")))).isFalse();
        assertThat(write(all(new Operation.Delete(KeyRange.ALL, false), put("a"), put("b")))).isFalse();
        assertThat(write(all(delete("a"), delete("a"), put("b")))).isTrue();
        assertThat(write(put("c"))).isFalse();

        assertThat(admit(all(delete("b"), put("c")))).isNotNull();
        assertThat(admit(all(delete("b"), put("d")))).as("while the first is pending").isNull();
    }

    @Test
    void aRepeatedDeletionGivesNothingBack() {
        set(OF_BATCH.allowing(null, null, 1_500L));
        RequestId id = new RequestId.IdempotencyKey(Bytes.utf8("once"));
        admit(delete("a")).ok(apply(delete("a"), id));
        assertThat(write(put("a"))).isTrue();
        admit(delete("a")).ok(apply(delete("a"), id));
        assertThat(write(put("b"))).isFalse();
    }

    @Test
    void concurrentOverwritesAndDeletesPassAboveTheQuota() {
        set(OF_BATCH.allowing(null, null, 5_000L));
        assertThat(write(all(put("a"), put("b"), put("c")))).isTrue();
        set(OF_BATCH.allowing(null, null, 0L));
        assertThat(Stream.of(put("a"), put("a"), delete("b"), put("a")).map(this::admit)).doesNotContainNull();
        assertThat(Stream.of(delete("c"), put("a"))).allMatch(this::write);
    }

    private static Write randomWrite(Random random, int depth) {
        Supplier<Bytes> key = () -> Bytes.utf8("k" + random.nextInt(8));
        Supplier<Operation> operation = () -> switch (random.nextInt(depth < 2 ? 12 : 10)) {
            case 0, 1 -> new Operation.Delete(KeyRange.of(key.get()), false);
            case 2 -> new Operation.Delete(new KeyRange(key.get(), random.nextBoolean() ? key.get() : Bytes.EMPTY), false);
            case 3 -> new Operation.Put(key.get(), null, 0L, false);
            case 10, 11 -> randomWrite(random, depth + 1);
            default -> new Operation.Put(key.get(), Bytes.of(new byte[500 * random.nextInt(3)]), random.nextLong(2), false);
        };
        Compare exists = new Compare(KeyRange.of(key.get()), Compare.Relation.GREATER, new Compare.VersionOperand(0));
        return new Write(random.nextInt(3) == 0 ? List.of(exists) : List.of(),
                Stream.generate(operation).limit(random.nextInt(1, 4)).toList(),
                Stream.generate(operation).limit(random.nextInt(3)).toList());
    }

    private long keyBytes() {
        try (StoreView view = store.view()) {
            return IntStream.range(0, 8).mapToObj(i -> view.version(Bytes.utf8("k" + i), view.revision())).filter(Objects::nonNull)
                    .mapToLong(version -> 88L + version.keySize() + version.valueSize()).sum();
        }
    }

    /// The only client has added exactly the present keys, and those that were deleted with their lease.
    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "3, 3", "4, 8"})
    @Tag("full")
    @Tag("gate")
    void writesInAnyOrderStayWithinTheQuotaAndLeaveExactlyTheRest(long seed, int pendingMax) {
        Random random = new Random(seed);
        long quota = 3_000;
        set(OF_BATCH.allowing(null, null, quota));
        List<Runnable> pending = new ArrayList<>();
        for (int round = 0; round < 100; round++) {
            apply(new Command.GrantLease(1, 60));
            for (int step = 0; step < 300 || !pending.isEmpty(); step++) {
                Write write = randomWrite(random, 0);
                Reply<CommandResult> reply = step < 300 && WriteCheck.of(write, 128) == null ? admit(write) : null;
                if (reply != null) {
                    pending.add(() -> reply.ok(apply(write)));
                }
                if (pending.size() == pendingMax || (!pending.isEmpty() && random.nextInt(8) == 0)) {
                    pending.remove(random.nextInt(pending.size())).run();
                    assertThat(keyBytes()).as("round %d, step %d", round, step).isLessThanOrEqualTo(3_000);
                }
            }
            // a key of one character takes 89 bytes besides its value
            set(OF_BATCH.allowing(null, null, quota + 89));
            int room = (int) (3_000 - keyBytes());
            assertThat(admit(Write.put(Bytes.utf8("z"), Bytes.of(new byte[room + 1])))).isNull();
            admit(Write.put(Bytes.utf8("z"), Bytes.of(new byte[room]))).failed(Failure.overloaded());
            quota -= apply(new Command.RevokeLease(1)).grownBytes();
            set(OF_BATCH.allowing(null, null, quota));
        }
    }

    @Test
    void aWriteHoldsItsBytesUntilItIsKnownNotToBeApplied() {
        set(OF_BATCH.allowing(null, null, 1_500L));
        assertThat(write(put("a").ifRevision(Bytes.utf8("a"), 99))).isTrue();
        Reply<CommandResult> pending = admit(put("a"));
        assertThat(admit(put("b"))).isNull();
        pending.failed(Failure.overloaded());
        admit(put("b")).failed(Failure.unknown(ErrorCode.TIMEOUT, "late"));
        assertThat(admit(put("c"))).isNull();
    }

    @Test
    void aClosedWatchMakesRoomForOneMore() {
        set(OF_JOBS.allowing(null, 2L, null));
        TestWatch first = new TestWatch(BATCH);
        assertThat(limiter.acquire(first)).isNull();
        assertThat(limiter.acquire(new TestWatch(OTHER))).isNull();
        assertThat(limiter.acquire(new TestWatch(OTHER)))
                .isEqualTo(Failure.notApplied(ErrorCode.TOO_MANY_WATCHES, "prefix \"jobs/\" is limited to 2 watches on each member"));
        limiter.release(first);
        limiter.release(first);
        assertThat(limiter.acquire(new TestWatch(OTHER))).isNull();
        assertThat(limiter.acquire(new TestWatch(OTHER))).isNotNull();
        assertThat(ended).isEmpty();
    }

    @Test
    void manyWatchesAreEndedInTheBackgroundWithoutTheLock() {
        List<TestWatch> watches = Stream.generate(() -> new TestWatch(BATCH)).limit(2_000).toList();
        watches.forEach(limiter::acquire);
        set(OF_BATCH.allowing(null, 100L, null));
        limiter.tick();
        assertThat(ended).isEmpty();

        watches.subList(0, 400).forEach(limiter::release);
        background.forEach(Runnable::run);
        assertThat(ended).hasSize(1_500);
        assertThat(endedUnderLock).isFalse();
        assertThat(limiter.acquire(new TestWatch(BATCH))).isNotNull();
    }

    @Test
    void aLowerLimitEndsTheDifference() {
        set(OF_BATCH.allowing(null, 5L, null));
        Stream.generate(() -> new TestWatch(BATCH)).limit(5).forEach(limiter::acquire);
        set(OF_BATCH.allowing(null, 2L, null));
        limiter.tick();
        assertThat(ended).hasSize(3);
    }

    @Test
    void aNewLimitEndsTheWatchesAboveIt() {
        for (int i = 0; i < 10; i++) {
            assertThat(limiter.acquire(new TestWatch(BATCH))).isNull();
            assertThat(limiter.acquire(new TestWatch(OTHER))).isNull();
        }
        set(OF_BATCH.allowing(null, 4L, null));
        assertThat(limiter.acquire(new TestWatch(BATCH))).isNotNull();
        assertThat(ended).hasSize(6).allMatch(refusal -> refusal.code() == ErrorCode.TOO_MANY_WATCHES);

        set(OF_BATCH.allowing(null, 5L, null));
        assertThat(limiter.acquire(new TestWatch(BATCH))).isNull();
        assertThat(limiter.acquire(new TestWatch(BATCH))).isNotNull();
        assertThat(ended).hasSize(6);
    }
}
