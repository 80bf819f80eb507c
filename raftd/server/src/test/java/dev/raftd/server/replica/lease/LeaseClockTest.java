package dev.raftd.server.replica.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.LeaseCheckpoints;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class LeaseClockTest {
    private static final int TICKS_PER_SECOND = 10;
    private static final int RETRY_TICKS = 5;
    private final LeaseClock clock = new LeaseClock(new LeaseClock.Timing(100, RETRY_TICKS, 0));
    private final Lease lease = new Lease(7, 2, 1);

    private void leadAndGrant(List<Lease> leases) {
        clock.lead(1, List.of(), LeaseCheckpoints.NONE);
        leases.forEach(clock::granted);
    }

    @Test
    void aLeaseExpiresAfterItsTtl() {
        clock.ticked(100);
        leadAndGrant(List.of(lease));
        assertThat(clock.ticked(100 + 2 * TICKS_PER_SECOND)).isEmpty();
        assertThat(clock.ticked(101 + 2 * TICKS_PER_SECOND)).containsExactly(lease);
    }

    @Test
    void aRenewalExtendsTheLeaseFromTheTimeOfTheRequest() {
        leadAndGrant(List.of(lease));
        assertThat(clock.renew(7, 15)).isTrue();
        assertThat(clock.ticked(35)).isEmpty();
        assertThat(clock.renew(7, 10)).as("an older request does not shorten the lease").isTrue();
        assertThat(clock.ticked(35)).isEmpty();
        assertThat(clock.ticked(36)).containsExactly(lease);
    }

    @Test
    void aHeldLeaseExpiresOnlyAfterItsRelease() {
        Lease other = new Lease(8, 2, 2);
        leadAndGrant(List.of(lease, other));
        clock.holds().release(7);
        assertThat(clock.ticked(21, lease::equals)).as("a release before the deadline does not count").containsExactly(other);
        clock.ended(8);
        assertThat(clock.ticked(100, lease::equals)).isEmpty();
        assertThat(clock.holds().waiting()).containsExactly(7L);
        assertThat(clock.time(7)).isEqualTo(new LeaseTime(7, 2, 0));
        clock.holds().release(7);
        assertThat(clock.holds().waiting()).isEmpty();
        assertThat(clock.ticked(103, lease::equals)).containsExactly(lease);
        assertThat(clock.ticked(103 + RETRY_TICKS, lease::equals)).as("the retry needs no release").containsExactly(lease);
    }

    @Test
    void aRenewalOfAHeldLeaseCancelsItsRelease() {
        leadAndGrant(List.of(lease));
        clock.ticked(21, lease::equals);
        clock.holds().release(7);
        assertThat(clock.renew(7, 21)).isTrue();
        assertThat(clock.ticked(41, lease::equals)).isEmpty();
        assertThat(clock.holds().waiting()).isEmpty();
        assertThat(clock.ticked(42, lease::equals)).isEmpty();
        assertThat(clock.holds().waiting()).containsExactly(7L);
    }

    @Test
    void aReleaseEndsWithItsLeaseAndWithTheLeadership() {
        leadAndGrant(List.of(lease));
        clock.ticked(21, lease::equals);
        clock.holds().release(7);
        clock.ended(7);
        clock.granted(lease);
        assertThat(clock.ticked(100, lease::equals)).isEmpty();
        clock.holds().release(7);
        clock.lead(2, List.of(lease), LeaseCheckpoints.NONE);
        assertThat(clock.ticked(200, lease::equals)).isEmpty();
        assertThat(clock.holds().waiting()).containsExactly(7L);
        clock.follow();
        assertThat(clock.holds().waiting()).isEmpty();
    }

    @Test
    void anExpiredLeaseCannotBeRenewed() {
        leadAndGrant(List.of(lease));
        clock.ticked(21);
        assertThat(clock.renew(7, 21)).isFalse();
        assertThat(clock.time(7)).isNull();
    }

    @Test
    void theExpiryIsProposedAgainUntilItIsApplied() {
        leadAndGrant(List.of(lease));
        assertThat(clock.ticked(21)).containsExactly(lease);
        assertThat(clock.ticked(21 + RETRY_TICKS - 1)).isEmpty();
        assertThat(clock.ticked(21 + RETRY_TICKS)).containsExactly(lease);
        clock.ended(7);
        assertThat(clock.ticked(1_000)).isEmpty();
    }

    @Test
    void aNewLeaderGrantsTheFullTtlAndAnElectionTimeout() {
        leadAndGrant(List.of(lease));
        clock.follow();
        assertThat(clock.ticked(1_000)).isEmpty();
        assertThat(clock.renew(7, 1_000)).isFalse();
        clock.lead(2, List.of(lease), LeaseCheckpoints.NONE);
        clock.ticked(1_005);
        assertThat(clock.time(7)).isEqualTo(new LeaseTime(7, 2, 1));
        assertThat(clock.ticked(1_020 + RETRY_TICKS)).isEmpty();
        assertThat(clock.ticked(1_021 + RETRY_TICKS)).containsExactly(lease);
    }

    @Test
    void aNewLeaderContinuesFromACheckpoint() {
        clock.lead(2, List.of(lease), new LeaseCheckpoints(9_000, Map.of(7L, 9_300L)));
        assertThat(clock.ticked(3 + RETRY_TICKS)).isEmpty();
        assertThat(clock.ticked(4 + RETRY_TICKS)).containsExactly(lease);
    }

    @Test
    void theRemainingTimeIsLessThanTheTimeToLive() {
        leadAndGrant(List.of());
        clock.granted(lease);
        assertThat(clock.time(7)).isEqualTo(new LeaseTime(7, 2, 1));
    }

    @Test
    void expiriesInFlightAreLimitedAndRetried() {
        List<Lease> leases = LongStream.rangeClosed(1, 1_002).mapToObj(id -> new Lease(id, 2, id)).toList();
        leadAndGrant(leases);
        assertThat(clock.ticked(21).size()).isEqualTo(1_000);
        assertThat(clock.ticked(22)).isEmpty();
        assertThat(clock.ticked(21 + RETRY_TICKS)).isEqualTo(leases.subList(0, 1_000));
        assertThat(clock.renew(1_000, 21)).isFalse();
        clock.ended(1);
        assertThat(clock.ticked(21 + RETRY_TICKS)).containsExactly(leases.get(1_000));
    }
}
