package dev.raftd.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.raftd.server.protocol.etcd.EtcdApi.CompactionRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.DeleteRangeRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.RequestOp;
import dev.raftd.server.protocol.etcd.EtcdApi.TxnRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;

/// The life of a store that is larger than the heap: it grows tenfold, loses a member, gets a new one, and is emptied. The programs
/// run one after the other, because each keeps the disk busy in the background.
final class LargeStore {
    private static final int MEBIBYTES = Integer.getInteger("store.mebibytes", 2_048);
    private static final int SMALL_MEBIBYTES = Integer.getInteger("store.smallMebibytes", 200);
    private static final int MEMBERS = Integer.getInteger("store.members", 3);
    private static final String HEAP = System.getProperty("store.heap", "512m");
    private static final int WARMUP_SECONDS = Integer.getInteger("store.warmupSeconds", 30);
    private static final int ROUND_SECONDS = Integer.getInteger("speed.roundSeconds", 2);
    private static final Duration RECLAIM = Duration.ofSeconds(Integer.getInteger("store.reclaimSeconds", 30));
    private static final Duration LOAD_BEFORE_KILL = Duration.ofSeconds(2);
    private static final int VALUE_BYTES = 4 << 10;
    private static final int PODS_PER_MEBIBYTE = (1 << 20) / VALUE_BYTES;
    private static final int PODS_PER_TRANSACTION = 64;
    private static final int TRANSACTIONS_IN_FLIGHT = 8;
    private static final int IN_FLIGHT = 64;
    /// Under load, a member is always a few entries behind the leader.
    private static final int CAUGHT_UP_ENTRIES = 100;
    private static final Pods PODS = new Pods(VALUE_BYTES);

    private record Rates(double writes, double reads) {}

    private final Servers servers;
    private final Program program;
    private final Report report;
    private int pods;

    private LargeStore(Servers servers, Report report) {
        this.servers = servers;
        this.report = report;
        program = servers.program;
    }

    static void compare(Path dir, Report report) throws IOException, InterruptedException {
        // etcd needs 8 KiB for a value of 4 KiB, and the measurements add old versions
        Servers.Limits limits = new Servers.Limits((3L * MEBIBYTES + 4_096) << 20, HEAP);
        for (Program program : Program.chosen()) {
            try (Servers servers = Servers.start(program, MEMBERS, limits, dir)) {
                servers.startSecondClient();
                new LargeStore(servers, report).measure();
            }
        }
    }

    private void measure() throws IOException, InterruptedException {
        long firstTerm = term();
        grow();
        // the only member must be elected again after its restart
        long expectedElections = MEMBERS == 1 ? 1 : 0;
        Client leader = servers.leader().client;
        try (SteadyWrites _ = new SteadyWrites(() -> write(leader))) {
            Thread.sleep(LOAD_BEFORE_KILL);
            restart();
            if (MEMBERS > 1) {
                catchUp();
            }
        }
        empty();
        report.cost("unexpected elections", program, (double) (term() - firstTerm - expectedElections));
    }

    private long term() throws InterruptedException {
        return servers.leader().client.status().getRaftTerm();
    }

    private void grow() throws IOException, InterruptedException {
        fill(SMALL_MEBIBYTES);
        warmUp();
        Rates small = rates(SMALL_MEBIBYTES);
        memory(SMALL_MEBIBYTES);
        report.gain("filling in transactions, MiB per second", program, fill(MEBIBYTES));
        Rates large = rates(MEBIBYTES);
        memory(MEBIBYTES);
        report.gain("share of the write rate that remains, %", program, 100 * large.writes / small.writes);
        report.gain("share of the read rate that remains, %", program, 100 * large.reads / small.reads);
    }

    /// @return MiB per second
    private double fill(int mebibytes) throws InterruptedException {
        Client client = servers.leader().client;
        int first = pods;
        pods = mebibytes * PODS_PER_MEBIBYTE;
        return Calls.times((pods - first) / PODS_PER_TRANSACTION, TRANSACTIONS_IN_FLIGHT, number -> {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = 0; i < PODS_PER_TRANSACTION; i++) {
                txn.addSuccess(RequestOp.newBuilder().setRequestPut(PODS.put(first + number * PODS_PER_TRANSACTION + i)));
            }
            return Retries.whileBusy(() -> client.start(Client.TXN, txn.build()));
        }) * PODS_PER_TRANSACTION / PODS_PER_MEBIBYTE;
    }

    /// Only raftd has a JIT compiler. The compaction removes the old versions, which would make its small store larger than etcd's.
    private void warmUp() throws InterruptedException {
        if (program.isRaftd()) {
            Client client = servers.leader().client;
            Calls.during(WARMUP_SECONDS, IN_FLIGHT, number -> number % 2 == 0 ? Retries.whileBusy(() -> write(client)) : read(client));
            compact(client);
        }
    }

    private Rates rates(int mebibytes) throws IOException, InterruptedException {
        Client client = servers.leader().client;
        double reads = rate("point reads", mebibytes, _ -> read(client));
        return new Rates(rate("writes", mebibytes, _ -> Retries.whileBusy(() -> write(client))), reads);
    }

    /// @return the median of the rounds
    private double rate(String calls, int mebibytes, IntFunction<CompletableFuture<?>> call) throws IOException {
        String title = calls + " per second at " + mebibytes + " MiB";
        for (int round = 0; round < Figure.ROUNDS; round++) {
            Latencies latencies = new Latencies();
            report.gain(title, program, Calls.during(ROUND_SECONDS, IN_FLIGHT, latencies.timed(call)));
            report.p99(calls + " at " + mebibytes + " MiB", program, latencies);
        }
        return report.median(title, program);
    }

    private CompletableFuture<?> write(Client client) {
        return client.start(Client.PUT, PODS.put(ThreadLocalRandom.current().nextInt(pods)));
    }

    private CompletableFuture<?> read(Client client) {
        return client.start(Client.RANGE, Pods.get(ThreadLocalRandom.current().nextInt(pods)))
                .thenAccept(response -> assertThat(response.getKvs(0).getValue().size()).isEqualTo(VALUE_BYTES));
    }

    private void memory(int mebibytes) throws IOException, InterruptedException {
        Server member = servers.follower();
        report.cost("memory without mapped files at " + mebibytes + " MiB, MiB", program, member.memoryMebibytes("status", "RssAnon"));
        if (program.isRaftd()) {
            report.cost("heap after a full collection at " + mebibytes + " MiB, MiB", program, member.liveHeapMebibytes(program));
        }
    }

    private void restart() throws IOException, InterruptedException {
        Server member = servers.follower();
        member.kill();
        long startNanos = System.nanoTime();
        member.restart();
        Wait.until("a read after the restart", () -> member.client.call(Client.RANGE, Pods.get(0)).getKvsCount() == 1);
        report.cost("from kill -9 under load to a linearizable read, s", program, Wait.secondsSince(startNanos));
    }

    private void catchUp() throws IOException, InterruptedException {
        Server leader = servers.leader();
        Server added = servers.join();
        long startNanos = System.nanoTime();
        Wait.until("the new member to catch up",
                () -> added.client.status().getRaftAppliedIndex() >= leader.client.status().getRaftAppliedIndex() - CAUGHT_UP_ENTRIES);
        report.cost("catch-up of a new member under writes, s", program, Wait.secondsSince(startNanos));
        report.cost("peak resident memory of the new member, MiB", program, added.memoryMebibytes("status", "VmHWM"));
        report.cost("peak resident memory of the leader, MiB", program, leader.memoryMebibytes("status", "VmHWM"));
    }

    private void empty() throws IOException, InterruptedException {
        Server leader = servers.leader();
        report.cost("disk use of the leader, MiB", program, leader.diskMebibytes());
        for (int namespace = 0; namespace < Pods.NAMESPACES; namespace++) {
            String prefix = Pods.namespace(namespace);
            DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(prefix))
                    .setRangeEnd(Client.endOf(prefix)).build();
            Retries.whileBusy(() -> leader.client.start(Client.DELETE, delete)).join();
        }
        compact(leader.client);
        Thread.sleep(RECLAIM);
        report.cost("the same " + RECLAIM.toSeconds() + " s after deleting and compacting, MiB", program, leader.diskMebibytes());
    }

    private static void compact(Client client) {
        // a new revision, because the member may have compacted up to the current one itself
        long revision = client.call(Client.PUT, H2load.PUT).getHeader().getRevision();
        client.call(Client.COMPACT, CompactionRequest.newBuilder().setRevision(revision).build());
    }
}
