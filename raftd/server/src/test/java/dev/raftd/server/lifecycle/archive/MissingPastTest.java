package dev.raftd.server.lifecycle.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.raftd.api.ArchiveReport.ArchiveProblem;
import dev.raftd.api.BackupStatus;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.memory.SpareStore;
import dev.raftd.server.lifecycle.archive.ArchiveSource.AppliedState;
import dev.raftd.server.lifecycle.restore.ClusterPosition;
import dev.raftd.server.lifecycle.restore.MemberArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The target loses all or a part of an archive that holds `a`.
final class MissingPastTest extends ArchiverFixture {
    private final String first;

    MissingPastTest(@TempDir Path dir) {
        super(dir);
        leader.put("a");
        run(archiver);
        first = run(archiver).timeline();
    }

    private Path empty() throws IOException {
        return Files.createTempDirectory(dir, "volume");
    }

    /// Returns the former content of the target.
    private Path mount(Path content) throws IOException {
        Path former = Files.move(root, empty().resolve("former"));
        Files.move(content, root);
        return former;
    }

    private Path copyOfArchive() throws IOException {
        Path copy = empty().resolve("copy");
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(root.relativize(file)));
            }
        }
        return copy;
    }

    private List<String> accept(FakeLeader member) throws IOException {
        return new MissingPast(target, member).accept();
    }

    private List<String> verify() throws Exception {
        AppliedState state = leader.applied();
        var member = new MemberArchive.ReadingMember(leader, RealDisk.openUnsynced(dir), new SpareStore(Long.MAX_VALUE));
        return new MemberArchive(target, member, Duration.ZERO)
                .verify(new ClusterPosition(state.index(), state.revision(), state.hash(), 0), _ -> {}).faults().stream()
                .map(ArchiveProblem::code).toList();
    }

    private void assertMissed(String timeline) throws IOException {
        List<Path> before = files();
        assertThat(run(archiver).problem()).contains("lacks timeline " + timeline, "raftctl backup accept");
        assertThat(run(archiverOf(leader.elect())).problem()).contains("lacks timeline " + timeline);
        assertThatThrownBy(this::verify).hasMessageContaining("lacks timeline " + timeline);
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void emptyMountPointStaysEmptyAndTheArchiveContinuesWhenItReturns() throws Exception {
        Path archive = mount(empty());
        leader.put("b");
        assertMissed(first);

        mount(archive);

        assertThat(run(archiver)).returns(first, BackupStatus::timeline).returns(List.of(), BackupStatus::lost)
                .returns(false, BackupStatus::needsAttention).returns(null, BackupStatus::gap);
        assertThat(verify()).isEmpty();
        assertThat(accept(leader)).isEmpty();
    }

    @Test
    void acceptanceCoversOneLossOfOneTarget() throws Exception {
        Path archive = mount(empty());
        assertThat(accept(leader.truncate())).singleElement().asString().contains(first);
        BackupStatus second = run(archiver);
        assertThat(second).returns(false, BackupStatus::needsAttention).returns(null, BackupStatus::gap);
        assertThat(verify()).isEmpty();

        Path accepted = mount(archive);
        assertMissed(second.timeline());
        assertThat(accept(leader)).hasSize(1);
        assertThat(run(archiver)).returns(first, BackupStatus::timeline).returns(List.of(), BackupStatus::lost);

        mount(accepted);
        assertMissed(first);
    }

    @ParameterizedTest
    @ValueSource(strings = {"create members/", "create changes/"})
    void filesThatLandBelowTheMountPointAreNoArchive(String call) throws Exception {
        target.fails = each -> {
            if (each.startsWith(call) && Files.exists(root.resolve(ArchiveOwner.NAME))) {
                assertDoesNotThrow(() -> mount(empty()));
            }
            return false;
        };
        run(archiverOf(leader.elect().put("b")));
        target.fails = _ -> false;

        assertThat(chunks()).isNotEmpty();
        assertMissed(first);
        assertThat(accept(leader)).hasSize(1);
        assertThat(run(archiver).needsAttention()).isFalse();
    }

    @Test
    void copyOfTheArchiveFromBeforeTheClustersTimelineIsRefused() throws Exception {
        Path older = copyOfArchive();
        leader.elect().clusterId = 43;
        String restored = run(archiver).timeline();

        mount(older);

        assertMissed(restored);
    }

    @Test
    void archiveOfAnotherClusterCannotBeAccepted() throws Exception {
        mount(empty());
        new ArchiveOwner(43, 1).create(target);

        assertThatThrownBy(() -> accept(leader)).hasMessageContaining("belongs to cluster");
        assertThat(run(archiver).foreign()).isTrue();
    }

    @Test
    void runningLeaderMissesItsArchiveBelowFormatLevel5() throws Exception {
        mount(empty());
        FakeLeader old = new FakeLeader(clock).put("a");
        Archiver writer = archiverOf(old);
        run(writer);
        mount(empty());

        assertThat(run(writer).problem()).contains("lacks timeline");
        assertThat(accept(old)).hasSize(1);
        assertThat(run(writer).needsAttention()).isFalse();
    }

    @Test
    void olderCopyOfTheArchiveIsFilledFromTheLog() throws Exception {
        Path older = copyOfArchive();
        leader.put("b");
        run(archiver);
        mount(older);
        leader.put("c");

        assertThat(run(archiver).gap()).isNull();
        assertThat(verify()).isEmpty();
    }

    @Test
    void olderCopyThatTheLogCannotFillIsReportedUntilItIsAccepted() throws Exception {
        Path older = copyOfArchive();
        leader.put("b", "c");
        run(archiver);
        leader.truncate();
        mount(older);

        assertThat(run(archiver).gap()).endsWith("lacks the entries 3 to 4");
        leader.elect();
        assertThat(run(archiver).gap()).isNotNull();
        assertThat(accept(leader)).hasSize(1);
        assertThat(run(archiver).gap()).isNull();
        assertThat(run(archiverOf(leader.elect())).gap()).isNull();
        assertThat(MissingPast.accepted(target)).doesNotContain(new ArchiveGap(3, 9, false).acceptanceName());
        assertThat(verify()).containsExactly("gap");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void archiveThatKeepsOnlyItsMarksIsReportedUntilTheLossExpires(boolean isNewLeader) throws Exception {
        leader.put("b");
        run(archiver);
        leader.truncate();
        for (String folder : List.of(ArchiveNames.CHANGES, ArchiveNames.SNAPSHOTS)) {
            Files.move(root.resolve(folder), dir.resolve(folder));
        }
        if (isNewLeader) {
            leader.elect();
        }

        assertThat(runAfter(Duration.ofMinutes(1), archiver).gap()).endsWith("lacks the entries up to 3");
        assertThat(runAfter(Duration.ofMinutes(1), archiver).gap()).isNotNull();
        assertThat(verify()).containsExactly("gap");
        putEachHour(5);
        assertThat(archiver.status().gap()).isNull();
        assertThat(verify()).isEmpty();
    }
}
