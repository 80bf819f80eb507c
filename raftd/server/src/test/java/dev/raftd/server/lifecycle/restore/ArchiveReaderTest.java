package dev.raftd.server.lifecycle.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.api.ArchiveReport;
import dev.raftd.api.ArchiveReport.ArchiveProblem;
import dev.raftd.api.Bytes;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.memory.SpareStore;
import dev.raftd.server.lifecycle.recover.Founders;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.TargetDirectory;
import dev.raftd.server.start.command.Main;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.SecretHash;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.log.Identity;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Replays, verifies and restores archives. In a command line, `@` is the test's directory.
final class ArchiveReaderTest {
    private final Path dir;
    private final TestArchive archive;
    private String output = "";

    ArchiveReaderTest(@TempDir Path dir) throws IOException {
        this.dir = dir;
        archive = new TestArchive(dir.resolve("archive"));
    }

    private ArchiveReader reader() throws RecoveryException {
        return ArchiveReader.open(archive.target, ScratchSpace.unlimited(() -> RealDisk.open(dir.resolve("scratch"))), _ -> {});
    }

    private MemberArchive member(TestArchive cluster, long indexBytesMax) {
        return member(cluster, new SpareStore(indexBytesMax));
    }

    private MemberArchive member(TestArchive cluster, SpareStore heap) {
        return new MemberArchive(archive.target,
                new MemberArchive.ReadingMember(cluster.member(), RealDisk.open(dir), heap), Duration.ZERO);
    }

    private int run(String line) {
        StringWriter text = new StringWriter();
        int status = Main.commandLine().setOut(new PrintWriter(text)).setErr(new PrintWriter(text))
                .execute(Stream.of(line.split(" ")).map(word -> word.replace("@", dir + "/")).toArray(String[]::new));
        output = text.toString();
        return status;
    }

    private int restore(String options) {
        return run("restore @archive --id 1 --data-dir @new " + options);
    }

    /// Entry N creates revision N. The chunks end at 3, 5, 7 and 9, and there is a snapshot at 7, which is the last file in the result.
    private List<Path> writeNineRevisions() throws IOException {
        List<Path> files = new ArrayList<>();
        Path snapshot = dir;
        for (int i = 0; i < 4; i++) {
            files.add(archive.put("a" + i, "x".repeat(1_000)).put("b" + i, "y").chunk());
            snapshot = i == 2 ? archive.snapshot() : snapshot;
        }
        files.add(snapshot);
        return files;
    }

    @Test
    void timeInsideAClockJumpIsRefused() throws Exception {
        writeNineRevisions();
        long millis = reader().lastRange().completeMillis();
        archive.target.create("clock/%016d-%016d".formatted(millis, millis + 60_000), new byte[0]);
        assertThatThrownBy(() -> reader().locate(millis)).hasMessageContaining("has no reliable times from");
        assertThat(reader().locate(millis - 1).index()).isPositive();
    }

    private static void flipByte(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    private void addRandomEntry(Random random) {
        Bytes key = Bytes.utf8("k" + random.nextInt(5));
        Bytes value = Bytes.utf8(Integer.toString(random.nextInt(2)).repeat(random.nextBoolean() ? 3 : 700));
        long lease = 1L + random.nextInt(2);
        switch (random.nextInt(11)) {
            case 0 -> archive.run(new Command.GrantLease(lease, 60));
            case 1 -> archive.run(new Command.RevokeLease(lease));
            case 2 -> archive.run(Write.of(new Operation.Put(key, null, lease, false)));
            case 3 -> archive.run(Write.delete(key));
            case 4 -> archive.run(new Command.Compact(archive.position().revision()));
            case 5 -> archive.run(new AuthCommand.AddUser("u" + random.nextInt(9), new SecretHash(value), false));
            case 6 -> archive.run(new Write(List.of(new Compare(KeyRange.of(key), Compare.Relation.EQUAL, new Compare.Value(value))),
                    List.of(new Operation.Put(Bytes.utf8("same"), value)), List.of(new Operation.Put(key, value))));
            case 7 -> archive.impossibleChange();
            default -> archive.run(Write.put(key, value));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("full")
    @Tag("gate")
    void everyRevisionAndEveryTimeGiveTheStoreOfThatMoment(long seed) throws Exception {
        Random random = new Random(seed);
        Map<Long, byte[]> byIndex = new TreeMap<>(Map.of(1L, TestArchive.content(archive.store)));
        for (long index = 2; index <= 100; index++) {
            addRandomEntry(random);
            byIndex.put(index, TestArchive.content(archive.store));
            if (random.nextInt(8) == 0 || index == 100) {
                archive.chunk(random.nextInt(3), random.nextBoolean() ? 0 : archive.store.hash());
            }
            if (random.nextInt(25) == 0) {
                archive.snapshot();
            }
        }
        ArchiveReader reader = reader();
        long revision = 0;
        for (ClusterPosition position : archive.positions()) {
            List<RestoreTarget> targets = new ArrayList<>(List.of(new RestoreTarget.AtTime(1_000 * position.index())));
            if (position.index() < 100) {
                targets.add(new RestoreTarget.AtTime(1_000 * position.index() + 999));
            }
            if (position.revision() > revision) {
                revision = position.revision();
                targets.add(new RestoreTarget.AtRevision(revision));
            }
            for (RestoreTarget target : targets) {
                try (ArchiveReplay replay = reader.replayTo(target)) {
                    assertThat(TestArchive.content(replay.store())).as(target.toString()).isEqualTo(byIndex.get(position.index()));
                }
            }
            assertThat(reader.locate(1_000 * position.index()).findRevision()).isEqualTo(position.revision());
            assertThat(ArchiveVerifier.verify(reader, position).faults()).isEmpty();
        }
        assertThat(dir.resolve("scratch")).isEmptyDirectory();
    }

    @Test
    void restoresARevisionATimeOrTheEnd() throws IOException {
        writeNineRevisions();
        Map.of("--to-revision 4", 4, "--to-time 1970-01-01T01:00:08.5+01:00", 8, "--bump-revision 1000000000", 9)
                .forEach((option, revision) -> {
                    assertThat(run("restore @archive --id 1 --data-dir @new/" + revision + " " + option)).as(output).isZero();
                    assertThat(output).contains("restored: revision " + revision + ",",
                            "revision 100000000" + revision + " (advanced by 1000000000), " + (revision - 1) + " keys");
                });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            --to-revision 10                 | does not reach revision 10; choose from revisions 1 to 9, from 1970-01-01T00:00:01Z to
            --to-revision 0                  | '0' is not a revision
            --to-time 1970-01-01T00:00:10Z   | does not reach the time 1970-01-01T00:00:10Z
            --to-time 1970-01-01T00:00:00Z   | does not reach back to the time
            --to-time noon                   | 'noon' is not a time
            --to-time 03/04/2026             | is ambiguous: the month can be
            --to-time 1970-01-01T02:00+01    | --to-time is 1970-01-01T02:00:00+01:00 (UTC+01:00,
            --to-time 1m --to-revision 2     | mutually exclusive
            --temp-dir @none                 | is not a directory
            """)
    void rejectsWhatItCannotRestoreAndCreatesNothing(String options, String message) throws IOException {
        writeNineRevisions();
        assertThat(restore(options)).isEqualTo(64);
        assertThat(output).contains(message);
        assertThat(dir.resolve("new")).doesNotExist();
    }

    @Test
    void aMomentNeedsAnArchive() throws IOException {
        assertThat(run("restore " + writeNineRevisions().getLast() + " --to-revision 3 --data-dir @new")).isEqualTo(64);
        assertThat(output).contains("need an archive");
        assertThat(run("restore @none --to-revision 3 --data-dir @new")).isEqualTo(73);
        assertThat(run("backup verify @none")).isEqualTo(73);
        assertThat(output).contains("is not an archive");
    }

    @Test
    void anEntryWithAnUncertainTimeIsLeftOutAndReported() throws IOException {
        archive.put("a", "1").put("b", "2").committedBetween(2_100, 3_000).chunk();
        assertThat(restore("--to-time 1970-01-01T00:00:02.5Z")).isZero();
        assertThat(output).contains("restored: revision 2,", "left out: entry 3");
    }

    @Test
    void aGapIsNamedAndTheRangesAroundItCanBeRestored() throws IOException {
        Files.delete(writeNineRevisions().get(1));
        String gap = "the entries 4 to 7 form a gap after revision 3, up to the snapshot of revision 7";

        for (String option : List.of("--to-revision 4", "--to-revision 6", "--to-time 1970-01-01T00:00:06Z")) {
            assertThat(restore(option)).isEqualTo(78);
            assertThat(output).contains(gap);
        }
        assertThat(run("backup list @archive")).isZero();
        assertThat(output).contains("revisions 1 to 3", "revisions 7 to 9", gap);
        assertThat(run("backup verify @archive")).isEqualTo(1);
        assertThat(output).contains(gap, "NOT verified");
        assertThat(run("restore @archive --to-revision 3 --data-dir @before")).isZero();
        assertThat(run("restore @archive --to-revision 7 --data-dir @after")).isZero();
    }

    @Test
    void theEndIsNotRestoredIfItLiesBehindAGap() throws IOException {
        archive.put("a", "1").chunk();
        Files.delete(archive.put("a", "2").chunk());
        archive.put("a", "3").chunk();
        assertThat(restore("--bump-revision 0")).isEqualTo(78);
        assertThat(output).contains("the entries 3 to 4 form a gap after revision 2");
    }

    @ParameterizedTest
    @CsvSource({"1, 5, false", "1, 5, true", "4, 8, false", "4, 8, true"})
    void aDamagedFileIsNamedAndNeverSkipped(int position, long revision, boolean isTruncated) throws IOException {
        Path file = writeNineRevisions().get(position);
        if (isTruncated) {
            Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 200));
        } else {
            flipByte(file);
        }
        assertThat(restore("--to-revision " + revision)).isEqualTo(78);
        assertThat(output).contains(file + " is damaged");
        assertThat(dir.resolve("new")).doesNotExist();
        assertThat(restore("--to-revision 3")).isZero();
    }

    @Test
    void aRestoreStartsAtAnEarlierSnapshotOnceTheDamagedOneIsMovedAway() throws IOException {
        Files.move(writeNineRevisions().getLast(), dir.resolve("damaged"));
        assertThat(restore("--to-revision 9")).isZero();
        assertThat(output).contains("9 entries from the cluster's start");
    }

    @Test
    void verificationNamesEveryDamagedFile() throws Exception {
        List<Path> files = writeNineRevisions();
        assertThat(run("backup verify @archive -o json")).isZero();
        assertThat(output).contains("\"ok\":true,\"entries\":9,");
        for (Path file : files) {
            flipByte(file);
        }
        assertThat(ArchiveVerifier.verify(reader(), null).faults()).allMatch(fault -> fault.code().equals("damaged"))
                .map(fault -> dir.resolve("archive/" + fault.file())).containsExactlyInAnyOrderElementsOf(files);
    }

    @Test
    void aReplayThatGivesAnotherHashThanTheRecordedOneFails() throws IOException {
        Path file = archive.put("a", "1").chunk(0, 1234);
        assertThat(restore("--to-revision 2")).isEqualTo(78);
        assertThat(output).contains("hash_differs", file.toString());
        assertThat(run("backup verify @archive")).isEqualTo(1);
    }

    @Test
    void verificationComparesTheHashWithTheClusters() throws Exception {
        writeNineRevisions();
        MemberArchive member = member(archive, Long.MAX_VALUE);
        List<ArchiveProgress> steps = new ArrayList<>();
        ArchiveReport report = member.verify(archive.position(), steps::add);

        assertThat(report.lines().getLast()).endsWith("the hash equals the cluster's at index 9");
        assertThat(steps).filteredOn(step -> step.step().equals("verifying")).map(ArchiveProgress::bytes).isSorted().hasSizeGreaterThan(4);
        assertThat(member.verify(new ClusterPosition(8, 8, 1234, 0), _ -> {}).faults()).map(ArchiveProblem::code)
                .containsExactly("hash_differs");
        assertThat(member.verify(archive.put("late", "1").position(), _ -> {}).faults())
                .extracting(ArchiveProblem::code, ArchiveProblem::file)
                .containsExactly(tuple("not_compared", null));
    }

    @Test
    void aMemberKnowsTheRevisionAtATimeAfterTheLastEntryOnlyIfTheArchiveIsComplete() throws Exception {
        writeNineRevisions();
        MemberArchive member = member(archive, Long.MAX_VALUE);
        assertThat(member.revisionAt(50_000, archive.position(), _ -> {})).isEqualTo(9);
        archive.put("late", "1");
        assertThatThrownBy(() -> member.revisionAt(50_000, archive.position(), _ -> {})).hasMessageContaining("does not reach");
    }

    @Test
    void aMemberTakesNoKeysFromTheArchiveOfAnEarlierClusterWithItsId() throws Exception {
        writeNineRevisions();
        TestArchive refounded = new TestArchive(dir.resolve("other")).put("c", "1").put("d", "2");
        assertThatThrownBy(() -> member(refounded, Long.MAX_VALUE).keys(Bytes.EMPTY, 2, refounded.position(), _ -> {}, _ -> {}))
                .hasMessageContaining("only in another history");
    }

    @Test
    void aReplayBorrowsTheSpareStoreAndYieldsToASnapshot() throws Exception {
        writeNineRevisions();
        SpareStore heap = new SpareStore(1 << 20);
        MemberArchive member = member(archive, heap);
        heap.beginSnapshot();
        assertThatThrownBy(() -> member.verify(archive.position(), _ -> {})).isInstanceOf(SpareStore.PreemptedException.class)
                .hasMessageEndingWith("; retry, or use another member");
        assertThat(member.list(archive.position(), _ -> {}).faults()).isEmpty();
        heap.endSnapshot();

        List<Long> used = new ArrayList<>();
        member.keys(Bytes.utf8("b0"), 9, archive.position(), _ -> {}, _ -> used.add(heap.budget().used()));
        assertThat(used).singleElement().matches(bytes -> bytes > 0);
        assertThat(heap.budget().used()).isZero();
    }

    @Test
    void aMemberStopsLoadingAnArchivedSnapshotThatDoesNotFit() throws Exception {
        writeNineRevisions();
        List<Long> loadedBytes = new ArrayList<>();
        assertThatThrownBy(
                () -> member(archive, 100).keys(Bytes.EMPTY, 9, archive.position(), step -> loadedBytes.add(step.bytes()), _ -> {}))
                .hasMessageContaining("on another machine");
        assertThat(loadedBytes).containsOnly(0L);
    }

    @Test
    void aMemberLimitsTheIndexOfAReplayButNotItsLargeValues() throws Exception {
        for (int i = 0; i < 20; i++) {
            archive.put("k" + i, "x".repeat(100_000)).chunk();
        }
        List<Integer> sizes = new ArrayList<>();
        member(archive, 50_000).keys(Bytes.utf8("k1"), 21, archive.position(), _ -> {}, kv -> sizes.add(kv.value().size()));
        assertThat(sizes).hasSize(11).containsOnly(100_000);
        assertThatThrownBy(() -> member(archive, 500).verify(archive.position(), _ -> {})).hasMessageContaining("on another machine");
    }

    @ParameterizedTest
    @CsvSource({"0, 1000000000", "7200000, 1000000000", "999999999, 2000000000", "7200000000, 8000000000"})
    void theRevisionIsAdvancedBeyondTheLostOnes(long lost, long expected) {
        TargetDirectory target = new TargetDirectory("new", () -> RealDisk.open(dir), Founders.alone(new Identity(1, 2), null),
                TargetDirectory.RevisionBump.DEFAULT, "now");
        assertThat(target.bumpedBeyond(lost).bump().revisions()).isEqualTo(expected);
    }

    @Test
    void aReplayAboveTheIndexLimitFitsOnceTheLiveStoreIsSmall() throws Exception {
        for (int i = 0; i < 100; i++) {
            archive.put("k" + i, "v");
        }
        archive.chunk();
        SpareStore heap = new SpareStore(6_000);
        MemberArchive member = member(archive, heap);
        List<Bytes> keys = new ArrayList<>();
        heap.recordLiveIndex(9_000);
        assertThatThrownBy(() -> member.keys(Bytes.EMPTY, 101, archive.position(), _ -> {}, kv -> keys.add(kv.key())))
                .hasMessageStartingWith("the index of the replayed store needs more than");
        heap.recordLiveIndex(1_000);
        member.keys(Bytes.EMPTY, 101, archive.position(), _ -> {}, kv -> keys.add(kv.key()));
        assertThat(keys).hasSize(100);
    }
}
