package dev.raftd.simulation.clients;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.replica.watch.Watch;
import dev.raftd.server.replica.watch.WatchEvent;
import dev.raftd.server.replica.watch.WatchReceiver;
import dev.raftd.server.replica.watch.WatchRequest;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.simulation.check.StoreModel;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A client that keeps watching keys despite faults: it connects to any member and resumes after the last change it received.
public final class SimWatcher {
    private static final List<KeyRange> RANGES = List.of(KeyRange.ALL, KeyRange.prefix(Bytes.utf8("k")), KeyRange.of(Bytes.utf8("k0")),
            SimTransactions.KEYS, SimLeases.KEYS);
    /// Some connections start up to this many revisions before the last one received.
    private static final int REPEATED_REVISIONS = 30;

    private final SimClients workload;
    private final World world;
    private final SeededRandom random;
    private final KeyRange keys;
    /// The first revision that the watcher has not received; 0 before the first connection.
    private long nextRevision;
    private @Nullable Connection connection;

    public SimWatcher(SimClients workload, int number) {
        this.workload = workload;
        world = workload.world;
        random = world.random.fork("watcher", number);
        keys = random.pick(RANGES);
    }

    public void begin() {
        world.events.after(1 + random.exponential(world.parameters.electionNanos() / 2), this::act);
    }

    private void act() {
        Connection current = connection;
        int kind = random.below(100);
        if (current == null || !current.isOpen() || kind < 15 && !world.haveFaultsEnded()) {
            connect();
        } else if (current.isBusy && kind < 60) {
            current.isBusy = false;
            current.watch().resume();
        } else if (kind < 40 && !world.haveFaultsEnded()) {
            current.isBusy = true;
            current.isCaughtUp = false;
        } else {
            current.process.watches().progress(List.of(current.watch()), current::reached);
        }
        begin();
    }

    private void connect() {
        Connection before = connection;
        if (before != null) {
            before.close();
            connection = null;
        }
        SimProcess leader = world.leader();
        List<SimProcess> running = world.haveFaultsEnded() && leader != null ? List.of(leader) : world.running();
        if (!running.isEmpty()) {
            long from = nextRevision == 0 || random.percent(70)
                    ? nextRevision
                    : Math.max(1, nextRevision - random.below(REPEATED_REVISIONS));
            Connection created = new Connection(random.pick(running), from);
            created.watch = created.process.watches().watch(new WatchRequest(keys, from, random.percent(50), true, true), created);
            connection = created;
        }
    }

    /// Describes the first change that is still missing after the recovery; empty if there is none.
    public String missingChanges() {
        Connection current = connection;
        if (current == null || !current.isOpen() || current.process != world.leader()) {
            connect();
        }
        List<StoreModel.ModelVersion> missing = nextRevision == 0
                ? List.of()
                : workload.rules.stores.expected().changes(nextRevision, Long.MAX_VALUE, keys);
        return missing.isEmpty() ? "" : "a watch on " + keys + " is missing " + missing.getFirst();
    }

    /// A single watch on one member.
    private final class Connection implements WatchReceiver {
        private final SimProcess process;
        private long expectedRevision;
        private @Nullable Watch watch;
        private boolean isBusy;
        /// Whether the watch has received every change that its member has applied. If so, a compaction must not end the watch.
        private boolean isCaughtUp;
        private boolean isClosed;

        /// @param expectedRevision first revision to be reported; 0 until the member reports its revision
        Connection(SimProcess process, long expectedRevision) {
            this.process = process;
            this.expectedRevision = expectedRevision;
        }

        Watch watch() {
            return Objects.requireNonNull(watch);
        }

        boolean isOpen() {
            return !isClosed && process.isServing();
        }

        void close() {
            isClosed = true;
            if (process.isServing()) {
                watch().cancel();
            }
        }

        @Override
        public void started(long revision) {
            isCaughtUp = !isBusy && (expectedRevision == 0 || expectedRevision > revision);
            if (expectedRevision == 0) {
                received(revision);
            }
        }

        private void received(long revision) {
            expectedRevision = Math.max(expectedRevision, revision + 1);
            if (!isClosed) {
                nextRevision = Math.max(nextRevision, expectedRevision);
            }
        }

        @Override
        public void changed(long revision, List<WatchEvent> events) {
            if (isClosed) {
                return;
            }
            world.coverage.hit("watch reports changes");
            List<StoreModel.ModelVersion> expectedChanges = workload.rules.stores.expected().changes(expectedRevision, revision, keys);
            boolean same = expectedChanges.size() == events.size();
            for (int i = 0; same && i < expectedChanges.size(); i++) {
                same = expectedChanges.get(i).equals(version(events.get(i).version())) && isKnown(events.get(i).previous());
            }
            if (!same) {
                world.violated(Rule.WATCH, "member " + process.id() + " reports " + events.stream().map(WatchEvent::version).toList()
                        + " from revision " + expectedRevision + " to " + revision + " instead of " + expectedChanges);
            }
            received(revision);
        }

        private boolean isKnown(@Nullable KeyVersion previous) {
            return previous == null || workload.rules.stores.expected().changes(previous.modRevision(), previous.modRevision(), keys)
                    .contains(version(previous));
        }

        private static StoreModel.ModelVersion version(KeyVersion v) {
            return new StoreModel.ModelVersion(
                    new KeyValue(v.key(), v.value(), v.createRevision(), v.modRevision(), v.version(), v.lease()), v.sub());
        }

        @Override
        public void compacted(long compacted) {
            world.coverage.hit("watch ended by a compaction");
            world.check(expectedRevision < compacted, Rule.WATCH,
                    "member %d ends a watch at revision %d, but the compacted revision is %d", process.id(), expectedRevision, compacted);
            world.check(!isCaughtUp || process.transport().hasReceivedSnapshot(), Rule.WATCH,
                    "member %d ends a watch that kept up until revision %d; the compacted revision is %d", process.id(), expectedRevision,
                    compacted);
            isClosed = true;
            nextRevision = Math.max(nextRevision, compacted);
        }

        void reached(long revision) {
            if (isClosed) {
                return;
            }
            world.coverage.hit("watch reports progress");
            List<StoreModel.ModelVersion> expectedChanges = workload.rules.stores.expected().changes(expectedRevision, revision, keys);
            if (!expectedChanges.isEmpty()) {
                world.violated(Rule.WATCH,
                        "member " + process.id() + " reports progress to revision " + revision + " before " + expectedChanges);
            }
            received(revision);
            isCaughtUp = !isBusy;
        }

        @Override
        public boolean isReady() {
            return !isBusy;
        }
    }
}
