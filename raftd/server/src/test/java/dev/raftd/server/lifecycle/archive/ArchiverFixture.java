package dev.raftd.server.lifecycle.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ArchiveReport;
import dev.raftd.api.ArchiveReport.ArchiveProblem;
import dev.raftd.api.BackupStatus;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.lifecycle.archive.ArchiveSource.AppliedState;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.restore.ArchiveReader;
import dev.raftd.server.lifecycle.restore.ArchiveVerifier;
import dev.raftd.server.lifecycle.restore.ClusterPosition;
import dev.raftd.server.lifecycle.restore.ScratchSpace;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A fake leader that writes to a directory, and a fake clock.
abstract class ArchiverFixture {
    static final Duration RETENTION = Duration.ofHours(2);

    final Path dir;
    final Path root;
    final FailingTarget target;
    Instant now = Instant.parse("2026-03-05T00:00:00Z");
    Duration clockError = Duration.ZERO;
    final InstantSource clock = () -> now.plus(clockError);
    final FakeLeader leader = new FakeLeader(clock);
    final Archiver archiver;
    private final Random ids = new Random(1);

    /// A directory whose calls fail if `fails` accepts a text such as `delete changes/NAME`.
    static final class FailingTarget implements ArchiveTarget {
        final DirectoryTarget directory;
        Predicate<String> fails = _ -> false;
        boolean ignoresConditions;

        FailingTarget(Path root) {
            directory = new DirectoryTarget(root, 2);
        }

        void check(String call) throws IOException {
            if (fails.test(call)) {
                throw new IOException("cannot " + call);
            }
        }

        @Override
        public String location() {
            return directory.location();
        }

        @Override
        public void list(String folder, String after, Predicate<StoredFile> visitor) throws IOException {
            check("list " + folder);
            directory.list(folder, after, visitor);
        }

        @Override
        public InputStream read(String name) throws IOException {
            check("read " + name);
            return directory.read(name);
        }

        @Override
        public boolean create(String name, long sizeBytes, InputStream content) throws IOException {
            check("create " + name);
            boolean isCreated = directory.create(name, sizeBytes, content);
            check("acknowledge " + name);
            return isCreated || ignoresConditions;
        }

        @Override
        public Executor executor() {
            return Runnable::run;
        }

        @Override
        public void createRoot() throws IOException {
            directory.createRoot();
        }

        @Override
        public void delete(String name) throws IOException {
            check("delete " + name);
            directory.delete(name);
        }
    }

    ArchiverFixture(Path dir) {
        this.dir = dir;
        root = dir.resolve("archive");
        target = new FailingTarget(root);
        archiver = archiverOf(leader);
    }

    final Archiver archiverOf(FakeLeader member) {
        return new Archiver(new ArchiveSettings(target, RETENTION), member, member.times,
                new Archiver.Environment(clock, () -> now.toEpochMilli(), ids::nextLong, () -> member.peerUrls));
    }

    /// Lets time pass, and runs both tasks once.
    BackupStatus runAfter(Duration time, Archiver writer) {
        now = now.plus(time);
        writer.writeChanges(false);
        writer.keepUp();
        return writer.status();
    }

    BackupStatus run(Archiver writer) {
        return runAfter(Duration.ofSeconds(5), writer);
    }

    ArchiveCatalog catalog() throws IOException {
        return ArchiveCatalog.read(target.directory);
    }

    /// The codes of the faults that a replay up to the member's state finds.
    List<String> faults(FakeLeader member) throws RecoveryException {
        AppliedState state = member.applied();
        ArchiveReport report = ArchiveVerifier.verify(
                reader(null),
                new ClusterPosition(state.index(), state.revision(), state.hash(), 0));
        return report.faults().stream().map(ArchiveProblem::code).toList();
    }

    List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.sorted().toList();
        }
    }

    void putEachHour(int hours) {
        for (int hour = 0; hour < hours; hour++) {
            leader.put("k" + hour);
            runAfter(Duration.ofHours(1), archiver);
        }
    }

    void assertRefused(FakeLeader member, String reason) throws IOException {
        List<Path> before = files();
        Archiver other = archiverOf(member);
        assertThat(run(other).problem()).contains(root.toString(), reason, "use another --backup-to");
        member.put("later", "and later", "still later").truncate();
        assertThat(runAfter(RETENTION.multipliedBy(2), other).problem()).contains(reason);
        assertThat(runAfter(RETENTION, archiverOf(member)).problem()).as("after a restart").contains(reason);
        assertThat(files()).isEqualTo(before);
    }

    ArchiveReader reader(String timeline) throws RecoveryException {
        return ArchiveReader.open(target.directory, timeline, ScratchSpace.unlimited(() -> RealDisk.openUnsynced(dir)), _ -> {});
    }

    List<ArchivedChunk> chunks() throws IOException {
        return ArchiveNames.list(target.directory, ArchiveNames.CHANGES, ArchivedChunk::parse);
    }

    /// The status of a leader that writes the first timeline.
    BackupStatus status(long index, long revision, long lagEntries, long lagMillis, String problem) throws IOException {
        return new BackupStatus(root.toString(), true, index, revision, lagEntries, lagMillis, problem, false, false,
                TimelineTree.read(target.directory).timelines().getFirst().label(), null, List.of(), null, false);
    }
}
