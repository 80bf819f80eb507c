package dev.raftd.server.lifecycle.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.raftpb.ConfState;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.recover.Findings.EntryFate;
import dev.raftd.server.lifecycle.recover.Findings.InspectedRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class SurvivorInspectionTest {
    private static Findings inspect(TestDirectory... directories) throws RecoveryException {
        return inspect(20, directories);
    }

    /// Inspects the directories and checks that no file has changed.
    private static Findings inspect(int entriesPerRangeMax, TestDirectory... directories) throws RecoveryException {
        Map<Long, Map<String, byte[]>> before = new TreeMap<>();
        List<Survivor> survivors = new ArrayList<>();
        for (TestDirectory d : directories) {
            before.put(d.id, d.disk.contents());
            survivors.add(d.survivor());
        }
        Findings found;
        try {
            found = SurvivorInspection.of(survivors, entriesPerRangeMax);
        } finally {
            survivors.forEach(Survivor::close);
        }
        for (TestDirectory d : directories) {
            assertThat(d.disk.contents()).usingRecursiveComparison().isEqualTo(before.get(d.id));
        }
        return found;
    }

    private static List<String> ranges(Findings found) {
        return found.ranges().stream().map(r -> r.fate() + " " + r.member() + ":" + r.first() + "-" + r.last()).toList();
    }

    @Test
    void theTailOfASingleSurvivorIsPossiblyCommitted() throws RecoveryException {
        Findings found = inspect(TestDirectory.of(1, 1, 2, 3).put(1, "a", "b", "c", "d").write(1, 5));
        assertThat(ranges(found)).containsExactly("COMMITTED 1:1-5", "POSSIBLE 1:6-7");
        assertThat(found.quorumPresent()).isFalse();
        assertThat(found.missing()).containsExactly(2L, 3L);
        assertThat(found.missingMayHoldMore()).isTrue();
        assertThat(found.ranges().get(1).entries()).extracting(t -> t.op() + " " + t.key()).containsExactly("put c", "put d");
        assertThat(found.next()).contains("members 2, 3", "raftd recover apply --as-new-cluster --from /data/1");
    }

    @Test
    void aQuorumOfSurvivorsNeedsNoRecovery() throws RecoveryException {
        Findings found = inspect(TestDirectory.of(1, 1, 2, 3).put(1, "a", "b").write(1, 4),
                TestDirectory.of(2, 1, 2, 3).put(1, "a").write(1, 3));
        assertThat(found.quorumPresent()).isTrue();
        assertThat(found.best()).isEqualTo(1);
        assertThat(ranges(found)).as("entry 5 may be on member 3").containsExactly("COMMITTED 1:1-4", "POSSIBLE 1:5-5");
        assertThat(found.missingMayHoldMore()).isFalse();
        assertThat(found.next()).startsWith("these directories contain a quorum of the voters: start these members");
    }

    @Test
    void entriesOfTheCurrentTermOnAQuorumAreCommitted() throws RecoveryException {
        Findings found = inspect(TestDirectory.of(1, 1, 2, 3).put(2, "a", "b").write(2, 3),
                TestDirectory.of(2, 1, 2, 3).put(2, "a").write(2, 3));
        assertThat(ranges(found)).containsExactly("COMMITTED 1:1-4", "POSSIBLE 1:5-5");
    }

    @Test
    void entriesOfAnOlderTermOnAQuorumAreOnlyPossiblyCommitted() throws RecoveryException {
        Findings found = inspect(TestDirectory.of(1, 1, 2, 3).put(2, "a", "b").write(3, 3),
                TestDirectory.of(2, 1, 2, 3).put(2, "a").write(2, 3));
        assertThat(ranges(found)).containsExactly("COMMITTED 1:1-3", "POSSIBLE 1:4-5");
    }

    @Test
    void theLogWithTheLatestTermIsBestAndOtherEntriesWereNeverCommitted() throws RecoveryException {
        Findings found = inspect(TestDirectory.of(1, 1, 2, 3, 4, 5).put(1, "a", "old", "older").write(3, 6),
                TestDirectory.of(2, 1, 2, 3, 4, 5).put(1, "a").put(3, "new").write(3, 6));
        assertThat(found.best()).isEqualTo(2);
        assertThat(ranges(found)).containsExactly("COMMITTED 2:1-6", "POSSIBLE 2:7-7", "DROPPED 1:7-8");
        assertThat(found.ranges().getLast().entries()).extracting(t -> t.op() + " " + t.key()).containsExactly("put old", "put older");
        assertThat(found.next()).contains("--from /data/2");
    }

    @Test
    void twoMissingMembersOfFourCannotHaveMoreCommittedEntries() throws RecoveryException {
        Findings found = inspect(TestDirectory.of(1, 1, 2, 3, 4).put(1, "a", "b").write(1, 5),
                TestDirectory.of(2, 1, 2, 3, 4).put(1, "a").write(1, 5));
        assertThat(found.quorumPresent()).isFalse();
        assertThat(ranges(found)).containsExactly("COMMITTED 1:1-5", "POSSIBLE 1:6-6");
        assertThat(found.missingMayHoldMore()).isFalse();
    }

    @Test
    void aJointConfigurationNeedsBothHalves() throws RecoveryException {
        ConfState joint = new ConfState(List.of(1L, 2L, 3L), List.of(), List.of(1L, 4L, 5L), List.of(), false);
        TestDirectory one = TestDirectory.afterSnapshot(1, joint, 10, 2).put(2, "a", "b").write(2, 10);
        TestDirectory four = TestDirectory.afterSnapshot(4, joint, 10, 2).put(2, "a").write(2, 10);
        TestDirectory five = TestDirectory.afterSnapshot(5, joint, 10, 2).write(2, 10);
        Findings found = inspect(one, four, five);
        assertThat(found.quorumPresent()).as("member 1 alone is not a quorum of 1, 2, 3").isFalse();
        assertThat(ranges(found)).as("entry 12 is only on member 1 of 1, 4, 5").containsExactly("COMMITTED 1:1-10", "POSSIBLE 1:11-11",
                "NOT_COMMITTED 1:12-12");
        assertThat(found.missing()).containsExactly(2L, 3L);
        assertThat(found.missingMayHoldMore()).isFalse();
        assertThat(found.members().getFirst().config().votersOutgoing()).containsExactly(1L, 4L, 5L);
    }

    @Test
    void aQuorumOfBothHalvesIsSufficient() throws RecoveryException {
        ConfState joint = new ConfState(List.of(1L, 2L, 3L), List.of(), List.of(1L, 4L, 5L), List.of(), false);
        Findings found = inspect(TestDirectory.afterSnapshot(1, joint, 10, 2).put(2, "a").write(2, 10),
                TestDirectory.afterSnapshot(2, joint, 10, 2).put(2, "a").write(2, 10),
                TestDirectory.afterSnapshot(4, joint, 10, 2).put(2, "a").write(2, 10));
        assertThat(found.quorumPresent()).isTrue();
        assertThat(ranges(found)).containsExactly("COMMITTED 1:1-11");
    }

    @Test
    void aPossiblyCommittedChangeIsConsidered() throws RecoveryException {
        Findings found = inspect(TestDirectory.of(1, 1).add(1, 2).add(1, 3).put(1, "a").write(1, 2));
        assertThat(found.members().getFirst().config().voters()).containsExactly(1L, 2L);
        assertThat(found.members().getFirst().pending()).hasSize(1);
        assertThat(found.missing()).containsExactly(2L, 3L);
        assertThat(ranges(found)).containsExactly("COMMITTED 1:1-2", "POSSIBLE 1:3-4");
        assertThat(found.missingMayHoldMore()).as("members 2 and 3 are a quorum once 3 is a voter").isTrue();
        assertThat(FindingsText.lines(found)).contains("  voters 1 2",
                "  entry 3, which may not be committed, changes this to: voters 1 2 3", "  3  term 1  config add 3");
    }

    @Test
    void aLearnerContributesItsLogButNoVote() throws RecoveryException {
        ConfState conf = new ConfState(List.of(1L, 2L, 3L), List.of(4L), List.of(), List.of(), false);
        Findings found = inspect(TestDirectory.afterSnapshot(1, conf, 10, 1).write(1, 10),
                TestDirectory.afterSnapshot(4, conf, 10, 1).put(1, "a").write(1, 10));
        assertThat(found.best()).isEqualTo(4);
        assertThat(found.quorumPresent()).isFalse();
        assertThat(ranges(found)).containsExactly("COMMITTED 4:1-10", "POSSIBLE 4:11-11");
    }

    @Test
    void logsWithDifferentSnapshotsCanBeCompared() throws RecoveryException {
        ConfState conf = ConfState.of(List.of(1L, 2L, 3L, 4L, 5L));
        Findings found = inspect(TestDirectory.afterSnapshot(1, conf, 10, 3).put(3, "k").write(3, 11),
                TestDirectory.afterSnapshot(2, conf, 5, 1).put(1, "a", "b", "c", "d", "e", "f", "g").write(3, 6));
        assertThat(ranges(found)).containsExactly("COMMITTED 1:1-11", "DROPPED 2:7-12");
    }

    @Test
    void aDamagedDirectoryIsReportedAndIgnored() throws RecoveryException {
        TestDirectory damaged = TestDirectory.of(2, 1, 2, 3).put(1, "a", "b", "c").write(1, 6);
        damaged.flip("wal", "0000000000000001.wal", 600);
        Findings found = inspect(TestDirectory.of(1, 1, 2, 3).put(1, "a").write(1, 4), damaged);
        assertThat(found.best()).isEqualTo(1);
        assertThat(found.members().get(1).damage()).contains("0000000000000001.wal is damaged at offset");
        assertThat(found.missing()).containsExactly(2L, 3L);
        assertThat(FindingsText.lines(found)).anyMatch(line -> line.startsWith("  damaged and ignored: "));
    }

    @Test
    void restoringABackupIsSuggestedIfAllDirectoriesAreDamaged() throws RecoveryException {
        TestDirectory damaged = TestDirectory.of(2, 1, 2, 3).put(1, "a", "b", "c").write(1, 6);
        damaged.flip("wal", "0000000000000001.wal", 600);
        Findings found = inspect(damaged);
        assertThat(found.best()).isZero();
        assertThat(found.next()).contains("raftd restore");
        assertThat(FindingsText.lines(found).getLast()).startsWith("next: ");
    }

    @Test
    void aDamagedSnapshotIsIgnoredIfTheLogIsComplete() throws RecoveryException {
        TestDirectory intact = TestDirectory.of(1, 1, 2, 3).put(1, "a").write(1, 4);
        intact.disk.subdirectory("snap").replace("0000000000000004-0000000000000001.snap", new byte[100]);
        Findings found = inspect(intact);
        assertThat(found.members().getFirst().damage()).isNull();
        assertThat(found.members().getFirst().notes()).singleElement().asString().contains("is damaged at offset 0 and is ignored");
    }

    @Test
    void theDirectoryOfARunningMemberIsRefused() throws RecoveryException {
        TestDirectory one = TestDirectory.of(1, 1, 2, 3).write(1, 3);
        try (Survivor held = one.survivor()) {
            assertThat(held.isUsable()).isTrue();
            assertThatThrownBy(one::survivor).isInstanceOfSatisfying(StorageException.class,
                    e -> assertThat(e.code()).isEqualTo(StorageException.StorageFault.LOCKED));
        }
    }

    @Test
    void twoDirectoriesOfTheSameMemberAreRefused() {
        TestDirectory one = TestDirectory.of(1, 1, 2, 3).write(1, 3);
        TestDirectory same = TestDirectory.of(1, 1, 2, 3).write(1, 3);
        assertThatThrownBy(() -> inspect(one, same)).isInstanceOf(RecoveryException.class).hasMessageContaining("belong to member 1");
    }

    @Test
    void conflictingLogsAreRefused() {
        TestDirectory one = TestDirectory.of(1, 1, 2, 3).put(1, "a", "b").write(1, 5);
        TestDirectory two = TestDirectory.of(2, 1, 2, 3).put(2, "x").write(2, 3);
        assertThatThrownBy(() -> inspect(one, two)).isInstanceOf(RecoveryException.class)
                .hasMessageContaining("entry 5 is committed in /data/1, but missing in the more up-to-date log of /data/2");
    }

    @Test
    void listsAreLimitedAndKeysAreQuoted() throws RecoveryException {
        Findings found = inspect(2, TestDirectory.of(1, 1, 2, 3).put(1, "a", "b", "c", "\u001b[31m\n", "d", "e").write(1, 6));
        InspectedRange committed = found.ranges().getFirst();
        assertThat(committed.entries()).extracting(t -> t.index()).as("the last ones").containsExactly(5L, 6L);
        assertThat(committed.entriesMore()).isEqualTo(4);
        InspectedRange possible = found.ranges().get(1);
        assertThat(possible.fate()).isEqualTo(EntryFate.POSSIBLE);
        assertThat(possible.entriesMore()).isEqualTo(1);
        assertThat(FindingsText.lines(found)).contains("  (4 before)", "  5  term 1  put \"b\"")
                .containsSequence("  7  term 1  put \"\\x1b[31m\\n\"", "  8  term 1  put \"d\"", "  (1 more)");
    }

    /// Section 5.4.2 of the Raft paper: entries of earlier terms are not committed by counting their copies.
    @Test
    void anEntryOfAnEarlierTermIsNotCommittedByAQuorumInTheCurrentTerm() throws RecoveryException {
        Findings found = inspect(TestDirectory.of(1, 1, 2, 3).put(2, "a").put(4, "b").write(4, 3),
                TestDirectory.of(2, 1, 2, 3).put(2, "a").write(4, 3));
        assertThat(ranges(found)).containsExactly("COMMITTED 1:1-3", "POSSIBLE 1:4-5");
    }
}
