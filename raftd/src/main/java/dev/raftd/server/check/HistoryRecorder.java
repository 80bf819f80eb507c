package dev.raftd.server.check;

import java.util.ArrayList;
import java.util.List;

/// Records a history. Callers with several threads must synchronize. They must take the time `call` before sending the request, and `ret`
/// after receiving the whole response.
public final class HistoryRecorder {
    private record Started(long process, OperationRequest request, long call) {}

    private final List<Started> started = new ArrayList<>();
    // the results at the same positions; null while the operation is running
    private final List<RecordedOperation> ended = new ArrayList<>();

    /// @return the operation's number, for [#end]
    public int begin(long process, OperationRequest request, long call) {
        started.add(new Started(process, request, call));
        ended.add(null);
        return started.size() - 1;
    }

    /// After [OperationOutcome.Unknown], the client must continue as a new process.
    public void end(int operation, OperationOutcome outcome, long ret) {
        if (ended.get(operation) != null) {
            throw new IllegalStateException("an operation ended twice: " + ended.get(operation) + " and " + outcome);
        }
        ended.set(operation, close(started.get(operation), outcome, ret));
    }

    private static RecordedOperation close(Started s, OperationOutcome outcome, long ret) {
        return new RecordedOperation(s.process, s.request, s.call,
                outcome instanceof OperationOutcome.Unknown ? RecordedOperation.NEVER : ret, outcome);
    }

    /// The whole history; running operations have an unknown outcome.
    public History history() {
        List<RecordedOperation> all = new ArrayList<>();
        for (int i = 0; i < started.size(); i++) {
            RecordedOperation done = ended.get(i);
            all.add(done != null ? done : close(started.get(i), new OperationOutcome.Unknown(), RecordedOperation.NEVER));
        }
        return new History(all);
    }
}
