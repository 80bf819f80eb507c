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

/// Serves snapshot and flight recording downloads.
final class SnapshotEndpoint {
    private final Requests requests;
    private final Executor diskExecutor;
    private final int downloadsMax;
    private final Semaphore downloads;

    /// @param diskExecutor runs tasks that read from the disk
    SnapshotEndpoint(Requests requests, int downloadsMax, Executor diskExecutor) {
        this.requests = requests;
        this.downloadsMax = downloadsMax;
        downloads = new Semaphore(downloadsMax);
        this.diskExecutor = diskExecutor;
    }

    void save(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        if (!tryStartDownload(exchange)) {
            return;
        }
        SnapshotPart part = SnapshotPart.parse(request.headers());
        Reply<Backup> stream = exchange.reply(backup -> new SnapshotStream(exchange.stream(), backup,
                part == null ? 0 : part.offsetIn(backup), diskExecutor, downloads::release).start());
        if (part == null) {
            requests.backup(releaseOnFailure(stream));
        } else {
            requests.backup(part.index(), part.term(), releaseOnFailure(stream));
        }
    }

    /// A recording stays in memory until its client has received it, so it counts towards the download limit.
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
                    downloadsMax + " snapshot and recording downloads are already running, which is the limit");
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
