package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.raftd.api.GetResponse;
import dev.raftd.api.Journey.JourneyMember;
import dev.raftd.api.Journey;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.LogResponse;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.WriteResponse;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Checks the guarantees for clients with three real processes.
@Tag("gate")
final class ClusterIT {
    private static final int CLIENTS = 4;
    private static final int WRITES_EACH = 50;

    /// The values of all acknowledged writes by key.
    private final Map<String, String> acknowledged = new ConcurrentSkipListMap<>();
    private final AtomicLong lastIndex = new AtomicLong();

    @Test
    @Timeout(900)
    void acknowledgedWritesSurviveLeaderFailuresAndMembershipChanges(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 3); ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Void>> writers = new ArrayList<>();
            for (int c = 0; c < CLIENTS; c++) {
                writers.add(clients.submit(writer(cluster, "client" + c, WRITES_EACH)));
            }
            killLeaderAfter(cluster, 40);
            killLeaderAfter(cluster, 110);
            for (Future<Void> writer : writers) {
                writer.get();
            }
            assertThat(acknowledged).hasSize(CLIENTS * WRITES_EACH + 2); // one extra write after each kill
            checkEveryMember(cluster);
            checkJourney(cluster);

            AtomicBoolean stop = new AtomicBoolean();
            Future<Void> background = clients.submit(() -> writeUntil(cluster, stop));
            try {
                Member fourth = addLearner(cluster, 4);
                promote(cluster, fourth);
                removeOldest(cluster);
                replace(cluster, cluster.members.get(1), 5);
            } finally {
                stop.set(true);
            }
            background.get();
            checkEveryMember(cluster);
            for (Member member : cluster.members) {
                if (member.isRunning()) {
                    assertThat(member.stop()).as("exit status of member %d after SIGTERM\n%s", member.id, member.output()).isZero();
                }
            }
        }
    }

    private Callable<Void> writer(RealCluster cluster, String name, int count) {
        return () -> {
            for (int i = 0; i < count; i++) {
                write(cluster, name + "-" + i, "value-" + i);
            }
            return null;
        };
    }

    private Void writeUntil(RealCluster cluster, AtomicBoolean stop) {
        for (int i = 0; !stop.get(); i++) {
            write(cluster, "background-" + i, "value-" + i);
            LockSupport.parkNanos(5_000_000); // keeps the log short enough to compare all of it
        }
        return null;
    }

    /// Sends the write with the same idempotency key to one member after the other until one acknowledges it.
    private void write(RealCluster cluster, String key, String value) {
        int[] attempt = {key.hashCode() & 0xff};
        cluster.await("the write of " + key, () -> {
            List<Member> running = new ArrayList<>(cluster.members).stream().filter(Member::isRunning).toList();
            Member member = running.get(attempt[0]++ % running.size());
            try {
                HttpResponse<String> response = member.put(key, value, key);
                if (response.statusCode() != 200) {
                    return false;
                }
                long index = Member.JSON.readValue(response.body(), WriteResponse.class).index();
                lastIndex.accumulateAndGet(index, Math::max);
                acknowledged.put(key, value);
                return true;
            } catch (IOException e) {
                return false; // the member was just killed
            }
        });
    }

    private void killLeaderAfter(RealCluster cluster, int writes) throws Exception {
        cluster.await(writes + " writes", () -> acknowledged.size() >= writes);
        Member leader = cluster.awaitLeader();
        leader.kill();
        write(cluster, "after-kill-" + writes, "value");
        leader.start();
    }

    private void checkEveryMember(RealCluster cluster) throws Exception {
        cluster.awaitApplied(lastIndex.get());
        List<Member> running = cluster.members.stream().filter(Member::isRunning).toList();
        for (Member member : running) {
            for (Map.Entry<String, String> write : acknowledged.entrySet()) {
                String path = Paths.KV + "/" + write.getKey() + "?serializable=true";
                assertThat(member.get(path, GetResponse.class).kv().value()).as("%s on member %d", write.getKey(), member.id)
                        .hasToString(write.getValue());
            }
        }
        List<String> reference = committedPrefix(running.getFirst());
        for (Member member : running.subList(1, running.size())) {
            assertThat(committedPrefix(member)).as("committed prefix of member %d", member.id).isEqualTo(reference);
        }
    }

    /// Checks the journey of a write that a follower forwarded, after the leader has changed twice.
    private void checkJourney(RealCluster cluster) throws Exception {
        Member leader = cluster.awaitLeader();
        Member follower = cluster.members.stream().filter(member -> member != leader).findFirst().orElseThrow();
        Journey[] seen = new Journey[1];
        int[] attempt = {0};
        cluster.await("a forwarded write", () -> {
            HttpResponse<String> response = follower.put("journey", "v", "journey-" + attempt[0]++);
            if (response.statusCode() != 200) {
                return false;
            }
            WriteResponse written = Member.JSON.readValue(response.body(), WriteResponse.class);
            lastIndex.accumulateAndGet(written.index(), Math::max);
            cluster.awaitApplied(written.index());
            seen[0] = leader.get(Paths.JOURNEY_CLUSTER + "?index=" + written.index(), Journey.class);
            return seen[0].leader() == leader.id && seen[0].term() == written.term() && seen[0].missing().isEmpty();
        });
        acknowledged.put("journey", "v");
        Journey journey = seen[0];
        assertThat(journey.text()).isEqualTo("put \"journey\" \"v\"");
        assertThat(journey.quorum().acknowledged()).hasSizeGreaterThanOrEqualTo(2).contains(journey.quorum().closedBy());
        // the follower's own sync can end after the commit
        assertThat(journey.critical()).extracting(step -> step.to().stage())
                .contains("forwarded", "proposal-received", "synced", "answered");
        assertThat(journey.critical()).allMatch(step -> step.nanos() >= 0);
        assertThat(journey.critical().getFirst().from().member()).isEqualTo(follower.id);
        assertThat(follower.get(Paths.JOURNEY_CLUSTER + "?key=journey", Journey.class).index()).isEqualTo(journey.index());
        for (JourneyMember member : journey.members()) {
            if (member.id() != leader.id) {
                assertThat(member.clock().offsetNanos()).as("all members share one clock")
                        .isCloseTo(0, within(member.clock().errorNanos()));
            }
        }
    }

    private List<String> committedPrefix(Member member) throws Exception {
        List<String> prefix = new ArrayList<>();
        long next = 1;
        while (next <= lastIndex.get()) {
            LogResponse log = member.get(Paths.LOG + "?from=" + next + "&to=" + lastIndex.get(), LogResponse.class);
            assertThat(log.entries()).as("entries from %d of member %d", next, member.id).isNotEmpty();
            for (LogEntry e : log.entries()) {
                assertThat(e.committed()).isTrue();
                prefix.add(e.index() + "/" + e.term() + " " + e.type() + " " + e.text());
                next = e.index() + 1;
            }
        }
        return prefix;
    }

    private Member addLearner(RealCluster cluster, long id) throws Exception {
        Member joining = cluster.joining(id);
        String body = "{\"id\":" + id + ",\"peerUrl\":\"" + cluster.peerUrl(joining) + "\",\"learner\":true}";
        changeMembers(cluster, "adding", member -> member.post(Paths.MEMBERS, body));
        joining.start();
        cluster.awaitApplied(lastIndex.get());
        return joining;
    }

    private void promote(RealCluster cluster, Member learner) throws Exception {
        MembersResponse members = changeMembers(cluster, "promoting",
                member -> member.post(Paths.MEMBERS + "/" + learner.id + "/" + Paths.PROMOTE, ""));
        assertThat(members.members()).hasSize(4).noneMatch(dev.raftd.api.Member::learner);
    }

    private void removeOldest(RealCluster cluster) throws Exception {
        Member oldest = cluster.members.getFirst();
        MembersResponse members = changeMembers(cluster, "removing", member -> member.delete(Paths.MEMBERS + "/" + oldest.id));
        assertThat(members.members()).extracting(dev.raftd.api.Member::id).containsExactly(2L, 3L, 4L);
        checkEnded(oldest);
        oldest.start();
        checkEnded(oldest);
    }

    /// A removed member exits and reports the reason.
    private static void checkEnded(Member removed) throws Exception {
        assertThat(removed.awaitExit()).as(removed.output()).isEqualTo(79);
        assertThat(removed.output()).contains("raftd: member_removed: member " + removed.id + " was removed from its cluster");
    }

    private void replace(RealCluster cluster, Member old, long id) throws Exception {
        Member joining = cluster.joining(id);
        String body = "{\"id\":" + id + ",\"peerUrl\":\"" + cluster.peerUrl(joining) + "\"}";
        MembersResponse members = changeMembers(cluster, "replacing",
                member -> member.post(Paths.MEMBERS + "/" + old.id + "/" + Paths.REPLACE, body));
        assertThat(members.note()).startsWith("the member is not running yet; start it with: ");
        joining.start();
        checkEnded(old);
        cluster.awaitApplied(cluster.awaitLeader().status().log().committed());
        assertThat(joining.get(Paths.MEMBERS, MembersResponse.class).members()).noneMatch(dev.raftd.api.Member::learner)
                .extracting(dev.raftd.api.Member::id).containsExactly(3L, 4L, id);
    }

    private interface Change {
        HttpResponse<String> on(Member member) throws IOException, InterruptedException;
    }

    private static MembersResponse changeMembers(RealCluster cluster, String what, Change change) throws Exception {
        List<HttpResponse<String>> responses = new ArrayList<>();
        cluster.await("a leader for " + what, () -> {
            responses.add(change.on(cluster.members.get(2)));
            return responses.getLast().statusCode() != 503; // there is no leader at the moment
        });
        HttpResponse<String> response = responses.getLast();
        assertThat(response.statusCode()).as("%s: %s\n%s", what, response.body(), cluster.outputs()).isEqualTo(200);
        return Member.JSON.readValue(response.body(), MembersResponse.class);
    }
}
