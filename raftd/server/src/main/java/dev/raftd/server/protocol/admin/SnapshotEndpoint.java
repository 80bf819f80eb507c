package dev.raftd.server.protocol.admin;

import dev.raftd.api.ErrorCode;
import dev.raftd.recording.SavedRing;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.insight.inspect.Inspection;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.replica.storage.Backup;
import java.util.concurrent.Executor;

/// Serves snapshot and flight recording downloads.
final class SnapshotEndpoint {
    private final Gate gate;
    private final Executor diskExecutor;
    private final Budget downloads;

    /// @param diskExecutor runs tasks that read from the disk
    SnapshotEndpoint(Gate gate, int downloadsMax, Executor diskExecutor) {
        this.gate = gate;
        downloads = gate.budgets().count("downloads", downloadsMax);
        this.diskExecutor = diskExecutor;
    }

    void save(ClientRequest request, Exchange exchange) throws BadRequestException {
        boolean serializable = request.query("serializable").flag("serializable");
        if (!tryStartDownload(exchange)) {
            return;
        }
        SnapshotPart part = SnapshotPart.parse(request.headers());
        Reply<Backup> stream = exchange.reply(backup -> new SnapshotStream(exchange.stream(), backup,
                part == null ? 0 : part.offsetIn(backup), diskExecutor, () -> downloads.release(1)).start());
        if (part == null) {
            gate.maintenance().backup(exchange.caller(), serializable, releaseOnFailure(stream));
        } else {
            gate.maintenance().backup(exchange.caller(), serializable, part.index(), part.term(), releaseOnFailure(stream));
        }
    }

    /// A recording stays in memory until its client has received it, so it counts towards the download limit.
    void record(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        if (!tryStartDownload(exchange)) {
            return;
        }
        Reply<SavedRing> stream = exchange
                .reply(ring -> new RecordingStream(exchange.stream(), ring, () -> downloads.release(1)).start());
        Reply<SavedRing> reply = releaseOnFailure(stream);
        gate.inspection().everything(exchange.caller(), result -> {
            switch (result) {
                case Result.Ok<Inspection>(Inspection inspection) -> inspection.recording(reply);
                case Result.Failed<Inspection>(Failure failure) -> reply.failed(failure);
            }
        });
    }

    private boolean tryStartDownload(Exchange exchange) {
        boolean admitted = downloads.tryAcquire(1);
        if (!admitted) {
            exchange.problem(ErrorCode.OVERLOADED,
                    downloads.max() + " snapshot and recording downloads are already running, which is the limit");
        }
        return admitted;
    }

    private <T> Reply<T> releaseOnFailure(Reply<T> stream) {
        return answer -> {
            switch (answer) {
                case Result.Ok<T> ok -> stream.answer(ok);
                case Result.Failed<T>(Failure failure) -> {
                    downloads.release(1);
                    stream.failed(failure);
                }
            }
        };
    }
}
