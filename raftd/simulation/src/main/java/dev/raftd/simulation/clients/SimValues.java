package dev.raftd.simulation.clients;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.simulation.rules.Rules;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Chooses which values each process keeps on disk, and is a client that makes the members read them. Its writes keep, compare and return
/// values, and its views stay open while the files of their values are replaced.
public final class SimValues {
    private static final KeyRange KEYS = KeyRange.prefix(Bytes.utf8("value/"));
    private static final int KEY_COUNT = 4;
    private static final int KEPT_PUTS = 3;
    private static final int VIEW_ELECTIONS_MAX = 6;
    /// Of the index limit. Such a key fills much of a small store, but too little for its history to give way.
    private static final int LARGE_KEY_PERCENT = 40;
    /// Each attempt takes a segment of the log.
    private static final int LARGE_PUTS_MAX = 15;

    private final Rules rules;
    private final World world;
    private final SeededRandom random;
    private final SimRequests requests;
    private final boolean hasDefaults;
    /// Low enough to be announced, but never reached; 0 for none.
    public final long indexBytesMax;
    /// The size of that key; 0 for none.
    private final int largeKeyBytes;
    private int largePuts;
    private int values;

    SimValues(World world, Rules rules, Requester root) {
        this.world = world;
        this.rules = rules;
        random = world.random.fork("values");
        requests = new SimRequests(world, rules.stores, root, random);
        hasDefaults = random.percent(15);
        indexBytesMax = random.percent(25) ? random.scaled(128 << 10, 512 << 10) : 0;
        largeKeyBytes = world.random.fork("large key").percent(30) ? (int) (indexBytesMax * LARGE_KEY_PERCENT / 100) : 0;
    }

    /// Draws the settings of one process, so they differ between members and change with a restart.
    public ReplicaConfig.StoreLimits limits(SeededRandom process) {
        int inlineBytesMax = process.pick(List.of(0, 0, 2, 8, KeyVersion.INLINE_BYTES_MAX));
        long cacheBytes = process.percent(60) ? 0 : process.scaled(512, 16 << 10);
        long indexLogBytes = process.percent(20) ? 0 : process.scaled(1 << 10, 32 << 10);
        return new ReplicaConfig.StoreLimits(0, 0, world.parameters.workload().hasDefaultRetention(), 0, ReplicaConfig.FullStore.REFUSE,
                hasDefaults
                        ? ReplicaConfig.ValueSettings.of(indexBytesMax, cacheBytes)
                        : new ReplicaConfig.ValueSettings(indexBytesMax, cacheBytes, inlineBytesMax, indexLogBytes));
    }

    void begin() {
        world.events.after(1 + random.exponential(world.parameters.electionNanos() / 3), this::next);
    }

    private void next() {
        if (world.haveFaultsEnded()) {
            return;
        }
        if (rules.stores.state().usage().liveBytes() < largeKeyBytes && largePuts++ < LARGE_PUTS_MAX) {
            // the compare prevents a second version, which would fill the store
            Compare isMissing = new Compare(KeyRange.prefix(Bytes.utf8("z")), Compare.Relation.EQUAL, new Compare.VersionOperand(0));
            write(List.of(isMissing), put(Bytes.utf8("z".repeat(largeKeyBytes))));
        }
        Bytes key = Bytes.utf8(KEYS.from() + "" + random.below(KEY_COUNT));
        int kind = random.below(100);
        if (kind < 30) {
            holdView();
        } else if (kind < 35) {
            write(List.of(), new Operation.Delete(KeyRange.of(key), true));
        } else {
            requests.read(store -> change(key, store.get(key)));
        }
        begin();
    }

    private void change(Bytes key, @Nullable KeyValue current) {
        if (current == null) {
            write(List.of(), put(key));
        } else if (random.percent(50)) {
            Compare.Relation relation = random.pick(List.of(Compare.Relation.values()));
            write(List.of(new Compare(KeyRange.of(key), relation, new Compare.Value(current.value()))), put(key));
        } else {
            // one of these puts may start a snapshot, and the next ones arrive while it is written
            for (int i = 0; i < KEPT_PUTS; i++) {
                world.faultAfter(random.exponential(world.parameters.electionNanos() / 8),
                        () -> write(List.of(), new Operation.Put(key, null, 0L, random.percent(50))));
            }
        }
    }

    private Operation put(Bytes key) {
        return new Operation.Put(key, Bytes.utf8(values++ + "y".repeat(random.below(2 * KeyVersion.INLINE_BYTES_MAX))), 0L, true);
    }

    /// The range also distinguishes the write from those of the clients whose history is checked.
    private void write(List<Compare> compares, Operation operation) {
        List<Operation> otherwise = List.of(RangeQuery.of(KEYS));
        requests.write(new Write(compares, List.of(operation, RangeQuery.of(KEYS)), otherwise), null, _ -> {});
    }

    private void holdView() {
        List<SimProcess> running = world.running();
        if (running.isEmpty()) {
            return;
        }
        SimProcess process = random.pick(running);
        StoreView view = process.openView();
        if (random.percent(30)) {
            // a snapshot moves only the values that are not compacted, so the view has to read the others from their old files
            requests.write(rules.stores.compaction(view.revision()), null, _ -> {});
        }
        world.events.after(random.between(1, VIEW_ELECTIONS_MAX * world.parameters.electionNanos()), () -> {
            boolean hasDeletedFiles = process.node().disk().deletedOpenFiles() > 0;
            if (process.readValues(() -> rules.stores.compareHistory(process, view)) && hasDeletedFiles) {
                world.coverage.hit("view read after its files were deleted");
            }
            process.close(view);
        });
    }
}
