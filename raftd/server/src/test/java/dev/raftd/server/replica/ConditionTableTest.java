package dev.raftd.server.replica;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.MembersResponse;
import dev.raftd.api.TransferResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.condition.MemberCondition;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.base.task.Task;
import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.lifecycle.incarnation.OwnAddress;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.protocol.admin.PageColour;
import dev.raftd.server.replica.guard.AddressKeeper;
import dev.raftd.server.replica.guard.DirectoryWatch;
import dev.raftd.server.replica.guard.LossClaims;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.storage.Backup;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.StoreAlarm;
import dev.raftd.server.store.log.AddressFiles;
import dev.raftd.server.store.log.OwnedDirectory;
import dev.raftd.server.store.log.SimDisks;
import dev.raftd.server.store.log.Verdicts;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.why.HealthCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Compares what each condition shows on every surface with `conditions.txt`. Tools and alerts depend on all of it.
/// `-Dgenerate` rewrites the file.
@Timeout(120)
class ConditionTableTest {
    private static final Path TABLE = Path.of("src/test/resources/conditions.txt");
    private static final long AFFECTED = 2;
    private static final long OTHER = 3;
    private static final long STRANGER = 9;

    private record Situation(String name, int members, ReplicaConfig.StoreLimits limits, Consumer<TestCluster> onset) {
        Situation(String name, int members, Consumer<TestCluster> onset) {
            this(name, members, ReplicaConfig.StoreLimits.ALL, onset);
        }
    }

    private static List<Situation> situations() {
        return List.of(new Situation("the disk is full", 3, ConditionTableTest::fillDisk),
                new Situation("the store has reached its quota", 3, limits(200_000, 16 << 20), cluster -> fillStore(cluster, 1, 20_000)),
                new Situation("the index has reached its limit", 3, limits(64 << 20, 200_000), cluster -> fillStore(cluster, 20_000, 1)),
                new Situation("the NOSPACE alarm is active", 3, cluster -> setAlarm(cluster, OTHER, StoreAlarm.AlarmCause.NO_SPACE)),
                new Situation("a client has raised CORRUPT", 3, cluster -> setAlarm(cluster, OTHER, StoreAlarm.AlarmCause.CORRUPT)),
                new Situation("a copy has fenced the cluster", 3, cluster -> setAlarm(cluster, STRANGER, StoreAlarm.AlarmCause.CORRUPT)),
                new Situation("the store differs from the majority's", 3, ConditionTableTest::diverge),
                new Situation("the store differs, and the member has restarted", 3, cluster -> {
                    diverge(cluster);
                    cluster.kill(AFFECTED);
                    cluster.start(AFFECTED);
                }),
                new Situation("two stores differ", 2, ConditionTableTest::diverge),
                new Situation("all members have the verdict that their store differs", 3, ConditionTableTest::condemnAll),
                new Situation("the only member has that verdict", 1, ConditionTableTest::condemnAll),
                new Situation("the directory is lost", 3, cluster -> loseDirectory(cluster, AFFECTED)),
                new Situation("all directories are lost", 3, cluster -> cluster.nodes.keySet().forEach(id -> loseDirectory(cluster, id))),
                new Situation("the member has moved", 3, cluster -> run(keeper(cluster, "http://elsewhere").task())),
                new Situation("a clone was refused", 3, cluster -> keeper(cluster, null).duplicateSeen(1, "on 10.0.0.9")),
                new Situation("a stranger knows the only member with another directory", 1,
                        cluster -> keeper(cluster, null).claims().disputes(STRANGER, LossClaims.Claim.OTHER_DIRECTORY)),
                new Situation("the only member has founded an empty cluster again", 1,
                        cluster -> cluster.replica(1).conditions().raise(new MemberCondition.FoundedTwice(STRANGER, "/data"))),
                new Situation("a stranger knows one of three members with another directory", 3,
                        cluster -> keeper(cluster, null).claims().disputes(STRANGER, LossClaims.Claim.OTHER_DIRECTORY)),
                new Situation("the member was removed", 3, cluster -> TestCluster.ok(cluster
                        .<MembersResponse>ask(
                                reply -> cluster.replica(1).requests().change(new MemberChange.Remove(AFFECTED), true, reply)))),
                new Situation("the member is stopping", 3, cluster -> cluster.replica(AFFECTED).refuseRequests()),
                new Situation("acknowledged entries are missing", 3, cluster -> receive(cluster,
                        Message.builder(MessageType.MSG_HEARTBEAT).from(1).term(cluster.replica(1).term()).commit(1_000))),
                new Situation("a peer's term jumps", 3,
                        cluster -> receive(cluster, Message.builder(MessageType.MSG_VOTE).from(1).term(1L << 50))),
                new Situation("a peer sends an invalid message", 3, cluster -> {
                    lead(cluster, AFFECTED);
                    receive(cluster, Message.builder(MessageType.MSG_APP_RESP).from(1).term(cluster.replica(1).term()).index(1_000));
                }),
                new Situation("the connection limit is reached", 3,
                        cluster -> cluster.replica(AFFECTED).conditions()
                                .raise(new MemberCondition.ConnectionLimit("it has 100 connections"))),
                new Situation("a TLS file is bad", 3,
                        cluster -> cluster.replica(AFFECTED).conditions()
                                .raise(new MemberCondition.TlsReloadFailed("cert.pem: it is empty"))));
    }

    private static ReplicaConfig.StoreLimits limits(long quotaBytes, long indexBytes) {
        return new ReplicaConfig.StoreLimits(0, 0, false, quotaBytes, ReplicaConfig.FullStore.REFUSE,
                ReplicaConfig.ValueSettings.of(indexBytes, 1 << 20));
    }

    private static void fillDisk(TestCluster cluster) {
        Disk disk = cluster.nodes.get(AFFECTED).disk;
        SimDisks.bytesMax(disk, SimDisks.usedBytes(disk));
        cluster.put(1, "large", "x".repeat(200_000));
    }

    private static void fillStore(TestCluster cluster, int keyBytes, int valueBytes) {
        for (int i = 0; i < 20; i++) {
            KeyWrite put = TestCluster.put("k".repeat(keyBytes) + i, "v".repeat(valueBytes));
            var _ = cluster.<WriteResponse>ask(reply -> cluster.replica(1).requests().write(put, null, reply));
        }
    }

    private static void setAlarm(TestCluster cluster, long member, StoreAlarm.AlarmCause cause) {
        AlarmsTest.write(cluster, new Command.SetAlarm(new StoreAlarm(member, cause), true));
    }

    private static void diverge(TestCluster cluster) {
        StateDiffersTest.tamper(cluster, AFFECTED, StateDiffersTest.puts(cluster, 4) - 3);
        StateDiffersTest.puts(cluster, 3);
        cluster.compareStores();
    }

    private static void condemnAll(TestCluster cluster) {
        for (TestCluster.TestNode node : cluster.nodes.values()) {
            node.recovered.verdicts().store(Verdicts.Kind.STATE_DIFFERS, "the store differs");
            cluster.kill(node.id);
            cluster.start(node.id);
        }
        cluster.tick(20 * TestCluster.ELECTION_TICKS);
    }

    private static void loseDirectory(TestCluster cluster, long id) {
        TestCluster.TestNode node = cluster.nodes.get(id);
        OwnedDirectory directory = new OwnedDirectory(node.disk);
        directory.pin(node.recovered);
        ((SimDisk) node.disk).replaceAllWith(new SimDisk());
        run(new DirectoryWatch(directory, node::replica, cluster.fatal::add).task(false));
    }

    /// The affected member's keeper, on a network where no other member answers.
    private static AddressKeeper keeper(TestCluster cluster, @Nullable String givenUrl) {
        TestCluster.TestNode node = cluster.nodes.get(affected(cluster));
        var place = new AddressKeeper.Place(new OwnAddress(givenUrl, null), "m", List.of(), new AddressFiles(node.disk), 1);
        return new AddressKeeper(node.replica(), node.recovered, place, () -> new AddressKeeper.Network() {
            @Override
            public @Nullable PeerState knowledge(long peer, long about) {
                return null;
            }

            @Override
            public Occupant occupant(String url) {
                return Occupant.none(Occupant.Presence.SILENT);
            }

            @Override
            public long acknowledgedIndex(String url) {
                return 0;
            }

            @Override
            public Map<Long, String> detours() {
                return Map.of();
            }

            @Override
            public void detour(long member, String url) {
                throw new AssertionError("no move is confirmed");
            }
        });
    }

    private static void run(Task task) {
        var _ = task.run().getAsLong();
    }

    private static void receive(TestCluster cluster, Message.MessageBuilder message) {
        assertThat(cluster.replica(AFFECTED).received(message.to(AFFECTED).build())).isTrue();
    }

    private static void lead(TestCluster cluster, long id) {
        long leader = cluster.leader();
        if (leader != id) {
            TestCluster.ok(cluster.<TransferResponse>ask(reply -> cluster.replica(leader).requests().transfer(id, reply)));
        }
    }

    private static long affected(TestCluster cluster) {
        return Math.min(AFFECTED, cluster.nodes.size());
    }

    private static TestCluster start(Situation situation) {
        TestCluster cluster = new TestCluster(1);
        cluster.history = situation.limits;
        cluster.bootstrap(situation.members);
        lead(cluster, 1);
        cluster.put(1, "k", "v");
        cluster.tick(5);
        situation.onset.accept(cluster);
        cluster.tick(30);
        return cluster;
    }

    private static Map<String, String> clusterSurfaces(TestCluster cluster) {
        HealthCheck check = HealthCheck.of(cluster.survey(0));
        Map<String, String> shown = new LinkedHashMap<>();
        shown.put("why --check", check.severity().toString());
        shown.put("why", check.diagnosis().causes().stream().map(cause -> cause.code().toString()).distinct().collect(joining(", ")));
        shown.put("why says", check.diagnosis().first().sentence());
        shown.put("why advises", check.diagnosis().first().next());
        shown.put("page", PageColour.of(cluster.survey(0).evidence()));
        return shown;
    }

    private static Map<String, String> memberSurfaces(TestCluster cluster, long id) throws IOException {
        Map<String, String> shown = new LinkedHashMap<>();
        shown.put("alarms", cluster.status(id).alarms().stream().map(alarm -> alarm.code() + ": " + alarm.detail() + " -> " + alarm.next())
                .collect(joining(" | ")));
        try (ScrapedMember member = new ScrapedMember(cluster, id)) {
            shown.put("metrics", member.get("/metrics").body().lines().filter(line -> line.matches("raftd_(alarm|disk_full|serving)\\b.*"))
                    .collect(joining(" ")));
            for (String path : List.of("/health", "/health?serializable=true", "/readyz", "/livez")) {
                ScrapedMember.Answer answer = member.get(path);
                shown.put(path, answer.status() + " "
                        + answer.body().lines().filter(line -> !line.startsWith("[+]")).collect(joining(" ")));
            }
            shown.put("Status.errors", etcd(member.ask("POST", "/v3/maintenance/status", "{}"), "errors"));
            shown.put("alarm list", etcd(member.ask("POST", "/v3/maintenance/alarm", "{}"), "alarms"));
            shown.put("serializable read", outcome(member.get("/v1/kv/k?serializable=true")));
            shown.put("read", outcome(member.get("/v1/kv/k")));
            shown.put("put", outcome(member.ask("PUT", "/v1/kv/other", "{\"value\": \"v\"}")));
            shown.put("delete", outcome(member.ask("DELETE", "/v1/kv/absent", null)));
        }
        shown.put("snapshot", switch (cluster.<Backup>ask(cluster.replica(id).requests()::backup)) {
            case Result.Ok<Backup> _ -> "served";
            case Result.Failed<Backup>(Failure failure) -> failure.code().toString();
        });
        return shown;
    }

    private static String etcd(ScrapedMember.Answer answer, String field) throws IOException {
        return answer.status() == 200
                ? answer.json().path(field).toString()
                : answer.status() + " " + answer.json().path("message").asText();
    }

    private static String outcome(ScrapedMember.Answer answer) throws IOException {
        return answer.status() == 200
                ? "served"
                : answer.status() + " " + answer.json().path("code").asText() + ": " + answer.json().path("detail").asText();
    }

    private static void append(StringBuilder table, String subject, Map<String, String> shown, Map<String, String> usual) {
        shown.forEach((surface, value) -> {
            if (!value.equals(usual.get(surface))) {
                table.append("  %-9s %-26s %s".formatted(subject, surface, value.isEmpty() ? "none" : value)).append('\n');
            }
        });
    }

    @Test
    void everySurfaceShowsWhatTheTableRecords() throws IOException {
        TestCluster healthy = start(new Situation("", 3, _ -> {}));
        Map<String, String> usual = clusterSurfaces(healthy);
        usual.putAll(memberSurfaces(healthy, AFFECTED));
        StringBuilder table = new StringBuilder("nothing is wrong; the other situations list only what differs from this\n");
        append(table, "all", usual, Map.of());
        for (Situation situation : situations()) {
            TestCluster cluster = start(situation);
            table.append('\n').append(situation.name).append('\n');
            append(table, "cluster", clusterSurfaces(cluster), usual);
            append(table, "member " + affected(cluster), memberSurfaces(cluster, affected(cluster)), usual);
            if (situation.members >= OTHER) {
                append(table, "member " + OTHER, memberSurfaces(cluster, OTHER), usual);
            }
            assertThat(cluster.fatal).as(situation.name).isEmpty();
        }
        if (System.getProperty("generate") != null) {
            Files.writeString(TABLE, table);
        }
        assertThat(table.toString()).isEqualTo(Files.readString(TABLE));
    }
}
