package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the manual's loop that restarts all members. The clients choose a member by `/readyz`, as a load balancer does, and never retry.
final class RestartLoopIT {
    private static final int SIZE = 3;
    private static final int CLIENTS = 6;
    /// Asks this test to restart a member, and waits until it has done so.
    private static final String SSH = "ssh() { echo \"ssh $*\"; read -r _; }\n";
    private static final String READY = "ready to serve client requests";

    private final List<Integer> ports = Dist.freePorts(2 * SIZE);
    private final List<Member> members = new CopyOnWriteArrayList<>();
    /// Clients share it from their health check to their answer, so that a stall of this test cannot outlast the grace period.
    private final ReadWriteLock calls = new ReentrantReadWriteLock(true);
    private final AtomicInteger answered = new AtomicInteger();
    private volatile boolean isRunning = true;
    @TempDir
    private Path dir;

    @Test
    @Tag("gate")
    void restartsAllMembersWithoutAFailedCall() throws Exception {
        restartAll(Dist.HOME, "is drained until it restarts");
    }

    @Test
    @Tag("soak-releases")
    void upgradesTheLastReleaseWithoutAFailedCall() throws Exception {
        restartAll(Dist.release("5376a700"), "runs an older release");
    }

    private Member member(int id, Path dist) {
        String peers = IntStream.rangeClosed(1, SIZE).mapToObj(each -> each + "=" + url(each - 1)).collect(Collectors.joining(","));
        List<String> command = Dist.command(dist, "raftd", "start", "--id", Integer.toString(id), "--peers", peers, "--listen-peer",
                url(id - 1), "--listen-client", url(SIZE + id - 1), "--data-dir", dir.resolve("m" + id).toString());
        return new Member(id, url(SIZE + id - 1), dir.resolve("m" + id + ".log"),
                Stream.concat(command.stream(), RealCluster.STEADY.stream()).toList(), Map.of());
    }

    private String url(int port) {
        return "http://127.0.0.1:" + ports.get(port);
    }

    private void restartAll(Path firstDist, String drained) throws Exception {
        IntStream.rangeClosed(1, SIZE).forEach(id -> members.add(member(id, firstDist)));
        try (RealCluster cluster = new RealCluster(dir, members); ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<List<String>>> failures = IntStream.range(0, CLIENTS).mapToObj(n -> threads.submit(() -> call(n))).toList();
            try {
                List<String> output = runLoop();
                assertThat(output).filteredOn(line -> line.startsWith("ssh ")).as("%s", output)
                        .containsExactly(Stream.of(1, 2, 3).map("ssh m%d sudo systemctl restart raftd"::formatted).toArray(String[]::new));
                assertThat(output).filteredOn(line -> line.contains(drained)).hasSize(SIZE);
                isRunning = false;
                for (Future<List<String>> client : failures) {
                    assertThat(client.get()).as(cluster.outputs()).isEmpty();
                }
                assertThat(Member.outputs(members)).doesNotContain("takes the quorum away");
            } finally {
                isRunning = false;
                members.forEach(Member::close);
            }
        }
    }

    private List<String> runLoop() throws IOException, InterruptedException {
        String loop = Manual.blocks("Restart all members", "operate/upgrade.md").getFirst();
        assertThat(loop.lines()).hasSize(5);
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", SSH + loop).redirectErrorStream(true);
        builder.environment().merge("PATH", Dist.HOME.resolve("bin").toString(), (path, bin) -> bin + File.pathSeparator + path);
        builder.environment().put("RAFTCTL_ENDPOINTS", members.stream().map(member -> member.clientUrl).collect(Collectors.joining(",")));
        Process shell = builder.start();
        List<String> output = new ArrayList<>();
        try (BufferedReader lines = shell.inputReader(); Writer input = shell.outputWriter()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.add(line);
                if (line.startsWith("ssh m")) {
                    restart(Character.digit(line.charAt("ssh m".length()), 10));
                    input.append('\n').flush();
                }
            }
            assertThat(shell.waitFor()).as("%s", output).isZero();
        } finally {
            shell.destroyForcibly();
        }
        return output;
    }

    /// Like systemd, returns when the new process reports that it is ready.
    @SuppressWarnings("LockNotBeforeTry") // the lock only waits for the calls that have chosen this member
    private void restart(int id) throws IOException, InterruptedException {
        calls.writeLock().lock();
        calls.writeLock().unlock();
        Member old = members.get(id - 1);
        assertThat(old.stop()).as(old.output()).isZero();
        int target = answered.get() + 10 * CLIENTS;
        RealCluster.await("calls without member " + id, () -> answered.get() >= target, () -> Member.outputs(members));
        int earlierLength = old.output().length();
        Member next = member(id, Dist.HOME);
        members.set(id - 1, next);
        next.start();
        RealCluster.await("member " + id + " to be ready", () -> next.output().indexOf(READY, earlierLength) >= 0, next::output);
    }

    /// Writes and reads at each member in turn. Returns the failures.
    private List<String> call(int client) throws InterruptedException {
        List<String> failures = new ArrayList<>();
        for (int turn = client; isRunning; turn++) {
            Member member = members.get(turn % SIZE);
            calls.readLock().lock();
            try {
                if (isReady(member)) {
                    String key = "client" + client;
                    Stream.of(member.put(key, "v" + turn, key + "-" + turn), member.get("/v1/kv/" + key))
                            .filter(response -> response.statusCode() != 200).map(HttpResponse::body).forEach(failures::add);
                    answered.incrementAndGet();
                }
            } catch (IOException e) {
                failures.add("member " + member.id + ": " + e);
            } finally {
                calls.readLock().unlock();
            }
        }
        return failures;
    }

    private static boolean isReady(Member member) throws InterruptedException {
        try {
            return member.get("/readyz").statusCode() == 200;
        } catch (IOException down) {
            return false;
        }
    }
}
