package dev.raftd.simulation.rules;

import dev.raftd.api.Bytes;
import dev.raftd.api.WriteResponse;
import dev.raftd.raftpb.Entry;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.simulation.check.CheckResult;
import dev.raftd.simulation.check.History;
import dev.raftd.simulation.check.HistoryRecorder;
import dev.raftd.simulation.check.IndexCheck;
import dev.raftd.simulation.check.Linearizability;
import dev.raftd.simulation.check.OperationOutcome;
import dev.raftd.simulation.check.OperationRequest;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.List;

/// The clients' requests and results, for the checks at the end of a run.
public final class ClientRecords {
    /// Limits the linearizability search. If the search gives up, the history is verified by [IndexCheck] alone.
    private static final long SEARCH_STEPS_MAX = 200_000;

    private static final Bytes PREFIX = Bytes.utf8("k");

    private final World world;
    private final ObservedLog log;
    private final HistoryRecorder recorder = new HistoryRecorder();
    private final List<Entry> committed = new ArrayList<>();

    ClientRecords(World world, ObservedLog log) {
        this.log = log;
        this.world = world;
    }

    /// @return the operation's id
    public int begin(long process, OperationRequest request) {
        return recorder.begin(process, request, world.events.nowNanos());
    }

    private void end(int operation, OperationOutcome outcome) {
        recorder.end(operation, outcome, world.events.nowNanos());
    }

    public void writeCompleted(int operation, WriteResponse response) {
        end(operation, new OperationOutcome.WriteOutcome(response.index(), response.term(), response.revision(), response.existed()));
    }

    public void compareFailed(int operation) {
        end(operation, new OperationOutcome.CompareFailed(OperationOutcome.NO_INDEX, OperationOutcome.NO_REVISION));
    }

    public void notApplied(int operation) {
        end(operation, new OperationOutcome.NotApplied());
    }

    /// The outcome is unknown. The client must continue with another process id.
    public void unknown(int operation) {
        end(operation, new OperationOutcome.Unknown());
    }

    public void readCompleted(int operation, List<Bytes> keys, StoreView store) {
        end(operation, keys.size() == 1
                ? new OperationOutcome.GetOutcome(store.appliedIndex(), store.revision(), store.get(keys.getFirst()))
                : new OperationOutcome.RangeOutcome(store.appliedIndex(), store.revision(),
                        store.range(PREFIX, null, Integer.MAX_VALUE), false));
    }

    public static OperationRequest read(List<Bytes> keys, boolean serializable) {
        return keys.size() == 1
                ? new OperationRequest.Get(keys.getFirst(), serializable)
                : new OperationRequest.RangeRead(PREFIX, null, Integer.MAX_VALUE, serializable);
    }

    /// Records a committed entry, unless an earlier one is missing because it was already compacted.
    void committed(Entry e) {
        if (e.index() == committed.size() + 1) {
            committed.add(e);
        }
    }

    void check() {
        History history = recorder.history();
        boolean isComplete = committed.size() == log.last();
        require(isComplete ? IndexCheck.check(history, committed) : IndexCheck.check(history));
        require(Linearizability.check(history, SEARCH_STEPS_MAX));
    }

    private void require(CheckResult verdict) {
        switch (verdict) {
            case CheckResult.Consistent ok -> {}
            case CheckResult.Illegal illegal -> world.violated(Rule.HISTORY, illegal.explanation());
            case CheckResult.Undecided undecided -> world.coverage.hit("linearizability search gave up");
        }
    }
}
