package dev.raftd.server.base.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ClientId;
import dev.raftd.api.ClientRoom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

final class ClientMemoryTest {
    private static final int CONNECTION_BYTES = 13 << 10;
    private static final int WATCH_BYTES = 1_000;
    private static final ClientId HEAVY = client("10.0.0.1");
    private static final ClientId OTHER = client("10.0.0.2");

    private final MemoryPlan plan = MemoryPlan.of(MemoryPlan.HEAP_BYTES_MIN);
    private final ClientMemory memory = new Budgets(plan).clients();
    private final List<Long> closed = new ArrayList<>();
    private long connections;

    private static ClientId client(String address) {
        return new ClientId(address, "");
    }

    private boolean connect(ClientId client) {
        long id = ++connections;
        return memory.tryHoldConnection(client, id, CONNECTION_BYTES, () -> closed.add(id)) != null;
    }

    private boolean openStream(ClientId client, long connection) {
        if (!memory.tryAddCall(1)) {
            return false;
        }
        boolean isHeld = memory.tryHoldStream(client, connection) != null;
        if (!isHeld) {
            memory.removeCall();
        }
        return isHeld;
    }

    private static int countUntilRefused(BooleanSupplier attempt) {
        int count = 0;
        while (attempt.getAsBoolean()) {
            count++;
        }
        return count;
    }

    private void assertOthersHaveRoom() {
        assertThat(connect(OTHER)).isTrue();
        assertThat(openStream(OTHER, connections)).isTrue();
        assertThat(memory.tryHoldWatch(OTHER, connections, WATCH_BYTES)).isNotNull();
        assertThat(countUntilRefused(() -> memory.tryAddCall(1_000))).as("concurrent calls of a busy connection").isGreaterThan(500);
        assertThat(memory.tryAddCall(1)).isTrue();
    }

    @Test
    void theStreamsOfOneConnectionLeaveRoomForOthers() {
        assertThat(countUntilRefused(() -> openStream(HEAVY, 0))).isGreaterThan(50_000);
        assertOthersHaveRoom();
    }

    @Test
    void theWatchesOfOneConnectionLeaveRoomForOtherConnectionsOfItsClient() {
        countUntilRefused(() -> memory.tryHoldWatch(HEAVY, 0, WATCH_BYTES) != null);
        assertThat(connect(HEAVY)).isTrue();
        assertThat(memory.tryHoldWatch(HEAVY, connections, WATCH_BYTES)).isNotNull();
        assertOthersHaveRoom();
    }

    @Test
    void theConnectionsOfOneAddressLeaveRoomForOthers() {
        countUntilRefused(() -> connect(HEAVY));
        assertOthersHaveRoom();
    }

    @Test
    void aBurstOfShortCallsLeavesRoomForOthers() {
        countUntilRefused(() -> memory.tryAddCall(1_000));
        assertThat(connect(OTHER)).isTrue();
        assertThat(openStream(OTHER, connections)).isTrue();
        assertThat(memory.tryAddCall(1)).isTrue();
    }

    @Test
    void theSmallestHeapHoldsTenThousandConnectionsWithAWatchEach() {
        for (int i = 0; i < 10_000; i++) {
            assertThat(connect(HEAVY) && openStream(HEAVY, connections)).isTrue();
            assertThat(memory.tryHoldWatch(HEAVY, connections, WATCH_BYTES)).isNotNull();
        }
        assertThat(memory.room(1, 20_000, 20_000).largest()).isEqualTo(new ClientRoom.Holder(HEAVY, 10_000, 10_000, 10_000));
    }

    @Test
    void theRoomNamesTheClosestLimit() {
        for (int i = 0; i < 8; i++) {
            connect(HEAVY);
        }
        connect(OTHER);
        ClientRoom.Holder heavy = new ClientRoom.Holder(HEAVY, 8, 0, 0);
        assertThat(memory.room(1, 10, 100)).isEqualTo(new ClientRoom(1, ClientRoom.CONNECTIONS, 9, 10, heavy));
        assertThat(memory.room(1, 100, 10)).isEqualTo(new ClientRoom(1, ClientRoom.PER_ADDRESS, 8, 10, heavy));
    }

    @Test
    void aGrowingStoreClosesOnlyTheConnectionsThatNoLongerFit() {
        connect(OTHER);
        connect(HEAVY);
        memory.tryHoldWatch(HEAVY, 2, 100 << 20);
        memory.resize(110 << 20);
        assertThat(closed).isEmpty();
        memory.resize(100 << 20);
        memory.resize(100 << 20);
        assertThat(closed).containsExactly(2L);
    }

    @Test
    void aHoldingIsReleasedOnce() {
        ClientMemory.Holding watch = memory.tryHoldWatch(OTHER, 1, WATCH_BYTES);
        assertThat(List.of(watch.release(), watch.release())).containsExactly(true, false);
        assertThat(memory.budget().used()).isZero();
        assertThat(memory.room(1, 10, 10).largest()).isNull();
    }
}
