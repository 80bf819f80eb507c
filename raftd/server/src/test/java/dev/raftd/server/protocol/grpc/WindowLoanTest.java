package dev.raftd.server.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.memory.Budget;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class WindowLoanTest {
    private final Budget pool = new Budget(8 * WindowLoan.BYTES_MAX);

    private List<WindowLoan> connect(int count) {
        List<WindowLoan> loans = Stream.generate(() -> new WindowLoan(pool, 0)).limit(count).toList();
        loans.forEach(WindowLoan::offer);
        return loans;
    }

    private static void sendLargeRequest(WindowLoan loan) {
        loan.expect(1_500_000);
        loan.grow();
    }

    private static long largest(List<WindowLoan> loans) {
        return loans.stream().filter(loan -> loan.bytes() == WindowLoan.BYTES_MAX).count();
    }

    @Test
    void idleConnectionsGiveWayAndThePoolLimitsTheOthers() {
        List<WindowLoan> idle = connect(1_000);
        List<WindowLoan> busy = connect(1_000);
        busy.forEach(WindowLoanTest::sendLargeRequest);
        assertThat(List.of(largest(idle), largest(busy))).containsExactly(4L, 4L);

        busy.forEach(WindowLoan::review);
        idle.forEach(WindowLoan::review);
        busy.forEach(WindowLoanTest::sendLargeRequest);
        assertThat(List.of(largest(idle), largest(busy))).containsExactly(0L, 8L);

        busy.forEach(WindowLoan::close);
        assertThat(pool.used()).isZero();
    }

    @Test
    void idleConnectionsLeaveRoomForANewOne() {
        connect(1_000).forEach(WindowLoan::review);
        assertThat(largest(connect(1))).isEqualTo(1);
    }

    @Test
    void anIdleConnectionKeepsItsLoanWhileNoOtherNeedsIt() {
        List<WindowLoan> idle = connect(2);
        idle.forEach(WindowLoan::review);
        idle.forEach(WindowLoan::review);
        assertThat(largest(idle)).isEqualTo(2);
    }

    @Test
    void aBurstOfSmallRequestsGetsALoanButATrickleDoesNot() {
        WindowLoan loan = new WindowLoan(pool, 0);
        for (int second = 0; second < 100; second++) {
            loan.received(10_000);
            loan.measure(TimeUnit.SECONDS.toNanos(second));
            loan.grow();
        }
        assertThat(loan.bytes()).isZero();
        loan.received(ReceiveWindows.BASE_BYTES);
        loan.measure(TimeUnit.SECONDS.toNanos(100));
        loan.grow();
        assertThat(loan.bytes()).isEqualTo(3 * ReceiveWindows.BASE_BYTES);
    }
}
