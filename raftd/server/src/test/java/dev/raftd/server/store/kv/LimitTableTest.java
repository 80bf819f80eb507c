package dev.raftd.server.store.kv;

import static dev.raftd.server.store.kv.StoreDriver.delete;
import static dev.raftd.server.store.kv.StoreDriver.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.Limit;
import dev.raftd.raftpb.CodecException;
import dev.raftd.server.store.kv.CommandCodec.DecodedEntry;
import dev.raftd.server.store.kv.LimitCommand.RemoveLimit;
import dev.raftd.server.store.kv.LimitCommand.SetLimit;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LimitTableTest {
    private static final Limit JOBS = Limit.ofPrefix(Bytes.utf8("jobs/"));
    private static final Limit BATCH = Limit.ofClient("batch", "loader");
    private static final String VALUE = "v".repeat(1_000);

    private final StoreDriver driver = new StoreDriver();

    @BeforeEach
    void raiseLevel() {
        driver.level = FormatLevel.LIMITS;
    }

    private static List<Limit> limits(KvStore store) {
        try (StoreView view = new StoreDriver(store).view()) {
            return view.limits();
        }
    }

    private void quota(long bytes) {
        driver.applied(new SetLimit(JOBS.allowing(null, null, bytes)));
    }

    private static Write both(Write first, Write second) {
        return new Write(List.of(), List.of(first, second), List.of());
    }

    @Test
    void aQuotaCountsExistingKeysAndRejectsOnlyGrowthOfItsPrefix() {
        driver.applied(put("jobs/a", VALUE));
        driver.applied(put("jobs/b", VALUE));
        long used = driver.store.publish().usage().liveBytes();
        quota(used);

        assertThat(driver.apply(both(put("other", "v"), put("jobs/c", "")))).isEqualTo(
                new WriteResult.WriteRefused(3, StoreRefusal.PREFIX_QUOTA, null, JOBS.allowing(null, null, used).withUsedBytes(used)));
        assertThat(driver.refusal(put("jobs/a", VALUE + "v"))).isEqualTo(StoreRefusal.PREFIX_QUOTA);
        assertThat(driver.refusal(put("jobs", VALUE))).isNull();
        assertThat(driver.refusal(put("jobs0", VALUE))).isNull();
        assertThat(driver.refusal(both(put("jobs/c", VALUE), delete("jobs/b")))).isNull();
        assertThat(driver.store.publish().spaceAlarm()).isFalse();
    }

    @Test
    void aPrefixAboveItsQuotaCanBeOverwrittenAndShrunk() {
        driver.applied(put("jobs/a", VALUE));
        quota(1);

        assertThat(driver.refusal(put("jobs/a", VALUE))).isNull();
        assertThat(driver.refusal(put("jobs/a", "short"))).isNull();
        assertThat(driver.refusal(delete("jobs/a"))).isNull();
        assertThat(driver.refusal(put("jobs/a", ""))).isEqualTo(StoreRefusal.PREFIX_QUOTA);
    }

    @Test
    void aRepeatedWriteKeepsItsResultWhenTheQuotaChanges() {
        RequestId accepted = new RequestId.IdempotencyKey(Bytes.utf8("accepted"));
        RequestId refused = new RequestId.IdempotencyKey(Bytes.utf8("refused"));
        WriteResult first = driver.write(put("jobs/a", VALUE), accepted).result();
        quota(0);
        driver.write(put("jobs/b", VALUE), refused);
        assertThat(driver.write(put("jobs/a", VALUE), accepted).result()).isEqualTo(first);
        driver.applied(new RemoveLimit(JOBS));

        assertThat(driver.write(put("jobs/b", VALUE), refused).result())
                .isEqualTo(new WriteResult.WriteRefused(2, StoreRefusal.PREFIX_QUOTA));
    }

    @Test
    void settingALimitKeepsTheNumbersThatItDoesNotName() {
        driver.applied(new SetLimit(JOBS.allowing(5L, null, null)));
        driver.applied(new SetLimit(BATCH.allowing(1L, 2L, null)));
        driver.applied(new SetLimit(BATCH.allowing(0L, null, 3L)));
        assertThat(limits(driver.store)).containsExactly(BATCH.allowing(0L, 2L, 3L), JOBS.allowing(5L, null, null))
                .isEqualTo(driver.store.limits());

        assertThat(driver.refusal(new RemoveLimit(Limit.ofClient("batch", null)))).isEqualTo(StoreRefusal.LIMIT_NOT_FOUND);
        driver.applied(new RemoveLimit(BATCH));
        assertThat(limits(driver.store)).containsExactly(JOBS.allowing(5L, null, null)).isEqualTo(driver.store.limits());
    }

    @Test
    void theNumberOfLimitsIsBounded() {
        for (int i = 0; i < LimitTable.LIMITS_MAX; i++) {
            driver.applied(new SetLimit(Limit.ofClient("c" + i, null).allowing(1L, null, null)));
        }
        assertThat(driver.refusal(new SetLimit(JOBS.allowing(1L, null, null)))).isEqualTo(StoreRefusal.TOO_MANY_LIMITS);
        assertThat(driver.refusal(new SetLimit(Limit.ofClient("c0", null).allowing(2L, null, null)))).isNull();
    }

    @Test
    void limitsAreHashedAndSurviveSnapshotsAndANewCluster() throws CodecException {
        StoreDriver other = new StoreDriver();
        other.level = FormatLevel.LIMITS;
        other.applied(new SetLimit(JOBS.allowing(null, null, 11L)));
        quota(10);
        assertThat(driver.store.hash()).isNotEqualTo(other.store.hash());

        KvStore loaded = StoreDriver.decode(StoreDriver.snapshot(driver.store), 7);
        for (KvStore store : List.of(loaded, FoundingStore.of(loaded, List.of(), 1_000, true))) {
            assertThat(store.publish().level()).isEqualTo(FormatLevel.LIMITS);
            assertThat(store.limits()).containsExactly(JOBS.allowing(null, null, 10L));
            assertThat(new StoreDriver(store).refusal(put("jobs/a", VALUE))).isEqualTo(StoreRefusal.PREFIX_QUOTA);
        }
    }

    /// Members differ in when they load a snapshot and in how far their compaction is.
    @Test
    void membersRejectTheSameWritesAndThePrefixStaysWithinItsQuota() throws CodecException {
        Random random = new Random(1);
        long quota = 40_000;
        quota(quota);
        KvStore other = StoreDriver.decode(StoreDriver.snapshot(driver.store), 64);
        int refusals = 0;
        for (int i = 1; i <= 5_000; i++) {
            String key = (random.nextInt(4) == 0 ? "k" : "jobs/") + random.nextInt(400);
            Command command = i % 300 == 0
                    ? new Command.Compact(driver.store.revision())
                    : random.nextInt(5) == 0 ? delete(key) : put(key, "v".repeat(random.nextInt(400)));
            StoreRefusal refusal = driver.refusal(command);
            driver.store.continueCompaction(3);
            assertThat(new StoreDriver(other).refusal(command)).isEqualTo(refusal);
            assertThat(other.hash()).isEqualTo(driver.store.hash());
            refusals += refusal == StoreRefusal.PREFIX_QUOTA ? 1 : 0;
            other = i % 700 == 0 ? StoreDriver.decode(StoreDriver.snapshot(other), 4_096) : other;
        }
        long[] used = {0};
        try (StoreView view = driver.view()) {
            view.scan(RangeQuery.of(KeyRange.prefix(Bytes.utf8("jobs/")))).forEach(version -> used[0] += version.size());
        }
        assertThat(refusals).isGreaterThan(100);
        assertThat(used[0]).isBetween(quota / 2, quota).isEqualTo(limits(other).getFirst().usedBytes());
    }

    @Test
    void commandsOnLimitsHaveFormatFour() {
        for (Command command : List.of(new SetLimit(BATCH.allowing(1L, 0L, Long.MAX_VALUE)),
                new RemoveLimit(Limit.ofPrefix(Bytes.EMPTY)))) {
            Proposal proposal = new Proposal(new ProposalOrigin(1, 1, 1), new Requester.User("root", 1), null, command);
            assertThat(CommandCodec.decode(CommandCodec.encode(proposal, 4))).isEqualTo(new DecodedEntry.DecodedCommand(proposal, 0, 4));
        }
        assertThat(CommandText.of(new SetLimit(Limit.ofClient("a\nb", "c").allowing(1L, null, 3L))))
                .isEqualTo("limit set client \"a\\nb\" with agent \"c\" rate 1 bytes 3");
    }

    @Test
    void theEstimateOfAWriteEqualsItsGrowth() {
        for (Write write : List.of(put("jobs/a", VALUE), put("jobs/b", "v"), put("jobs/a", "short"),
                both(put("k", VALUE), Write.of(new Operation.Delete(KeyRange.prefix(Bytes.utf8("jobs/")), false))))) {
            long before = driver.store.publish().usage().liveBytes();
            WriteGrowth growth;
            try (StoreView view = driver.view()) {
                growth = WriteGrowth.of(write, view);
            }
            assertThat(driver.write(write, null).grownBytes()).isEqualTo(growth.netBytes())
                    .isEqualTo(driver.store.publish().usage().liveBytes() - before);
        }
    }
}
