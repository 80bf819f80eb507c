package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.SimDisks;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HistoryFilesTest {
    private final Disk disk = SimDisks.fresh();

    private DataDir open() {
        return DataDir.open(disk, new Identity(1, 42));
    }

    private static SavedRecords<Incident> records() {
        return new SavedRecords<>(Incident.class, 10);
    }

    @Test
    void recordsAreInTheDataDirectoryAfterARestart() {
        Incident incident = new Incident(1, "paused", 1, "it did not run");
        SavedRecords<Incident> saved = records();
        saved.add(incident);
        try (DataDir dir = open()) {
            new HistoryFiles(dir, Map.of("incidents", saved, "samples", records())).save();
        }
        SavedRecords<Incident> restored = records();
        try (DataDir dir = open()) {
            new HistoryFiles(dir, Map.of("incidents", restored, "samples", records())).restore();
        }
        assertThat(restored.list()).containsExactly(incident);
    }

    @Test
    void recordsThatCouldNotBeWrittenAreWrittenByTheNextSave() {
        SavedRecords<Incident> saved = records();
        saved.add(new Incident(1, "paused", 1, "it did not run"));
        try (DataDir dir = open()) {
            HistoryFiles files = new HistoryFiles(dir, Map.of("incidents", saved));
            SimDisks.failNow(disk);
            files.save();
            assertThat(dir.readNote("incidents")).isNull();
            files.save();
            assertThat(dir.readNote("incidents")).contains("it did not run");
        }
    }

    @Test
    void aSmallFileIsSavedEverySecondAndALargeOneLessOften() {
        SavedRecords<Incident> saved = records();
        try (DataDir dir = open()) {
            HistoryFiles files = new HistoryFiles(dir, Map.of("incidents", saved));
            for (String detail : List.of("first", "second", "x".repeat(200_000))) {
                saved.add(new Incident(1, "paused", 1, detail));
                files.saveDue();
                assertThat(dir.readNote("incidents")).contains(detail);
            }
            saved.add(new Incident(1, "paused", 1, "last"));
            files.saveDue();
            assertThat(dir.readNote("incidents")).doesNotContain("last");
            files.saveDue();
            assertThat(dir.readNote("incidents")).contains("last");
        }
    }

    @Test
    void aDamagedLineIsReported() {
        assertThat(records().restore("")).isTrue();
        assertThat(records().restore("{\"atMillis")).isFalse();
    }
}
