package dev.raftd.bench;

import dev.raftd.api.Bytes;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.replica.watch.WatchEvent;
import dev.raftd.server.replica.watch.WatchReceiver;
import dev.raftd.server.replica.watch.WatchRequest;
import dev.raftd.server.replica.watch.Watches;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.Write;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/// Time to apply a put, publish the store and report the change, with watches on different keys.
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
@State(Scope.Thread)
public class WatchBenchmark {
    private static final int KEYS = 10_000;
    private static final Bytes VALUE = Bytes.of(new byte[256]);

    @Param({"0", "10000"})
    int watchers;

    private final KvStore store = new KvStore();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Watches watches = new Watches(store::view, tasks::add);
    private int next;
    private long events;

    private final class Counter implements WatchReceiver {
        @Override
        public void started(long revision) {}

        @Override
        public void changed(long revision, List<WatchEvent> changes) {
            events += changes.size();
        }

        @Override
        public void compacted(long revision) {}

        @Override
        public boolean isReady() {
            return true;
        }
    }

    @Setup(Level.Trial)
    public void open() {
        store.publish();
        for (int i = 0; i < watchers; i++) {
            watches.watch(new WatchRequest(KeyRange.of(key(i)), 0), new Counter());
        }
        run();
    }

    private static Bytes key(int number) {
        return Bytes.utf8("key-" + number);
    }

    private void run() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    @Benchmark
    public long put() {
        long index = store.appliedIndex() + 1;
        Proposal proposal = new Proposal(new ProposalOrigin(1, 7, index), null, Write.put(key(next++ % KEYS), VALUE));
        store.apply(new Entry(1, index, EntryType.NORMAL, CommandCodec.encode(proposal)));
        store.publish();
        watches.changed();
        run();
        return events;
    }
}
