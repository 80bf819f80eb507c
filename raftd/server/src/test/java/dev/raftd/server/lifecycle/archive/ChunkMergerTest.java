package dev.raftd.server.lifecycle.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.raftd.server.lifecycle.restore.ArchiveReplay;
import dev.raftd.server.lifecycle.restore.RestoreTarget;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ChunkMergerTest extends ArchiverFixture {
    ChunkMergerTest(@TempDir Path dir) {
        super(dir);
    }

    /// Entry N is committed in minute N - 1, and gets a chunk of its own. The first one begins the tenure.
    private void putEachMinute(int minutes) {
        for (int i = 0; i < minutes; i++) {
            if (leader.applied().index() == 0) {
                archiver.writeChanges(false);
            } else {
                leader.put("k" + i);
            }
            now = now.plusSeconds(60);
            archiver.writeChanges(false);
        }
    }

    @Test
    void chunksOfTenMinutesBecomeOneAndKeepTheirTimes() throws Exception {
        long startMillis = now.toEpochMilli();
        putEachMinute(22);
        archiver.keepUp();
        assertThat(chunks()).map(ArchivedChunk::lastIndex).containsExactly(1L, 10L, 20L, 21L, 22L);
        for (long minute = 0; minute < 22; minute++) {
            try (ArchiveReplay replay = reader(null).replayTo(new RestoreTarget.AtTime(startMillis + minute * 60_000 + 59_999))) {
                assertThat(replay.store().hash()).isEqualTo(leader.hashAt(minute + 1));
            }
        }
    }

    @Test
    void readerFollowsAMergeOfTheChunksThatItHasListed() throws Exception {
        putEachMinute(22);
        ChunkCursor cursor = new ChunkCursor(target, leader.clusterId, 0, 22);
        List<Long> ends = new ArrayList<>(List.of(cursor.read().chunk().lastIndex(), cursor.read().chunk().lastIndex()));
        archiver.keepUp();
        while (cursor.hasNext()) {
            ends.add(cursor.read().chunk().lastIndex());
        }
        assertThat(ends).as("the third chunk was fetched ahead").containsExactly(1L, 2L, 3L, 10L, 20L, 21L, 22L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"acknowledge changes/", "delete changes/0000000000000005", "read changes/0000000000000010-0000000000000002"})
    void newLeaderCompletesAnInterruptedMerge(String failingCall) throws Exception {
        putEachMinute(11);
        target.fails = call -> call.startsWith(failingCall);
        archiver.keepUp();
        assertThat(archiver.status().problem()).contains(failingCall);
        assertThat(faults(leader)).isEmpty();
        target.fails = _ -> false;
        run(archiverOf(leader));
        assertThat(chunks()).map(ArchivedChunk::lastIndex).containsExactly(1L, 10L, 11L);
        assertThat(faults(leader)).isEmpty();
    }

    @Test
    void damagedMergedChunkReplacesNothing() throws Exception {
        putEachMinute(11);
        target.fails = call -> call.startsWith("acknowledge changes/");
        archiver.keepUp();
        Files.write(root.resolve(chunks().get(9).name()), new byte[99]);
        target.fails = _ -> false;
        run(archiver);
        assertThat(chunks()).hasSize(12);
    }

    @Test
    void damagedChunkIsKeptAndASnapshotMakesTheEndRestorableAgain() throws Exception {
        putEachMinute(1);
        archiver.keepUp();
        putEachMinute(11);
        Path damaged = Files.write(root.resolve(chunks().get(4).name()), new byte[99]);
        archiver.keepUp();
        runAfter(Duration.ofMinutes(1), archiver);
        assertThat(damaged).exists();
        try (ArchiveReplay replay = reader(null).replayTo(new RestoreTarget.AtEnd())) {
            assertThat(replay.store().hash()).isEqualTo(leader.applied().hash());
        }
    }

    @Test
    void mergedChunkThatFailsItsReadBackIsRemovedAndReported() throws Exception {
        putEachMinute(11);
        target.fails = call -> {
            if (call.startsWith("acknowledge changes/")) {
                assertDoesNotThrow(() -> Files.write(root.resolve(call.substring("acknowledge ".length())), new byte[99]));
            }
            return false;
        };
        archiver.keepUp();
        assertThat(archiver.status().problem()).contains("is damaged");
        assertThat(faults(leader)).isEmpty();
    }
}
