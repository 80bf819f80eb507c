package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.api.BackupStatus;
import dev.raftd.api.Bytes;
import dev.raftd.api.Capacity;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientRoom;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.Evidence.PacketLoss;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.Load;
import dev.raftd.api.SpaceTrend;
import dev.raftd.api.TransferResponse;
import dev.raftd.api.Workload;
import dev.raftd.api.WriteResponse;
import dev.raftd.condition.MemberCondition;
import dev.raftd.raft.RawNode;
import dev.raftd.server.access.accounting.Accounts;
import dev.raftd.server.insight.inspect.FollowMetrics;
import dev.raftd.server.insight.inspect.Inspector;
import dev.raftd.server.insight.inspect.Observation;
import dev.raftd.server.insight.inspect.ObservedMember;
import dev.raftd.server.insight.inspect.ValueReadTimes;
import dev.raftd.server.lifecycle.archive.ArchiveMetrics;
import dev.raftd.server.network.tls.MemberTls;
import dev.raftd.server.network.tls.TestPki;
import dev.raftd.server.network.tls.TlsMetrics;
import dev.raftd.server.network.tls.TlsSettings;
import dev.raftd.server.network.tls.TlsSetupException;
import dev.raftd.server.replica.TestCluster.PendingReply;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.log.SimDisks;
import dev.raftd.tls.CertificateRequest;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each rule of alerts.yml fires on the metrics of a replica with that fault, and not on those of the minutes before. Prometheus' promtool
/// evaluates the rules.
class FiringAlertsTest {
    private static final Path RULES = Path.of(System.getProperty("top.dir"), "raftd/dist/alerts.yml");
    private static final ClientId CLIENT = new ClientId("app", "");
    private static final long QUOTA_BYTES = 20 << 20;
    private static final long INDEX_BYTES_MAX = 16 << 20;
    private static final int HEALTHY_MINUTES = 6;
    /// Longer than any rule waits, and shorter than the range of any rate.
    private static final int FAULTY_MINUTES = 4;

    @TempDir
    private static Path certificates;

    /// A cluster of three, and the member that Prometheus scrapes.
    private static final class Site {
        final TestCluster cluster = new TestCluster(1);
        final PrometheusRegistry registry = new PrometheusRegistry();
        final long watched;
        final Inspector inspector;
        Evidence.Cpu cpu = Evidence.Cpu.IDLE;

        Site(boolean leads) {
            cluster.links = List.of(link(true, 1));
            cluster.history = new ReplicaConfig.StoreLimits(0, 0, false, QUOTA_BYTES, ReplicaConfig.FullStore.REFUSE,
                    ReplicaConfig.ValueSettings.of(INDEX_BYTES_MAX, 1 << 20));
            cluster.bootstrap(3);
            watched = leads ? cluster.leader() : cluster.follower();
            inspector = replica().inspection();
        }

        Replica replica() {
            return cluster.replica(watched);
        }

        static Evidence.Link link(boolean connected, long connectMillis) {
            return new Evidence.Link(9, "http://peer9", connected, 1, 0, connected ? "" : "silent", "", 0, 1, -1, connectMillis,
                    PacketLoss.NONE, null,
                    null,
                    null, 0, Evidence.PathEvidence.UNKNOWN);
        }

        /// Fills 85 % of a limit.
        void fill(long limitBytes, String prefix, String value) {
            for (int i = 0; i < limitBytes / 100 * 85 / (prefix.length() + value.length()); i++) {
                cluster.put(cluster.leader(), prefix + i, value);
            }
            cluster.tick(5);
        }

        Map<String, String> scrape() {
            inspector.sample();
            cluster.settle();
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            try {
                PrometheusTextFormatWriter.create().write(text, registry.scrape());
            } catch (IOException e) {
                throw new AssertionError(e);
            }
            Map<String, String> samples = new LinkedHashMap<>();
            text.toString(StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#"))
                    .forEach(line -> samples.put(line.substring(0, line.lastIndexOf(' ')), line.substring(line.lastIndexOf(' ') + 1)));
            return samples;
        }
    }

    /// @param leads whether the member that Prometheus scrapes is the leader
    record AlertFault(String alert, boolean leads, Consumer<Site> onset) {
        AlertFault(String alert, Consumer<Site> onset) {
            this(alert, false, onset);
        }

        @Override
        public String toString() {
            return alert;
        }
    }

    static Stream<AlertFault> faults() {
        return Stream.of(
                new AlertFault("RaftdNoLeader", site -> {
                    site.cluster.nodes.keySet().stream().filter(id -> id != site.watched).toList().forEach(site.cluster::kill);
                    site.cluster.tick(40);
                }),
                new AlertFault("RaftdMemberDisconnected", site -> site.cluster.links = List.of(Site.link(false, 1))),
                new AlertFault("RaftdLeaderChanges", site -> {
                    for (int i = 0; i < 5; i++) {
                        long old = site.cluster.leader();
                        long next = site.cluster.follower();
                        site.cluster.<TransferResponse>ask(reply -> site.cluster.replica(old).requests().transfer(next, reply));
                    }
                }),
                new AlertFault("RaftdFollowerBehind", true, site -> {
                    site.cluster.isolate(site.cluster.follower());
                    List<PendingReply<WriteResponse>> writes = new ArrayList<>();
                    for (int i = 0; i <= 10_000; i++) {
                        writes.add(TestCluster.begin(reply -> site.replica().requests().write(put("k", "v"), null, reply)));
                        if (i % 100 == 0) {
                            site.cluster.settle();
                        }
                    }
                    site.cluster.until("the last write", () -> writes.getLast().answer() != null);
                }),
                // as the log writer does
                new AlertFault("RaftdSlowDisk",
                        site -> Collections.nCopies(100, 700_000_000L)
                                .forEach(nanos -> site.replica().instruments().counters().syncs.add(nanos, 1))),
                new AlertFault("RaftdDiskFull", site -> {
                    var disk = site.cluster.nodes.get(site.watched).disk;
                    SimDisks.bytesMax(disk, SimDisks.usedBytes(disk));
                    site.cluster.put(site.cluster.leader(), "k", "x".repeat(200_000));
                    site.cluster.tick(5);
                }),
                // QuotaTest shows that a full store raises it
                new AlertFault("RaftdStoreFull",
                        site -> raise(site, new MemberCondition.StoreFull(MemberCondition.StoreFull.Reason.QUOTA, 9, 9))),
                new AlertFault("RaftdQuotaAlmostReached", site -> site.fill(QUOTA_BYTES, "k", "v".repeat(100_000))),
                new AlertFault("RaftdIndexLimitAlmostReached", site -> site.fill(INDEX_BYTES_MAX, "k".repeat(50_000), "v")),
                // as StoredValues does
                new AlertFault("RaftdSlowReads", site -> {
                    ValueReadTimes reads = site.replica().instruments().counters().valueReads;
                    for (int i = 0; i < 1_000; i++) {
                        reads.end(reads.begin(4_096, 0), 200_000_000);
                    }
                }),
                new AlertFault("RaftdTooLittleCpu", site -> {
                    for (int i = 0; i < 5; i++) {
                        site.cluster.pause(site.watched);
                        site.cluster.tick(9);
                        site.cluster.resume(site.watched);
                        site.cluster.settle();
                    }
                }),
                new AlertFault("RaftdTooLittleMemory", site -> site.cpu = new Evidence.Cpu(0, 0, 0, 4_000, 0, 0, 0, 90, null)),
                new AlertFault("RaftdSlowNetwork", site -> site.cluster.links = List.of(Site.link(true, 250))),
                new AlertFault("RaftdCertificateExpires", FiringAlertsTest::useCertificateFor29Days),
                // ArchiverTest shows that an outage of the target leads to this status
                new AlertFault("RaftdBackupBehind",
                        site -> report(site,
                                new BackupStatus("/b", true, 7, 3, 2, 61_000, null, false, false, null, null, List.of(), null, false))),
                new AlertFault("RaftdBackupFails",
                        site -> report(site,
                                new BackupStatus("/b", true, 7, 3, 0, 0, "cannot delete", false, false, null, null, List.of(), null,
                                        false))),
                new AlertFault("RaftdRolledBack",
                        site -> Gauge.builder().name("raftd_backup_lost_revisions").register(site.registry).set(50)),
                new AlertFault("RaftdCopyStopped", site -> follow(site, FollowStatus.STOPPED, 0, "the source was restored")),
                new AlertFault("RaftdCopyBehind", site -> follow(site, FollowStatus.STANDBY, 31_000, null)),
                new AlertFault("RaftdSourceInUse", site -> follow(site, FollowStatus.SWITCHED, 0, "a lease is kept alive")),
                new AlertFault("RaftdCopyFails", site -> follow(site, FollowStatus.STANDBY, 0, "no answer")),
                new AlertFault("RaftdStoreFilling", site -> space(site, 120_000, List.of())),
                new AlertFault("RaftdLeasesExpired",
                        site -> space(site, -1, List.of(new SpaceTrend.MassExpiry(20_000, 20_000, null, 900, 0)))),
                new AlertFault("RaftdWriteFlood", site -> load(site, new Load.Calls(9_000, 9_000, 900_000_000, 0, 0), 0, null)),
                new AlertFault("RaftdHeavyReads", site -> load(site, new Load.Calls(5, 0, 900_000, 0, 0), 100 << 20, null)),
                new AlertFault("RaftdHotKey", site -> load(site, new Load.Calls(400, 400, 900_000, 0, 300), 0, null)),
                new AlertFault("RaftdRequestsRefused", site -> load(site, new Load.Calls(9, 9, 900, 9, 0), 0, ErrorCode.PERMISSION_DENIED)),
                new AlertFault("RaftdWatchLeak", site -> clients(site, accounts -> {
                    Collections.nCopies(20_000, Bytes.utf8("k")).forEach(key -> accounts.watches().opened(CLIENT, key));
                    accounts.add(CLIENT, null, new Load(new Load.Calls(20_000, 0, 0, 0, 0), 0, 0, 20_000, 0, 0), null);
                }, 0, null)),
                new AlertFault("RaftdConnectionsShort", FiringAlertsTest::useMostConnections),
                new AlertFault("RaftdLeaseLeak", site -> clients(site,
                        accounts -> accounts.add(CLIENT, null, new Load(new Load.Calls(20_000, 20_000, 0, 0, 0), 0, 0, 0, 20_000, 0), null),
                        20_000, null)),
                new AlertFault("RaftdAlarm", site -> raise(site, new MemberCondition.FoundedTwice(2, "/data"))),
                new AlertFault("RaftdAlarmWarning", site -> raise(site, new MemberCondition.TermJump(9, "MsgVote", 1L << 50, 2))));
    }

    /// One client has sent these requests in a second.
    private static void load(Site site, Load.Calls calls, long readBytes, @Nullable ErrorCode error) {
        clients(site, accounts -> accounts.add(CLIENT, Bytes.utf8("k"), new Load(calls, 0, readBytes, 0, calls.writes(), 0), error), 0,
                null);
    }

    private static void clients(Site site, Consumer<Accounts> requests, long leasesWithoutKeys, @Nullable SpaceTrend space) {
        AtomicLong nanos = new AtomicLong();
        Accounts accounts = new Accounts(site.watched, nanos::get);
        requests.accept(accounts);
        nanos.set(1_000_000_000);
        ClientsResponse counts = accounts.report(Accounts.Window.RECENT);
        site.inspector.sampleClients(new Workload(counts, counts, 0, leasesWithoutKeys, space, null, null), UnaryOperator.identity());
    }

    private static void useMostConnections(Site site) {
        ClientsResponse none = new Accounts(site.watched, () -> 0).report(Accounts.Window.RECENT);
        ClientRoom room = new ClientRoom(site.watched, ClientRoom.CONNECTIONS, 80, 100, null);
        site.inspector.sampleClients(new Workload(none, none, 0, 0, null, room, null), UnaryOperator.identity());
    }

    private static void space(Site site, long fullInMillis, List<SpaceTrend.MassExpiry> expiries) {
        Capacity.LimitUse half = new Capacity.LimitUse(QUOTA_BYTES / 2, QUOTA_BYTES);
        clients(site, _ -> {}, 0,
                new SpaceTrend(Capacity.of(half, half, half), null, 7, 0,
                        new SpaceTrend.Forecast(Capacity.QUOTA, QUOTA_BYTES / 2, fullInMillis),
                        List.of(), new SpaceTrend.Growth(60_000, QUOTA_BYTES / 4, List.of()), expiries));
    }

    private static void useCertificateFor29Days(Site site) {
        try {
            TestPki pki = new TestPki(certificates, "ca");
            TlsSettings.KeyFiles pair = pki.write("member", CertificateRequest.client("member", Duration.ofDays(29)).issue(pki.ca));
            TlsMetrics.register(new MemberTls(new TlsSettings.BothPorts(TlsSettings.none(TlsSettings.TlsPort.CLIENT),
                    TestPki.settings(TlsSettings.TlsPort.PEER, pair, pki.verification()))), site.registry);
        } catch (IOException | TlsSetupException e) {
            throw new AssertionError(e);
        }
    }

    private static void report(Site site, BackupStatus status) {
        ArchiveMetrics.register(() -> status, site.registry);
    }

    private static void follow(Site site, String state, long lagMillis, @Nullable String problem) {
        FollowStatus.SourceStatus source = new FollowStatus.SourceStatus(List.of("http://source"), "c2", null, 9, 0);
        FollowMetrics.register(
                () -> new FollowStatus(state, source, true, 7, 2, lagMillis, problem, false, null, List.of(), null, null, List.of()),
                site.registry);
    }

    private static void raise(Site site, MemberCondition condition) {
        site.replica().conditions().raise(condition);
    }

    private static Set<String> matches(String pattern) throws IOException {
        Set<String> found = new LinkedHashSet<>();
        Pattern.compile(pattern).matcher(Files.readString(RULES)).results().forEach(match -> found.add(match.group(1)));
        return found;
    }

    @Test
    void eachRuleIsTested() throws IOException {
        Set<String> alerts = matches("alert: (\\w+)");
        // these fire without a member's metrics; OutageAlertsTest covers them
        alerts.removeAll(Set.of("RaftdAllMembersDown", "RaftdClusterMissing"));
        // it covers this one, too, which waits longer than the faults here last
        alerts.remove("RaftdNoMargin");
        assertThat(alerts).containsExactlyInAnyOrderElementsOf(faults().map(AlertFault::alert).toList());
    }

    @ParameterizedTest
    @MethodSource("faults")
    @Tag("full")
    @Tag("gate")
    void ruleFiresOnTheMetricsOfItsFault(AlertFault fault, @TempDir Path dir) throws Exception {
        Path promtool = promtool();
        assumeTrue(promtool != null, "promtool is not installed (Debian: prometheus)");
        Site site = new Site(fault.leads);
        Inspector inspector = fault.alert.equals("RaftdTooLittleMemory") ? withCpuOf(site) : site.inspector;
        inspector.exportTo(site.registry);
        Map<String, String> healthy = site.scrape();
        fault.onset.accept(site);
        Map<String, String> faulty = site.scrape();
        Path test = Files.writeString(dir.resolve("test.yml"), test(fault.alert, healthy, faulty));
        Process process = new ProcessBuilder(promtool.toString(), "test", "rules", test.toString()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    /// The same replica with the CPU statistics of the site, because a test cannot slow down the garbage collector.
    private static Inspector withCpuOf(Site site) {
        Replica replica = site.replica();
        ObservedMember lacking = new ObservedMember() {
            @Override
            public Observation observe() {
                Observation o = replica.observe();
                return new Observation(o.view(), o.notServingReason(), o.agreedIndex(), o.clients(), o.loop(), site.cpu, o.disk(),
                        o.peers());
            }

            @Override
            public Evidence.WaitingRequests waiting() {
                return replica.waiting();
            }

            @Override
            public boolean onLoop(Consumer<RawNode> look) {
                return replica.onLoop(look);
            }
        };
        var status = site.cluster.status(site.watched);
        return new Inspector(new Inspector.MemberSettings(status.self(), TestCluster.TICK_MILLIS, TestCluster.ELECTION_TICKS, 1 << 20, 256),
                lacking, replica.instruments(), site.cluster.nodes.get(site.watched).recovered.log(), Runnable::run, () -> 1,
                InstantSource.system(), Inspector.Reports.NONE);
    }

    private static @Nullable Path promtool() {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(dir -> Path.of(dir, "promtool")).filter(Files::isExecutable)
                .findFirst().orElse(null);
    }

    /// Healthy samples for some minutes, then those with the fault.
    private static String test(String alert, Map<String, String> healthy, Map<String, String> faulty) {
        StringBuilder text = new StringBuilder(
                "rule_files: ['" + RULES + "']\nevaluation_interval: 1m\ntests:\n- interval: 1m\n  input_series:\n");
        Set<String> names = new LinkedHashSet<>(healthy.keySet());
        names.addAll(faulty.keySet());
        for (String name : names) {
            int labels = name.indexOf('{');
            String series = labels < 0
                    ? name + "{job=\"raftd\",instance=\"a\"}"
                    : name.substring(0, labels) + "{job=\"raftd\",instance=\"a\"," + name.substring(labels + 1);
            text.append("  - series: '").append(series).append("'\n    values: '")
                    .append((healthy.getOrDefault(name, "_") + " ").repeat(HEALTHY_MINUTES))
                    .append((faulty.getOrDefault(name, "_") + " ").repeat(FAULTY_MINUTES).strip()).append("'\n");
        }
        String firing = "min(ALERTS{alertname=\"" + alert + "\",alertstate=\"firing\"})";
        return text.append("  promql_expr_test:\n").append(expected(firing, HEALTHY_MINUTES - 1, "[]"))
                .append(expected(firing, HEALTHY_MINUTES + FAULTY_MINUTES - 1, "[{labels: '{}', value: 1}]")).toString();
    }

    private static String expected(String expression, int minute, String samples) {
        return "  - expr: '" + expression + "'\n    eval_time: " + minute + "m\n    exp_samples: " + samples + "\n";
    }
}
