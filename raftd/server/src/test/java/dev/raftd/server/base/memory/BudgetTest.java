package dev.raftd.server.base.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class BudgetTest {
    private final Budget budget = new Budget(10);
    private final List<String> granted = new ArrayList<>();

    private Budget.Claim await(String name, long amount) {
        Budget.Claim claim = budget.claim(amount);
        claim.acquire(() -> granted.add(name));
        return claim;
    }

    @Test
    void anAmountBeyondTheLimitIsRefusedAndCounted() {
        assertThat(budget.tryAcquire(7)).isTrue();
        assertThat(budget.tryAcquire(4)).isFalse();
        assertThat(budget.tryAcquire(1, 7)).isFalse();
        assertThat(budget.tryAcquire(3)).isTrue();
        assertThat(budget.used()).isEqualTo(10);
        assertThat(budget.refusals()).isEqualTo(2);
    }

    @Test
    void aSmallClaimDoesNotOvertakeALargeOne() {
        Budget.Claim first = await("first", 6);
        await("large", 8);
        await("small", 1);
        assertThat(granted).containsExactly("first");
        first.release();
        assertThat(granted).containsExactly("first", "large", "small");
    }

    @Test
    void aClaimThatStopsWaitingMakesWayAndReturnsNothing() {
        await("first", 6);
        Budget.Claim large = await("large", 8);
        await("small", 1);
        large.release();
        large.release();
        assertThat(granted).containsExactly("first", "small");
        assertThat(budget.used()).isEqualTo(7);
    }

    @Test
    void aClaimAboveTheLimitRunsAlone() {
        Budget.Claim huge = budget.tryClaim(1_000);
        assertThat(budget.tryClaim(1)).isNull();
        huge.release();
        assertThat(budget.used()).isZero();
    }

    @Test
    void manyTasksThatReleaseAtOnceDoNotOverflowTheStack() {
        Budget.Claim first = await("first", 10);
        for (int i = 0; i < 100_000; i++) {
            Budget.Claim claim = budget.claim(10);
            claim.acquire(() -> {
                granted.add("next");
                claim.release();
            });
        }
        first.release();
        assertThat(granted).hasSize(100_001);
    }

    @Test
    void noWaiterIsForgottenAmongThreads() throws InterruptedException {
        CountDownLatch done = new CountDownLatch(20_000);
        try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
            for (int i = 0; i < 20_000; i++) {
                Budget.Claim claim = budget.claim(1 + i % 10);
                threads.execute(() -> claim.acquire(() -> threads.execute(() -> {
                    claim.release();
                    done.countDown();
                })));
            }
            assertThat(done.await(2, TimeUnit.MINUTES)).isTrue();
        }
        assertThat(budget.used()).isZero();
    }
}
