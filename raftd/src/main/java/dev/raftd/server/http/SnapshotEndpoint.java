package dev.raftd.server.http;

import dev.raftd.api.ErrorCode;
import dev.raftd.recording.SavedRing;
import dev.raftd.server.replica.Backup;
import dev.raftd.server.replica.Requests;
import dev.raftd.server.reply.Failure;
import dev.raftd.server.reply.Reply;
import dev.raftd.server.reply.Result;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/// Downloads of snapshots and flight recordings.
final class SnapshotEndpoint {
    private final Requests requests;
    private final Executor files;
    private final int downloadsMax;
    private final Semaphore downloads;

    /// @param files runs tasks that read from the disk
    SnapshotEndpoint(Requests requests, int downloadsMax, Executor files) {
        this.requests = requests;
        this.downloadsMax = downloadsMax;
        downloads = new Semaphore(downloadsMax);
        this.files = files;
    }

    void save(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        if (!tryStartDownload(exchange)) {
            return;
        }
        SnapshotPart part = SnapshotPart.parse(request.headers());
        Reply<Backup> stream = exchange.reply(backup -> new SnapshotStream(exchange.stream(), backup,
                part == null ? 0 : part.offsetIn(backup), files, downloads::release).start());
        if (part == null) {
            requests.backup(releaseOnFailure(stream));
        } else {
            requests.backup(part.index(), part.term(), releaseOnFailure(stream));
        }
    }

    /// A recording stays in memory until its client has received it, so it counts towards the limit of downloads.
    void record(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        if (!tryStartDownload(exchange)) {
            return;
        }
        Reply<SavedRing> stream = exchange
                .reply(ring -> new RecordingStream(exchange.stream(), ring, downloads::release).start());
        requests.inspection().recording(releaseOnFailure(stream));
    }

    private boolean tryStartDownload(Exchange exchange) {
        boolean admitted = downloads.tryAcquire();
        if (!admitted) {
            exchange.problem(ErrorCode.OVERLOADED,
                    downloadsMax + " downloads of snapshots and recordings are already running, which is the limit");
        }
        return admitted;
    }

    private <T> Reply<T> releaseOnFailure(Reply<T> stream) {
        return answer -> {
            switch (answer) {
                case Result.Ok<T> ok -> stream.answer(ok);
                case Result.Failed<T>(Failure failure) -> {
                    downloads.release();
                    stream.failed(failure);
                }
            }
        };
    }
}
