package dev.raftd.server.lifecycle.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.raftpb.ConfState;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.simulation.disk.SimDisk;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class LogAssemblyTest {
    private List<String> loss;

    private static TestDirectory member(long id) {
        return TestDirectory.of(id, 1, 2, 3);
    }

    /// The keys a to h are the entries 4 to 11.
    private static TestDirectory complete(long id) {
        return member(id).put(2, "a", "b", "c", "d").put(4, "e", "f", "g", "h").writeEach(11);
    }

    private String keys(TestDirectory... directories) throws Exception {
        try (LogAssembly assembly = new LogAssembly()) {
            for (TestDirectory directory : directories) {
                assembly.add(directory.disk);
            }
            LogAssembly.AssembledStore result = assembly.replay();
            loss = result.loss();
            try (StoreView store = result.store().view()) {
                return store.range(RangeQuery.of(KeyRange.ALL)).kvs().stream().map(kv -> kv.key().asUtf8()).collect(Collectors.joining());
            }
        }
    }

    @Test
    void eachEntryComesFromALogInWhichItIsIntact() throws Exception {
        assertThat(keys(complete(1).erase("b"), complete(2).erase("g"), member(3).put(2, "a").writeEach(4))).isEqualTo("abcdefgh");
        assertThat(keys(complete(1).erase("a").erase("h"), complete(2).erase("a").erase("c"), complete(3).erase("h")))
                .isEqualTo("abcdefgh");
        assertThat(loss).isEmpty();
    }

    @Test
    void anEntryThatIsLostEverywhereEndsTheLogAndIsReported() throws Exception {
        assertThat(keys(complete(1).erase("f"), complete(2).erase("f"))).isEqualTo("abcde");
        assertThat(String.join("\n", loss)).contains("lost: indexes 9 to 11", "committed up to 10", "put \"g\"", "put \"h\"");
        assertThat(keys(complete(1).erase("h"))).isEqualTo("abcdefg");
        assertThat(loss.getFirst()).startsWith("lost: indexes 11 to 11");
    }

    @Test
    void aFlippedByteLosesWritesOnlyInsideAnEntryAndNeverSilently() throws Exception {
        TestDirectory damaged = complete(1);
        int losses = 0;
        for (var file : damaged.disk.subdirectory("wal").list()) {
            for (int offset = 0; offset < file.sizeBytes(); offset += 4) {
                String keys = keys(damaged.flip("wal", file.name(), offset));
                assertThat("abcdefgh".startsWith(keys) && loss.isEmpty() == keys.endsWith("h")).as("%s at %d: %s", file, offset, keys)
                        .isTrue();
                losses += loss.isEmpty() ? 0 : 1;
                // a batch has a header and a hard state of 36 bytes each, and then its entry
                boolean mayBeEntry = offset >= 512 && offset % 512 >= 72 && offset % 512 < 200;
                assertThat(mayBeEntry || loss.isEmpty()).as("%s at %d: %s", file, offset, loss).isTrue();
                damaged.flip("wal", file.name(), offset);
            }
        }
        assertThat(losses).isPositive();
    }

    @Test
    void aReplacedEntryDoesNotFillAGap() throws Exception {
        TestDirectory deposed = member(1).put(2, "a", "x").writeEach(4);
        TestDirectory other = member(2).put(2, "a").put(3, "b", "c", "d").writeEach(7);
        assertThat(keys(deposed, other)).isEqualTo("abcd");
        assertThat(keys(deposed, other.erase("b"))).isEqualTo("a");
    }

    @Test
    void damageThatHidesATruncationDoesNotReviveTheReplacedEntry() throws Exception {
        TestDirectory log = member(1).put(2, "a", "b", "c", "x").writeEach(6).truncate(6).put(3, "d", "e", "f").writeEach(9);
        assertThat(keys(log)).isEqualTo("abcdef");
        assertThat(keys(log.erase("d"))).isEqualTo("abc");
    }

    @Test
    void theNewestTermWinsOverALongerLog() throws Exception {
        assertThat(keys(member(1).put(2, "a", "x", "y", "z").writeEach(3), member(2).put(2, "a").put(3, "b").writeEach(3))).isEqualTo("ab");
        assertThat(loss).isEmpty();
    }

    @Test
    void aSnapshotBridgesAGapUnlessItsStoreDiffers() throws Exception {
        TestDirectory snapshot = TestDirectory.afterSnapshot(2, ConfState.of(List.of(1L, 2L, 3L)), 6, 2).write(2, 6);
        assertThat(keys(complete(1).erase("b"), snapshot)).isEqualTo("defgh");
        snapshot.disk.subdirectory("wal").replace("state-differs", new byte[0]);
        assertThat(keys(complete(1).erase("b"), snapshot)).isEqualTo("a");
    }

    @Test
    void neitherTheIdentityNorEverySegmentIsNeeded() throws Exception {
        TestDirectory one = complete(1);
        one.disk.delete("identity");
        one.disk.subdirectory("wal").delete("0000000000000001.wal");
        assertThat(keys(one, complete(2).erase("h"))).isEqualTo("abcdefgh");
    }

    @Test
    void differentHistoriesAreNotMixed() {
        assertThatThrownBy(() -> keys(complete(1), member(2).put(2, "a", "x").writeEach(5))).hasMessageContaining("disagree about entry 5");
        assertThatThrownBy(() -> keys(complete(1), member(2).put(3, "x", "y").writeEach(5))).hasMessageContaining("disagree about entry 4");
    }

    @Test
    void aMissingOrTruncatedNewestSegmentIsReported() throws Exception {
        TestDirectory one = complete(1);
        SimDisk wal = one.disk.subdirectory("wal");
        String newest = wal.list().getLast().name();
        for (int sizeBytes : new int[]{600, 512, 0}) {
            wal.replace(newest, Arrays.copyOf(wal.contents().get(newest), sizeBytes));
            assertThat(keys(one) + loss).startsWith("abcdefg[lost: ");
        }
        wal.delete(newest);
        assertThat(keys(one) + loss).startsWith("abcdefg[lost: ");
        assertThat(keys(one, complete(2)) + loss).isEqualTo("abcdefgh[]");
    }
}
