package dev.raftd.server.replica;

import dev.raftd.condition.Effects;
import dev.raftd.raft.Storage;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.lifecycle.archive.ArchiveSource;
import dev.raftd.server.lifecycle.archive.CommitHistory;
import dev.raftd.server.lifecycle.archive.CommitListener;
import dev.raftd.server.lifecycle.archive.CommitTime;
import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import dev.raftd.server.lifecycle.repair.MemberSite;
import dev.raftd.server.replica.host.Transport.Snapshots.SnapshotBytes;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.statecheck.HashRequest;
import dev.raftd.server.replica.statecheck.HashResponse;
import dev.raftd.server.replica.storage.Backup;
import dev.raftd.server.replica.storage.RescueSnapshot;
import dev.raftd.server.replica.storage.SnapshotFiles;
import dev.raftd.server.store.kv.Ancestry;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.TimelineCommand;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.SnapshotStore;
import dev.raftd.server.store.members.MemberView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Connects the continuous backup to a replica and its files.
///
/// @param waiter blocks until the replica has answered
public record ArchivedReplica(long clusterId, Replica replica, CrashRecovery.Recovered stored, KnownPeers peers,
        Consumer<CompletableFuture<?>> waiter) implements ArchiveSource {
    /// The listener that fills the history for an archiver.
    public static CommitListener recording(CommitHistory times) {
        return new CommitListener() {
            @Override
            public void committed(long index, long earliestMillis, long latestMillis) {
                times.committed(index, new CommitTime(earliestMillis, latestMillis));
            }

            @Override
            public void applied(long index, long revision, long hash) {
                times.applied(new AppliedState(index, revision, hash));
            }
        };
    }

    /// The site of this member while it runs. A learner cannot help to form a quorum, and a wrong store must not become a new cluster's.
    public MemberSite describe(MemberSite site) {
        if (replica.conditions().any(Effects::withholdsData)) {
            return site.with(MemberSite.DAMAGED, null);
        }
        if (replica.requests().isLearner()) {
            return site.with(MemberSite.OF_LEARNER, null);
        }
        Storage log = log();
        long index = log.lastIndex();
        MemberSite.LogEnd end = new MemberSite.LogEnd(clusterId(), index, log.term(index), directoryIds());
        return site.with(site.condition(), end.withPastOf(replica.view().store()));
    }

    private <T> T await(CompletableFuture<T> answer) {
        waiter.accept(answer);
        return answer.join();
    }

    private <T> T onLoop(Consumer<CompletableFuture<T>> action) throws IOException {
        CompletableFuture<T> answer = new CompletableFuture<>();
        if (!replica.onLoop(_ -> action.accept(answer))) {
            throw new IOException("the member is overloaded");
        }
        return await(answer);
    }

    @Override
    public long hashAt(long index) {
        HashResponse own = replica.comparison().hashes().answer(new HashRequest(index, 1, 1), "", 0, 0);
        return own.to() == index && !own.hashes().isEmpty() ? own.hashes().getFirst() : 0;
    }

    @Override
    public Ancestry ancestry() {
        return replica.view().store().ancestry();
    }

    @Override
    public void commit(TimelineCommand.BeginTenure command) throws IOException {
        Result<CommandResult> result = onLoop(answer -> replica.loop.propose(command, levelFor(command), answer::complete));
        if (result instanceof Result.Failed<CommandResult>(Failure failure)) {
            throw new IOException("cannot store the backup's timeline in the cluster: " + failure.detail());
        }
    }

    /// The store itself refuses writes after a rollback, if all members run and support that.
    private int levelFor(TimelineCommand.BeginTenure command) {
        StoreState store = replica.view().store();
        boolean raises = store.lacks(command.losses()) != null && store.members().keySet().stream().allMatch(replica.loop::isActive)
                && replica.loop.levelObstacle(FormatLevel.ROLLBACKS, _ -> true) == null;
        return raises ? FormatLevel.ROLLBACKS : FormatLevel.toWrite(store.level());
    }

    @Override
    public void foundLosses(List<Ancestry.LostChanges> losses) {
        replica.loop.foundLosses(losses);
    }

    @Override
    public void beginWait(long millis) {
        replica.loop.archiveWait().begin(millis);
    }

    @Override
    public void limitWait(long millis) {
        if (replica.loop.archiveWait().isOn()) {
            replica.runOnLoop(() -> replica.loop.archiveWait().limit(millis));
        }
    }

    @Override
    public Set<Long> directoryIds() {
        return peers.directoryIds();
    }

    @Override
    public long leadingTerm() {
        MemberView view = replica.view();
        return view.leads() && replica.requests().notServingReason() == null ? view.term() : 0;
    }

    @Override
    public boolean awaitCommitted() {
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        replica.requests.readWithQuorum(result -> {
            if (result instanceof Result.Ok<StoreView>(StoreView view)) {
                view.close();
            }
            confirmed.complete(result instanceof Result.Ok);
        });
        return await(confirmed);
    }

    @Override
    public long ledTerm() {
        MemberView view = replica.view();
        return view.leader() == 0 ? 0 : view.term();
    }

    @Override
    public AppliedState applied() {
        StoreState store = replica.view().store();
        return new AppliedState(store.appliedIndex(), store.revision(), store.hash());
    }

    @Override
    public Storage log() {
        return stored.log();
    }

    @Override
    public long oldestSnapshotIndex() {
        long first = stored.log().firstIndex() - 1;
        long last = applied().index();
        return snapshots().stream().mapToLong(SnapshotMetadata::index).filter(index -> first <= index && index <= last).min().orElse(0);
    }

    private List<SnapshotMetadata> snapshots() {
        return stored.snapshots().list().stream().map(SnapshotStore.Info::metadata).toList();
    }

    @Override
    public @Nullable LocalSnapshot openSnapshot(long index) throws IOException {
        for (SnapshotMetadata metadata : snapshots()) {
            if (metadata.index() == index) {
                SnapshotBytes file = new SnapshotFiles(stored.snapshots()).openToSend(metadata);
                return file == null ? null : new OpenSnapshot(file);
            }
        }
        return null;
    }

    @Override
    public LocalSnapshot takeSnapshot() throws IOException {
        CompletableFuture<Result<Backup>> taken = new CompletableFuture<>();
        replica.requests().backup(taken::complete);
        return switch (await(taken)) {
            case Result.Ok<Backup>(Backup backup) when backup.file() instanceof RescueSnapshot -> {
                // an upload reads the file more than once
                backup.close();
                throw new IOException("cannot take a snapshot: the member has lost its data directory");
            }
            case Result.Ok<Backup>(Backup backup) -> new OpenSnapshot(backup.file());
            case Result.Failed<Backup>(Failure failure) -> throw new IOException("cannot take a snapshot: " + failure.detail());
        };
    }

    private record OpenSnapshot(SnapshotBytes file) implements LocalSnapshot {
        @Override
        public long sizeBytes() {
            return file.sizeBytes();
        }

        @Override
        public int read(ByteBuffer buffer, long offset) throws IOException {
            int before = buffer.position();
            return file.read(buffer, offset) ? buffer.position() - before : -1;
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
