package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.FollowStatus;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.PatroniNode;
import dev.raftd.it.RealCluster;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Patroni and two PostgreSQL servers move from three members of etcd to three of raftd. Each test begins with a copy that forwards.
@Tag("full")
@Tag("soak-programs")
@Timeout(900)
final class PatroniSwitchIT {
    private static final Duration TTL = Duration.ofSeconds(PatroniNode.TTL_SECONDS);
    private static final String TIMELINE = "select left(pg_walfile_name(pg_current_wal_lsn()), 8)::int";
    private static final String START_TIME = "select pg_postmaster_start_time()";

    private final List<PatroniNode> nodes = new ArrayList<>();
    @TempDir
    private Path dir;
    private CopySite site;
    private List<StoreProcess> etcds;
    private List<StoreProcess> copies = List.of();
    private PatroniNode first;
    private PatroniNode second;
    private int rows;

    @BeforeEach
    void start() throws Exception {
        site = new CopySite(dir);
        CopySite.assumeEtcd();
        PatroniNode.assumeInstalled();
        etcds = site.threeEtcds();
        first = startNode("first");
        await("the bootstrap", () -> first.log().contains("the leader with the lock"));
        assertThat(first.sql("create table t (n int)")).isEqualTo("CREATE TABLE");
        second = startNode("second");
        await("the replica", () -> second.log().contains("a secondary, and following a leader"));
        copies = site.threeCopiesOf(etcds);
        follow("forward");
    }

    @AfterEach
    void stop() throws IOException {
        site.close();
        for (PatroniNode node : nodes) {
            node.close();
        }
    }

    @Test
    void primaryAndTimelineStayThroughTheMoveAndAFailoverWorksAfterwards() throws Exception {
        String started = first.sql(START_TIME);
        try (PrimarySampler primaries = new PrimarySampler(first, second)) {
            // a reload is not enough, because Patroni reads the hosts only when it starts
            for (PatroniNode node : nodes) {
                node.configureStore(hosts(copies));
                node.reload();
            }
            assertSwitchIsRefused();

            restartInPause(second, first);
            assertFirstKeepsTheLock(TTL.plusSeconds(3));
            follow("switch", "--yes", "--max-pause=60s");
            assertFirstKeepsTheLock(TTL.plusSeconds(3));
            assertThat(follow("status")).contains(FollowStatus.SWITCHED).doesNotContain("kept alive");
            etcds.forEach(StoreProcess::kill);
            follow("finish", "--yes");
            assertFirstKeepsTheLock(Duration.ofSeconds(3));
            assertThat(primaries.history()).as(this::logs).containsExactly(List.of(first.name));
        }
        assertThat(first.sql(START_TIME)).isEqualTo(started);
        assertThat(first.sql(TIMELINE)).isEqualTo("1");

        first.kill();
        assertSecondTakesOver();
    }

    /// @param finishesAtOnce whether the operator finishes the switch while the forgotten node is still a primary
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void primaryThatIsForgottenOnEtcdKeepsItsLockUntilItHasDemotedItself(boolean finishesAtOnce) throws Exception {
        try (PrimarySampler primaries = new PrimarySampler(first, second)) {
            second.configureStore(hosts(copies));
            restartInPause(second);
            assertSwitchIsRefused();

            follow("switch", "--yes", "--max-pause=60s", "--skip-client-check");
            assertFirstKeepsTheLock(TTL.multipliedBy(2).plusSeconds(5));
            Dist.Result status = tryFollow("status");
            assertThat(status.status()).as(status.toString()).isEqualTo(1);
            assertThat(status.out()).contains("lease " + HexFormat.of().toHexDigits(lock().getLease()) + " is kept alive");
            assertThat(primaries.history()).as(this::logs).containsExactly(List.of(first.name));

            etcds.forEach(StoreProcess::kill);
            if (finishesAtOnce) {
                follow("finish", "--yes");
            }
            // Patroni also asks the old primary before a promotion, so the samples alone would not show a lock that ends too early
            await("the end of the lock", () -> !first.name.equals(copies.getFirst().get(PatroniNode.LEADER_KEY)));
            assertThat(first.isPrimary()).as(() -> "the lock has ended before the demotion\n" + logs()).isFalse();
            assertSecondTakesOver();
            await("a sample of the new primary", () -> primaries.history().getLast().contains(second.name));
            assertThat(primaries.history()).as(this::logs).containsExactly(List.of(first.name), List.of(), List.of(second.name));
        }
        assertThat(first.log()).contains("demoting self because DCS is not accessible");
        assertThat(first.isPrimary()).isFalse();
    }

    private PatroniNode startNode(String name) throws IOException {
        nodes.add(new PatroniNode(name, dir, hosts(etcds)));
        nodes.getLast().start();
        return nodes.getLast();
    }

    private static String hosts(List<StoreProcess> members) {
        return members.stream().map(member -> "127.0.0.1:" + member.port()).collect(Collectors.joining(","));
    }

    /// Without the pause, Patroni would stop PostgreSQL when it exits.
    private void restartInPause(PatroniNode... moved) throws IOException, InterruptedException {
        assertThat(second.patronictl("pause", "--wait")).contains("Success");
        for (PatroniNode node : moved) {
            node.restart();
        }
        assertThat(second.patronictl("resume", "--wait")).contains("Success");
    }

    private void assertSwitchIsRefused() throws IOException, InterruptedException {
        Dist.Result result = tryFollow("switch", "--yes");
        assertThat(result.status()).as(result.toString()).isEqualTo(1);
        assertThat(result.err()).contains("move all clients to the copy first");
        assertThat(follow("status")).contains(FollowStatus.FORWARDING);
    }

    /// Writes rows for the whole time, and waits until the replica has them.
    private void assertFirstKeepsTheLock(Duration time) throws IOException, InterruptedException {
        EtcdApi.KeyValue lock = lock();
        assertThat(lock.getValue().toStringUtf8()).isEqualTo(first.name);
        long endNanos = System.nanoTime() + time.toNanos();
        do {
            insertRow(first);
            assertThat(lock()).as(this::logs).isEqualTo(lock);
            Thread.sleep(500);
        } while (System.nanoTime() < endNanos);
        await("replication", () -> rowsOf(second).equals(Integer.toString(rows)));
    }

    private void assertSecondTakesOver() throws IOException, InterruptedException {
        await("the failover", second::isPrimary);
        assertThat(lock().getValue().toStringUtf8()).isEqualTo(second.name);
        insertRow(second);
        assertThat(rowsOf(second)).isEqualTo(Integer.toString(rows));
        assertThat(second.sql(TIMELINE)).isEqualTo("2");
    }

    private void insertRow(PatroniNode node) throws IOException, InterruptedException {
        assertThat(node.sql("insert into t values (" + rows + ")")).as(this::logs).isEqualTo("INSERT 0 1");
        rows++;
    }

    private static String rowsOf(PatroniNode node) throws IOException, InterruptedException {
        return node.sql("select count(*) from t");
    }

    /// Patroni's leader key on the copy.
    private EtcdApi.KeyValue lock() throws InterruptedException {
        List<EtcdApi.KeyValue> keys = copies.getFirst().range(StoreProcess.keyOf(PatroniNode.LEADER_KEY)).getKvsList();
        assertThat(keys).as(this::logs).hasSize(1);
        return keys.getFirst();
    }

    private Dist.Result tryFollow(String... words) throws IOException, InterruptedException {
        String urls = copies.stream().map(StoreProcess::url).collect(Collectors.joining(","));
        return Dist.run("raftctl", CopySite.flags(List.of("--endpoints=" + urls, "--timeout=60s", "follow"), words));
    }

    private String follow(String... words) throws IOException, InterruptedException {
        Dist.Result result = tryFollow(words);
        assertThat(result.status()).as(() -> result + "\n" + logs()).isZero();
        return result.out();
    }

    private void await(String what, RealCluster.Condition condition) {
        RealCluster.await(what, condition, this::logs);
    }

    private String logs() {
        return PatroniNode.logs(nodes) + Member.outputs(copies.stream().map(StoreProcess::member).toList());
    }
}
