package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.Alarm;
import dev.raftd.api.Bytes;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.WriteResponse;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.CommandCodec.DecodedEntry;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.server.store.log.SegmentedLog;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Changes an entry in the log of a stopped member and corrects the checksums, so that neither the storage nor Raft can detect it.
@Tag("full")
@Tag("soak-faults")
final class StateDiffersIT {
    @TempDir
    Path dir;

    @Test
    @Timeout(900)
    void memberWithADifferentStoreIsDetectedAndStopsServing() throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 3, "--hash-check", "500ms")) {
            Member member = follower(cluster);
            long index = stopAndChange(cluster, member);
            member.start();
            for (Member each : cluster.members) {
                cluster.await("member " + each.id + " to raise the alarm", () -> isRaised(each));
            }
            member.warmUp();
            checkAlarms(cluster, member, index);
            checkServing(cluster, member);
        }
    }

    @Test
    @Tag("gate")
    @Timeout(900)
    void verdictSurvivesAKillAndThePrintedStepsReplaceTheMember() throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 3, "--hash-check", "500ms")) {
            Member member = follower(cluster);
            Member leader = cluster.awaitLeader();
            stopAndChange(cluster, member);
            start(member);
            cluster.await("the alarm", () -> isRaised(member));
            member.kill();
            // without comparisons, only the stored verdict can stop it
            try (Member restarted = member.withCommand(words -> words.stream().map(w -> w.equals("500ms") ? "0s" : w).toList(), Map.of())) {
                start(restarted);
                checkServing(cluster, member);
                restarted.warmUp();
                String why = Dist.run("raftctl", "why", "-e", leader.clientUrl).out().replaceAll("\\s+", " ");
                List<String> replace = printed(why, "stop member " + member.id + ", run '(raftctl [^']+)'");
                assertThat(restarted.stop()).isZero();
                replace.addAll(List.of("-e", leader.clientUrl));
                Dist.Result replaced = Dist.run("", replace);
                assertThat(replaced.status()).as(replaced.err()).isZero();
                List<String> join = printed(replaced.out() + replaced.err(), "start it with: (raftd .*) --listen-client");
                // the suggested client port may belong to another test
                join.addAll(List.of("--listen-client", member.clientUrl, "--data-dir", dir.resolve("node-4").toString()));
                cluster.members.add(new Member(4, member.clientUrl, dir.resolve("raftd-4.log"), join, Map.of()));
            }
            start(cluster.members.getLast());
            awaitReplacement(cluster, cluster.members.getLast(), member.id);

            Dist.Result recovery = Dist.run("raftd", "recover", "apply", "--as-new-cluster", "--from", data(member).toString(),
                    "--data-dir", dir.resolve("recovered").toString(), "--id", "9");
            assertThat(recovery.status()).as(recovery.err()).isEqualTo(78);
            assertThat(recovery.err()).contains("wal/state-differs");
        }
    }

    @Test
    @Timeout(900)
    void selfRepairReplacesTheMember() throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 3, "--hash-check", "500ms", "--self-repair", "--self-repair-limit=20")) {
            Member member = follower(cluster);
            stopAndChange(cluster, member);
            member.start();
            assertThat(member.awaitExit()).as(member.output()).isEqualTo(75);
            assertThat(member.output()).contains("raftd: state_differs: ");

            // while the others need its vote, it runs with its verdict
            Member other = cluster.members.stream().filter(m -> m.id != member.id).findFirst().orElseThrow();
            Member third = cluster.members.get((int) (5 - member.id - other.id));
            other.kill();
            cluster.await("the loss of the leader", () -> third.metric("raftd_has_leader") == 0);
            start(member);
            assertThat(third.put("key-10", "value", "once10").statusCode()).isEqualTo(200);
            assertThat(member.get(Paths.KV + "/key-5").body()).contains("\"code\":\"state_differs\"");

            start(other);
            assertThat(member.awaitExit()).as(member.output()).isEqualTo(75);
            start(member);
            awaitReplacement(cluster, member, member.id);
            assertThat(data(member).resolve("set-aside-1/wal/state-differs")).exists();
        }
    }

    @Test
    @Timeout(900)
    void runningWatchEndsWithTheVerdict() throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 3, "--hash-check", "500ms"); HttpClient http = HttpClient.newHttpClient()) {
            Member member = follower(cluster);
            stopAndChange(cluster, member);
            // no majority contradicts it while this one is down
            Member other = follower(cluster);
            other.kill();
            start(member);
            member.awaitRead(Paths.KV + "/key-5", JsonNode.class);
            HttpRequest request = HttpRequest.newBuilder(URI.create(member.clientUrl + Paths.WATCH + "?key=key-5"))
                    .version(HttpClient.Version.HTTP_1_1).build();
            HttpResponse<Stream<String>> watch = http.send(request, HttpResponse.BodyHandlers.ofLines());
            assertThat(watch.statusCode()).isEqualTo(200);
            other.start();
            assertThat(watch.body().toList()).isNotEmpty();
            assertThat(member.get("/readyz/data_corruption").statusCode()).isEqualTo(503);
        }
    }

    private static Member follower(RealCluster cluster) {
        long leader = cluster.awaitLeader().id;
        return cluster.members.stream().filter(m -> m.isRunning() && m.id != leader).findFirst().orElseThrow();
    }

    private static void start(Member member) throws IOException {
        member.start();
        member.awaitStartOrExit();
    }

    private Path data(Member member) {
        return dir.resolve("node-" + member.id);
    }

    /// The command in the first group of the pattern.
    private static List<String> printed(String output, String pattern) {
        Matcher found = Pattern.compile(pattern).matcher(output);
        assertThat(found.find()).as(output).isTrue();
        String[] words = found.group(1).split(" ", -1);
        return Dist.command(words[0], Arrays.copyOfRange(words, 1, words.length));
    }

    private static void awaitReplacement(RealCluster cluster, Member successor, long formerId) throws IOException {
        assertThat(successor.awaitRead(Paths.KV + "/key-5", JsonNode.class).findValuesAsText("value")).containsExactly("value");
        cluster.await("the replacement", () -> successor.get("/readyz").statusCode() == 200
                && successor.get(Paths.MEMBERS, MembersResponse.class).members().stream().noneMatch(m -> m.id() == formerId));
        for (Member each : cluster.members) {
            cluster.await("the end of the alarm", () -> !each.isRunning() || alarms(each).isEmpty());
        }
    }

    /// Writes ten keys, stops the member, and changes its `key-5`. Returns the index of that entry.
    private long stopAndChange(RealCluster cluster, Member member) throws Exception {
        long index = 0;
        for (int i = 0; i < 10; i++) {
            WriteResponse written = Member.JSON.readValue(cluster.awaitLeader().put("key-" + i, "value", "once" + i).body(),
                    WriteResponse.class);
            index = i == 5 ? written.index() : index;
            cluster.awaitApplied(written.index());
        }
        assertThat(member.stop()).isZero();
        change(data(member), index);
        return index;
    }

    /// Changes the value that the entry at this index puts.
    private static void change(Path dataDir, long index) throws Exception {
        Disk disk = RealDisk.open(dataDir);
        DataDir opened = DataDir.open(disk, DataDir.identityOf(disk));
        try (SegmentedLog log = CrashRecovery.open(opened, LogConfig.DEFAULT).log()) {
            List<Entry> entries = new ArrayList<>(log.entries(index, log.lastIndex() + 1, Long.MAX_VALUE));
            Entry entry = entries.getFirst();
            Proposal proposal = ((DecodedEntry.DecodedCommand) CommandCodec.decode(entry.data())).proposal();
            KeyWrite put = KeyWrite.of(proposal.command());
            KeyWrite other = KeyWrite.put(put.key(), Bytes.utf8("another value"), put.ifRevision());
            entries.set(0, new Entry(entry.term(), index, entry.type(),
                    CommandCodec.encode(new Proposal(proposal.origin(), proposal.requestId(), other.command()))));
            log.append(HardState.EMPTY, entries);
            log.sync();
        }
        opened.close();
    }

    /// If a member responds late, the first alarm may not identify the majority or the exact index.
    private static boolean isRaised(Member member) throws InterruptedException {
        try {
            return alarms(member).stream().map(Alarm::detail)
                    .anyMatch(detail -> detail.startsWith("since index") && detail.contains("differs from that of the majority"));
        } catch (IOException e) {
            return false; // it does not listen yet
        }
    }

    private static List<Alarm> alarms(Member member) throws IOException, InterruptedException {
        return member.status().alarms();
    }

    private static void checkAlarms(RealCluster cluster, Member wrong, long index) throws Exception {
        for (Member member : cluster.members) {
            assertThat(alarms(member)).singleElement().satisfies(alarm -> {
                assertThat(alarm.code()).isEqualTo("state_differs");
                assertThat(alarm.detail())
                        .startsWith("since index " + index + " the store of member " + wrong.id + " differs from that of the majority");
            });
        }
        Dist.Result status = Dist.run("raftctl", "status", "-e", cluster.members.getFirst().clientUrl);
        assertThat(status.status()).as(status.err()).isZero();
        assertThat(status.out()).contains("ALARM state_differs on members 1, 2, 3: since index " + index + " ");
        assertThat(wrong.get(Paths.METRICS).body()).contains("raftd_alarm{code=\"state_differs\"} 1");
        // while only one peer has answered, the member may also log a difference without a majority
        assertThat(wrong.output().lines().filter(line -> line.contains("alarm state_differs") && !line.contains("no majority agrees")))
                .as("the verdict is logged once").hasSize(1);
    }

    private static void checkServing(RealCluster cluster, Member wrong) throws Exception {
        for (Member member : cluster.members) {
            int expected = member == wrong ? 503 : 200;
            for (String path : List.of(Paths.KV + "/key-5", Paths.KV + "/key-5?serializable=true", Paths.KV, Paths.HEALTH, "/readyz")) {
                assertThat(member.get(path).statusCode()).as("%s on %d", path, member.id).isEqualTo(expected);
            }
        }
        assertThat(wrong.get(Paths.KV + "/key-5").body()).contains("\"code\":\"state_differs\"");
        assertThat(wrong.get("/livez").statusCode()).isEqualTo(200);
        assertThat(wrong.get("/livez/serializable_read").statusCode()).isEqualTo(200);
        cluster.await("a leader", () -> wrong.metric("raftd_has_leader") == 1);
        assertThat(wrong.get(Paths.WATCH + "?key=key-5&after=0").body()).contains("\"code\":\"state_differs\"");
        assertThat(wrong.get(Paths.SNAPSHOT).body()).contains("\"code\":\"state_differs\"");
        assertThat(wrong.put("key-5", "x", "last").body()).contains("\"code\":\"state_differs\"").contains("\"outcome\":\"not-applied\"");
        Member right = cluster.members.stream().filter(m -> m != wrong).findFirst().orElseThrow();
        Dist.Result got = Dist.run("raftctl", "get", "key-5", "-e", wrong.clientUrl + "," + right.clientUrl);
        assertThat(got).isEqualTo(new Dist.Result(0, "value\n", ""));
    }
}
