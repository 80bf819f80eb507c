package dev.raftd.simulation.check;

/// A client's request and its result.
///
/// @param process the client process; it runs one operation at a time, and stops after an unknown outcome
/// @param call    time before the request was sent
/// @param ret     time after the response was received; [#NEVER] if the outcome is unknown
public record RecordedOperation(long process, OperationRequest request, long call, long ret, OperationOutcome outcome) {
    public static final long NEVER = Long.MAX_VALUE;

    public RecordedOperation {
        if (ret < call) {
            throw new IllegalArgumentException("returned at " + ret + ", before its call at " + call);
        }
        if ((outcome instanceof OperationOutcome.Unknown) != (ret == NEVER)) {
            throw new IllegalArgumentException(
                    "an operation must have a return time unless its outcome is unknown: " + outcome + " at " + ret);
        }
        boolean matchesRequest = switch (outcome) {
            case OperationOutcome.WriteOutcome _,OperationOutcome.CompareFailed _ -> request instanceof OperationRequest.WriteRequest;
            case OperationOutcome.GetOutcome o -> request instanceof OperationRequest.Get;
            case OperationOutcome.RangeOutcome o -> request instanceof OperationRequest.RangeRead;
            case OperationOutcome.NotApplied _,OperationOutcome.Unknown _ -> true;
        };
        if (!matchesRequest) {
            throw new IllegalArgumentException(request + " cannot have the result " + outcome);
        }
    }

    boolean isCompleted() {
        return !(outcome instanceof OperationOutcome.Unknown || outcome instanceof OperationOutcome.NotApplied);
    }

    boolean isSerializable() {
        return switch (request) {
            case OperationRequest.WriteRequest r -> false;
            case OperationRequest.Get r -> r.serializable();
            case OperationRequest.RangeRead r -> r.serializable();
        };
    }

    /// [OperationOutcome#NO_INDEX] if the response has none.
    long index() {
        return outcome.index();
    }

    @Override
    public String toString() {
        return "process " + process + ", " + call + " to " + (ret == NEVER ? "?" : ret) + ": " + request + " -> " + outcome;
    }
}
