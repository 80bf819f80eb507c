package dev.raftd.simulation.check;

import java.util.ArrayList;
import java.util.List;

/// Records a history. Multithreaded callers must synchronize. Take the `call` timestamp before sending the request, and the `ret`
/// timestamp after receiving the whole response.
public final class HistoryRecorder {
    private record Started(long process, OperationRequest request, long call) {}

    private final List<Started> started = new ArrayList<>();
    // parallel to `started`; an element is null while its operation is running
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
        ended.set(operation, withOutcome(started.get(operation), outcome, ret));
    }

    private static RecordedOperation withOutcome(Started s, OperationOutcome outcome, long ret) {
        return new RecordedOperation(s.process, s.request, s.call,
                outcome instanceof OperationOutcome.Unknown ? RecordedOperation.NEVER : ret, outcome);
    }

    /// The whole history; running operations have an unknown outcome.
    public History history() {
        List<RecordedOperation> all = new ArrayList<>();
        for (int i = 0; i < started.size(); i++) {
            RecordedOperation done = ended.get(i);
            all.add(done != null ? done : withOutcome(started.get(i), new OperationOutcome.Unknown(), RecordedOperation.NEVER));
        }
        return new History(all);
    }
}
