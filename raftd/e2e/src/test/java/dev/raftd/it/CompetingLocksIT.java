package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.TestPorts;
import dev.raftd.api.CountResponse;
import dev.raftd.it.grpc.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// raftctl and etcdctl compete for one lock, while each holder of raftctl meets a fault. Every job checks with the kernel's lock on a file
/// that no process of an earlier job is left. `-Dmodel.seed=N` repeats the faults.
@Tag("soak-commands")
@Tag("alone")
@Timeout(1200)
final class CompetingLocksIT {
    private static final long SEED = Long.getLong("model.seed", 1);
    private static final int ROUNDS = Integer.getInteger("locks.rounds", 2);
    private static final String BEGIN = """
            exec 9>busy; flock -n 9 || echo "$0" >>overlaps
            echo "$RAFTCTL_TOKEN" >>tokens
            """;
    /// Ignores SIGTERM, and works until its file is deleted.
    private static final String WORK = "trap '' TERM INT HUP; echo >\"$0.started\"; while [ -e \"$0\" ]; do sleep 0.05; done";
    private static final List<String> WRAPPERS = List.of("exec sh $0", "sh $0; true", "sh $0 &",
            "(setsid env -i PATH=$PATH sh $0 &); sh $0",
            "timeout 1h sh $0 | cat");

    private enum Fault {
        NONE,
        TERM,
        INT,
        HUP,
        KILL,
        STOP,
        KILL_GUARD,
        CUT_OFF,
        KILL_LEADER,
        REVERT
    }

    private final Random random = new Random(SEED);
    private final List<Client> clients = new ArrayList<>();

    @TempDir
    private Path dir;
    private RealCluster cluster;
    private int started;

    /// @param links the only way from this client to the members
    private record Client(Path work, BackgroundProcess process, List<TcpProxy> links) {
        boolean holds() {
            return Files.exists(Path.of(work + ".started"));
        }

        void cutOff() throws IOException {
            for (TcpProxy link : links) {
                link.close();
            }
        }

        void close() throws IOException {
            Files.deleteIfExists(work);
            cutOff();
            process.close();
        }
    }

    @Test
    void jobsNeverOverlap() throws Exception {
        assumeTrue(Dist.run("", List.of("sh", "-c", "command -v etcdctl")).status() == 0, "etcdctl is not installed");
        List<Fault> faults = Collections.nCopies(ROUNDS, List.of(Fault.values())).stream().flatMap(List::stream)
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(faults, random);
        try (RealCluster three = new RealCluster(dir, 3)) {
            cluster = three;
            for (Fault fault : faults) {
                while (clients.stream().filter(client -> !client.links.isEmpty()).count() < 3) {
                    clients.add(raftctl());
                }
                cluster.await("a holder", () -> clients.stream().anyMatch(Client::holds));
                Client holder = clients.stream().filter(Client::holds).findFirst().orElseThrow();
                BackgroundProcess etcdctl = new BackgroundProcess(
                        List.of("etcdctl", "--endpoints", endpoints(), "--dial-timeout=60s", "lock",
                                "--ttl=60", "app/job", "--", "sh", "-c", BEGIN, "etcdctl"),
                        dir, Map.of());
                clients.add(new Client(dir.resolve("etcdctl"), etcdctl, List.of()));
                cluster.await("all clients to queue", () -> cluster.awaitLeader().get("/v1/kv?count&prefix=app/", CountResponse.class)
                        .count() == clients.stream().filter(client -> client.process.handle().isAlive()).count());
                inject(fault, holder);
                assertThat(dir.resolve("overlaps")).as("-Dmodel.seed=%d, %s", SEED, fault).doesNotExist();
            }
        } finally {
            for (Client client : clients) {
                client.close();
            }
        }
        List<String> tokens = Files.readAllLines(dir.resolve("tokens"));
        assertThat(tokens).as("etcdctl's jobs have no token").contains("");
        assertThat(tokens.stream().filter(token -> !token.isEmpty()).map(Long::valueOf)).hasSize(faults.size() + 1).isSorted();
    }

    private String endpoints() {
        return cluster.members.stream().map(member -> member.clientUrl).collect(Collectors.joining(","));
    }

    private Client raftctl() throws IOException {
        Path work = Files.writeString(dir.resolve("work" + started++), WORK);
        List<TcpProxy> links = new ArrayList<>();
        List<String> urls = new ArrayList<>();
        for (Member member : cluster.members) {
            int port = TestPorts.reserve();
            links.add(new TcpProxy(port, member.clientPort()));
            urls.add("127.0.0.1:" + port);
        }
        Collections.shuffle(urls, random);
        List<String> program = random.nextBoolean() ? List.of("lock", "app/job") : List.of("elect", "app/job", "value");
        return new Client(work, new BackgroundProcess(Stream.of(Dist.command("raftctl", "-e", String.join(",", urls)), program,
                List.of("--", "sh", "-c", BEGIN + WRAPPERS.get(random.nextInt(WRAPPERS.size())), work.toString())).flatMap(List::stream)
                .toList(), dir, Map.of()), links);
    }

    /// Returns once the next client of raftctl holds the lock.
    private void inject(Fault fault, Client holder) throws IOException, InterruptedException {
        switch (fault) {
            case NONE -> {
            }
            case TERM, INT, HUP, KILL, STOP -> holder.process.signal(fault.name());
            case KILL_GUARD -> holder.process.handle().children().forEach(ProcessHandle::destroyForcibly);
            case CUT_OFF -> holder.cutOff();
            case KILL_LEADER -> {
                Member leader = cluster.awaitLeader();
                leader.kill();
                leader.start();
                leader.awaitStartOrExit();
            }
            case REVERT -> assertThat(Dist.run("", List.of("env", "XDG_STATE_HOME=" + dir, Dist.HOME + "/bin/raftctl", "-e", endpoints(),
                    "revert", "--all", "--to", "1", "--yes")).status()).isEqualTo(8);
        }
        if (!List.of(Fault.KILL, Fault.STOP, Fault.KILL_GUARD, Fault.CUT_OFF).contains(fault)) {
            if (List.of(Fault.TERM, Fault.INT, Fault.HUP).contains(fault)) {
                // an early release would let the next job start while this other command runs
                Dist.run("raftctl", "-e", endpoints(), "why", "--lock", "app/job");
            }
            Files.delete(holder.work);
        }
        cluster.await("the next holder after " + fault,
                () -> clients.stream().anyMatch(client -> !client.equals(holder) && client.holds()));
        holder.close();
        clients.remove(holder);
        for (Client client : List.copyOf(clients)) {
            if (!client.process.handle().isAlive()) {
                assertThat(client.process.status()).as("a stall can cost a waiter its place: %s", client.process.err()).isIn(0, 1);
                client.close();
                clients.remove(client);
            }
        }
    }
}
