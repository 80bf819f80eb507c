package dev.raftd.bench;

import dev.raftd.api.Bytes;
import dev.raftd.api.ClientId;
import dev.raftd.api.Load;
import dev.raftd.server.access.accounting.Accounts;
import dev.raftd.server.access.accounting.RecentAuthors;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Credential;
import dev.raftd.server.network.net.ListenerRole;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/// What it costs to book one put to its client, its prefix and its revision.
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class AccountingBenchmark {
    /// The number of clients, each with a prefix of its own.
    @Param({"10", "100000"})
    public int clients;

    private final Accounts accounts = new Accounts(1, System::nanoTime);
    private final RecentAuthors authors = new RecentAuthors(1);
    private Caller[] callers;
    private Bytes[] keys;
    private long revision;

    @Setup
    public void createClients() {
        callers = IntStream.range(0, clients).mapToObj(i -> new Caller("10." + (i >> 16) + "." + (i >> 8 & 255) + "." + (i & 255) + ":4711",
                ListenerRole.CLIENTS, false, Credential.ABSENT, "grpc-go/1.72.1", i)).toArray(Caller[]::new);
        keys = IntStream.range(0, clients).mapToObj(i -> Bytes.utf8("/registry/pods/ns-" + i + "/pod-00001234")).toArray(Bytes[]::new);
    }

    @Benchmark
    public void put() {
        int i = (int) (++revision % clients);
        long startNanos = System.nanoTime();
        ClientId client = callers[i].client();
        authors.add(revision, System.currentTimeMillis(), client);
        accounts.add(client, keys[i], new Load(new Load.Calls(1, 1, (System.nanoTime() - startNanos) / 1_000, 0, 0), 300, 0, 0, 0, 0),
                null);
    }
}
