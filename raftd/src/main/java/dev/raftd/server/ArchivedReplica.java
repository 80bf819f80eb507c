package dev.raftd.server;

import dev.raftd.raft.Storage;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.archive.ArchiveSettings;
import dev.raftd.server.archive.ArchiveSource;
import dev.raftd.server.archive.Archiver;
import dev.raftd.server.archive.CommitTime;
import dev.raftd.server.archive.CommitTimeline;
import dev.raftd.server.incarnation.KnownPeers;
import dev.raftd.server.kv.StoreState;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.membership.MemberView;
import dev.raftd.server.replica.Backup;
import dev.raftd.server.replica.CommitListener;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.SnapshotFiles;
import dev.raftd.server.replica.Transport.Snapshots.SnapshotBytes;
import dev.raftd.server.reply.Failure;
import dev.raftd.server.reply.Result;
import dev.raftd.server.storage.Recovery;
import dev.raftd.server.storage.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Connects the continuous backup to a replica and its files.
record ArchivedReplica(long clusterId, Replica replica, Recovery.Recovered stored, KnownPeers peers) implements ArchiveSource {
    /// Call it before the raft loop runs.
    Archiver archiver(ArchiveSettings settings) {
        CommitTimeline timeline = new CommitTimeline(stored.log()::firstIndex);
        replica.listen(new CommitListener() {
            @Override
            public void committed(long index, long earliestMillis, long latestMillis) {
                timeline.committed(index, new CommitTime(earliestMillis, latestMillis));
            }

            @Override
            public void applied(long index, long revision, long hash) {
                timeline.applied(new AppliedState(index, revision, hash));
            }
        });
        return new Archiver(settings, this, timeline, InstantSource.system(), () -> System.nanoTime() / 1_000_000);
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
        replica.requests().read(false, result -> {
            if (result instanceof Result.Ok<StoreView>(StoreView view)) {
                view.close();
            }
            confirmed.complete(result instanceof Result.Ok);
        });
        return confirmed.join();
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
        return switch (taken.join()) {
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
