package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyChange;
import dev.raftd.api.KeyValue;
import dev.raftd.api.LeasesResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.StatusResponse;
import dev.raftd.raftpb.Entry;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.store.log.LogInspection;
import dev.raftd.simulation.check.CheckResult;
import dev.raftd.simulation.check.History;
import dev.raftd.simulation.check.IndexCheck;
import dev.raftd.simulation.check.Linearizability;
import dev.raftd.simulation.check.OperationOutcome;
import dev.raftd.simulation.check.OperationRequest;
import dev.raftd.simulation.check.RecordedOperation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The checks after all faults have ended.
final class CampaignChecks {
    /// Lines of a stack trace or of an internal error.
    private static final Pattern EXCEPTION = Pattern
            .compile("^\\s+at [\\w.$/@]+\\(|^Exception in |^Caused by: |^raftd: bug:|InvariantError");
    private static final int ATTEMPTS_MAX = 20;

    private final CampaignCluster cluster;
    private final CommittedLog committedLog;
    private long applied;
    private List<KeyChange> changes = List.of();

    CampaignChecks(CampaignCluster cluster, CommittedLog committedLog) {
        this.cluster = cluster;
        this.committedLog = committedLog;
    }

    /// Reads every key once more, and returns the complete history.
    History readAllKeys(Client client, CampaignHistory recorder, Keys keys) throws InterruptedException {
        long process = recorder.newProcess();
        int requests = 0;
        for (Bytes key : keys.all()) {
            OperationRequest request = Client.range(key, false);
            int operation = recorder.begin(process, request);
            OperationOutcome outcome = new OperationOutcome.NotApplied();
            for (int i = 0; i < ATTEMPTS_MAX && !(outcome instanceof OperationOutcome.RangeOutcome); i++) {
                outcome = client.send(cluster.hosts().get(requests++ % cluster.hosts().size()), request);
            }
            recorder.end(operation, outcome);
            assertThat(outcome).as("the final read of " + key).isInstanceOf(OperationOutcome.RangeOutcome.class);
        }
        return recorder.history();
    }

    /// Waits until all leases have expired. No client may renew one any more.
    void awaitLeaseExpiry() throws InterruptedException, IOException {
        cluster.await("all leases to expire", () -> {
            try {
                return cluster.hosts().getFirst().member.get(Paths.LEASES, LeasesResponse.class).leases().isEmpty();
            } catch (IOException e) {
                return false;
            }
        });
    }

    /// Checks that each watch received every change exactly once and in order: the same changes as a new watch that reads them all now.
    /// The new watch must report every revision, so that a change that all watches miss is found, too.
    String checkWatches(List<WatchClient> watches) throws IOException, InterruptedException {
        Host host = cluster.hosts().getFirst();
        long revision = host.member.status().store().revision();
        WatchClient reference = new WatchClient(cluster.hosts(), RandomGenerator.getDefault(), () -> false);
        cluster.await("a new watch to read all changes", () -> reference.hasAll(host, revision));
        changes = changesUpTo(revision, reference);
        requireAllRevisions(revision);
        for (WatchClient watch : watches) {
            cluster.await("a watch to receive all changes", () -> watch.hasAll(host, revision));
            assertThat(changesUpTo(revision, watch)).as("changes that a watch over " + watch.connections() + " connections received")
                    .isEqualTo(changes);
        }
        return changes.size() + " changes watched over " + watches.stream().map(WatchClient::connections).toList() + " connections";
    }

    /// Every revision after the first changes a key. The watches cover all keys, and they fail if the store's history is compacted.
    private void requireAllRevisions(long revision) {
        long expected = 2;
        for (long reported : changes.stream().map(KeyChange::revision).distinct().toList()) {
            assertThat(reported).as("the next revision that a new watch reported").isEqualTo(expected++);
        }
        assertThat(expected - 1).as("the last revision that a new watch reported").isEqualTo(revision);
    }

    /// Compares the results of all transactions with the changes that [#checkWatches] read.
    void checkTransactions(TransactionHistory transactions) {
        assertThat(transactions.committed()).as("committed transactions").isPositive();
        assertThat(transactions.check(changes)).as("contradictions between transactions and the store's changes").isEmpty();
    }

    private static List<KeyChange> changesUpTo(long revision, WatchClient watch) {
        return watch.changes().stream().filter(change -> change.revision() <= revision).toList();
    }

    /// Checks that all members have the same committed log and the same store, and report no alarms.
    void checkMembersAgree() throws IOException, InterruptedException {
        applied = cluster.awaitEqualApplied();
        List<KeyValue> reference = store(cluster.hosts().getFirst());
        String hash = cluster.hosts().getFirst().member.status().store().hash();
        for (Host host : cluster.hosts()) {
            assertThat(committedLog.readNewEntries(host.member)).isNull();
            assertThat(store(host)).as("store of " + host).isEqualTo(reference);
            StatusResponse status = host.member.status();
            assertThat(status.store().hash()).as("hash of the store of " + host).isEqualTo(hash);
            assertThat(status.alarms()).as("alarms of " + host).isEmpty();
        }
    }

    private static List<KeyValue> store(Host host) throws IOException, InterruptedException {
        List<KeyValue> all = new ArrayList<>();
        String next = "";
        do {
            RangeResponse page = host.member.get(Paths.KV + "?serializable=true" + next, RangeResponse.class);
            all.addAll(page.kvs());
            next = page.next() == null ? null : "&page=" + page.next();
        } while (next != null);
        return all;
    }

    void stopMembers() throws IOException, InterruptedException {
        for (Host host : cluster.hosts()) {
            assertThat(host.member.stop()).as("exit status of " + host + " after SIGTERM").isZero();
            List<String> exceptions = host.output().lines().filter(line -> EXCEPTION.matcher(line).find()).toList();
            assertThat(exceptions).as("exceptions in " + host.log()).isEmpty();
        }
    }

    /// @param wholeLog whether the members kept the whole log
    /// @return a summary with the time of each check
    String checkHistory(History history, boolean wholeLog) {
        long startNanos = System.nanoTime();
        List<Entry> log = wholeLog ? log(cluster.hosts().getFirst()) : List.of();
        CheckResult byIndex = wholeLog ? IndexCheck.check(history, log) : IndexCheck.check(history, otherRevisions(history));
        assertOk(byIndex, "the index check");
        long indexCheckedNanos = System.nanoTime();
        assertOk(Linearizability.check(history), "the linearizability check");
        return history.operations().size() + " operations" + (wholeLog ? " against " + log.size() + " entries" : "") + ": index check in "
                + TimeUnit.NANOSECONDS.toMillis(indexCheckedNanos - startNanos) + " ms, linearizability check in "
                + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - indexCheckedNanos) + " ms";
    }

    /// Revisions of changes by lock and election clients, which the history does not contain.
    private NavigableSet<Long> otherRevisions(History history) {
        Set<Bytes> written = new HashSet<>();
        for (RecordedOperation operation : history.operations()) {
            if (operation.request() instanceof OperationRequest.WriteRequest write) {
                written.add(write.command().key());
            }
        }
        return changes.stream().filter(change -> !written.contains(change.key())).map(KeyChange::revision)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static void assertOk(CheckResult result, String check) {
        switch (result) {
            case CheckResult.Consistent v -> {}
            case CheckResult.Illegal v -> throw new AssertionError(check + " found a violation:\n" + v.explanation());
            case CheckResult.Undecided v -> throw new AssertionError(check + " was not completed: " + v.reason());
        }
    }

    /// Reads the log of a stopped member from its disk.
    private List<Entry> log(Host host) {
        List<Entry> log = new ArrayList<>();
        new LogInspection(RealDisk.openReadOnly(host.volume.dir().resolve("data"))).dump(1, applied, e -> log.add(e.entry()));
        return log;
    }
}
