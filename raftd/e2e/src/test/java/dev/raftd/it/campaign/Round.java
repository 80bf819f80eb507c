package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.StatusResponse;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.simulation.check.History;
import dev.raftd.simulation.check.OperationOutcome;
import dev.raftd.simulation.check.OperationRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// One round of the campaign: starts a cluster, runs clients while faults are injected, waits until the cluster has recovered, and runs all
/// checks.
final class Round {
    private static final String LOCK = "lock";
    private static final String ELECTION = "election";
    private static final int CLIENTS = 12;
    private static final int LOCK_CLIENTS = 3;
    private static final int TRANSACTION_CLIENTS = 3;
    private static final int WATCHES = 2;
    private static final long ANSWERED_OPERATIONS_MIN = 50;
    private static final long DISK_BYTES = 256L << 20;
    /// On a busy machine, one phase of faults may leave the clients too little time to do anything. Then the faults continue.
    private static final int FAULT_PHASES_MAX = 5;
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(4);
    private static final long LOG_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final List<Fault> FAULTS = List.of(MemberFaults.KILL, MemberFaults.KILL_TWICE, MemberFaults.PAUSE,
            MemberFaults.CLOCK_JUMP, MemberFaults.FAIL_SYNC, MemberFaults.KILL_IN_SYNC, MemberFaults.SLOW_SYNC, MemberFaults.SHORT_WRITES,
            MemberFaults.FULL_CALLS,
            MemberFaults.UNREADABLE, MemberFaults.FULL_DISK, MemberFaults.POWER_CUT, NetworkFaults.ISOLATE,
            NetworkFaults.CUT_PAIR, NetworkFaults.NO_INCOMING, NetworkFaults.NO_OUTGOING, NetworkFaults.CUT_LINK, NetworkFaults.RESET,
            NetworkFaults.THROTTLE, MembershipNemesis.TRANSFER, MembershipNemesis.REPLACE);

    /// @param proxies    whether to use [Proxies] instead of the best available network
    /// @param compacting whether members compact their logs; complete logs allow stronger checks
    record Plan(long seed, int size, boolean proxies, boolean compacting, long faultMillis) {
        /// A random plan.
        static Plan of(long seed, long faultMillis) {
            SplittableRandom random = new SplittableRandom(seed);
            return new Plan(seed, random.nextBoolean() ? 3 : 5, random.nextBoolean(), random.nextBoolean(), faultMillis);
        }

        List<String> options() {
            List<String> options = new ArrayList<>(List.of("--request-timeout", "3s",
                    "--segment-size", "1MiB", "--cache-size", "1MiB"));
            options.addAll(compacting ? List.of("--snapshot-log-size", "384KiB", "--retain", "200") : List.of("--retain", "10000000"));
            return options;
        }
    }

    record Report(Plan plan, String environment, CampaignHistory.Counts operations, Map<String, Integer> faults,
            Map<String, Integer> exits, long terms, int entries, long longestGapMillis, String checks) {
        @Override
        public String toString() {
            return "seed " + plan.seed + ": " + plan.size + " members, " + environment + (plan.compacting ? ", compacting" : "") + ", "
                    + plan.faultMillis + " ms of faults\n  operations " + operations + "\n  faults     " + faults + "\n  restarted  "
                    + exits
                    + "\n  terms      " + terms + ", entries " + entries + ", longest time without a write " + longestGapMillis
                    + " ms\n  checks     " + checks;
        }
    }

    private final Plan plan;
    private final Path logs;
    private final Timeline timeline = new Timeline();
    private final CampaignHistory recorder = new CampaignHistory();
    private final Keys keys = new Keys();
    private final CommittedLog committedLog = new CommittedLog();
    private final LockHolders holders = new LockHolders();
    private final List<LockClient> locks = new ArrayList<>();
    private final TransactionHistory transactions = new TransactionHistory();
    private final List<TransactionClient> transactionClients = new ArrayList<>();
    private final List<WatchClient> watches = new ArrayList<>();
    private final AtomicBoolean stop = new AtomicBoolean();
    private final Client client = new Client(CLIENT_TIMEOUT);

    private Round(Plan plan, Path logs) {
        this.plan = plan;
        this.logs = logs;
    }

    /// @param logs directory for the members' output
    /// @throws AssertionError with the timeline, if a check fails
    static Report run(Workspace workspace, Capabilities capabilities, Plan plan, Path logs) throws Exception {
        Files.createDirectories(logs);
        Round round = new Round(plan, logs);
        try (Network network = plan.proxies ? new Proxies() : capabilities.network(workspace)) {
            Environment environment = capabilities.environment(workspace, network, capabilities.volumes(DISK_BYTES), logs);
            try (CampaignCluster cluster = new CampaignCluster(environment, plan.size, plan.options())) {
                return round.runAndKeepDataOfFailures(cluster);
            } catch (AssertionError | RuntimeException | IOException | ExecutionException e) {
                throw new AssertionError("campaign with " + plan + " failed: " + e.getMessage() + "\nto repeat it, use -Dcampaign.seed="
                        + plan.seed + " and the same duration; the members' output and data are in " + logs + "\n" + round.timeline, e);
            } finally {
                Files.writeString(logs.resolve("timeline.txt"), round.timeline + "\n");
            }
        }
    }

    private Report runAndKeepDataOfFailures(CampaignCluster cluster) throws Exception {
        try {
            return runAndCheck(cluster);
        } catch (Throwable e) {
            for (Host host : cluster.hosts()) {
                host.keepData(logs);
            }
            throw e;
        }
    }

    private Report runAndCheck(CampaignCluster cluster) throws Exception {
        String environment = cluster.network() + " on " + cluster.hosts().getFirst().volume;
        SplittableRandom random = new SplittableRandom(plan.seed);
        ProcessNemesis nemesis = new ProcessNemesis(cluster, FAULTS, random.split(), timeline);
        runWithFaults(cluster, nemesis, random);
        timeline.add("all faults ended");
        awaitRecovery(cluster, nemesis);
        CampaignChecks checks = new CampaignChecks(cluster, committedLog);
        checks.awaitLeaseExpiry();
        holders.requireExclusive();
        assertThat(holders.count(LOCK)).as("lock holders").isPositive();
        assertThat(holders.count(ELECTION)).as("elected leaders").isPositive();
        History history = checks.readAllKeys(client, recorder, keys);
        checks.checkMembersAgree();
        String watchSummary = checks.checkWatches(watches);
        checks.checkTransactions(transactions);
        long terms = term(cluster);
        checks.stopMembers();
        assertThat(recorder.counts().answered()).as("answered operations").isGreaterThan(ANSWERED_OPERATIONS_MIN);
        String summary = holders.count(LOCK) + " lock holders, " + holders.count(ELECTION) + " elected leaders, " + transactions.committed()
                + " transactions, " + watchSummary + ", " + checks.checkHistory(history, !plan.compacting);
        return new Report(plan, environment, recorder.counts(), nemesis.injectedFaults(), nemesis.exits(), terms, committedLog.size(),
                recorder.longestGapMillis(), summary);
    }

    private void runWithFaults(CampaignCluster cluster, ProcessNemesis nemesis, SplittableRandom random) throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Void>> tasks = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                tasks.add(threads.submit(worker(cluster, i, random.split())));
            }
            tasks.add(threads.submit(() -> readNewEntries(cluster)));
            for (String name : List.of(LOCK, ELECTION)) {
                for (int i = 0; i < LOCK_CLIENTS; i++) {
                    LockClient lock = new LockClient(name, holders, cluster.hosts(), random.split(), stop::get);
                    locks.add(lock);
                    tasks.add(threads.submit(lock));
                }
            }
            for (int i = 0; i < TRANSACTION_CLIENTS; i++) {
                TransactionClient each = new TransactionClient(i, transactions, cluster.hosts(), random.split(), stop::get);
                transactionClients.add(each);
                tasks.add(threads.submit(each));
            }
            for (int i = 0; i < WATCHES; i++) {
                WatchClient watch = new WatchClient(cluster.hosts(), random.split(), stop::get);
                watches.add(watch);
                tasks.add(threads.submit(watch));
            }
            try {
                for (int phase = 0; phase == 0 || phase < FAULT_PHASES_MAX && !hasEnoughToCheck(); phase++) {
                    nemesis.run(plan.faultMillis);
                }
            } finally {
                stop.set(true);
                watches.forEach(WatchClient::interrupt);
                locks.forEach(LockClient::interrupt);
                transactionClients.forEach(TransactionClient::interrupt);
            }
            for (Future<Void> each : tasks) {
                each.get();
            }
        }
    }

    private boolean hasEnoughToCheck() {
        return holders.count(LOCK) > 0 && holders.count(ELECTION) > 0 && transactions.committed() > 0
                && recorder.counts().answered() > ANSWERED_OPERATIONS_MIN;
    }

    private Worker worker(CampaignCluster cluster, int number, SplittableRandom random) {
        Worker.Scope scope = new Worker.Scope(Keys.slots(number, CLIENTS), number == 0);
        return new Worker(client, recorder, keys, cluster.hosts(), scope, random, stop::get);
    }

    private Void readNewEntries(CampaignCluster cluster) throws InterruptedException {
        while (!stop.get()) {
            for (Host host : cluster.hosts()) {
                if (host.isResponsive()) {
                    readNewEntries(host);
                }
            }
            LockSupport.parkNanos(LOG_PAUSE_NANOS);
        }
        return null;
    }

    private void readNewEntries(Host host) throws InterruptedException {
        try {
            String contradiction = committedLog.readNewEntries(host.member);
            if (contradiction != null) {
                throw new AssertionError(contradiction);
            }
        } catch (IOException e) {
            // the member is down; the next call continues
        }
    }

    /// Waits until every member serves again, after stopping the processes of removed members and removing members without a process.
    private void awaitRecovery(CampaignCluster cluster, ProcessNemesis nemesis) throws InterruptedException, IOException {
        List<MembersResponse> found = new ArrayList<>();
        cluster.await("a list of the members", () -> {
            // a member can exit after its fault has ended, and the others may have no quorum without it
            nemesis.update();
            @Nullable
            MembersResponse members = cluster.membersOrNull();
            if (members != null) {
                found.add(members);
            }
            return members != null;
        });
        MembersResponse members = Objects.requireNonNull(found.getFirst());
        for (Host host : List.copyOf(cluster.hosts())) {
            if (members.members().stream().noneMatch(m -> m.id() == host.id)) {
                cluster.remove(host);
            }
        }
        for (var member : members.members()) {
            if (cluster.hosts().stream().noneMatch(h -> h.id == member.id())) {
                cluster.send(m -> m.delete(Paths.MEMBERS + "/" + member.id()));
            }
        }
        for (Host host : cluster.hosts()) {
            if (host.isStoppedOnPurpose() && !host.member.isRunning()) {
                host.start();
            }
        }
        for (Host host : cluster.hosts()) {
            cluster.await(host + " to serve", () -> {
                nemesis.update();
                return serves(host);
            });
        }
    }

    private boolean serves(Host host) throws InterruptedException {
        Bytes key = Bytes.utf8("settled-" + host.id);
        long process = recorder.newProcess();
        OperationRequest write = new OperationRequest.WriteRequest(KeyWrite.put(key, Bytes.utf8("v" + process), KeyWrite.UNCONDITIONAL),
                null);
        return client.send(host, recorder, process, write) instanceof OperationOutcome.WriteOutcome
                && client.send(host, recorder, process, new OperationRequest.Get(key, false)) instanceof OperationOutcome.GetOutcome;
    }

    private static long term(CampaignCluster cluster) throws InterruptedException {
        StatusResponse status = cluster.awaitLeader().statusOrNull();
        return status == null ? 0 : status.raft().term();
    }
}
