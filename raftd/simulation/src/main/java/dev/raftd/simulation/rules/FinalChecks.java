package dev.raftd.simulation.rules;

import dev.raftd.raft.BasicStatus;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.replica.storage.SnapshotFiles;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.StateMachine;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.SegmentedLog;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.ErrorText;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.List;

/// Checks after the end of a run that each disk contains what its member had in memory.
public final class FinalChecks {
    private final World world;
    private final Rules rules;

    public FinalChecks(World world, Rules rules) {
        this.rules = rules;
        this.world = world;
    }

    /// @param allWorkDone whether the recovery phase ran, so that no work is in progress
    public void run(boolean allWorkDone) {
        rules.records.check();
        if (allWorkDone) {
            for (SimProcess process : world.running()) {
                requireNoTemporaryFiles(process, "wal");
                requireNoTemporaryFiles(process, "snap");
                world.check(process.turns().openViews() == 0, Rule.RESOURCES, "member %d has %d views of its store that were never closed",
                        process.id(), process.turns().openViews());
                long deleted = process.node().disk().deletedOpenFiles();
                // the scrub closes a deleted snapshot only at its next step
                int allowed = world.parameters.disk().log().scrubBytesPerSecond() > 0 ? 1 : 0;
                world.check(deleted <= allowed, Rule.RESOURCES, "member %d keeps %d deleted files open", process.id(), deleted);
                reopen(process);
            }
        }
    }

    /// All work has completed, so there must be no unfinished files.
    private void requireNoTemporaryFiles(SimProcess process, String directory) {
        for (Disk.FileSize file : process.node().disk().subdirectory(directory).list()) {
            world.check(!file.name().endsWith(".tmp"), Rule.RESOURCES, "member %d left the temporary file %s/%s",
                    process.id(), directory, file.name());
        }
    }

    private void reopen(SimProcess process) {
        SimDisk copy = process.node().disk().copy();
        CrashRecovery.Recovered recovered;
        try {
            DataDir dir = DataDir.open(copy, process.identity());
            recovered = CrashRecovery.open(dir, world.parameters.disk().log());
        } catch (RuntimeException e) {
            world.check(process.node().isDamaged(), Rule.CONVERGENCE, "member %d could not start again: %s", process.id(),
                    ErrorText.withStackTrace(e));
            return;
        }
        compare(process, recovered.log());
        try (StoreView store = replay(recovered).view()) {
            rules.stores.compareHistory(process, store);
        }
    }

    private void compare(SimProcess process, SegmentedLog disk) {
        BasicStatus status = process.turns().status();
        HardState state = disk.initialState().hardState();
        world.check(state.term() == status.term() && state.vote() == status.vote(), Rule.CONVERGENCE,
                "member %d is in term %d and voted for %d, but its disk contains %s", process.id(), status.term(), status.vote(), state);
        long last = process.turns().log().lastIndex();
        world.check(disk.lastIndex() == last, Rule.CONVERGENCE, "member %d has entries up to %d, but its disk up to %d", process.id(), last,
                disk.lastIndex());
        for (long i = Math.max(disk.firstIndex(), process.turns().log().firstIndex()); i <= Math.min(last, disk.lastIndex()); i++) {
            if (disk.term(i) != process.turns().term(i)) {
                world.violated(Rule.CONVERGENCE, "member " + process.id() + " has term " + process.turns().term(i) + " at " + i
                        + ", its disk " + disk.term(i));
            }
        }
    }

    /// The store as it would be after a restart, with all entries applied up to the log's commit index.
    private static KvStore replay(CrashRecovery.Recovered recovered) {
        long from = recovered.snapshot().index();
        KvStore store = from == 0 ? new KvStore() : new SnapshotFiles(recovered.snapshots()).load(recovered.snapshot());
        StateMachine machine = new StateMachine(store, recovered.snapshot().confState(), null);
        long commit = recovered.log().initialState().hardState().commit();
        while (store.appliedIndex() < commit) {
            List<Entry> entries = recovered.log().entries(store.appliedIndex() + 1, commit + 1, Long.MAX_VALUE);
            if (entries == null) {
                throw new IllegalStateException("the log lacks entry " + (store.appliedIndex() + 1));
            }
            entries.forEach(machine::apply);
        }
        store.publish();
        return store;
    }
}
